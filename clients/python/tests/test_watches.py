import asyncio
import json
import socket
import time
from concurrent.futures import ThreadPoolExecutor

import pytest
from support import PATIENCE, Proxy, until

from synod_client import Client, InvalidArgument, Unavailable


def text(state):
    if isinstance(state, dict):
        return state["k"].data if state else None
    return state and state.value


@pytest.mark.parametrize("method", ["watch", "observe", "watch_async", "observe_async"])
def test_a_watch_outlasts_an_outage_and_reports_it(synod, method):
    proxy, events = Proxy(), []
    client = Client(proxy.endpoint, timeout=0.3)
    client._session().sidecar.reached = True  # a busy machine may not answer within this timeout
    states = getattr(client, method)("k", on_current=events.append)

    async def collect_async():
        async for state in states:
            events.append(text(state))

    def collect():
        if method.endswith("async"):
            return asyncio.run(collect_async())
        for state in states:
            events.append(text(state))

    def expect(*wanted):
        until(lambda: len(events) >= len(wanted))
        assert [events.pop(0) for _ in wanted] == list(wanted)

    with ThreadPoolExecutor() as threads, client:
        loop = threads.submit(collect)
        expect(None, True)
        proxy.down = True
        proxy.cut()
        expect(False)
        until(lambda: proxy.refused > 5)  # longer than the timeout
        synod.put("k", "new")
        with synod.lead("k", "new"):
            proxy.down = False
            expect(b"new", True)
            client.close()
            loop.result(PATIENCE)
    assert events == [False]


def test_on_current_must_be_a_function(synod):
    with pytest.raises(InvalidArgument, match="on_current"):
        next(synod.watch(on_current=True))


def test_changes_report_a_write_between_the_call_and_the_loop(synod):
    changes = synod.changes("answer")
    revision = synod.put("answer", "1")
    assert next(changes).revision == revision
    changes.close()


@pytest.mark.usefixtures("synod")
def test_a_write_does_not_overtake_the_beginning_of_changes():
    proxy = Proxy()
    proxy.down = True

    async def first_change(client):
        changes = client.changes_async("late")
        until(lambda: proxy.refused)
        proxy.down = False
        revision = await client.put_async("late", "1")
        assert (await asyncio.wait_for(anext(changes), PATIENCE)).revision == revision
        await changes.aclose()

    with Client(proxy.endpoint) as client:
        asyncio.run(first_change(client))


@pytest.mark.usefixtures("synod")
def test_the_changes_of_bound_keys_do_not_overtake_the_beginning_of_changes():
    proxy = Proxy()

    async def changed_keys(client):
        leaving = client.bind("bound/a").acquire()
        proxy.down = True  # only for new connections
        changes = client.changes_async("bound/")
        until(lambda: proxy.refused)
        proxy.down = False
        leaving.release()
        with client.bind("bound/b"), client.register("bound/c", ""):
            keys = [(await asyncio.wait_for(anext(changes), PATIENCE)).key for _ in range(3)]
        await changes.aclose()
        return keys

    with Client(proxy.endpoint) as client:
        assert asyncio.run(changed_keys(client)) == ["bound/a", "bound/b", "bound/c"]


def test_a_watch_that_cannot_begin_does_not_keep_a_released_key(synod):
    proxy = Proxy()

    async def release(client):
        key = client.bind("kept").acquire()
        proxy.down = True  # only for new connections
        changes = client.changes_async("kept")
        key.release()
        until(lambda: synod.get("kept") is None)
        await changes.aclose()

    with Client(proxy.endpoint, timeout=4) as client:
        asyncio.run(release(client))


def test_a_cache_is_not_current_while_it_reads_old_messages():
    with socket.create_server(("127.0.0.1", 0)) as listener, Client(f"127.0.0.1:{listener.getsockname()[1]}") as client:
        listener.settimeout(PATIENCE)
        cache, clock = client.cache("", initial={}), [1 << 50]
        with listener.accept()[0] as connection, connection.makefile("rb") as lines:
            while lines.readline().strip():
                pass
            connection.sendall(b"HTTP/1.1 101 Switching Protocols\r\nUpgrade: synod-watches\r\n\r\n")
            id = lines.readline().split()[0]

            def send(**message):
                connection.sendall(b"%s %s\n" % (id, json.dumps(message | {"revision": "1"}).encode()))

            def is_current_after(millis):
                clock[0] += millis
                send(bookmark={"clockMillis": str(clock[0])})
                return cache.is_current

            def is_current_in_real_time():
                began = time.monotonic()
                time.sleep(0.2)  # the interval of the bookmarks
                return is_current_after(round(1000 * (time.monotonic() - began)))

            send(snapshot={"values": [], "more": False})
            cache.wait_for(0)
            until(lambda: send(changes={"events": []}) or not cache.is_current)
            is_current_after(0)  # the first bookmark is late
            send(changes={"events": [{"put": {"key": "k", "value": "", "modRevision": "1", "boundSessionId": "0"}}]})
            until(lambda: cache.get("k"))
            assert not cache.is_current
            until(is_current_in_real_time)
            until(lambda: not is_current_after(1))


@pytest.mark.usefixtures("synod")
def test_the_call_of_changes_fails_if_no_sidecar_has_ever_answered():
    proxy = Proxy()
    proxy.down = True
    with Client(proxy.endpoint, timeout=0.3) as client, pytest.raises(Unavailable):
        client.changes("late")
