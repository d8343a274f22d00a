"""The runner's side of a driver: a process in one language that obeys commands (tests/clients/README.md)."""

import asyncio
import itertools
import json
from subprocess import PIPE

from cluster import PATIENCE_SECONDS, Failure, require

_ids = itertools.count(1)


class Command:
    """A command and the events that it caused."""

    def __init__(self, driver, words):
        self.driver, self.id = driver, f"c{next(_ids)}"
        self.line = " ".join(map(str, (words[0], self.id, *words[1:])))
        self.events = []
        self.changed = asyncio.Event()

    def seen(self, *kinds):
        return [event for event in self.events if event["event"] in kinds]

    async def wait(self, *kinds, where=lambda event: True, despite_failure=False):
        """Returns the first event of one of these kinds. A failure of the command ends the wait."""

        async def search():
            while not (found := [event for event in self.seen(*kinds) if where(event)]):
                failed = self.seen("failed")
                require(despite_failure or not failed, f"{self}: expected {kinds}, but got {failed}")
                require(not self.driver.ended, f"{self}: the driver has ended")
                self.changed.clear()
                await self.changed.wait()
            return found[0]

        try:
            return await asyncio.wait_for(search(), PATIENCE_SECONDS)
        except TimeoutError:
            raise Failure(f"{self}: waited in vain for {kinds}; the last events: {self.events[-2:]}") from None

    def tell(self, verb: str) -> None:
        """Sends a command that acts on this one."""
        self.driver.write(f"{verb} {self.id}")

    def __str__(self):
        return f"{self.driver.language} `{self.line}`"


class Driver:
    def __init__(self, language, program, log, environment=None):
        self.language, self._program, self._log, self._environment = language, program, log, environment
        self._commands = {}
        self.process = self._reading = None
        self.ended = True

    async def start(self):
        """Does nothing if it runs."""
        if self.ended:
            with self._log.open("ab") as log:
                self.process = await asyncio.create_subprocess_exec(
                    self._program, stdin=PIPE, stdout=PIPE, stderr=log, env=self._environment
                )
            self.ended = False
            self._reading = asyncio.create_task(self._read())

    def send(self, *words):
        command = Command(self, words)
        self._commands[command.id] = command
        self.write(command.line)
        return command

    async def finish(self, command, verb, event):
        """Sends `release` or `close` for an earlier command, and waits for the answer."""
        if not self.ended:
            earlier = command.seen(event)
            command.tell(verb)
            await command.wait(event, where=lambda each: each not in earlier, despite_failure=True)

    async def kill(self):
        """Returns when all events of the process have been read."""
        self.process.kill()
        await self._reading

    def write(self, line):
        self.process.stdin.write(f"{line}\n".encode())

    async def _read(self):
        with self._log.open("ab") as log:
            async for line in self.process.stdout:
                event = json.loads(line)
                if event["event"] not in ("held", "step"):
                    log.write(line)
                    log.flush()
                command = self._commands[event["id"]]
                command.events.append(event)
                command.changed.set()
        self.ended = True
        for command in self._commands.values():
            command.changed.set()
