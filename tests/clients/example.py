"""The three programs of docs/use/three-languages.md count together."""

import shutil
from pathlib import Path

from cluster import require, start, until

SOURCES = Path(__file__).parent / "../../deploy/examples/three-languages"


async def run(cluster, work, logs):
    log = logs / "three-languages.log"
    commands = (
        [work / "python/wheel/bin/python", SOURCES / "app.py"],
        ["node", shutil.copy(SOURCES / "app.mjs", work / "node")],
        [work / "go/three-languages"],
    )
    programs = [start(command, log, env=cluster.environment(cluster.agent, "example")) for command in commands]

    async def all_counted():
        require(all(program.poll() is None for program in programs), f"a program has ended: {log.read_text()}")
        return all(log.read_text().count(f"{language} counted") >= 2 for language in ("Python", "Node", "Go"))

    try:
        await until("each language to count twice", all_counted)
        lines = [line.split() for line in log.read_text().split("\n")[:-1]]
    finally:
        for program in programs:
            program.kill()
    counts = [int(words[3]) for words in sorted(lines, key=lambda words: int(words[-1]))]
    require(counts == list(range(1, len(counts) + 1)), f"the numbers in the order of their tokens are {counts}")
