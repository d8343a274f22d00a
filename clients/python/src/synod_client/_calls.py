"""What a client and its groups share: the session of this process, and single calls to the sidecar."""

import asyncio
import inspect
from collections.abc import Callable, Coroutine
from contextvars import Context, ContextVar
from functools import wraps
from typing import Any, cast
from urllib.parse import quote

from ._arguments import checked_key
from ._errors import ProcessBound, SynodError, closed
from ._session import Session
from ._sidecar import Message
from ._waiting import Changes, now

type Async[Result] = Coroutine[Any, Any, Result]
# When an async call began. The wait for a thread counts towards its timeout.
_began: ContextVar[float] = ContextVar("synod_began")


def call_began() -> float:
    """The time from which the timeout of the current call is counted."""
    return _began.get(now())


def takes_arguments_at_once[Method: Callable[..., Async[Any]]](method: Method) -> Method:
    """For a `def` that returns a coroutine, and otherwise behaves like an `async def`.

    An `async def` may start later, in a task. By then a buffer may have changed.
    """

    async def fail(error: SynodError) -> None:
        raise error

    @wraps(method)
    def call(*args: object, **kwargs: object) -> Async[Any]:
        try:
            return method(*args, **kwargs)
        except SynodError as error:
            return fail(error)

    # unittest.mock and frameworks look for this mark.
    return cast(Method, inspect.markcoroutinefunction(call))


class Calls(ProcessBound):
    def __init__(self, namespace: str, new_session: Callable[[], Session]) -> None:
        self._namespace, self._new_session = namespace, new_session
        self._latest = new_session()

    def __del__(self) -> None:
        if session := getattr(self, "_latest", None):
            session.orphaned = True

    def _session(self) -> Session:
        """Returns the session of this process. If the threads of a forked child race, all get the same one."""
        while (session := self._latest).inherited():
            successor = self._new_session()
            successor.closed = successor.stopping = session.closed
            session.successors.append(successor)
            self._latest = session.successors[0]
        return session

    def _call(self, method: str, request: Message, writes: bool = False, began: float = 0) -> Message:
        session = self._session()
        if session.closed:
            raise closed()
        began = began or call_began()
        session.sidecar.startup.wait()
        deadline = session.sidecar.startup.since(began) + session.sidecar.timeout
        return session.sidecar.call(method, {"namespace": self._namespace, **request}, deadline, writes)

    async def _in_thread[Result](self, call: Callable[[], Result]) -> Result:
        await self._session().sidecar.startup.wait_async()  # a task can be cancelled here, but not in the thread
        context = Context()
        context.run(_began.set, now())
        return await asyncio.wrap_future(self._session().executor().submit(lambda: context.run(call)))

    def _path(self, route: str, name: str) -> str:
        return f"/v1/{route}/{quote(checked_key(name), safe='')}?namespace={quote(self._namespace, safe='')}"


class Caller:
    """Lets one `async def` serve threads and asyncio. If it is `blocking`, its coroutines never suspend."""

    def __init__(self, calls: Calls, blocking: bool) -> None:
        self._calls, self.blocking, self.namespace = calls, blocking, calls._namespace

    async def session(self) -> Session:
        """Returns when the wait for the agent of the pod is over, which does not count towards a timeout."""
        session = self._calls._session()
        if session.closed:
            raise closed()
        if self.blocking:
            session.sidecar.startup.wait()
        else:
            await session.sidecar.startup.wait_async()
        return session

    async def call(
        self,
        method: str,
        request: Message,
        writes: bool = False,
        began: float = 0,
        ended: Callable[[], None] = lambda: None,
    ) -> Message:
        """`ended` runs in the thread of the call, and so also while the event loop is blocked."""

        def call() -> Message:
            try:
                return self._calls._call(method, request, writes, began)
            finally:
                ended()

        return call() if self.blocking else await self._calls._in_thread(call)

    async def wait(self, changes: Changes, seconds_left: Callable[[], float]) -> None:
        if self.blocking:
            changes.wait(seconds_left)
        else:
            await changes.wait_async(seconds_left)


def run_blocking[Result](coroutine: Async[Result]) -> Result:
    """Runs a coroutine whose Caller is blocking."""
    try:
        coroutine.send(None)
    except StopIteration as end:
        return cast(Result, end.value)
    raise AssertionError("a blocking call has suspended")
