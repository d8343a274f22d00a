"""Updates by a function: read, compute, and write if nothing that was read has changed. Otherwise start again."""

import asyncio
import inspect
import random
import sys
import weakref
from collections.abc import AsyncGenerator, Awaitable, Callable, Generator, Iterator
from concurrent.futures import Future
from contextlib import contextmanager
from contextvars import ContextVar
from functools import partial
from typing import Any

from ._arguments import checked_bytes, checked_key, require, require_function, stored_value
from ._calls import Async, Caller, run_blocking
from ._errors import InvalidArgument, ProcessBound, RevisionCompacted, SynodError, Unavailable
from ._fences import Fences, Write
from ._session import Session
from ._sidecar import Message
from ._transaction import Condition, Operation
from ._turns import Turn
from ._waiting import Changes, now
from ._watch import Value, to_value

Update = Callable[[bytes | None], bytes | str]
# The range of the longest pause between two attempts.
_PAUSE_SECONDS_MIN, _PAUSE_SECONDS_MAX = 0.01, 0.25
_random = random.SystemRandom()  # leaves the sequence of the application alone


class _Scope:
    """One call of the function of an update. The tasks that this function starts inherit it."""

    def __init__(self, session: Session) -> None:
        self.session, self.is_open = session, False

    def __enter__(self) -> _Scope:
        _scopes.set((*(each for each in _scopes.get() if each.is_open), self))
        self.is_open = True
        return self

    def __exit__(self, *_: object) -> None:
        self.is_open = False

    def has_tasks(self) -> bool:
        """Whether the function has started a task that has not ended."""
        try:
            tasks = asyncio.all_tasks() - {asyncio.current_task()}
        except RuntimeError:  # this thread runs no event loop
            return False
        return any(self in task.get_context().get(_scopes, ()) for task in tasks)


_scopes: ContextVar[tuple[_Scope, ...]] = ContextVar("synod_scopes", default=())


class _Again(Exception):
    """An attempt has certainly stored nothing, and another one may succeed. `error` is for the last attempt."""

    def __init__(self, error: SynodError) -> None:
        self.error = error


