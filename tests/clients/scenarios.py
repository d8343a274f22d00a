"""What every client must do under each fault. The first line of a docstring is the name in the output."""

import asyncio
import hashlib
import os
import signal

from cluster import micros, require, until
from contest import LONG_TTL, Contest, last_held
from driver import Command

SHORT_TTL = 3
UNAVAILABLE = ["NO_LEADER", "LEADER_CHANGED", "SIDECAR_UNAVAILABLE", "DEADLINE_EXCEEDED"]


async def is_lost(hold):
    await hold.wait("unheld")
    return await hold.wait("lost")


async def is_kept(hold):
    now = micros()
    await hold.wait("held", "unheld", where=lambda event: event["micros"] > now or event["event"] == "unheld")
    require(not hold.seen("unheld", "lost"), f"{hold} was lost: {hold.seen('lost')}")


async def is_refused(command, reasons, advice, kind="error"):
    error = await command.wait("failed", "granted", "done")
    require(error.get("kind") == kind and error["reason"] in reasons, f"{command}: expected {reasons}: {error}")
    require(any(word in error["message"] for word in advice), f"{command}: the message lacks {advice}: {error}")


async def stays_out(c: Contest, block: Command, waiting: Command) -> None:
    """The block cleans up for a while. The rival gets its turn when the block has ended, and not before."""
    await asyncio.sleep(1)  # the length of the clean-up
    require(not waiting.events, f"{block} still runs, but the rival no longer waits: {waiting.events[:1]}")
    await c.release(block)
    await waiting.wait("held")


async def moves_on(c: Contest, held: Command, waiting: Command) -> None:
    await c.release(held)
    await waiting.wait("held")


async def is_signalled(block: Command) -> dict[str, int]:
    return await block.wait("signal", despite_failure=True)


def standby_ttl(c: Contest) -> int:
    """The waits of the Java client end with its session. Those of the others continue in a new one."""
    return LONG_TTL if c.language == "java" else SHORT_TTL


async def mixed(c):
    """all languages take turns with one lock"""
    c.namespace = "mixed"
    client = await c.holder()
    await c.together(lambda: None)
    for _ in range(5):
        await c.release(await c.hold(client))


async def timeouts(c):
    """a wait ends with a timeout, and a leadership moves on"""
    client, rival = await c.holder(), await c.rival()
    await c.hold(rival)

    async def timed_out(wait_ms: int) -> bool:
        """A wait also keeps its limit if a slow cluster has not answered, and then reports that instead."""
        error = await c.ask(client, wait_ms=wait_ms).wait("failed", "granted")
        require(error.get("kind") == "timeout" or error.get("reason") in UNAVAILABLE, f"expected a timeout: {error}")
        return error["kind"] == "timeout"

    await until("the timeout of a single try", lambda: timed_out(0))
    await until("the timeout of a wait", lambda: timed_out(100))
    first = c.campaign(client)
    await first.wait("held")
    second = c.campaign(rival)
    await is_kept(first)
    await c.release(first)
    await second.wait("held")
    require(not first.seen("lost"), "a release was reported as a loss")


async def errors(c):
    """a bad name and a wrong token are errors that say what to do"""
    client, held, _ = await c.begin()
    await is_refused(c.ask(client, "bad:name"), ["NAME_INVALID"], ["allowed", "use"])
    wrong = c.cluster.token_file.with_name(f"wrong-{c.namespace}")
    wrong.write_text("wrong")
    await is_refused(c.ask(await c.holder(token_file=wrong)), ["UNAUTHENTICATED"], ["token"])
    await is_kept(held)


async def no_sidecar(c):
    """no sidecar is an error that says what to do"""
    await is_refused(c.ask(await c.holder(through=c.proxy)), ["SIDECAR_UNAVAILABLE"], ["SYNOD_"])


async def late(c):
    """the first call waits for a sidecar that starts late"""
    asked = c.ask(await c.holder(through=c.proxy))
    await asyncio.sleep(1)  # the length of the fault
    await c.proxy.open()
    await asked.wait("held")


async def broken(c):
    """the holder of a broken lock is notified once, with the reason"""
    _, held, waiting = await c.begin()
    held.forced = True
    await c.call("LockService/BreakLock", name="a", reason="stuck")
    lost = await is_lost(held)
    require("BROKEN" in lost["reason"] or "stuck" in lost["reason"], f"the reason is missing: {lost}")
    await waiting.wait("held")


