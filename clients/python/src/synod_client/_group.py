"""Groups, as the application sees them."""

import asyncio
import math
from collections.abc import AsyncGenerator, Awaitable, Callable, Generator, Iterator
from functools import partial
from typing import Any

from ._arguments import SHARDS_MAX, is_seconds, require
from ._calls import Calls
from ._errors import ProcessBound
from ._locator import Locator, Locators, Owner, Search
from ._membership import Membership, Shard
from ._sidecar import Message
from ._view import GroupView, Replica, checksum_of, owners_of, to_view
from ._waiting import now
from ._watch import OnCurrent, Progress, Steps, follow, states, states_async
from ._work import Work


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

    def each[Function: Callable[..., Any]](self, work: Function) -> Function:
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

        After `finish_within`, `held` turns false, and this call waits at most one more TTL. No other replica gets a
        shard before its block has ended.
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
        return checksum_of(key) % self.shards

    def locate(self, key: str | bytes, *, wait: float | None = None, local_only: bool = False) -> Shard | Owner:
        """Waits until a key can be served. Raises LocateTimeout after `wait`, by default the `timeout` of the client.

        Returns the shard of the key if its block runs in this process, and has no signal. The thread of that block may
        not have run its first line yet. Otherwise it returns the owner, which is never this process. Set `local_only`
        for a request that was forwarded. This needs neither a join nor `shards`, and all calls share one watch.
        """
        search = self._search(key, wait, local_only)
        search.changes.wait(search.seconds_left)
        return search.result()

    async def locate_async(
        self, key: str | bytes, *, wait: float | None = None, local_only: bool = False
    ) -> Shard | Owner:
        """Like `locate()`. A block of `run_async` has run until it first waits."""
        search = self._search(key, wait, local_only)
        await search.changes.wait_async(search.seconds_left)
        return search.result()

    def owner(self, shard: int) -> Replica | None:
        """Returns the replica that holds a shard, or None. It is None while another number of shards is in force."""
        last = (self.shards or SHARDS_MAX) - 1
        require(type(shard) is int and 0 <= shard <= last, f"the shard is {shard!r:.80}; allowed: 0 to {last}")
        view = self._read()
        return owners_of(view.replicas, self.shards or view.shards).get(shard)

    def replicas(self) -> list[Replica]:
        """Returns the live replicas, sorted by identity."""
        return self._read().replicas

    def watch(self, *, on_current: OnCurrent = None) -> Generator[GroupView]:
        """Yields the group: at once, and after each change, like `Client.watch()`."""
        yield from states(self._follow(), on_current)

    async def owner_async(self, shard: int) -> Replica | None:
        """Like `owner()`."""
        return await self._client._in_thread(partial(self.owner, shard))

    async def replicas_async(self) -> list[Replica]:
        """Like `replicas()`."""
        return await self._client._in_thread(self.replicas)

    def watch_async(self, *, on_current: OnCurrent = None) -> AsyncGenerator[GroupView]:
        """Like `watch()`, for `async for`."""
        return states_async(self._follow(), on_current)

    def __enter__(self) -> Group:
        return self

    def __exit__(self, *_: object) -> None:
        self.leave()

    def _search(self, key: str | bytes, wait: float | None, local_only: bool) -> Search:
        allowed = wait is None or wait == math.inf or is_seconds(wait)
        require(allowed, f"wait is {wait!r:.80}; use seconds, or None for the timeout of the client")
        require(type(local_only) is bool, f"local_only is {local_only!r:.80}; use True or False")
        session = self._client._session()
        locators = session.part(Locators)
        locator = locators.get(self.name) or locators.setdefault(
            self.name, Locator(session, self.name, self._client._path("observe-group", self.name))
        )
        return Search(locator, checksum_of(key), session.sidecar.timeout if wait is None else wait, local_only)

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
        return to_view(self._client._call("GroupService/GetGroup", {"name": self.name})["group"])

    def _follow(self) -> Progress[GroupView]:
        return follow(self._client._session(), self._client._path("observe-group", self.name), self._views)

    def _views(self, messages: Iterator[Message]) -> Steps[GroupView]:
        view = None
        for message in messages:
            previous = view
            if "group" in message:
                view = to_view(message["group"])
            yield [view] if view and view != previous else []
