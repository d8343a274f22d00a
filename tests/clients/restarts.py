"""Real programs whose work under one lock must never overlap, while the instance that works is restarted."""

import asyncio
import itertools
import os
import re
import signal
from collections import Counter
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple

from cluster import Cluster, Sidecar, require, start, until

RESTARTS, KILL_EACH = 20, 5
# SIGKILL can end a write between two pages of the file. The next step then follows the remains in the same line.
STEP = re.compile(r"((?:agent|member-\d)/\d+) (\d+) (\d+) (\w+)$")


class Step(NamedTuple):
    instance: str
    pid: int
    token: int
    word: str


class Instance:
    """One start of a program, with the processes that it forks."""

    def __init__(self, cluster: Cluster, sidecar: Sidecar, program: Path, file: Path, number: int) -> None:
        self.sidecar, self.name = sidecar, f"{sidecar.name}/{number}"
        environment = {**cluster.environment(sidecar, program.name), "STEPS_FILE": str(file), "INSTANCE": self.name}
        self._log = file.with_suffix(".log")
        self._process = start([program], self._log, env=environment, start_new_session=True)

    def require_running(self) -> None:
        require(self._process.poll() is None, f"the instance {self.name} has ended; see {self._log}")

    async def stop(self) -> None:
        async def ended() -> bool:
            return self._process.poll() is not None

        self._process.terminate()
        await until(f"the instance {self.name} to end after SIGTERM; see {self._log}", ended)

    def kill(self) -> None:
        with suppress(ProcessLookupError):
            os.killpg(self._process.pid, signal.SIGKILL)
        self._process.wait()


async def run(cluster: Cluster, program: Path, logs: Path) -> str:
    """Returns a sentence with the figures of the run."""
    file = logs / f"{program.name}.steps"
    file.touch()
    running = [Instance(cluster, sidecar, program, file, 0) for sidecar in (cluster.home, cluster.agent)]

    async def wait_for(word: str, instances: list[Instance], since: int = 0) -> Instance:
        async def written() -> Instance | None:
            for each in running:
                each.require_running()
            names = {step.instance for step in _read(file, since) if step.word == word}
            return next((each for each in instances if each.name in names), None)

        return await until(f"the line '{word}' in {file}", written)

    async def next_to_work() -> Instance:
        for each in running:
            await wait_for("ready", [each])
        return await wait_for("begin", running, since=len(_read(file)))

    try:
        for number in range(1, RESTARTS + 1):
            working = await next_to_work()
            if number % KILL_EACH:
                await working.stop()
            working.kill()  # as in a container, all processes end with the first one
            running[running.index(working)] = Instance(cluster, working.sidecar, program, file, number)
            _check(file)
            if number % KILL_EACH == 0:
                print(f"            {program.name}: {number} of {RESTARTS} restarts", flush=True)
        await next_to_work()
        await asyncio.gather(*(each.stop() for each in running))
        await until("all locks and elections to be free", lambda: cluster.is_free(program.name))
    finally:
        for each in running:
            each.kill()
    _check(file)
    words = Counter(step.word for step in _read(file))
    return f"{words['begin']} runs began, {words['end']} ended"


def _read(file: Path, since: int = 0) -> list[Step]:
    steps = []
    for line in file.read_text().split("\n")[since:-1]:
        found = STEP.search(line)
        require(found, f"the line '{line}' in {file} is not a step")
        steps.append(Step(found[1], int(found[2]), int(found[3]), found[4]))
    return steps


def _check(file: Path) -> None:
    """All processes append to the file, so its order is the order in time."""
    for earlier, later in itertools.pairwise(step for step in _read(file) if step.word != "ready"):
        same_run = (later.pid, later.token) == (earlier.pid, earlier.token) and later.word != "begin"
        require(same_run or later.token > earlier.token, f"two runs overlap: {later} follows {earlier} in {file}")
