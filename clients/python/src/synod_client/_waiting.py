"""Clocks and waits. They share no mutex, which an exception from a signal handler or a fork could leave locked."""

import _thread
import asyncio
import threading
import time
from collections.abc import Callable
from contextlib import suppress
from functools import partial


def now() -> float:
    """Unlike time.monotonic(), this clock is not replaced by freezegun."""
    return time.clock_gettime(time.CLOCK_MONOTONIC)


def time_of_day() -> float:
    return time.clock_gettime(time.CLOCK_REALTIME)


class Changes:
    """Lets threads, greenlets and tasks wait for a change of some state. A needless notification does no harm."""

    def __init__(self) -> None:
        self.listeners: set[Callable[[], object]] = set()

    def notify(self) -> None:
        for listener in self.listeners.copy():
            with suppress(RuntimeError):  # it was notified before, or its event loop is closed
                listener()

    def wait(self, seconds_left: Callable[[], float]) -> None:
        """Returns when `seconds_left` is 0 or less. Asks it again after each change, and after that time."""
        changed = threading.Lock()
        changed.acquire()
        try:
            self.listeners.add(changed.release)
            while (seconds := seconds_left()) > 0:
                changed.acquire(timeout=min(seconds, 3600))
        finally:
            self.listeners.discard(changed.release)

    async def wait_async(self, seconds_left: Callable[[], float]) -> None:
        loop = asyncio.get_running_loop()
        changed = loop.create_future()  # asyncio.Event takes a global mutex

        def wake_task() -> None:
            if not changed.done():
                changed.set_result(None)

        listener = partial(loop.call_soon_threadsafe, wake_task)
        try:
            self.listeners.add(listener)
            while (seconds := seconds_left()) > 0:
                timer = loop.call_later(min(seconds, 3600), wake_task)
                try:
                    await changed
                finally:
                    timer.cancel()
                changed = loop.create_future()
        finally:
            self.listeners.discard(listener)


def start_thread(name: str, run: Callable[[], None]) -> None:
    """Calls Thread.start() where no signal handler runs, because an exception in it can block the new thread."""

    def start() -> None:
        try:
            threading.Thread(target=run, name=name, daemon=True).start()
        except RuntimeError:  # the process can have no further thread
            run()

    _thread.start_new_thread(start, ())
