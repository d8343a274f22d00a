"""Replicas in all languages share a group through two agents, while faults hit them, the agents and the members."""

import asyncio
import collections
import itertools
import os
import signal
import zlib
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path

from cluster import LISTENERS, Sidecar, micros, require, until
from driver import Command, Driver

NAMESPACE, NAME, SHARDS, REPLICAS, TTL_SECONDS = "groups", "orders", 26, 4, 4
KEYS = ("tenant-17", "a", "order:42", "Zürich", "東京", "🚲", "x" * 300)


@dataclass(frozen=True)
class Replica:
    """One client of a driver, and its command `group`."""

    driver: Driver
    agent: Sidecar
    client: Command
    group: Command

    def blocks(self) -> dict[int, int]:
        """The shard of each token whose block runs."""
        ended = {event["token"] for event in self.group.seen("moved", "lost")}
        return {event["token"]: event["shard"] for event in self.group.seen("granted") if event["token"] not in ended}

    def has_worked_since(self, moment: int) -> bool:
        return self.blocks().keys() <= {event["token"] for event in self.group.seen("step") if event["micros"] > moment}


class Store:
    """Keeps the greatest token of each shard, as a database does. No write of a block that holds may be refused."""

    def __init__(self) -> None:
        self._fences: dict[int, tuple[int, str]] = {}
        self.writes = 0

    def write(self, shard: int, token: int, writer: str) -> None:
        fence, owner = self._fences.get(shard, (0, ""))
        is_valid = token > fence or (token, writer) == (fence, owner)
        require(is_valid, f"shard {shard} had two owners: {writer} wrote with {token} after {owner} with {fence}")
        self._fences[shard] = token, writer
        self.writes += 1


