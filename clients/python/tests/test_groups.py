"""Groups at a real member and through an agent, and with a sidecar that follows a script."""

import asyncio
import os
import pickle
import signal
import subprocess
import sys
import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, suppress

import pytest
from support import PATIENCE, Proxy, Script, run, settle, until

from synod_client import AccessDenied, Client, InvalidArgument, LockLost

AGENT = {"SYNOD_HTTP_ENDPOINT": os.getenv("AGENT_HTTP_ENDPOINT"), "SYNOD_TOKEN_FILE": os.getenv("SYNOD_TOKEN_FILE", "")}


@pytest.fixture
def connect(synod, request, monkeypatch):
    """Returns a function that creates clients. With the parameter "agent", all new clients use an agent."""
    if getattr(request, "param", "") == "agent":
        if not AGENT["SYNOD_HTTP_ENDPOINT"]:
            pytest.skip("tests/clients/run provides the agent")
        for name, value in AGENT.items():
            monkeypatch.setenv(name, value)
    with ExitStack() as clients:
        yield lambda identity, **options: clients.enter_context(Client(identity=identity, **options))


everywhere = pytest.mark.parametrize("connect", ["member", "agent"], indirect=True)


class Consumer:
    """A replica whose blocks wait for their signal, and store their token if the shard moves."""

    def __init__(self, client, shards, **options):
        self.client, self.running, self.ended = client, {}, []
        self.group = client.group("orders", shards=shards, **options)
        self.group.each(self._consume)

    def _consume(self, shard):
        self.running[shard.number] = shard
        shard.lost.wait()
        try:
            if moving := shard.moving:
                self.client.put(f"position/{shard.number}", str(shard.token), while_held=shard)
        finally:
            self.ended.append((shard.number, moving))
            del self.running[shard.number]


def shares(*consumers):
    return [len(each.running) for each in consumers]


@everywhere
def test_a_new_replica_gets_its_share_and_a_moving_shard_can_fence_a_write(connect, caplog):
    first = Consumer(connect("a"), 6, value="http://a")
    until(lambda: shares(first) == [6])
    tokens = {number: shard.token for number, shard in first.running.items()}
    second = Consumer(connect("b"), 6)
    until(lambda: shares(first, second) == [3, 3])
    assert sorted(first.ended) == [(number, True) for number in sorted(second.running)]
    for number, shard in second.running.items():
        assert int(second.client.get(f"position/{number}").data) == tokens[number] < shard.token

    router = connect("router").group("orders", shards=6)
    assert [(each.identity, each.value, each.shards) for each in router.replicas()] == [
        ("a", b"http://a", tuple(sorted(first.running))),
        ("b", b"", tuple(sorted(second.running))),
    ]
    assert asyncio.run(router.owner_async(min(second.running))).identity == "b"
    assert connect("other").group("orders", shards=7).owner(0) is None

    first.group.leave()
    assert [moving for _, moving in first.ended] == [True] * 6
    until(lambda: shares(first, second) == [0, 6])
    assert [each.identity for each in router.replicas()] == ["b"]
    assert not caplog.records


# The clients for Go and Node do this through an agent.
@pytest.mark.parametrize("connect", ["member", "agent"] if os.getenv("ALL_PLACES") else ["member"], indirect=True)
def test_one_replica_holds_all_shards_and_hands_them_over(connect):
    consumer = Consumer(connect("a"), 1024)
    until(lambda: shares(consumer) == [1024])
    assert consumer.group.replicas()[0].shards == tuple(range(1024))
    assert not consumer.ended
    consumer.client.close()
    until(lambda: len(consumer.ended) == 1024)
    # A block that has exceeded the TTL logs its loss, which the next test must not see.
    until(lambda: not any(thread.name.startswith("synod-shard-") for thread in threading.enumerate()))


