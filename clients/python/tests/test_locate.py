"""What is special to Python in locate(). tests/clients/locate-cases.txt has the rest."""

import asyncio
import threading

import pytest
from support import PATIENCE, run, until

from synod_client import Client, LocateTimeout
from synod_client._work import Work


def watchers():
    return sum(thread.name == "synod-locate" for thread in threading.enumerate())


def test_a_task_has_done_its_set_up_when_its_shard_is_located(synod):
    group, prepared = synod.group("rooms", shards=4), set()

    async def work(shard):
        prepared.add(shard)
        await asyncio.Future()

    async def main():
        running = asyncio.create_task(group.run_async(work))
        assert await group.locate_async("a", local_only=True, wait=PATIENCE) in prepared
        await group.leave_async()
        await running

    asyncio.run(main())


def test_a_shard_is_located_before_its_thread_has_entered_it(synod, monkeypatch):
    group, located, perform = synod.group("rooms", shards=1), threading.Event(), Work.perform
    monkeypatch.setattr(Work, "perform", lambda work, shard: located.wait(PATIENCE) and perform(work, shard))
    group.each(lambda shard: shard.lost.wait())
    try:
        assert group.locate("a", local_only=True, wait=PATIENCE)
    finally:
        located.set()


def test_a_crowd_shares_one_watch_and_leaves_no_listener(synod):
    until(lambda: not watchers())

    async def main(router):
        calls = [asyncio.create_task(router.group("rooms").locate_async(f"{i}", wait=PATIENCE)) for i in range(10_000)]
        await asyncio.sleep(0)
        calls.pop().cancel()
        synod.group("rooms", shards=4).each(lambda shard: shard.lost.wait())
        return await asyncio.gather(*calls)

    with Client() as router:
        assert len({owner.moved for owner in asyncio.run(main(router))}) == 4
        assert not router._session().searches["rooms"].listeners
        assert watchers() == 1
    until(lambda: not watchers())


def test_the_default_wait_is_the_timeout_of_the_client(synod):
    with Client(timeout=0.01) as client, pytest.raises(LocateTimeout, match=r"within 0\.01 s"):
        client.group("rooms").locate("a", local_only=True)


def test_a_forked_child_locates_its_parent_as_the_owner(synod):
    run(
        """
import os
from synod_client import Client, Shard

client, router = Client(), Client()
group = client.group("rooms", shards=1, value="parent")
group.each(lambda shard: shard.lost.wait())
assert isinstance(group.locate("a"), Shard)
before = router.group("rooms").locate("a")
if not (child := os.fork()):
    os._exit(0 if before.moved.is_set() and group.locate("a").replica.value == b"parent" else 1)
assert os.waitpid(child, 0)[1] == 0
assert not before.moved.is_set()
"""
    )
