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

from ._arguments import checked_bytes, checked_key, is_under, require, require_function, stored_value
from ._calls import Async, Caller, run_blocking
from ._errors import InvalidArgument, ProcessBound, RevisionCompacted, SynodError, Unavailable, is_temporary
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
# How often the writes of one attempt are sent, if compaction keeps overtaking them.
_COMMITS_MAX = 8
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


class _Outdated(Exception):
    """The reads of an attempt may be too old. The next one begins at once. An update has at most two of these."""


class _Attempts:
    """The attempts of one update, with their turns, their pauses and their time limit.

    The first attempt reads without a quorum, because its write checks the reads anyway. If it writes nothing, a
    linearizable check takes the place of the write. After a conflict or a failed check, the reads are linearizable.
    """

    def __init__(self, caller: Caller, session: Session, fences: Fences, write: Write) -> None:
        self.caller, self._session, self._fences, self._write = caller, session, fences, write
        self._deadline = now() + session.sidecar.timeout
        self._turn = Turn(frozenset())
        self._keys = frozenset[str]()  # for the turn of the next attempt
        self._asks_quorum = False
        self._stalled = 0.0  # the time in the queue that counts towards the timeout of the next call

    async def run[Result](self, attempt: Callable[[_Attempts], Awaitable[Result]], keys: frozenset[str]) -> Result:
        turns, pause_max, self._keys = self._session.turns, _PAUSE_SECONDS_MIN, keys
        try:
            while True:
                if self._turn.over or not self._keys <= self._turn.keys:
                    await self._take_turn()
                try:
                    result = await attempt(self)
                    turns.progressed = now()
                    return result
                except _Outdated:
                    continue
                except _Again as again:
                    if now() >= self._deadline:
                        raise again.error from None
                self._asks_quorum = True
                turns.leave_if_old(self._turn)
                await self._pause(_random.uniform(0, pause_max))
                pause_max = min(2 * pause_max, _PAUSE_SECONDS_MAX)
        except Exception as error:
            if not isinstance(error, SynodError):  # the function has refused what it has read
                turns.progressed = now()
            raise
        finally:
            turns.leave(self._turn)

    async def claim(self, keys: frozenset[str]) -> None:
        """Call this before a write, with what the attempt has read. The updates ahead have probably changed that."""
        self._keys |= keys
        if keys and not self._turn.keys and await self._take_turn():
            raise _Outdated

    async def _take_turn(self) -> bool:
        """Returns whether it had to wait."""
        if self._blocks_event_loop():
            return False
        turns, joined = self._session.turns, now()
        turns.leave(self._turn)
        turn = self._turn = Turn(self._keys)
        turns.join(turn)
        waits = turn.began is None

        def stalled() -> float:
            return now() - max(joined, turns.progressed)

        timeout = self._session.sidecar.timeout
        await self.caller.wait(turn.changes, lambda: min(turns.until_begun(turn), timeout - stalled()))
        self._stalled = stalled()
        self._deadline += now() - joined - self._stalled
        if turn.began is None or self._stalled >= timeout:
            text = "The update timed out behind other updates of this client, and stored nothing. Check the sidecar and its quorum."  # noqa: E501
            raise Unavailable(text, "UNAVAILABLE")
        return waits

    async def read(self, key: str, at_revision: int = 0) -> tuple[Value | None, int]:
        """Also returns the revision of the state that it has read."""
        request = {"key": key, "atRevision": at_revision, "read": self._read_options(at_revision)}
        answer = await self._call("ValueService/GetValue", request, writes=False)
        return to_value(answer["value"]) if answer["found"] else None, int(answer["revision"])

    async def read_all(self, prefix: str, at_revision: int) -> tuple[dict[str, bytes], int]:
        request: Message = {"range": {"prefix": prefix}, "atRevision": at_revision}
        values, revision = dict[str, bytes](), at_revision
        while True:
            request["read"] = self._read_options(revision)
            page = await self._call("ValueService/ListValues", request, writes=False)
            values.update((each["key"], to_value(each).data) for each in page["values"])
            revision, request["pageToken"] = int(page["revision"]), page["nextPageToken"]
            if not page["nextPageToken"]:
                return values, revision

    def _read_options(self, revision: int) -> Message:
        return {} if self._asks_quorum and not revision else {"atLeastRevision": revision}

    async def confirm(self, compares: list[Message]) -> None:
        """Returns if the reads were linearizable. If the sidecar refuses the check, the next attempt needs none."""
        if self._asks_quorum or not compares:
            return
        self._asks_quorum = True
        try:
            if (await self._call("ValueService/CheckValues", {"compares": compares}, writes=False))["succeeded"]:
                return
        except SynodError as error:
            if is_temporary(error):
                raise
        raise _Outdated

    async def unchanged_at(self, compares: list[Message]) -> int:
        """Returns a recent revision at which the compares are true, or 0."""
        answer = await self._call("ValueService/CheckValues", {"compares": compares}, writes=False)
        return int(answer["revision"]) if answer["succeeded"] else 0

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
    """One attempt of a transaction, without the public forms of its reads."""

    def __init__(self, attempts: _Attempts) -> None:
        self._attempts = attempts
        self._read: dict[str, Value | None] = {}
        self._listed: set[str] = set()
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
        with self._call():
            written = self._written.get(checked_key(key))

        async def fetch(revision: int) -> int:
            if key not in self._read:
                self._read[key], revision = await self._attempts.read(key, revision)
            return revision

        async def get() -> bytes | None:
            if written:
                return written[0]
            await self._in_order(fetch)
            return value.data if (value := self._read[key]) else None

        return self._begin(get)

    def _list(self, prefix: str) -> Async[dict[str, bytes]]:
        with self._call():
            checked_key(prefix)
        written = {key: data for key, (data, _) in self._written.copy().items() if is_under(prefix, key)}
        stored: dict[str, bytes] = {}

        async def fetch(revision: int) -> int:
            values, revision = await self._attempts.read_all(prefix, revision)
            stored.update(values)
            return revision

        async def list_values() -> dict[str, bytes]:
            await self._in_order(fetch)
            self._listed.add(prefix)
            return {key: data for key, data in sorted((stored | written).items()) if data is not None}

        return self._begin(list_values)

    def _begin[Result](self, read: Callable[[], Awaitable[Result]]) -> Async[Result]:
        """The read begins in this call, so that a forgotten `await` is noticed."""
        self._reads.append(read)

        async def finish() -> Result:
            with self._call():
                result = await read()
                self._reads.remove(read)
                return result

        return finish()

    async def _in_order(self, fetch: Callable[[int], Awaitable[int]]) -> None:
        """The first read gets 0, and returns its revision. The others wait for that, and get it."""
        if self._first.setdefault("read", fetch) is fetch:  # atomic
            self._revision = await fetch(0)
            self._changes.notify()
            return
        await self._attempts.caller.wait(self._changes, lambda: self._revision is None and not self._failures)
        if self._revision is None:
            raise self._failures[0]
        await fetch(self._revision)

    async def _run(self, function: Callable[[Any], Any]) -> Any:
        try:
            result = await self._compute(function)
        except _Again:
            raise
        except Exception:
            if not any(isinstance(each, SynodError) and is_temporary(each) for each in self._failures):
                await self._attempts.confirm(self._compares())
            raise
        await (
            self._commit() if self._written or self._attempts.is_fenced else self._attempts.confirm(self._compares())
        )
        return result

    async def _compute(self, function: Callable[[Any], Any]) -> Any:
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
        return result

    def _restart_if_compacted(self) -> None:
        if self._failures and isinstance(failure := self._failures[0], RevisionCompacted):
            raise _Again(failure)

    def _compares(self) -> list[Message]:
        """They are true if nothing that the function has read has changed."""
        keys = (
            Condition.revision(key, "==", value.revision if value else 0) for key, value in self._read.copy().items()
        )
        prefixes = ({"key": prefix, "prefixUnchangedSince": self._revision} for prefix in self._listed.copy())
        return [*(each._message for each in keys), *prefixes]

    async def _commit(self) -> None:
        await self._attempts.claim(frozenset([*self._read, *(f"{prefix}*" for prefix in self._listed)]))
        success = [operation._message for _, operation in self._written.values()]
        for left in reversed(range(_COMMITS_MAX)):
            try:
                await self._attempts.write("ValueService/Commit", {"compares": self._compares(), "success": success})
                return
            except _Again:
                # A commit cannot compare a prefix with a compacted revision, but a check can.
                self._revision = await self._attempts.unchanged_at(self._compares()) if self._listed and left else 0
                if not self._revision:
                    raise


