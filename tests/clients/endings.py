"""Runs the pairs of an ending and a kind of work in endings.txt."""

import asyncio
import itertools
import os
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from subprocess import DEVNULL

from cluster import LISTENERS, Cluster, Sidecar, require, until
from contest import Round
from driver import Command, Driver

TTL = 10
RESTART_TTL = 20  # on a busy machine, an agent needs most of the default TTL to start
NAMESPACE = "endings"
HTTP_PORT = 7720
# Their faults would reach the clients of other cases.
AGENTS = {
    ending: Sidecar(f"agent-{ending}", *(f"127.0.0.1:{port + i}" for i in range(len(LISTENERS))))
    for ending, port in (("reset", 7700), ("restart", 7710))
}
CALLS = ("block", "job")
_numbers = itertools.count(1)


@dataclass(frozen=True)
class Pair:
    ending: str
    kind: str
    frees: bool
    title: str


def pairs() -> Iterator[Pair]:
    for line in Path(__file__).with_name("endings.txt").read_text().splitlines():
        if line[:1].isalpha():
            words, text = line.split(" : ")
            ending, *kinds = words.split()
            frees = "frees" in kinds
            for kind in kinds[: -1 if frees else None]:
                yield Pair(ending, kind, frees, f"{kind} {'loses' if frees else 'keeps'} its lock when {text}")


