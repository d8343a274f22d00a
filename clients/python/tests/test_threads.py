"""A cancellation ends `await asyncio.to_thread(work)`, but the hold stays until `work` has returned."""

import asyncio
import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from contextvars import copy_context

import pytest
from support import LONG, PATIENCE, break_lock, connected, holders, settle, until

from synod_client import LockLost, _hold


@pytest.fixture
def client(synod):
    with connected(ttl=LONG) as client:
        yield client


class Work:
    """Ignores its signal. It waits inside a generator, as the code of many libraries does."""

    def __init__(self):
        self.started, self.finish = threading.Event(), threading.Event()

    def __call__(self):
        self.started.set()
        list(self.finish.wait(PATIENCE) for _ in range(1))

    async def start(self, coroutine):
        task = asyncio.create_task(coroutine)
        assert await asyncio.to_thread(self.started.wait, PATIENCE)
        return task

    def assert_keeps(self, client, is_taken):
        settle(client)
        was_taken = is_taken()
        self.finish.set()
        assert was_taken
        until(lambda: not is_taken())


class TracedPool(ThreadPoolExecutor):
    def submit(self, function):
        return super().submit(lambda: function())


async def in_traced_pool(work):
    asyncio.get_running_loop().set_default_executor(TracedPool())
    await asyncio.to_thread(work)


@pytest.mark.parametrize("ending", ["close", "cancel"])
@pytest.mark.parametrize(
    "call",
    [
        asyncio.to_thread,
        in_traced_pool,
        lambda work: asyncio.gather(asyncio.sleep(LONG), asyncio.to_thread(work)),
        lambda work: asyncio.wait_for(asyncio.to_thread(work), LONG),
        lambda work: asyncio.shield(asyncio.to_thread(work)),
        lambda work: asyncio.get_running_loop().run_in_executor(None, copy_context().run, work),
    ],
)
def test_a_lock_stays_until_the_thread_of_its_cancelled_block_returns(synod, client, call, ending):
    work, hold = Work(), client.lock("a")

    async def block():
        async with hold:
            await call(work)

    async def main():
        task = await work.start(block())
        client.close() if ending == "close" else task.cancel()
        with pytest.raises(LockLost if ending == "close" else asyncio.CancelledError):
            await task
        assert hold.lost.is_set()
        work.assert_keeps(synod if ending == "close" else client, lambda: holders(synod, "a"))

    asyncio.run(main())


@pytest.mark.parametrize("wait", [lambda future: future, asyncio.gather, lambda future: asyncio.wait_for(future, LONG)])
def test_a_lock_stays_for_a_plain_executor_if_the_client_cancels_its_block(synod, client, wait):
    work = Work()

    async def block():
        async with client.lock("a"):
            await wait(asyncio.get_running_loop().run_in_executor(None, work))

    async def main():
        task = await work.start(block())
        client.close()
        with pytest.raises(LockLost):
            await task
        work.assert_keeps(synod, lambda: holders(synod, "a"))

    asyncio.run(main())


def test_a_plain_with_keeps_its_lock_after_a_timeout(client):
    work = Work()

    async def main():
        with pytest.raises(asyncio.TimeoutError), client.lock("a"):
            await asyncio.wait_for(await work.start(asyncio.to_thread(work)), 0)
        work.assert_keeps(client, lambda: holders(client, "a"))

    asyncio.run(main())


def test_a_lock_stays_for_a_thread_that_a_task_group_has_cancelled(client):
    work = Work()

    async def main():
        with suppress(ExceptionGroup):
            async with client.lock("a"), asyncio.TaskGroup() as group:
                group.create_task(asyncio.to_thread(work))
                await asyncio.to_thread(work.started.wait, PATIENCE)
                raise KeyError
        work.assert_keeps(client, lambda: holders(client, "a"))

    asyncio.run(main())


def test_a_lock_stays_for_a_thread_whose_sibling_has_failed(client):
    work = Work()

    def fail():
        work.started.wait(PATIENCE)
        raise KeyError

    async def main():
        with pytest.raises(KeyError):
            async with client.lock("a"):
                await asyncio.gather(asyncio.to_thread(work), asyncio.to_thread(fail))
        work.assert_keeps(client, lambda: holders(client, "a"))

    asyncio.run(main())


def test_a_block_that_fails_on_such_a_thread_frees_its_lock(client):
    def work():
        with suppress(asyncio.TimeoutError), client.lock("a"):
            raise TimeoutError
        return holders(client, "a")

    assert not asyncio.run(asyncio.to_thread(work))


def test_the_loss_of_an_inner_lock_does_not_free_the_leadership_around_it(client):
    work, candidate = Work(), client.candidate("e")

    async def block():
        async with candidate.leading(), client.lock("inner"):
            await asyncio.to_thread(work)

    async def main():
        task = await work.start(block())
        token = client.leader("e").token
        break_lock(client, "inner")
        with pytest.raises(LockLost):
            await task
        work.assert_keeps(client, lambda: getattr(client.leader("e"), "token", 0) == token)

    asyncio.run(main())


def test_a_stopped_job_runs_again_only_when_its_thread_has_returned(client):
    work, runs = Work(), []

    async def report(run):
        runs.append(run)
        await asyncio.to_thread(work)

    async def main():
        task = await work.start(client.run_job_async("report", "@every 2s", report, finish_within=0))
        client._call("JobService/ControlJob", {"name": "report", "action": "JOB_ACTION_STOP"})
        await asyncio.to_thread(until, lambda: runs[0]._claim.released)
        client._call("JobService/ControlJob", {"name": "report", "action": "JOB_ACTION_TRIGGER"})
        await asyncio.to_thread(settle, client)
        assert (len(runs), holders(client, "report")) == (1, 1)
        assert not runs[0]._claim.dropped
        work.finish.set()
        await asyncio.to_thread(until, lambda: len(runs) > 1)
        task.cancel()

    asyncio.run(main())


@pytest.mark.parametrize(
    "call", [asyncio.to_thread, lambda work: asyncio.get_running_loop().run_in_executor(None, work)]
)
def test_a_shard_that_moves_stays_held_for_its_thread(client, call):
    work, shards, group = Work(), [], client.group("orders", shards=1)

    async def consume(shard):
        shards.append(shard)
        await call(work)

    async def main():
        task = await work.start(group.run_async(consume))
        task.cancel()
        [shard] = shards
        await asyncio.to_thread(until, lambda: shard._claim.released)
        assert shard.lost.is_set()
        assert shard.moving
        client.put("position", "1", while_held=shard)
        work.assert_keeps(client, lambda: holders(client, shard.fence.name))
        with pytest.raises(asyncio.CancelledError):
            await task

    asyncio.run(main())


def test_threads_that_have_ended_never_started_or_belong_to_others_keep_no_lock(client):
    other, queued = Work(), Work()

    async def main():
        pool, loop = ThreadPoolExecutor(1), asyncio.get_running_loop()
        running = loop.run_in_executor(pool, copy_context().run, other)
        with suppress(asyncio.TimeoutError):
            async with client.lock("a"):
                await asyncio.to_thread(other.started.wait, PATIENCE)
                await asyncio.wait_for(loop.run_in_executor(pool, copy_context().run, queued), 0)
        count = holders(client, "a")
        other.finish.set()
        await running
        pool.shutdown()
        assert (count, queued.started.is_set()) == (0, False)

    asyncio.run(main())


def test_a_block_without_a_cancellation_looks_for_no_threads(client, monkeypatch):
    monkeypatch.delattr(_hold, "threads_of")

    async def main():
        async with client.lock("a"):
            await asyncio.to_thread(int)

    asyncio.run(main())
