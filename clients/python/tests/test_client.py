import asyncio
import json
import os
import pickle
import socket
import threading
from concurrent.futures import ThreadPoolExecutor
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import pytest
from support import PATIENCE, break_lock, holders, queued, run, until

from synod_client import (
    Client,
    InvalidArgument,
    LockLost,
    LockTimeout,
    SynodError,
    Value,
    _values,
    current_hold,
    escape,
)


def test_a_lock_excludes_others_until_its_block_ends(synod):
    with synod.lock("a") as first:
        first.ensure_held()
        with pytest.raises(LockTimeout):
            synod.lock("a", wait=0).acquire()
        with pytest.raises(TimeoutError):
            synod.lock("a", wait=0.05).acquire()
    assert not first.held
    assert not first.lost.is_set()
    with synod.lock("a", wait=0) as second:
        assert second.token > first.token


def test_shared_locks_and_semaphores_admit_several_holders(synod):
    with synod.lock("a", shared=True), synod.lock("a", shared=True), pytest.raises(LockTimeout):
        synod.lock("a", wait=0).acquire()
    with synod.lock("b", permits=2), synod.lock("b", permits=2), pytest.raises(LockTimeout):
        synod.lock("b", permits=2, wait=0).acquire()


def test_threads_take_turns(synod):
    def increment(_):
        with synod.lock("a") as hold:
            synod.put("n", synod.get("n").data + b"+", while_held=hold)

    synod.put("n", "")
    with ThreadPoolExecutor(8) as pool:
        list(pool.map(increment, range(24)))
    assert synod.get("n").data == b"+" * 24


def test_a_block_that_lost_its_lock_fails_unless_it_has_its_own_error(synod):
    def lose(error):
        with synod.lock("a") as hold:
            break_lock(synod, "a")
            assert hold.lost.wait(PATIENCE)
            with pytest.raises(LockLost):
                synod.put("k", "v", while_held=hold)
            if error:
                raise error

    with pytest.raises(LockLost, match="a test") as lost:
        lose(None)
    assert lost.value.reason == "BROKEN"
    with pytest.raises(KeyError):
        lose(KeyError())


def test_a_hold_is_used_once_and_has_no_token_before(synod):
    hold = synod.lock("a")
    with pytest.raises(RuntimeError, match="not acquired"):
        print(hold.token)
    with hold:
        with pytest.raises(RuntimeError, match="used before"):
            hold.acquire()
        assert hold.held


def test_closing_ends_the_waits_and_waits_for_the_release_of_a_lock(synod):
    other = Client()
    hold = other.lock("a").acquire()
    with ThreadPoolExecutor() as pool:
        waiting = pool.submit(other.lock("a").acquire)
        until(lambda: queued(synod, "a"))
        pool.submit(other.close)
        assert waiting.exception().reason == "CLIENT_CLOSED"
        assert hold.lost.wait(PATIENCE)
        until(lambda: not queued(synod, "a"))
        assert holders(synod, "a")
        hold.release()
    synod.lock("a", wait=PATIENCE).acquire()
    with pytest.raises(SynodError, match="closed"):
        other.lock("b").acquire()


def test_a_loss_cancels_the_task_and_becomes_lock_lost(synod):
    async def work():
        async with synod.lock("a"):
            break_lock(synod, "a")
            await asyncio.sleep(PATIENCE)
            pytest.fail("the task was not cancelled")

    with pytest.raises(LockLost):
        asyncio.run(work())


def test_a_cancelled_task_leaves_the_queue(synod):
    async def work():
        async with synod.lock("a"):
            waiting = asyncio.create_task(synod.lock("a").acquire_async())
            await asyncio.to_thread(until, lambda: queued(synod, "a"))
            waiting.cancel()
            await asyncio.to_thread(until, lambda: not queued(synod, "a"))
            assert waiting.cancelled()

    asyncio.run(work())


def test_a_candidate_follows_the_leader_and_campaigns_again_after_a_loss(synod):
    assert synod.leader("e") is None
    with Client(identity="second") as other:
        with synod.lead("e", "one") as first:
            candidate = other.candidate("e", "two")
            assert synod.leader("e")[1:] == (b"one", first.token)
            assert not candidate.is_leader
        until(lambda: candidate.is_leader)
        term = candidate.hold
        assert synod.leader("e") == ("second", b"two", term.token)
        other.put("k", "v", while_held=term)
        session = synod._call("ElectionService/GetLeader", {"name": "e"})["leader"]["claimant"]["sessionId"]
        synod._call("SessionService/CloseSession", {"sessionId": session, "force": True})
        until(lambda: candidate.hold not in (None, term))
        candidate.close()
        assert synod.leader("e") is None


