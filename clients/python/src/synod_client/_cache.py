"""A copy of the values under a prefix, which a thread keeps current."""

import asyncio
import copy
import inspect
import math
from collections.abc import Callable, Iterator, Mapping
from contextlib import closing, suppress
from functools import partial
from typing import NamedTuple

from ._arguments import ABSENT, checked_bytes, checked_key, checked_number, is_under, require, require_function
from ._calls import Caller, Calls, run_blocking
from ._errors import ProcessBound, SynodError, Unavailable, closed, log
from ._lag import Lag
from ._sidecar import Message
from ._snapshot import Snapshot
from ._waiting import Changes, now, start_thread
from ._watch import Steps, Value, follow, to_value

OnChange = Callable[[Mapping[str, Value]], object]
_PAUSE_SECONDS = 1
# The greatest age of a current cache. A watch has a bookmark at least every second.
_CURRENT_SECONDS = 5
# The silence that counts as an outage, and the longest wait for bound keys that are gone after one.
_OUTAGE_SECONDS_MIN, _GRACE_SECONDS_MAX = 2, 10


class _State(NamedTuple):
    """The values of the cluster at one revision, and the number of their bound keys."""

    values: Snapshot
    revision: int
    bound: int


class Cache(ProcessBound):
    """The values under a prefix, kept current in the background. Get it from `Client.cache()`."""

    def __init__(
        self, calls: Calls, prefix: str, on_change: OnChange | None, initial: Mapping[str, bytes | str]
    ) -> None:
        if on_change is not None:
            require_function("on_change", on_change)
        self._calls, self._session = calls, calls._session()  # keeps the client alive
        self._prefix, self._on_change = checked_key(prefix), on_change
        self._loop: asyncio.AbstractEventLoop | None = None
        self._changes = Changes()
        self._closed = False
        # Set by the thread:
        self._values = None if initial is ABSENT else self._initial(initial)
        self._revision = -1  # the values have all changes up to it
        self._bound = 0  # the number of their bound keys
        self._heard = math.inf
        self._awaits_bound_keys = False
        self._grace_until, self._bound_before = -math.inf, 0
        self._follows = False
        self._lag = Lag()
        self._error: SynodError | None = None
        self._is_answered = False  # it has the first values, or the watch was refused

    @property
    def values(self) -> Mapping[str, Value]:
        """All keys with their values at one revision. This mapping never changes; read `values` again for the next."""
        if error := self._why_over():
            raise error
        assert self._values is not None
        return self._values

    @property
    def is_current(self) -> bool:
        """Whether it follows the cluster, and is at most 5 s behind. Otherwise it keeps its last values."""
        return self._follows and self._lag.seconds() < _CURRENT_SECONDS and not self._why_over()

    def get(self, key: str) -> Value | None:
        """Returns the value of a key under the prefix, or None. To read several keys of one revision, use `values`."""
        self._check(key)
        return self.values.get(key)

    def wait_for(self, revision: int) -> None:
        """Returns when the cache has all changes up to a revision, such as that of a write, or a fencing token.

        If the cache has not heard of that revision yet, it asks the sidecar, which needs no quorum. With 0, it waits
        for the first values of the cluster. It raises Unavailable after the timeout of the client.
        """
        run_blocking(self._wait_for(Caller(self._calls, blocking=True), revision))

    async def wait_for_async(self, revision: int) -> None:
        """Like `wait_for()`."""
        await self._wait_for(Caller(self._calls, blocking=False), revision)

    def catch_up(self) -> None:
        """Returns when the cache has all writes that ended before this call, such as a deletion. It needs a quorum."""
        run_blocking(self._catch_up(Caller(self._calls, blocking=True)))

    async def catch_up_async(self) -> None:
        """Like `catch_up()`."""
        await self._catch_up(Caller(self._calls, blocking=False))

    def close(self) -> None:
        """Stops following the cluster. It does not wait for a call of `on_change` that has begun."""
        self._closed = True
        self._changes.notify()

    def __enter__(self) -> Cache:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def _check(self, key: str) -> None:
        if not is_under(self._prefix, checked_key(key)):
            require(
                False, f"the key {key!r:.80} is not under the prefix {self._prefix!r} of this cache; use the whole key"
            )

    def _initial(self, initial: Mapping[str, bytes | str]) -> Snapshot:
        require(isinstance(initial, Mapping), f"initial is {initial!r:.80}; use a dict of whole keys and values")
        for key in initial:
            self._check(key)
        return Snapshot((key, Value(checked_bytes(initial[key]), 0)) for key in sorted(initial))

    async def _wait_for(self, caller: Caller, revision: int) -> None:
        checked_number("the revision", revision)
        began = now()
        deadline = began + self._session.sidecar.timeout
        while not (over := self._why_over()) and (reached := self._revision) < revision:
            if now() >= deadline:
                text = f"The cache of {self._prefix!r} has not reached the revision {revision} in time. Check the revision, the sidecar and its quorum. {self._error or ''}"  # noqa: E501
                raise Unavailable(text.strip(), "UNAVAILABLE")
            if reached >= 0:
                await self._skip_ahead(caller, reached, revision, began)
            await caller.wait(self._changes, lambda: self._until(deadline) if self._revision == reached else 0)
        if over:
            raise over

    async def _catch_up(self, caller: Caller) -> None:
        if over := self._why_over():
            raise over
        request = {"compares": [{"key": self._prefix, "prefixUnchangedSince": 0}]}  # only its revision matters
        await self._wait_for(caller, int((await caller.call("ValueService/CheckValues", request))["revision"]))

    async def _skip_ahead(self, caller: Caller, reached: int, wanted: int, began: float) -> None:
        """Saves the wait for a bookmark if no key has changed."""
        compare = {"key": self._prefix, "prefixUnchangedSince": reached}
        with suppress(SynodError):  # the watch still reports the revision
            request = {"compares": [compare], "read": {"atLeastRevision": wanted}}
            answer = await caller.call("ValueService/CheckValues", request, began=began)
            if answer["succeeded"] and reached <= self._revision < int(answer["revision"]):
                self._revision = int(answer["revision"])

    async def _start(self, caller: Caller) -> Cache:
        if caller.blocking:
            require(not inspect.iscoroutinefunction(self._on_change), "on_change is an async def; use cache_async()")
        else:
            self._loop = asyncio.get_running_loop()
        if self._values is not None:
            if over := self._why_over():
                raise over
            self._begin_reports(self._values)
            start_thread("synod-cache", self._run)
            return self
        sidecar = (await caller.session()).sidecar
        deadline = now() + sidecar.timeout
        try:
            start_thread("synod-cache", self._run)
            await caller.wait(self._changes, lambda: 0 if self._is_answered else self._until(deadline))
            if self._values is None:
                raise self._why_over() or copy.copy(self._error) or sidecar.unavailable("timed out")
            return self
        except BaseException:
            self.close()
            raise

    def _why_over(self) -> SynodError | None:
        if self._session.inherited():
            return SynodError("This cache belongs to the parent process. Create it after the fork.", "FORKED")
        if self._closed:
            return SynodError("The cache is closed. Create a new one.", "CLIENT_CLOSED")
        return closed() if self._session.closed else None

    def _until(self, deadline: float) -> float:
        return 0 if self._why_over() else min(deadline - now(), _PAUSE_SECONDS)

    # For the thread that follows the cluster.

    def _run(self) -> None:
        while not self._why_over():
            try:
                self._follow()
            except SynodError as error:
                is_new = not self._error or self._error.reason != error.reason
                self._interrupt(error)
                if self._values is None:
                    self._is_answered = True
                    self._changes.notify()
                    return
                if is_new and not self._why_over():
                    log.warning("The cache of %r is stale, and keeps trying. %s", self._prefix, error)
            deadline = now() + _PAUSE_SECONDS
            self._changes.wait(lambda: self._until(deadline))  # noqa: B023

    def _follow(self) -> None:
        path = self._calls._path("watch", self._prefix)
        with closing(follow(self._session, path, self._states, on_error=self._interrupt, is_shared=True)) as steps:
            for step in steps:
                if self._why_over():
                    return
                for state in step or ():
                    self._show(state)

    def _states(self, messages: Iterator[Message]) -> Steps[_State]:
        values, listed, bound = Snapshot(), list[tuple[str, Value]](), set[str]()

        def change(key: str, stored: Message | None) -> tuple[str, Value | None]:
            (bound.add if stored and int(stored["boundSessionId"]) else bound.discard)(key)
            return key, to_value(stored) if stored else None

        asked = now()
        for message in messages:
            if page := message.get("snapshot"):
                listed += ((each["key"], to_value(each)) for each in page["values"])
                bound.update(each["key"] for each in page["values"] if int(each["boundSessionId"]))
                if page["more"]:
                    yield []
                    continue
                values, listed = Snapshot(listed), []
                self._lag.listed(asked)
                if self._values is not None and self._revision >= 0 and values == self._values:
                    values = self._values  # the outage has changed nothing
            elif events := message.get("changes", {}).get("events"):
                values = values._after(
                    change((each.get("put") or each["deletion"])["key"], each.get("put")) for each in events
                )
            elif "bookmark" in message:
                self._lag.mark(int(message["bookmark"].get("clockMillis", 0)) / 1000)
            yield [_State(values, int(message["revision"]), len(bound))]

    def _show(self, state: _State) -> None:
        """The outage that has cut this client off may also have ended the sessions of live servers."""
        silence, self._heard = now() - self._heard, now()
        # A further outage neither extends nor shortens the wait. Each pause of a busy process looks like one.
        if silence >= _OUTAGE_SECONDS_MIN and not self._awaits_bound_keys:
            self._grace_until = max(self._grace_until, now() + min(silence, _GRACE_SECONDS_MAX))
            self._bound_before = self._bound
        self._awaits_bound_keys = state.bound < self._bound_before and now() < self._grace_until
        if self._awaits_bound_keys:
            self._follows = False
            return
        previous, self._values, self._bound = self._values, state.values, state.bound
        self._follows, self._error = True, None
        self._revision = max(state.revision, self._revision) if state.values is previous else state.revision
        if previous is None:
            self._begin_reports(state.values)
        self._is_answered = True
        self._changes.notify()

    def _begin_reports(self, first: Snapshot) -> None:
        if self._on_change:
            start_thread("synod-on-change", partial(self._report_all, self._on_change, first))

    def _interrupt(self, error: SynodError) -> None:
        self._follows, self._error = False, error

    # For the thread of on_change, which may fall behind, and then skips views.

    def _report_all(self, on_change: OnChange, values: Mapping[str, Value] | None) -> None:
        while values is not None and not self._why_over():
            self._report(on_change, values)
            self._changes.wait(lambda: self._until(math.inf) if self._values is values else 0)  # noqa: B023
            values = self._values

    def _report(self, on_change: OnChange, values: Mapping[str, Value]) -> None:
        async def on_loop() -> None:
            if not self._why_over() and inspect.isawaitable(result := on_change(values)):
                await result

        try:
            if not (loop := self._loop):
                on_change(values)
                return
            if loop.is_closed():
                raise RuntimeError("The event loop of cache_async() is closed.")
            call = asyncio.run_coroutine_threadsafe(on_loop(), loop)
            call.add_done_callback(lambda _: self._changes.notify())
            self._changes.wait(lambda: 0 if call.done() or loop.is_closed() else self._until(math.inf))
            if call.done() and not call.cancelled():
                call.result()
        except (Exception, SystemExit):
            log.exception("on_change of the cache of %r ended with an exception.", self._prefix)
