"""A mistake in a call is never silent, and an error tells whether a write may have happened."""

import asyncio
import json
import threading
from concurrent.futures import ThreadPoolExecutor
from unittest.mock import AsyncMock, create_autospec

import pytest
from support import PATIENCE, Proxy, Script, break_lock, queued, until

from synod_client import Client, Condition, Fence, InvalidArgument, LockLost, Operation, SynodError, _stream

WRITE = [Operation.put("k", "new")]


@pytest.mark.parametrize("form", ["", "_async"])
@pytest.mark.parametrize(
    ("method", "arguments", "options"),
    [
        ("put", ("k", "new"), {"while_held": None}),
        ("put", ("k", "new"), {"while_held": []}),
        ("put", ("k", "new"), {"while_held": False}),
        ("put", ("k", "new"), {"if_revision": None}),
        ("delete", ("k",), {"if_revision": None}),
        ("delete_prefix", ("k",), {"while_held": None}),
        ("update", ("k", lambda old: "new"), {"while_held": None}),
        ("commit", (), {"when": [], "then": WRITE}),
    ],
)
def test_an_empty_guard_is_refused_and_changes_nothing(synod, method, arguments, options, form):
    def write():
        result = getattr(synod, method + form)(*arguments, **options)
        if form:
            asyncio.run(result)

    synod.put("k", "old")
    with pytest.raises(InvalidArgument, match=next(iter(options))):
        write()
    assert synod.get("k").data == b"old"


def test_an_empty_namespace_variable_is_refused(monkeypatch):
    monkeypatch.setenv("SYNOD_NAMESPACE", "")
    with pytest.raises(InvalidArgument, match="SYNOD_NAMESPACE"):
        Client()


def test_a_wrong_type_is_refused_before_anything_is_sent(synod):
    proxy = Proxy()
    proxy.down = True
    client = Client(proxy.endpoint, timeout=0.1)
    fences = (True, "lock", 7, [None], {"a": 1}, Fence("a", None), Fence(None, 1), ["a", 1, "key"], ["a", 1])
    for mistake in (
        *(lambda each=each: client.put("k", "", while_held=each) for each in fences),
        *(lambda each=each: client.put("k", "", if_revision=each) for each in (True, "one", "0", 1.0, -1)),
        *(lambda each=each: client.put("k", each) for each in (None, 1, [1], "\ud800")),
        *(lambda each=each: client.lead("k", each) for each in (None, [1], "\ud800")),
        *(lambda each=each: client.commit(when=each) for each in (None, WRITE, Condition.exists("k"), [True])),
        *(lambda each=each: client.lock("k", wait=each) for each in ("1", [1], True)),
        *(lambda each=each: Client(**{each: 5}) for each in ("endpoint", "namespace", "identity", "token_file")),
        lambda: Client(ttl="10"),
        lambda: client.commit(then=[Condition.exists("k")]),
        lambda: client.lock("k", shared="no"),
        lambda: client.lock("k", shared=1),
        lambda: client.put("k", "", while_held=Fence("a", "1")),
        lambda: Operation.put("k", "", bound_to=None),
        lambda: client.lock_all(None),
        lambda: client.get(1),
        lambda: client.keys(None),
        lambda: next(client.watch(None)),
        lambda: client.update("k", "value"),
        lambda: client.transact(lambda tx: None, while_held=None),
        lambda: Operation.put("k", "", bound_to=Fence("a", 1)),
        lambda: Condition.missing(None),
    ):
        with pytest.raises(InvalidArgument):
            mistake()
    assert not proxy.refused


def test_a_buffer_is_copied_in_the_call(synod):
    buffer = bytearray(b"first")
    call = synod.put_async("k", buffer)
    buffer[:] = b"later"
    asyncio.run(call)
    assert synod.get("k").data == b"first"
    assert isinstance(create_autospec(Client).put_async, AsyncMock)


def test_a_fence_works_after_a_trip_through_json(synod):
    with synod.lock("a") as hold, synod.lock_all(["b", "c", "d"]) as locks:
        fences = json.loads(json.dumps([hold.fence, locks.fences]))
        for each in fences:
            synod.put("k", "", while_held=each)
    for each in fences:
        with pytest.raises(LockLost):
            synod.put("k", "", while_held=each)


def test_a_candidate_stands_for_the_leadership_that_it_has_when_the_call_begins(synod):
    with synod.candidate("e") as candidate:
        first = candidate.wait_until_elected()
        synod.put("k", "leader", while_held=candidate)
        with synod.candidate("e") as standby, pytest.raises(LockLost) as raised:
            synod.put("k", "standby", while_held=[standby])
        assert (raised.value.reason, raised.value.maybe_applied) == ("NOT_LEADER", False)

        def lead_again(old):
            first.release()
            assert candidate.wait_until_elected().token > first.token
            return "next leadership"

        with pytest.raises(LockLost):
            synod.update("k", lead_again, while_held=candidate)
    assert synod.get("k").data == b"leader"


