"""The stream Hold: one connection with all holds of a client in one process, and the thread that serves it."""

import itertools
import json
import socket
import threading
import time
import weakref
from concurrent.futures import Future
from contextlib import suppress
from ipaddress import ip_address
from pathlib import Path
from typing import ClassVar

from ._errors import LockLost, SynodError, Unavailable, closed, from_sidecar
from ._guarantee import Guarantee
from ._sidecar import RETRY_SECONDS, Message, Sidecar, encode


def _signal() -> Future[None]:
    """An event that threads, greenlets and coroutines can wait for. A running future cannot be cancelled."""
    future: Future[None] = Future()
    future.set_running_or_notify_cancel()
    return future


def _fire(*signals: Future[None]) -> None:
    for signal in signals:
        if not signal.done():
            signal.set_result(None)


class Claim:
    """The state of one hold. Only its session changes it."""

    def __init__(self, name: str, request: Message, wait: float | None) -> None:
        self.name, self.request, self.wait = name, request, wait
        self.id = self.token = 0
        self.asked = self.deadline = 0.0
        self.granted = False  # the application got the token
        self.ended = False
        self.error: SynodError | None = None
        self.reset_signals()

    def reset_signals(self) -> None:
        self.decided = _signal()  # granted or ended
        self.over = _signal()  # ended
        self.freed = _signal()  # the sidecar confirmed the end, or is not expected to
        self.lost = threading.Event()

    def end(self, error: SynodError | None) -> None:
        if self.ended:
            return
        if error and self.granted:
            error = LockLost(f"{self.name!r} was lost, so stop the work that depends on it. {error}", error.reason)
        self.error, self.ended = error, True
        if error and self.granted:
            self.lost.set()
        _fire(self.decided, self.over)