@everywhere
def test_a_failed_block_starts_again_and_harms_no_other(connect, caplog):
    starts = []

    @connect("a").group("orders", shards=2).each
    def consume(shard):
        starts.append(shard.number)
        if starts.count(0) == 1 and shard.number == 0:
            raise SystemExit("no paper")
        shard.lost.wait()

    until(lambda: sorted(starts) == [0, 0, 1] and caplog.records)
    assert [(record.levelname, record.args) for record in caplog.records] == [("ERROR", (0, "orders"))]


@everywhere
def test_work_that_outlasts_its_block_gets_the_signal(connect):
    shards = []

    connect("a").group("orders", shards=1).each(shards.append)

    until(lambda: shards)
    assert shards[0].lost.wait(PATIENCE)


@everywhere
def test_replicas_get_their_shards_again_after_an_outage(connect, caplog):
    proxy = Proxy()
    consumers = [Consumer(connect(name, endpoint=proxy.endpoint), 8) for name in "ab"]
    until(lambda: shares(*consumers) == [4, 4])
    proxy.down = True
    proxy.cut()
    until(lambda: [len(each.ended) for each in consumers] >= [4, 4] and shares(*consumers) == [0, 0])
    assert not any(moving for each in consumers for _, moving in each.ended[-4:])
    proxy.down = False
    until(lambda: shares(*consumers) == [4, 4])
    assert caplog.text.count("was lost") == 2


@everywhere
def test_a_group_without_shards_lists_its_replicas(connect):
    def names(view):
        return [(each.identity, each.value) for each in view.replicas]

    group = connect("a").group("web", value="http://a")
    views = connect("router").group("web").watch()
    assert names(next(views)) == []
    for _ in range(2):
        with group.join():
            assert names(next(views)) == [("a", b"http://a")]
            with pytest.raises(RuntimeError, match="already in the group"):
                group.join()
        assert not group.replicas()
        assert any(not view.replicas for view in views)


def test_a_view_routes_by_the_number_of_shards_that_is_in_force(connect):
    router = connect("router").group("orders", shards=1000)
    views = router.watch()
    assert next(views).owner_of("tenant-17") is None
    Consumer(connect("a"), 64, max_shards=7)
    view = next(each for each in views if each.replicas and len(each.replicas[0].shards) == 7)
    assert view.owner_of("tenant-17") == view.owner(6) == view.replicas[0]
    assert view.owner(806) is None
    assert router.owner(6) is None


def test_max_shards_gives_each_replica_one_number(connect):
    consumers = [Consumer(connect(name), 8, max_shards=1) for name in "abc"]
    until(lambda: shares(*consumers) == [1, 1, 1])
    assert len({number for each in consumers for number in each.running}) == 3


def test_the_fence_of_a_shard_works_in_another_client_until_the_shard_is_released(connect):
    consumer, other = Consumer(connect("a"), 1), connect("b")
    until(lambda: consumer.running)
    fence = pickle.loads(pickle.dumps(consumer.running[0].fence))
    other.put("k", "1", while_held=fence)
    consumer.group.leave()
    with pytest.raises(LockLost):
        other.put("k", "2", while_held=fence)


@everywhere
def test_cancelling_the_group_moves_the_shards_of_its_tasks(connect, caplog):
    client = connect("a")
    group = client.group("orders", shards=2)

    async def consume(shard):
        try:
            await asyncio.Future()
        finally:
            await client.put_async(f"position/{shard.number}", str(shard.moving), while_held=shard)

    async def main():
        task = asyncio.create_task(group.run_async(consume))
        async for view in group.watch_async():
            if view.owner(0) and view.owner(1):
                break
        await asyncio.to_thread(until, lambda: len(group._membership._tasks) == 2)
        task.cancel()
        with pytest.raises(asyncio.CancelledError):
            await task
        assert not await group.replicas_async()

    asyncio.run(main())
    assert [client.get(f"position/{number}").data for number in range(2)] == [b"True"] * 2
    assert not caplog.records


