"""Locks and leaderships, as the application sees them."""

from __future__ import annotations

import asyncio
import logging
import sys
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress

from ._errors import LockLost, SynodError
from ._session import Claim, Session


class Hold:
    """One request for a lock or a leadership. Acquire it with `with`, `async with` or `acquire()`, once."""

    def __init__(self, session: Callable[[], Session], claim: Claim) -> None:
        self._current_session, self._claim = session, claim
        self._session: Session | None = None
        self._task: asyncio.Task[object] | None = None
        self._cancelled_task = False

    @property
    def token(self) -> int:
        """The fencing token. Send it with every write that the hold protects."""
        if not self._claim.granted:
            raise RuntimeError(f"{self._claim.name!r} was not acquired. Use `with`, `async with` or acquire().")
        return self._claim.token

    @property
    def held(self) -> bool:
        """Whether nobody else can have it at this moment. Once a granted hold is not held, it never is again."""
        return self._session is not None and self._session.holds(self._claim)

    @property
    def lost(self) -> threading.Event:
        """Is set when the hold is lost, and not when it is released."""
        return self._claim.lost

    def ensure_held(self) -> None:
        """Raises LockLost unless `held`."""
        if not self.held:
            error = self._claim.error
            if isinstance(error, LockLost):
                raise LockLost(str(error), error.reason)
            raise LockLost(f"{self._claim.name!r} is not held. Use it only inside its block.", "LOCK_NOT_HELD")

    def acquire(self) -> Hold:
        """Blocks until the hold is granted. Raises LockTimeout if its wait ends first."""
        with self._asking():
            self._claim.decided.result()
        return self

    async def acquire_async(self) -> Hold:
        """Like `acquire()`. If the task is cancelled, it holds nothing."""
        with self._asking():
            await asyncio.wrap_future(self._claim.decided)
        return self

    def release(self) -> None:
        """Releases the hold, or ends its wait. Returns when the cluster has confirmed it, or the guarantee ends."""
        if self._drop():
            self._claim.freed.result()

    async def release_async(self) -> None:
        """Like `release()`."""
        if self._drop():
            await asyncio.wrap_future(self._claim.freed)

    def __enter__(self) -> Hold:
        return self.acquire()

    def __exit__(self, kind: object, error: BaseException | None, traceback: object) -> None:
        self.release()
        if error is None and self._claim.error:
            raise self._claim.error

    async def __aenter__(self) -> Hold:
        await self.acquire_async()
        self._task, loop = asyncio.current_task(), asyncio.get_running_loop()

        def cancel_soon(_: object) -> None:
            if self._claim.error:
                with suppress(RuntimeError):  # the loop is closed
                    loop.call_soon_threadsafe(self._cancel_task)

        self._claim.over.add_done_callback(cancel_soon)
        return self

    async def __aexit__(self, kind: object, error: BaseException | None, traceback: object) -> None:
        task, self._task = self._task, None
        only_ours = self._cancelled_task
        if sys.version_info >= (3, 11) and task and only_ours:
            only_ours = task.uncancel() == 0
        await self.release_async()
        if self._claim.error and (error is None or (only_ours and isinstance(error, asyncio.CancelledError))):
            raise self._claim.error

    def _cancel_task(self) -> None:
        if self._task:
            self._cancelled_task = self._task.cancel()

    @contextmanager
    def _asking(self) -> Iterator[None]:
        if self._session:
            raise RuntimeError(f"This hold of {self._claim.name!r} was used before. Call lock() or lead() again.")
        self._session = self._current_session()
        try:
            self._session.add(self._claim)
            yield
        except BaseException:  # such as KeyboardInterrupt, a cancelled task, or a timeout of gevent
            self._drop()
            raise
        if not self._claim.granted:
            raise self._claim.error or SynodError(f"{self._claim.name!r} was released while waiting.", "CANCELLED")

    def _drop(self) -> bool:
        """Returns whether the caller can wait for the confirmation."""
        if self._session:
            self._session.drop(self._claim)
        return self._session is not None and self._session.can_wait()


class Candidate:
    """Campaigns in the background until it is closed, and again after each loss or error."""

    def __init__(self, session: Session, claim: Callable[[], Claim]) -> None:
        self._session, self._new_claim = session, claim
        self._closed = threading.Event()
        self._hold = self._ask()
        threading.Thread(target=self._run, name="synod-candidate", daemon=True).start()

    @property
    def hold(self) -> Hold | None:
        """The leadership with its token, or None while this candidate does not lead."""
        hold = self._hold
        return hold if hold.held else None

    @property
    def is_leader(self) -> bool:
        """Whether this candidate leads at this moment."""
        return self._hold.held

    def close(self) -> None:
        """Gives up the leadership, or leaves the queue."""
        self._closed.set()
        self._hold.release()

    def __enter__(self) -> Candidate:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def _ask(self) -> Hold:
        hold = Hold(lambda: self._session, self._new_claim())
        hold._session = self._session
        self._session.add(hold._claim)
        return hold

    def _run(self) -> None:
        reported = ""
        while not self._closed.is_set():
            claim = self._hold._claim
            claim.over.result()
            if claim.error and not self._session.closed and (claim.granted or claim.error.reason != reported):
                reported = claim.error.reason
                logging.getLogger("synod_client").warning("Campaigning for %r again: %s", claim.name, claim.error)
            if not self._closed.wait(0 if claim.granted else 1):
                try:
                    self._hold = self._ask()
                except SynodError:
                    return  # the client is closed
        self._hold.release()  # close() may have seen the previous one
