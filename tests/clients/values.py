"""Runs value-cases.txt against a driver, and the cases for values that need a broken connection."""

import asyncio
import itertools
import re
import time
import urllib.error
from base64 import b64encode
from collections.abc import Awaitable, Callable
from contextlib import suppress
from functools import partial
from pathlib import Path

from cluster import Cluster, Failure, Proxy, Sidecar, require, until
from contest import LONG_TTL
from driver import Command, Driver

FIRST = "the-first-change"
PARTITION_SECONDS = 4
# A silence counts as an outage from 2 s on. Together they last longer than the longest wait of a cache.
SILENCE_SECONDS, SILENCES_MAX = 2.5, 8
WRITES_IN_A_WAIT_MAX = 5
LASTING = ("locks ", "bind ", "update ", "register ", "cache ", "candidate ")
_namespaces = itertools.count(1)


def outcome(event: dict) -> str:
    """Returns an event of a driver as the table shows it."""
    if event["event"] == "failed":
        return f"! {event['reason']}"
    if event["event"] == "granted":
        return " ".join(("granted", *(f"{name}={token}" for name, token in sorted(event.get("tokens", {}).items()))))
    return event.get("text", "")


async def answer(command: Command, *kinds: str) -> dict:
    return await command.wait("done", "failed", *kinds)


