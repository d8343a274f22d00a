"""The gRPC client of deploy/examples/locate calls three servers through a rollout, a killed agent and a partition."""

import asyncio
import itertools
import os
from collections import defaultdict
from pathlib import Path
from subprocess import Popen

from cluster import LISTENERS, PATIENCE_SECONDS, Cluster, Sidecar, require, start, until
from registry import stored

NAMESPACE = "discovery"
AGENTS = [Sidecar(f"agent-{port}", *(f"127.0.0.1:{port + i}" for i in range(len(LISTENERS)))) for port in (7710, 7720)]
KEYS = [f"room-{number}" for number in range(48)]


class Discovery:
    def __init__(self, cluster: Cluster, program: Path, logs: Path) -> None:
        self._cluster, self._program, self._logs = cluster, program, logs
        self._servers: dict[str, Popen] = {}
        self._ports = itertools.count(8101)
        self._output = logs / "discovery-client.log"

    async def run(self) -> str:
        for agent in AGENTS:
            self._cluster.add_agent(agent, dict(os.environ))
        await self._cluster.heal()
        client = None
        try:
            await asyncio.gather(*(self._add_server() for _ in range(3)))
            client = self._start(AGENTS[0], self._output, "call", *KEYS)
            for step in (self._roll_out, self._kill_agent, self._partition):
                await self._await_answers()
                await step()
            await self._await_answers()
            await _stop(client)
        finally:
            for process in filter(None, (client, *self._servers.values())):
                process.kill()
            self._cluster.remove_agents(*AGENTS)
        return self._judge()

    async def _roll_out(self) -> None:
        for address in list(self._servers):
            await self._add_server()
            await _stop(self._servers[address])
            del self._servers[address]

    async def _kill_agent(self) -> None:
        """The client uses this agent too."""
        self._cluster.kill(AGENTS[0])
        await self._cluster.heal()

    async def _partition(self) -> None:
        """The client and all servers are cut off, until the cluster has deleted all keys."""
        self._cluster.pause(*AGENTS)

        async def is_empty() -> bool:
            return not await stored(self._cluster, NAMESPACE)

        await until("the sessions of the servers to expire", is_empty)
        self._cluster.resume()

    def _start(self, agent: Sidecar, log: Path, *words: str) -> Popen:
        return start([self._program, *words], log, env=self._cluster.environment(agent, NAMESPACE))

    async def _add_server(self) -> None:
        port = next(self._ports)
        address = f"127.0.0.1:{port}"
        self._servers[address] = self._start(AGENTS[port % 2], self._logs / f"discovery-{port}.log", "serve", address)

        async def is_registered() -> bool:
            return address in (await stored(self._cluster, NAMESPACE)).values()

        await until(f"the server at {address} to register", is_registered)

    async def _await_answers(self) -> None:
        """Returns when each current server is registered, and has counted a new call."""
        earlier = len(self._answers())

        async def all_count() -> bool:
            registered = set((await stored(self._cluster, NAMESPACE)).values())
            return registered == self._servers.keys() <= {words[3] for words in self._answers()[earlier:]}

        await until("all servers to count", all_count)

    def _answers(self) -> list[list[str]]:
        lines = self._output.read_text().split("\n")[:-1]
        wrong = [line for line in lines if " failed: " in line or line.endswith("the registry has 0 servers")]
        require(not wrong, f"{len(wrong)} times: {wrong[:3]}")
        return [words for words in map(str.split, lines) if words and words[0] in KEYS]

    def _judge(self) -> str:
        counts = defaultdict(list)
        for key, count, *_, token in self._answers():
            counts[key, token].append(int(count))
        for (key, token), seen in counts.items():
            require(sorted(seen) == list(range(1, len(seen) + 1)), f"{key} has {seen} with the token {token}")
        return f"{sum(map(len, counts.values()))} calls"


async def _stop(process: Popen) -> None:
    process.terminate()
    status = await asyncio.to_thread(process.wait, 2 * PATIENCE_SECONDS)
    require(status == 0, f"{process.args} has ended with the status {status}")
