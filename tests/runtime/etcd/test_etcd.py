"""Tests for the write-once variable on a real three-member etcd cluster, including member failures."""

import json
import os
import re
import shutil
import signal
import socket
import subprocess
import sys
import threading
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from consensus_lab.runtime.etcd import EtcdCluster, EtcdWriteOnce, processes, run_on_etcd, write_once
from consensus_lab.runtime.write_once.examples import Order, user_of_the_day
from tests.runtime.cluster.test_cluster import wait_until

BOOK = Path(__file__).resolve().parents[3] / "book"


@pytest.fixture(scope="module")
def shared_cluster():
    with EtcdCluster() as cluster:
        yield cluster


@pytest.fixture
def cluster(shared_cluster):
    """Yield the shared cluster, and restart any killed members afterward."""
    yield shared_cluster
    for i in shared_cluster.down:
        shared_cluster.restart(i)
    shared_cluster.leader()


def run_concurrently(*jobs):
    start = threading.Barrier(len(jobs))
    with ThreadPoolExecutor(len(jobs)) as pool:
        return list(pool.map(lambda job: (start.wait(), job())[1], jobs))


def load_chapter_examples():
    """Execute the cells of chapter one that define the two examples."""
    cells = json.loads((BOOK / "consensus.ipynb").read_text(encoding="utf-8"))["cells"]
    sources = ["".join(cell["source"]) for cell in cells if cell["cell_type"] == "code"]
    namespace = {}
    for prefix in ("def user_of_the_day(", "class Order:"):
        (code,) = [code for code in sources if code.startswith(prefix)]
        exec(code, namespace)
    return namespace["user_of_the_day"], namespace["Order"]


@pytest.mark.etcd
@pytest.mark.parametrize(
    "examples", [lambda: (user_of_the_day, Order), load_chapter_examples], ids=["package", "chapter"]
)
def test_chapter_examples_survive_leader_crash(cluster, examples, request):
    user_of_the_day, Order = examples()
    day, number = request.node.callspec.id, f"order of {request.node.callspec.id}"
    before = user_of_the_day(cluster.write_once(f"{day}, day 1"), lambda: "Ada")
    order = Order(cluster.write_once(number))
    assert before == "Ada" and order.state() == "pending"

    cluster.kill(cluster.leader())

    servers = [cluster.write_once(f"{day}, day 2") for _ in range(3)]
    users = run_concurrently(
        *[lambda s=s, u=u: user_of_the_day(s, lambda: u) for s, u in zip(servers, ("Ada", "Grace", "Mae"))]
    )
    assert len(set(users)) == 1 and users[0] in ("Ada", "Grace", "Mae")
    warehouse, home = order, Order(cluster.write_once(number))
    run_concurrently(warehouse.try_ship, home.try_cancel)
    assert warehouse.state() == home.state() != "pending"
    assert user_of_the_day(cluster.write_once(f"{day}, day 1"), lambda: "Grace") == "Ada"


@pytest.mark.etcd
def test_concurrent_writes_agree_during_leader_crash(cluster):
    """Every outcome that a client observes is the one that all clients eventually read."""
    orders = [[cluster.write_once(f"order {number}") for _ in range(2)] for number in range(30)]
    observed = []

    def click(side, outcome):
        for pair in orders:
            pair[side].try_initialize(outcome)
            observed.append((pair, pair[side].final_value().result(timeout=10)))

    def kill_leader():
        wait_until(lambda: observed)
        cluster.kill(cluster.leader())

    run_concurrently(lambda: click(0, "shipped"), lambda: click(1, "canceled"), kill_leader)
    assert len(observed) == 60
    for pair, outcome in observed:
        assert {variable.final_value().result(timeout=10) for variable in pair} == {outcome}
        assert outcome in ("shipped", "canceled")


@pytest.mark.etcd
def test_first_value_wins(cluster):
    first, second = cluster.write_once("stands"), cluster.write_once("stands")
    first.try_initialize("first")
    second.try_initialize("second")
    first.try_initialize("third")
    assert first.final_value().result(0) == second.final_value().result(0) == "first"