async def session_closed(c):
    """the holder in a closed session is notified once, and can lock again"""
    client, held, waiting = await c.begin()
    held.forced = True
    holder = (await c.call("LockService/GetLock", name="a"))["lock"]["holders"][0]
    await c.call("SessionService/CloseSession", sessionId=holder["claimant"]["sessionId"], force=True)
    await is_lost(held)
    await waiting.wait("held")
    await c.hold(client, "b")


async def cancelled(c):
    """waits that are cancelled as they are granted leave no lock"""
    client, rival = await c.holder(), await c.rival()
    for delay_ms in (0, 1, 2, 4, 8, 16):
        held = await c.hold(rival)
        waiting = await c.enqueue(client)
        releasing = asyncio.create_task(c.release(held))
        await asyncio.sleep(delay_ms / 1000)
        await asyncio.gather(releasing, c.release(waiting))
    await c.release(c.ask(client))


async def watch(c):
    """a watch that breaks becomes current again"""
    await c.proxy.open()
    client, rival = await c.holder(through=c.proxy), await c.rival()

    async def put(key, text):
        await rival.driver.send("put", rival.id, key, text).wait("done")

    await put("k/gone", "1")
    views = client.driver.send("watch", client.id, "k/")
    await views.wait("view", where=lambda view: view["values"] == {"k/gone": "1"})
    c.proxy.cut()
    await put("k/new", "2")
    await c.call("ValueService/DeleteValue", key="k/gone")
    await c.proxy.open()
    await views.wait("view", where=lambda view: view["values"] == {"k/new": "2"})
    await put("k/new", "3")
    await views.wait("view", where=lambda view: view["values"] == {"k/new": "3"})


async def one_block(c: Contest) -> None:
    """two blocks of one client exclude each other, and a normal end gives no signal"""
    client = await c.holder()
    block = await c.work(client)
    await stays_out(c, block, c.ask(client))
    require(not block.seen("signal", "failed"), f"{block} ended normally, but got {block.seen('signal', 'failed')}")


async def shared_hold(c: Contest) -> None:
    """of several threads that share one hold, only one enters"""
    client = await c.holder()
    entered = (await client.driver.send("share", client.id, "a", 20).wait("done"))["entered"]
    require(set(entered) == {1}, f"the numbers of threads that entered: {entered}")


async def block_fails(c: Contest) -> None:
    """the work of a block that fails gets its signal before the next grant"""
    _, block, waiting = await c.begin(block=True)
    block.tell("fail")
    await is_signalled(block)
    await waiting.wait("held")


async def block_cancelled(c: Contest) -> None:
    """a cancelled block keeps its lock until it ends, and its work gets the signal before the next grant"""
    _, block, waiting = await c.begin(block=True)
    block.tell("cancel")
    await stays_out(c, block, waiting)
    await is_signalled(block)


async def candidate_closed(c: Contest) -> None:
    """a candidate that is closed signals its work, and waits for it"""
    block = await c.work(await c.holder(), "election", "serve")
    waiting = c.campaign(await c.rival())
    block.tell("cancel")
    await is_signalled(block)
    await stays_out(c, block, waiting)


async def leader_fails(c: Contest) -> None:
    """a leader whose block fails signals its work, resigns, and campaigns again"""
    block = await c.work(await c.holder(), "election", "serve")
    waiting = c.campaign(await c.rival())

    async def candidates() -> object:
        return (await c.call("ElectionService/ListCandidates", name="election"))["election"]["candidates"]

    await until("the rival to wait", candidates)  # or the leader could be elected again before it arrives
    block.tell("fail")
    await is_signalled(block)
    await waiting.wait("held")
    await c.release(waiting)

    async def leader() -> object:
        return (await c.call("ElectionService/GetLeader", name="election")).get("leader")

    await until("the candidate to lead again", leader)


async def client_closed(c: Contest) -> None:
    """a client that is closed signals its work, and waits for it"""
    client, block, waiting = await c.begin(block=True)
    closing = asyncio.create_task(c.close(client))
    await is_signalled(block)
    await stays_out(c, block, waiting)
    await closing


async def first_job(c: Contest) -> None:
    """a job at the start of the only candidate is not skipped"""
    client = await c.holder()
    require((await client.driver.send("first", client.id, "election").wait("done"))["ran"], "the job was skipped")


