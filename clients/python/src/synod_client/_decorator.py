"""Runs each call of a function in the block of a hold."""

import inspect
from collections.abc import AsyncGenerator, Callable, Generator
from concurrent.futures import Future
from functools import wraps
from typing import Any, cast

from ._hold import Hold


def decorate[Function: Callable[..., Any]](new_hold: Callable[[], Hold], function: Function) -> Function:
    if not callable(function) or isinstance(function, type | staticmethod):
        raise TypeError(f"{function!r} is not a function. Put @locked(...) directly above `def` or `async def`.")
    refuse_generator(function)

    def call(*args: object, **kwargs: object) -> object:
        with new_hold():
            return finished(function, function(*args, **kwargs))

    async def call_async(*args: object, **kwargs: object) -> object:
        async with new_hold():
            return finished(function, await function(*args, **kwargs))

    return cast(Function, wraps(function)(call_async if inspect.iscoroutinefunction(function) else call))


def refuse_generator(function: Callable[..., object]) -> None:
    if not callable(function):
        raise TypeError(f"{function!r} is not a function. Pass the function itself, and do not call it.")
    for each in (function, inspect.unwrap(function)):
        if inspect.isgeneratorfunction(each) or inspect.isasyncgenfunction(each):
            raise _unlocked(function, "generator")


def finished(function: object, result: object) -> object:
    """Returns the result of a function, unless it stands for work that has not run yet."""
    if inspect.isawaitable(result) or isinstance(result, Generator | AsyncGenerator | Future):
        if inspect.iscoroutine(result):
            result.close()
        raise _unlocked(function, type(result).__name__)
    return result


def _unlocked(function: object, kind: str) -> TypeError:
    return TypeError(f"{function!r} returns a {kind}, which would run without the lock. Use `with` around the work.")
