"""The calls of a client for values."""

from __future__ import annotations

import asyncio
import random
import time
from collections.abc import AsyncGenerator, Callable, Generator, Iterable, Iterator
from functools import partial

from ._arguments import checked_number, checked_wait, key_request, stored_value
from ._calls import Calls, call_began
from ._claim import Claim
from ._errors import RevisionCompacted, SynodError
from ._hold import BoundKey, Fence, Hold, LockSet
from ._sidecar import Message
from ._transaction import Change, CommitResult, Condition, Listing, Operation, to_change, to_commit_result, to_entry
from ._waiting import now
from ._watch import OnCurrent, Progress, Steps, Value, follow, states, states_async, to_value, views

Fences = Hold | Fence | Iterable[Hold | Fence] | None
Update = Callable[[bytes | None], bytes | str]
_PAGE_KEYS = 1000
# The range of the longest pause between two attempts of an update.
_PAUSE_SECONDS_MIN, _PAUSE_SECONDS_MAX = 0.01, 0.25
_random = random.SystemRandom()  # leaves the sequence of the application alone


class ValueCalls(Calls):
    def get(self, key: str, *, at_revision: int = 0) -> Value | None:
        """Returns the value of a key, or None if the key does not exist. An old `at_revision` may be compacted."""
        request = {"key": key, "atRevision": checked_number("at_revision", at_revision)}
        answer = self._call("ValueService/GetValue", request)
        return to_value(answer["value"]) if answer["found"] else None

    def keys(self, prefix: str = "") -> list[str]:
        """Returns all keys under a prefix, sorted, as they were at one moment."""
        return [entry.key for entry in self._list(_list_request(prefix, _PAGE_KEYS, 0) | {"keysOnly": True}).entries]

    def list_values(self, prefix: str = "", *, at_revision: int = 0) -> Listing:
        """Returns all keys under a prefix with their values, at one revision: by default the newest."""
        return self._list(_list_request(prefix, 0, at_revision))

    def pages(self, prefix: str = "", *, size: int = 0, at_revision: int = 0) -> Generator[Listing, None, None]:
        """Like `list_values()`, in pages of at most `size` keys and about 1 MiB, which are read one by one.

        It raises RevisionCompacted if the history of their revision is gone before the last page.
        """
        yield from self._pages(_list_request(prefix, size, at_revision))

    def put(self, key: str, value: bytes | str, *, if_revision: int | None = None, while_held: Fences = None) -> int:
        """Stores a value and returns its revision.

        With `if_revision`, the key must have this revision (0: it must not exist), or the reason of the error is
        REVISION_MISMATCH. With `while_held`, the cluster checks the token of each hold, or the error is LockLost.
        """
        request = {"key": key, "value": stored_value(value), **_conditions(if_revision, while_held)}
        return int(self._call("ValueService/PutValue", request, writes=True)["revision"])

    def update(self, key: str, change: Update, *, while_held: Fences = None) -> Value:
        """Stores the result of `change` for the bytes of a key, or for None if it does not exist, and returns it.

        If somebody changes the key meanwhile, it starts again after a pause, so `change` may be called several times.
        After the timeout, the reason of the error is REVISION_MISMATCH. At most one result is stored, and after an
        error none, unless the error has `maybe_applied`.
        """
        attempts, fences = _Attempts(self._session().sidecar.timeout), _each(while_held)
        while True:
            data, revision = _changed(self.get(key), change)
            try:
                return Value(data, self.put(key, data, if_revision=revision, while_held=fences))
            except SynodError as error:
                pause = attempts.pause_after(error)
            time.sleep(pause)

    def bind(self, key: str, value: bytes | str = b"", *, wait: float | None = None) -> BoundKey:
        """Returns a hold for `with`, during which the key exists with a value of at most 4 KiB.

        It replaces an existing value. The key is deleted at the release, and when the session of this process ends.
        The hold is lost if the key may be gone, or another write changes it. `wait` limits the wait for the cluster.
        """
        return BoundKey(self._session, Claim(key, key_request(key, value), checked_wait(wait)))

    def delete(self, key: str, *, if_revision: int | None = None, while_held: Fences = None) -> bool:
        """Deletes a key, under the same conditions as `put()`. Returns whether it existed."""
        request = {"key": key, **_conditions(if_revision, while_held)}
        return bool(self._call("ValueService/DeleteValue", request, writes=True)["deleted"])

    def delete_prefix(self, prefix: str, *, while_held: Fences = None) -> int:
        """Deletes all keys under a prefix at one revision, and returns their number."""
        request = {**Operation.delete_prefix(prefix)._message["delete"], **_conditions(None, while_held)}
        return int(self._call("ValueService/DeleteRange", request, writes=True)["deleted"])

    def commit(
        self,
        *,
        when: Iterable[Condition] = (),
        then: Iterable[Operation] = (),
        otherwise: Iterable[Operation] = (),
        while_held: Fences = None,
    ) -> CommitResult:
        """Runs a transaction at one revision: `then` if all conditions are true, and else `otherwise`.

        Each list has at most 128 items. If a hold of `while_held` is lost, nothing runs, and the error is LockLost.
        """
        parts: dict[str, Iterable[Condition | Operation]] = {"compares": when, "success": then, "failure": otherwise}
        request = {name: [each._message for each in part] for name, part in parts.items()}
        return to_commit_result(self._call("ValueService/Commit", request | _conditions(None, while_held), writes=True))

    def watch(self, prefix: str = "", *, on_current: OnCurrent = None) -> Generator[dict[str, Value], None, None]:
        """Yields all values under a prefix: at once, and after each change, until the client is closed.

        It outlasts any outage, and then continues with the current values, so it may skip states in between. The loop
        calls `on_current` with True when it has handled current values, and with False when an outage begins or the
        watch ends.
        """
        yield from states(follow(self._session(), self._path("watch", prefix), views), on_current)

    def changes(self, prefix: str = "", *, from_revision: int = 0) -> Generator[Change, None, None]:
        """Yields each change under a prefix once and in order, also after an outage, until the client is closed.

        After `list_values()`, pass its revision + 1. With 0, it begins when the loop does. It raises RevisionCompacted
        if the cluster no longer has the next changes.
        """
        yield from states(self._changes(prefix, from_revision), None)

    async def get_async(self, key: str, *, at_revision: int = 0) -> Value | None:
        """Like `get()`."""
        return await self._in_thread(partial(self.get, key, at_revision=at_revision))

    async def keys_async(self, prefix: str = "") -> list[str]:
        """Like `keys()`."""
        return await self._in_thread(partial(self.keys, prefix))

    async def list_values_async(self, prefix: str = "", *, at_revision: int = 0) -> Listing:
        """Like `list_values()`."""
        return await self._in_thread(partial(self.list_values, prefix, at_revision=at_revision))

    async def pages_async(
        self, prefix: str = "", *, size: int = 0, at_revision: int = 0
    ) -> AsyncGenerator[Listing, None]:
        """Like `pages()`, for `async for`."""
        pages = self.pages(prefix, size=size, at_revision=at_revision)
        while page := await self._in_thread(lambda: next(pages, None)):
            yield page

    async def put_async(
        self, key: str, value: bytes | str, *, if_revision: int | None = None, while_held: Fences = None
    ) -> int:
        """Like `put()`. If the task is cancelled, the write may still take effect."""
        return await self._in_thread(partial(self.put, key, value, if_revision=if_revision, while_held=while_held))

    async def update_async(self, key: str, change: Update, *, while_held: Fences = None) -> Value:
        """Like `update()`, with a `def` that runs on the event loop. If the task is cancelled, it may take effect."""
        attempts, fences = _Attempts(self._session().sidecar.timeout), _each(while_held)
        while True:
            data, revision = _changed(await self.get_async(key), change)
            try:
                return Value(data, await self.put_async(key, data, if_revision=revision, while_held=fences))
            except SynodError as error:
                pause = attempts.pause_after(error)
            await asyncio.sleep(pause)

    async def delete_async(self, key: str, *, if_revision: int | None = None, while_held: Fences = None) -> bool:
        """Like `delete()`. If the task is cancelled, the write may still take effect."""
        return await self._in_thread(partial(self.delete, key, if_revision=if_revision, while_held=while_held))

    async def delete_prefix_async(self, prefix: str, *, while_held: Fences = None) -> int:
        """Like `delete_prefix()`. If the task is cancelled, the write may still take effect."""
        return await self._in_thread(partial(self.delete_prefix, prefix, while_held=while_held))

    async def commit_async(
        self,
        *,
        when: Iterable[Condition] = (),
        then: Iterable[Operation] = (),
        otherwise: Iterable[Operation] = (),
        while_held: Fences = None,
    ) -> CommitResult:
        """Like `commit()`. If the task is cancelled, the transaction may still take effect."""
        commit = partial(self.commit, when=when, then=then, otherwise=otherwise, while_held=while_held)
        return await self._in_thread(commit)

    def watch_async(self, prefix: str = "", *, on_current: OnCurrent = None) -> AsyncGenerator[dict[str, Value], None]:
        """Like `watch()`, for `async for`."""
        return states_async(follow(self._session(), self._path("watch", prefix), views), on_current)

    def changes_async(self, prefix: str = "", *, from_revision: int = 0) -> AsyncGenerator[Change, None]:
        """Like `changes()`, for `async for`."""
        return states_async(self._changes(prefix, from_revision), None)

    def _list(self, request: Message) -> Listing:
        began = call_began()
        while True:
            try:
                pages = list(self._pages(request, began))
                return Listing([entry for page in pages for entry in page.entries], pages[0].revision)
            except RevisionCompacted:
                if request["atRevision"]:
                    raise

    def _pages(self, request: Message, began: float = 0) -> Iterator[Listing]:
        token = ""
        while True:
            page = self._call("ValueService/ListValues", request | {"pageToken": token}, began=began)
            yield Listing([to_entry(each) for each in page["values"]], int(page["revision"]))
            if not (token := page["nextPageToken"]):
                return

    def _changes(self, prefix: str, from_revision: int) -> Progress[Change]:
        position = checked_number("from_revision", from_revision)

        def read(messages: Iterator[Message]) -> Steps[Change]:
            nonlocal position
            for message in messages:
                position = max(position, int(message["revision"]) + 1)
                yield [to_change(event) for event in message.get("changes", {}).get("events", ())]

        return follow(self._session(), self._path("changes", prefix), read, lambda: position)