@pytest.mark.parametrize(
    ("start", "ending", "status"),
    [
        ("group.run(consume)", signal.SIGTERM, 143),
        ("os._exit = exit_only_in_main_thread; group.run(consume)", signal.SIGTERM, 143),
        ("group.run(consume)", signal.SIGINT, -signal.SIGINT),
        ("asyncio.run(group.run_async(consume_async))", signal.SIGTERM, 143),
        ("signal.signal(signal.SIGTERM, lambda *_: synod.close()); group.run(consume)", signal.SIGTERM, 0),
        ("group.each(consume); sys.stdin.read()", None, 0),
    ],
)
def test_a_process_that_is_asked_to_stop_hands_its_shard_over(synod, start, ending, status):
    program = f"""
import asyncio, os, signal, sys, threading
from synod_client import Client
signal.signal(signal.SIGINT, signal.default_int_handler)
synod = Client()
group = synod.group("orders", shards=1)
def consume(shard):
    print(flush=True)
    shard.lost.wait()
    synod.put("moved", str(shard.moving), while_held=shard)
async def consume_async(shard):
    try:
        print(flush=True)
        await asyncio.Future()
    finally:
        await synod.put_async("moved", str(shard.moving), while_held=shard)
def exit_only_in_main_thread(status, exit=os._exit):
    exit(status) if threading.current_thread() is threading.main_thread() else threading.Event().wait()
{start}
"""
    with subprocess.Popen([sys.executable, "-c", program], stdin=subprocess.PIPE, stdout=subprocess.PIPE) as process:
        assert process.stdout.readline()
        process.send_signal(ending) if ending else process.stdin.close()
        assert process.wait(PATIENCE) == status
    assert synod.get("moved").data == b"True"
    assert not synod.group("orders").replicas()


def test_a_forked_child_has_no_shard_and_can_join_by_itself(synod):
    run("""
import os, queue
from synod_client import Client
group, shards = Client().group("orders", shards=2, max_shards=1), queue.SimpleQueue()
def consume(shard):
    shards.put(shard)
    shard.lost.wait()
group.each(consume)
inherited = shards.get()
if child := os.fork():
    assert os.waitpid(child, 0)[1] == 0 and not inherited.lost.is_set()
    assert [each.shards for each in group.replicas()] == [(inherited.number,)]
else:
    assert inherited.lost.is_set() and not inherited.held
    group.leave()
    group.each(consume)
    assert shards.get().number != inherited.number
""")


def test_the_shard_of_a_key_is_its_crc_32():
    group = Client().group("orders", shards=1000)
    assert [group.shard_of(key) for key in ("tenant-17", "Zürich 🚲", b"tenant-17", "")] == [806, 78, 806, 0]


def test_wrong_use_says_what_to_do(synod):
    async def coroutine(shard):
        pass

    settle(synod)  # each() does not wait for a session that opens slowly, and would only log the refusal
    for call in (
        lambda: synod.group("orders", shards=1025),
        lambda: synod.group("orders", shards=4, max_shards=0),
        lambda: synod.group("orders", value="x" * 513),
        lambda: synod.group("orders").each(print),
        lambda: synod.group("orders").shard_of("key"),
        lambda: synod.group("orders", shards=4).shard_of(17),
        lambda: synod.group("orders", shards=4).owner(4),
        lambda: synod.group("orders", shards=4).join(),
        lambda: synod.group("a b", shards=4).each(print),
        lambda: synod.group("a b", shards=4).run(print),
        lambda: synod.group("a b").replicas(),
    ):
        with pytest.raises(InvalidArgument):
            call()
    with pytest.raises(TypeError, match="run_async"):
        synod.group("orders", shards=4).each(coroutine)


