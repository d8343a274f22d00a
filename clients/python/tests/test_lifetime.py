"""A lock lasts as long as its work, and waits survive (docs/use/guarantees.md)."""

import asyncio
import signal
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress

import pytest
from support import LONG, PATIENCE, Proxy, connected, holders, queued, running, settle, until

from synod_client import Client, InvalidArgument, LockLost, LockTimeout, Unavailable, _guarantee, _session


@pytest.fixture
def client(synod):
    with connected(ttl=LONG) as client:
        yield client


def test_a_failed_block_signals_its_threads(synod):
    with pytest.raises(KeyError), synod.lock("a") as hold:
        raise KeyError
    assert hold.lost.is_set()
    assert not holders(synod, "a")


def test_a_cancelled_block_signals_its_threads(synod):
    hold = synod.lock("a")

    async def work():
        async with hold:
            asyncio.current_task().cancel()
            await asyncio.to_thread(hold.lost.wait, PATIENCE)

    with pytest.raises(asyncio.CancelledError):
        asyncio.run(work())
    assert hold.lost.is_set()


def test_a_lost_lock_is_logged_and_kept_until_its_block_ends(client, monkeypatch, caplog):
    with running(client.lock("a")) as hold:
        monkeypatch.setattr(_guarantee, "time_of_day", lambda: time.time() + 2 * LONG)
        assert hold.lost.wait(PATIENCE)
        settle(client)
        assert holders(client, "a")
        assert not hold.held
    until(lambda: not holders(client, "a"))
    assert caplog.text.count("'a' was lost") == 1


@pytest.mark.parametrize("what", ["client", "candidate"])
def test_closing_signals_and_then_waits_for_blocks(synod, client, what):
    candidate = client.candidate("e")
    with ThreadPoolExecutor() as pool, running(candidate.leading()) as hold:
        closing = pool.submit(client.close if what == "client" else candidate.close)
        assert hold.lost.wait(PATIENCE)
        settle(synod)
        assert synod.leader("e").token == hold.token
        assert not closing.done()
    until(lambda: not synod.leader("e"))


def test_closing_in_a_block_keeps_the_lock_until_it_ends(synod, client):
    with suppress(LockLost), client.lock("a") as hold:
        client.close()
        settle(synod)
        assert hold.lost.is_set()
        assert holders(synod, "a")
    until(lambda: not holders(synod, "a"))


def test_closing_in_a_signal_handler_does_not_wait(synod, client):
    with running(client.lock("a")) as hold:
        previous = signal.signal(signal.SIGUSR1, lambda *_: client.close())
        signal.raise_signal(signal.SIGUSR1)
        signal.signal(signal.SIGUSR1, previous)
        assert hold.lost.is_set()
        assert holders(synod, "a")
    until(lambda: not holders(synod, "a"))


def test_an_async_close_waits_for_the_clean_up_of_tasks(synod, client):
    seen = []

    async def work(entered):
        with suppress(LockLost):
            async with client.lock("a"):
                try:
                    entered.set()
                    await asyncio.Future()
                finally:
                    await asyncio.to_thread(settle, synod)
                    seen.append(holders(synod, "a"))

    async def main():
        entered = asyncio.Event()
        task = asyncio.create_task(work(entered))
        await entered.wait()
        await client.close_async()
        assert seen == [1]
        await task

    asyncio.run(main())


def test_a_leader_resigns_only_if_its_block_fails_and_then_tries_again(client):
    candidate = client.candidate("e")
    with candidate.leading() as first:
        pass
    with pytest.raises(KeyError), candidate.leading(wait=0) as hold:
        raise KeyError
    assert hold.token == first.token
    assert hold.lost.is_set()
    assert candidate.wait_until_elected(PATIENCE).token > first.token


def test_a_candidate_that_is_not_elected_says_why(synod, caplog):
    with synod.lead("e"), synod.candidate("e") as candidate, pytest.raises(LockTimeout):
        candidate.wait_until_elected(0.01)
    with pytest.raises(InvalidArgument):
        synod.candidate("a b").wait_until_elected()
    until(lambda: "Campaigning for 'a b' again" in caplog.text)


def test_a_session_that_was_given_up_is_closed_when_its_work_has_ended(synod):
    proxy = Proxy()
    with connected(proxy.endpoint, ttl=LONG) as client:
        candidate = client.candidate("e")
        first = candidate.wait_until_elected()
        with running(client.lock("a")) as hold:
            proxy.cut()
            assert hold.lost.wait(PATIENCE)
            first.release()
            assert candidate.wait_until_elected(PATIENCE).token > first.token
            assert holders(synod, "a")
        until(lambda: not holders(synod, "a") and len(client._session()._streams) == 1)


def test_a_wait_outlives_an_outage_that_is_longer_than_the_timeout(synod, monkeypatch, caplog):
    proxy = Proxy()
    with ThreadPoolExecutor() as pool, connected(proxy.endpoint, ttl=LONG) as client:
        with synod.lock("a"), monkeypatch.context() as patch:
            waiting = pool.submit(client.lock("a").acquire)
            until(lambda: queued(synod, "a"))
            patch.setattr(client._session().sidecar, "timeout", 0.1)
            patch.setattr(_session, "_ANSWER_SECONDS", 0.1)
            proxy.down = True
            proxy.cut()
            for wait in (0, 0.1):
                with pytest.raises(Unavailable, match="does not answer"):
                    client.lock("b", wait=wait).acquire()
        proxy.down = False
        assert waiting.result(PATIENCE).held
    assert caplog.text.count("Waiting for the sidecar") == caplog.text.count("available again") == 1


def test_a_silent_connection_is_replaced(synod, monkeypatch):
    proxy = Proxy()
    with Client(proxy.endpoint) as client:
        settle(client)
        first = client._session()._stream
        with monkeypatch.context() as patch:
            patch.setattr(_session, "SILENCE_SECONDS", 1)
            proxy.silence()
            candidate = client.candidate("e")
            until(lambda: client._session()._stream is not first)
        candidate.wait_until_elected(PATIENCE)


def test_a_read_is_repeated_and_uses_no_http_proxy(synod, monkeypatch):
    proxy, http_proxy = Proxy(), Proxy()
    proxy.down = http_proxy.down = True
    monkeypatch.setenv("http_proxy", f"http://{http_proxy.endpoint}")
    with ThreadPoolExecutor() as pool:
        reading = pool.submit(Client(proxy.endpoint).get, "k")
        until(lambda: proxy.refused)
        proxy.down = False
        assert reading.result() is None
    assert not http_proxy.refused


def test_a_crowd_at_one_lock_waits_in_the_client(client):
    async def turn():
        async with client.lock("a"):
            pass

    async def main():
        async with client.lock("a"):
            crowd = asyncio.gather(*(turn() for _ in range(50)))
            await asyncio.gather(*(client.lock("s", shared=True, wait=0).acquire_async() for _ in range(50)))
            assert queued(client, "a") <= 8
            for wait in (0, 0.01):
                with pytest.raises(LockTimeout):
                    await client.lock("a", wait=wait).acquire_async()
        await crowd

    asyncio.run(main())


def test_more_simultaneous_writes_than_the_port_has_connections_all_succeed(synod):
    start = threading.Barrier(200)
    with ThreadPoolExecutor(200) as pool:
        list(pool.map(lambda _: synod.put(f"k{start.wait()}", ""), range(200)))
    assert len(synod.keys()) == 200