class _Attempts:
    """Decides whether an update starts again."""

    def __init__(self, timeout: float) -> None:
        self._deadline, self._pause_max = now() + timeout, _PAUSE_SECONDS_MIN

    def pause_after(self, error: SynodError) -> float:
        if error.reason != "REVISION_MISMATCH" or error.maybe_applied or now() >= self._deadline:
            raise error
        pause = _random.uniform(0, self._pause_max)
        self._pause_max = min(2 * self._pause_max, _PAUSE_SECONDS_MAX)
        return pause


def _changed(current: Value | None, change: Update) -> tuple[bytes, int]:
    """Returns the new bytes, and the revision that the key must still have."""
    value = change(current.data if current else None)
    return value.encode() if isinstance(value, str) else value, current.revision if current else 0


def _list_request(prefix: str, size: int, at_revision: int) -> Message:
    size, at_revision = checked_number("size", size, _PAGE_KEYS), checked_number("at_revision", at_revision)
    return {"range": {"prefix": prefix}, "pageSize": size, "atRevision": at_revision}


def _each(while_held: Fences) -> list[Hold | Fence]:
    return [while_held] if isinstance(while_held, Hold | Fence) else list(while_held or ())


def _conditions(revision: int | None, while_held: Fences) -> Message:
    fences: list[Fence] = []
    for each in _each(while_held):
        if isinstance(each, Hold):
            each.ensure_held()
            fences += each.fences if isinstance(each, LockSet) else [each.fence]
        else:
            fences.append(each)
    conditions: Message = {} if revision is None else {"ifModRevision": revision}
    if fences:
        conditions["fences"] = [
            {"kind": f"CLAIM_KIND_{each.kind.upper()}", "name": each.name, "fencingToken": each.token}
            for each in fences
        ]
    return conditions
