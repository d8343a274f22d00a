"""Programs in all languages move amounts between accounts and count, while faults hit them and their sidecars."""

import asyncio
import random
import signal
from base64 import b64decode, b64encode
from collections import Counter
from contextlib import suppress
from http.client import HTTPException

from cluster import Cluster, Sidecar, require, until
from driver import Command, Driver
from values import answer

NAMESPACE, TTL_SECONDS, BALANCE = "bank", 4, 1000
# A writer that relies on its locks does not see a transaction without them, so each way has its own accounts.
COMPARED, LOCKED = ([f"accounts/{way}/{number}" for number in range(10)] for way in ("compared", "locked"))


class Teller:
    """One client. The runner makes its calls in a loop, and accepts any error but a wait without an end."""

    def __init__(self, driver: Driver, client: Command):
        self.driver, self.client = driver, client
        self.done: Counter[str] = Counter()
        self.counts: list[int] = []  # the acknowledged values of the counter
        self.unknown = 0

    async def work(self, step, stopping: asyncio.Event) -> None:
        while not stopping.is_set():
            if await step(self):
                self.done[step.__name__] += 1
            await asyncio.sleep(random.uniform(0, 0.05))

    async def compare(self) -> bool:
        return await self._transfer(random.sample(COMPARED, 2), None)

    async def lock(self) -> bool:
        accounts = random.sample(LOCKED, 2)
        locks = self.driver.send("locks", self.client.id, ",".join(accounts), -1, "exclusive")
        if (await answer(locks, "granted"))["event"] != "granted":
            return False
        try:
            return await self._transfer(accounts, locks)
        finally:
            locks.tell("end")
            await answer(locks)

    async def count(self) -> bool:
        event = await self._call("increment", "counter")
        if "text" in event:
            self.counts.append(int(event["text"]))
        self.unknown += event.get("maybe", False)
        return "text" in event

    async def _transfer(self, accounts: list[str], locks: Command | None) -> bool:
        amount, items = random.randint(1, 100), []
        for account, change in zip(accounts, (-amount, amount), strict=True):
            if "text" not in (event := await self._call("get", account, 0)):
                return False
            balance, revision = event["text"].split("@")
            items.append(f"then:put:{account}:{int(balance) + change}")
            if not locks:
                items.append(f"when:revision:{account}:==:{revision}")
        return (await self._call("commit", locks.id if locks else "-", *items)).get("text", "").startswith("true")

    async def _call(self, *words: object) -> dict:
        return await answer(self.driver.send("value", self.client.id, *words))


STEPS = Teller.compare, Teller.lock, Teller.count


class Bank:
    """One run. Each language has a teller at a member, and one at the agent."""

    def __init__(self, cluster: Cluster, drivers: list[Driver], rounds: int):
        self._cluster, self._drivers, self._rounds = cluster, drivers, rounds
        self._tellers: list[Teller] = []
        self._stopping = asyncio.Event()
        self._audits = 0

    async def run(self) -> str:
        """Returns a sentence with the figures of the run."""
        value = b64encode(str(BALANCE).encode()).decode()
        puts = [{"put": {"key": account, "value": value}} for account in COMPARED + LOCKED]
        await self._cluster.call("ValueService/Commit", namespace=NAMESPACE, success=puts)
        for driver in self._drivers:
            self._tellers += [await self._connect(driver, sidecar) for sidecar in self._cluster.places.values()]
        loops = (teller.work(step, self._stopping) for teller in self._tellers for step in STEPS)
        tasks = [asyncio.create_task(each) for each in (self._disturb(), self._keep_auditing(), *loops)]
        try:
            await asyncio.gather(*tasks)
        finally:
            for task in tasks:
                task.cancel()
        for teller in self._tellers:
            await teller.driver.finish(teller.client, "close", "done")
        await until("all locks to be free", lambda: self._cluster.is_free(NAMESPACE))
        counter = (await until("the accounts", self._audit))["counter"]
        counts = [count for teller in self._tellers for count in teller.counts]
        unknown = sum(teller.unknown for teller in self._tellers)
        require(len(set(counts)) == len(counts), "two acknowledged updates have stored the same count")
        is_exact = max(counts) <= counter and len(counts) <= counter <= len(counts) + unknown
        require(is_exact, f"the counter is {counter} after {len(counts)} acknowledged and {unknown} unknown updates")
        done = sum((teller.done for teller in self._tellers), Counter())
        return (
            f"{done['compare']} transfers with conditions, {done['lock']} under locks, {self._audits} audits; "
            f"the counter is {counter} after {len(counts)} acknowledged and {unknown} unknown updates"
        )

    async def _connect(self, driver: Driver, sidecar: Sidecar) -> Teller:
        words = sidecar.grpc, sidecar.http, NAMESPACE, TTL_SECONDS * 1000, self._cluster.token_file
        client = driver.send("connect", *words)
        await client.wait("done")
        return Teller(driver, client)

    async def _disturb(self) -> None:
        cluster, home = self._cluster, self._cluster.home
        await self._await_progress("at the start")
        for round_ in range(self._rounds):
            for sidecar in (cluster.leader, home if round_ % 2 else cluster.agent):
                cluster.kill(sidecar)
                await cluster.heal()
                await self._await_progress(f"after the death of {sidecar.name}")
            await self._pause(self._drivers[round_ % 2 :: 2])
            await self._await_progress("after a pause")
        self._stopping.set()

    async def _pause(self, drivers: list[Driver]) -> None:
        """Others then take their locks, and only the fences stop the transfers that they have begun."""
        paused = {teller.client.id for teller in self._tellers if teller.driver in drivers}

        async def expired() -> bool:
            sessions = (await self._cluster.call("SessionService/ListSessions", namespace=NAMESPACE))["sessions"]
            return not paused & {session["identity"] for session in sessions}

        for driver in drivers:
            driver.process.send_signal(signal.SIGSTOP)
        try:
            await until("the sessions of paused programs to expire", expired)
        finally:
            for driver in drivers:
                driver.process.send_signal(signal.SIGCONT)

    async def _await_progress(self, when: str) -> None:
        for teller, before in [(teller, teller.done.copy()) for teller in self._tellers]:

            async def has_succeeded(teller: Teller = teller, before: Counter[str] = before) -> bool:
                return len(teller.done - before) == len(STEPS)

            await until(f"each kind of work of {teller.client} to succeed {when}", has_succeeded)

    async def _keep_auditing(self) -> None:
        while not self._stopping.is_set():
            await self._audit()
            await asyncio.sleep(0.1)

    async def _audit(self) -> dict[str, int] | None:
        with suppress(OSError, HTTPException):  # the member is down, or has no leader
            listed = (await self._cluster.call("ValueService/ListValues", namespace=NAMESPACE))["values"]
            numbers = {each["key"]: int(b64decode(each["value"])) for each in listed}
            for accounts in (COMPARED, LOCKED):
                total = sum(numbers[account] for account in accounts)
                require(total == BALANCE * len(accounts), f"the sum has changed to {total}: {numbers}")
            self._audits += 1
            return numbers
