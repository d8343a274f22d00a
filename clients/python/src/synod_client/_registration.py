"""A key that stays bound. It is one hold of the key after the other, and each lasts until the next one has the key."""

import copy
import math
from collections import deque
from collections.abc import Callable, Iterator
from functools import partial

from ._arguments import key_request
from ._calls import Async, Caller, Calls, run_blocking, takes_arguments_at_once
from ._claim import Claim
from ._errors import ProcessBound, SynodError, closed, forked, is_temporary, log
from ._fences import Fences, Write
from ._hold import Hold
from ._sidecar import RETRY_SECONDS, Message
from ._waiting import Changes, now, start_thread

_PAUSE_SECONDS = 1
# The least time between two losses that are each followed by a put.
_REPEAT_SECONDS = 0.25
_READ_SECONDS_MAX = 5
_OWN_SESSIONS_MAX = 64
_OVERWRITTEN = ("REPLACED", "DELETED")


class Registration(ProcessBound):
    """Keeps a key bound until it or its client is closed. Get it from `Client.register()`."""

    def __init__(self, binder: Binder) -> None:
        self._binder = binder

    @property
    def is_registered(self) -> bool:
        """Whether the key is bound to this process, and its session is guaranteed at this moment."""
        return self._binder.is_registered()

    def set(self, value: bytes | str) -> None:
        """Changes the value without a gap. Returns when it is stored.

        After a timeout or a refusal, the registration keeps trying to store this value. While another process has the
        key, it only records the value, which is stored when the key is free again.
        """
        run_blocking(self._binder.set(key_request(self._binder.key, value), blocking=True))

    @takes_arguments_at_once
    def set_async(self, value: bytes | str) -> Async[None]:
        """Like `set()`."""
        return self._binder.set(key_request(self._binder.key, value), blocking=False)

    def close(self) -> None:
        """Deletes the key, unless another writer has it. It waits for the cluster as `Hold.release()` does."""
        for seconds_left in self._binder.close():
            self._binder.changes.wait(seconds_left)

    async def close_async(self) -> None:
        """Like `close()`."""
        for seconds_left in self._binder.close():
            await self._binder.changes.wait_async(seconds_left)

    def __enter__(self) -> Registration:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    async def __aenter__(self) -> Registration:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close_async()


