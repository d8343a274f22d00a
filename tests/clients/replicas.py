"""Runs the cases of replica-cases.txt with one driver."""

import itertools
from collections.abc import Iterator
from pathlib import Path

from cluster import Cluster, require, until
from driver import Command, Driver

NAMESPACE, TTL_MS = "replicas", 10_000
_numbers = itertools.count(1)


def cases(file: str = "replica-cases.txt") -> Iterator[tuple[str, list[list[str]]]]:
    """Yields the title and the steps of each case."""
    text = Path(__file__).with_name(file).read_text()
    for block in text.split("\n\n")[1:]:
        title, *steps = block.strip().splitlines()
        yield title, [step.split() for step in steps]


class Case:
    """One case, with a group of its own. Each step is a method."""

    _client: Command
    _replica: Command
    _rival: Command

    def __init__(self, cluster: Cluster, driver: Driver) -> None:
        self._cluster, self._driver = cluster, driver
        self._name = f"case-{next(_numbers)}"
        self._clients: list[Command] = []

    async def run(self, steps: list[list[str]]) -> None:
        try:
            for verb, *words in steps:
                await getattr(self, f"_do_{verb}")(*words)
        finally:
            for client in self._clients:
                await self._driver.finish(client, "close", "done")

    async def _join(self, settings: dict[str, str]) -> tuple[Command, Command]:
        agent = self._cluster.agent
        client = self._driver.send("connect", agent.grpc, agent.http, NAMESPACE, TTL_MS, self._cluster.token_file)
        await client.wait("done")
        self._clients.append(client)
        words = {"finish": "0", "return": "0", "cleanup": "100", "first": "works"} | settings
        return client, self._driver.send("group", client.id, self._name, 1, *words.values())

    async def _group(self) -> dict:
        return (await self._cluster.call("GroupService/GetGroup", namespace=NAMESPACE, name=self._name))["group"]

    async def _await_replicas(self, count: int) -> None:
        async def are_listed() -> bool:
            return len((await self._group())["replicas"]) == count

        await until(f"{count} replicas of {self._name}", are_listed)

    async def _do_join(self, *settings: str) -> None:
        self._client, self._replica = await self._join(dict(each.split("=") for each in settings))

    async def _do_other(self) -> None:
        _, self._rival = await self._join({})
        await self._await_replicas(2)

    async def _do_close(self) -> None:
        self._clients.remove(self._client)
        await self._driver.finish(self._client, "close", "done")

    async def _do_break(self) -> None:
        lock = f"_synod-group/{self._name}/shard-1-0"
        await self._cluster.call("LockService/BreakLock", namespace=NAMESPACE, name=lock, reason="a test")

    async def _do_starts(self, count: str) -> None:
        await self._replica.wait("granted", where=lambda _: len(self._replica.seen("granted")) >= int(count))
        tokens = [event["token"] for event in self._replica.seen("granted")]
        require(tokens == sorted(set(tokens)), f"{self._replica} has started with the tokens {tokens}")

    async def _ends(self, expected: str) -> None:
        event = await self._replica.wait("moved", "lost")
        require(event["event"] == expected, f"{self._replica} has ended with {event} instead of {expected}")

    async def _do_moved(self) -> None:
        await self._ends("moved")

    async def _do_lost(self) -> None:
        await self._ends("lost")

    async def _do_shown(self, state: str) -> None:
        async def has_state() -> bool:
            states = [each["state"] for each in (await self._group())["exceptions"]] or ["SHARD_STATE_RUNNING"]
            return states == [f"SHARD_STATE_{state}"]

        await until(f"the shard of {self._name} to be {state}", has_state)

    async def _do_inherited(self) -> None:
        start, end = await self._rival.wait("granted"), self._replica.seen("moved")[0]
        require(start["micros"] > end["micros"], f"{self._rival} has started before {self._replica} had ended")

    async def _do_gone(self) -> None:
        await self._await_replicas(0)

    async def _do_refused(self, reason: str) -> None:
        failure = await self._replica.wait("failed", "granted")
        require(failure.get("reason") == reason, f"{self._replica} got {failure} instead of {reason}")
