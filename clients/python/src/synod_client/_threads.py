"""Finds the functions of `asyncio.to_thread` that still run. A cancellation ends the `await`, but not its thread.

Python has no call for this question, so this module reads the private work items of ThreadPoolExecutor from the stacks
of all threads. The context alone would not do: tracebacks and timers keep it after the function has returned.
"""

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
            if isinstance(future := getattr(item, "future", None), Future) and claim in (blocks := _blocks(function)):
                yield future, blocks


def _blocks(function: object) -> tuple[Claim, ...]:
    """`to_thread` submits `partial(context.run, ...)`. Libraries for tracing wrap that in a closure."""
    functions = [function]
    for cell in getattr(function, "__closure__", None) or ():
        with suppress(ValueError):  # the cell is empty
            functions.append(cell.cell_contents)
    for each in functions:
        method = each.func if isinstance(each, partial) else each
        if isinstance(method, BuiltinMethodType) and isinstance(context := method.__self__, Context):
            return context.get(entered, ())
    return ()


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
