"""Engine selection: start in Python and switch to the compiled engine once the search is large."""

import sys

from consensus_lab.checker.exploration.engine.bounds import Progress
from consensus_lab.checker.exploration.engine.breadth_first import MIN_OUTCOME_LIMIT, search_breadth_first
from consensus_lab.checker.exploration.engine.property_search import ViolationMonitor
from consensus_lab.checker.exploration.engine.search_state import SearchState
from consensus_lab.checker.exploration.engine.visited import CompiledGraph
from consensus_lab.checker.exploration.engine.wasm_engine import BATCH_SIZE, FULL, MORE, MemoryFull, WasmEngine
from consensus_lab.checker.exploration.engine.wasm_host import EngineUnavailable
from consensus_lab.model.errors import ProtocolError, TooManyChoices

ENGINES = ("auto", "python", "compiled")
# The search size at which starting the compiled engine pays off. Starting it is cheaper in a browser.
SWITCH_THRESHOLD = 10_000 if sys.platform == "emscripten" else 50_000
REPORT_INTERVAL = 100_000  # configurations that the compiled engine finds between progress reports
MONITOR_INTERVAL = 5_000  # configurations expanded between checks for a violation


def get_python_limit(state: SearchState, max_states: int, engine: str) -> int:
    """Return the size up to which a search stays in Python on its way to `max_states`, or 0 if it is past that."""
    threshold = SWITCH_THRESHOLD // 4 if state.space.reduction else SWITCH_THRESHOLD  # discarding is slow in Python
    if engine == "python":
        return max_states
    if engine == "compiled" or isinstance(state.parents, CompiledGraph) or len(state.parents) >= threshold:
        return 0
    return threshold if max_states > 2 * threshold else max_states  # don't switch near the end


def search_compiled(
    state: SearchState, max_states: int, progress: Progress | None, monitor: ViolationMonitor | None, engine: str
) -> None:
    """Continue like `search_breadth_first` in the compiled engine. If it can't start, `engine` "auto" uses Python."""
    if isinstance(state.parents, CompiledGraph):
        wasm = state.parents.wasm
        wasm.resume(state.expanded, max_states)
    else:
        try:
            wasm = WasmEngine(state.space)
            wasm.load(state.parents, state.expanded, max_states)
        except (EngineUnavailable, MemoryFull) as error:
            if engine == "compiled":
                raise ProtocolError(f'engine="compiled": {error}') from None
            return search_breadth_first(state, max_states, progress, monitor)
        state.parents = CompiledGraph(wasm)
    state.space.max_outcomes, status = max(max_states, MIN_OUTCOME_LIMIT), MORE
    next_report = REPORT_INTERVAL * (len(wasm) // REPORT_INTERVAL + 1)
    try:
        while status == MORE and not state.stop_reason:
            state.space.deadline.check()
            first = wasm.expanded
            status = wasm.run("advance", MONITOR_INTERVAL if monitor else BATCH_SIZE)
            if status == FULL:
                state.stop_reason = "memory"
            elif monitor and monitor(*_read_unchecked_keys(wasm, monitor, first)):
                state.stop_reason = "violation"
            found = len(wasm)
            if progress and found >= next_report:
                next_report = found - found % REPORT_INTERVAL + REPORT_INTERVAL
                progress(found, found - wasm.expanded)
    except TooManyChoices:  # like reaching max_states
        pass
    except MemoryFull:
        state.stop_reason = "memory"
    finally:
        wasm.call("end_search")
        state.expanded = wasm.expanded


def _read_unchecked_keys(wasm: WasmEngine, monitor: ViolationMonitor, first: int) -> tuple[list[int], list[int]]:
    """Return those of the states expanded since index `first`, and of the new states, that the monitor needs."""
    wasm.select(-1 if monitor.reads_messages else ~wasm.space.message_mask)
    expanded = (
        (key for _, key in wasm.read(first, wasm.expanded)) if monitor.step_searches else wasm.scan("next_quiescent")
    )
    return list(expanded), list(wasm.scan("next_distinct"))
