"""The entry point of the package."""

from __future__ import annotations

import json
import math
import os
import socket
import time
import weakref
from base64 import b64decode
from collections.abc import Generator
from functools import partial
from typing import NamedTuple
from urllib.parse import quote

from ._errors import InvalidArgument, SynodError, Unavailable, closed, from_sidecar
from ._hold import Candidate, Hold
from ._session import Claim, Session
from ._sidecar import RETRY_SECONDS, Message, Sidecar, encode

# The sidecar ends the whole stream after a line that it cannot read, so such requests must not be sent.
_NAME_BYTES_MAX = 256
_CANDIDATE_BYTES_MAX = 4096
_WAIT_SECONDS_MAX = 1e9
_WATCH_SILENCE_SECONDS = 10


class Value(NamedTuple):
    """The bytes of a key, and the revision at which they were written."""

    data: bytes
    revision: int


class Leader(NamedTuple):
    """The leader of an election."""

    identity: str
    value: bytes
    token: int


class Client:
    """A client of one sidecar. Threads, greenlets, event loops and forked children can all use the same one.

    It connects at its first use. `endpoint`, `namespace`, `token_file` and `identity` default to the variables
    SYNOD_HTTP_ENDPOINT, SYNOD_NAMESPACE, SYNOD_TOKEN_FILE and POD_NAME. A process that hangs loses its holds after
    `ttl` seconds. A call waits `timeout` seconds for a sidecar that does not answer.
    """

    def __init__(
        self,
        endpoint: str | None = None,
        *,
        namespace: str | None = None,
        token_file: str | os.PathLike[str] | None = None,
        identity: str | None = None,
        ttl: float = 10,
        timeout: float = 30,
    ) -> None:
        _require(1 <= ttl <= 3600, f"ttl is {ttl}; allowed: 1 to 3600 seconds")
        _require(0 < timeout <= 3600, f"timeout is {timeout}; allowed: more than 0, up to 3600 seconds")
        self._sidecar = Sidecar(
            endpoint or os.environ.get("SYNOD_HTTP_ENDPOINT") or "127.0.0.1:7404",
            os.fspath(token_file) if token_file else os.environ.get("SYNOD_TOKEN_FILE"),
            timeout,
        )
        self._namespace = namespace or os.environ.get("SYNOD_NAMESPACE", "")
        identity = identity or os.environ.get("POD_NAME") or socket.gethostname()
        self._new_session = partial(Session, self._sidecar, ttl, identity, self._namespace)
        self._session = self._new_session()
        _clients.add(self)

    def __del__(self) -> None:
        if session := getattr(self, "_session", None):
            session.orphaned = True

    def lock(self, name: str, *, wait: float | None = None, shared: bool = False, permits: int | None = None) -> Hold:
        """Returns a hold for `with`. It waits `wait` seconds: 0 tries once, None has no limit. It is not reentrant.

        Shared holds exclude only exclusive ones. With `permits`, the lock is a semaphore for that many holders.
        """
        request: Message = {"lock": name, "shared": bool(shared)}
        if permits is not None:
            allowed = type(permits) is int and 1 <= permits <= 65536
            _require(allowed, f"permits is {permits!r}; allowed: 1 to 65536")
            request["permits"] = permits
        return Hold(lambda: self._session, _claim(name, request, wait))

    def lead(self, name: str, value: bytes | str = b"", *, wait: float | None = None) -> Hold:
        """Returns a hold of the leadership in an election. Others see `value`, such as an address, in `leader()`."""
        return Hold(lambda: self._session, _campaign(name, value, wait))

    def candidate(self, name: str, value: bytes | str = b"") -> Candidate:
        """Starts to campaign in the background. A forked child does not inherit the candidate."""
        return Candidate(self._session, partial(_campaign, name, value, None))

    def leader(self, name: str) -> Leader | None:
        """Returns the leader of an election, or None if it has no candidate."""
        found = self._call("ElectionService/GetLeader", {"name": name}).get("leader")
        if not found:
            return None
        return Leader(found["claimant"]["identity"], b64decode(found["value"]), int(found["fencingToken"]))

    def get(self, key: str) -> Value | None:
        """Returns the value of a key, or None if the key does not exist."""
        answer = self._call("ValueService/GetValue", {"key": key})
        return _value(answer["value"]) if answer["found"] else None

    def put(
        self, key: str, value: bytes | str, *, if_revision: int | None = None, while_held: Hold | None = None
    ) -> int:
        """Stores a value and returns its revision.

        With `if_revision`, the key must have this revision (0: it must not exist), or the reason of the error is
        REVISION_MISMATCH. With `while_held`, the cluster checks the token of the hold, or the error is LockLost.
        """
        request = {"key": key, "value": encode(value), **_conditions(if_revision, while_held)}
        return int(self._call("ValueService/PutValue", request, writes=True)["revision"])

    def delete(self, key: str, *, if_revision: int | None = None, while_held: Hold | None = None) -> bool:
        """Deletes a key, under the same conditions as `put()`. Returns whether it existed."""
        request = {"key": key, **_conditions(if_revision, while_held)}
        return bool(self._call("ValueService/DeleteValue", request, writes=True)["deleted"])

    def watch(self, prefix: str = "") -> Generator[dict[str, Value], None, None]:
        """Yields all values under a prefix: at once, and after each change, until the client is closed.

        After a broken connection, it continues with the current values, so it may skip states in between.
        """
        path = f"/v1/watch/{quote(prefix, safe='')}?namespace={quote(self._namespace, safe='')}"
        deadline = None
        while not self._session.closed:
            try:
                for view in self._views(path):
                    deadline = None
                    yield view
            except SynodError as error:
                deadline = deadline or time.monotonic() + self._sidecar.timeout
                passing = isinstance(error, Unavailable) or error.reason in ("SLOW_CONSUMER", "REVISION_COMPACTED")
                if not passing or time.monotonic() >= deadline:
                    raise
                time.sleep(RETRY_SECONDS)

    def close(self) -> None:
        """Frees all holds at once, and ends candidates and watches."""
        self._session.close()

    def __enter__(self) -> Client:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def _call(self, method: str, request: Message, writes: bool = False) -> Message:
        if self._session.closed:
            raise closed()
        return self._sidecar.call(method, {"namespace": self._namespace, **request}, writes)

    def _views(self, path: str) -> Generator[dict[str, Value], None, None]:
        view: dict[str, Value] = {}
        with self._sidecar.request(path) as (connection, response):
            connection.settimeout(_WATCH_SILENCE_SECONDS)
            for message in map(json.loads, response):
                if self._session.closed:
                    return
                if "error" in message:
                    raise from_sidecar(message["error"])
                snapshot, changes = message.get("snapshot"), message.get("changes")
                for event in changes["events"] if changes else ():
                    if "put" in event:
                        view[event["put"]["key"]] = _value(event["put"])
                    elif "deletion" in event:
                        view.pop(event["deletion"]["key"], None)
                if snapshot:
                    view.update((each["key"], _value(each)) for each in snapshot["values"])
                if changes or (snapshot and not snapshot["more"]):
                    yield dict(view)
        raise self._sidecar.unavailable("the watch ended")