@pytest.mark.parametrize(
    ("write", "maybe_applied"),
    [
        (lambda synod: synod.put_async("k", ""), True),
        (lambda synod: asyncio.create_task(synod.put_async("k", "")), True),
        (lambda synod: asyncio.to_thread(synod.put, "k", ""), True),
        (lambda synod: synod.bind("k").acquire_async(), True),
        (lambda synod: asyncio.to_thread(synod.bind("k").acquire), True),
        (lambda synod: asyncio.to_thread(synod.get, "k"), False),
    ],
)
def test_a_cancelled_block_reports_whether_it_has_written(synod, write, maybe_applied):
    async def main():
        async with synod.lock("outer"), synod.lock("inner"):
            await write(synod)
            await asyncio.to_thread(break_lock, synod, "outer")
            await asyncio.sleep(PATIENCE)

    with pytest.raises(LockLost) as raised:
        asyncio.run(main())
    assert raised.value.maybe_applied == maybe_applied


def test_a_loss_reports_an_earlier_write_of_its_block_and_a_refusal_does_not(synod):
    def block(then):
        with synod.lock("a") as hold:
            synod.put("k", "")
            then(hold)

    with pytest.raises(SynodError) as refused:
        block(lambda hold: synod.put("k", "", if_revision=0))
    with pytest.raises(LockLost) as lost:
        block(lambda hold: (break_lock(synod, "a"), hold.lost.wait(PATIENCE)))
    assert (refused.value.maybe_applied, lost.value.maybe_applied) == (False, True)


def test_a_loss_that_hides_the_answer_to_a_write_says_so(synod):
    async def main():
        async with synod.lock("a") as hold:

            def lose():  # keeps the event loop from delivering the answer
                until(lambda: synod.get("k"))
                break_lock(synod, "a")
                hold.lost.wait(PATIENCE)
                hold._cancel_task()

            asyncio.get_running_loop().call_soon(lose)
            await synod.put_async("k", "")

    with pytest.raises(LockLost) as raised:
        asyncio.run(main())
    assert raised.value.maybe_applied


def test_a_block_reports_the_fenced_write_of_another_thread(synod):
    entered, finish = threading.Event(), threading.Event()

    def slow(old):
        entered.set()
        finish.wait(PATIENCE)
        return ""

    def block():
        with synod.lock("a") as hold:
            pool.submit(synod.update, "k", slow, while_held=hold)
            entered.wait(PATIENCE)
            break_lock(synod, "a")
            hold.lost.wait(PATIENCE)
            hold.ensure_held()

    with ThreadPoolExecutor() as pool:
        with pytest.raises(LockLost) as raised:
            block()
        finish.set()
    assert raised.value.maybe_applied


def test_a_bind_that_ends_without_an_answer_may_be_applied():
    script = Script()
    with ThreadPoolExecutor() as pool:
        binding = pool.submit(script.client.bind("k").acquire)
        script.hold()
        script.client.close()
        with pytest.raises(SynodError) as raised:
            binding.result(PATIENCE)
    assert (raised.value.reason, raised.value.maybe_applied) == ("CLIENT_CLOSED", True)


def test_different_sets_queue_in_the_client_by_their_first_name(synod):
    async def main():
        async with synod.lock("hot"):
            crowd = [asyncio.create_task(synod.lock_all(["hot", f"z{i}"]).acquire_async()) for i in range(50)]
            await asyncio.sleep(0)
            async with synod.lock("other"):
                await asyncio.to_thread(until, lambda: queued(synod, "hot") == 8)
                assert len(synod._session()._stream.claims) == 10
                assert not any(each.done() for each in crowd)

    asyncio.run(main())


def test_shared_sets_that_wait_do_not_delay_another_one_with_their_first_name(synod):
    async def main():
        async with synod.lock("busy"):
            crowd = [asyncio.create_task(synod.lock_all(["a", "busy"], shared=True).acquire_async()) for _ in range(8)]
            await asyncio.sleep(0)
            async with synod.lock_all(["a", "free"], shared=True, wait=PATIENCE):
                assert not any(each.done() for each in crowd)

    asyncio.run(main())


def test_a_crowd_of_waiters_leaves_room_for_other_kinds_of_holds(synod, monkeypatch):
    for name, limit in (("_CLAIMS_MAX", 12), ("_RESERVED_CLAIMS", 6), ("_CROWD_MIN", 2)):
        monkeypatch.setattr(_stream, name, limit)

    async def main():
        async with synod.lock("z"):
            crowd = [asyncio.create_task(synod.lock_all([f"a{i}", "z"]).acquire_async()) for i in range(20)]
            await asyncio.sleep(0)
            async with synod.lock("other", wait=PATIENCE), synod.bind("k", wait=PATIENCE):
                assert not any(each.done() for each in crowd)

    asyncio.run(main())
