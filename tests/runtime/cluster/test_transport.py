"""Tests for framing and authentication: malformed or hostile input must never crash or influence a node."""

import asyncio
import json
import random
import socket
import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress

import psutil
import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from consensus_lab import ProtocolError
from consensus_lab.protocols import Synod
from consensus_lab.runtime.cluster import Cluster
from consensus_lab.runtime.cluster.class_loader import MessageRegistry
from consensus_lab.runtime.cluster.frames import (
    MAX_FRAME_BYTES,
    MAX_HANDSHAKE_BYTES,
    FrameDecoder,
    FrameError,
    encode_frame,
)
from consensus_lab.runtime.cluster.handshake import CALLER, LISTENER, Handshake
from consensus_lab.runtime.cluster.host import Host
from consensus_lab.runtime.cluster.transport import Link, Listener
from tests.model.small import examples
from tests.runtime.cluster.nodes import FailsOnBoo
from tests.runtime.cluster.test_cluster import TIMEOUT, wait_for_value, wait_until

VALUES = st.recursive(
    st.none() | st.booleans() | st.integers() | st.floats(allow_nan=False) | st.text(),
    lambda inner: st.lists(inner) | st.dictionaries(st.text(), inner),
    max_leaves=20,
)


@given(st.lists(VALUES, max_size=5), st.randoms(use_true_random=False))
def test_frames_round_trip_under_any_chunking(values, rng):
    stream, decoder, decoded = b"".join(map(encode_frame, values)), FrameDecoder(MAX_FRAME_BYTES), []
    while stream:
        size = rng.randint(1, len(stream))
        decoded += decoder.feed(stream[:size])
        stream = stream[size:]
    assert decoded == values


@given(st.lists(st.binary(max_size=50), max_size=10))
def test_arbitrary_bytes_raise_only_frame_error(chunks):
    decoder = FrameDecoder(MAX_HANDSHAKE_BYTES)
    try:
        for chunk in chunks:
            list(decoder.feed(chunk))
    except FrameError:
        pass


def test_oversized_frame_is_rejected_by_header():
    with pytest.raises(FrameError, match="the limit is 1,000"):
        list(FrameDecoder(MAX_HANDSHAKE_BYTES).feed((MAX_HANDSHAKE_BYTES + 1).to_bytes(4, "big")))


def test_deeply_nested_frame_is_rejected():
    body = b"[" * 100_000
    with pytest.raises(FrameError):
        list(FrameDecoder(MAX_FRAME_BYTES).feed(len(body).to_bytes(4, "big") + body))


class Stub:
    """Stands in for a host's store and event loop."""

    is_new, fields = True, {}

    def read_log_position(self):
        return 0, None

    def save(self, events, fields):
        pass

    def call_soon(self, handshake):
        pass

    call_later = call_soon


@settings(max_examples=examples(60))
@given(VALUES | st.tuples(st.lists(st.integers() | st.text(), max_size=4), st.lists(VALUES, max_size=4)).map(list))
def test_host_ignores_malformed_frames(data):
    stub = Stub()
    host = Host(0, [Synod] * 3, MessageRegistry([Synod]), stub, 1.0, stub, None, None)
    host.start()
    host.receive(1, data)
    assert host.encode_state(["promised"]) == {"promised": {"tuple": [0, 0]}}


def test_host_ignores_unknown_messages():
    stub = Stub()
    host = Host(0, [Synod] * 3, MessageRegistry([Synod]), stub, 1.0, stub, lambda *_: None, None)
    host.start()
    for encoded in (["Put", "x", 1], ["Message"], ["Prepare"], ["Prepare", 1, 2], ["System", 1]):
        host.receive(1, [[0, 0, 0], encoded])
    assert host.encode_state(["promised"]) == {"promised": {"tuple": [0, 0]}}
    host.receive(1, [[0, 1, 0], ["Prepare", {"tuple": [1, 1]}]])
    assert host.encode_state(["promised"]) == {"promised": {"tuple": [1, 1]}}


# -- real sockets -----------------------------------------------------------------------------------------------


def connect(cluster, node):
    return socket.create_connection(cluster.addresses[node], timeout=TIMEOUT)


def read_frame(connection):
    """Read and decode one frame."""
    decoder = FrameDecoder(MAX_FRAME_BYTES)
    while True:
        for value in decoder.feed(connection.recv(1)):
            return value


def is_closed(connection):
    """Wait for the next byte, and return whether the peer closed the connection instead."""
    connection.settimeout(TIMEOUT)
    try:
        return connection.recv(1) == b""
    except ConnectionError:
        return True


