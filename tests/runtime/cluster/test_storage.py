"""A node must not restart from missing, stale or corrupt files, since it would forget its promises."""

import resource
import shutil
import subprocess
import sys
from contextlib import closing, contextmanager, suppress

import pytest

from consensus_lab import Crash, ProtocolError, Restart
from consensus_lab.protocols import Synod
from consensus_lab.runtime.cluster import Cluster
from consensus_lab.runtime.cluster.database import create_database
from consensus_lab.runtime.cluster.store import Store
from tests.model.small import FULL_SUITE
from tests.runtime.cluster.test_cluster import wait_for_value, wait_until

SUFFIXES = ".sqlite", ".sqlite-wal", ".sqlite-shm", ".count"


def list_files(directory, node):
    """List a node's existing files, with the counter last."""
    return [path for suffix in SUFFIXES if (path := directory / f"node-{node}{suffix}").exists()]


def copy_files(directory, destination):
    """Replace node 0's files in `destination` with those in `directory`."""
    remove_all(destination)
    for path in list_files(directory, 0):
        shutil.copy(path, destination)


def truncate_all(directory, old=None):
    for path in list_files(directory, 0):
        path.write_bytes(b"")


def truncate_database(directory, old):
    for path in list_files(directory, 0)[:-1]:
        path.write_bytes(b"")


def remove_all(directory, old=None):
    for path in list_files(directory, 0):
        path.unlink()


def remove_database(directory, old):
    for path in list_files(directory, 0)[:-1]:
        path.unlink()


def roll_back_all(directory, old):
    copy_files(old, directory)


def roll_back_database(directory, old):
    remove_database(directory, old)
    for path in list_files(old, 0)[:-1]:
        shutil.copy(path, directory)


def swap_in_other_node(directory, old):
    remove_all(directory)
    for path in list_files(directory, 1):
        shutil.copy(path, directory / path.name.replace("1", "0"))


def swap_in_other_cluster(directory, old):
    remove_all(directory)
    create_database(directory / "node-0.sqlite", "another cluster")


def corrupt_database(directory, old):
    for path in list_files(directory, 0)[:-1]:
        path.write_bytes(b"\x07" * 8192)


EXPECTED_ERRORS = {
    truncate_all: "is empty",
    truncate_database: "is empty",
    remove_all: "is missing",
    remove_database: "is missing",
    roll_back_all: "is stale: it has . of . durable saves",
    roll_back_database: "is stale: it has . of . durable saves",
    swap_in_other_node: "another node or cluster",
    swap_in_other_cluster: "another node or cluster",
    corrupt_database: "is corrupt",
}
LIVE_DAMAGE = EXPECTED_ERRORS if FULL_SUITE else (truncate_all, remove_all, roll_back_all, corrupt_database)


@pytest.fixture(scope="module")
def decided_cluster(tmp_path_factory):
    """Yield a cluster that decided "red", its directory, and an old and a current backup of node 0.

    Node 0 is down and has its current files before and after each test.
    """
    directory, old, newest = (tmp_path_factory.mktemp(name) for name in ("files", "old", "newest"))
    with Cluster(Synod, n=3, tick=1000, directory=directory) as cluster:
        copy_files(directory, old)
        cluster.propose(0, "red")
        assert {wait_for_value(cluster, node) for node in range(3)} == {"red"}
        cluster.kill(0)
        copy_files(directory, newest)
        yield cluster, directory, old, newest


def assert_restart_rejected(decided_cluster, damage):
    """Assert that node 0 cannot restart while the others keep working, then restore its files."""
    cluster, directory, _, newest = decided_cluster
    with pytest.raises(ProtocolError, match=f"{EXPECTED_ERRORS[damage]}.*Restore the latest copy.*new cluster"):
        cluster.restart(0)
    assert cluster.alive == (1, 2)
    cluster.propose(1, "blue")
    assert cluster.state(1)["decided"] == "red"
    if damage in (truncate_all, remove_all, corrupt_database):
        with pytest.raises(ProtocolError, match=r"node-0.sqlite (has no readable event log|is missing)"):
            cluster.run()
    copy_files(newest, directory)


@pytest.mark.parametrize("damage", EXPECTED_ERRORS, ids=lambda damage: damage.__name__)
def test_restart_rejects_files_damaged_while_down(damage, decided_cluster):
    _, directory, old, _ = decided_cluster
    damage(directory, old)
    assert_restart_rejected(decided_cluster, damage)


@pytest.mark.parametrize("damage", LIVE_DAMAGE, ids=lambda damage: damage.__name__)
def test_restart_rejects_files_damaged_while_running(damage, decided_cluster):
    cluster, directory, old, newest = decided_cluster
    cluster.restart(0)  # from the newest copy
    assert cluster.state(0)["decided"] == "red"
    assert isinstance(cluster.run().events[-1], Restart)
    copy_files(directory, newest)
    damage(directory, old)
    with suppress(ProtocolError):  # the damage may already have crashed the node
        cluster.kill(0)
    assert_restart_rejected(decided_cluster, damage)


def test_store_is_locked_against_other_processes(tmp_path):
    path = tmp_path / "x.sqlite"
    create_database(path, "me")
    program = f"""
from consensus_lab.runtime.cluster.store import Store
store = Store({str(path)!r}, None, "me")
print("open", flush=True)
input()
"""
    with subprocess.Popen([sys.executable, "-c", program], stdin=-1, stdout=-1, text=True) as other:
        assert other.stdout.readline() == "open\n"
        with pytest.raises(ProtocolError, match="is in use by another process"):
            Store(path, None, "me")
        other.kill()
    Store(path, None, "me").close()


def test_create_database_rejects_existing_file(tmp_path):
    create_database(tmp_path / "x.sqlite", "me")
    with pytest.raises(ProtocolError, match="already exists"):
        create_database(tmp_path / "x.sqlite", "you")


def test_append_cost_is_independent_of_log_length(tmp_path):
    def count_sqlite_steps(length):
        path, steps = tmp_path / f"{length}.sqlite", []
        create_database(path, "me")
        with closing(Store(path, None, "me")) as store:
            store.save([], {"log": tuple(range(length))})
            store._db.set_progress_handler(lambda: steps.append(1), 1)
            store.save([], {"log": tuple(range(length + 1))})
        return len(steps)

    assert count_sqlite_steps(1_000) < 2 * count_sqlite_steps(10)


@contextmanager
def full_disk():
    """Simulate a full disk for this process, but not for its running children."""
    limits = resource.getrlimit(resource.RLIMIT_FSIZE)
    resource.setrlimit(resource.RLIMIT_FSIZE, (1, limits[1]))
    try:
        yield
    finally:
        resource.setrlimit(resource.RLIMIT_FSIZE, limits)


def test_crash_is_recorded_when_disk_is_full():
    with Cluster(Synod, n=2, tick=0.02) as cluster:
        cluster.propose(0, "red")
        assert {wait_for_value(cluster, node) for node in range(2)} == {"red"}
        with full_disk():
            cluster.kill(1)
            assert cluster.run().last.crashed == {1}
            cluster.propose(0, "blue")
            with pytest.raises(ProtocolError, match=r"node-1.sqlite cannot be written.*free some disk space"):
                cluster.restart(1)
            assert cluster.alive == (0,)
        assert cluster.run().last.crashed == {1}
        cluster.restart(1)
        wait_until(lambda: cluster.state(1)["decided"] == "red")
        run = cluster.run()
    assert [event for event in run.events if isinstance(event, (Crash, Restart))] == [Crash(1), Restart(1)]
    assert not run.violations and not run.last.crashed