class Transaction(_Writes):
    """The argument of the function of `Client.transact()`. It is valid only until this function ends."""

    def get(self, key: str) -> bytes | None:
        """Returns the bytes of a key, or None. It sees the function's own writes; other reads share one revision."""
        return run_blocking(self._get(key))

    def list_values(self, prefix: str) -> dict[str, bytes]:
        """Returns the bytes of all keys under a prefix, as `get` would. A key that appears there is a conflict too."""
        return run_blocking(self._list(prefix))


class AsyncTransaction(_Writes):
    """Like `Transaction`, for `Client.transact_async()`."""

    def get(self, key: str) -> Async[bytes | None]:
        """Like `Transaction.get()`. Await it."""
        return self._get(key)

    def list_values(self, prefix: str) -> Async[dict[str, bytes]]:
        """Like `Transaction.list_values()`. Await it."""
        return self._list(prefix)


async def update(caller: Caller, key: str, change: Update, fences: Fences) -> Value:
    require_function("change", change)

    async def attempt(attempts: _Attempts) -> Value:
        current, _ = await attempts.read(key)
        revision = current.revision if current else 0
        try:
            with attempts.scope():
                result = change(current.data if current else None)
            _refuse_unfinished(result, "use a def that returns bytes or str")
            data = checked_bytes(result)
            request = {"key": key, "value": stored_value(data), "ifModRevision": revision}
        except Exception:
            await attempts.confirm([Condition.revision(key, "==", revision)._message])
            raise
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