@pytest.mark.etcd
@pytest.mark.parametrize("text", ["café", "Ã©", "日本", "🦈", "", "a\0b\n", "\x85", "x" * 1_500_000], ids=range(8))
def test_unicode_keys_and_values_round_trip(cluster, text):
    key = f"text {text[:10]}"
    future = EtcdWriteOnce(cluster.endpoints, key).final_value()
    assert not future.done()
    cluster.write_once(key).try_initialize(text)
    assert cluster.write_once(key).final_value().result(0) == text  # by a direct read
    assert future.result(timeout=20) == text  # by a watch
    assert read_raw(cluster, key) == [text.encode("utf-8")]  # as other etcd clients see it


def read_raw(cluster, key):
    return write_once.create_client(cluster.endpoints[0]).get(key.encode("utf-8"))


@pytest.mark.etcd
def test_keys_are_encoded_as_utf8(cluster):
    cluster.write_once("é").try_initialize("one")
    cluster.write_once("Ã©").try_initialize("two")
    assert cluster.write_once("é").final_value().result(0) == "one"
    assert cluster.write_once("Ã©").final_value().result(0) == "two"


@pytest.mark.etcd
def test_non_utf8_value_fails_future_until_deleted(cluster):
    variable = cluster.write_once("foreign")
    future, foreign = variable.final_value(), write_once.create_client(cluster.endpoints[0])
    foreign.put(b"foreign", b"caf\xe9")
    with pytest.raises(ValueError, match=r"'foreign' holds b'caf.xe9', which is not valid UTF-8"):
        future.result(timeout=20)
    with pytest.raises(ValueError, match="another application"):
        cluster.write_once("foreign").final_value().result(0)
    foreign.delete(b"foreign")
    future = variable.final_value()
    assert not future.done()
    variable.try_initialize("mine")
    assert future.result(timeout=20) == variable.final_value().result(0) == "mine"


@pytest.mark.etcd
def test_watch_error_fails_future(cluster, monkeypatch):
    variable = cluster.write_once("refused")

    class RejectingClient:
        def watch_once(self, *_, **__):
            from etcd3gw.exceptions import Etcd3Exception

            raise Etcd3Exception("etcdserver: permission denied")

    monkeypatch.setattr(variable, "_connect", lambda: [RejectingClient()])
    with pytest.raises(RuntimeError, match="watch on key 'refused' failed: etcdserver: permission denied"):
        variable.final_value().result(timeout=20)


