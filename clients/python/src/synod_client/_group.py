"""Groups, as the application sees them."""

from __future__ import annotations

import asyncio
import zlib
from base64 import b64decode
from collections.abc import AsyncGenerator, Awaitable, Callable, Generator, Iterator
from functools import partial
from numbers import Integral
from typing import NamedTuple

from ._arguments import SHARDS_MAX, require
from ._calls import Calls
from ._decorator import Function
from ._errors import ProcessBound
from ._membership import Membership, Shard
from ._sidecar import Message
from ._waiting import now
from ._watch import OnCurrent, Progress, Steps, follow, states, states_async
from ._work import Work


class Replica(NamedTuple):
    """One participant of a group. It gets a new `id` each time it joins. Its `shards` are shards of `shard_count`."""

    identity: str
    value: bytes
    shards: tuple[int, ...]
    shard_count: int
    leaving: bool
    id: str


class GroupView(NamedTuple):
    """A group at one moment. `shards` is the number that is in force, and `replicas` are sorted by identity."""

    shards: int
    replicas: list[Replica]
    owners: dict[int, Replica]

    def owner(self, shard: int) -> Replica | None:
        """Returns the replica that holds a shard of the number that is in force, or None."""
        require(isinstance(shard, Integral), f"the shard is {shard!r:.80}; use its number, or call owner_of(key)")
        return self.owners.get(shard)

    def owner_of(self, key: str | bytes) -> Replica | None:
        """Returns the owner of the shard of a key, or None. This is right also while the number of shards changes."""
        checksum = _checksum(key)
        return self.owner(checksum % self.shards) if self.shards else None


