"""Locks and leaderships, as the application sees them."""

import asyncio
import copy
import math
import threading
import weakref
from collections.abc import Callable, Coroutine
from functools import partial
from typing import TYPE_CHECKING, Any, Literal, NamedTuple, Protocol, Self

from ._claim import Block, Claim, entered
from ._errors import InvalidArgument, LockLost, LockTimeout, ProcessBound, SynodError, is_temporary
from ._threads import threads_of
from ._waiting import now


class Source(Protocol):
    """Grants claims. It is a session, or the campaign of a candidate."""

    namespace: str  # empty if the sidecar chooses it

    def inherited(self) -> bool: ...
    def add(self, claim: Claim) -> None: ...
    def update(self, claim: Claim) -> None: ...
    def until_decided(self, claim: Claim) -> float: ...
    def until_freed(self, claim: Claim, since: float) -> float: ...


class Fence(NamedTuple):
    """A fencing token with the name of its lock or election. Unlike a hold, it can be sent to another process."""

    name: str
    token: int
    kind: Literal["lock", "election"] = "lock"


class _WatchedExit:
    """Shows that a `with` statement is over, also if a signal handler raised before the first line of __exit__.

    The interpreter looks __exit__ up before it calls __enter__, and keeps the result until it leaves the statement.
    So each lookup gets a new object, to which the block has a weak reference. No traceback refers to this object.
    """

    def __init__(self, method: Callable[..., object]) -> None:
        self._method = method

    def __get__(self, hold: Hold | None, kind: object = None) -> Callable[..., object]:
        if hold is None:
            return self._method
        bound = partial(self._method, hold)
        hold._statements[threading.get_ident()] = weakref.ref(bound)
        return bound


class _Lost(threading.Event):
    """An event that reads its claim. So it is right after any fork, and no signal handler can block on its mutex."""

    def __init__(self, claim: Claim) -> None:
        super().__init__()
        self._claim = claim
        self._set = False
        self._cleared = ""  # the signal that was cleared; a shard that moves can still be lost

    def _signal(self) -> str:
        claim = self._claim
        # A request or a thread may outlast the block of a shard.
        is_over = isinstance(claim.error, LockLost) or (claim.place is not None and claim.ended)
        return "loss" if is_over else "move" if claim.moving else ""

    def is_set(self) -> bool:
        self._claim.confirm()
        return self._set or self._signal() != self._cleared

    def set(self) -> None:
        self._set = True
        self._claim.changes.notify()

    def clear(self) -> None:
        self._set, self._cleared = False, self._signal()

    def wait(self, timeout: float | None = None) -> bool:
        deadline = math.inf if timeout is None else now() + timeout
        claim = self._claim
        pause = claim.reliance_seconds / 10 or math.inf  # a program that waits for the signal keeps checking
        claim.changes.wait(lambda: 0 if self.is_set() else min(deadline - now(), claim.check() or math.inf, pause))
        return self.is_set()