def test_values_have_revisions_and_conditions(synod):
    assert synod.get("k") is None
    revision = synod.put("k", b"\xff", if_revision=0)
    assert synod.get("k") == Value(b"\xff", revision)
    with pytest.raises(SynodError) as refused:
        synod.put("k", "v", if_revision=0)
    assert (refused.value.reason, refused.value.maybe_applied) == ("REVISION_MISMATCH", False)
    assert synod.delete("k", if_revision=revision)
    assert not synod.delete("k")


def test_a_watch_yields_whole_views_until_the_client_is_closed(synod):
    large = b"x" * 700_000  # the snapshot needs several pages
    for key in ("c/1", "c/2", "c/3", "other"):
        synod.put(key, large)
    views = synod.watch("c/")
    assert sorted(next(views)) == ["c/1", "c/2", "c/3"]
    synod.delete("c/1")
    revision = synod.put("c/2", "new")
    view = next(view for view in views if view["c/2"] == (b"new", revision))
    assert sorted(view) == ["c/2", "c/3"]
    synod.close()
    assert list(views) == []


@pytest.mark.parametrize(
    "call",
    [
        lambda synod: synod.lock("order:42").acquire(),
        lambda synod: synod.lock("x" * 100_000),
        lambda synod: synod.lock(42),
        lambda synod: synod.lock("b", wait=-1),
        lambda synod: synod.lock("b", wait=float("nan")),
        lambda synod: synod.lock("b", permits=1.5),
        lambda synod: synod.lock("b", permits=2, shared=True).acquire(),
        lambda synod: synod.lead("e", b"x" * 100_000),
        lambda synod: synod.get("a b"),
        lambda synod: Client(namespace="a b").lock("b").acquire(),
        lambda synod: Client("http://localhost:7404"),
        lambda synod: Client(ttl=0),
        lambda synod: Client(namespace=""),
        lambda synod: synod.close(force="no"),
    ],
)
def test_a_bad_argument_is_a_value_error_and_costs_no_other_lock(synod, call):
    with synod.lock("a"), pytest.raises(SynodError) as refused:
        call(synod)
    assert isinstance(refused.value, ValueError)


@pytest.mark.parametrize("listens", [False, True])
@pytest.mark.parametrize("call", [lambda c: c.lock("a").acquire(), lambda c: c.get("k"), lambda c: next(c.watch())])
def test_no_sidecar_is_a_connection_error_that_says_what_to_do(call, listens):
    with socket.socket() as silent:
        silent.bind(("127.0.0.1", 0))
        if listens:
            silent.listen()
        with pytest.raises(ConnectionError, match="no valid answer" if listens else "synodctl dev") as failed:
            call(Client(f"127.0.0.1:{silent.getsockname()[1]}", timeout=0.05 if listens else 0.5))
    assert pickle.loads(pickle.dumps(failed.value)).reason == "SIDECAR_UNAVAILABLE"


def test_a_write_without_an_answer_may_have_been_applied():
    with socket.create_server(("127.0.0.1", 0)) as server:
        threading.Thread(target=lambda: server.accept()[0].close()).start()
        with pytest.raises(ConnectionError) as failed:
            Client(f"127.0.0.1:{server.getsockname()[1]}").put("k", "v")
    assert failed.value.maybe_applied


def test_a_refused_write_is_repeated_until_it_may_have_been_applied():
    errors = [
        {"code": "RESOURCE_EXHAUSTED", "reason": "OVERLOADED"},
        {"code": "UNAVAILABLE", "reason": "NO_LEADER"},
        {"code": "UNAVAILABLE", "reason": "DRAINING"},
        {"code": "UNAVAILABLE", "reason": "NO_LEADER", "metadata": {"maybe_applied": "true"}},
    ]

    class Refusing(BaseHTTPRequestHandler):
        def do_POST(self):
            self.rfile.read(int(self.headers["Content-Length"]))
            body = json.dumps({"error": {"message": "refused", **errors.pop(0)}}).encode()
            self.send_response(503)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

    with ThreadingHTTPServer(("127.0.0.1", 0), Refusing) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        with pytest.raises(SynodError) as failed:
            Client(f"127.0.0.1:{server.server_port}", timeout=PATIENCE).put("k", "v")
        server.shutdown()
    assert (failed.value.reason, failed.value.maybe_applied, errors) == ("NO_LEADER", True, [])