class Group(ProcessBound):
    """A group, which this process can join or only read. Get it from `Client.group()`."""

    def __init__(self, client: Calls, request: Message) -> None:
        self._client, self._request = client, request
        self._membership: Membership | None = None

    @property
    def name(self) -> str:
        return str(self._request["group"]["name"])

    @property
    def shards(self) -> int:
        """The number of shards that was given to `Client.group()`."""
        return int(self._request["group"]["shards"])

    def each(self, work: Function) -> Function:
        """A decorator that joins the group, and calls a `def` on its own thread for each shard of this replica.

        The work must end when `shard.lost` is set. If it ends earlier, it starts again after a pause; an exception is
        logged. This raises if the sidecar refuses the group. Without a sidecar it returns, and logs later refusals.
        """
        membership = self._new_membership(has_work=True)
        membership.use_threads(Work(work))
        self._enter(membership, self._until_answered(membership))
        return work

    def run(self, work: Callable[[Shard], object]) -> None:
        """Like `each`, but returns only when the replica has left. An exception such as KeyboardInterrupt leaves."""
        membership = self._new_membership(has_work=True)
        membership.use_threads(Work(work))
        self._enter(membership, membership.until_left)

    async def run_async(self, work: Callable[[Shard], Awaitable[object]]) -> None:
        """Like `run()`, with a task for each shard, which a move or a loss cancels. Cancelling this call leaves."""
        membership = self._new_membership(has_work=True)
        membership.use_tasks(Work(work))
        await self._enter_async(membership, membership.until_left)

    def join(self) -> Group:
        """Joins a group without shards, so that others find this replica in `replicas()`. It raises as `each` does."""
        membership = self._new_membership(has_work=False)
        self._enter(membership, self._until_answered(membership))
        return self

    async def join_async(self) -> Group:
        """Like `join()`."""
        membership = self._new_membership(has_work=False)
        await self._enter_async(membership, self._until_answered(membership))
        return self

    def leave(self) -> None:
        """Moves the shards to other replicas, and waits for that as `Client.close()` does. It can join again later.

        A block that has not ended after `finish_within` loses its shard, which is released at most one TTL later.
        """
        if membership := self._membership:
            membership.changes.wait(membership.leave(blocking=True))

    async def leave_async(self) -> None:
        """Like `leave()`, but it also waits for the blocks of this event loop."""
        if membership := self._membership:
            await membership.changes.wait_async(membership.leave(blocking=False))

    def shard_of(self, key: str | bytes) -> int:
        """Returns the shard of a key, which is the same in all clients: the CRC-32 of its UTF-8, modulo `shards`."""
        require(self.shards > 0, f"the group {self.name!r} has no shards; pass shards to group()")
        return _checksum(key) % self.shards

    def owner(self, shard: int) -> Replica | None:
        """Returns the replica that holds a shard, or None. It is None while another number of shards is in force."""
        last = (self.shards or SHARDS_MAX) - 1
        require(type(shard) is int and 0 <= shard <= last, f"the shard is {shard!r:.80}; allowed: 0 to {last}")
        view = self._read()
        return _owners(view.replicas, self.shards or view.shards).get(shard)

    def replicas(self) -> list[Replica]:
        """Returns the live replicas, sorted by identity."""
        return self._read().replicas

    def watch(self, *, on_current: OnCurrent = None) -> Generator[GroupView, None, None]:
        """Yields the group: at once, and after each change, like `Client.watch()`."""
        yield from states(self._follow(), on_current)

    async def owner_async(self, shard: int) -> Replica | None:
        """Like `owner()`."""
        return await self._client._in_thread(partial(self.owner, shard))

    async def replicas_async(self) -> list[Replica]:
        """Like `replicas()`."""
        return await self._client._in_thread(self.replicas)

    def watch_async(self, *, on_current: OnCurrent = None) -> AsyncGenerator[GroupView, None]:
        """Like `watch()`, for `async for`."""
        return states_async(self._follow(), on_current)

    def __enter__(self) -> Group:
        return self

    def __exit__(self, *_: object) -> None:
        self.leave()

    def _new_membership(self, has_work: bool) -> Membership:
        if has_work:
            require(self.shards > 0, f"the group {self.name!r} has no shards; pass shards to group(), or use join()")
        else:
            require(self.shards == 0, f"the group {self.name!r} has shards, which need work; use each, or run()")
        return Membership(self._client._session, self._request)

    def _until_answered(self, membership: Membership) -> Callable[[], float]:
        return partial(membership.until_answered, now() + self._client._session().sidecar.timeout)

    def _enter(self, membership: Membership, seconds_left: Callable[[], float]) -> None:
        membership.start()
        try:
            self._membership = membership
            membership.changes.wait(seconds_left)
        except BaseException:  # such as KeyboardInterrupt
            membership.changes.wait(membership.leave(blocking=True))
            raise
        membership.raise_refusal()

    async def _enter_async(self, membership: Membership, seconds_left: Callable[[], float]) -> None:
        membership.start()
        try:
            self._membership = membership
            await membership.changes.wait_async(seconds_left)
        except asyncio.CancelledError:
            await membership.changes.wait_async(membership.leave(blocking=False))
            raise
        membership.raise_refusal()

    def _read(self) -> GroupView:
        return _to_view(self._client._call("GroupService/GetGroup", {"name": self.name})["group"])

    def _follow(self) -> Progress[GroupView]:
        return follow(self._client._session(), self._client._path("observe-group", self.name), self._views)

    def _views(self, messages: Iterator[Message]) -> Steps[GroupView]:
        view = None
        for message in messages:
            previous = view
            if "group" in message:
                view = _to_view(message["group"])
            yield [view] if view and view != previous else []


def _checksum(key: str | bytes) -> int:
    require(isinstance(key, str | bytes), f"the key is {key!r:.80}; use a string")
    return zlib.crc32(key.encode(errors="replace") if isinstance(key, str) else key)


def _owners(replicas: list[Replica], count: int) -> dict[int, Replica]:
    """Other replicas do not count, because the same shard has other keys under another count."""
    return {shard: each for each in replicas if each.shard_count == count for shard in each.shards}


def _to_view(group: Message) -> GroupView:
    replicas = [_to_replica(each) for each in group["replicas"]]
    return GroupView(group["shards"], replicas, _owners(replicas, group["shards"]))


def _to_replica(found: Message) -> Replica:
    value, leaving = b64decode(found["value"]), found["state"] == "REPLICA_STATE_LEAVING"
    return Replica(found["identity"], value, tuple(found["shards"]), found["shardCount"], leaving, found["id"])
