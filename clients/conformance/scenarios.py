"""What every client must do under each fault. The first line of a docstring is the name in the output."""

import asyncio
import os
import signal

from cluster import micros, require, until
from contest import last_held

SHORT_TTL = 3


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
    for wait_ms in (0, 100):
        error = await c.ask(client, wait_ms=wait_ms).wait("failed", "granted")
        require(error.get("kind") == "timeout", f"expected a timeout: {error}")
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
    await waiting.wait("held")


async def sidecar_stopped(c):
    """the holder at a stopped sidecar stops before the next grant"""
    _, held, waiting = await c.begin(SHORT_TTL)
    await c.together(lambda: c.cluster.pause(c.cluster.home, c.cluster.agent))
    await is_lost(held)
    await waiting.wait("held")
    await c.together(c.cluster.resume)


async def quorum_lost(c):
    """without a quorum, the holder stops, and calls fail with advice"""
    other = await c.holder()
    await c.release(await c.hold(other))
    _, held, waiting = await c.begin(SHORT_TTL)
    await c.together(lambda: c.cluster.pause(c.cluster.leader, c.cluster.away))
    lock, put = c.ask(other, "b", wait_ms=1000), other.driver.send("put", other.id, "k", "v")
    reasons, advice = ["NO_LEADER", "LEADER_CHANGED", "SIDECAR_UNAVAILABLE", "DEADLINE_EXCEEDED"], ["again", "check"]
    await is_lost(held)
    try:
        await is_refused(put, reasons, advice)
        if c.language == "java" and (await lock.wait("failed"))["kind"] == "timeout":  # as in its earlier releases
            await is_refused(lock, ["LOCK_WAIT_TIMEOUT"], ["quorum"], kind="timeout")
        else:
            await is_refused(lock, reasons, advice)
    finally:
        await c.together(c.cluster.heal)
    await c.release(held)
    await waiting.wait("held")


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
    """the holder at a killed sidecar stops before the next grant, and can lock again"""
    client, held, waiting = await c.begin(SHORT_TTL)
    await c.together(lambda: c.cluster.kill(c.cluster.home, c.cluster.agent))
    if c.language != "java":  # it may keep its token
        await is_lost(held)
    await c.together(c.cluster.heal)
    await c.release(held)
    await waiting.wait("held")
    await lock_again(c, client)


async def holder_killed(c):
    """the lock of a killed holder moves on before its TTL, also if it has forked"""
    _, _, waiting = await c.begin()
    await c.together(lambda: None)
    child = await c.holder_driver.send("fork").wait("done") if c.language == "python" else None
    try:
        require(not child or child["held"] == 0, "the forked child holds the lock")
        await c.together(lambda: _kill(c.holder_drivers()))
        await waiting.wait("held")
    finally:
        if child:
            os.kill(child["pid"], signal.SIGKILL)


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
STEPS = [
    [mixed, timeouts, errors, late, broken, session_closed, cancelled, watch],
    [cut, delayed],
    [token_changes],
    [holder_stopped],
    [blocked],
    [sidecar_stopped],
    [quorum_lost],
    [leader_killed],
    [sidecar_killed],
    [holder_killed],
]
LONG_STEPS = [[no_sidecar]]
ONLY = {blocked: ("python", "node")}

# Bugs that are planted in the Python client: the scenario, what it must report, a file, a text, and its replacement.
BUGS = {
    "counts from the pong": (
        delayed,
        "for more than a TTL",
        "_guarantee.py",
        "sent, sent_wall = self._sent.pop(sequence)",
        "sent, sent_wall = time.monotonic(), time.time()",
    ),
    "ignores a closed connection": (
        cut,
        "ignored the closed connection",
        "_session.py",
        "self._disconnect(error)",
        "time.sleep(self._guarantee.left()); self._disconnect(error)",
    ),
    "has no fork handler": (
        holder_killed,
        "the forked child holds",
        "_client.py",
        "os.register_at_fork(after_in_child=_after_fork)",
        "",
    ),
}