def test_a_missing_token_file_is_a_permission_error(synod):
    with pytest.raises(PermissionError, match="SYNOD_TOKEN_FILE"):
        Client(token_file=os.devnull + "/none").lock("a").acquire()


def test_a_client_that_is_not_closed_ends_its_session_after_its_last_hold(synod):
    def sessions():
        return [each["identity"] for each in synod._call("SessionService/ListSessions", {})["sessions"]]

    with Client(identity="forgotten").lock("a"):
        assert "forgotten" in sessions()
    until(lambda: "forgotten" not in sessions())


def test_a_signal_handler_can_release_while_it_interrupts_a_call(synod):
    hold = synod.lock("a").acquire()
    with synod._session()._mutex:  # as while a message is sent
        hold.release()
    synod.lock("a", wait=PATIENCE).acquire()


def test_a_forked_child_does_not_lead_although_the_client_of_the_candidate_is_gone(synod):
    run("""
import os, time
from synod_client import Client
candidate = Client().candidate("e")
while not candidate.is_leader:
    time.sleep(0.01)
if os.fork() == 0:
    os._exit(candidate.is_leader)
assert os.wait()[1] == 0 and candidate.is_leader
""")


FORK = """
import os
from synod_client import Client, LockTimeout
synod = Client()
with synod.lock("a") as hold:
    if os.fork() == 0:
        assert not hold.held and hold.lost.is_set()
        hold.release()
        try:
            synod.lock("a", wait=0.2).acquire()
        except LockTimeout:
            synod.close()
            os._exit(0)
        os._exit(1)
    assert os.wait()[1] == 0
    synod.put("k", "v", while_held=hold)
"""
PATCH = "from gevent import monkey; monkey.patch_all()"


@pytest.mark.parametrize("first", ["", PATCH], ids=["threads", "gevent"])
def test_a_forked_child_holds_nothing_and_leaves_the_lock_of_its_parent_alone(synod, first):
    run(first + FORK)


@pytest.mark.parametrize(("early", "late"), [(PATCH, ""), ("", PATCH)], ids=["patched first", "client first"])
def test_greenlets_take_turns_and_can_time_out(synod, early, late):
    run(f"""
{early}
from synod_client import Client
synod = Client()
{late}
import gevent
inside = []
def work():
    with synod.lock("a") as hold:
        inside.append(hold)
        with gevent.Timeout(0.01, False):
            synod.lock("a").acquire()
        assert inside == [hold]
        inside.clear()
gevent.joinall([gevent.spawn(work) for _ in range(10)], raise_error=True)
synod.lock("a").acquire()
""")


@pytest.mark.parametrize("first", ["", "os.register_at_fork = lambda **_: None"], ids=["hooks", "no hooks"])
def test_a_child_is_warned_of_an_inherited_candidate_and_takes_its_own_locks(synod, first):
    run(f"""
import io, logging, os
{first}
from synod_client import Client
logging.basicConfig(stream=(log := io.StringIO()))
synod = Client()
candidate = synod.candidate("e")
hold = candidate.wait_until_elected()
if os.fork() == 0:
    assert hold.lost.is_set() and not candidate.is_leader and "before a fork" in log.getvalue()
    synod.lock("a", wait=0).acquire().release()
    candidate.close()
    synod.close()
    os._exit(0)
assert os.wait()[1] == 0
synod.put("k", "v", while_held=hold)
""")


def test_pickling_says_what_to_do(synod):
    for each in (synod, synod.lock("a"), synod.candidate("e")):
        with pytest.raises(TypeError, match="belongs to one process"):
            pickle.dumps(each)


def test_a_block_that_would_wait_for_itself_for_ever_is_refused(synod):
    with synod.lock("s", shared=True), synod.lock("s", shared=True), synod.lock("a") as outer:
        with pytest.raises(InvalidArgument, match="not reentrant"), synod.lock("a"):
            pass
        with Client(namespace=os.environ["SYNOD_NAMESPACE"] + "-2") as other, other.lock("a"):
            assert outer.held


