"""Finds the functions of executors that still run. A cancellation ends the `await`, but not its thread.

Python has no call for this question, so this module reads the private work items of ThreadPoolExecutor from the stacks
of all threads. The context alone would not do: tracebacks and timers keep it after the function has returned.
"""

import asyncio
import inspect
import sys
import threading
from collections.abc import Iterator
from concurrent.futures import Future
from contextlib import suppress
from contextvars import Context
from functools import partial
from types import BuiltinMethodType, FrameType

from ._claim import Claim, entered

_SUSPENDS = inspect.CO_GENERATOR | inspect.CO_COROUTINE | inspect.CO_ASYNC_GENERATOR
_ATTEMPTS_MAX = 100


def threads_of(claim: Claim) -> Iterator[tuple[Future[object], tuple[Claim, ...]]]:
    """The future of each function that runs in a context of this block, with all the blocks around that function."""
    for frame in _all_frames():
        if frame.f_code.co_name == "run" and frame.f_globals.get("__name__") == "concurrent.futures.thread":
            item = frame.f_locals.get("self")
            function = getattr(item, "task", [None])[0]
            if isinstance(future := getattr(item, "future", None), Future):
                blocks = _blocks(function) or _awaiting_blocks(future)
                if claim in blocks:
                    yield future, blocks


def _blocks(function: object) -> tuple[Claim, ...]:
    """`to_thread` submits `partial(context.run, ...)`. Libraries for tracing wrap that in a closure."""
    for each in (function, *_enclosed(function)):
        method = each.func if isinstance(each, partial) else each
        if isinstance(method, BuiltinMethodType) and isinstance(context := method.__self__, Context):
            return context.get(entered, ())
    return ()


def _awaiting_blocks(future: Future[object]) -> tuple[Claim, ...]:
    """A plain `run_in_executor` leaves its context only in the callbacks of its own future, until that is cancelled."""
    for callback in list(getattr(future, "_done_callbacks", ())):
        for awaited in filter(asyncio.isfuture, _enclosed(callback)):
            for _, context in list(getattr(awaited, "_callbacks", None) or ()):
                if blocks := context.get(entered, ()):
                    return tuple(blocks)
    return ()


def _enclosed(function: object) -> Iterator[object]:
    for cell in getattr(function, "__closure__", None) or ():
        with suppress(ValueError):  # the cell is empty
            yield cell.cell_contents


def _all_frames() -> Iterator[FrameType]:
    """Leaves out this thread, on which the block itself may run as such a function."""
    for thread, top in sys._current_frames().items():
        if thread == threading.get_ident():
            continue
        frame: FrameType | None = top
        for _ in range(_ATTEMPTS_MAX):
            while frame and (caller := frame.f_back):
                yield frame
                frame = caller
            if not frame or not frame.f_code.co_flags & _SUSPENDS:
                break
            frame = sys._current_frames().get(thread)  # a generator loses its caller when it yields