class Hold(ProcessBound):
    """One request for a lock or a leadership. Acquire it with `with`, `async with` or `acquire()`, once."""

    def __init__(self, source: Callable[[], Source], claim: Claim) -> None:
        self._current_source, self._claim = source, claim
        self._source: Source | None = None
        self._lost = _Lost(claim)
        self._attempts: dict[str, object] = {}
        self._statements: dict[int, Callable[[], object]] = {}
        self._task: asyncio.Task[object] | None = None
        self._listener: Callable[[], object] | None = None
        self._timer: asyncio.TimerHandle | None = None
        self._cancellations: set[str] = set()  # a shard that moves can still be lost

    @property
    def token(self) -> int:
        """The fencing token. Send it with every write that the hold protects."""
        return self._granted().token

    @property
    def fence(self) -> Fence:
        """The token with the name of its lock or election, for `while_held` in another process."""
        kind, name = self._claim.target
        return Fence(name, self.token, kind)

    @property
    def held(self) -> bool:
        """Whether nobody else can have it at this moment. Once a granted hold is not held, it never is again."""
        return self._claim.confirm() > 0

    @property
    def guaranteed_for(self) -> float:
        """The seconds for which nobody else can get it, even without a further renewal. It is 0 unless `held`."""
        return self._claim.confirm()

    @property
    def lost(self) -> threading.Event:
        """Is set at a loss, when the block fails, and when the client or candidate is closed. Not at a release."""
        return self._lost

    def ensure_held(self) -> None:
        """Raises LockLost unless `held`."""
        if not self.held:
            error = self._claim.error
            if isinstance(error, LockLost):
                raise LockLost(str(error), error.reason)
            raise LockLost(f"{self._claim.title} is not held. Use it only inside its block.", "LOCK_NOT_HELD")

    def acquire(self) -> Self:
        """Blocks until the hold is granted, or raises LockTimeout. Always release it, also after a loss."""
        return self._acquire(object())

    async def acquire_async(self) -> Self:
        """Like `acquire()`. If the task is cancelled, it holds nothing."""
        return await self._acquire_async(object())

    def release(self) -> None:
        """Releases the hold, or ends its wait. Returns when the cluster has confirmed it, or the guarantee ends."""
        self._claim.released |= self._source is not None  # from here on, no exception prevents the release
        self._claim.changes.wait(self._drop())

    async def release_async(self) -> None:
        """Like `release()`."""
        self._claim.released |= self._source is not None
        await self._claim.changes.wait_async(self._drop())

    def __bool__(self) -> bool:
        """Raises before it is acquired, because `if synod.lock(name):` would run its work without the lock."""
        if self._source is None:
            raise InvalidArgument("This hold is not acquired yet. Use `with`, or acquire().", "ARGUMENT_INVALID")
        return True

    def __enter__(self) -> Self:
        return self._acquire(self._block(None))

    def __exit__(self, kind: object, error: BaseException | None, traceback: object) -> None:
        if error is not None:
            self._keep_for_threads()
        maybe_applied = self._report_writes(error)
        self._claim.changes.wait(self._leave(error))
        if error is None:
            self._raise_loss(maybe_applied)

    async def __aenter__(self) -> Self:
        await self._acquire_async(self._block(asyncio.current_task()))
        self._task = asyncio.current_task()
        self._listener = partial(asyncio.get_running_loop().call_soon_threadsafe, self._cancel_task)
        self._claim.changes.listeners.add(self._listener)
        self._watch_guarantee()
        return self

    def __aexit__(self, kind: object, error: BaseException | None, traceback: object) -> Coroutine[Any, Any, None]:
        # The block must end in this call: for _WatchedExit, the statement is over before a coroutine starts.
        task, self._task = self._task, None
        if self._timer:
            self._timer.cancel()
        if self._listener:
            self._claim.changes.listeners.discard(self._listener)
            self._listener = None
        only_ours = bool(self._cancellations)
        if only_ours or self._claim.cancelled or error is not None:
            self._keep_for_threads()
        if task:
            for _ in self._cancellations:
                only_ours = task.uncancel() == 0
        maybe_applied = self._report_writes(error)
        until_freed = self._leave(error)

        async def finish() -> None:
            await self._claim.changes.wait_async(until_freed)
            if error is None or (only_ours and isinstance(error, asyncio.CancelledError)):
                self._raise_loss(maybe_applied)

        return finish()

    if not TYPE_CHECKING:
        __exit__, __aexit__ = _WatchedExit(__exit__), _WatchedExit(__aexit__)

    def _keep_for_threads(self) -> None:
        """The block ends without its threads, which may need what the task does next. So it does not wait for them."""
        for future, blocks in threads_of(self._claim):
            for claim in blocks:  # an outer block may see no cancellation
                if claim.running and isinstance(hold := claim.hold(), Hold):
                    claim.threads.add(future)
                    future.add_done_callback(hold._end_thread)
        if self._claim.threads:
            self._lost.set()

    def _end_thread(self, future: object) -> None:
        self._claim.threads.discard(future)
        if self._claim.released:
            self._drop()

    def _report_writes(self, error: BaseException | None) -> bool:
        """Returns whether the block may have written. If a loss or a close ends it, that error says so."""
        maybe_applied = bool(self._claim.writes or self._claim.has_written)
        if isinstance(error, SynodError) and (isinstance(error, LockLost) or error.reason == "CLIENT_CLOSED"):
            error.maybe_applied |= maybe_applied
        return maybe_applied

    def _raise_loss(self, maybe_applied: bool) -> None:
        if loss := copy.copy(self._claim.error):  # the blocks of a candidate share theirs
            loss.maybe_applied = maybe_applied
            raise loss

    def _granted(self) -> Claim:
        if not self._claim.granted:
            raise RuntimeError(f"{self._claim.name!r} was not acquired. Use `with`, `async with` or acquire().")
        return self._claim

    def _watch_guarantee(self) -> None:
        """Cancels the task in time even if the thread of the session is blocked, for example by a log handler."""
        if seconds := self._claim.check():
            self._timer = asyncio.get_running_loop().call_later(seconds, self._watch_guarantee)
        if self._listener and (not seconds or self._claim.moving):
            self._listener()

    def _cancel_task(self) -> None:
        cause = "loss" if not self.held else "move" if self._claim.moving else ""
        if self._task and cause and cause not in self._cancellations and self._claim.running:
            self._keep_for_threads()  # first, because some cannot be found after the cancellation
            if self._task.cancel():
                self._cancellations.add(cause)

    def _block(self, task: object) -> Block:
        thread = threading.get_ident()
        statement = self._statements.pop(thread, None)  # there is none with ExitStack
        return Block(thread, task, statement if statement and statement() else lambda: True)

    def _acquire(self, attempt: object) -> Self:
        try:
            self._claim.changes.wait(self._ask(attempt))
            return self._outcome()
        except BaseException:  # such as KeyboardInterrupt, or a timeout of gevent
            self._withdraw(attempt)
            raise

    async def _acquire_async(self, attempt: object) -> Self:
        try:
            await self._claim.changes.wait_async(self._ask(attempt))
            return self._outcome()
        except BaseException:
            self._withdraw(attempt)
            raise

    def _ask(self, attempt: object) -> Callable[[], float]:
        claim = self._claim
        if self._attempts.setdefault("first", attempt) is not attempt:  # atomic
            raise RuntimeError(f"This hold of {claim.name!r} was used before. Call lock() or lead() again.")
        source = self._source = self._current_source()
        claim.began, claim.inherited, claim.hold = now(), source.inherited, weakref.ref(self)
        if isinstance(attempt, Block):
            claim.block = attempt
            outer = [each for each in entered.get() if each.running]
            entered.set((*outer, claim))
            if outer and self._waits_for_itself(attempt, outer):
                text = f"This block would wait for {claim.name!r} for ever, inside a block that holds it. Locks are not reentrant."  # noqa: E501
                raise InvalidArgument(text, "ARGUMENT_INVALID")
        source.add(claim)
        return partial(source.until_decided, claim)

    def _waits_for_itself(self, block: Block, outer: list[Claim]) -> bool:
        claim = self._claim
        rivals = [
            each
            for each in outer
            if each.block
            and each.block.thread == block.thread
            and (each.block.task is block.task or not block.task)
            and getattr(each.hold(), "_source", None) is self._source  # another client may have another namespace
            and self._scoped_target(each) == self._scoped_target(claim)
            and "key" not in (each.kind, claim.kind)
            and not (each.request.get("shared") and claim.request.get("shared"))
            and not each.whole  # the blocks of one candidate share its leadership
            and each.check()
        ]
        return claim.wait is None and len(rivals) >= claim.request.get("permits", 1)

    def _scoped_target(self, claim: Claim) -> tuple[str, set[str]]:
        kind, names = claim.target
        return kind, {self._scoped(name) for name in names.split(",")}

    def _scoped(self, name: str, reader: str = "") -> str:
        """A name of its client, as a client of the namespace `reader` must write it."""
        own = self._source.namespace if self._source else ""
        return name if own in ("", reader) or name.startswith("@") else f"@{own}/{name}"

    def _outcome(self) -> Self:
        claim = self._claim
        if not claim.ended:
            return self
        # A copy, because many waiters may have the same error.
        error = copy.copy(claim.error) or SynodError(f"{claim.name!r} was released while waiting.", "CANCELLED")
        if claim.kind == "key" and claim.asked and not _is_refusal(error):
            error.maybe_applied = True  # the put may have replaced a value
        raise error

    def _withdraw(self, attempt: object) -> None:
        if self._attempts.get("first") is attempt:
            self._leave(None)

    def _leave(self, error: BaseException | None) -> Callable[[], float]:
        if error is not None:
            self._claim.check()  # an earlier loss is the better reason
            self._claim.fail()
        self._claim.released = True
        return self._drop()

    def _drop(self) -> Callable[[], float]:
        if not self._source:
            return lambda: 0
        self._source.update(self._claim)
        self._claim.changes.notify()
        return partial(self._source.until_freed, self._claim, now())


class LockSet(Hold):
    """The hold of several locks. It is lost as soon as one of them is; the others stay taken until it is released."""

    @property
    def token(self) -> int:
        """Raises, because each lock has its own token."""
        raise InvalidArgument("Each lock of a set has its own token. Use tokens[name] or fences.", "ARGUMENT_INVALID")

    @property
    def tokens(self) -> dict[str, int]:
        """The fencing token of each lock, by its name."""
        return dict(self._granted().tokens())

    @property
    def fences(self) -> list[Fence]:
        """The fences of all locks, for `while_held` in another process."""
        return [Fence(name, token) for name, token in self.tokens.items()]


def current_hold() -> Hold:
    """Returns the hold of the innermost block or `locked` function that the caller runs in."""
    for claim in reversed(entered.get()):
        if claim.running and isinstance(hold := claim.hold(), Hold):
            return hold
    raise LockLost("No lock is held here. Call current_hold() in a block or a locked function.", "LOCK_NOT_HELD")


def _is_refusal(error: SynodError) -> bool:
    ended_early = error.reason in ("CLIENT_CLOSED", "CANCELLED", "REPLACED", "DELETED")
    return not (ended_early or is_temporary(error) or isinstance(error, LockLost | LockTimeout))
