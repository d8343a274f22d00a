"""Runs outside clients that never retry. Each prints `SENT RECEIVED ANSWER` for each request, with times in ms.

As a program: traffic.py FOLDER ADDRESS CLIENT... prints `ready` when all have answers, and stops at the end of its
input. It exits with 1 if a request has failed.
"""

import os
import subprocess
import sys
import time
from collections.abc import Callable
from pathlib import Path
from typing import NamedTuple

HERE = Path(__file__).resolve().parent
TARGET = HERE / "target"
SYNOD = Path(os.environ.get("SYNOD_HOME", HERE / "../../sidecar/image/target/synod"))
JAVA = [os.environ["SYNOD_JDK"] + "/bin/java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"]
PROGRAMS = {
    "go": [f"{TARGET}/outside"],
    "node": ["node", f"{TARGET}/outside.mjs"],
    "python": [f"{TARGET}/python/bin/python", f"{HERE}/programs/outside.py"],
    "java": [*JAVA, "-cp", f"{SYNOD}/lib/*", f"{HERE}/programs/Outside.java"],
}


class Request(NamedTuple):
    sent: int
    received: int
    answer: str


def now() -> int:
    return time.time_ns() // 1_000_000


def until(what: str, condition: Callable[[], object]) -> None:
    deadline = time.monotonic() + 180
    while not condition():
        assert time.monotonic() < deadline, f"timed out while waiting for {what}"
        time.sleep(0.2)


class Client:
    """A name is a language and a mode of its program, such as go-grpc."""

    def __init__(self, name: str, address: str, folder: Path) -> None:
        language, mode = name.split("-")
        self.name = name
        self.seen: list[Request] = []
        self.rest = ""
        log = folder / f"{name}.log"
        direct = {key: value for key, value in os.environ.items() if not key.lower().endswith("_proxy")}
        with log.open("w") as out, log.with_suffix(".err").open("w") as err:
            command = ["timeout", "20m", *PROGRAMS[language], mode, address]
            self.process = subprocess.Popen(command, stdout=out, stderr=err, cwd=folder, env=direct)
        self.output = log.open()

    def requests(self) -> list[Request]:
        *lines, self.rest = (self.rest + self.output.read()).split("\n")
        for line in lines:
            sent, received, answer = line.split(" ", 2)
            self.seen.append(Request(int(sent), int(received), answer))
        return self.seen

    def failures(self) -> list[Request]:
        return [request for request in self.requests() if not request.answer.startswith("pod ")]

    def await_answer(self, after: int) -> None:
        def is_answered() -> bool:
            assert self.process.poll() is None, f"{self.name} has ended"
            return any(it.sent > after and it.answer.startswith("pod ") for it in self.requests()[-100:])

        until(f"an answer for {self.name}", is_answered)

    def stop(self) -> None:
        self.process.terminate()
        self.process.wait()

    def __str__(self) -> str:
        failures = self.failures()
        return f"{self.name}: {len(failures)} of {len(self.seen)} failed" + "".join(f"; {it}" for it in failures[:2])


def main(folder: str, address: str, *names: str) -> int:
    clients = [Client(name, address, Path(folder)) for name in names]
    try:
        for client in clients:
            client.await_answer(0)
        print("ready", flush=True)
        sys.stdin.read()
        for client in clients:
            client.await_answer(now())
    finally:
        for client in clients:
            client.stop()
            print(client)
    return any(client.failures() for client in clients)


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
