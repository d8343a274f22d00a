"""The time of each call for values in each client, at a usual size and at ten times that."""

import time
from collections.abc import AsyncIterator, Awaitable, Callable
from contextlib import asynccontextmanager

from cluster import Cluster, require
from driver import Command, Driver

NAMESPACE = "sizes"
KEY_COUNTS = 1_000, 10_000, 50_000
KEYS_IN_A_COMMIT = 125
CHANGE = "a put and its change in a cache of N keys"
CHANGE_RATIO_MAX = 1.5
ROUNDS = 3

type Work = Callable[[], Awaitable[object]]


class Timing:
    """`millis` has the time of the call, and the processor time of the client, for each row and size."""

    def __init__(self, cluster: Cluster, driver: Driver):
        self.millis: dict[tuple[str, int], tuple[float, float]] = {}
        self._driver = driver
        self._client = driver.send(
            "connect", cluster.agent.grpc, cluster.agent.http, NAMESPACE, 60_000, cluster.token_file
        )

    async def run(self) -> None:
        await self._client.wait("done")
        await self._value("repeat", 300, "put", "other", "warm-up", "-")
        for keys in KEY_COUNTS:
            async with self._cache(keys):
                await self._repeat(CHANGE, keys, 100, "put", f"{keys}/0", "v", "-")
        for keys in KEY_COUNTS[:2]:
            await self._with_keys(keys)
        for size in (1_000, 10_000):
            await self._repeat("`put` of N bytes", size, 30, "put", "k", f"*{size}", "-")
            await self._repeat("`get` of N bytes", size, 30, "get", "k", 0)
        for count in (20, 200):
            await self._time("`update`, for each of N at once", count, count, self._work("increments", "n", count))
        for count in (100, 1_000):
            await self._time(
                "`register` and `close`, for each of N keys", count, count, self._work("registrations", "r/", count)
            )
        for count in (12, 120):
            steps = [step for i in range(count) for step in (f"get:t/{i}", f"put:t/{i}:1")]
            await self._time("`transact`, for each of N keys", count, count, self._work("script", *steps))
        await self._driver.finish(self._client, "close", "done")

    async def _with_keys(self, keys: int) -> None:
        async def open_cache() -> None:
            async with self._cache(keys):
                pass

        await self._time("`cache` of N keys", keys, 1, open_cache)
        await self._repeat("`list` of N keys", keys, 1, "list", f"{keys}/", 0)
        await self._repeat("`transact` that lists N keys", keys, 1, "script", f"list:{keys}/", "put:other:1")
        async with self._cache(keys) as cache:

            async def wait_for_others() -> None:
                for _ in range(20):
                    await self._value("reach", cache.id, await self._value("put", "other", "1", "-"), f"{keys}/0")

            await self._time("a put elsewhere, and `wait_for` in a cache of N keys", keys, 20, wait_for_others)

    @asynccontextmanager
    async def _cache(self, keys: int) -> AsyncIterator[Command]:
        cache = self._driver.send("cache", self._client.id, f"{keys}/")
        await cache.wait("granted")
        yield cache
        await self._driver.finish(cache, "end", "done")

    async def _value(self, *words: object) -> str:
        return (await self._driver.send("value", self._client.id, *words).wait("done"))["text"]

    def _work(self, *words: object) -> Work:
        return lambda: self._value(*words)

    async def _repeat(self, row: str, size: int, count: int, *words: object) -> None:
        await self._time(row, size, count, self._work("repeat", count, *words))

    async def _time(self, row: str, size: int, calls: int, work: Work) -> None:
        """The best round counts, because the others include compilers, and the collection of earlier garbage."""
        clocks = time.CLOCK_MONOTONIC, (~self._driver.process.pid << 3) | 2  # as from clock_getcpuclockid
        rounds = []
        for _ in range(ROUNDS):
            began = list(map(time.clock_gettime, clocks))
            await work()
            rounds.append([1000 * (time.clock_gettime(c) - at) / calls for c, at in zip(clocks, began, strict=True)])
        self.millis[row, size] = min(each[0] for each in rounds), min(each[1] for each in rounds)


async def measure(cluster: Cluster, drivers: list[Driver]) -> dict[str, Timing]:
    """Prints a table, and returns the timing of each language."""
    for keys in KEY_COUNTS:
        for first in range(0, keys, KEYS_IN_A_COMMIT):
            puts = [
                {"put": {"key": f"{keys}/{first + i}", "value": "MDEyMzQ1Njc4OQ=="}} for i in range(KEYS_IN_A_COMMIT)
            ]
            await cluster.call("ValueService/Commit", namespace=NAMESPACE, success=puts)
    timings = {}
    for driver in drivers:
        await driver.start()
        timings[driver.language] = Timing(cluster, driver)
        await timings[driver.language].run()
    await cluster.call("ValueService/DeleteRange", namespace=NAMESPACE, range={"prefix": ""})
    print(f"| ms, and processor time of the client | N | {' | '.join(timings)} |\n|---|--:|{'--:|' * len(timings)}")
    for row, size in sorted(timings[drivers[0].language].millis):
        cells = ("{:.2f} ({:.2f})".format(*each.millis[row, size]) for each in timings.values())
        print(f"| {row} | {size:,} | {' | '.join(cells)} |")
    return timings


async def compare(timing: Timing) -> str:
    ratio = timing.millis[CHANGE, KEY_COUNTS[-1]][1] / timing.millis[CHANGE, KEY_COUNTS[0]][1]
    note = f"{ratio:.2f} times the processor time"
    require(ratio <= CHANGE_RATIO_MAX, note)
    return note
