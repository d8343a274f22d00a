"""The rules of registrations that need a second process, a pod or a crowd, in all clients."""

import asyncio
import itertools
import os
import resource
from base64 import b64decode
from contextlib import ExitStack, closing
from pathlib import Path

from cluster import LISTENERS, PATIENCE_SECONDS, Cluster, Sidecar, require, until
from contest import LONG_TTL
from driver import Command, Driver
from values import answer

AGENT = Sidecar("agent-of-a-pod", *(f"127.0.0.1:{7700 + i}" for i in range(len(LISTENERS))))
RACES = 5
CROWD = 40  # more than get a watch each
WATCHES_OF_A_CONNECTION = 256
# The other drivers do not register where their clients handle the signal, so the tests of those clients do that.
TERMINATED = ("java", "node")


class Pod:
    """An agent with the files that the downward API shows in a pod."""

    def __init__(self, cluster: Cluster, folder: Path) -> None:
        self._cluster, self._folder = cluster, folder
        folder.mkdir(exist_ok=True)
        (folder / "candidate").write_text("shared")
        self.set_ready(False)
        cluster.add_agent(AGENT, os.environ | {"SYNOD_POD_FILES": str(folder)})

    def set_ready(self, is_ready: bool) -> None:
        (self._folder / "new").write_text("" if is_ready else "true")
        (self._folder / "new").replace(self._folder / "not-ready")

    async def follow_life(self, drivers: list[Driver]) -> None:
        """a key exists while its pod is ready, and no call waits for that"""
        clients = [await connect(self._cluster, driver, "pod-life") for driver in drivers]
        servers = [await register(client, client.driver.language, "1", "ready") for client in clients]
        plain = await register(clients[0], "plain", "1")

        async def expect(data: str | None) -> None:
            wanted = {"plain": "1"} | ({driver.language: data for driver in drivers} if data else {})

            async def is_reached() -> bool:
                states = [
                    await value(client, "registered", each.id) for client, each in zip(clients, servers, strict=True)
                ]
                return await stored(self._cluster, "pod-life") == wanted and set(states) == {str(bool(data)).lower()}

            await until(f"the keys {wanted}", is_reached)

        for client, server in zip(clients, servers, strict=True):
            await value(client, "set", server.id, "2")
        require(await stored(self._cluster, "pod-life") == {"plain": "1"}, "a pod that is not ready has a key")
        for is_ready in (True, False, True):
            self.set_ready(is_ready)
            await expect("2" if is_ready else None)
        await plain.driver.finish(plain, "end", "done")
        for client, server in zip(clients, servers, strict=True):
            await self._stop(client, server)

    async def _stop(self, client: Command, server: Command) -> None:
        """The session of a dead process would delete the key too, but only after 500 ms."""
        driver = client.driver
        if driver.language in TERMINATED:
            driver.process.terminate()
            await asyncio.wait_for(driver.process.wait(), PATIENCE_SECONDS)
        else:
            await driver.finish(server, "end", "done")
            await driver.finish(client, "close", "done")
        require(driver.language not in await stored(self._cluster, "pod-life"), f"{server} has left its key")

    async def blame_limit(self, drivers: list[Driver]) -> None:
        """locate names the limit of connections, and not the quorum"""
        clients = [await connect(self._cluster, driver, "limit") for driver in drivers]
        for client in clients:
            if client.driver.language == "java":  # its session has a place already, so it meets the limit of watches
                crowd = [locate(client, f"other-{i}", 0) for i in range(WATCHES_OF_A_CONNECTION)]
                await asyncio.gather(*map(answer, crowd))
        with ExitStack() as watches:
            await self._use_all_connections(watches)
            for client in clients:

                async def is_named(client: Command = client) -> bool:
                    return (await answer(locate(client, "g", 200))).get("reason") == "CONNECTION_LIMIT"

                await until(f"{client} to name the limit", is_named)
        for client in clients:
            await client.driver.finish(client, "close", "done")

    async def _use_all_connections(self, watches: ExitStack) -> None:
        _, files_max = resource.getrlimit(resource.RLIMIT_NOFILE)
        resource.setrlimit(resource.RLIMIT_NOFILE, (files_max, files_max))
        token = self._cluster.token_file.read_text().strip()

        async def is_refused() -> bool:
            reader, writer = await asyncio.open_connection(*AGENT.http.split(":"))
            watches.enter_context(closing(writer))
            writer.write(f"GET /v1/changes/limit HTTP/1.1\r\nAuthorization: Bearer {token}\r\n\r\n".encode())
            return b" 429 " in await asyncio.wait_for(reader.readline(), PATIENCE_SECONDS)

        while not all(await asyncio.gather(*(is_refused() for _ in range(32)))):
            pass


async def last_keeps_key(cluster: Cluster, old: Driver, new: Driver) -> None:
    """the process that registers last keeps the key, although the first one keeps changing its value"""
    namespace = f"race-{old.language}"
    first, second = await connect(cluster, old, namespace), await connect(cluster, new, namespace)
    for key in map(str, range(RACES)):
        earlier = await register(first, key, "old")
        later = asyncio.create_task(register(second, key, "new"))
        for number in itertools.takewhile(lambda _, later=later: not later.done(), itertools.count()):
            await value(first, "set", earlier.id, f"old-{number}")
        await value(first, "set", earlier.id, "draining")
        require(await stored(cluster, namespace) == {key: "new"}, f"{earlier} has taken its key back")
        await new.finish(await later, "end", "done")

        async def has_returned(key: str = key) -> bool:
            return await stored(cluster, namespace) == {key: "draining"}

        await until("the first process to write its key again", has_returned)
        await old.finish(earlier, "end", "done")
    await asyncio.gather(old.finish(first, "close", "done"), new.finish(second, "close", "done"))


async def crowd_returns(cluster: Cluster, driver: Driver) -> None:
    """keys that share a watch return after they were deleted together"""
    namespace = f"crowd-{driver.language}"
    client = await connect(cluster, driver, namespace)
    crowd = await asyncio.gather(*(register(client, f"servers/{i}", "up") for i in range(CROWD)))
    deleted = await cluster.call("ValueService/DeleteRange", namespace=namespace, range={"prefix": ""})
    require(deleted["deleted"] == CROWD, f"only {deleted} keys were registered")

    async def have_returned() -> bool:
        return len(await stored(cluster, namespace)) == CROWD

    await until("all keys to return", have_returned)
    await asyncio.gather(*(driver.finish(each, "end", "done") for each in crowd))
    require(not await stored(cluster, namespace), "a key remained after its registration was closed")
    await driver.finish(client, "close", "done")


async def connect(cluster: Cluster, driver: Driver, namespace: str) -> Command:
    client = driver.send("connect", AGENT.grpc, AGENT.http, namespace, LONG_TTL * 1000, cluster.token_file)
    await client.wait("done")
    return client


async def register(client: Command, *words: str) -> Command:
    registration = client.driver.send("register", client.id, *words)
    await registration.wait("granted")
    return registration


def locate(client: Command, group: str, wait_millis: int) -> Command:
    return client.driver.send("locate", client.id, group, "key", wait_millis, "any", 1)


async def value(client: Command, *words: str) -> str:
    return (await client.driver.send("value", client.id, *words).wait("done"))["text"]


async def stored(cluster: Cluster, namespace: str) -> dict[str, str]:
    values = (await cluster.call("ValueService/ListValues", namespace=namespace))["values"]
    return {each["key"]: b64decode(each["value"]).decode() for each in values}
