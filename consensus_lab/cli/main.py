"""Argument parsing and error reporting for the ``consensus-lab`` command."""

import argparse
import codecs
import io
import sys
import traceback
from collections.abc import Callable, Sequence
from contextlib import redirect_stdout
from functools import partial

from consensus_lab.checker.exploration.engine.selection import ENGINES
from consensus_lab.cli import commands
from consensus_lab.cli.arg_types import parse_limit, parse_proposal, parse_value
from consensus_lab.cli.target import format_with_location, load_target
from consensus_lab.model.errors import ProtocolError
from consensus_lab.model.network import NETWORKS
from consensus_lab.model.support.text import capitalize

ASCII_FALLBACK = "consensus_lab.ascii"  # the name of a codec error handler
ASCII_SYMBOLS = {"→": "->", "–": "-", "“": '"', "”": '"', "…": "..."}
EXIT_STATUS_HELP = """\
what is checked in FILE.py:
  system      a System; by default, the last protocol in the file on 3 nodes
  properties  a list; by default, Agreement, Validity, Termination and every top-level property

exit status:
  0  every property holds
  1  a property is violated
  2  invalid arguments or input
  3  inconclusive: no violation found, but the check is incomplete or vacuous (fuzz never exits with 0)
  4  internal error
  130  interrupted with Ctrl-C
"""


def main(arguments: Sequence[str] | None = None) -> int:
    """Run a command and return its exit status. `arguments` defaults to ``sys.argv[1:]``."""
    for stream in sys.stdout, sys.stderr:
        if isinstance(stream, io.TextIOWrapper):  # a code page such as cp1252 has no arrows or check marks
            stream.reconfigure(errors=ASCII_FALLBACK)
    options = build_parser().parse_args(arguments)
    options.output = sys.stdout
    try:
        with redirect_stdout(sys.stderr):  # keep the protocol's own output separate from the result
            return options.run(load_target(options.protocol), options)
    except ProtocolError as error:
        print(f"consensus-lab: {_format_error(error, options.protocol)}", file=sys.stderr)
        return commands.EXIT_INVALID
    except KeyboardInterrupt as interrupt:
        if (partial_result := getattr(interrupt, "result", None)) is not None:
            commands.print_report(partial_result.results, options)
        if arguments is not None:
            return commands.EXIT_INTERRUPTED
        sys.excepthook = lambda *_: None
        raise  # Python then exits through SIGINT, which also stops a loop in the shell
    except OSError as error:
        print(f"consensus-lab: {error}", file=sys.stderr)
        return commands.EXIT_INVALID
    except BaseException:  # includes SystemExit, whose status could be mistaken for a result
        traceback.print_exc()
        print("consensus-lab: the command failed unexpectedly, so there is no result", file=sys.stderr)
        return commands.EXIT_INTERNAL_ERROR


def _replace_unencodable(error: UnicodeError) -> tuple[str, int]:
    """Replace a character that the output's encoding lacks by a similar symbol or an escape sequence."""
    assert isinstance(error, UnicodeEncodeError)
    character = error.object[error.start]
    return ASCII_SYMBOLS.get(character) or character.encode("unicode_escape").decode(), error.start + 1


codecs.register_error(ASCII_FALLBACK, _replace_unencodable)


def _format_error(error: ProtocolError, target: str) -> str:
    """Format an error, prefixed with its file and line if they are known."""
    path = target.rpartition(":")[0] if not target.endswith(".py") else target
    return format_with_location(error, path) if path.endswith(".py") and not str(error).startswith(path) else str(error)


def build_parser() -> argparse.ArgumentParser:
    """Build the argument parser for all commands."""
    parser = argparse.ArgumentParser(
        prog="consensus-lab",
        description="Check and simulate consensus protocols.",
        epilog=EXIT_STATUS_HELP,
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    subparsers = parser.add_subparsers(title="commands", metavar="COMMAND", required=True)
    _add_protocol_commands(subparsers)
    return parser


def _add_command(
    subparsers: argparse._SubParsersAction, name: str, handler: Callable[..., int], summary: str
) -> argparse.ArgumentParser:
    command = subparsers.add_parser(name, help=summary, description=f"{capitalize(summary)}.")
    command.set_defaults(run=handler)
    return command


def _add_system_options(command: argparse.ArgumentParser) -> None:
    command.argument_default = argparse.SUPPRESS  # omitted options fall back to the library's defaults
    command.add_argument("protocol", metavar="PROTOCOL", help="a protocol or system: FILE.py[:NAME] or MODULE:NAME")
    command.add_argument("-n", type=int, help="number of nodes (default: 3)")
    command.add_argument("--network", choices=sorted(NETWORKS), help="network model")
    for fault in ("crashes", "restarts", "timeouts", "losses"):
        command.add_argument(f"--{fault}", type=parse_limit, metavar="K", help=f"maximum {fault}; 'none' for no limit")


def _add_json_option(command: argparse.ArgumentParser) -> None:
    command.add_argument("--json", action="store_true", default=False, help="print the result as JSON")


def _add_protocol_commands(subparsers: argparse._SubParsersAction) -> None:
    add = partial(_add_command, subparsers)
    verdict = add("verdict", commands.run_verdict, "check a protocol under every assignment of proposals")
    explore = add("explore", commands.run_explore, "check every schedule of a system")
    fuzz = add("fuzz", commands.run_fuzz, "check random schedules of a system that is too large to explore")
    simulate = add("simulate", commands.run_simulate, "simulate one schedule and print its events")
    play = add("play", commands.run_play, "replay a counterexample or a sample run in the browser")

    for command in (verdict, explore, fuzz, simulate, play):
        _add_system_options(command)
    for command in (verdict, explore, fuzz, simulate):
        _add_json_option(command)
    for command in (explore, fuzz, simulate):
        command.add_argument(
            "--propose", type=parse_proposal, action="append", metavar="NODE=VALUE", help="add a proposal, e.g. 0=red"
        )
    for command in (verdict, explore):
        command.add_argument("--capacity", type=int, metavar="K", help="maximum messages in flight on each channel")
        command.add_argument("--max-states", type=int, metavar="K", help="maximum number of configurations to visit")
        command.add_argument("--seconds", type=float, help="time limit")
    for command in (fuzz, simulate, play):
        command.add_argument("--seed", type=int, help="random seed")

    verdict.add_argument("--values", type=parse_value, nargs="+", help="values to propose (default: red blue)")
    explore.add_argument("--engine", choices=ENGINES, help="search implementation")
    explore.add_argument(
        "--no-reduce", dest="reduce", action="store_false", help="keep ignored messages, to compare with other tools"
    )
    fuzz.add_argument("--seconds", type=float, help="time limit (default: 10)")
    fuzz.add_argument("--processes", type=int, default=1, metavar="K", help="number of workers (default: 1)")
    simulate.add_argument("--loss", type=float, metavar="P", help="probability that a lossy network drops a message")
    simulate.add_argument("--until", type=float, metavar="T", help="virtual time at which to stop")
    play.add_argument("--page", default="run.html", metavar="FILE", help="output file (default: run.html)")
