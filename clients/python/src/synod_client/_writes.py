"""The calls of a client that write values."""

from collections.abc import Awaitable, Callable, Iterable
from dataclasses import dataclass

from ._arguments import ABSENT, checked_key, checked_list, checked_number, require, stored_value
from ._calls import Async, Caller, Calls, run_blocking, takes_arguments_at_once
from ._fences import Fences, WhileHeld, Write
from ._sidecar import Message
from ._transaction import CommitResult, Condition, Operation, to_commit_result
from ._update import AsyncTransaction, Transaction, Update, transact, update
from ._watch import Value


@dataclass(frozen=True)
class _Request[Result]:
    method: str
    message: Message
    to_result: Callable[[Message], Result]


class WriteCalls(Calls):
    def put(self, key: str, value: bytes | str, *, if_revision: int = ABSENT, while_held: WhileHeld = ABSENT) -> int:
        """Stores a value and returns its revision.

        With `if_revision`, the key must have this revision (0: it must not exist), or the reason of the error is
        REVISION_MISMATCH. With `while_held`, the cluster checks the token of each hold, or the error is LockLost. A
        candidate stands for its current leadership; on a standby, the reason is NOT_LEADER.
        """
        return self._write(_put(key, value, if_revision), while_held)

    @takes_arguments_at_once
    def put_async(
        self, key: str, value: bytes | str, *, if_revision: int = ABSENT, while_held: WhileHeld = ABSENT
    ) -> Async[int]:
        """Like `put()`. If the task is cancelled, the write may still take effect."""
        return self._write_async(_put(key, value, if_revision), while_held)

    def delete(self, key: str, *, if_revision: int = ABSENT, while_held: WhileHeld = ABSENT) -> bool:
        """Deletes a key, under the same conditions as `put()`. Returns whether it existed."""
        return self._write(_delete(key, if_revision), while_held)

    @takes_arguments_at_once
    def delete_async(self, key: str, *, if_revision: int = ABSENT, while_held: WhileHeld = ABSENT) -> Async[bool]:
        """Like `delete()`. If the task is cancelled, the write may still take effect."""
        return self._write_async(_delete(key, if_revision), while_held)

    def delete_prefix(self, prefix: str, *, while_held: WhileHeld = ABSENT) -> int:
        """Deletes all keys under a prefix at one revision, and returns their number."""
        return self._write(_delete_prefix(prefix), while_held)

    @takes_arguments_at_once
    def delete_prefix_async(self, prefix: str, *, while_held: WhileHeld = ABSENT) -> Async[int]:
        """Like `delete_prefix()`. If the task is cancelled, the write may still take effect."""
        return self._write_async(_delete_prefix(prefix), while_held)

    def commit(
        self,
        *,
        when: Iterable[Condition] = ABSENT,
        then: Iterable[Operation] = (),
        otherwise: Iterable[Operation] = (),
        while_held: WhileHeld = ABSENT,
    ) -> CommitResult:
        """Runs a transaction at one revision: `then` if all conditions are true, and else `otherwise`.

        Each list has at most 128 items. If a hold of `while_held` is lost, nothing runs, and the error is LockLost.
        """
        return self._write(_commit(when, then, otherwise), while_held)

    @takes_arguments_at_once
    def commit_async(
        self,
        *,
        when: Iterable[Condition] = ABSENT,
        then: Iterable[Operation] = (),
        otherwise: Iterable[Operation] = (),
        while_held: WhileHeld = ABSENT,
    ) -> Async[CommitResult]:
        """Like `commit()`. If the task is cancelled, the transaction may still take effect."""
        return self._write_async(_commit(when, then, otherwise), while_held)

    def update(self, key: str, change: Update, *, while_held: WhileHeld = ABSENT) -> Value:
        """Stores the result of `change` for the bytes of a key, or for None if it does not exist, and returns it.

        If somebody changes the key meanwhile, it starts again after a pause, so `change` may be called several times.
        After the timeout, the reason of the error is REVISION_MISMATCH. At most one result is stored, and after an
        error none, unless the error has `maybe_applied`. The updates of one key in this client take turns.
        """
        return run_blocking(update(Caller(self, blocking=True), key, change, Fences(while_held)))

    @takes_arguments_at_once
    def update_async(self, key: str, change: Update, *, while_held: WhileHeld = ABSENT) -> Async[Value]:
        """Like `update()`, with a `def` that runs on the event loop. If the task is cancelled, it may take effect."""
        return update(Caller(self, blocking=False), key, change, Fences(while_held))

    def transact[Result](self, function: Callable[[Transaction], Result], *, while_held: WhileHeld = ABSENT) -> Result:
        """Updates several keys at once, and returns the result of `function`, which reads and writes through `tx`.

        Its writes are stored together if no key that it has read was changed meanwhile. Otherwise it starts again, as
        in `update()`. Nothing is stored if the function raises, if a call of `tx` has failed, or if it returns
        before its tasks that use `tx` have ended. The function must not call `update()` or `transact()`.
        """
        result: Result = run_blocking(transact(Caller(self, blocking=True), function, Fences(while_held)))
        return result

    @takes_arguments_at_once
    def transact_async[Result](
        self, function: Callable[[AsyncTransaction], Awaitable[Result]], *, while_held: WhileHeld = ABSENT
    ) -> Async[Result]:
        """Like `transact()`, for an `async def` that awaits `tx.get`. If the task is cancelled, it may take effect."""
        return transact(Caller(self, blocking=False), function, Fences(while_held))

    def _write[Result](self, request: _Request[Result], while_held: object) -> Result:
        return run_blocking(_send(Caller(self, blocking=True), request, Fences(while_held)))

    def _write_async[Result](self, request: _Request[Result], while_held: object) -> Async[Result]:
        return _send(Caller(self, blocking=False), request, Fences(while_held))


