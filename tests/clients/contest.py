"""One run of a scenario, and the checks that follow every run."""

import asyncio
import itertools
from collections import defaultdict

from cluster import Proxy, require, until
from driver import Command

# Longer than the runner waits, so a lock that moves on with this TTL did not wait for the end of the session.
LONG_TTL = 120
_namespaces = itertools.count(1)


class Round:
    """All contests of one scenario. They meet a fault of a shared process at the same time."""

    def __init__(self):
        self.holds = defaultdict(list)  # by namespace and name
        self.running = set()
        self._arrived = 0
        self._action = self._done = None

    def join(self, contest):
        self.running.add(contest)

    async def leave(self, contest):
        self.running.remove(contest)
        await self._act()

    async def together(self, action):
        if not self._arrived:
            self._action, self._done = action, asyncio.get_running_loop().create_future()
        self._arrived += 1
        done = self._done
        await self._act()
        return await done

    async def _act(self):
        if self._arrived and self._arrived == len(self.running):
            self._arrived, done = 0, self._done
            try:
                result = self._action()
                done.set_result(await result if asyncio.iscoroutine(result) else result)
            except Exception as error:
                done.set_exception(error)


class Contest:
    """A holder in one language at a member or an agent, and a rival in another language at another member."""

    def __init__(self, cluster, round_, holder, rival, sidecar):
        self.cluster, self.sidecar, self.language = cluster, sidecar, holder.language
        self.holder_driver, self._rival_driver, self._round = holder, rival, round_
        self.namespace = f"n{next(_namespaces)}"
        self.proxy = Proxy(sidecar)
        self.together = round_.together
        self._clients, self._holds = [], []
        round_.join(self)

    def holder_drivers(self):
        return {contest.holder_driver for contest in self._round.running}

    async def holder(self, ttl=LONG_TTL, through=None, token_file=None):
        return await self._connect(self.holder_driver, through or self.sidecar, ttl, token_file)

    async def rival(self):
        return await self._connect(self._rival_driver, self.cluster.away, LONG_TTL, None)

    def ask(self, client, name="a", wait_ms=-1):
        """Asks for a lock."""
        return self._record(name, client.driver.send("lock", client.id, name, wait_ms))

    def campaign(self, client):
        return self._record("election", client.driver.send("lead", client.id, "election"))

    async def hold(self, client, name="a"):
        hold = self.ask(client, name)
        await hold.wait("held", "unheld")
        return hold

    async def work(self, client: Command, name: str = "a", verb: str = "work") -> Command:
        """Starts a block under a lock, or with the verb `serve` a block of a candidate."""
        block = self._record(name, client.driver.send(verb, client.id, name))
        await block.wait("step", "signal")
        return block

    async def begin(self, ttl=LONG_TTL, proxied=False, block=False):
        """Returns a client, its lock, and the wait of a rival for the same lock."""
        rival = await self.rival()
        await self.release(await self.hold(rival))  # so that the start of its process does not use up a short TTL
        if proxied:
            await self.proxy.open()
        client = await self.holder(ttl, self.proxy if proxied else None)
        held = await (self.work if block else self.hold)(client)
        return client, held, await self.enqueue(rival)

    async def enqueue(self, client, name="a"):
        waiting = self.ask(client, name)

        async def arrived():
            return waiting.events or await self.queue(name)

        await until(f"{waiting} to wait", arrived)
        return waiting

    async def queue(self, name: str) -> list[object]:
        return (await self.call("LockService/GetLock", name=name))["lock"]["queue"]

    async def stand_by(self, client: Command, name: str = "standby") -> tuple[Command, Command]:
        """Returns the lock of a rival, and the wait of this client for it."""
        return await self.hold(await self.rival(), name), await self.enqueue(client, name)

    async def close(self, client: Command) -> None:
        self._clients.remove(client)
        await client.driver.finish(client, "close", "done")

    async def release(self, hold):
        if not hold.seen("released"):
            await hold.driver.finish(hold, "release", "released")

    async def call(self, method, **request):
        return await self.cluster.call(method, namespace=self.namespace, **request)

    async def run(self, scenario):
        try:
            try:
                await scenario(self)
            finally:
                await self._round.leave(self)
            await asyncio.gather(*map(self.release, self._holds))
            await until("all locks and elections to be free", lambda: self.cluster.is_free(self.namespace))
            for (namespace, _), holds in self._round.holds.items():
                if namespace == self.namespace:
                    check(holds)
        finally:
            self.proxy.flow()
            # After a failure, a client would wait for its blocks.
            await asyncio.gather(*map(self.release, self._holds), return_exceptions=True)
            await asyncio.gather(*map(self.close, self._clients))
            self.proxy.cut()

    async def _connect(self, driver, target, ttl, token_file):
        token_file = token_file or self.cluster.token_file
        client = driver.send("connect", target.grpc, target.http, self.namespace, ttl * 1000, token_file)
        await client.wait("done")
        self._clients.append(client)
        return client

    def _record(self, name, hold):
        hold.forced = False
        self._holds.append(hold)
        self._round.holds[self.namespace, name].append(hold)
        return hold


def check(holds):
    """The promise of one holder: a hold passes no check after a later token was granted, unless it was forced out."""
    granted = sorted((hold for hold in holds if hold.seen("granted")), key=lambda hold: _grant(hold)["token"])
    for earlier, later in itertools.combinations(granted, 2):
        require(_grant(earlier)["token"] < _grant(later)["token"], f"{earlier} and {later} have the same token")
        overlap = last_held(earlier) - _grant(later)["micros"]
        require(overlap < 0 or earlier.forced, f"two holders: {earlier} held {overlap} µs after the grant of {later}")
    for hold in holds:
        require(len(hold.seen("lost")) <= 1, f"{hold} was notified of its loss twice")


def last_held(hold):
    return max((event["micros"] for event in hold.seen("held", "step")), default=0)


def _grant(hold):
    return hold.seen("granted")[0]