class _Attempts:
    """The attempts of one update, with their turns, their pauses and their time limit."""

    def __init__(self, caller: Caller, session: Session, fences: Fences, write: Write) -> None:
        self.caller, self._session, self._fences, self._write = caller, session, fences, write
        self._deadline = now() + session.sidecar.timeout
        self._turn = Turn(frozenset())
        self._stalled = 0.0  # the time in the queue that counts towards the timeout of the next call

    async def run[Result](self, attempt: Callable[[_Attempts], Awaitable[Result]], keys: frozenset[str]) -> Result:
        turns, pause_max = self._session.turns, _PAUSE_SECONDS_MIN
        try:
            while True:
                await self.take_turn(keys | self._turn.keys, renew=True)
                turn = self._turn
                try:
                    result = await attempt(self)
                    if self._turn.keys:
                        turns.progressed = now()
                    return result
                except _Again as again:
                    if now() >= self._deadline:
                        raise again.error from None
                if self._turn is turn:  # otherwise it has read without a turn, and probably lost to this client
                    turns.leave_if_old(turn)
                    await self._pause(_random.uniform(0, pause_max))
                    pause_max = min(2 * pause_max, _PAUSE_SECONDS_MAX)
        except Exception as error:
            if self._turn.keys and not isinstance(error, SynodError):  # the function has refused what it has read
                turns.progressed = now()
            raise
        finally:
            turns.leave(self._turn)

    async def take_turn(self, keys: frozenset[str], renew: bool = False) -> None:
        """Keeps a turn that has these keys. With `renew`, that turn must not be over."""
        if (keys <= self._turn.keys and not (renew and self._turn.over)) or self._blocks_event_loop():
            return
        turns, joined = self._session.turns, now()
        turns.leave(self._turn)
        turn = self._turn = Turn(keys | self._turn.keys)
        turns.join(turn)

        def stalled() -> float:
            return now() - max(joined, turns.progressed)

        timeout = self._session.sidecar.timeout
        await self.caller.wait(turn.changes, lambda: min(turns.until_begun(turn), timeout - stalled()))
        self._stalled = stalled()
        self._deadline += now() - joined - self._stalled
        if turn.began is None or self._stalled >= timeout:
            text = "The update timed out behind other updates of this client, and stored nothing. Check the sidecar and its quorum."  # noqa: E501
            raise Unavailable(text, "UNAVAILABLE")

    async def read(self, key: str, at_revision: int = 0) -> tuple[Value | None, int]:
        """Also returns the revision of the state that it has read."""
        answer = await self._call("ValueService/GetValue", {"key": key, "atRevision": at_revision}, writes=False)
        return to_value(answer["value"]) if answer["found"] else None, int(answer["revision"])

    async def write(self, method: str, request: Message) -> Message:
        request = request | self._fences.message(self.caller.namespace)
        self._write.sent = True
        try:
            answer = await self._call(method, request, writes=True)
            if not answer.get("succeeded", True):
                text = "Others changed the keys before each attempt could store its result. Try again, or use a lock."
                raise SynodError(text, "REVISION_MISMATCH")
            return answer
        except SynodError as error:
            if error.reason != "REVISION_MISMATCH" or error.maybe_applied:
                raise
            self._write.sent = False
            raise _Again(error) from None

    def scope(self) -> _Scope:
        return _Scope(self._session)

    @property
    def is_fenced(self) -> bool:
        return bool(self._fences.each)

    async def _call(self, method: str, request: Message, writes: bool) -> Message:
        began, self._stalled = now() - self._stalled, 0
        turn, call = self._turn, object()
        try:
            turn.calls.add(call)
            return await self.caller.call(method, request, writes, began, partial(turn.end_call, call))
        finally:
            turn.end_call(call)

    async def _pause(self, seconds: float) -> None:
        end = now() + seconds
        await self.caller.wait(Changes(), lambda: end - now())

    def _blocks_event_loop(self) -> bool:
        """Then the tasks ahead of it could not use their turns."""
        try:
            return self.caller.blocking and asyncio.get_running_loop().is_running()
        except RuntimeError:
            return False


class _Writes(ProcessBound):
    """One attempt of a transaction, without the public form of `get`."""

    def __init__(self, attempts: _Attempts) -> None:
        self._attempts = attempts
        self._read: dict[str, Value | None] = {}
        self._written: dict[str, tuple[bytes | None, Operation]] = {}
        self._reads: list[object] = []  # those that are unfinished
        self._first: dict[str, object] = {}
        self._revision: int | None = None
        self._failures: list[BaseException] = []
        self._changes = Changes()
        self._ended = False

    def put(self, key: str, value: bytes | str) -> None:
        """Sets a value when the transaction is committed. The last write of a key counts."""
        with self._call():
            data = checked_bytes(value)
            self._written[checked_key(key)] = data, Operation.put(key, data)

    def delete(self, key: str) -> None:
        """Deletes a key when the transaction is committed."""
        with self._call():
            self._written[checked_key(key)] = None, Operation.delete(key)

    @contextmanager
    def _call(self) -> Iterator[None]:
        """Remembers a failure, which the function may ignore."""
        require(not self._ended, "This transaction has ended. Use tx only inside its function.")
        try:
            yield
        except BaseException as error:
            cancelled = SynodError("A read of the transaction was interrupted, so nothing was stored.", "CANCELLED")
            self._failures.append(error if isinstance(error, Exception) else cancelled)
            self._changes.notify()
            raise

    def _get(self, key: str) -> Async[bytes | None]:
        """The read begins in this call, so that a forgotten `await` is noticed."""
        with self._call():
            written, read = self._written.get(checked_key(key)), object()
            self._reads.append(read)

        async def finish() -> bytes | None:
            with self._call():
                data = written[0] if written else await self._stored(key, read)
                self._reads.remove(read)
                return data

        return finish()

    async def _stored(self, key: str, read: object) -> bytes | None:
        if self._first.setdefault("read", read) is read:  # atomic
            self._read[key], self._revision = await self._attempts.read(key)
            self._changes.notify()
        await self._attempts.caller.wait(self._changes, lambda: self._revision is None and not self._failures)
        if self._revision is None:
            raise self._failures[0]
        if key not in self._read:  # at revision 0 there is no key, but the sidecar would read the newest
            self._read[key] = (await self._attempts.read(key, self._revision))[0] if self._revision else None
        return value.data if (value := self._read[key]) else None

    async def _run(self, function: Callable[[Any], Any]) -> Any:
        # Python may or may not count a local variable as an argument. It always counts the result of a call.
        this = weakref.ref(self)
        references = sys.getrefcount(this())
        try:
            with self._attempts.scope() as scope:
                result = function(self)
                if inspect.isawaitable(result) and not self._attempts.caller.blocking:
                    result = await result
        except Exception:
            self._restart_if_compacted()
            raise
        finally:
            self._ended = True
        self._restart_if_compacted()
        if self._failures:
            raise self._failures[0]
        _refuse_unfinished(result, "use a def with transact(), or an async def with transact_async()")
        require(not self._reads, "The function returned before a read had ended. Await each tx.get().")
        # A task that never got the transaction cannot use it.
        if sys.getrefcount(this()) > references:
            require(not scope.has_tasks(), "The function returned while its tasks could still use tx. Await them.")
        if self._written or self._attempts.is_fenced:
            await self._commit()
        return result

    def _restart_if_compacted(self) -> None:
        if self._failures and isinstance(failure := self._failures[0], RevisionCompacted):
            raise _Again(failure)

    async def _commit(self) -> None:
        await self._attempts.take_turn(frozenset(self._read))
        when = (Condition.revision(key, "==", value.revision if value else 0) for key, value in self._read.items())
        request = {
            "compares": [each._message for each in when],
            "success": [operation._message for _, operation in self._written.values()],
        }
        await self._attempts.write("ValueService/Commit", request)


