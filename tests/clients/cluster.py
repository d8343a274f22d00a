"""Real members and an agent, and a proxy that a scenario can cut or delay."""

import asyncio
import json
import os
import secrets
import signal
import socket
import subprocess
import time
import urllib.error
import urllib.request
from contextlib import suppress
from dataclasses import astuple, dataclass
from pathlib import Path

PATIENCE_SECONDS = 60
LISTENERS = ("native", "peers", "admin", "probes", "http")
CLUSTER = """
apiVersion: synod.dev/v1alpha1
kind: CoordinationCluster
spec:
  voters: {replicas: 3}
  access:
    rules:
      - {clients: [application, "agent:default"], verbs: ["*"], namespace: "*"}
"""
_forwarding = set()  # asyncio would discard the task of a silent connection
# Built once, because each opener loads all certificate authorities of the system, which costs far more than a call.
_direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))


class Failure(Exception):
    """A client did not behave as it must."""


def require(condition, message):
    if not condition:
        raise Failure(message)


async def until(what, condition):
    """Returns the first true result of a coroutine function."""
    deadline = time.monotonic() + PATIENCE_SECONDS
    while True:
        try:
            if result := await condition():
                return result
        except urllib.error.HTTPError as error:
            if error.code != 503:  # on a busy machine, the members can be without a leader for a while
                raise
        require(time.monotonic() < deadline, f"waited in vain for {what}")
        await asyncio.sleep(0.05)


def micros():
    return time.monotonic_ns() // 1000


def start(command, log, **options):
    """Starts a process that ends with the namespace of tests/clients/run at the latest."""
    with open(log, "ab") as output:
        return subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=output, stderr=output, **options)


@dataclass(frozen=True)
class Sidecar:
    """A name, and an address for each of LISTENERS."""

    name: str
    grpc: str
    peers: str
    admin: str
    probes: str
    http: str


class Cluster:
    """`synodctl dev` runs the members and restarts them. The network namespace is new, so all ports are free."""

    def __init__(self, programs, work, logs, agent_port=7500):
        self.members = []
        self.agent = Sidecar("agent", *(f"127.0.0.1:{agent_port + i}" for i in range(len(LISTENERS))))
        self._programs, self._logs, self._data = programs, logs, work / "cluster"
        self.token_file = self._data / "access/application"
        (work / "cluster.yaml").write_text(CLUSTER)
        command = [programs / "synodctl", "dev", "-f", work / "cluster.yaml", "--keep-data", self._data]
        self._dev = start(command, logs / "members.log")
        self._agents = {self.agent: None}  # each with its variables
        self._running = {}  # the processes of agents
        self._stopped = []
        self.leader = self.home = self.away = None

    @property
    def places(self) -> dict[str, Sidecar]:
        return {"a member": self.home, "an agent": self.agent}

    async def heal(self):
        """Waits until all sidecars serve. `home` and `away` are then the members that do not lead."""
        self.resume()
        await until("the token of the cluster", lambda: asyncio.to_thread(self.token_file.exists))
        self.members = self.members or await until("the members to start", self._find_members)
        for agent in self._agents.keys() - self._running.keys():
            peers = ",".join(member.peers for member in self.members)
            command = [self._programs / "synod", "--form=agent", "--insecure-peers", f"--members={peers}"]
            for name, address in zip(LISTENERS, astuple(agent)[1:], strict=True):
                command.append(f"--listen-{name}={address}")
            command.append(f"--token-file={self.token_file}")
            self._running[agent] = start(command, self._logs / f"{agent.name}.log", env=self._agents[agent])
        for sidecar in (*self.members, *self._agents):
            await until(f"{sidecar.name} to serve", lambda sidecar=sidecar: self._serves(sidecar))
        self.leader = await until("a leader", self._find_leader)
        self.home, self.away = (member for member in self.members if member != self.leader)

    def close(self) -> None:
        self.resume()
        for process in (self._dev, *self._running.values()):
            process.terminate()

    def add_agent(self, agent: Sidecar, environment: dict[str, str]) -> None:
        """The next `heal` starts it."""
        self._agents[agent] = environment

    def remove_agents(self, *agents: Sidecar) -> None:
        self.resume()
        self.kill(*self._running.keys() & agents)
        for agent in agents:
            del self._agents[agent]

    def kill(self, *sidecars):
        for sidecar in sidecars:
            os.kill(self._pid(sidecar), signal.SIGKILL)
            if sidecar in self._running:
                self._running.pop(sidecar).wait()

    async def stop(self, *sidecars: Sidecar) -> None:
        """Sends SIGTERM, and returns when the processes have ended."""
        pids = [self._pid(sidecar) for sidecar in sidecars]
        for pid in pids:
            os.kill(pid, signal.SIGTERM)
        for agent in self._running.keys() & sidecars:
            await asyncio.to_thread(self._running.pop(agent).wait, PATIENCE_SECONDS)

        def ended() -> bool:
            return not any(Path(f"/proc/{pid}").exists() for pid in pids)

        await until("the sidecars to stop", lambda: asyncio.to_thread(ended))

    def pause(self, *sidecars):
        for sidecar in sidecars:
            self._stopped.append(self._pid(sidecar))
            os.kill(self._stopped[-1], signal.SIGSTOP)

    def resume(self):
        while self._stopped:
            with suppress(ProcessLookupError):  # it was killed during its pause
                os.kill(self._stopped.pop(), signal.SIGCONT)

    async def replace_token(self):
        """Returns when no sidecar accepts the previous token."""
        new = self.token_file.with_suffix(".new")
        new.write_text(secrets.token_hex(16))
        new.replace(self.token_file)
        await self.heal()

    async def allow_holds(self, allowed: bool) -> None:
        """Gives all clients the right `hold`, or takes it away. Returns when all members follow the new rules."""
        new = self._data / "access/rules.new"
        new.write_text(f"* read,write,break,administer{',hold' if allowed else ''} *\n")
        new.replace(new.with_suffix(""))

        async def followed() -> bool:
            answers = [await self.call("AccessService/WhoAmI", member) for member in self.members]
            return all(("VERB_HOLD" in json.dumps(answer)) == allowed for answer in answers)

        await until("the new rules", followed)

    def environment(self, sidecar, namespace):
        return {
            **os.environ,
            "SYNOD_ENDPOINT": sidecar.grpc,
            "SYNOD_HTTP_ENDPOINT": sidecar.http,
            "SYNOD_NAMESPACE": namespace,
            "SYNOD_TOKEN_FILE": str(self.token_file),
        }

    async def call(self, method, sidecar=None, **request):
        """Calls the native API as an administrator."""
        address = (sidecar or self.away).http
        return json.loads(await asyncio.to_thread(self._fetch, address, f"v1/{method}", json.dumps(request).encode()))

    async def is_free(self, namespace: str) -> bool:
        locks = await self.call("LockService/ListLocks", namespace=namespace)
        elections = await self.call("ElectionService/ListElections", namespace=namespace)
        return not locks["locks"] and not elections["elections"]

    def _fetch(self, address, path, body=None):
        headers = {"Authorization": f"Bearer {self.token_file.read_text().strip()}"}
        request = urllib.request.Request(f"http://{address}/{path}", body, headers)
        with _direct.open(request, timeout=PATIENCE_SECONDS) as response:
            return response.read().decode()

    async def _serves(self, sidecar):
        require(self._dev.poll() is None, f"synodctl dev has ended; see {self._logs}/members.log")
        with suppress(OSError):
            return await self.call("ValueService/GetValue", sidecar, key="ready")

    async def _find_leader(self):
        for member in self.members:
            with suppress(OSError):
                metrics = await asyncio.to_thread(self._fetch, member.probes, "metrics")
                if 'synod_member_role{role="leader"} 1' in metrics:
                    return member

    async def _find_members(self) -> list[Sidecar] | None:
        def find(name: str) -> Sidecar:
            _, words = self._process(name)
            return Sidecar(name, *(words[words.index(f"--listen-{each}") + 1] for each in LISTENERS))

        with suppress(Failure):
            return [find(f"member-{i}") for i in range(3)]

    def _pid(self, sidecar):
        return self._running[sidecar].pid if sidecar in self._running else self._process(sidecar.name)[0]

    def _process(self, member: str) -> tuple[int, list[str]]:
        for process in Path("/proc").glob("[0-9]*"):
            with suppress(OSError):
                if f"--volume\0{self._data / member}\0" in (command := (process / "cmdline").read_text()):
                    return int(process.name), command.split("\0")
        raise Failure(f"{member} does not run")


