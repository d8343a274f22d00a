"""What is special to Python in registrations and caches. tests/clients has their rules, and an outage."""

import asyncio
import subprocess
import sys
import threading
from concurrent.futures import ThreadPoolExecutor

import pytest
from support import PATIENCE, Proxy, Script, run, until

from synod_client import Client, InvalidArgument, LocateTimeout, RevisionCompacted, SynodError, Unavailable, _watch


def test_a_new_session_binds_the_key_before_the_previous_one_is_closed(synod):
    proxy = Proxy()
    with Client(proxy.endpoint, identity="server", ttl=3600) as client:
        registration = client.register("k", "1")
        proxy.silence()
        client._session()._stream._socket.shutdown(0)  # only the client sees the end of the connection
        until(lambda: synod.list_values().entries[0].version == 2 and registration.is_registered)
        until(lambda: len(client._session()._streams) == 1)
        assert synod.list_values().entries[0].version == 2
    until(lambda: not synod.keys())


def test_a_value_is_kept_after_the_timeout_of_set(synod, monkeypatch):
    proxy = Proxy()
    with Client(proxy.endpoint) as client, client.register("k", "1") as registration:
        proxy.down = True
        proxy.cut()
        with monkeypatch.context() as patch:
            patch.setattr(client._session().sidecar, "timeout", 0.1)
            with pytest.raises(Unavailable) as raised:
                registration.set("2")
        assert raised.value.maybe_applied
        proxy.down = False
        until(lambda: (value := synod.get("k")) and value.data == b"2")


def scripted(script, pool):
    registering = pool.submit(script.client.register, "k", "1")
    script.send(registered={"id": script.hold(), "stored": True, "version": "1"})
    return registering.result(PATIENCE)


def refuse_set(script, version, reason):
    error = {"reason": reason, "code": "RESOURCE_EXHAUSTED", "message": ""}
    id = script.requests.get(timeout=PATIENCE)["set"]["id"]
    script.send(registered={"id": id, "stored": True, "version": version, "error": error})


def test_set_reports_a_refusal_and_the_previous_value_stays():
    script = Script()
    with ThreadPoolExecutor() as pool, script.client:
        registration = scripted(script, pool)
        setting = pool.submit(registration.set, "2")
        refuse_set(script, "2", "STATE_QUOTA")
        assert setting.exception(PATIENCE).reason == "STATE_QUOTA"
        assert registration.is_registered


def test_set_reports_the_last_refusal_at_its_timeout(monkeypatch):
    script = Script()
    with ThreadPoolExecutor() as pool, script.client as client:
        registration = scripted(script, pool)
        pool.submit(registration.set, "2")
        refuse_set(script, "1", "OVERLOADED")
        until(lambda: registration._claim.refusal)
        monkeypatch.setattr(client._session().sidecar, "timeout", 0.1)
        with pytest.raises(SynodError) as raised:
            registration.set("3")
        assert (raised.value.reason, raised.value.maybe_applied) == ("OVERLOADED", True)


def test_a_refusal_in_the_next_session_is_logged_and_tried_again(caplog):
    script = Script(ttl=10)
    with ThreadPoolExecutor() as pool, script.client:
        registration = scripted(script, pool)
        script.cut()
        for _ in range(2):
            script.end(script.hold(), "PERMISSION_DENIED", "PERMISSION_DENIED")
        script.send(registered={"id": script.hold(), "stored": True, "version": "1"})
        until(lambda: registration.is_registered)
        assert caplog.text.count("keeps trying") == 1


def test_registrations_need_no_thread_each(synod):
    synod.register("first", "")
    before = threading.active_count()
    for number in range(30):
        synod.register(f"k/{number}", "")
    assert threading.active_count() < before + 10


@pytest.mark.parametrize("has_handler", [False, True])
def test_the_key_of_a_server_goes_at_sigterm_even_if_the_server_goes_on(synod, has_handler):
    program = f"""
import os, signal, threading, time
from synod_client import Client

synod, stopping = Client(), threading.Event()
if {has_handler}:
    signal.signal(signal.SIGTERM, lambda *_: stopping.set())
synod.register("server", "", while_ready=True), synod.register("plain", "")
os.kill(os.getpid(), signal.SIGTERM)
while not stopping.is_set() or synod.keys() != ["plain"]:
    time.sleep(0.01)
"""
    status = subprocess.run([sys.executable, "-c", program], timeout=PATIENCE, check=False).returncode
    assert status == (0 if has_handler else 143)
    assert not synod.get("server")


@pytest.mark.parametrize("is_cut_off", [False, True])
def test_a_replaced_process_leaves_the_key_alone_until_it_is_free(synod, caplog, is_cut_off):
    proxy = Proxy()
    with Client(proxy.endpoint) as client, client.register("k", "old") as old:
        if is_cut_off:
            proxy.down = True
            proxy.cut()
        with synod.register("k", "new"):
            proxy.down = False
            until(lambda: "when it is free" in caplog.text)
            old.set("draining")
            assert (synod.get("k").data, old.is_registered) == (b"new", False)
        until(lambda: old.is_registered)
        assert synod.get("k").data == b"draining"