async def names(c: Contest) -> None:
    """a text is escaped to the same name as in all other languages"""
    client = await c.holder()
    expected = {text: text for text in ("jobs/A-1_b.c", "x" * 160)}
    starts = {"order:42": "order_42", "größe": "gr__e", "a\n": "a_", "x" * 161: "x" * 64, "\U0001f512a" * 40: "_a" * 32}
    expected |= {text: f"{start}.{hashlib.sha256(text.encode()).hexdigest()[:32]}" for text, start in starts.items()}
    for text, name in expected.items():
        done = await client.driver.send("escape", text.encode().hex()).wait("done")
        require(done["name"] == name, f"{text!r} became {done['name']}, and not {name}")
        await c.release(await c.hold(client, name))


async def crowd(c: Contest) -> None:
    """1,000 calls wait for one lock, and hinder neither another lock nor 200 simultaneous writes"""
    async with await c.together(asyncio.Lock):  # all crowds at once would overload a small machine
        client, _, waiting = await _crowd(c, calls=1000, writes=200)
        await c.close(client)
        await waiting.wait("failed")


async def crowd_served(c: Contest) -> None:
    """5,000 calls for one lock all get their turn, and 2,000 simultaneous writes succeed"""
    calls = 5000  # more than a sidecar accepts from one connection
    async with await c.together(asyncio.Lock):
        _, held, waiting = await _crowd(c, calls, writes=2000)
        await c.release(held)
        for count in range(100, calls + 1, 100):
            await waiting.wait("served", where=lambda event, count=count: event["count"] == count)


async def _crowd(c: Contest, calls: int, writes: int) -> tuple[Command, Command, Command]:
    client, held = await c.holder(), await c.hold(await c.rival())
    waiting = client.driver.send("crowd", client.id, "a", calls)
    await waiting.wait("asked")
    await until("the crowd to wait", lambda: c.queue("a"))
    await c.release(await c.hold(client, "b"))
    await client.driver.send("puts", client.id, "k", writes).wait("done")
    require(not waiting.seen("failed", "served"), f"{waiting} no longer waits: {waiting.events[:3]}")
    return client, held, waiting


async def lost_under_work(c: Contest) -> None:
    """after a loss, a block keeps its claim until it ends"""
    _, block, waiting = await c.begin(6, proxied=True, block=True)
    c.proxy.answers.clear()  # the heartbeats still arrive, so the session lives
    await is_signalled(block)
    c.proxy.flow()
    await stays_out(c, block, waiting)


async def silent(c: Contest) -> None:
    """a waiter leaves a silent connection, and gets its lock"""
    await c.proxy.open()
    standby = await c.stand_by(await c.holder(15 if c.language == "java" else SHORT_TTL, c.proxy))
    c.proxy.silence()
    await moves_on(c, *standby)


async def time_limit(c: Contest) -> None:
    """a wait keeps its limit while the sidecar does not answer, and its late grant is released"""
    await c.proxy.open()
    client = await c.holder(through=c.proxy)
    await c.release(await c.hold(client))
    c.proxy.answers.clear()
    began = micros()
    error = await c.ask(client, wait_ms=500).wait("failed")
    c.proxy.flow()
    # It may take 2.5 s. This leaves time for a slow machine, but not for the client's timeout of 30 s.
    require(error["micros"] - began < 15_000_000, f"a wait of 0.5 s took {error['micros'] - began} µs")
    require(error["kind"] != "other" and "synodctl dev" not in error["message"], f"the cause is wrong: {error}")


async def denied(c: Contest) -> None:
    """a right that is taken away ends waits, and frees a lock only after its work"""
    client, block, waiting = await c.begin(block=True)
    other = await c.hold(client, "b")
    await c.together(lambda: c.cluster.allow_holds(False))
    try:
        await is_refused(waiting, ["PERMISSION_DENIED"], ["may not hold"])
        await is_signalled(block)
        lost = await is_lost(other)
        require("PERMISSION_DENIED" in lost["reason"] or "access rules" in lost["reason"], f"no cause: {lost}")
        await c.release(other)
    finally:
        await c.together(lambda: c.cluster.allow_holds(True))
    await stays_out(c, block, await c.enqueue(await c.rival()))


async def denied_again(c: Contest) -> None:
    """a wait that is denied just before an outage leaves no lock"""
    _, waiting = await c.stand_by(await c.holder())
    await c.together(lambda: c.cluster.allow_holds(False))
    try:
        await c.together(lambda: c.cluster.kill(*c.cluster.members))  # one of them serves the agent
        await c.together(c.cluster.heal)
        await waiting.wait("failed")
    finally:
        await c.together(lambda: c.cluster.allow_holds(True))