@pytest.mark.etcd
def test_request_size_limit_is_exact(cluster, monkeypatch):
    limit = write_once.MAX_REQUEST_BYTES - write_once.REQUEST_OVERHEAD - 2 * len("large")
    cluster.write_once("large").try_initialize("x" * limit)
    assert len(cluster.write_once("large").final_value().result(20)) == limit
    monkeypatch.setattr(EtcdWriteOnce, "_request_with_retry", None)  # nothing is sent
    for text in ("x" * (limit + 1), "日" * (limit // 3 + 1)):
        with pytest.raises(ValueError, match="are too long for etcd: .* must be at most 1,572,"):
            cluster.write_once("large").try_initialize(text)


@pytest.mark.etcd
def test_server_side_size_limit_is_reported(cluster, monkeypatch):
    monkeypatch.setattr(write_once, "MAX_REQUEST_BYTES", 10**8)
    with pytest.raises(RuntimeError, match="etcd rejected the request: .*request is too large"):
        cluster.write_once("larger").try_initialize("x" * 1_572_864)


@pytest.mark.etcd
def test_watch_completes_future(cluster):
    future = cluster.write_once("watched").final_value()
    assert not future.done()
    cluster.write_once("watched").try_initialize("now")
    assert future.result(timeout=10) == "now"


@pytest.mark.etcd
def test_watch_survives_member_crashes(cluster):
    variable = EtcdWriteOnce(cluster.endpoints, "outlived")
    future = variable.final_value()
    for i in range(3):  # includes whichever member is being watched
        cluster.kill(i)
        cluster.restart(i)
        cluster.leader()
    assert not future.done()
    cluster.write_once("outlived").try_initialize("still there")
    assert future.result(timeout=20) == "still there"


@pytest.mark.etcd
def test_dead_member_is_skipped(cluster):
    cluster.kill(0)
    variable = EtcdWriteOnce(cluster.endpoints, "passed over")
    variable.try_initialize("yes")
    assert variable.final_value().result(0) == "yes"


@pytest.mark.etcd
def test_quorum_loss_blocks_writes_but_keeps_data(cluster, monkeypatch):
    committed, late = cluster.write_once("kept"), cluster.write_once("late")
    committed.try_initialize("on the disk")
    cluster.kill(0)
    cluster.kill(1)
    monkeypatch.setattr(write_once, "WRITE_TIMEOUT", 2)
    monkeypatch.setattr(write_once, "READ_TIMEOUT", 1)
    with pytest.raises(TimeoutError, match="etcd had no quorum for 2 s"):
        late.try_initialize("unconfirmed")
    future = late.final_value()
    assert not future.done() and Order(late).state() == "pending"
    monkeypatch.undo()  # a restarted member needs the default timeouts
    cluster.kill(2)
    for i in range(3):
        cluster.restart(i)
    cluster.leader()
    late.try_initialize("confirmed")
    assert future.result(timeout=20) in ("unconfirmed", "confirmed")
    assert cluster.write_once("kept").final_value().result(0) == "on the disk"


@pytest.mark.etcd
def test_killed_leader_is_replaced(cluster):
    old = cluster.leader()
    cluster.kill(old)
    assert cluster.down == (old,) and cluster.leader() != old
    assert repr(cluster) == "<etcd cluster: 2 of 3 members are up>"
    with pytest.raises(ValueError, match=f"member {old} is already down"):
        cluster.kill(old)
    with pytest.raises(ValueError, match=f"member {(old + 1) % 3} is up; kill it first"):
        cluster.restart((old + 1) % 3)


def list_processes(directory):
    """List the live processes of the cluster that uses `directory`."""
    output = subprocess.run(["ps", "-A", "-ww", "-o", "stat=,args="], capture_output=True, text=True, check=True).stdout
    return [line for line in output.splitlines() if f"token={directory.name}" in line and not line.startswith("Z")]


PARENT_SOURCE = """
import time
from consensus_lab.runtime.etcd import EtcdCluster
cluster = EtcdCluster()
cluster.write_once("never").final_value()
print(cluster.directory, flush=True)
{then}
"""


@pytest.mark.etcd
@pytest.mark.parametrize("ending", ["time.sleep(60)", "cluster.kill(0); raise SystemExit(3)"])
def test_cluster_exits_with_parent(ending):
    parent = subprocess.Popen(
        [sys.executable, "-c", PARENT_SOURCE.format(then=ending)], stdout=subprocess.PIPE, text=True
    )
    directory = Path(parent.stdout.readline().strip())
    if "sleep" in ending:
        assert len(list_processes(directory)) >= 3
        parent.send_signal(signal.SIGKILL)
    parent.communicate(timeout=30)
    wait_until(lambda: not list_processes(directory))
    assert directory.exists() == ("sleep" in ending)  # a killed parent cannot clean up
    shutil.rmtree(directory, ignore_errors=True)


@pytest.mark.etcd
def test_close_removes_processes_and_files():
    with EtcdCluster(size=1) as cluster:
        directory = cluster.directory
        cluster.write_once("x").try_initialize("y")
        future = cluster.write_once("z").final_value()
        assert list_processes(directory)
    cluster.close()
    assert not list_processes(directory) and not directory.exists() and not future.done()


@pytest.mark.etcd
def test_failed_start_reports_etcd_log(monkeypatch, tmp_path):
    fake = tmp_path / "etcd"
    fake.write_text("#!/bin/sh\necho I have no disk\nexit 1\n")
    fake.chmod(0o755)
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")
    with pytest.raises(RuntimeError, match="I have no disk"):
        EtcdCluster()


@pytest.mark.etcd
def test_start_retries_after_port_conflict(monkeypatch):
    free_ports, taken = processes._find_free_ports, socket.create_server(("127.0.0.1", 0))
    calls = []

    def find_ports_with_conflict(n):
        calls.append(n)
        return [taken.getsockname()[1], *free_ports(n - 1)] if len(calls) == 1 else free_ports(n)

    monkeypatch.setattr(processes, "_find_free_ports", find_ports_with_conflict)
    with taken, EtcdCluster(size=1) as cluster:
        assert len(calls) == 2 and not cluster.down
        assert taken.getsockname()[1] not in {int(endpoint.split(":")[1]) for endpoint in cluster.endpoints}


@pytest.mark.parametrize(
    "call, message",
    [
        (lambda: EtcdWriteOnce([], "key"), "endpoints is empty"),
        (lambda: EtcdWriteOnce(["127.0.0.1:1"], ""), "key must be a nonempty string"),
        (lambda: EtcdWriteOnce(["ftp://example"], "key"), "endpoint must be host:port"),
        (lambda: EtcdWriteOnce(["127.0.0.1:1"], "key").try_initialize(7), "value must be a string"),
        (lambda: EtcdWriteOnce(["127.0.0.1:1"], "key").try_initialize("a\ud800"), "the value .*lone surrogate"),
        (lambda: EtcdWriteOnce(["127.0.0.1:1"], "\udfff"), "the key .*lone surrogate"),
        (lambda: EtcdWriteOnce(["127.0.0.1:1"], "k" * 800_000), "are too long for etcd"),
        (lambda: EtcdCluster(size=0), "size must be at least 1"),
    ],
)
def test_invalid_arguments_are_rejected(call, message):
    with pytest.raises(ValueError, match=message):
        call()


# Recorded output of run_on_etcd


def shipped(cluster):
    order = Order(cluster.write_once("order"))
    yield order.state()
    order.try_ship()
    yield order.state()


def hide_etcd(monkeypatch):
    monkeypatch.setenv("PATH", "")


@pytest.fixture
def recordings(monkeypatch, tmp_path):
    monkeypatch.setattr(processes, "RECORDINGS", tmp_path / "recorded.json")
    processes.RECORDINGS.write_text("{}")
    monkeypatch.delenv("CONSENSUS_LAB_RECORD", raising=False)
    return processes.RECORDINGS


@pytest.mark.etcd
def test_run_on_etcd_records_only_on_request(recordings, monkeypatch, capsys):
    run_on_etcd(shipped)
    assert capsys.readouterr().out == "pending\nshipped\n" and json.loads(recordings.read_text()) == {}
    monkeypatch.setenv("CONSENSUS_LAB_RECORD", "1")
    run_on_etcd(shipped)
    assert json.loads(recordings.read_text())["shipped"]["lines"] == ["pending", "shipped"]
    hide_etcd(monkeypatch)
    capsys.readouterr()
    run_on_etcd(shipped)
    first, second, *lines = capsys.readouterr().out.splitlines()
    assert "etcd is not installed" in first and "Output recorded" in second
    assert lines == ["pending", "shipped"]


def test_stale_recording_is_not_printed(recordings, monkeypatch, capsys):
    recordings.write_text(json.dumps({"shipped": {"source": "def shipped(cluster): ...", "lines": ["made up"]}}))
    hide_etcd(monkeypatch)
    run_on_etcd(shipped)
    output = capsys.readouterr().out
    assert "made up" not in output and "etcd is not installed" in output and "No recorded output" in output


def test_missing_etcd_error_explains_installation(monkeypatch):
    hide_etcd(monkeypatch)
    with pytest.raises(RuntimeError, match="tools/system-packages or sudo apt-get install etcd-server"):
        EtcdCluster()


def test_recordings_match_chapter_outputs():
    recorded = json.loads(processes.RECORDINGS.read_text(encoding="utf-8"))
    output = {}
    for path in BOOK.glob("deeper/*.ipynb"):
        for cell in json.loads(path.read_text(encoding="utf-8"))["cells"]:
            for name in re.findall(r"^run_on_etcd\((\w+)\)", "".join(cell["source"]), re.MULTILINE):
                assert recorded[name]["source"] in "".join(cell["source"])
                output[name] = "".join(cell["outputs"][0]["text"]).splitlines()
    assert output == {name: recording["lines"] for name, recording in recorded.items()}