def test_caches_and_located_groups_share_connections(synod):
    proxy = Proxy()
    with Client(proxy.endpoint) as client:
        caches = [client.cache(f"p/{number}/") for number in range(300)]
        for number in range(20):
            with pytest.raises(LocateTimeout):
                client.group(f"g{number}").locate("k", wait=0)
        with pytest.raises(InvalidArgument):
            client.cache("a b")
        caches[1].close()
        synod.put("p/0/a", "first"), synod.put("p/299/a", "last")
        until(lambda: caches[0].get("p/0/a") and caches[299].get("p/299/a"))
        assert len(proxy._sockets) // 2 < 10


def test_a_cache_outlasts_an_outage_and_the_errors_of_on_change(synod, caplog):
    proxy, seen = Proxy(), []

    def on_change(values):
        seen.append(sorted(values))
        raise ValueError("a test")

    with Client(proxy.endpoint).cache("p/", on_change=on_change) as cache:
        first = cache.values
        proxy.down = True
        proxy.cut()
        until(lambda: not cache.is_current)
        synod.put("p/a", "1")
        assert cache.values is first
        proxy.down = False
        until(lambda: len(seen) == 2 and cache.is_current)
        assert (seen, first, cache.get("p/a").data) == ([[], ["p/a"]], {}, b"1")
        with pytest.raises(InvalidArgument):
            cache.get("a")
        with pytest.raises(TypeError):
            cache.values["p/b"] = None
    with pytest.raises(SynodError, match="closed"):
        cache.get("p/a")
    assert "a test" in caplog.text


def test_a_cache_without_a_first_view_fails_like_a_read(synod):
    proxy = Proxy()
    proxy.down = True
    with pytest.raises(Unavailable):
        Client(proxy.endpoint, timeout=0.1).cache("p/")
    with pytest.raises(InvalidArgument):
        synod.cache("a b")


def test_with_asyncio_on_change_runs_on_the_event_loop(synod):
    async def main():
        views = asyncio.Queue()

        async def on_change(values):
            await views.put((threading.current_thread(), {key: value.data for key, value in values.items()}))

        with await synod.cache_async("", on_change=on_change):
            seen = [await views.get()]
            async with await synod.register_async("k", "1") as registration:
                seen.append(await views.get())
                await registration.set_async("2")
                seen.append(await views.get())
            return [*seen, await views.get()]

    assert asyncio.run(main()) == [(threading.current_thread(), each) for each in ({}, {"k": b"1"}, {"k": b"2"}, {})]


def test_a_blocked_on_change_does_not_delay_the_cache_and_then_gets_the_newest_view(synod):
    seen, go_on = [], threading.Event()
    with synod.cache("", on_change=lambda values: (seen.append(sorted(values)), go_on.wait(PATIENCE))) as cache:
        synod.put("a", "")
        synod.put("b", "")
        until(lambda: seen and cache.get("b") and cache.is_current)
        assert seen == [[]]
        go_on.set()
        until(lambda: len(seen) > 1)
        assert seen == [[], ["a", "b"]]


def test_changes_fail_if_the_cluster_was_created_again(synod, monkeypatch):
    clusters = iter(("first", "", "first", "second"))

    def messages(*_):
        yield {"created": {"clusterId": next(clusters)}, "revision": "1"}
        raise Unavailable("the stream ended")

    monkeypatch.setattr(_watch, "_messages", messages)
    with pytest.raises(RevisionCompacted):
        next(synod.changes())
    assert not list(clusters)


@pytest.mark.parametrize("method", ["changes", "batches"])
def test_a_start_in_the_future_is_an_error(synod, method):
    with pytest.raises(SynodError) as raised:
        next(getattr(synod, method)(from_revision=synod.put("k", "") + 1000))
    assert raised.value.reason == "REVISION_FUTURE"


@pytest.mark.parametrize("start", ["", "from gevent import monkey; monkey.patch_all()"])
def test_a_forked_child_inherits_no_registration_cache_or_turn(synod, start):
    run(f"""{start}
import os, threading
from synod_client import Client, SynodError

synod = Client()
registration, cache = synod.register("k", "1"), synod.cache("k")
count = lambda: synod.update("n", lambda old: str(int(old or 0) + 1))
threads = [threading.Thread(target=count) for _ in range(20)]
[each.start() for each in threads], [each.join() for each in threads]
if not (child := os.fork()):
    assert not registration.is_registered and not cache.is_current
    for call in (lambda: cache.values, lambda: registration.set("2")):
        try:
            call()
            os._exit(1)
        except SynodError as error:
            assert error.reason == "FORKED"
    registration.close()
    count()
    os._exit(0)
assert os.waitpid(child, 0)[1] == 0
assert synod.transact(lambda tx: (tx.get("k"), tx.get("n"))) == (b"1", b"21")
registration.set("3")
assert registration.is_registered
""")
