"""All clients stay registered, and keep their caches, while the whole cluster is away for longer than their TTL."""

import asyncio

from cluster import Cluster, Sidecar, require, until
from driver import Command, Driver
from values import answer

TTL_SECONDS = 10  # the default
OUTAGE_SECONDS = 1.5 * TTL_SECONDS
PREFIX = "servers/"


class Server:
    """A client that registers itself, and has a cache of all servers."""

    def __init__(self, driver: Driver, sidecar: Sidecar, namespace: str, token_file: object):
        self.key = f"{PREFIX}{driver.language}-{sidecar.name}"
        self._driver = driver
        self._client = driver.send("connect", sidecar.grpc, sidecar.http, namespace, TTL_SECONDS * 1000, token_file)
        self._registration: Command
        self.cache: Command

    async def register(self) -> None:
        await self._client.wait("done")
        self._registration = self._driver.send("register", self._client.id, self.key, "up")
        await self._registration.wait("granted")

    async def follow(self) -> None:
        self.cache = self._driver.send("cache", self._client.id, PREFIX)
        await self.cache.wait("granted")

    async def state(self) -> tuple[bool, bool]:
        """Whether it is registered, and whether its cache is current."""
        registered = await answer(self._driver.send("value", self._client.id, "registered", self._registration.id))
        cached = await answer(self._driver.send("value", self._client.id, "cached", self.cache.id))
        return registered["text"] == "true", cached["text"].endswith("current")

    async def close(self) -> None:
        for command in (self._registration, self.cache):
            await self._driver.finish(command, "end", "done")
        await self._driver.finish(self._client, "close", "done")


async def run(cluster: Cluster, drivers: list[Driver], kills: bool) -> None:
    namespace = f"outage-{kills}".lower()
    servers = [
        Server(driver, sidecar, namespace, cluster.token_file)
        for driver in drivers
        for sidecar in cluster.places.values()
    ]

    async def stored(field: str) -> dict[str, str]:
        values = (await cluster.call("ValueService/ListValues", namespace=namespace))["values"]
        return {each["key"]: each[field] for each in values}

    async def all_are(state: bool) -> bool:
        return all([await server.state() == (state, state) for server in servers])

    async def previous_sessions_have_ended() -> bool:
        sessions = (await cluster.call("SessionService/ListSessions", pageSize=1000))["sessions"]
        unused = previous - set((await stored("boundSessionId")).values())
        return unused.isdisjoint(each["sessionId"] for each in sessions)

    await asyncio.gather(*(server.register() for server in servers))
    await asyncio.gather(*(server.follow() for server in servers))
    created, previous = await stored("createRevision"), set((await stored("boundSessionId")).values())
    require(created.keys() == {server.key for server in servers}, f"only these are registered: {created}")

    cluster.pause(*cluster.members)
    try:
        noticed = until("all clients to report the outage", lambda: all_are(False))
        await asyncio.gather(noticed, asyncio.sleep(OUTAGE_SECONDS))
        if kills:
            cluster.kill(*cluster.members)
    finally:
        await cluster.heal()
    await until("all clients to be registered and current", lambda: all_are(True))
    await until("the previous sessions to end", previous_sessions_have_ended)

    now = await stored("createRevision")
    require(now == created, f"keys were deleted meanwhile; they were created at {created}, and now at {now}")
    for server in servers:
        lacking = [event for event in server.cache.seen("view") if event["values"].keys() != created.keys()]
        require(not lacking, f"{server.cache} missed a server: {lacking[:1]}")
    await asyncio.gather(*(server.close() for server in servers))
    require(not await stored("key"), "a key remained after its registration was closed")
