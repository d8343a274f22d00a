"""The program for tests/clients/mistakes.txt. The runner replaces row 0 with those of the table."""

import asyncio
import inspect
import os  # noqa: F401
from collections.abc import Callable
from contextlib import aclosing, closing

from synod_client import Client, Condition, Hold, Operation, Shard, SynodError  # noqa: F401

synod = Client(ttl=60)
hold = synod.lock("lock").acquire()
candidate = synod.candidate("election")
candidate.wait_until_elected()
registration = synod.register("registered", "")
rooms = synod.group("rooms", shards=1)
rooms.each(lambda shard: shard.lost.wait())


def revision(key: str) -> int:
    return synod.get(key).revision


async def awaited(result: object) -> object:
    if inspect.isawaitable(result):
        return await result
    async with aclosing(result):
        return await anext(result)


def finish(result: object) -> None:
    """Uses the result of a call, because some calls check their arguments only then."""
    if inspect.isawaitable(result) or inspect.isasyncgen(result):
        result = asyncio.run(awaited(result))
    if inspect.isgenerator(result):
        with closing(result):
            next(result)
    elif isinstance(result, Hold) and not isinstance(result, Shard):
        with result:
            pass
    elif hasattr(result, "close"):
        result.close()


def row(number: int, call: Callable[[str], object]) -> None:
    try:
        finish(call(f"row-{number:04}"))
        outcome = "silent"
    except (SynodError, TypeError) as error:
        outcome = f"error {error!r}"
    except Exception as error:
        outcome = f"crash {error!r}"
    print("row", number, outcome, flush=True)


row(0, lambda key: synod.get(key))
