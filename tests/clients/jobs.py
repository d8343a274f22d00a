"""Real programs with a job that must run once for each tick, while a holder and the leader of the members die."""

import asyncio
import itertools
import os
import signal
import time
from contextlib import suppress

from cluster import require, start, until

# A takeover costs one tick. This leaves time for a slow machine, and for a second instance that is still starting.
GAP_TICKS_MAX = 30


async def run(cluster, together, program, logs, ticks_between):
    """Returns a sentence with the figures of the run."""
    file = logs / f"{program.name}.ticks"
    file.touch()
    instances = [
        start(
            [program],
            logs / f"{program.name}.log",
            env={**cluster.environment(sidecar, program.name), "TICKS_FILE": str(file)},
            start_new_session=True,
        )
        for sidecar in (cluster.home, cluster.agent)
    ]

    def runs():
        """The tick, the process and the token of each run."""
        return [tuple(map(int, line.split())) for line in file.read_text().split("\n")[:-1]]

    async def ticks_in_a_row(when):
        since = time.time()

        async def ticked():
            ticks = sorted({tick for tick, _, _ in runs() if tick > since})[-ticks_between:]
            return len(ticks) == ticks_between and ticks[-1] - ticks[0] == ticks_between - 1

        await until(f"{ticks_between} ticks in a row {when}", ticked)

    try:
        await ticks_in_a_row("at the start")
        await together(lambda: None)
        # Half a tick and the grace period later, a scheduler that is late cannot take this tick for its own.
        await asyncio.sleep((0.5 - time.time()) % 1)
        os.kill(runs()[-1][1], signal.SIGKILL)
        await ticks_in_a_row("after the holder was killed")
        await together(lambda: cluster.kill(cluster.leader))
        await ticks_in_a_row("after the leader was killed")
    finally:
        for instance in instances:
            with suppress(ProcessLookupError):
                os.killpg(instance.pid, signal.SIGKILL)
            instance.wait()
    ticks, _, tokens = zip(*sorted(runs()), strict=True)
    require(len(set(ticks)) == len(ticks), f"a tick ran twice; see {file}")
    require(all(a <= b for a, b in itertools.pairwise(tokens)), f"a token decreased; see {file}")
    gap = max(b - a - 1 for a, b in itertools.pairwise(ticks))
    require(gap <= GAP_TICKS_MAX, f"{gap} ticks in a row were left out; see {file}")
    return f"{len(ticks)} ticks ran, {ticks[-1] - ticks[0] + 1 - len(ticks)} were left out"