async def cut(c):
    """a cut connection gives no second holder"""
    ttl = 6
    _, held, waiting = await c.begin(ttl, proxied=True)
    c.proxy.cut()
    at = micros()
    await is_lost(held)
    # The Java client could attach again, so it may use up its guarantee.
    require(c.language == "java" or last_held(held) < at + ttl * 500_000, "it ignored the closed connection")
    await waiting.wait("held")
    await c.proxy.open()


async def delayed(c):
    """a delayed answer does not extend the guarantee"""
    ttl = 5
    _, held, waiting = await c.begin(ttl, proxied=True)
    c.proxy.answers.clear()
    await asyncio.sleep(ttl * 0.15)  # a heartbeat gets through
    c.proxy.requests.clear()
    at = micros()
    await asyncio.sleep(ttl * 0.4)
    c.proxy.answers.set()
    await asyncio.sleep(ttl * 0.1)
    c.proxy.answers.clear()  # the end of the session must not reach the client
    await is_lost(held)
    require(last_held(held) < at + ttl * 1_000_000, "it held for more than a TTL after its last heartbeat")
    await waiting.wait("held")
    c.proxy.flow()


async def token_changes(c):
    """a new token costs no lock, and calls continue"""
    client, held, waiting = await c.begin()
    await c.together(c.cluster.replace_token)
    await c.hold(client, "b")
    await client.driver.send("put", client.id, "k", "v").wait("done")
    await is_kept(held)
    await c.release(held)
    await waiting.wait("held")


async def holder_stopped(c):
    """a holder that was stopped until its session expired fails its next check"""
    client, held, waiting = await c.begin(SHORT_TTL)

    def send(number):
        for driver in c.holder_drivers():
            driver.process.send_signal(number)

    await c.together(lambda: send(signal.SIGSTOP))
    try:
        await waiting.wait("held")
    finally:
        await c.together(lambda: send(signal.SIGCONT))
    await is_lost(held)
    await lock_again(c, client)


async def blocked(c):
    """a holder that blocks the GIL or the event loop for a TTL fails its next check"""
    _, held, waiting = await c.begin(SHORT_TTL)
    blocks = await c.together(lambda: {each: each.send("block", SHORT_TTL * 1000) for each in c.holder_drivers()})
    require((await blocks[c.holder_driver].wait("done"))["held"] == 0, "it still held after the block")
    await is_lost(held)
    await moves_on(c, held, waiting)


async def sidecar_stopped(c):
    """the holder at a stopped sidecar stops before the next grant"""
    _, held, waiting = await c.begin(SHORT_TTL)
    await c.together(lambda: c.cluster.pause(c.cluster.home, c.cluster.agent))
    await is_lost(held)
    await waiting.wait("held")
    await c.together(c.cluster.resume)


async def quorum_lost(c):
    """without a quorum, the holder stops, calls fail with advice, and a waiter stays"""
    standby = await c.stand_by(await c.holder(standby_ttl(c)))
    other = await c.holder()
    await c.release(await c.hold(other))
    _, held, waiting = await c.begin(SHORT_TTL)
    await c.together(lambda: c.cluster.pause(c.cluster.leader, c.cluster.away))
    lock, put = c.ask(other, "b", wait_ms=1000), other.driver.send("put", other.id, "k", "v")
    reasons, advice = UNAVAILABLE, ["again", "check"]
    await is_lost(held)
    try:
        await is_refused(put, reasons, advice)
        if c.language == "java" and (await lock.wait("failed"))["kind"] == "timeout":  # as in its earlier releases
            await is_refused(lock, ["LOCK_WAIT_TIMEOUT"], ["quorum", "no leader"], kind="timeout")
        else:
            await is_refused(lock, reasons, advice)
    finally:
        await c.together(c.cluster.heal)
    await moves_on(c, held, waiting)
    await moves_on(c, *standby)


async def leader_killed(c):
    """tokens and queues stay when the leader of the members is killed"""
    client, held, waiting = await c.begin()
    await c.together(lambda: c.cluster.kill(c.cluster.leader))
    await c.hold(client, "b")
    await is_kept(held)
    require(not waiting.events, f"the wait has ended: {waiting.events}")
    await c.release(held)
    await waiting.wait("held")


