"""Requests to the HTTP port of the sidecar. Each has its own connection, so threads and processes share none."""

import json
import time
from base64 import b64encode
from collections.abc import Iterator
from concurrent.futures import Future, wait
from contextlib import contextmanager, suppress
from http.client import HTTPConnection, HTTPException, HTTPResponse
from pathlib import Path
from socket import socket
from typing import Any

from ._errors import BUSY, AccessDenied, InvalidArgument, SynodError, Unavailable, from_sidecar, is_temporary
from ._startup import Startup
from ._waiting import Changes, now

Message = dict[str, Any]
RETRY_SECONDS = 0.1
# Longer than the sidecar looks for a quorum before it reports that there is none.
SILENCE_SECONDS = 8
# The errors of a connection, and of an answer that is cut off or is not from a sidecar.
_BROKEN = (OSError, HTTPException, ValueError)
# All processes of a pod share the 128 open calls of the port.
CALLS_MAX = 16


def encode(value: bytes) -> str:
    return b64encode(value).decode()


def to_fence(name: str, token: int, kind: str) -> Message:
    return {"kind": f"CLAIM_KIND_{kind.upper()}", "name": name, "fencingToken": token}


class Sidecar:
    def __init__(self, endpoint: str, token_file: str | None, timeout: float) -> None:
        host, _, port = endpoint.rpartition(":")
        if not host or "/" in host or not port.isdecimal() or not 0 < int(port) < 65536:
            raise InvalidArgument(
                f"The endpoint is {endpoint!r}. Use host:port, such as 127.0.0.1:7404.", "ARGUMENT_INVALID"
            )
        self.endpoint = endpoint
        self.token_file = token_file
        self.timeout = timeout
        self.reached = False
        self.startup = Startup(endpoint)
        self.beginnings: set[Future[None]] = set()  # the watches that have not begun yet; writes wait for them
        self._calls: list[tuple[Changes, float]] = []  # with their deadlines; the first ones run

    def token(self) -> str:
        """Reads the file each time, because the token may be replaced."""
        try:
            return Path(self.token_file).read_text("utf-8-sig").strip() if self.token_file else ""
        except (OSError, UnicodeError) as cause:
            if isinstance(cause, OSError) and cause.errno is None:
                raise  # from a signal handler
            raise AccessDenied(
                f"The token cannot be read ({cause}). Correct SYNOD_TOKEN_FILE or token_file.", "UNAUTHENTICATED"
            ) from cause

    def unavailable(self, cause: object, maybe_applied: bool = False) -> Unavailable:
        if isinstance(cause, ConnectionRefusedError):
            text = "Nothing listens at {} ({}). Start a sidecar with `synodctl dev`, or set SYNOD_HTTP_ENDPOINT to the HTTP port of yours."  # noqa: E501
        elif self.reached:
            text = "The sidecar at {} does not answer ({}). Try again, and check its log and its quorum."
        else:
            text = "There is no valid answer from {} ({}). Try again, and check that SYNOD_HTTP_ENDPOINT is the HTTP port of a sidecar."  # noqa: E501
        return Unavailable(text.format(self.endpoint, cause), "SIDECAR_UNAVAILABLE", maybe_applied)

    @contextmanager
    def request(
        self, path: str, deadline: float, body: Message | None = None, *, upgrade: str = "", writes: bool = False
    ) -> Iterator[tuple[socket, HTTPResponse]]:
        """Yields a successful response. HTTPConnection uses no proxy, so only the sidecar gets the token."""
        connection = HTTPConnection(self.endpoint, timeout=_left(deadline))
        sent = False
        try:
            connection.connect()
            headers = {"Connection": "Upgrade", "Upgrade": upgrade} if upgrade else {}
            headers["Synod-Resumes"] = "true"  # an agent may interrupt a watch to move to a nearer member
            if token := self.token():
                headers["Authorization"] = f"Bearer {token}"
            sent, connected = True, connection.sock  # the connection may give its socket to the response
            connected.settimeout(_left(deadline))
            connection.request("POST" if body else "GET", path, json.dumps(body).encode() if body else None, headers)
            connected.settimeout(_left(deadline))
            with connection.getresponse() as response:
                if response.status != (101 if upgrade else 200):
                    try:
                        error = from_sidecar(_read(connected, response, deadline)["error"])
                    except (LookupError, TypeError, ValueError):
                        raise HTTPException(f"status {response.status}") from None
                    self.reached = True
                    raise error
                self.reached = True
                yield connected, response
        except SynodError:
            raise
        except _BROKEN as cause:
            if isinstance(cause, TimeoutError) and cause.errno is None and now() < deadline - RETRY_SECONDS and body:
                raise  # from a signal handler; a repetition would swallow it
            raise self.unavailable(cause, writes and sent) from cause
        finally:
            connection.close()

    def call(self, method: str, body: Message, deadline: float, writes: bool = False) -> Message:
        """Like `call_now()`, but it first waits for its turn."""
        if writes and self.beginnings and wait(self.beginnings.copy(), _left(deadline)).not_done:
            raise self.unavailable("a watch of this client has not begun in time")
        turn = (Changes(), deadline)
        try:
            self._calls.append(turn)
            turn[0].wait(lambda: 0 if turn in self._calls[:CALLS_MAX] else deadline - now())
            return self.call_now(method, body, deadline, writes)
        finally:
            # An exception from a signal handler may have left a call behind.
            for each in (turn, *(each for each in self._calls[:CALLS_MAX] if each[1] < now())):
                with suppress(ValueError):
                    self._calls.remove(each)
            for changes, _ in self._calls[:CALLS_MAX]:
                changes.notify()

    def call_now(self, method: str, body: Message, deadline: float, writes: bool = False) -> Message:
        """Repeats a read, and a write that the sidecar has not accepted."""
        failure: SynodError | None = None
        while now() < deadline:
            try:
                with self.request(f"/v1/{method}", deadline, body, writes=writes) as (connection, response):
                    return _read(connection, response, deadline)
            except SynodError as error:
                passing = error.reason in ("SIDECAR_UNAVAILABLE", "DRAINING", "NO_LEADER", *BUSY)
                refused = passing and not error.maybe_applied
                if not (refused if writes else is_temporary(error)):
                    raise
                if not failure or now() < deadline:  # an attempt that was cut short does not know the cause
                    failure = error
            time.sleep(min(RETRY_SECONDS, _left(deadline)))
        raise failure or self.unavailable("timed out behind other calls of this client")


def _left(deadline: float) -> float:
    return max(deadline - now(), 0.001)


def _read(connection: socket, response: HTTPResponse, deadline: float) -> Message:
    data = bytearray()
    while not response.isclosed() and response.length != 0:
        connection.settimeout(_left(deadline))
        data += response.read1(65536)
    answer: Message = json.loads(data)
    return answer
