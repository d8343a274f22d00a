import json
import os
import queue
import socket
import subprocess
import sys
import threading
import time
from contextlib import contextmanager, suppress
from http.client import parse_headers

from synod_client import Client, LockLost, SynodError

PATIENCE = 60
LONG = 3600  # no test can pass because this TTL has ended


def until(condition):
    deadline = time.monotonic() + PATIENCE
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.01)


def break_lock(synod, name):
    synod._call("LockService/BreakLock", {"name": name, "reason": "a test"})


def queued(synod, name):
    return len(synod._call("LockService/GetLock", {"name": name})["lock"]["queue"])


def run(program):
    """Runs a program in a new interpreter, because a fork or a monkey patch would change the one of pytest."""
    subprocess.run([sys.executable, "-c", program], check=True, timeout=PATIENCE)


def holders(synod, name):
    return len(synod._call("LockService/GetLock", {"name": name})["lock"]["holders"])


def settle(synod):
    """Returns when the sidecar has handled all that the client wanted to send before."""
    for _ in range(2):
        synod.lock("settle").acquire().release()


@contextmanager
def connected(*arguments, **options):
    """A client that does not wait for the holds of a test that has failed."""
    client = Client(*arguments, **options)
    try:
        yield client
    finally:
        client.close(force=True)


@contextmanager
def running(hold):
    """Another thread stays in the block of the hold."""
    entered, finish = threading.Event(), threading.Event()

    def work():
        with suppress(LockLost), hold:
            entered.set()
            finish.wait()

    threading.Thread(target=work, daemon=True).start()
    assert entered.wait(PATIENCE)
    try:
        yield hold
    finally:
        finish.set()


def outlast(ttl, count=2):
    """Returns when the cluster has ended this number of sessions with this TTL, one after the other."""
    for _ in range(count):
        proxy = Proxy()
        with connected(proxy.endpoint, ttl=ttl) as silent, connected() as waiter:
            until(lambda: is_granted(silent, "outlast"))
            proxy.down = True
            proxy.silence()
            waiter.lock("outlast", wait=PATIENCE).acquire().release()


def is_granted(client, name):
    with suppress(SynodError):
        return client.lock(name, wait=0).acquire()


class Proxy:
    """Stands between a client and the sidecar of the test."""

    def __init__(self):
        self._listener = socket.create_server(("127.0.0.1", 0))
        self._sidecar = os.environ["SYNOD_HTTP_ENDPOINT"].split(":")
        self._sockets, self._silent = [], set()
        self.endpoint = f"127.0.0.1:{self._listener.getsockname()[1]}"
        self.down, self.refused = False, 0
        threading.Thread(target=self._accept, daemon=True).start()

    def silence(self):
        self._silent.update(self._sockets)

    def cut(self):
        for each in list(self._sockets):
            with suppress(OSError):
                each.shutdown(socket.SHUT_RDWR)

    def _accept(self):
        while True:
            client = self._listener.accept()[0]
            if self.down:
                self.refused += 1
                client.close()
                continue
            try:
                ends = client, socket.create_connection(self._sidecar)
            except ConnectionRefusedError:  # a client has outlived its test and its sidecar
                client.close()
                continue
            self._sockets.extend(ends)
            for pair in ends, ends[::-1]:
                threading.Thread(target=self._copy, args=pair, daemon=True).start()

    def _copy(self, source, target):
        with suppress(OSError):
            while data := source.recv(65536):
                if source not in self._silent:
                    target.sendall(data)
            if source not in self._silent:
                target.shutdown(socket.SHUT_RDWR)


class Script:
    """A sidecar that answers only `open`, `ping` and single calls by itself."""

    def __init__(self, ttl=LONG):
        self.requests, self.pings = queue.Queue(), 0
        self.opens, self.calls, self.kept = [], [], None
        self._listener = socket.create_server(("127.0.0.1", 0))
        self.client = Client(f"127.0.0.1:{self._listener.getsockname()[1]}", ttl=ttl, timeout=PATIENCE)
        threading.Thread(target=self._accept, daemon=True).start()

    def _accept(self):
        while True:
            threading.Thread(target=self._serve, args=[self._listener.accept()[0]], daemon=True).start()

    def _serve(self, connection):
        with suppress(OSError), connection, connection.makefile("rb") as lines:
            start, headers = lines.readline().decode(), parse_headers(lines)
            if "Upgrade" in headers:
                self._socket = connection
                connection.sendall(b"HTTP/1.1 101 Switching Protocols\r\nUpgrade: synod-hold\r\n\r\n")
                self._serve_stream(lines)
            elif start:
                body = json.loads(lines.read(int(headers["Content-Length"])))
                self.calls.append((start.split()[1].rpartition("/")[2], body))
                connection.sendall(b'HTTP/1.1 200 OK\r\nContent-Length: 15\r\n\r\n{"found":false}')

    def _serve_stream(self, lines):
        for message in map(json.loads, lines):
            if "open" in message:
                self.send(opened={"sessionNumber": "1", "sessionId": "77", "secret": "c2VjcmV0"})
                self.opens.append(message["open"])
            elif ping := message.get("ping"):
                self.send(pong={"sequence": ping["sequence"], "guaranteedFor": "3600s"})
                self.kept = ping.get("keptTokens")
                self.pings += 1
            elif "close" in message:
                return
            else:
                self.requests.put(message)

    def cut(self):
        self._socket.shutdown(socket.SHUT_RDWR)

    def called(self, method):
        return [body for name, body in self.calls if name == method]

    def send(self, **message):
        self._socket.sendall(json.dumps(message).encode() + b"\n")

    def hold(self):
        return self.requests.get(timeout=PATIENCE)["hold"]["id"]

    def grant(self, id, attempt=1):
        self.send(granted={"id": id, "fencingToken": id, "planned": "1970-01-01T00:01:00Z", "attempt": attempt})
        return id

    def expect_drop(self, id, outcome):
        drop = self.requests.get(timeout=PATIENCE)["drop"]
        assert (drop["id"], drop["outcome"]) == (id, f"JOB_OUTCOME_{outcome}")

    def end(self, id, reason="DROPPED", code="OK"):
        self.send(ended={"id": id, "reason": reason, "code": code, "message": ""})

    def confirm(self, id, outcome):
        self.expect_drop(id, outcome)
        self.end(id)

    def await_pings(self, count):
        """A TTL of up to 10 s has ten."""
        before = self.pings
        until(lambda: self.pings >= before + count)

    def assert_still_open(self, closing):
        self.await_pings(2)
        assert not closing.done()