async def _send[Result](caller: Caller, request: _Request[Result], fences: Fences) -> Result:
    with Write(fences) as write:
        message = request.message | fences.message(caller.namespace)
        write.sent = True
        return request.to_result(await caller.call(request.method, message, writes=True))


def _put(key: str, value: bytes | str, if_revision: int) -> _Request[int]:
    message = {"key": checked_key(key), "value": stored_value(value), **_required_revision(if_revision)}
    return _Request("ValueService/PutValue", message, lambda answer: int(answer["revision"]))


def _delete(key: str, if_revision: int) -> _Request[bool]:
    message = {"key": checked_key(key), **_required_revision(if_revision)}
    return _Request("ValueService/DeleteValue", message, lambda answer: bool(answer["deleted"]))


def _delete_prefix(prefix: str) -> _Request[int]:
    message = {"range": {"prefix": checked_key(prefix)}}
    return _Request("ValueService/DeleteRange", message, lambda answer: int(answer["deleted"]))


def _commit(when: object, then: object, otherwise: object) -> _Request[CommitResult]:
    message = {
        "compares": [] if when is ABSENT else _messages("when", when, Condition),
        "success": _messages("then", then, Operation),
        "failure": _messages("otherwise", otherwise, Operation),
    }
    text = "when is empty, so the transaction would always succeed. Pass a condition, or leave the option out."
    require(when is ABSENT or bool(message["compares"]), text)
    return _Request("ValueService/Commit", message, to_commit_result)


def _messages(name: str, given: object, kind: type[Condition | Operation]) -> list[Message]:
    advice = f"a list of {kind.__name__}"
    items = checked_list(name, given, advice)
    for each in items:
        require(isinstance(each, kind), f"{name} contains {each!r:.80}; use {advice}")
    return [each._message for each in items]


def _required_revision(revision: int) -> Message:
    text = "if_revision is None, so the write would have no condition. Pass 0 if the key must not exist, or leave the option out."  # noqa: E501
    require(revision is not None, text)
    return {} if revision is ABSENT else {"ifModRevision": checked_number("if_revision", revision)}