class GroupScript(Script):
    def __init__(self):
        super().__init__(ttl=1)
        self.group = self.client.group("orders", shards=8)

    def admit(self, previous=()):
        hold = self.requests.get(timeout=PATIENCE)["hold"]
        assert hold["group"]["previousShards"] == list(previous)
        return self.grant(hold["id"])

    def give(self, shard):
        id = self.hold()
        self.send(granted={"id": id, "fencingToken": id, "shard": shard, "lock": f"shard-{shard}"})
        return id

    def next_drop(self):
        """Skips the request for the next shard."""
        while "drop" not in (request := self.requests.get(timeout=PATIENCE)):
            pass
        return request["drop"]

    def drops(self, count):
        drops = [self.requests.get(timeout=PATIENCE)["drop"] for _ in range(count)]
        return {drop["id"]: drop.get("outcome", "").removeprefix("JOB_OUTCOME_") for drop in drops}


@pytest.fixture
def script():
    return GroupScript()


@pytest.fixture
def threads(script):
    with ThreadPoolExecutor(2) as threads, script.client:
        yield threads


def test_a_stuck_block_keeps_its_shard_even_after_its_replica_has_left(script, threads):
    shards, over = [], threading.Event()
    running = threads.submit(script.group.run, lambda shard: (shards.append(shard), over.wait(PATIENCE)))
    place, stuck, waiting = script.admit(), script.give(3), script.hold()
    until(lambda: shards)
    script.send(stop={"id": stuck, "reason": "MOVED", "message": ""})
    until(shards[0].lost.is_set)
    before = script.pings
    until(lambda: script.pings > before + 25)  # more than two TTLs
    assert script.requests.empty()
    assert shards[0].moving

    script.group.leave()
    assert script.drops(2) == {waiting: "NOT_STARTED", place: ""}
    assert not shards[0].held
    running.result(PATIENCE)
    script.await_pings(15)
    assert script.requests.empty()
    fence = {"kind": "CLAIM_KIND_LOCK", "name": "shard-3", "fencingToken": stuck}
    assert script.called("ReportStuckWork")[0]["fences"] == [fence]
    over.set()
    assert list(script.drops(1)) == [stuck]


def test_a_replica_joins_again_with_the_shards_that_it_has_lost(script, threads):
    begun = threading.Semaphore(0)

    def consume(shard):
        begun.release()
        if shard.number == 1:
            raise ValueError("no paper")
        shard.lost.wait()

    def lose(place, shard):
        waiting = script.hold()
        assert begun.acquire(timeout=PATIENCE)
        script.end(shard, "BROKEN", "FAILED_PRECONDITION")
        script.end(place, "BROKEN", "FAILED_PRECONDITION")
        assert script.drops(1) == {waiting: "NOT_STARTED"}

    threads.submit(script.group.run, consume)
    place, failing = script.admit(), script.give(1)
    messages = dict(each for _ in range(2) for each in script.requests.get(timeout=PATIENCE).items())
    drop = {"id": failing, "outcome": "JOB_OUTCOME_FAILED", "error": "ValueError: no paper", "graceful": False}
    assert messages["drop"] == drop
    assert begun.acquire(timeout=PATIENCE)
    script.end(failing)
    script.requests.put({"hold": messages["hold"]})
    lose(place, script.give(5))
    script.end(script.hold(), "PERMISSION_DENIED", "PERMISSION_DENIED")  # no longer an error of the call
    lose(script.admit(previous=[5]), script.give(6))
    script.admit(previous=[6])


@pytest.mark.parametrize("in_tasks", [False, True])
def test_a_shard_that_moves_before_its_work_has_started_is_dropped(script, threads, caplog, in_tasks):
    group, started = script.group, []
    threads.submit(lambda: asyncio.run(group.run_async(started.append)) if in_tasks else group.run(started.append))
    script.admit()
    id = script.hold()
    script.send(stop={"id": id, "reason": "MOVED", "message": ""})  # first, so that the work cannot win the race
    script.send(granted={"id": id, "fencingToken": id, "shard": 3, "lock": "shard-3"})
    assert script.next_drop()["outcome"] == "JOB_OUTCOME_NOT_STARTED"
    assert not started
    assert not caplog.records


