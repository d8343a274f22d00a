"""The calls of a client that read, follow and bind values."""

from collections.abc import AsyncGenerator, Generator, Iterator, Mapping
from contextlib import aclosing, closing
from functools import partial
from itertools import groupby

from ._arguments import ABSENT, checked_key, checked_number, checked_wait, key_request
from ._bound_key import BoundKey
from ._cache import Cache, OnChange
from ._calls import Async, Caller, Calls, call_began, run_blocking, takes_arguments_at_once
from ._claim import Claim
from ._errors import RevisionCompacted, SynodError
from ._registration import Registration
from ._sidecar import Message
from ._transaction import Batch, Change, Listing, to_change, to_entry
from ._watch import OnCurrent, Progress, Steps, Value, begun, follow, states, states_async, to_value, views

_PAGE_KEYS = 1000


class ValueCalls(Calls):
    def get(self, key: str, *, at_revision: int = 0) -> Value | None:
        """Returns the value of a key, or None if the key does not exist. An old `at_revision` may be compacted."""
        request = {"key": checked_key(key), "atRevision": checked_number("at_revision", at_revision)}
        answer = self._call("ValueService/GetValue", request)
        return to_value(answer["value"]) if answer["found"] else None

    def keys(self, prefix: str = "") -> list[str]:
        """Returns all keys under a prefix, sorted, as they were at one moment."""
        return [entry.key for entry in self._list(_list_request(prefix, _PAGE_KEYS, 0) | {"keysOnly": True}).entries]

    def list_values(self, prefix: str = "", *, at_revision: int = 0) -> Listing:
        """Returns all keys under a prefix with their values, at one revision: by default the newest."""
        return self._list(_list_request(prefix, 0, at_revision))

    def pages(self, prefix: str = "", *, size: int = 0, at_revision: int = 0) -> Generator[Listing]:
        """Like `list_values()`, in pages of at most `size` keys and about 1 MiB, which are read one by one.

        It raises RevisionCompacted if the history of their revision is gone before the last page.
        """
        yield from self._pages(_list_request(prefix, size, at_revision))

    def bind(self, key: str, value: bytes | str = b"", *, wait: float | None = None) -> BoundKey:
        """Returns a hold for `with`, during which the key exists with a value of at most 4 KiB.

        It replaces an existing value. The key is deleted at the release, and when the session of this process ends.
        The hold is lost if the key may be gone, or another write changes it. `wait` limits the wait for the cluster.
        """
        return BoundKey(self._session, Claim(key, key_request(key, value), checked_wait(wait)))

    def register(
        self, key: str, value: bytes | str, *, wait: float | None = None, while_ready: bool = False
    ) -> Registration:
        """Stores a key that lasts until the result or the client is closed, or the process dies.

        If another process registers the same key, this one waits until the key is free. `wait` limits only this call.
        With `while_ready`, the key exists only while the pod is ready, and SIGTERM closes the registration.
        """
        return run_blocking(Registration(self, key_request(key, value), wait, while_ready)._start(blocking=True))

    def cache(
        self, prefix: str, *, on_change: OnChange | None = None, initial: Mapping[str, bytes | str] = ABSENT
    ) -> Cache:
        """Reads all values under a prefix, and keeps them current in the background, until it is closed.

        A thread calls `on_change` with the first state of `values`, and then with the newest one after each change. A
        slow `on_change` skips states, and does not delay the cache.

        With `initial`, it returns at once, also while the cluster is down. The cache is not current, and has these
        values with the revision 0, until those of the cluster replace them all. Errors of the cluster are logged.
        """
        return run_blocking(Cache(self, prefix, on_change, initial)._start(Caller(self, blocking=True)))

    def watch(self, prefix: str = "", *, on_current: OnCurrent = None) -> Generator[dict[str, Value]]:
        """Yields all values under a prefix: at once, and after each change, until the client is closed.

        It outlasts any outage, and then continues with the current values, so it may skip states in between. The loop
        calls `on_current` with True when it has handled current values, and with False when an outage begins or the
        watch ends.
        """
        yield from states(follow(self._session(), self._path("watch", prefix), views), on_current)

    def changes(self, prefix: str = "", *, from_revision: int = 0) -> Generator[Change]:
        """Yields each change under a prefix once and in order, also after an outage, until the client is closed.

        After `list_values()`, pass its revision + 1. With 0, this call waits for the cluster, and the loop gets every
        write that begins after it. It raises RevisionCompacted if the cluster no longer has the next changes, and fails
        with the reason REVISION_FUTURE if `from_revision` is later than the next revision of the cluster.
        """
        return _changes_of(self.batches(prefix, from_revision=from_revision))

    def batches(self, prefix: str = "", *, from_revision: int = 0) -> Generator[Batch]:
        """Like `changes()`, with one item for each revision, so that the loop never sees half a transaction."""
        return states(self._batches(prefix, from_revision, blocking=True), None)

    async def get_async(self, key: str, *, at_revision: int = 0) -> Value | None:
        """Like `get()`."""
        return await self._in_thread(partial(self.get, key, at_revision=at_revision))

    async def keys_async(self, prefix: str = "") -> list[str]:
        """Like `keys()`."""
        return await self._in_thread(partial(self.keys, prefix))

    async def list_values_async(self, prefix: str = "", *, at_revision: int = 0) -> Listing:
        """Like `list_values()`."""
        return await self._in_thread(partial(self.list_values, prefix, at_revision=at_revision))

    async def pages_async(self, prefix: str = "", *, size: int = 0, at_revision: int = 0) -> AsyncGenerator[Listing]:
        """Like `pages()`, for `async for`."""
        pages = self.pages(prefix, size=size, at_revision=at_revision)
        while page := await self._in_thread(lambda: next(pages, None)):
            yield page

    @takes_arguments_at_once
    def register_async(
        self, key: str, value: bytes | str, *, wait: float | None = None, while_ready: bool = False
    ) -> Async[Registration]:
        """Like `register()`. If the task is cancelled, nothing remains."""
        return Registration(self, key_request(key, value), wait, while_ready)._start(blocking=False)

    async def cache_async(
        self, prefix: str, *, on_change: OnChange | None = None, initial: Mapping[str, bytes | str] = ABSENT
    ) -> Cache:
        """Like `cache()`, but `on_change` runs on this event loop, and may be an `async def`."""
        return await Cache(self, prefix, on_change, initial)._start(Caller(self, blocking=False))

    def watch_async(self, prefix: str = "", *, on_current: OnCurrent = None) -> AsyncGenerator[dict[str, Value]]:
        """Like `watch()`, for `async for`."""
        return states_async(follow(self._session(), self._path("watch", prefix), views), on_current)

    def changes_async(self, prefix: str = "", *, from_revision: int = 0) -> AsyncGenerator[Change]:
        """Like `changes()`, for `async for`. With 0, later writes of this client wait until it has begun."""
        return _each_change(self.batches_async(prefix, from_revision=from_revision))

    def batches_async(self, prefix: str = "", *, from_revision: int = 0) -> AsyncGenerator[Batch]:
        """Like `batches()`, for `async for`."""
        return states_async(self._batches(prefix, from_revision, blocking=False), None)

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

    def _batches(self, prefix: str, from_revision: int, blocking: bool) -> Progress[Batch]:
        position, cluster = checked_number("from_revision", from_revision), ""

        def read(messages: Iterator[Message]) -> Steps[Batch]:
            nonlocal position, cluster
            for message in messages:
                found = message.get("created", {}).get("clusterId")
                if found and cluster and found != cluster:
                    text = (
                        "The cluster was created again, so its revisions have another meaning. List the values again."
                    )
                    raise RevisionCompacted(text, "REVISION_COMPACTED")
                cluster = found or cluster
                reached = int(message["revision"])
                if not (position and "created" in message):  # this message does not say that anything was sent
                    position = max(position, reached + 1)
                elif reached < position - 1:
                    text = f"The changes of {prefix!r} start at revision {position}, but the cluster is only at {reached}, so those in between would be skipped. If the cluster was created again, list the values again."  # noqa: E501
                    raise SynodError(text, "REVISION_FUTURE")
                changes = map(to_change, message.get("changes", {}).get("events", ()))
                yield [Batch(revision, list(same)) for revision, same in groupby(changes, lambda each: each.revision)]

        session = self._session()
        stream = partial(follow, session, self._path("changes", prefix), read, lambda: position)
        return stream() if from_revision else begun(session, stream, blocking)


def _changes_of(batches: Generator[Batch]) -> Generator[Change]:
    with closing(batches):
        for batch in batches:
            yield from batch.changes


async def _each_change(batches: AsyncGenerator[Batch]) -> AsyncGenerator[Change]:
    async with aclosing(batches):
        async for batch in batches:
            for change in batch.changes:
                yield change


def _list_request(prefix: str, size: int, at_revision: int) -> Message:
    size, at_revision = checked_number("size", size, _PAGE_KEYS), checked_number("at_revision", at_revision)
    return {"range": {"prefix": checked_key(prefix)}, "pageSize": size, "atRevision": at_revision}
