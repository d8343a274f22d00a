"""What is special to Python in update() and transact(). tests/clients/value-cases.txt has the rest."""

import asyncio
import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress

import pytest
from support import PATIENCE, Proxy

from synod_client import Client, InvalidArgument, SynodError, Unavailable, _turns, _update


def increment(old):
    return str(int(old or 0) + 1)


def test_an_update_gives_up_after_the_timeout(synod, monkeypatch):
    clock, ahead = _update.now, [0]
    monkeypatch.setattr(_update, "now", lambda: clock() + ahead[0])

    def overtaken(old):
        if synod.put("k", "other") and old:
            ahead[0] = 3600
        return "mine"

    with pytest.raises(SynodError) as raised:
        synod.update("k", overtaken)
    assert (raised.value.reason, raised.value.maybe_applied) == ("REVISION_MISMATCH", False)
    assert synod.list_values().entries[0].version == 2


def test_threads_and_tasks_take_turns_and_leave_nothing_behind(synod, monkeypatch):
    monkeypatch.setattr(_turns, "_TURN_SECONDS", PATIENCE)
    seen = []

    def change(old):
        seen.append(old)
        return increment(old)

    async def main():
        tasks = [asyncio.create_task(synod.update_async("k", change)) for _ in range(30)]
        await asyncio.sleep(0)
        for each in tasks[10:20]:
            each.cancel()
        await asyncio.gather(*(asyncio.to_thread(synod.update, "k", change) for _ in range(10)))
        return [(await each).data for each in tasks[:10] + tasks[20:]]

    assert asyncio.run(main()) == [b"%d" % each for each in range(1, 21)]
    assert len(seen) == int(synod.get("k").data) == 30
    assert not synod._session().turns._queues


def test_a_function_that_hangs_loses_its_turn(synod):
    entered, finish = threading.Event(), threading.Event()

    def hang(old):
        entered.set()
        assert finish.wait(PATIENCE)
        return increment(old)

    with ThreadPoolExecutor() as pool:
        slow = pool.submit(synod.update, "k", hang)
        entered.wait(PATIENCE)
        assert synod.update("k", increment).data == b"1"
        finish.set()
        assert slow.result().data == b"2"


def test_an_update_that_always_has_conflicts_lets_the_next_one_pass(synod):
    entered = threading.Event()

    def overtaken(old):
        entered.set()
        if old != b"next":
            synod.put("k", "rival")
        return "last"

    with ThreadPoolExecutor() as pool:
        loser = pool.submit(synod.update, "k", overtaken)
        entered.wait(PATIENCE)
        synod.update("k", lambda old: "next")
        assert loser.result().data == b"last"


def test_a_turn_outlasts_a_slow_call_but_not_a_slow_function(monkeypatch):
    clock = [100.0]
    monkeypatch.setattr(_turns, "now", lambda: clock[0])
    turns, first, second = _turns.Turns(), _turns.Turn(frozenset("k")), _turns.Turn(frozenset("k"))
    turns.join(first)
    turns.join(second)
    first.calls.add("read")
    clock[0] += 60
    assert turns.until_begun(second)
    first.end_call("read")
    clock[0] += 0.5
    assert turns.until_begun(second)
    clock[0] += 0.5
    assert not turns.until_begun(second)


def test_updates_do_not_conflict_while_the_cluster_is_slow(synod, monkeypatch):
    clock, call, seen = [100.0], synod._call, []
    monkeypatch.setattr(_turns, "now", lambda: clock[0])

    def slow_call(*arguments):
        clock[0] += 60
        turns = synod._session().turns
        for waiter in turns._front("k", 2)[1:]:
            turns.until_begun(waiter)
        return call(*arguments)

    async def main():
        await asyncio.gather(
            *(synod.update_async("k", lambda old: seen.append(old) or increment(old)) for _ in range(5))
        )

    monkeypatch.setattr(synod, "_call", slow_call)
    asyncio.run(main())
    assert seen == [None, b"1", b"2", b"3", b"4"]


