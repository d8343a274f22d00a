"""No timer of the client frees a hold: only the end of its work or its process, or force."""

import socket
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager, suppress

import pytest
from support import LONG, PATIENCE, Proxy, Script, connected, holders, outlast, run, running, settle, until

from synod_client import LockLost, _stream, _stuck


@contextmanager
def acquired(hold):
    try:
        yield hold.acquire()
    finally:
        hold.release()


def acquire(script, hold, **grant):
    """Returns the id of the hold, which is also its token."""
    with ThreadPoolExecutor() as pool:
        pool.submit(hold.acquire)
        id = script.hold()
        script.send(granted={"id": id, "fencingToken": id, **grant})
    return id


def is_bound(port):
    with socket.socket(type=socket.SOCK_DGRAM) as probe:
        try:
            probe.bind(("127.0.0.1", port))
        except OSError:
            return True
    return False


@pytest.mark.parametrize("ending", ["close", "cut"])
def test_work_that_ignores_its_signal_keeps_its_holds_and_all_others_are_freed(synod, caplog, ending):
    proxy = Proxy()
    with connected(proxy.endpoint, ttl=3) as client, ExitStack() as work:
        client.register("key", "")
        candidate = client.candidate("e")
        holds = [
            work.enter_context(running(client.lock("block"))),
            work.enter_context(acquired(client.lock("plain"))),
            work.enter_context(running(client.lock_all(["a", "b"]))),
            work.enter_context(acquired(candidate.leading())),
        ]
        with running(client.lock("short")) as short:
            client.close() if ending == "close" else proxy.cut()
            assert all(hold.lost.wait(PATIENCE) for hold in (*holds, short))
        until(lambda: not holders(synod, "short"))
        outlast(3)
        assert [holders(synod, name) for name in ("block", "plain", "a", "b")] == [1] * 4
        assert synod.leader("e").token == holds[3].token
        assert bool(synod.get("key")) == (ending == "cut")
        assert f"synodctl lock break plain --token {holds[1].token}" in caplog.text
        assert "synodctl election resign e" in caplog.text
        work.close()
        until(lambda: not synod._call("LockService/ListLocks", {})["locks"])
        until(lambda: getattr(synod.leader("e"), "token", 0) != holds[3].token)
        until(lambda: len(client._session()._streams) == (ending == "cut"))


def test_a_holder_whose_connection_is_reset_keeps_its_lock_until_its_process_dies(synod):
    program = """if True:
        import socket, sys
        from synod_client import Client
        synod = Client(ttl=3600)
        with synod.lock("a") as hold:
            synod._session()._stream._socket.shutdown(socket.SHUT_RDWR)
            hold.lost.wait()
            print(flush=True)
            sys.stdin.read()"""
    with subprocess.Popen([sys.executable, "-c", program], stdin=subprocess.PIPE, stdout=subprocess.PIPE) as process:
        assert process.stdout.readline()
        outlast(2, count=1)
        assert holders(synod, "a")
        process.kill()
    until(lambda: not holders(synod, "a"))


def test_a_forced_close_signals_and_frees_everything_also_after_a_close(synod):
    with connected(ttl=LONG) as client, running(client.lock("a")) as block, suppress(LockLost), client.lock("b") as own:
        plain = client.lock("c").acquire()
        client.candidate("e").wait_until_elected()
        client.close()
        client.close(force=True)
        assert all(hold.lost.is_set() for hold in (block, own, plain))
        until(lambda: not synod._call("LockService/ListLocks", {})["locks"] and not synod.leader("e"))


@pytest.mark.parametrize("ending", ["", "atexit.register(synod.close)"])
def test_a_forgotten_release_does_not_delay_the_exit(synod, ending):
    run(f"""
import atexit
from synod_client import Client
synod = Client(ttl=3600)
synod.lock("a").acquire()
synod.candidate("e").wait_until_elected()
{ending}
""")
    until(lambda: not holders(synod, "a") and not synod.leader("e"))


@pytest.mark.parametrize("ending", ["close", "release"])
def test_a_leadership_that_was_checked_outlasts_its_client_until_the_program_gives_it_up(synod, ending):
    with connected(ttl=LONG) as client:
        candidate = client.candidate("e")
        until(lambda: candidate.is_leader)
        hold = candidate.hold
        client.close()
        settle(synod)
        assert not candidate.is_leader
        assert synod.leader("e").token == hold.token
        candidate.close() if ending == "close" else hold.release()
        until(lambda: not synod.leader("e"))


