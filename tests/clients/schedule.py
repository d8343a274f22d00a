"""Replicas in all languages share a job, while faults hit them and their sidecars, whose clocks differ and jump."""

import asyncio
import collections
import itertools
import os
import random
import shutil
import signal
import subprocess
import time
from contextlib import asynccontextmanager, suppress
from datetime import datetime
from http.client import HTTPException
from pathlib import Path

from cluster import LISTENERS, Sidecar, require, until
from driver import Driver

NAMESPACE, PERIOD_SECONDS, TTL_SECONDS = "schedule", 2, 3
# The work of the drivers fails in the first attempt of these planned times. That of a trigger waits for its signal.
FAILING_EVERY_SECONDS = 10
PAST_TIME = "2020-01-04T03:00:02Z"
OUTCOMES = ("SUCCEEDED", "FAILED", "LOST", "MISSED", "STOPPED", "SKIPPED")


def seconds(text: str) -> int:
    return int(datetime.fromisoformat(f"{text[:19]}+00:00").timestamp())


def trigger_of(entry: dict) -> int:
    return int(entry.get("trigger", {}).get("id", 0))


def key_of(entry: dict) -> tuple[str, int, str]:
    return entry["fencingToken"], trigger_of(entry), entry["planned"]


def is_plausible(entry: dict, has_started: bool) -> bool:
    """Whether the work of the drivers can end as this entry says."""
    fails = entry["attempt"] == 1 and bool(trigger_of(entry) or seconds(entry["planned"]) % FAILING_EVERY_SECONDS == 0)
    match entry["outcome"]:
        case "SUCCEEDED":
            return has_started and not fails
        case "FAILED":
            return "time limit" in entry["error"] or (has_started and fails and "work has failed" in entry["error"])
        case "MISSED" | "SKIPPED":
            return not has_started
        case outcome:
            return outcome in ("LOST", "STOPPED")


def faketime() -> Path:
    found = [*Path("/usr/lib").glob("*/faketime/libfaketimeMT.so.1"), *Path("/usr").glob("lib*/faketime/*MT.so.1")]
    require(found and shutil.which("nft"), "libfaketime or nft is missing; install libfaketime and nftables")
    return found[0]


def nft(script: str) -> None:
    subprocess.run(["nft", "-f", "-"], input=script, text=True, check=True)


