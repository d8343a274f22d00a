"""A copy of the values under a prefix, which a thread keeps current."""

import asyncio
import copy
import inspect
import math
from collections.abc import Callable, Mapping
from contextlib import closing
from functools import partial
from types import MappingProxyType

from ._arguments import checked_key, require, require_function
from ._calls import Caller, Calls
from ._errors import ProcessBound, SynodError, closed, log
from ._waiting import Changes, now, start_thread
from ._watch import Value, follow, views

OnChange = Callable[[Mapping[str, Value]], object]
_PAUSE_SECONDS = 1
# A watch has a message at least every second. Without one, the sidecar hangs.
_CURRENT_SECONDS = 5


class Cache(ProcessBound):
    """The values under a prefix, kept current in the background. Get it from `Client.cache()`."""

    def __init__(self, calls: Calls, prefix: str, on_change: OnChange | None) -> None:
        if on_change is not None:
            require_function("on_change", on_change)
        self._calls, self._session = calls, calls._session()  # keeps the client alive
        self._prefix, self._on_change = checked_key(prefix), on_change
        self._loop: asyncio.AbstractEventLoop | None = None
        self._changes = Changes()
        self._closed = False
        # Set by the thread:
        self._values: Mapping[str, Value] | None = None
        self._current_until = -math.inf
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
        """Whether it follows the cluster at this moment. Otherwise it keeps its last values."""
        return now() < self._current_until and not self._why_over()

    def get(self, key: str) -> Value | None:
        """Returns the value of a key under the prefix, or None. To read several keys of one revision, use `values`."""
        text = f"the key {key!r:.80} is not under the prefix {self._prefix!r} of this cache; use the whole key"
        require(checked_key(key).startswith(self._prefix), text)
        require(bool(self._prefix) or not key.startswith("@"), text)
        return self.values.get(key)

    def close(self) -> None:
        """Stops following the cluster. It does not wait for a call of `on_change` that has begun."""
        self._closed = True
        self._changes.notify()

    def __enter__(self) -> Cache:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    async def _start(self, caller: Caller) -> Cache:
        if caller.blocking:
            require(not inspect.iscoroutinefunction(self._on_change), "on_change is an async def; use cache_async()")
        else:
            self._loop = asyncio.get_running_loop()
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
        with closing(follow(self._session, path, views, on_error=self._interrupt)) as steps:
            for step in steps:
                if self._why_over():
                    return
                previous = self._values
                # After a break, the first view may be the one that it already has.
                if step and not (self._error and step[-1] == previous):
                    self._values = MappingProxyType(step[-1])
                if step or (step is not None and previous is not None and not self._error):
                    self._current_until, self._error = now() + _CURRENT_SECONDS, None
                if self._values is not None and self._values is not previous:
                    if previous is None and self._on_change:
                        start_thread("synod-on-change", partial(self._report_all, self._on_change, self._values))
                    self._is_answered = True
                    self._changes.notify()

    def _interrupt(self, error: SynodError) -> None:
        self._current_until, self._error = -math.inf, error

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