class Server:
    """An application whose first run of each job ignores a disconnect, and lasts until it is released."""

    def __init__(self) -> None:
        self.started: dict[str, asyncio.Event] = {}
        self.released: dict[str, asyncio.Event] = {}

    async def handle(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        if words := (await reader.readline()).decode().split():  # the check only connects
            name = words[1].removeprefix("/")
            self.started[name].set()
            await self.released[name].wait()
            writer.write(b"HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n")
            await reader.read()
        writer.close()


class Case:
    def __init__(self, cluster: Cluster, round_: Round, pair: Pair) -> None:
        self.pair, self.name = pair, f"work{next(_numbers)}"
        self._cluster, self._round = cluster, round_
        self._ttl = RESTART_TTL if pair.ending == "restart" else TTL
        round_.join(self)

    async def run(self) -> None:
        try:
            try:
                await self._start()
                token = await until("the grant", self._token)
                await self._round.together(self._break_connections)
            finally:
                await self._round.leave(self)
            await self._end()
            if self.pair.frees:
                await self._await_free(token)
                return
            is_signalled = await self._await_signal()
            await asyncio.sleep(3 * self._ttl)  # the length of the work
            require(await self._token() == token, "the lock was freed while its work ran")
            if is_signalled:
                await until("the report of stuck work", lambda: self._is_stuck(token))
        finally:
            await self._release()
        await self._await_free(token)

    async def _start(self) -> None:
        raise NotImplementedError

    async def _await_signal(self) -> bool:
        """Returns False at once if this work gets no signal."""
        raise NotImplementedError

    async def _release(self) -> None:
        raise NotImplementedError

    async def _end(self) -> None:
        actions = {"stop": "JOB_ACTION_STOP", "force-stop": "JOB_ACTION_FORCE_STOP"}
        if self.pair.ending in actions:
            await self._call("JobService/ControlJob", name=self.name, action=actions[self.pair.ending])

    async def _break_connections(self) -> None:
        """All cases have their locks. This is the ending of those that use an agent of their own."""
        self._cluster.kill(AGENTS["restart"])
        for address in AGENTS["reset"].grpc, AGENTS["reset"].http:
            reset = await asyncio.create_subprocess_exec("ss", "--kill", "--tcp", "dst", address, stdout=DEVNULL)
            require(await reset.wait() == 0, "ss cannot reset connections")
        await self._cluster.heal()

    async def _token(self) -> str | None:
        if self.pair.kind in ("leadership", "candidate"):
            holders = [(await self._call("ElectionService/GetLeader", name=self.name)).get("leader")]
        else:
            name = f"_synod-group/{self.name}/shard-1-0" if self.pair.kind == "shard" else self.name
            holders = (await self._call("LockService/GetLock", name=name))["lock"]["holders"]
        return next((holder["fencingToken"] for holder in holders if holder), None)

    async def _is_stuck(self, token: str) -> bool:
        reports = (await self._call("OverviewService/ListStuckWork"))["stuckWork"]
        return any(report["fencingToken"] == token for report in reports)

    async def _await_free(self, token: str) -> None:
        async def is_free() -> bool:
            return await self._token() != token

        await until("the lock to be free", is_free)

    async def _call(self, method: str, **request: object) -> dict:
        return await self._cluster.call(method, namespace=NAMESPACE, **request)


class HttpCase(Case):
    def __init__(self, cluster: Cluster, round_: Round, pair: Pair, server: Server) -> None:
        super().__init__(cluster, round_, pair)
        self._started = server.started[self.name] = asyncio.Event()
        self._released = server.released[self.name] = asyncio.Event()
        limit = " time-limit=2s" if pair.ending == "limit" else ""
        self.line = f"{self.name} schedule='@every 2s' port={HTTP_PORT} path=/{self.name}{limit}"

    async def _start(self) -> None:
        await until("the request", lambda: asyncio.to_thread(self._started.is_set))

    async def _await_signal(self) -> bool:
        return False

    async def _release(self) -> None:
        self._released.set()


class ClientCase(Case):
    def __init__(self, cluster: Cluster, round_: Round, pair: Pair, driver: Driver, sidecar: Sidecar) -> None:
        super().__init__(cluster, round_, pair)
        self._driver, self._sidecar = driver, AGENTS.get(pair.ending, sidecar)
        self._client: Command | None = None
        self._work: Command | None = None

    async def _start(self) -> None:
        sidecar, kind, name = self._sidecar, self.pair.kind, self.name
        settings = NAMESPACE, self._ttl * 1000, self._cluster.token_file
        self._client = self._driver.send("connect", sidecar.grpc, sidecar.http, *settings)
        await self._client.wait("done")
        verb, *words = {
            "handle": ["lock", name, -1],
            "leadership": ["lead", name],
            "block": ["work", name],
            "candidate": ["serve", name],
            "set": ["locks", f"{name},{name}-other", -1, "exclusive"],
        }.get(kind, ["hang", kind, name, 2000 if self.pair.ending == "limit" else 0])
        self._work = self._driver.send(verb, self._client.id, *words)
        await self._work.wait("granted")

    async def _end(self) -> None:
        if self.pair.ending in ("close", "force-close"):
            self._client.tell(self.pair.ending)
        elif self.pair.ending == "cancel":
            self._work.tell("cancel")
        elif self.pair.ending == "half":
            await self._call("LockService/BreakLock", name=f"{self.name}-other")
        await super()._end()

    async def _await_signal(self) -> bool:
        if self._driver.language == "java" and self.pair.kind not in ("job", "shard") and self.pair.ending in AGENTS:
            return False  # the client attaches its session again, so its locks and leaderships simply continue
        if self._driver.language in ("python", "node") and self.pair.ending == "cancel" and self.pair.kind in CALLS:
            return False  # the program cancels its own call there, which the client sees only when the block ends
        await self._work.wait("signal", "lost", despite_failure=True)
        return True

    async def _release(self) -> None:
        if self._work:
            self._work.tell("end" if self.pair.kind == "set" else "release")

    async def run(self) -> None:
        try:
            await super().run()
        finally:
            if self._client and self.pair.ending not in ("close", "force-close"):
                await self._driver.finish(self._client, "force-close", "done")


async def prepare(cluster: Cluster, drivers: list[Driver]) -> tuple[dict[str, Case], asyncio.Server]:
    """Returns the cases by their titles, and the server of the HTTP jobs. Cases alternate between the places."""
    round_, server, cases = Round(), Server(), {}
    places = list(cluster.places.values())
    for row, pair in enumerate(pairs()):
        if pair.kind == "http":
            cases[pair.title] = HttpCase(cluster, round_, pair, server)
            continue
        for column, driver in enumerate(drivers):
            place = places[(row + column) % len(places)]
            cases[f"{driver.language}: {pair.title}"] = ClientCase(cluster, round_, pair, driver, place)
    jobs = ";".join(case.line for case in cases.values() if isinstance(case, HttpCase))
    listening = await asyncio.start_server(server.handle, "127.0.0.1", HTTP_PORT)
    cluster.add_agent(AGENTS["reset"], {**os.environ, "SYNOD_JOBS": jobs, "SYNOD_JOBS_NAMESPACE": NAMESPACE})
    cluster.add_agent(AGENTS["restart"], {**os.environ})
    await cluster.heal()
    return cases, listening