class Schedule:
    """One run. In the long form, each language has two replicas, and faults last longer than a session."""

    def __init__(self, cluster, work: Path, logs: Path, full: bool):
        self._cluster, self._full = cluster, full
        self._seed = int(os.environ.get("SCHEDULE_SEED") or random.randrange(1_000_000))
        self._random = random.Random(self._seed)
        self._log = logs / "schedule.log"
        # Java then opens no session for locks, whose start a fault could fail.
        variables = {**os.environ, "ONLY_JOBS": "1"}
        self._replicas = [
            Driver(program.name, program, logs / f"{program.name}-replica-{index}.log", variables)
            for program in sorted((work / "drivers").iterdir())
            for index in range(2 if full else 1)
        ]
        self._clocks = {
            Sidecar(name, *(f"127.0.0.1:{port + i}" for i in range(len(LISTENERS)))): work / f"{name}.clock"
            for name, port in (("skewed-1", 7520), ("skewed-2", 7530))
        }
        self._ahead_max = 0
        self._clients, self._jobs = {}, []  # the current client of each replica, and all commands `job`
        self._closed = set()
        self._entries, self._revision = [], 0  # all that the record has shown, the oldest first
        self._faults = collections.Counter()
        self._triggers: set[int] = set()  # those that a member has confirmed
        self._job: dict = {}
        self._steers = True

    async def run(self) -> str:
        """Returns a sentence with the figures of the run."""
        nft("add table ip schedule\nadd chain ip schedule input { type filter hook input priority 0; }")
        preload = {"LD_PRELOAD": str(faketime()), "FAKETIME_CACHE_DURATION": "1"}
        # Without these, the timed waits of a JVM return at once.
        preload |= {"FAKETIME_DONT_FAKE_MONOTONIC": "1", "FAKETIME_FORCE_MONOTONIC_FIX": "0"}
        for (agent, clock), offset in zip(self._clocks.items(), (3, -120), strict=True):
            self._set_clock(agent, offset)
            self._cluster.add_agent(agent, {**os.environ, **preload, "FAKETIME_TIMESTAMP_FILE": str(clock)})
        watchers = [asyncio.create_task(self._watch(member)) for member in self._cluster.members]
        try:
            await asyncio.gather(self._cluster.heal(), *(replica.start() for replica in self._replicas))
            await asyncio.gather(*map(self._control_own_job, self._replicas))
            await self._let_each_language_run()
            watchers.append(steering := asyncio.create_task(self._steer()))
            await self._inject_faults(600 if self._full else 8)
            self._steers = False
            await steering
            await self._finish()
        finally:
            for watcher in watchers:
                watcher.cancel()
            await asyncio.gather(*(replica.kill() for replica in self._replicas if not replica.ended))
            self._cluster.remove_agents(*self._clocks)
            nft("delete table ip schedule")
            self._note("\n".join(map(str, self._entries)))
        return self._check()

    async def _control(self, name: str, action: str, member: Sidecar | None = None, **more: str) -> int:
        request = {"namespace": NAMESPACE, "name": name, "action": f"JOB_ACTION_{action}", **more}
        return int((await self._cluster.call("JobService/ControlJob", member, **request))["triggerId"])

    async def _control_own_job(self, replica: Driver) -> None:
        """In the shared job, chance decides which language gets a stop or reaches the time limit."""
        name, agent = f"own-{self._replicas.index(replica)}", self._cluster.agent
        client = replica.send("connect", agent.grpc, agent.http, NAMESPACE, 10_000, self._cluster.token_file)
        await client.wait("done")
        job = replica.send("job", client.id, name)
        await job.wait("granted")
        await self._control(name, "TRIGGER_FOR", agent, planned=PAST_TIME)

        async def triggered() -> list[int]:
            return [event["planned"] for event in job.seen("granted") if event["triggered"]]

        times = await until(f"a run of {replica.language} for a past time", triggered)
        require(times[0] == seconds(PAST_TIME), f"{replica.language} got {times} instead of {PAST_TIME}")
        for wanted, error in (("STOPPED", "stopped by"), ("FAILED", "time limit")):

            async def ended(wanted: str = wanted, error: str = error) -> bool:
                answer = await self._cluster.call("JobService/ListJobs", namespace=NAMESPACE, prefix=name)
                runs = answer["jobs"][0]["runs"]
                if not (trigger_of(runs[0]) and runs[0]["outcome"] == "JOB_OUTCOME_RUNNING"):
                    await self._control(name, "TRIGGER", agent)
                elif wanted == "STOPPED":
                    await self._control(name, "STOP", agent)
                signalled = {event["token"] for event in job.seen("granted") if event["triggered"]}
                return any(
                    run["outcome"] == f"JOB_OUTCOME_{wanted}" and error in run["error"] and "duration" in run
                    for run in runs
                    if int(run["fencingToken"]) in signalled
                )

            await until(f"a run of {replica.language} that has {wanted.lower()}", ended)
        await replica.finish(client, "close", "done")

    async def _steer(self) -> None:
        """Somebody on call acts during the faults. A call may fail, and may take effect all the same."""
        chance = random.Random(self._seed)
        for action in itertools.cycle(("TRIGGER", "STOP", "PAUSE", "RESUME", "TRIGGER", "RESUME")):
            if not self._steers:
                return
            self._note(action.lower())
            with suppress(OSError, HTTPException):
                self._triggers.add(await self._control("tick", action, chance.choice(self._cluster.members)))
            await asyncio.sleep(chance.uniform(0.5, 6 if self._full else 2.5))

    async def _let_each_language_run(self) -> None:
        """The same replica may win each time, so a winner is killed in its run until all languages had one."""
        fast, slow = self._clocks
        await asyncio.gather(*(self._join(replica, fast) for replica in self._replicas))
        waiting = list(self._jobs)
        while waiting:

            async def winners(waiting=waiting):
                return {job.driver.language for job in waiting if job.seen("granted")}

            languages = await until("a run in another language", winners)
            await asyncio.gather(*(job.driver.kill() for job in waiting if job.driver.language in languages))
            waiting = [job for job in waiting if not job.driver.ended]
        await self._read(self._cluster.leader)
        # The work knows the true time, and the record has the time of the sidecar.
        began = {start["token"]: start["micros"] / 1e6 + time.time() - time.monotonic() for start in self._starts()}
        runs = [entry for entry in self._entries if int(entry["fencingToken"]) in began]
        lead = max(seconds(run["started"]) - began[int(run["fencingToken"])] for run in runs)
        require(lead > 0, f"libfaketime has not set the clock of {fast.name} ahead")
        places = itertools.cycle((fast, self._cluster.home, slow, self._cluster.away))
        await asyncio.gather(*map(self._join, self._replicas, places, strict=False))

    async def _join(self, replica: Driver, sidecar: Sidecar | None = None) -> None:
        sidecar = sidecar or self._random.choice(self._sidecars())
        await replica.start()
        token_file = self._cluster.token_file
        client = replica.send("connect", sidecar.grpc, sidecar.http, NAMESPACE, TTL_SECONDS * 1000, token_file)
        await client.wait("done")
        self._clients[replica] = client
        self._jobs.append(replica.send("job", client.id, "tick"))

    async def _close(self, replica: Driver) -> None:
        for job in self._jobs:
            require(not job.seen("failed") or job in self._closed, f"{job} failed: {job.seen('failed')}")
        self._closed.update(job for job in self._jobs if job.driver is replica)  # its start may fail now
        await replica.finish(self._clients[replica], "close", "done")

    def _sidecars(self) -> list[Sidecar]:
        return [*self._cluster.members, *self._clocks, *self._clocks]

    def _last_runner(self) -> Driver:
        starts = [(event["micros"], job.driver) for job in self._jobs for event in job.seen("granted")]
        return max(starts, key=lambda start: start[0])[1]

    # Faults.

    async def _inject_faults(self, total_seconds: float) -> None:
        kinds = [getattr(self, name) for name in dir(self) if name.startswith("_fault_")]
        deadline, deck = time.monotonic() + total_seconds, []
        while time.monotonic() < deadline:
            deck = deck or self._random.sample(kinds, len(kinds))
            if not self._full and deck[-1] in (self._fault_kill_all_members, self._fault_stop_sidecar):
                deck.pop()  # these alone take as long as the short form
                continue
            fault = deck.pop()
            name = fault.__name__.removeprefix("_fault_")
            lasting = self._random.uniform(0.5, 3 * TTL_SECONDS if self._full else TTL_SECONDS)
            if fault == self._fault_pause_member:
                lasting += self._random.uniform(1, 2)  # so that most pauses last long enough for an election
            self._faults[name] += 1
            self._note(f"{name} for {lasting:.1f} s")
            self._jump()
            # A run lasts a third of a second, so a fault that begins with one hits its work.
            await self._await_start(PERIOD_SECONDS * self._random.choice((0, 1, 2) if self._full else (0, 1)))
            async with fault():
                await asyncio.sleep(lasting)
            await self._cluster.heal()
            if self._full:
                await self._await_start(2 * TTL_SECONDS)

    async def _await_start(self, seconds_max: float) -> None:
        before, deadline = len(self._starts()), time.monotonic() + seconds_max

        async def started():
            return len(self._starts()) > before or time.monotonic() > deadline

        await until("a run", started)

    def _jump(self) -> None:
        """A clock that was ahead has used up planned times, so large steps forward are rare."""
        offsets = (-120, -5, -3, -1, 0, 0, 1, 1, 3, 3)
        ahead = self._full and self._random.random() < 0.03
        self._set_clock(self._random.choice(list(self._clocks)), 20 if ahead else self._random.choice(offsets))

    def _set_clock(self, agent: Sidecar, offset: int) -> None:
        self._note(f"the clock of {agent.name} is {offset:+} s")
        self._ahead_max = max(self._ahead_max, offset)
        new = self._clocks[agent].with_suffix(".new")
        new.write_text(f"{offset:+}\n")
        new.replace(self._clocks[agent])

    @asynccontextmanager
    async def _fault_kill_member(self):
        self._cluster.kill(self._random.choice((self._cluster.leader, *self._cluster.members)))
        yield

    @asynccontextmanager
    async def _fault_kill_all_members(self):
        self._cluster.kill(*self._cluster.members)
        yield

    @asynccontextmanager
    async def _fault_kill_agent(self):
        self._cluster.kill(self._random.choice(list(self._clocks)))
        yield

    @asynccontextmanager
    async def _fault_stop_sidecar(self):
        await self._cluster.stop(self._random.choice(self._sidecars()))
        yield

    @asynccontextmanager
    async def _fault_pause_member(self):
        self._cluster.pause(self._random.choice((self._cluster.leader, *self._cluster.members)))
        yield

    @asynccontextmanager
    async def _fault_pause_agent(self):
        self._cluster.pause(self._random.choice(list(self._clocks)))
        yield

    def _fault_cut_member(self):
        return self._filter([self._random.choice((self._cluster.leader, *self._cluster.members)).peers], "drop")

    def _fault_cut_all_peers(self):
        return self._filter([member.peers for member in self._cluster.members], "drop")

    def _fault_cut_applications(self):
        sidecar = self._random.choice(self._sidecars())
        return self._filter([sidecar.grpc, sidecar.http], "drop")

    def _fault_break_connections(self):
        sidecar = self._random.choice(self._sidecars())
        return self._filter([sidecar.grpc, sidecar.http], "tcp flags & rst == 0 reject with tcp reset")

    @asynccontextmanager
    async def _filter(self, addresses: list[str], action: str):
        """Stops the packets to these addresses, from them, or both."""
        ports = ", ".join(address.split(":")[1] for address in addresses)
        for direction in self._random.choice((["dport"], ["sport"], ["dport", "sport"])):
            nft(f"add rule ip schedule input tcp {direction} {{ {ports} }} {action}")
        yield
        nft("flush chain ip schedule input")

    @asynccontextmanager
    async def _fault_kill_replica(self):
        await (replica := self._last_runner()).kill()
        yield
        await self._join(replica)

    @asynccontextmanager
    async def _fault_pause_replica(self):
        (replica := self._last_runner()).process.send_signal(signal.SIGSTOP)
        yield
        replica.process.send_signal(signal.SIGCONT)

    @asynccontextmanager
    async def _fault_close_client(self):
        await self._close(replica := self._last_runner())
        yield
        await self._join(replica)

    # The record and the checks.

    async def _finish(self) -> None:
        """Waits for a run that succeeds after the faults, and closes all clients."""
        for agent in self._clocks:
            self._set_clock(agent, self._ahead_max)
        last = max(start["planned"] for start in self._starts())

        async def ran_again():
            if "paused" in self._job:
                with suppress(OSError, HTTPException):
                    await self._control("tick", "RESUME")
            ended = [each for each in self._entries if each["outcome"] == "SUCCEEDED" and not trigger_of(each)]
            return ended and seconds(ended[-1]["planned"]) > last and "trigger" not in self._job

        await until("a run after the faults", ran_again)
        await asyncio.gather(*map(self._close, self._replicas))

        async def settled():
            await self._read(self._cluster.leader)
            return self._entries[-1]["outcome"] != "RUNNING" and await self._cluster.is_free(NAMESPACE)

        await until("the last run to be recorded, and its lock to be free", settled)
        await self._read(self._cluster.leader)

    async def _watch(self, member: Sidecar) -> None:
        """The record keeps only ten entries. Each member is asked, because a fault may hold up some of them."""
        while True:
            with suppress(OSError, HTTPException):
                await self._read(member)
            await asyncio.sleep(1)

    async def _read(self, member: Sidecar) -> None:
        answer = await self._cluster.call("JobService/ListJobs", member, namespace=NAMESPACE, prefix="tick")
        if int(answer["revision"]) >= self._revision and answer["jobs"] and (runs := answer["jobs"][0]["runs"]):
            self._revision, self._job = int(answer["revision"]), answer["jobs"][0]
            shown = [{**run, "outcome": run["outcome"].removeprefix("JOB_OUTCOME_")} for run in reversed(runs)]
            older = itertools.takewhile(lambda entry: key_of(entry) != key_of(shown[0]), self._entries)
            self._entries = [entry for entry in older if entry["outcome"] != "RUNNING"] + shown

    def _starts(self) -> list[dict]:
        return [{**event, "language": job.driver.language} for job in self._jobs for event in job.seen("granted")]

    def _check(self) -> str:
        def need(condition, message):
            require(condition, f"{message}; SCHEDULE_SEED={self._seed}; see {self._log}")

        starts = sorted(self._starts(), key=lambda start: start["token"])
        held = {event["token"]: event["micros"] for job in self._jobs for event in job.seen("held")}
        for earlier, later in itertools.pairwise(starts):
            need(earlier["token"] < later["token"], f"two runs have the same token: {earlier}, {later}")
            need(held.get(earlier["token"], 0) < later["micros"], f"two runs overlapped: {earlier}, {later}")
        times = [(start["planned"], start["attempt"]) for start in starts if not start["triggered"]]
        for earlier, later in itertools.pairwise(times):
            need(earlier < later, f"a planned time started twice, or went back: {earlier}, {later}")

        by_token = {int(entry["fencingToken"]): entry for entry in self._entries}
        for start in starts:
            entry = by_token.get(start["token"])
            shown = entry and (seconds(entry["planned"]), entry["attempt"], bool(trigger_of(entry)))
            need(shown == (start["planned"], start["attempt"], start["triggered"]), f"{start} is recorded as {entry}")
        triggers = [trigger_of(entry) for entry in self._entries if trigger_of(entry) and entry["attempt"] < 2]
        need(len(set(triggers)) == len(triggers), f"a trigger started twice: {triggers}")
        need(self._triggers - {0} <= set(triggers), f"of the triggers {self._triggers}, the record has {triggers}")
        for earlier, later in itertools.pairwise(self._entries):
            is_retry = (earlier["outcome"], earlier["attempt"], earlier["planned"]) == ("FAILED", 1, later["planned"])
            need(later["attempt"] < 2 or is_retry, f"{later} is no retry of {earlier}")

        outcomes, started = [], {start["token"] for start in starts}
        for entry in self._entries:
            need(is_plausible(entry, int(entry["fencingToken"]) in started), f"the work did not end as in {entry}")
            first, last = seconds(entry["planned"]), seconds(entry.get("lastMissed") or entry["planned"])
            if not trigger_of(entry) and entry["attempt"] < 2:
                outcomes += [(planned, entry["outcome"]) for planned in range(first, last + 1, PERIOD_SECONDS)]
        for (earlier, _), (later, _) in itertools.pairwise(outcomes):
            need(later - earlier == PERIOD_SECONDS, f"in the record, {later} follows {earlier}")

        counts = collections.Counter(outcome for _, outcome in outcomes)
        languages = collections.Counter(start["language"] for start in starts)
        return (
            f"of {len(outcomes)} planned times, {', '.join(f'{counts[each]} {each.lower()}' for each in OUTCOMES)}; "
            f"{len(starts)} starts ({', '.join(f'{name} {count}' for name, count in sorted(languages.items()))}); "
            f"{len(triggers)} triggers, {sum(start['attempt'] > 1 for start in starts)} retries; "
            f"{self._faults.total()} faults of {len(self._faults)} kinds; SCHEDULE_SEED={self._seed}"
        )

    def _note(self, text: str) -> None:
        with self._log.open("a") as log:
            print(f"{time.time():.1f} {text}", file=log)
