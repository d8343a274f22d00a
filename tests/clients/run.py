"""Runs the parts of tests/clients/run that need servers. That script starts it in namespaces of its own."""

import argparse
import asyncio
import itertools
import multiprocessing
import os
import shutil
import subprocess
import time
from multiprocessing.connection import Connection
from pathlib import Path

import bench
import endings
import example
import jobs
import locations
import mistakes
import outage
import registry
import replicas
import restarts
import scenarios
import sizes
import values
from bank import Bank
from cluster import Cluster, Failure, Sidecar, require, start
from contest import Contest, Round
from counters import Counters
from discovery import Discovery
from driver import Driver
from groups import Groups
from schedule import Schedule

TEST_SECONDS_MAX = 900
CASES_AT_ONCE = 30
# These start first, so that none of them runs alone at the end.
LONG_TESTS = ("python", "go", "live-page", "node")


class Run:
    """A sequence of parts, with its own cluster, drivers and folder of logs."""

    def __init__(self, options: argparse.Namespace, name: str) -> None:
        self.options, self.work, self.logs = options, options.work, options.logs / name
        for folder in (self.work / name, self.logs):
            folder.mkdir()
        self.cluster = Cluster(options.programs, self.work / name, self.logs)
        self.passed = self.failed = 0
        self.holders, self.rivals = self._drivers("holder"), self._drivers("rival")

    async def report(self, name, test):
        """Awaits a test, which may return a note."""
        began = time.monotonic()
        try:
            note = await test
        except Exception as error:
            self.failed += 1
            print(f"FAILED {name}: {error if isinstance(error, Failure) else repr(error)}", flush=True)
        else:
            self.passed += 1
            print(f"ok {time.monotonic() - began:5.1f} s  {name}{f': {note}' if note else ''}", flush=True)

    async def tests(self):
        turns = asyncio.Semaphore(os.cpu_count())

        async def in_turn(program):
            async with turns:
                await self.report(program.name, self._test(program))

        programs = {each.name: each for each in self._programs("tests")}
        first = [programs.pop(name) for name in LONG_TESTS if name in programs]
        tests = [in_turn(each) for each in (*first, *programs.values())]
        if {"python", "node", "go"} <= {driver.language for driver in self.holders}:
            tests.append(self.report("three languages share a lock", example.run(self.cluster, self.work, self.logs)))
        if (example_for_grpc := self.work / "go/grpc-example").exists():
            discovery = Discovery(self.cluster, example_for_grpc, self.logs)
            tests.append(self.report("no call of the example for gRPC fails", discovery.run()))
        counters = Counters(self.cluster, self._programs("counters"), self.logs)
        await asyncio.gather(*tests, self.report("the example servers count each key in one place", counters.run()))

    async def conformance(self):
        steps = scenarios.STEPS * 3 + scenarios.LONG_STEPS if self.options.full else scenarios.STEPS
        if self.options.scenario:
            chosen = self.options.scenario.split(",")
            steps = [
                [each for each in step if each.__name__ in chosen] for step in scenarios.STEPS + scenarios.LONG_STEPS
            ]
            require(sum(map(len, steps)) == len(chosen), f"--scenario is {chosen}; use names from scenarios.py")
        for step in filter(None, steps):
            await asyncio.gather(self.cluster.heal(), *(driver.start() for driver in self.holders + self.rivals))
            await asyncio.gather(*itertools.starmap(self._scenario, enumerate(step)))

    async def endings(self) -> None:
        await asyncio.gather(*(driver.start() for driver in self.holders))
        cases, server = await endings.prepare(self.cluster, self.holders)
        await asyncio.gather(*(self.report(title, case.run()) for title, case in cases.items()))
        self.cluster.remove_agents(*endings.AGENTS.values())
        server.close()

    async def jobs(self):
        round_ = Round()

        async def run(program):
            try:
                return await jobs.run(self.cluster, round_.together, program, self.logs, 20 if self.options.full else 3)
            finally:
                await round_.leave(program)

        for program in self._programs("jobs"):
            round_.join(program)
        await asyncio.gather(*(self.report(f"{p.name} runs its job once a tick", run(p)) for p in round_.running))

    async def schedule(self) -> None:
        schedule = Schedule(self.cluster, self.work, self.logs, self.options.full)
        await self.report("no planned time starts twice, and each is accounted for", schedule.run())

    async def groups(self) -> None:
        groups = Groups(self.cluster, self.work, self.logs)
        await self.report("no shard has two owners, and the shares become even again", groups.run())
        await self.cluster.heal()
        await asyncio.gather(*(driver.start() for driver in self.holders))
        await asyncio.gather(
            *(
                self.report(f"{driver.language}: {title}", replicas.Case(self.cluster, driver).run(steps))
                for title, steps in replicas.cases()
                for driver in self.holders
            )
        )

    async def locate(self) -> None:
        await asyncio.gather(*(driver.start() for driver in self.holders))
        forms = {driver.language: (driver, "locate") for driver in self.holders}
        if "python" in forms:
            forms["asyncio"] = forms["python"][0], "locate-async"
        for cases in locations.rounds():
            await self.cluster.heal()
            round_, tests = Round(), []
            for (row, (title, steps)), (column, form) in itertools.product(enumerate(cases), enumerate(forms)):
                for place, sidecar in self._alternate(row, column, len(forms)).items():
                    case = locations.Case(self.cluster, round_, self.holders, forms[form], sidecar)
                    tests.append(self.report(f"{form} at {place}: {title}", case.run(steps)))
            await asyncio.gather(*tests)

    async def values(self) -> None:
        await asyncio.gather(*(driver.start() for driver in self.holders))
        forms = [(driver.language, driver, "value") for driver in self.holders]
        forms += [("asyncio", driver, "value-async") for driver in self.holders if driver.language == "python"]
        turns = asyncio.Semaphore(CASES_AT_ONCE)

        async def in_turn(name, steps, place, sidecar, form, driver, verb):
            async with turns:
                case = values.Case(self.cluster, driver, verb, sidecar)
                await self.report(f"{form} at {place}: {name}", case.run(steps))

        for cases in values.rounds():
            await asyncio.gather(
                *(
                    in_turn(*case, *place, *form)
                    for (row, case), (column, form) in itertools.product(enumerate(cases), enumerate(forms))
                    for place in self._alternate(row, column, len(forms)).items()
                )
            )
        for kills in (False, True) if self.options.full else (False,):
            name = f"no registration is deleted when all members {'die' if kills else 'hang'} for longer than the TTL"
            await self.report(name, outage.run(self.cluster, self.holders, kills))
        bank = Bank(self.cluster, self.holders, 10 if self.options.full else 1)
        await self.report("transfers keep the sum, nobody deadlocks, and the counter is exact", bank.run())

    async def registry(self) -> None:
        pod, drivers = registry.Pod(self.cluster, self.work / "pod"), self.holders
        await asyncio.gather(self.cluster.heal(), *(driver.start() for driver in drivers))
        tests = []
        for driver, rival in zip(drivers, drivers[1:] + drivers[:1], strict=True):
            for case, arguments in ((registry.last_keeps_key, (driver, rival)), (registry.crowd_returns, (driver,))):
                tests.append(self.report(f"{driver.language}: {case.__doc__}", case(self.cluster, *arguments)))
        await asyncio.gather(*tests)
        for case in (pod.blame_limit, pod.follow_life):
            await self.report(case.__doc__, case(drivers))
        self.cluster.remove_agents(registry.AGENT)

    async def mistakes(self) -> None:
        trials = {
            each.name: mistakes.Trial(self.cluster, each) for each in self._programs("mistakes") if not each.suffix
        }
        await asyncio.gather(*(self.report(f"{name}: each mistake is an error", trials[name].run()) for name in trials))

    async def restarts(self) -> None:
        turns = asyncio.Semaphore(os.cpu_count())

        async def in_turn(program: Path) -> None:
            async with turns:
                if program.suffix == ".test":
                    await self.report(program.name, self._test(program))
                else:
                    name = f"the work of {program.name} never overlaps"
                    await self.report(name, restarts.run(self.cluster, program, self.logs))

        await asyncio.gather(*map(in_turn, self._programs("restarts")))

    async def bench(self) -> None:
        java = next((driver for driver in self.holders if driver.language == "java"), None)
        require(java or self.options.against, "the benchmark needs the language java, or --against")
        clusters = dict.fromkeys(self.holders, self.cluster)
        comparisons = [(driver, java, "Java", bench.JAVA_RATIO_MAX) for driver in self.holders if java]
        if self.options.against:
            work, logs = self.work / "against", self.options.logs / "against"
            cluster = Cluster(self.options.against, work, logs, agent_port=7510)
            await cluster.heal()
            for driver in self.holders:
                other = Driver(driver.language, work / "drivers" / driver.language, logs / f"{driver.language}.log")
                clusters[other] = cluster
                comparisons.append((driver, other, "in the other checkout", bench.AGAINST_RATIO_MAX))
        for place in self.cluster.places:
            times = await bench.measure(clusters, place, bench.ROUNDS_AGAINST if self.options.against else bench.ROUNDS)
            for driver, other, name, ratio_max in comparisons:
                comparison = bench.compare(times[driver], times[other], name, ratio_max)
                await self.report(f"a lock cycle of {driver.language} at {place}", comparison)

    async def sizes(self) -> None:
        for language, timing in (await sizes.measure(self.cluster, self.holders)).items():
            await self.report(f"{language}: a change costs the same in a cache of 50,000 keys", sizes.compare(timing))

    async def _test(self, program: Path) -> None:
        log = self.logs / f"{program.name}.log"
        environment = self.cluster.environment(self.cluster.home, program.name)
        environment["SYNODCTL"] = str(self.options.programs / "synodctl")
        environment["AGENT_HTTP_ENDPOINT"] = self.cluster.agent.http
        environment["ALL_PLACES"] = "1" if self.options.full else ""
        process = start([program], log, env=environment)
        status = await asyncio.to_thread(process.wait, TEST_SECONDS_MAX)
        require(status == 0, f"exit status {status}; the end of {log}:\n{log.read_text()[-3000:]}")

    def _alternate(self, row: int, column: int, columns: int) -> dict[str, Sidecar]:
        """The places of a case in one language. Each case and each language run at both, but not in all pairs."""
        places = list(self.cluster.places.items())
        return dict(places if self.options.full or columns < len(places) else [places[(row + column) % len(places)]])

    async def _scenario(self, row, scenario):
        round_, tests = Round(), []
        holders = [each for each in self.holders if each.language in scenarios.ONLY.get(scenario, [each.language])]
        alternates = any(scenario in step for step in scenarios.ALTERNATING_STEPS)
        for column, holder in enumerate(holders):
            rival = self.rivals[(self.holders.index(holder) + 1) % len(self.rivals)]
            places = self._alternate(row, column, len(holders)) if alternates else self.cluster.places
            for place, sidecar in places.items():
                contest = Contest(self.cluster, round_, holder, rival, sidecar)
                tests.append(self.report(f"{holder.language} at {place}: {scenario.__doc__}", contest.run(scenario)))
        for bug, (found_by, finding, *patch) in scenarios.BUGS.items():
            if found_by is scenario and (self.work / "drivers/python").exists():
                driver = self._plant(bug, *patch)
                await driver.start()
                contest = Contest(self.cluster, round_, driver, self.rivals[0], self.cluster.home)
                tests.append(self.report(f"a client that {bug} is caught", _catch(contest, scenario, finding)))
        await asyncio.gather(*tests)

    def _plant(self, bug, file, right, wrong):
        name = bug.replace(" ", "-")
        package = self.work / "bugs" / name / "synod_client"
        shutil.copytree(self.work / "python/package/synod_client", package, dirs_exist_ok=True)
        source = (package / file).read_text()
        require(source.count(right) == 1, f"the bug '{bug}' no longer fits {file}; adapt it in scenarios.py")
        (package / file).write_text(source.replace(right, wrong))
        environment = {**os.environ, "PYTHONPATH": str(package.parent)}
        return Driver("python", self.work / "drivers/python", self.logs / f"{name}.log", environment)

    def _drivers(self, role):
        return [Driver(each.name, each, self.logs / f"{each.name}-{role}.log") for each in self._programs("drivers")]

    def _programs(self, kind):
        return sorted((self.work / kind).iterdir())