def test_in_an_outage_all_waiters_fail_without_a_write(synod):
    proxy = Proxy()
    proxy.down = True
    client = Client(proxy.endpoint, timeout=0.2)

    async def main():  # one turn after the other would take longer than the limit
        calls = asyncio.gather(*(client.update_async("k", increment) for _ in range(500)), return_exceptions=True)
        return await asyncio.wait_for(calls, PATIENCE)

    assert {(type(each), each.maybe_applied) for each in asyncio.run(main())} == {(Unavailable, False)}


def test_all_reads_of_an_attempt_have_one_revision(synod):
    seen = []

    async def copy(tx):
        await asyncio.gather(tx.get("a"), tx.get("missing"))
        if not seen:
            await synod.put_async("b", "new")
        seen.append(await tx.get("b"))
        tx.put("a", seen[-1])
        tx.delete("b")
        return await tx.get("a"), await tx.get("b")

    synod.put("b", "old")
    assert asyncio.run(synod.transact_async(copy)) == (b"new", None)
    assert seen == [b"old", b"new"]
    assert synod.keys() == ["a"]


def test_a_transaction_starts_again_after_a_compaction(synod):
    attempts = []

    def read(tx):
        attempts.append(tx.get("a"))
        if len(attempts) == 1:
            synod.put("a", "1")
            synod._call("ValueService/CompactHistory", {"keepFromRevision": synod.put("b", "2")})
        with suppress(SynodError):
            return tx.get("b")

    synod.put("a", "0")
    assert synod.transact(read) == b"2"
    assert attempts == [b"0", b"1"]


def test_a_compaction_alone_is_no_conflict(synod):
    runs = []

    def book(tx):
        runs.append(tx.list_values("seats/"))
        synod._call("ValueService/CompactHistory", {"keepFromRevision": synod.put("other", "1")})
        tx.get("price")
        tx.put("seats/1", "mine")

    synod.transact(book)
    assert (runs, synod.get("seats/1").data) == ([{}], b"mine")


@pytest.mark.filterwarnings("ignore:coroutine .* was never awaited")
def test_a_faulty_function_stores_nothing(synod):
    def ignores_an_error(tx):
        tx.put("k", "1")
        with suppress(InvalidArgument):
            tx.put("other", 2)

    async def forgets_to_await(tx):
        tx.put("k", "1" if tx.get("k") else "2")

    for mistake in (
        lambda: synod.transact(ignores_an_error),
        lambda: synod.transact(forgets_to_await),
        lambda: asyncio.run(synod.transact_async(forgets_to_await)),
        lambda: synod.transact(lambda tx: tx).put("k", "late"),
    ):
        with pytest.raises(InvalidArgument):
            mistake()
    assert not synod.keys()


def test_an_update_inside_another_is_refused(synod):
    async def in_task(tx):
        tx.put("k", "outer")
        await asyncio.gather(synod.update_async("inner", increment))

    for mistake in (
        lambda: synod.transact(lambda tx: synod.transact(lambda inner: inner.put("inner", ""))),
        lambda: synod.transact(lambda tx: (tx.put("k", "outer"), synod.update("inner", increment))),
        lambda: synod.update("k", lambda old: synod.update("inner", increment).data),
        lambda: asyncio.run(synod.transact_async(in_task)),
    ):
        with pytest.raises(InvalidArgument, match="inside"):
            mistake()
    assert not synod.keys()
    assert synod.update("k", increment).data == b"1"


def test_a_transaction_whose_task_can_still_write_stores_nothing(synod):
    tasks = []

    async def credit(tx):
        await asyncio.Future()
        tx.put("b", "130")

    async def transfer(tx):
        tx.put("a", "70")
        tasks.append(asyncio.create_task(credit(tx)))

    with pytest.raises(InvalidArgument, match="its tasks"):
        asyncio.run(synod.transact_async(transfer))
    assert not synod.keys()


def test_a_task_without_the_transaction_may_outlast_it_and_update_later(synod):
    async def main():
        stored = asyncio.Event()

        async def later():
            await stored.wait()
            return await synod.update_async("k", increment)

        async def first(tx):
            tx.put("k", "1")
            return [asyncio.create_task(later())]

        [task] = await synod.transact_async(first)
        stored.set()
        return await task

    assert asyncio.run(main()).data == b"2"