class Session:
    all: ClassVar["weakref.WeakSet[Session]"] = weakref.WeakSet()

    def __init__(self, sidecar: Sidecar, ttl: float, identity: str, namespace: str) -> None:
        self._sidecar, self._ttl = sidecar, ttl
        self._open = {"ttl": f"{ttl:.3f}s", "identity": identity, "namespace": namespace}
        self._ping_seconds = min(ttl / 10, 1.0)
        self._mutex = threading.RLock()  # reentrant, because a signal handler may release a hold
        self._ids = itertools.count(1)
        self._claims: dict[int, Claim] = {}
        self._guarantee = Guarantee(ttl)
        self._sockets: tuple[socket.socket, ...] = ()  # one connection, with a timeout for writing and one for reading
        self._opened = False
        self._thread: threading.Thread | None = None
        self.closed = False
        self.orphaned = False  # its client is gone, so it disconnects when it has no holds
        Session.all.add(self)

    def add(self, claim: Claim) -> None:
        """Asks for a hold, without blocking."""
        with self._mutex:
            if self.closed:
                raise closed()
            claim.id, claim.asked = next(self._ids), time.monotonic()
            claim.deadline = claim.asked + self._sidecar.timeout
            self._claims[claim.id] = claim
            if self._opened:
                self._ask(claim)
            elif self._thread is None:
                self._thread = threading.Thread(target=self._run, name="synod-hold", daemon=True)
                try:
                    self._thread.start()
                except RuntimeError:  # the process has too many threads; the next call tries again
                    self._thread = None
                    raise

    def holds(self, claim: Claim) -> bool:
        with self._mutex:
            self._check_guarantee()
            return claim.granted and not claim.ended

    def drop(self, claim: Claim, error: SynodError | None = None) -> None:
        """Releases a hold or ends its wait, without blocking."""
        with self._mutex:
            self._check_guarantee()
            if claim.ended:
                return
            claim.end(error)
            if error or not claim.granted:
                self._forget(claim, None)
            if self._opened:
                self._send({"drop": {"id": claim.id}})

    def can_wait(self) -> bool:
        """False in a signal handler that interrupted a call, because the thread of the session waits for that call."""
        return not self._mutex._is_owned()  # type: ignore[attr-defined]

    def close(self) -> None:
        with self._mutex:
            self.closed = True
            for claim in list(self._claims.values()):
                self._forget(claim, closed())
            self._send({"close": {}})
            thread = self._thread
        if thread and self.can_wait():
            thread.join(self._ping_seconds + 1)  # until the sidecar has closed the connection

    def abandon(self) -> None:
        """Runs in the child of a fork. It must not keep the connection of its parent open, or write to it."""
        self.closed, self._opened, self._thread = True, False, None
        self._mutex = threading.RLock()  # a thread that the child does not have may hold any lock
        for claim in list(self._claims.values()):
            claim.reset_signals()
            self._forget(claim, SynodError("A forked child holds nothing. Acquire it in the child.", "FORKED"))
        sockets, self._sockets = self._sockets, ()
        for each in sockets:
            each.close()

    def _run(self) -> None:
        while True:
            try:
                self._serve()
            except SynodError as error:
                self._disconnect(error)
            except Exception as error:  # without this thread, nobody would end the holds
                self._disconnect(SynodError(f"The client failed: {error!r}. Please report this bug.", "DEFECT"))
            with self._mutex:
                if not self._claims:
                    self._thread = None
                    return
            time.sleep(RETRY_SECONDS)

    def _serve(self) -> None:
        with self._sidecar.request("/v1/hold", upgrade="synod-hold") as (connection, _):
            writer, reader = connection.dup(), connection.dup()
            writer.settimeout(self._ping_seconds)
            with self._mutex:
                self._sockets = (writer, reader)
                self._send({"open": {**self._open, "socket": _describe(writer)}})
        unread, next_ping = b"", 0.0
        while True:
            with self._mutex:
                now = time.monotonic()
                if not self._sockets:
                    raise self._sidecar.unavailable("the connection broke")
                if now >= next_ping:
                    if self.closed:
                        raise closed()
                    if self.orphaned and not self._claims:
                        self._send({"close": {}})
                        raise self._sidecar.unavailable("the connection was idle")
                    next_ping = now + self._ping_seconds
                    self._send({"ping": {"sequence": self._guarantee.ping()}})
                    self._end_unanswered(now)
                self._check_guarantee()
                pause = min(next_ping - now, self._guarantee.left() or self._ping_seconds)
            try:
                reader.settimeout(max(pause, 0.001))
                data = reader.recv(65536)
            except TimeoutError:
                continue
            except OSError as cause:
                raise self._sidecar.unavailable(cause) from cause
            if not data:
                raise self._sidecar.unavailable("the connection was closed")
            *lines, unread = (unread + data).split(b"\n")
            with self._mutex:
                for line in lines:
                    self._receive(json.loads(line))

    def _receive(self, message: Message) -> None:
        self._check_guarantee()  # first, so that a late pong cannot revive a hold
        if "error" in message:
            raise from_sidecar(message["error"])
        if "opened" in message:
            self._opened = True
            for claim in list(self._claims.values()):
                self._ask(claim)
        elif pong := message.get("pong"):
            self._guarantee.pong(int(pong["sequence"]), float(pong["guaranteedFor"].removesuffix("s")))
            for claim in list(self._claims.values()):
                self._hand_out(claim)
        elif (granted := message.get("granted")) and (known := self._claims.get(int(granted["id"]))):
            known.token = int(granted["fencingToken"])
            self._hand_out(known)
        elif (ended := message.get("ended")) and (known := self._claims.get(int(ended["id"]))):
            self._forget(known, from_sidecar(ended))

    def _ask(self, claim: Claim) -> None:
        request = {"id": claim.id, **claim.request}
        claim.deadline = float("inf")
        if claim.wait is not None:
            left = max(0.0, claim.asked + claim.wait - time.monotonic())
            request["wait"] = f"{left:.3f}s"
            claim.deadline = time.monotonic() + left + self._sidecar.timeout
        try:
            self._send({"hold": {**request, "bearerToken": self._sidecar.token()}})
        except SynodError as error:
            self._forget(claim, error)

    def _hand_out(self, claim: Claim) -> None:
        if claim.token and not claim.ended and self._guarantee.left():
            claim.granted = True
            _fire(claim.decided)

    def _check_guarantee(self) -> None:
        if self._guarantee.left():
            return
        lost = [claim for claim in self._claims.values() if claim.granted]
        for claim in lost:
            text = "The session was not renewed in time. If this process was blocked, use a longer ttl."
            self._forget(claim, SynodError(text, "GUARANTEE_ENDED"))
        for claim in lost:
            self._send({"drop": {"id": claim.id}})

    def _end_unanswered(self, now: float) -> None:
        for claim in list(self._claims.values()):
            if not claim.granted and now >= claim.deadline:
                self.drop(claim, self._sidecar.unavailable("timed out"))

    def _forget(self, claim: Claim, error: SynodError | None) -> None:
        self._claims.pop(claim.id, None)
        claim.end(error)
        _fire(claim.freed)

    def _send(self, message: Message) -> None:
        try:
            if self._sockets:
                self._sockets[0].sendall(json.dumps(message).encode() + b"\n")
        except OSError as cause:
            self._disconnect(self._sidecar.unavailable(cause))

    def _disconnect(self, error: SynodError) -> None:
        """Ends the holds before the connection, because the sidecar frees them soon after it closes."""
        with self._mutex:
            now = time.monotonic()
            passing = isinstance(error, Unavailable) or error.reason == "SESSION_EXPIRED"
            for claim in list(self._claims.values()):
                if self._opened:
                    waited = claim.wait is not None and now >= claim.asked + claim.wait
                    claim.deadline = now if waited else now + self._sidecar.timeout
                if claim.granted or not passing or now >= claim.deadline:
                    self._forget(claim, error)
                else:
                    claim.token = 0  # the wait continues on the next connection
            sockets, self._sockets, self._opened = self._sockets, (), False
            self._guarantee = Guarantee(self._ttl)
            for each in sockets:
                each.close()


def _describe(own: socket.socket) -> Message:
    """Lets the sidecar see that no proxy lies between. It then frees the holds of a dead process before their TTL."""
    host_name = ""
    with suppress(OSError):
        host_name = Path("/proc/sys/kernel/hostname").read_text().strip()
    ip, port = own.getsockname()[:2]
    return {"hostName": host_name, "ip": encode(ip_address(ip).packed), "port": port}
