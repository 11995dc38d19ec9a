"""Tests for class loading, process cleanup, and the order of disk writes and sends."""

import json
import os
import signal
import subprocess
import sys
import threading
from concurrent.futures import Future
from subprocess import PIPE
from types import ModuleType
from unittest.mock import Mock

import psutil
import pytest

from consensus_lab import Crash, ProtocolError, Restart
from consensus_lab.model.serialization.values import decode_value
from consensus_lab.protocols import Coordinator, Synod
from consensus_lab.protocols.paxos.synod import Prepare
from consensus_lab.runtime.cluster import Cluster
from consensus_lab.runtime.cluster.class_loader import MessageRegistry
from consensus_lab.runtime.cluster.database import create_database
from consensus_lab.runtime.cluster.frames import encode_frame
from consensus_lab.runtime.cluster.host import Host
from consensus_lab.runtime.cluster.store import Store, read_event_log
from consensus_lab.runtime.cluster.supervisor import Supervisor
from tests.kernels import run_cells
from tests.runtime.cluster.nodes import Clock, FailsOnBoo, FailsOnStart, Recorder
from tests.runtime.cluster.test_cluster import TIMEOUT, wait_for_value, wait_until

PROTOCOL_SOURCE = """
from consensus_lab import Message, Node
from consensus_lab.runtime.cluster import Cluster

class Say(Message):
    text: str

def louder(text):
    return text.upper()

class Loud(Node):
    said: tuple = ()

    def propose(self, value):
        self.broadcast(Say(louder(value)))

    def receive(self, sender, message):
        match message:
            case Say(text):
                self.decide(text)
"""
DRIVER_SOURCE = """
with Cluster(Loud, n=2) as cluster:
    cluster.propose(0, "red")
    print(cluster.write_once(1).final_value().result(20))
    assert len(cluster.run().decisions) == 2
"""


def has_exited(pid):
    """Return whether a process has exited, even if it has not been reaped yet."""
    try:
        return psutil.Process(pid).status() == psutil.STATUS_ZOMBIE
    except psutil.NoSuchProcess:
        return True


def test_classes_defined_in_script(tmp_path):
    script = tmp_path / "script.py"
    script.write_text(PROTOCOL_SOURCE + DRIVER_SOURCE)
    assert subprocess.check_output([sys.executable, script], text=True, timeout=60) == "RED\n"


def test_classes_defined_in_notebook():
    assert run_cells(PROTOCOL_SOURCE, DRIVER_SOURCE) == "RED\n"


def test_classes_without_source_are_rejected():
    program = f"text = {PROTOCOL_SOURCE!r}\nexec(text)\nCluster(Loud, n=2)"
    result = subprocess.run([sys.executable, "-c", program], capture_output=True, text=True, timeout=60)
    assert "ProtocolError: cannot find the source of the node classes" in result.stderr


def test_duplicate_message_names_are_rejected(monkeypatch):
    other = ModuleType("other")
    monkeypatch.setitem(sys.modules, "other", other)
    exec(PROTOCOL_SOURCE.replace("Say", "Prepare"), other.__dict__)
    assert MessageRegistry([other.Loud]).message("Prepare", ["x"]) == other.Prepare("x")
    with pytest.raises(ProtocolError, match="synod and other both define a message class Prepare"):
        MessageRegistry([Synod, other.Loud])


def test_close_releases_all_resources():
    files, threads = psutil.Process().num_fds(), threading.active_count()
    with Cluster(Synod, n=2) as cluster:
        pids = [*cluster.processes.values()]
        cluster.pause(0)
        cluster.kill(1)
        cluster.restart(1)
        pids.append(cluster.processes[1])
        directory = cluster._supervisor._directory
        assert directory.exists()
    assert not any(map(psutil.pid_exists, pids))
    assert not directory.exists()
    wait_until(lambda: threading.active_count() <= threads)
    assert psutil.Process().num_fds() <= files


def test_paused_and_stuck_processes_exit_with_parent(tmp_path):
    program = f"""
import json, threading
from consensus_lab.runtime.cluster import Cluster
from tests.runtime.cluster.nodes import Hangs
with Cluster(Hangs, n=2, directory={str(tmp_path)!r}) as cluster:
    cluster.pause(1)
    threading.Thread(target=cluster.propose, args=[0, "go"], daemon=True).start()
    print(json.dumps([*cluster.processes.values()]), flush=True)
    input()
"""
    with subprocess.Popen([sys.executable, "-c", program], stdin=PIPE, stdout=PIPE, text=True) as parent:
        pids = json.loads(parent.stdout.readline())
        wait_until(lambda: "hanging" in (tmp_path / "node-0.log").read_text())
        assert not any(map(has_exited, pids))
        parent.send_signal(signal.SIGKILL)
    wait_until(lambda: all(map(has_exited, pids)))


def test_externally_killed_process_is_detected():
    with Cluster(Coordinator, n=2) as cluster:
        os.kill(cluster.processes[0], signal.SIGTERM)
        wait_until(lambda: cluster.alive == (1,))
        cluster.propose(1, "red")
        assert wait_for_value(cluster, 1) == "red"
        assert cluster.run().last.crashed == {0}