def generate_hostile_bytes(rng):
    """Return random bytes, a malformed frame or a forged handshake."""
    hello = {"challenge": "0" * 32, "from": rng.randrange(-1, 4)}
    body = json.dumps(hello).encode()
    return rng.choice([
        rng.randbytes(rng.randrange(1, 2000)),
        encode_frame(hello),
        encode_frame(hello) + encode_frame([[0, 0, 0], ["Decided", "evil"]]),
        encode_frame(hello) + encode_frame({"proof": "0" * 64}) + encode_frame([[0, 0, 0], ["Decided", "evil"]]),
        encode_frame(hello) * 2,
        (2**32 - 1).to_bytes(4, "big") + b"x" * 100,
        (MAX_HANDSHAKE_BYTES + 1).to_bytes(4, "big") + b"x" * (MAX_HANDSHAKE_BYTES + 1),
        len(body).to_bytes(4, "big") + body[: rng.randrange(len(body))],
        encode_frame(rng.choice([None, [], {}, 1, "token", {"challenge": 1, "from": 0}, {"proof": None}, {"from": 1}])),
        b"GET / HTTP/1.1\r\n\r\n",
        b"\x00\x00\x00\x00",
        b"\x00",
    ])  # fmt: skip


def test_hostile_connections_do_not_affect_nodes():
    rng = random.Random(7)
    with Cluster(Synod, n=3) as cluster:
        before = cluster.processes
        half_open = []
        for _ in range(300):
            connection = connect(cluster, rng.randrange(3))
            try:
                connection.sendall(generate_hostile_bytes(rng))
            except ConnectionError:
                pass  # the node already closed the connection
            if rng.random() < 0.5:
                half_open.append(connection)
            else:
                connection.close()
        cluster.propose(0, "red")
        assert [wait_for_value(cluster, node) for node in range(3)] == ["red"] * 3
        assert cluster.processes == before
        for connection in half_open:
            connection.close()


def test_idle_connection_is_closed():
    with Cluster(Synod, n=1) as cluster:
        with connect(cluster, 0) as connection:
            assert is_closed(connection)


def test_connection_flood_does_not_block_peers():
    with Cluster(Synod, n=3) as cluster:
        cluster.kill(1)
        idle_connections = [connect(cluster, 0) for _ in range(200)]
        cluster.restart(1)
        cluster.kill(2)
        cluster.propose(1, "red")
        assert wait_for_value(cluster, 1) == "red"
        for connection in idle_connections:
            connection.close()


def test_valid_proof_is_accepted():
    with Cluster(Synod, n=3) as cluster:
        token, handshake = cluster._supervisor._token, Handshake(caller=1, listener=0, port=cluster.addresses[0][1])
        with connect(cluster, 0) as connection:
            connection.sendall(encode_frame({"from": 1, "challenge": "mine"}))
            answer = read_frame(connection)
            assert handshake.verify(answer["proof"], token, LISTENER, "mine", answer["challenge"])
            connection.sendall(encode_frame({"proof": handshake.sign(token, CALLER, "mine", answer["challenge"])}))
            connection.sendall(encode_frame([[0, 0, 0], ["Decided", "by hand"]]))
            assert wait_until(lambda: cluster.decisions.get(0)) == "by hand"


@pytest.fixture(scope="module")
def undecided():
    """Yield a cluster that receives no proposals."""
    with Cluster(Synod, n=3) as cluster:
        yield cluster


@pytest.mark.parametrize("change", [
    {"caller": 2}, {"listener": 2}, {"port": 1}, {"role": LISTENER}, {"token": "0" * 32}, {"challenge": "old"},
    {"send": 7}, {"send": None}, {"send": "\ud800"}, {"send": ""},
], ids=str)  # fmt: skip
def test_invalid_proof_is_rejected(undecided, change):
    fields = {"caller": 1, "listener": 0, "port": undecided.addresses[0][1], "token": undecided._supervisor._token,
             "role": CALLER, "challenge": "mine", **change}  # fmt: skip
    with connect(undecided, 0) as connection:
        connection.sendall(encode_frame({"from": 1, "challenge": "mine"}))
        handshake = Handshake(fields["caller"], fields["listener"], fields["port"])
        challenge = read_frame(connection)["challenge"]
        proof = fields.get("send", handshake.sign(fields["token"], fields["role"], fields["challenge"], challenge))
        body = json.dumps({"proof": proof}).encode()
        connection.sendall(len(body).to_bytes(4, "big") + body)
        with suppress(ConnectionError):  # the node may already have closed the connection
            connection.sendall(encode_frame([[0, 0, 0], ["Decided", "evil"]]))
        assert is_closed(connection)
    assert undecided.state(0)["decided"] is None


class Impostor(threading.Thread):
    """Listens on a port, records all data received, and passes each chunk to ``reply(connection, data)``."""

    def __init__(self, port, reply):
        super().__init__(daemon=True)
        self.received, self._reply, self._connections = bytearray(), reply, []
        self._socket = socket.create_server(("127.0.0.1", port))
        self.port = self._socket.getsockname()[1]
        self.start()

    def run(self):
        with suppress(OSError):  # raised when the socket is closed
            while True:
                connection, _ = self._socket.accept()
                self._connections.append(connection)
                threading.Thread(target=self._listen, args=[connection], daemon=True).start()

    def _listen(self, connection):
        with connection, suppress(OSError):
            while data := connection.recv(65536):
                self.received += data
                self._reply(connection, data)

    @property
    def connection_count(self):
        return len(self._connections)

    def close(self):
        for open_socket in (self._socket, *self._connections):
            with suppress(OSError):  # already closed by the peer
                open_socket.shutdown(socket.SHUT_RDWR)
        self._socket.close()


