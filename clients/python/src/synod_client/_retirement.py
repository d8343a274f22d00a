"""The end of a session whose stream was given up. It is renewed while its work runs, and then closed."""

import time
from typing import Protocol

from ._claim import Claim, KeptKey
from ._errors import BUSY, SynodError, from_sidecar, is_temporary
from ._sidecar import RETRY_SECONDS, SILENCE_SECONDS, Sidecar
from ._stream import Stream
from ._waiting import Changes, now

_KEPT_TOKENS_MAX = 1024


class StreamOwner(Protocol):
    """What a retirement needs of the `Session` that has given the stream up."""

    sidecar: Sidecar
    ttl: float
    ping_seconds: float

    def inherited(self) -> bool: ...
    def awaits_cluster(self) -> bool: ...
    def until_idle(self, claim: Claim) -> float: ...


class Retirement:
    """Runs on its own thread. Under gevent that survives a fork, so it calls inherited() after each wait."""

    def __init__(self, session: StreamOwner, stream: Stream) -> None:
        self._session, self._stream = session, stream
        self._working = [claim for claim in stream.claims.values() if claim.granted and not claim.dropped]
        self._changes = Changes()

    def run(self) -> None:
        sources = {claim.changes for claim in self._stream.claims.values()}
        try:
            for changes in sources:
                changes.listeners.add(self._changes.notify)
            self._renew()
            self._changes.wait(lambda: max(map(self._until_key_unneeded, self._stream.claims.values()), default=0))
            if not self._session.inherited():
                self._close()
        finally:
            for changes in sources:
                changes.listeners.discard(self._changes.notify)

    def _has_work(self) -> bool:
        self._working = [claim for claim in self._working if claim.has_work()]
        return bool(self._working) and not self._session.inherited()

    def _renew(self) -> None:
        """Returns when the work or the session has ended."""
        while self._has_work():
            try:
                self._ping_while_working(self._stream.resume())
            except SynodError as error:
                if error.reason == "SESSION_EXPIRED":
                    for claim in self._working:
                        claim.dropped = True
                    return
                self._pause(now() + (RETRY_SECONDS if is_temporary(error) else self._session.ping_seconds))

    def _pause(self, deadline: float) -> None:
        self._changes.wait(lambda: deadline - now() if self._has_work() else 0)

    def _ping_while_working(self, stream: Stream) -> None:
        session = self._session
        ready: list[object] = []
        heard, next_ping, kept, opened = now(), 0.0, 0, False
        try:
            self._changes.listeners.add(stream.wake)
            while self._has_work():
                for message in stream.receive(ready):
                    if "error" in message:
                        raise from_sidecar(message["error"])
                    heard, opened = now(), True
                # The next connection must come before the session expires.
                if now() - heard > (min(session.ttl / 2, SILENCE_SECONDS) if opened else SILENCE_SECONDS):
                    raise session.sidecar.unavailable("the connection is silent")
                if now() >= next_ping or kept != len(self._working):
                    next_ping, kept = now() + session.ping_seconds, len(self._working)
                    tokens = [token for claim in self._working for _, token in claim.tokens()]
                    stream.ping(tokens if len(tokens) <= _KEPT_TOKENS_MAX else [])
                stream.flush()
                ready = stream.wait(next_ping - now())
        finally:
            self._changes.listeners.discard(stream.wake)
            stream.disconnect()

    def _until_key_unneeded(self, claim: Claim) -> float:
        session, stream = self._session, self._stream
        if isinstance(claim, KeptKey):
            is_needed = (stream.number, stream.key) in claim.lost_sessions and not claim.ended
            return session.ttl if is_needed and not session.inherited() else 0
        return session.until_idle(claim) if claim.kind == "key" else 0

    def _close(self) -> None:
        """Closes the session, so that nobody waits for its TTL."""
        session, stream = self._session, self._stream
        stream.send({"close": {}})
        expiry = now() + session.ttl
        while stream.opened and now() < expiry and not session.inherited():
            try:
                request, deadline = {"sessionId": str(stream.key)}, now() + SILENCE_SECONDS
                session.sidecar.call_now("SessionService/CloseSession", request, deadline, writes=True)
                return
            except SynodError as error:
                if not (isinstance(error, ConnectionError) or error.reason in BUSY):
                    return
                if session.awaits_cluster():  # a cluster that was down counts the TTL from its return
                    expiry = now() + session.ttl
                time.sleep(RETRY_SECONDS)