@pytest.fixture
def unreaped_cluster(monkeypatch):
    """Yield a cluster whose only process is dead, with reaping delayed until a caller waits for it."""
    reap, has_waiter = Supervisor._reap, threading.Event()

    class ObservedEvent(threading.Event):
        def wait(self, timeout=None):
            has_waiter.set()
            return super().wait(timeout)

    def delayed_reap(supervisor, node):
        has_waiter.wait()
        assert supervisor._lock.acquire(timeout=TIMEOUT), "deadlock"
        supervisor._lock.release()
        reap(supervisor, node)

    with Cluster(Recorder, n=1) as cluster:
        cluster._supervisor.get_process(0).reaped = ObservedEvent()
        monkeypatch.setattr(Supervisor, "_reap", delayed_reap)
        os.kill(cluster.processes[0], signal.SIGTERM)
        wait_until(lambda: cluster.alive == ())
        yield cluster


def test_run_includes_crash_of_unreaped_node(unreaped_cluster):
    assert unreaped_cluster.run().events == (Crash(0),)


def test_unreaped_node_can_restart(unreaped_cluster):
    unreaped_cluster.restart(0)
    assert unreaped_cluster.run().events == (Crash(0), Restart(0))


def test_failure_callback_can_read_run():
    with Cluster(FailsOnBoo, n=1, result_timeout=0) as cluster:
        observed_run = Future()
        cluster.write_once(0).final_value().add_done_callback(lambda _: observed_run.set_result(cluster.run()))
        with pytest.raises(ProtocolError, match="handler failed"):
            cluster.propose(0, "boo")
        assert observed_run.result(TIMEOUT).events == (Crash(0),)


def test_failed_start_raises_and_cleans_up():
    cluster = Cluster(FailsOnStart, n=1)
    with pytest.raises(ProtocolError, match="FailsOnStart, node 0.*not today"), cluster:
        pass
    assert cluster.alive == ()


class RecordingStore(Store):
    """A store that appends each save and its sync level to `calls`."""

    calls = None

    def save(self, events, fields=None):
        super().save(events, fields)
        (level,) = self._db.execute("PRAGMA synchronous").fetchone()
        self.calls.append(("save", level))


def make_host(path, cls, calls, unreachable=(), tick=1.0):
    messages = MessageRegistry([cls])
    create_database(path, "me")
    store = RecordingStore(path, lambda data: decode_value(data, messages), "me")
    store.calls = calls

    def send(to, data):
        calls.append(("send", to, data))
        return to not in unreachable

    host = Host(0, [cls] * 3, messages, store, tick, Mock(), send, None)
    host.start()
    calls.clear()
    return host


def test_timer_delay_is_scaled_by_tick(tmp_path):
    host = make_host(tmp_path / "x.sqlite", Clock, [], tick=0.25)
    assert host._loop.call_later.call_args.args[0] == 0.25


def test_promise_is_synced_before_it_is_sent(tmp_path):
    calls = []
    node = make_host(tmp_path / "x.sqlite", Synod, calls)
    node.receive(1, [[0, 1, 0], ["Prepare", {"tuple": [1, 1]}]])
    assert calls == []  # nothing happens before the flush
    node.flush()
    assert calls == [
        ("save", 2),  # FULL
        ("send", 1, encode_frame([[1, 1, 0], ["Promise", {"tuple": [1, 1]}, None]])),
    ]


def test_drops_are_logged_before_acknowledgment(tmp_path):
    path, kinds = tmp_path / "x.sqlite", []
    node = make_host(path, Recorder, [], unreachable={2})
    node.propose("one")
    node.after_saving(lambda: kinds.extend(event[0] for _, event in read_event_log(path)))
    node.flush()
    assert kinds == ["propose", "drop"]


def test_volatile_change_skips_disk_sync(tmp_path):
    calls = []
    node = make_host(tmp_path / "x.sqlite", Synod, calls)
    node.receive(1, [[0, 1, 0], ["Accepted", {"tuple": [1, 1]}]])
    node.flush()
    assert calls == [("save", 1)]  # NORMAL


def test_batched_events_share_one_disk_sync(tmp_path):
    calls = []
    node = make_host(tmp_path / "x.sqlite", Recorder, calls)
    for number in range(50):
        node.receive(1, [[0, number, 0], ["Note", f"note {number}"]])
    node.flush()
    assert calls == [("save", 2)]
    messages = MessageRegistry([Recorder])
    reopened = Store(tmp_path / "x.sqlite", lambda data: decode_value(data, messages), "me")
    assert reopened.fields["persisted"] == tuple(f"note {number}" for number in range(50))
    assert reopened.read_log_position() == (50, [50, 49, 0])


@pytest.mark.parametrize("values", [
    [(), (1,), (1, 2), (1, 5), (), None, (None,)],
    ["red", ("red", ("blue", frozenset({1, 2}))), 3.5, True, Prepare((1, 2)), (Prepare((1, 2)),) * 3],
], ids=["tuples", "others"])  # fmt: skip
def test_store_round_trips_values(tmp_path, values):
    messages = MessageRegistry([Synod])
    create_database(tmp_path / "x.sqlite", "me")
    for value in values:
        store = Store(tmp_path / "x.sqlite", lambda data: decode_value(data, messages), "me")
        store.save([], {"field": value, "other": 1})
        store.close()
        reopened = Store(tmp_path / "x.sqlite", lambda data: decode_value(data, messages), "me")
        assert reopened.fields == {"field": value, "other": 1}
        reopened.close()