async def sidecar_killed(c):
    """the holder at a killed sidecar stops before the next grant and can lock again, and a waiter stays"""
    standby = await c.stand_by(await c.holder())
    client, held, waiting = await c.begin(SHORT_TTL)
    await c.together(lambda: c.cluster.kill(c.cluster.home, c.cluster.agent))
    if c.language != "java":  # it may keep its token
        await is_lost(held)
    await c.together(c.cluster.heal)
    await moves_on(c, held, waiting)
    await moves_on(c, *standby)
    await lock_again(c, client)


async def sidecar_restarted(c: Contest) -> None:
    """after a graceful restart of the sidecar, a lock lasts as long as its block, and a waiter stays"""
    client, block, waiting = await c.begin(block=True)
    standby = await c.stand_by(client)
    await c.together(lambda: c.cluster.stop(c.cluster.home, c.cluster.agent))
    if c.language != "java":  # it keeps its session
        await is_signalled(block)
    await c.together(c.cluster.heal)
    await stays_out(c, block, waiting)
    await moves_on(c, *standby)


async def holder_killed(c):
    """the lock of a killed holder moves on before its TTL, also if it has forked"""
    client, held, waiting = await c.begin()
    await c.together(lambda: None)
    children = []
    try:
        for kind in ("python", "c") if c.language == "python" else ():
            children.append(child := await c.holder_driver.send("fork", client.id, kind).wait("done"))
            require(child["held"] == 0, f"the forked child holds the lock after a fork in {kind}")
            require(child["warned"], f"an inherited candidate gave no warning after a fork in {kind}")
            await is_kept(held)
        await c.together(lambda: _kill(c.holder_drivers()))
        await waiting.wait("held")
    finally:
        for child in children:
            os.kill(child["pid"], signal.SIGKILL)


async def pod_stopped(c: Contest) -> None:
    """a sidecar that stops right after its application frees the lock before its TTL"""
    _, _, waiting = await c.begin()
    await c.together(lambda: _kill(c.holder_drivers()))
    await c.together(lambda: c.cluster.stop(c.cluster.home, c.cluster.agent))
    await waiting.wait("held")


async def _kill(drivers):
    await asyncio.gather(*(driver.kill() for driver in drivers))


async def lock_again(c, client):
    """The Java client fails calls until it has heard that its session expired. The others just wait."""

    async def granted():
        outcome = await c.ask(client, "b").wait("granted", "failed")
        require(outcome["event"] == "granted" or c.language == "java", f"the next call failed: {outcome}")
        return outcome["event"] == "granted"

    await until("a new lock", granted)


# The scenarios of one step run at the same time, because their faults touch only their own connections.
# In the first steps, members and agents behave alike, so the languages alternate between the two.
ALTERNATING_STEPS = [
    [mixed],  # alone, because it has no time limit, and all processes are still slow after their start
    [errors, late, broken, session_closed, cancelled],
    [timeouts, watch],
    [one_block, block_fails, block_cancelled, candidate_closed, leader_fails, client_closed, first_job, names],
    [crowd, shared_hold],
]
STEPS = [
    *ALTERNATING_STEPS,
    [cut, delayed, lost_under_work, silent, time_limit],
    [sidecar_restarted],
    [denied],
    [token_changes],
    [holder_stopped],
    [blocked],
    [sidecar_stopped],
    [quorum_lost],
    [leader_killed],
    [sidecar_killed],
    [holder_killed],
    [pod_stopped],
]
LONG_STEPS = [[no_sidecar], [crowd_served], [denied_again]]
ONLY = {
    blocked: ("python", "node"),
    shared_hold: ("python",),  # the others have no object for a hold before its grant
}

# Bugs that are planted in the Python client: the scenario, what it must report, a file, a text, and its replacement.
BUGS = {
    "counts from the pong": (
        delayed,
        "for more than a TTL",
        "_guarantee.py",
        "sent, sent_wall = self._sent.pop(sequence)",
        "sent, sent_wall = now(), time_of_day()",
    ),
    "ignores a closed connection": (
        cut,
        "ignored the closed connection",
        "_session.py",
        "self._give_up(error)",
        "time.sleep(self._stream.guarantee.left() if self._stream else 0); self._give_up(error)",
    ),
    "ignores a fork": (
        holder_killed,
        "the forked child holds",
        "_session.py",
        "if self._pid == os.getpid():",
        "if True:",
    ),
}
