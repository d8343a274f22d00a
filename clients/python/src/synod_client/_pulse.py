"""Notices that an event loop no longer runs its callbacks, as during a synchronous call in a task."""

import asyncio
from contextlib import suppress

from ._waiting import now

_BLOCKED_SECONDS = 3


class Pulse:
    """Another thread asks it regularly."""

    def __init__(self, loop: asyncio.AbstractEventLoop) -> None:
        self._loop = loop
        self._asked: float | None = None

    def is_blocked(self) -> bool:
        if (asked := self._asked) is not None:
            return now() - asked > _BLOCKED_SECONDS
        self._asked = now()
        with suppress(RuntimeError):  # a loop that is closed never answers
            self._loop.call_soon_threadsafe(self._answer)
        return False

    def _answer(self) -> None:
        self._asked = None