class Groups:
    """One run. Each fault hits one half of the replicas and then the other, which by then has all shards."""

    def __init__(self, cluster, work: Path, logs: Path):
        self._cluster, self._logs = cluster, logs
        self._programs = sorted((work / "drivers").iterdir())
        self._agents = cluster.agent, Sidecar("agent-2", *(f"127.0.0.1:{7540 + i}" for i in range(len(LISTENERS))))
        self._drivers: list[Driver] = []
        self._all: list[Replica] = []
        self._live: list[Replica] = []

    async def run(self) -> str:
        """Returns a sentence with the figures of the run."""
        self._cluster.add_agent(self._agents[1], dict(os.environ))
        try:
            await self._cluster.heal()
            places = zip(itertools.cycle(self._programs), self._agents * (REPLICAS // 2))
            await asyncio.gather(*itertools.starmap(self._join, places))
            await self._await_even_shares("at the start")
            await self._compare_keys()
            for fault, agent in itertools.product((self._pause, self._kill_agent, self._kill), self._agents):
                await fault([replica for replica in self._live if replica.agent == agent])
                await self._await_replicas()
            self._cluster.kill(self._cluster.leader)
            await self._cluster.heal()
            await self._await_even_shares("after the faults")
            moves = await self._roll_out()
            await self._await_even_shares("after the rollout")
            await asyncio.gather(*map(self._close, list(self._live)))
            await until("all shards to be free", lambda: self._cluster.is_free(NAMESPACE))
            await self._join_without_rights()
        finally:
            await asyncio.gather(*(driver.kill() for driver in self._drivers if not driver.ended))
            self._cluster.remove_agents(self._agents[1])
            writes = self._check_writes()  # two owners matter more than what has failed afterwards
        grants = collections.Counter(each.driver.language for each in self._all for _ in each.group.seen("granted"))
        return (
            f"{writes} writes under {grants.total()} grants "
            f"({', '.join(f'{language} {count}' for language, count in sorted(grants.items()))}); "
            f"{moves} moves of {SHARDS} shards in the rollout"
        )

    async def _connect(self, driver: Driver, agent: Sidecar) -> Command:
        client = driver.send("connect", agent.grpc, agent.http, NAMESPACE, TTL_SECONDS * 1000, self._cluster.token_file)
        await client.wait("done")
        return client

    async def _join(self, program: Path, agent: Sidecar) -> None:
        log = self._logs / f"{program.name}-group-{len(self._drivers)}.log"
        # Java then opens no session for locks, whose start a fault could fail.
        driver = Driver(program.name, program, log, {**os.environ, "ONLY_JOBS": "1"})
        self._drivers.append(driver)
        await driver.start()
        client = await self._connect(driver, agent)
        replica = Replica(driver, agent, client, driver.send("group", client.id, NAME, SHARDS))
        self._all.append(replica)
        self._live.append(replica)

    async def _replace(self, replica: Replica) -> None:
        await self._join(next(each for each in self._programs if each.name == replica.driver.language), replica.agent)

    async def _close(self, replica: Replica) -> None:
        self._live.remove(replica)
        await replica.driver.finish(replica.client, "close", "done")

    # Faults.

    async def _pause(self, victims: list[Replica]) -> None:
        for replica in victims:
            replica.driver.process.send_signal(signal.SIGSTOP)
        await self._await_takeover(victims, "a pause")
        for replica in victims:
            replica.driver.process.send_signal(signal.SIGCONT)

    async def _kill_agent(self, victims: list[Replica]) -> None:
        self._cluster.kill(victims[0].agent)
        await self._await_takeover(victims, "the death of an agent")
        await self._cluster.heal()

    async def _kill(self, victims: list[Replica]) -> None:
        await asyncio.gather(*(replica.driver.kill() for replica in victims))
        await self._await_takeover(victims, "the death of replicas")
        self._live = [replica for replica in self._live if replica not in victims]
        await asyncio.gather(*map(self._replace, victims))

    async def _roll_out(self) -> int:
        """Starts each new replica before it stops an old one. Returns the number of moves."""
        began = micros()
        for old in list(self._live):
            await self._replace(old)
            await self._await_replicas()
            tokens = old.blocks().keys()
            await self._close(old)
            moved = {event["token"] for event in old.group.seen("moved")}
            require(tokens <= moved, f"{old.group} did not hold {tokens - moved} until the end of their blocks")
        await self._await_takeover([], "the rollout")
        return sum(event["micros"] > began for replica in self._all for event in replica.group.seen("granted"))

    # Checks.

    async def _listed(self) -> list[tuple[str, list[int]]]:
        for replica in self._live:
            require(not replica.group.seen("failed"), f"{replica.group} failed: {replica.group.seen('failed')}")
        answer = await self._cluster.call("GroupService/GetGroup", namespace=NAMESPACE, name=NAME)
        return sorted((each["identity"], each["shards"]) for each in answer["group"]["replicas"])

    async def _await_replicas(self) -> None:
        async def agree() -> bool:
            return await self._listed() == sorted(
                (each.client.id, sorted(each.blocks().values())) for each in self._live
            )

        await until("the group to list each replica with the shards that it runs", agree)

    async def _await_takeover(self, victims: list[Replica], fault: str) -> None:
        async def taken() -> bool:
            # The faults follow each other so quickly that the shards are blamed, and their backoff grows to minutes.
            request = {"namespace": NAMESPACE, "name": NAME}
            group = (await self._cluster.call("GroupService/GetGroup", **request))["group"]
            if any(each["crashes"] > 2 and "nextAttemptTime" in each for each in group["shardDetails"]):
                await self._cluster.call("GroupService/ControlGroup", action="GROUP_ACTION_RETRY", **request)
            return _have_all_shards(replica for replica in self._live if replica not in victims)

        await until(f"all shards to run after {fault}", taken)

    async def _await_even_shares(self, when: str) -> None:
        since = micros()

        async def even() -> bool:
            shares = [len(shards) for _, shards in await self._listed()]
            is_even = len(shares) == REPLICAS and max(shares) - min(shares) <= 1
            return is_even and _have_all_shards(self._live) and all(each.has_worked_since(since) for each in self._live)

        await until(f"even shares {when}", even)
        await self._await_replicas()

    async def _compare_keys(self) -> None:
        for replica, key in itertools.product(self._live, KEYS):
            shard = zlib.crc32(key.encode()) % SHARDS

            async def knows_owner(replica: Replica = replica, key: str = key, shard: int = shard) -> bool:
                command = replica.driver.send("route", replica.client.id, NAME, SHARDS, key.encode().hex())
                answer = await command.wait("done")
                require(answer["shard"] == shard, f"{command} gives shard {answer['shard']} instead of {shard}")
                return [answer["owner"]] == [each.client.id for each in self._live if shard in each.blocks().values()]

            await until(f"{replica.driver.language} to name the owner of {key:.20}", knows_owner)

    async def _join_without_rights(self) -> None:
        await self._cluster.allow_holds(False)
        try:
            for replica in self._all[-REPLICAS:]:
                for sidecar in (self._cluster.home, replica.agent):
                    client = await self._connect(replica.driver, sidecar)
                    group = replica.driver.send("group", client.id, NAME, SHARDS)
                    failure = await group.wait("failed", "granted")
                    require(failure.get("reason") == "PERMISSION_DENIED", f"{group} without rights got {failure}")
        finally:
            await self._cluster.allow_holds(True)

    def _check_writes(self) -> int:
        """The time of a write is from before its check, so a pause between the two does not count against a client."""
        store = Store()
        writes = [(event, each) for each in self._all for event in each.group.seen("step", "moved")]
        for event, replica in sorted(writes, key=lambda write: write[0]["micros"]):
            store.write(event["shard"], event["token"], str(replica.group))
        return store.writes


def _have_all_shards(replicas: Iterable[Replica]) -> bool:
    return sorted(shard for replica in replicas for shard in replica.blocks().values()) == list(range(SHARDS))
