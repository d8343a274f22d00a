import os
import socket
import subprocess
import sys
import threading
import time
from contextlib import suppress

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