async def _catch(contest, scenario, finding):
    try:
        await contest.run(scenario)
    except Failure as failure:
        if finding not in str(failure):
            raise
        return str(failure)
    raise Failure("the bug SURVIVED")


async def _run_parts(options: argparse.Namespace, parts: list[str], counts: Connection) -> None:
    run = Run(options, f"from-{parts[0]}")
    for part in parts:
        began = time.monotonic()
        try:
            await run.cluster.heal()
            await getattr(run, part)()
        except Failure as failure:
            run.failed += 1
            print(f"FAILED {part}: {failure}")
        print(f"{part} took {time.monotonic() - began:.0f} s", flush=True)
    counts.send((run.passed, run.failed))
    run.cluster.close()
    os._exit(0)  # asyncio would wait for threads and processes


def _run_sequence(options: argparse.Namespace, parts: list[str], counts: Connection) -> None:
    """Each sequence has its own network namespace, so its ports and firewall rules affect no other."""
    os.unshare(os.CLONE_NEWNET)
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    asyncio.run(_run_parts(options, parts, counts))


def main() -> None:
    parser = argparse.ArgumentParser()
    for folder in ("programs", "work", "logs"):
        parser.add_argument(folder, type=Path)
    parser.add_argument("passed", type=int)
    parser.add_argument("failed", type=int)
    parser.add_argument("sequences", nargs="+", type=str.split)
    parser.add_argument("--full", action="store_true")
    parser.add_argument("--scenario")
    parser.add_argument("--against", type=Path)
    options = parser.parse_args()
    context, running = multiprocessing.get_context("fork"), []
    for parts in options.sequences:
        counts, sender = context.Pipe(duplex=False)
        process = context.Process(target=_run_sequence, args=(options, parts, sender), daemon=True)
        process.start()
        sender.close()
        running.append((parts, process, counts))
    results = [(options.passed, options.failed)]
    for parts, process, counts in running:
        process.join()
        if process.exitcode:
            print(f"FAILED {' '.join(parts)}: the runner has ended with the status {process.exitcode}", flush=True)
        results.append((0, 1) if process.exitcode else counts.recv())
    passed, failed = map(sum, zip(*results, strict=True))
    print(f"{passed} passed, {failed} failed", flush=True)
    # This is the first process of its namespace, so all others end with it.
    os._exit(1 if failed else 0)


if __name__ == "__main__":
    main()