class Proxy:
    """Forwards the two ports of a sidecar. `requests` and `answers` flow only while they are set."""

    def __init__(self, sidecar):
        self.requests, self.answers = asyncio.Event(), asyncio.Event()
        self.answered = bytearray()  # the last bytes from the sidecar
        self._servers, self._writers = [], []
        self._word, self._requests_left = b"", 0
        # A second socket keeps each port reserved while the proxy refuses connections.
        self._reserved = {address: socket.socket() for address in (sidecar.grpc, sidecar.http)}
        for each in self._reserved.values():
            each.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEPORT, 1)
            each.bind(("127.0.0.1", 0))
        self.grpc, self.http = (f"127.0.0.1:{each.getsockname()[1]}" for each in self._reserved.values())

    def flow(self):
        self.requests.set()
        self.answers.set()

    async def open(self):
        self.flow()
        for target, each in self._reserved.items():

            async def forward(reader, writer, target=target):
                self._writers.append(writer)
                _forwarding.add(asyncio.current_task())
                with suppress(OSError):
                    from_sidecar, to_sidecar = await asyncio.open_connection(*target.split(":"))
                    self._writers.append(to_sidecar)
                    await asyncio.gather(
                        _copy(reader, to_sidecar, self.requests, self._requested),
                        _copy(from_sidecar, writer, self.answers, self._answered),
                    )
                writer.close()

            self._servers.append(await asyncio.start_server(forward, *each.getsockname(), reuse_port=True))

    def silence_after(self, word: bytes, count: int) -> None:
        """Holds the answers back when this number of requests with the word have passed."""
        self._word, self._requests_left = word, count

    def _requested(self, data: bytes) -> None:
        if self._requests_left and self._word in data:
            self._requests_left -= 1
            if not self._requests_left:
                self.answers.clear()

    def _answered(self, data: bytes) -> None:
        self.answered[:] = (self.answered + data)[-65536:]

    def silence(self) -> None:
        """The open connections never pass anything again, not even their end. New connections work."""
        self.requests.clear()
        self.answers.clear()
        self.requests, self.answers = asyncio.Event(), asyncio.Event()
        self.flow()

    def cut(self):
        """Closes all connections at both ends, and refuses new ones."""
        for each in (*self._servers, *self._writers):
            each.close()
        self._servers, self._writers = [], []
        self.flow()


async def _copy(reader, writer, flowing, passed):
    with suppress(OSError):
        while (data := await reader.read(65536)) and await flowing.wait() and not writer.is_closing():
            writer.write(data)
            passed(data)
            await writer.drain()
    await flowing.wait()
    writer.close()
