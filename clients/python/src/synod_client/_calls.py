"""What a client and its groups share: the session of this process, and single calls to the sidecar."""

import asyncio
from collections.abc import Callable
from contextvars import Context, ContextVar
from typing import TypeVar
from urllib.parse import quote

from ._errors import ProcessBound, closed
from ._session import Session
from ._sidecar import Message
from ._waiting import now

Result = TypeVar("Result")
# When an async call began. The wait for a thread counts towards its timeout.
_began: ContextVar[float] = ContextVar("synod_began")


def call_began() -> float:
    """The time from which the timeout of the current call is counted."""
    return _began.get(now())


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

    async def _in_thread(self, call: Callable[[], Result]) -> Result:
        await self._session().sidecar.startup.wait_async()  # a task can be cancelled here, but not in the thread
        context = Context()
        context.run(_began.set, now())
        return await asyncio.wrap_future(self._session().executor().submit(lambda: context.run(call)))

    def _path(self, route: str, name: str) -> str:
        return f"/v1/{route}/{quote(name, safe='')}?namespace={quote(self._namespace, safe='')}"