def test_a_block_does_not_wait_for_itself_under_the_other_form_of_its_name(synod):
    scoped = f"@{os.environ['SYNOD_NAMESPACE']}/a"
    for outer, inner in (("a", scoped), (scoped, "a")):
        with synod.lock(outer), pytest.raises(InvalidArgument, match="not reentrant"), synod.lock(inner):
            pass
    with synod.lock("a"), synod.lock("@other/a"):
        pass


def test_holds_fence_the_writes_of_a_client_of_another_namespace(synod):
    with Client(namespace=os.environ["SYNOD_NAMESPACE"] + "-2") as other, synod.candidate("e") as candidate:
        candidate.wait_until_elected()
        with synod.lock("a") as lock, synod.lock_all(["b", "@other/c"]) as locks:
            other.put("k", "1", while_held=[lock, locks, candidate])
            other.update("k", lambda old: old + b"2", while_held=lock)
        assert other.get("k").data == b"12"


def test_freezegun_neither_stops_a_wait_nor_ends_a_hold(synod):
    run("""
from freezegun import freeze_time
from synod_client import Client
with freeze_time("2020-01-01"), Client() as synod, synod.lock("a") as hold, freeze_time("2090-01-01"):
    assert not hold.lost.wait(0.01)
    synod.lock("b", wait=60).acquire().release()
""")


def test_the_guarantee_is_shorter_than_the_ttl_and_ends_with_the_hold(synod):
    with synod.lock("a") as hold:
        assert 0 < hold.guaranteed_for < 10
    assert hold.guaranteed_for == 0


def test_a_decorated_function_holds_the_lock_in_each_call(synod):
    @synod.locked("a")
    def plain(key):
        return synod.put(key, "v", while_held=current_hold())

    @synod.locked("a")
    async def later(key):
        await asyncio.sleep(0)
        return await synod.put_async(key, "v", while_held=current_hold())

    assert plain("k") < plain(key="k") < asyncio.run(later("k"))
    assert not holders(synod, "a")
    with pytest.raises(LockLost):
        current_hold()


def test_the_decorator_refuses_work_that_would_run_after_the_call(synod):
    def generator():
        yield

    async def async_generator():
        yield

    for function in (generator, async_generator, dict):
        with pytest.raises(TypeError):
            synod.locked("a")(function)
    for function in (lambda: generator(), lambda: asyncio.sleep(0)):
        with pytest.raises(TypeError, match="without the lock"):
            synod.locked("a")(function)()


def test_keys_come_from_all_pages(synod, monkeypatch):
    monkeypatch.setattr(_values, "_PAGE_KEYS", 2)
    for key in ("c/3", "c/1", "c/2", "d"):
        synod.put(key, "")
    assert synod.keys("c/") == ["c/1", "c/2", "c/3"]
    assert len(synod.keys()) == 4


def test_an_observer_sees_each_leader(synod):
    leaders = synod.observe("e/1")
    assert next(leaders) is None
    with synod.lead("e/1", "one") as hold:
        assert next(leaders)[1:] == (b"one", hold.token)
        candidate = synod.candidate("e/1", "two")
    assert next(filter(None, leaders)).token == candidate.wait_until_elected().token
    candidate.close()
    assert next(leaders) is None


def test_values_and_leaders_have_async_forms(synod):
    async def work():
        revision = await synod.put_async("k", "v")
        assert await synod.get_async("k") == (b"v", revision)
        assert await synod.keys_async() == ["k"]
        async for view in synod.watch_async():
            if not view:
                break
            assert await synod.delete_async("k")
        hold = await synod.candidate("e").wait_until_elected_async()
        assert (await anext(synod.observe_async("e"))).token == (await synod.leader_async("e")).token == hold.token

    asyncio.run(work())


@pytest.mark.parametrize(
    ("text", "name"),
    [
        ("orders/a_b-4.2", "orders/a_b-4.2"),
        ("order:42", "order_42.da68380de022bac727782efee3c495d4"),
        ("x" * 160, "x" * 160),
        ("x" * 161, "x" * 64 + ".fdb7f3c40645e79ca4c5d1638753243c"),
        ("", ".e3b0c44298fc1c149afbf4c8996fb924"),
        ("é😀\n", "___.f26b68b6994ea006d176890661e1c040"),
        ("\ud800", "_.8a8de823d5ed3e12746a62ef169bcf37"),
    ],
)
def test_a_name_is_escaped_as_in_java(text, name):
    assert escape(text) == name