class Binder:
    """Binds the key again on its own thread. The application only records what it wants."""

    def __init__(self, calls: Calls, request: Message) -> None:
        self._calls, self._session = calls, calls._session()  # keeps the client alive
        self.key: str = request["key"]
        self.changes = Changes()
        self._wanted = request
        self._closed = False
        # The number and the key of each session to which it may have bound the key. The session adds them.
        self._own_sessions: deque[tuple[int, int]] = deque(maxlen=_OWN_SESSIONS_MAX)
        # Set by the thread:
        self._free_until = math.inf  # how long the last read allows a put; the first put needs no read
        self._stands_by = False
        self._round = 0  # counts the requests
        self._answer: tuple[int, Message, SynodError | None] = (0, request, None)  # to the last one that has ended
        self._bound = self._next = self._new_hold(request, None)  # they differ while it binds again
        self._logged = ""
        self._lost_at = -math.inf

    # For the threads of the application.

    async def start(self, wait: float | None, blocking: bool) -> Registration:
        hold = self._bound = self._next = self._new_hold(self._wanted, wait)
        try:
            with Write(Fences()) as write:
                write.sent = True
                await Caller(self._calls, blocking).wait(self.changes, hold._ask(object()))
                if _reason(hold) not in _OVERWRITTEN:  # otherwise it was bound, if only for a moment
                    hold._outcome()
            start_thread("synod-registration", self._run)
            return Registration(self)
        except BaseException:
            self.close()
            raise

    def is_registered(self) -> bool:
        bound = self._bound
        if bound.held:
            return True
        # The put of set() ends the previous hold, which the sidecar may report before the next grant.
        claim = bound._claim
        if _reason(bound) == "REPLACED" and self._next is not bound and self._next._claim.asked and not claim.released:
            return bool(claim.guarantee and claim.guarantee.left() and not self._is_over())
        return self._bound.held

    async def set(self, request: Message, blocking: bool) -> None:
        if error := self._why_over():
            raise error
        deadline = now() + self._session.sidecar.timeout
        with Write(Fences()) as write:
            write.sent, self._wanted = True, request
            started = self._round  # later rounds store this value, or a newer one
            self.changes.notify()

            def is_answered() -> bool:
                number, answered, _ = self._answer
                return number > started or answered is request

            caller = Caller(self._calls, blocking)
            await caller.wait(self.changes, lambda: 0 if is_answered() or self._stands_by else self._until(deadline))
            if is_answered():
                error = self._answer[2]
            elif self._stands_by:
                error = self._why_over()
            else:
                cause = self._why_over() or self._session.outage() or self._next._claim.refusal
                error = cause or self._session.sidecar.unavailable("timed out")
            if error := copy.copy(error):
                error.maybe_applied = True
                raise error

    def close(self) -> Iterator[Callable[[], float]]:
        """Releases at once, and returns the waits for the confirmations."""
        self._closed = True
        return iter([hold._leave(None) for hold in (self._next, self._bound)])

    def _why_over(self) -> SynodError | None:
        if self._session.inherited():
            return forked()
        if self._closed:
            return SynodError("The registration is closed. Call register() again.", "CLIENT_CLOSED")
        return closed() if self._session.closed else None

    def _is_over(self) -> bool:
        return self._why_over() is not None

    def _until(self, deadline: float) -> float:
        return 0 if self._is_over() else min(deadline - now(), _PAUSE_SECONDS)

    def _new_hold(self, request: Message, wait: float | None) -> Hold:
        claim = Claim(self.key, request, wait, self.changes)
        claim.admit, claim.reported = self._admit, True  # the binder logs its losses
        return Hold(lambda: self._session, claim)

    def _may_put(self) -> bool:
        """A read comes first, also while the hold looks valid: the notice of its end may be under way."""
        return now() < self._free_until

    def _admit(self, number: int, key: int) -> bool:
        if not self._may_put():
            return False
        if self._free_until < math.inf:
            self._free_until = -math.inf  # a read allows one put
        if (number, key) not in self._own_sessions:
            self._own_sessions.append((number, key))
        return True

    # For the thread. Under gevent it survives a fork, so each of its waits ends in a child.

    def _run(self) -> None:
        try:
            while not self._is_over():
                self._await_need()
                while not self._is_over() and not self._bind():
                    self._stand_by()
        finally:
            self.close()  # the application may have seen the previous hold

    def _await_need(self) -> None:
        """Returns when the key must be bound again."""
        _, request, refusal = self._answer
        if refusal:
            self._pause(now() + _PAUSE_SECONDS)
            return
        claim = self._bound._claim
        self.changes.wait(lambda: min(claim.check(), self._until(math.inf)) if self._wanted is request else 0)
        if _reason(self._bound) == "REPLACED" and not self._is_over():
            self._stand_by()
            return
        if self._wanted is not request or self._is_over():
            return
        previous, self._lost_at = self._lost_at, now()
        if self._lost_at > previous + _PAUSE_SECONDS:
            log.warning("Binding the key %r again. %s", self.key, claim.error)
        else:
            self._pause(now() + _REPEAT_SECONDS)

    def _stand_by(self) -> None:
        """Returns when the key belongs to no session."""
        log.warning("Another write has replaced the key %r. This registration waits until it is free.", self.key)
        self._bound._leave(None)
        self._stands_by = True
        self.changes.notify()
        while not self._is_over():
            self.changes.wait(partial(self._until, now() + _PAUSE_SECONDS))
            try:
                if self._is_over() or not self._read_owner():
                    break
            except SynodError as error:
                self._log_once(error)
        self._stands_by = False

    def _read_owner(self) -> int:
        """Returns the session to which the key is bound, or 0. A read that hangs must leave time for the next."""
        request = {"namespace": self._calls._namespace, "key": self.key}
        deadline = now() + min(max(self._session.ttl / 4, _PAUSE_SECONDS), _READ_SECONDS_MAX)
        answer = self._session.sidecar.call_now("ValueService/GetValue", request, deadline)
        return int(answer["value"]["boundSessionId"]) if answer["found"] else 0

    def _is_taken(self, claim: Claim) -> bool:
        """Reads the key, and lets the claim go on unless another process has it."""
        try:
            owner = self._read_owner()
            if owner and not any(owner in each for each in self._own_sessions.copy()):
                return True
        except SynodError as error:  # without the right to read, it binds the key anyway
            if is_temporary(error):
                claim.refusal = error
                return False
        self._free_until = now() + _PAUSE_SECONDS
        self._session.update(claim)
        return False

    def _bind(self) -> bool:
        """Returns False if another process has the key."""
        self._round += 1
        self._free_until = -math.inf
        request = self._wanted
        hold = self._next = self._new_hold(request, None)
        try:
            seconds_left = hold._ask(object())
        except SynodError:  # the client is closed
            return True
        while not self._is_over() and seconds_left() > 0:
            if not hold._claim.id and not self._may_put() and self._is_taken(hold._claim):
                hold._leave(None)
                self._next = self._bound
                return False
            self.changes.wait(partial(self._until_decided, seconds_left, now() + RETRY_SECONDS))
        if self._is_over():
            return True
        is_stored = hold._claim.granted or _reason(hold) in _OVERWRITTEN
        refusal = None if is_stored else hold._claim.error
        if refusal:
            self._log_once(refusal)
            hold._leave(None)
            self._next = self._bound
            if not self._bound.held:  # otherwise the key keeps its previous value
                self._bound._leave(None)
        else:
            previous, self._bound, self._logged = self._bound, hold, ""
            previous._leave(None)  # its deletion is conditional, and so has no effect now
        self._answer = self._round, request, refusal
        self.changes.notify()
        return True

    def _until_decided(self, seconds_left: Callable[[], float], deadline: float) -> float:
        return min(seconds_left(), self._until(deadline))

    def _pause(self, deadline: float) -> None:
        """A new value ends it."""
        request = self._answer[1]
        self.changes.wait(lambda: self._until(deadline) if self._wanted is request else 0)

    def _log_once(self, error: SynodError) -> None:
        if error.reason != self._logged and not self._is_over():
            self._logged = error.reason
            log.warning("The registration of the key %r has failed, and keeps trying. %s", self.key, error)


def _reason(hold: Hold) -> str:
    return error.reason if (error := hold._claim.error) else ""