def stay_silent(cluster):
    return lambda connection, data: None


def echo(cluster):
    return lambda connection, data: connection.sendall(data)


def forge_proof(cluster):
    def reply(connection, data):
        connection.sendall(encode_frame({"challenge": "0" * 32, "proof": "0" * 64}))
        connection.sendall(encode_frame([[0, 0, 0], ["Decided", "evil"]]))

    return reply


def relay_to_live_node(cluster):
    return make_relay(cluster.addresses[2])


def make_relay(address):
    """Return a reply function that proxies traffic to and from `address`."""
    upstreams = {}

    def reply(connection, data):
        if connection not in upstreams:
            upstreams[connection] = socket.create_connection(address)
            threading.Thread(target=relay_responses, args=[connection, upstreams[connection]], daemon=True).start()
        upstreams[connection].sendall(data)

    def relay_responses(connection, upstream):
        with upstream, suppress(OSError):
            while data := upstream.recv(65536):
                connection.sendall(data)

    return reply


def test_impostor_on_dead_nodes_port_learns_nothing(monkeypatch):
    with Cluster(Synod, n=3, tick=0.02) as cluster:
        _, port = cluster.addresses[1]
        broadcast = cluster._supervisor._broadcast_topology
        monkeypatch.setattr(
            cluster._supervisor, "_broadcast_topology", lambda **_: None
        )  # hide the crash from the peers
        cluster.kill(1)
        for behavior in (stay_silent, echo, forge_proof, relay_to_live_node):
            impostor = Impostor(port, behavior(cluster))
            wait_until(lambda: impostor.connection_count >= 2)  # noqa: B023 - both peers have reconnected
            cluster.propose(0, "secret plan")
            assert wait_for_value(cluster, 2) == "secret plan"
            cluster.propose(2, "secret plan")
            wait_until(lambda: len(impostor.received) >= 2 * 60)  # noqa: B023
            token, received = cluster._supervisor._token, bytes(impostor.received)
            assert token.encode() not in received and b"secret" not in received
            assert {tuple(value) for value in FrameDecoder(MAX_FRAME_BYTES).feed(received)} == {("from", "challenge")}
            impostor.close()
        monkeypatch.setattr(cluster._supervisor, "_broadcast_topology", broadcast)
        cluster.restart(1)
        cluster.propose(1, "another plan")
        assert wait_for_value(cluster, 1) == "secret plan"
        assert not cluster.run().violations


def test_relay_attack_fails():
    """Both nodes know the token, but they sign different ports."""

    async def run_scenario():
        loop, received = asyncio.get_running_loop(), []
        server = await loop.create_server(
            Listener("token", 1, 2, lambda *arguments: received.append(arguments)), "127.0.0.1", 0
        )
        address = server.sockets[0].getsockname()
        impostor = Impostor(0, make_relay(address))
        link = Link(("127.0.0.1", impostor.port), "token", 0, 1)
        link.send(encode_frame("secret"))
        while impostor.connection_count < 5:
            await asyncio.sleep(0.01)
        assert not received and b"secret" not in impostor.received
        link.close()
        impostor.close()
        direct = Link(address, "token", 0, 1)
        direct.send(encode_frame("secret"))
        while not received:
            await asyncio.sleep(0.01)
        direct.close()
        server.close()
        return received

    with ThreadPoolExecutor() as threads:  # Playwright may have left an event loop running in this thread
        assert threads.submit(asyncio.run, asyncio.wait_for(run_scenario(), TIMEOUT)).result() == [(0, "secret")]


def test_token_does_not_leak_to_files_or_process_list(tmp_path):
    with Cluster(FailsOnBoo, n=2, directory=tmp_path) as cluster:
        with pytest.raises(ProtocolError, match="handler failed"):
            cluster.propose(0, "boo")
        with connect(cluster, 1) as connection:
            connection.sendall(b"GET / HTTP/1.1\r\n\r\n")
            assert is_closed(connection)
        token, process = cluster._supervisor._token, psutil.Process(cluster.processes[1])
        paths = list(tmp_path.iterdir())
        assert any(b"handler failed" in path.read_bytes() for path in paths)  # the log is among the files searched
        assert not [path for path in paths if token.encode() in path.read_bytes()]
        assert token not in repr([process.cmdline(), process.environ()])


def test_nodes_listen_on_loopback_by_default():
    with Cluster(Synod, n=1) as cluster:
        assert {host for host, _ in cluster.addresses.values()} == {"127.0.0.1"}
