import json
import os
import queue
import socket
import subprocess
import sys
import threading
import time
from contextlib import suppress
from http.client import parse_headers

from synod_client import Client

PATIENCE = 60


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
            ends = client, socket.create_connection(self._sidecar)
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
    """A sidecar that answers only `open` and `ping` by itself."""

    def __init__(self, ttl=3600, **opened):
        self.requests, self.pings, self.opened = queue.Queue(), 0, opened
        self._listener = socket.create_server(("127.0.0.1", 0))
        self.client = Client(f"127.0.0.1:{self._listener.getsockname()[1]}", ttl=ttl, timeout=PATIENCE)
        threading.Thread(target=self._serve, daemon=True).start()

    def _serve(self):
        self._socket = self._listener.accept()[0]
        if self.opened.get("boundKeys"):
            threading.Thread(target=self._answer_reads, daemon=True).start()
        with self._listener, self._socket, self._socket.makefile("rb") as lines, suppress(OSError):
            while lines.readline().strip():
                pass
            self._socket.sendall(b"HTTP/1.1 101 Switching Protocols\r\nUpgrade: synod-hold\r\n\r\n")
            for message in map(json.loads, lines):
                if "open" in message:
                    self.send(opened=self.opened)
                elif ping := message.get("ping"):
                    self.send(pong={**ping, "guaranteedFor": "3600s"})
                    self.pings += 1
                elif "close" in message:
                    return
                else:
                    self.requests.put(message)

    def _answer_reads(self):
        """A registration reads its key before a put. It finds none."""
        with suppress(OSError):
            while True:
                with self._listener.accept()[0] as connection, connection.makefile("rb") as lines:
                    lines.readline()
                    lines.read(int(parse_headers(lines).get("Content-Length", 0)))
                    connection.sendall(b'HTTP/1.1 200 OK\r\nContent-Length: 15\r\n\r\n{"found":false}')

    def send(self, **message):
        self._socket.sendall(json.dumps(message).encode() + b"\n")

    def hold(self):
        return self.requests.get(timeout=PATIENCE)["hold"]["id"]

    def grant(self, id, attempt=1):
        self.send(granted={"id": id, "fencingToken": id, "planned": "1970-01-01T00:01:00Z", "attempt": attempt})
        return id

    def expect_drop(self, id, outcome):
        assert self.requests.get(timeout=PATIENCE) == {"drop": {"id": id, "outcome": f"JOB_OUTCOME_{outcome}"}}

    def end(self, id, reason="DROPPED", code="OK"):
        self.send(ended={"id": id, "reason": reason, "code": code, "message": ""})

    def confirm(self, id, outcome):
        self.expect_drop(id, outcome)
        self.end(id)

    def assert_still_open(self, closing):
        before = self.pings
        until(lambda: self.pings > before + 1)
        assert not closing.done()
