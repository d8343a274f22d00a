"""A key that the sidecar keeps bound. Its claim waits for ever, so the session asks for it again after each loss."""

import copy
from collections.abc import Callable
from functools import partial

from ._arguments import checked_flag, checked_wait, key_request
from ._calls import Async, Caller, Calls, run_blocking, takes_arguments_at_once
from ._claim import KeptKey
from ._errors import ProcessBound, SynodError, closed, forked, is_temporary
from ._fences import Fences, Write
from ._sidecar import Message
from ._waiting import now
from ._work import leave_at_termination


class Registration(ProcessBound):
    """Keeps a key bound until it or its client is closed. Get it from `Client.register()`."""

    def __init__(self, calls: Calls, request: Message, wait: float | None, while_ready: bool) -> None:
        self._calls, self._session = calls, calls._session()  # keeps the client alive
        while_ready = checked_flag("while_ready", while_ready)
        self._claim = KeptKey(request["key"], request["value"], checked_wait(wait), while_ready)

    @property
    def is_registered(self) -> bool:
        """Whether the key is bound to this process, and its session is guaranteed at this moment."""
        guarantee = self._claim.stored_under
        return bool(guarantee and guarantee.left() and not self._why_over())

    def set(self, value: bytes | str) -> None:
        """Changes the value without a gap. Returns when it is stored.

        After a timeout or a refusal, the registration keeps trying to store this value. While another process has the
        key, or the key waits for the readiness of the pod, it only records the value for later.
        """
        run_blocking(self._set(key_request(self._claim.name, value), blocking=True))

    @takes_arguments_at_once
    def set_async(self, value: bytes | str) -> Async[None]:
        """Like `set()`."""
        return self._set(key_request(self._claim.name, value), blocking=False)

    def close(self) -> None:
        """Deletes the key, unless another writer has it. It waits for the cluster as `Hold.release()` does."""
        self._claim.changes.wait(self._leave())

    async def close_async(self) -> None:
        """Like `close()`."""
        await self._claim.changes.wait_async(self._leave())

    def __enter__(self) -> Registration:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    async def __aenter__(self) -> Registration:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close_async()

    async def _start(self, blocking: bool) -> Registration:
        claim, session = self._claim, self._session
        claim.began, claim.inherited = now(), session.inherited

        def until_answered() -> float:
            return 0 if claim.answer[0] else session.until_decided(claim)

        try:
            with Write(Fences()) as write:
                write.sent = True
                session.add(claim)
                if claim.while_ready:
                    leave_at_termination()
                await Caller(self._calls, blocking).wait(claim.changes, until_answered)
                if error := copy.copy(claim.error):
                    error.maybe_applied = claim.asked and (is_temporary(error) or error.reason == "CLIENT_CLOSED")
                    raise error
            return self
        except BaseException:
            self._leave()
            raise

    async def _set(self, request: Message, blocking: bool) -> None:
        if error := self._why_over():
            raise error
        claim, session = self._claim, self._session
        deadline = now() + session.sidecar.timeout
        with Write(Fences()) as write:
            write.sent, version = True, claim.set(request["value"])
            session.update(claim)

            def until_answered() -> float:
                return 0 if claim.answer[0] >= version or self._why_over() else deadline - now()

            await Caller(self._calls, blocking).wait(claim.changes, until_answered)
            answered, error = claim.answer
            if answered < version:
                cause = self._why_over() or session.outage() or claim.refusal
                error = cause or session.sidecar.unavailable("timed out")
            if error := copy.copy(error):
                error.maybe_applied = True
                raise error

    def _leave(self) -> Callable[[], float]:
        self._claim.released = True
        self._session.update(self._claim)
        return partial(self._session.until_freed, self._claim, now())

    def _why_over(self) -> SynodError | None:
        if self._session.inherited():
            return forked()
        if self._claim.released:
            return SynodError("The registration is closed. Call register() again.", "CLIENT_CLOSED")
        return closed() if self._session.closed else None