class Transaction(_Writes):
    """The argument of the function of `Client.transact()`. It is valid only until this function ends."""

    def get(self, key: str) -> bytes | None:
        """Returns the bytes of a key, or None. It sees the function's own writes; other reads share one revision."""
        return run_blocking(self._get(key))


class AsyncTransaction(_Writes):
    """Like `Transaction`, for `Client.transact_async()`."""

    def get(self, key: str) -> Async[bytes | None]:
        """Like `Transaction.get()`. Await it."""
        return self._get(key)


async def update(caller: Caller, key: str, change: Update, fences: Fences) -> Value:
    require_function("change", change)

    async def attempt(attempts: _Attempts) -> Value:
        current, _ = await attempts.read(key)
        with attempts.scope():
            result = change(current.data if current else None)
        _refuse_unfinished(result, "use a def that returns bytes or str")
        data = checked_bytes(result)
        request = {"key": key, "value": stored_value(data), "ifModRevision": current.revision if current else 0}
        return Value(data, int((await attempts.write("ValueService/PutValue", request))["revision"]))

    return await _repeat(caller, fences, attempt, frozenset([checked_key(key)]))


async def transact(caller: Caller, function: Callable[[Any], Any], fences: Fences) -> Any:
    require_function("the argument of transact", function)
    kind = Transaction if caller.blocking else AsyncTransaction
    return await _repeat(caller, fences, lambda attempts: kind(attempts)._run(function), frozenset())


async def _repeat[Result](
    caller: Caller, fences: Fences, attempt: Callable[[_Attempts], Awaitable[Result]], keys: frozenset[str]
) -> Result:
    with Write(fences) as write:
        fences.message(caller.namespace)  # a hold that is lost needs no turn
        session = await caller.session()
        text = "This update is inside the function of another one, which may be repeated or store nothing. Use one transact() for all keys."  # noqa: E501
        require(not any(each.is_open and each.session is session for each in _scopes.get()), text)
        return await _Attempts(caller, session, fences, write).run(attempt, keys)


def _refuse_unfinished(result: object, advice: str) -> None:
    if inspect.iscoroutine(result):
        result.close()
    elif not isinstance(result, Generator | AsyncGenerator | Future | asyncio.Future):
        return
    raise InvalidArgument(f"the function returns a {type(result).__name__}; {advice}", "ARGUMENT_INVALID")