def test_a_blocked_event_loop_gives_its_new_shard_back_and_asks_again_when_it_runs(script, threads, caplog):
    started, loops, blocking = [], [], threading.Event()

    async def main():
        loops.append(asyncio.get_running_loop())
        await script.group.run_async(started.append)

    threads.submit(asyncio.run, main())
    script.admit()
    id = script.hold()
    loops[0].call_soon_threadsafe(blocking.wait, PATIENCE)
    script.send(granted={"id": id, "fencingToken": id, "shard": 3, "lock": "shard-3"})

    assert script.drops(1) == {id: "NOT_STARTED"}
    until(lambda: "event loop is blocked" in caplog.text)
    assert script.requests.empty()
    blocking.set()
    script.give(4)
    until(lambda: [shard.number for shard in started] == [4])


def test_a_server_that_skips_the_exit_functions_causes_a_warning():
    program = """if True:
        import signal
        from synod_client import Client
        def handle_exit(*_): pass
        handle_exit.__module__ = "uvicorn.server"
        signal.signal(signal.SIGTERM, handle_exit)
        Client("127.0.0.1:1").group("orders", shards=1).each(print)"""
    ended = subprocess.run([sys.executable, "-c", program], capture_output=True, timeout=PATIENCE, check=True)
    assert b"close the client at the end of the lifespan" in ended.stderr


def test_work_cannot_release_its_shard_and_so_hide_its_failure(script, threads):
    def consume(shard):
        shard.release()
        asyncio.run(shard.release_async())
        raise ValueError(f"held: {shard.held}")

    threads.submit(script.group.run, consume)
    script.admit()
    drop = {"id": script.give(3), "outcome": "JOB_OUTCOME_FAILED", "error": "ValueError: held: True", "graceful": False}
    assert script.next_drop() == drop


def test_clearing_the_signal_of_a_move_does_not_hide_a_loss(script, threads):
    shards, over = [], threading.Event()
    threads.submit(script.group.run, lambda shard: (shards.append(shard), over.wait(PATIENCE)))
    script.admit()
    id = script.give(3)
    until(lambda: shards)
    script.send(stop={"id": id, "reason": "MOVED", "message": ""})
    lost = shards[0].lost
    assert lost.wait(PATIENCE)
    lost.clear()
    assert not lost.is_set()
    script.end(id, "BROKEN", "FAILED_PRECONDITION")
    until(lambda: not shards[0].held)
    assert lost.is_set()
    over.set()


def test_a_loss_also_cancels_the_clean_up_after_a_move(script, threads):
    signals, begun = [], threading.Event()

    async def consume(shard):
        begun.set()
        for _ in range(2):
            with suppress(asyncio.CancelledError):
                await asyncio.Future()
            signals.append(shard.moving)

    threads.submit(asyncio.run, script.group.run_async(consume))
    script.admit()
    id = script.give(3)
    assert begun.wait(PATIENCE)
    script.send(stop={"id": id, "reason": "MOVED", "message": ""})
    until(lambda: signals == [True])
    script.end(id, "BROKEN", "FAILED_PRECONDITION")
    until(lambda: signals == [True, False])


def test_a_missing_right_is_an_error_of_the_first_join(script, threads):
    joining = threads.submit(script.group.each, print)
    script.end(script.hold(), "PERMISSION_DENIED", "PERMISSION_DENIED")
    assert isinstance(joining.exception(PATIENCE), AccessDenied)


def test_a_full_state_is_logged_once_and_the_replica_keeps_trying(script, threads, caplog):
    joining = threads.submit(script.group.each, print)
    for _ in range(2):
        script.end(script.hold(), "STATE_QUOTA", "RESOURCE_EXHAUSTED")
    assert joining.result(PATIENCE) is print
    script.admit()
    assert caplog.text.count("'orders' does not run") == 1