@pytest.mark.parametrize("check", [lambda each: until(lambda: each.is_leader), lambda each: each.wait_until_elected()])
def test_no_timer_ends_a_checked_leadership_after_the_close_of_its_client(caplog, check):
    script = Script(ttl=1)
    candidate = script.client.candidate("e")
    id = script.hold()
    script.send(granted={"id": id, "fencingToken": id})
    check(candidate)
    script.client.close()
    until(lambda: script.called("ReportStuckWork"))
    assert "has not closed its candidate" in caplog.text
    assert "synodctl election resign e" in caplog.text
    script.cut()
    until(lambda: script.kept == [id])
    assert script.requests.empty()
    candidate.close()
    until(lambda: script.called("CloseSession"))


def test_a_checked_leadership_ends_a_ttl_after_a_stop_and_is_not_stuck(caplog):
    script = Script(ttl=1)
    candidate = script.client.candidate("e")
    id = script.hold()
    script.send(granted={"id": id, "fencingToken": id})
    hold = candidate.wait_until_elected()
    script.send(stop={"id": id, "reason": "MOVED", "message": ""})
    assert hold.lost.wait(PATIENCE)
    script.client.close()
    assert script.requests.get(timeout=PATIENCE) == {"drop": {"id": id}}
    assert "by force" not in caplog.text


def test_a_leadership_that_was_never_checked_ends_with_its_client(synod):
    with connected(ttl=LONG) as client:
        candidate = client.candidate("e")
        with candidate.leading():
            pass
        client.put("key", "", while_held=candidate)
        client.close()
        until(lambda: not synod.leader("e"))


def test_a_resumed_session_keeps_the_witness_and_the_tokens_of_running_work():
    script = Script()
    one, many = script.client.lock("a"), script.client.lock_all(["b", "c"])
    token = acquire(script, one)
    acquire(script, many, fencingTokens={"b": "8", "c": "9"})
    script.cut()
    until(lambda: script.kept == [token, 8, 9])
    first, second = script.opens
    assert second["resume"] == {"sessionId": "77", "secret": "c2VjcmV0"}
    witness = first["socket"]["witnessPort"]
    assert second["socket"]["witnessPort"] == witness
    assert is_bound(witness)
    many.release()
    until(lambda: script.kept == [token])
    script.cut()
    until(lambda: len(script.opens) == 3)
    assert not script.called("CloseSession")
    one.release()
    until(lambda: script.called("CloseSession") and not is_bound(witness))


def test_a_session_that_has_expired_is_not_resumed_again():
    script = Script()
    acquire(script, hold := script.client.lock("a"))
    script.cut()
    until(lambda: script.kept)
    script.send(error={"reason": "SESSION_EXPIRED", "code": "FAILED_PRECONDITION", "message": ""})
    until(lambda: not script.client._session()._streams)
    assert len(script.opens) == 2
    hold.release()


def test_without_a_witness_the_client_names_no_socket(monkeypatch):
    monkeypatch.setattr(_stream, "_bind_witness", lambda connection: None)
    script = Script()
    acquire(script, script.client.lock("a"))
    until(lambda: script.opens)
    assert "socket" not in script.opens[0]
    script.client.close(force=True)


def test_a_forked_child_closes_the_witness(synod):
    run("""
import os
from synod_client import Client
synod = Client()
with synod.lock("a"):
    witness = synod._session()._stream._witness
    if os.fork() == 0:
        os._exit(witness.fileno() != -1)
    assert os.wait()[1] == 0 and witness.fileno() != -1
""")


def test_stuck_work_is_logged_once_and_reported_again_and_again(monkeypatch, caplog):
    monkeypatch.setattr(_stuck, "_REPEAT_SECONDS", 0)
    script = Script(ttl=1)
    token = acquire(script, hold := script.client.lock("a"))
    script.client.close()
    until(lambda: len(script.called("ReportStuckWork")) > 1)
    report = script.called("ReportStuckWork")[0]
    assert report["sessionId"] == "77"
    assert report["fences"] == [{"kind": "CLAIM_KIND_LOCK", "name": "a", "fencingToken": token}]
    assert caplog.text.count("synodctl lock break a") == 1
    assert script.requests.empty()
    hold.release()
    assert script.requests.get(timeout=PATIENCE) == {"drop": {"id": token}}