class Case:
    """One client in a new namespace. `verb` is the command of its driver for single calls."""

    def __init__(self, cluster: Cluster, driver: Driver, verb: str, sidecar: Sidecar):
        self._cluster, self._driver, self._verb, self._sidecar = cluster, driver, verb, sidecar
        self._namespace = f"values-{next(_namespaces)}"
        self._variables: dict[str, str] = {}
        self._commands: dict[str, Command] = {}
        self._proxy = Proxy(sidecar)
        self._client: Command
        self._rival = ""

    async def run(self, steps: Callable[[Case], Awaitable[None]]) -> None:
        await self._connect(self._sidecar)
        try:
            await steps(self)
        finally:
            for command in self._commands.values():
                if command.line.startswith(LASTING):
                    command.tell("end")
                    await answer(command)
            await self._driver.finish(self._client, "force-close", "done")  # a case need not release its locks
            self._proxy.cut()
        await until("all locks to be free", lambda: self._cluster.is_free(self._namespace))

    async def follow(self, lines: list[str]) -> None:
        for line in lines:
            command, _, expected = line.replace("{own}", self._namespace).partition(" => ")
            if command.startswith("until "):
                await until(line, partial(self._has, command.removeprefix("until "), expected))
            else:
                actual = await self._step(*command.split())
                require(not expected or self._matches(expected, actual), f"`{line}` got `{actual}`; {self._variables}")

    async def lost_answer(self) -> None:
        """an update whose answer is lost is applied once"""
        await self._use_proxy()
        await self.follow(["start $slow update n => granted"])
        update = self._commands["$slow"]
        self._proxy.answers.clear()
        update.tell("end")
        await until("the write", lambda: self._stored("n"))
        self._proxy.cut()
        await self._proxy.open()
        end = await answer(update)
        require(end.get("text") == "1" or end.get("maybe"), f"{update} hides that it was applied: {end}")
        await self.follow(["until get n 0 => 1@$a"])

    async def broken_watch(self) -> None:
        """a watch of changes misses and repeats nothing after a broken connection"""
        await self._use_proxy()
        await self.follow([f"put k1 {FIRST} - => $a"])
        watch = self._send(self._verb, "changes", "k", "$a", "4")
        await until("the first change to pass the proxy", self._has_passed)
        for key in ("k2", "k3", "k4"):
            self._proxy.cut()
            await self._call("ValueService/PutValue", key=key)
            await self._proxy.open()
        keys = re.findall(r"(k\d)=", outcome(await answer(watch)))
        require(keys == ["k1", "k2", "k3", "k4"], f"{watch} got {watch.events}")

    async def lost_transfer(self) -> None:
        """a transfer whose answer is lost is applied once, or says that it may be"""
        await self._use_proxy()
        self._proxy.silence_after(b"the-receiver", 2)  # its read, and then the commit
        transfer = self._send(self._verb, "transfer", "-", "a", "the-receiver", "1")
        await until("the write", lambda: self._stored("a"))
        self._proxy.cut()
        await self._proxy.open()
        end = await answer(transfer)
        require(end.get("text") == "-1,1" or end.get("maybe"), f"{transfer} hides that it was applied: {end}")
        await self.follow(["until get the-receiver 0 => 1@$a"])

    async def slow_updates(self) -> None:
        """slow updates of one key do not keep undoing each other"""
        stored, runs = map(int, (await self._step("slow-increments", "n", "6", "1100")).split(" in "))
        require(stored == 6 and runs <= 9, f"6 updates stored {stored} results in {runs} runs")

    async def start_in_an_outage(self) -> None:
        """a cache starts with its initial values while the sidecar is down, and catches up"""
        await self.follow(["put p/stored 1 - => $a"])
        await self._driver.finish(self._client, "force-close", "done")
        await self._connect(self._proxy, "lazy")  # which refuses connections
        await self.follow(["start $cache cache p/ p/own=1 => granted", "cached $cache => [p/own=1] stale"])
        await self._proxy.open()
        await self.follow(["until reach $cache 0 p/own => none", "until cached $cache => [p/stored=1] current"])

    async def quick_wait(self) -> None:
        """a cache needs no message of its watch to reach a revision that has changed none of its keys"""
        await self.follow(["start $cache cache p/ => granted"])
        waits = 0
        for _ in range(10):
            revision = await self._step("put", "other", "1", "-")
            waiting = self._send(self._verb, "reach", "$cache", revision, "p/a")
            for _ in range(WRITES_IN_A_WAIT_MAX):
                if not waiting.events:
                    await self._step("put", "other", "1", "-")
            waits += not waiting.events
            require(outcome(await answer(waiting)) == "none", f"{waiting} got {waiting.events}")
        require(waits <= 7, f"{waits} of 10 waits took longer than {WRITES_IN_A_WAIT_MAX} writes")

    async def end_of_a_partition(self) -> None:
        """after a partition, a cache keeps the servers that register again, and drops one that does not"""
        await self._use_proxy()
        await self.follow(["rival p/a", "start $cache cache p/ => granted"])
        await self._lose_rival_in_a_partition()
        healed = time.monotonic()
        await self.follow(["rival p/a", "put p/b 1 - => $b", "until cached $cache => [p/a=rival,p/b=1] current"])
        if time.monotonic() - healed < PARTITION_SECONDS / 2:  # a server that is too slow may be dropped
            views = [event["values"] for event in self._commands["$cache"].seen("view")]
            require(all("p/a" in view for view in views), f"the cache lost its server: {views}")
        await self._lose_rival_in_a_partition()
        await self.follow(["until cached $cache => [p/b=1] current"])

    async def repeated_silences(self) -> None:
        """further silences, as in a busy process, do not extend the wait of a cache for a server"""
        await self._use_proxy()
        await self.follow(["rival p/a", "start $cache cache p/ => granted"])
        await self._lose_rival_in_a_partition()
        for _ in range(SILENCES_MAX):
            await self._step("put", "other", "1", "-")  # its answer shows that messages pass again
            if "p/a" not in await self._step("cached", "$cache"):
                return
            self._proxy.answers.clear()
            await asyncio.sleep(SILENCE_SECONDS)
            self._proxy.flow()
        raise Failure(f"the cache still has its server after {SILENCES_MAX} silences")

    async def _lose_rival_in_a_partition(self) -> None:
        """The connections only hang. So the cache gets the deletion as a change, after a silence."""
        self._proxy.answers.clear()
        await self.follow(["rival-ends"])
        await asyncio.sleep(PARTITION_SECONDS)
        self._proxy.flow()

    async def _use_proxy(self) -> None:
        await self._driver.finish(self._client, "force-close", "done")
        await self._proxy.open()
        await self._connect(self._proxy)

    async def _connect(self, target: Sidecar | Proxy, *identity: str) -> None:
        words = target.grpc, target.http, self._namespace, LONG_TTL * 1000, self._cluster.token_file
        self._client = self._driver.send("connect", *words, *identity)
        await self._client.wait("done")

    async def _call(self, method: str, **request: object) -> dict:
        return await self._cluster.call(method, namespace=self._namespace, **request)

    async def _has_passed(self) -> bool:
        return FIRST.encode() in self._proxy.answered or b64encode(FIRST.encode()) in self._proxy.answered

    async def _stored(self, key: str) -> bool:
        return (await self._call("ValueService/GetValue", key=key))["found"]

    def _send(self, verb: str, *words: str) -> Command:
        filled = (re.sub(r"\$\w+", lambda name: self._variables[name[0]], word) for word in words)
        return self._driver.send(verb, self._client.id, *filled)

    async def _has(self, command: str, expected: str) -> bool:
        return self._matches(expected, await self._step(*command.split()))

    async def _step(self, verb: str, *words: str) -> str:
        match verb, words:
            case "start" | "queue", (name, *command):
                self._commands[name] = started = self._send(*command)
                self._variables[name] = started.id
                return outcome(await answer(started, "granted")) if verb == "start" else await self._awaited_lock()
            case "then", (name,):
                return outcome(await answer(self._commands[name], "granted"))
            case "release", (name,):
                await self._driver.finish(self._commands[name], "release", "released")
            case "end", (name,):
                self._commands[name].tell("end")
                return outcome(await answer(self._commands[name]))
            case "lost", (name,):
                await self._commands[name].wait("lost")
            case "break", (name,):
                await self._call("LockService/BreakLock", name=name, reason="a test")
            case "compact", ():
                revision = (await self._call("ValueService/ListValues"))["revision"]
                with suppress(urllib.error.HTTPError):  # another client has deleted more
                    await self._call("ValueService/CompactHistory", keepFromRevision=revision)
            case "rival", (key,):
                self._rival = (await self._call("SessionService/CreateSession", ttl=f"{LONG_TTL}s"))["sessionId"]
                value = b64encode(b"rival").decode()
                await self._call("ValueService/PutValue", key=key, value=value, boundSessionId=self._rival)
            case "rival-ends", ():
                await self._cluster.call("SessionService/CloseSession", sessionId=self._rival)
            case "whole", (name,):
                views = [event["values"] for event in self._commands[name].seen("view")]
                require(len(views) > 1, f"{self._commands[name]} reported no change")
                halves = [view for view in views if sum(map(int, view.values()))]
                require(not halves, f"{self._commands[name]} showed half a transaction: {halves[:3]}")
            case "close", ():
                await self._driver.finish(self._client, "close", "done")
                await self._connect(self._sidecar)
            case _:
                return outcome(await answer(self._send(self._verb, verb, *words)))
        return ""

    async def _awaited_lock(self) -> str:
        async def awaited() -> str:
            locks = (await self._call("LockService/ListLocks"))["locks"]
            return ",".join(lock["name"] for lock in locks if lock["queue"])

        return await until("a waiter", awaited)

    def _matches(self, expected: str, actual: str) -> bool:
        if expected.startswith("!"):
            return actual.startswith("! ") and actual[2:] in expected.split()
        known = dict(self._variables)
        if re.sub(r"\d+", "0", actual) != re.sub(r"\$\w+|\d+", "0", expected):
            return False
        for wanted, number in zip(re.findall(r"\$\w+|\d+", expected), re.findall(r"\d+", actual), strict=True):
            if number != (known.setdefault(wanted, number) if wanted.startswith("$") else wanted):
                return False
        self._variables = known
        return True


def rounds() -> list[list[tuple[str, Callable[[Case], Awaitable[None]]]]]:
    """Returns the name and the steps of each case. Those that delete the history of all have a round of their own."""
    faults = Case.end_of_a_partition, Case.start_in_an_outage, Case.lost_answer, Case.lost_transfer, Case.broken_watch
    usual = [(steps.__doc__, steps) for steps in (Case.repeated_silences, Case.slow_updates, Case.quick_wait, *faults)]
    compacting = []
    for block in Path(__file__).with_name("value-cases.txt").read_text().split("\ncase ")[1:]:
        name, *lines = block.strip().splitlines()
        (compacting if "compact" in lines else usual).append((name, partial(Case.follow, lines=lines)))
    return [usual, compacting]