def _require(condition: bool, message: str, reason: str = "ARGUMENT_INVALID") -> None:
    if not condition:
        raise InvalidArgument(message, reason)


def _claim(name: str, request: Message, wait: float | None) -> Claim:
    short = isinstance(name, str) and 0 < len(name.encode()) <= _NAME_BYTES_MAX
    _require(short, f"the name is {name!r:.80}; use a string of 1 to 256 characters", "NAME_INVALID")
    wait = None if wait == math.inf else wait
    _require(wait is None or 0 <= wait <= _WAIT_SECONDS_MAX, f"wait is {wait}; use seconds, or None for no limit")
    return Claim(name, request, wait)


def _campaign(name: str, value: bytes | str, wait: float | None) -> Claim:
    data = value.encode() if isinstance(value, str) else value
    _require(len(data) <= _CANDIDATE_BYTES_MAX, f"the value has {len(data)} bytes; allowed: 4096", "VALUE_TOO_LARGE")
    return _claim(name, {"election": name, "value": encode(data)}, wait)


def _conditions(revision: int | None, hold: Hold | None) -> Message:
    conditions: Message = {} if revision is None else {"ifModRevision": revision}
    if hold:
        hold.ensure_held()
        kind = "CLAIM_KIND_LOCK" if "lock" in hold._claim.request else "CLAIM_KIND_ELECTION"
        conditions["fences"] = [{"kind": kind, "name": hold._claim.name, "fencingToken": hold.token}]
    return conditions


def _value(stored: Message) -> Value:
    return Value(b64decode(stored["value"]), int(stored["modRevision"]))


def _after_fork() -> None:
    inherited = list(Session.all)
    for client in list(_clients):
        if not client._session.closed:
            client._session = client._new_session()
    for session in inherited:  # also those whose client is gone, because holds and candidates outlive it
        session.abandon()


_clients: weakref.WeakSet[Client] = weakref.WeakSet()
os.register_at_fork(after_in_child=_after_fork)
