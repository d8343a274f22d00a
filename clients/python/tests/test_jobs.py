"""Scheduled jobs, with a real sidecar, and with one that follows a script."""

import asyncio
import subprocess
import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from datetime import UTC, datetime

import pytest
from support import PATIENCE, Script, run, until

from synod_client import InvalidArgument, LockLost
from synod_client._arguments import job_request

# Its last time is due for a new job, and the next one is almost never during a test.
YEARLY = "@every 8760h"


@pytest.fixture
def script():
    return Script()


@pytest.fixture
def threads(script):
    with ThreadPoolExecutor(4) as threads, script.client:
        yield threads


def test_a_due_run_starts_once_and_can_fence_a_write(synod):
    runs = []

    def work(run):
        synod.put("done", "yes", while_held=run)
        runs.append((run.planned, run.attempt))

    assert synod.run_due("report", YEARLY, work)
    assert not asyncio.run(synod.run_due_async("report", YEARLY, work))
    [(planned, attempt)] = runs
    assert (planned.timestamp() % (8760 * 3600), attempt) == (0, 1)
    [job] = synod._call("JobService/ListJobs", {})["jobs"]
    assert job["runs"][0]["outcome"] == "JOB_OUTCOME_SUCCEEDED"


def test_a_bad_schedule_fails_at_once(synod):
    with pytest.raises(InvalidArgument):
        synod.job("report", "0 3 30 2 *")(print)
    with pytest.raises(InvalidArgument):
        synod.run_job("report", "@daily", print, zone="Mars/Olympus")
    with pytest.raises(InvalidArgument):
        synod.run_due("report", "@daily", print, catch_up="1h")


def test_work_that_would_run_after_its_call_is_refused(synod):
    async def coroutine(run):
        pass

    def generator(run):
        yield

    for work in (coroutine, generator):
        with pytest.raises(TypeError):
            synod.job("report", "@daily")(work)


def test_a_forked_child_inherits_only_the_handler_of_sigterm_that_the_application_has_set(synod):
    run("""
import os, signal
from synod_client import Client
def child_has(handler):
    if os.fork() == 0:
        os._exit(signal.getsignal(signal.SIGTERM) != handler)
    return os.wait()[1] == 0
Client().run_due("report", "@daily", lambda run: None)
assert child_has(signal.SIG_DFL) and signal.getsignal(signal.SIGTERM) != signal.SIG_DFL
signal.signal(signal.SIGTERM, print)
assert child_has(print)
""")


def test_a_child_that_is_forked_in_a_run_does_not_continue_the_job(synod):
    run("""
import os
from synod_client import Client
synod, parent = Client(), os.getpid()
def work(run):
    if child := os.fork():
        assert os.waitpid(child, 0)[1] == 0 and run.held
        synod.put("done", "yes")
        synod.close()
synod.run_job("report", "@every 2s", work)
if os.getpid() != parent:
    os._exit(0)
""")
    assert synod.get("done")


def test_a_failed_run_is_recorded_and_the_job_continues(script, threads, caplog):
    planned = []

    def work(run):
        planned.append(run.planned)
        if run.attempt == 1:
            raise SystemExit(1)

    starting = threads.submit(script.client.job("report", "@daily"), work)
    script.confirm(script.hold(), "NOT_STARTED")
    assert starting.result(PATIENCE) is work
    script.confirm(script.grant(script.hold(), 1), "FAILED")
    script.end(script.hold(), "STATE_QUOTA", "RESOURCE_EXHAUSTED")
    script.confirm(script.grant(script.hold(), 2), "SUCCEEDED")
    script.end(script.hold(), "PERMISSION_DENIED", "PERMISSION_DENIED")
    waiting = script.hold()
    threads.submit(script.client.close)
    script.confirm(waiting, "NOT_STARTED")
    assert planned == [datetime(1970, 1, 1, 0, 1, tzinfo=UTC)] * 2
    assert [record.levelname for record in caplog.records] == ["ERROR"] * 3


def test_a_grant_that_crosses_a_close_is_not_started(script, threads):
    runs = []
    job = threads.submit(script.client.run_job, "report", "@daily", runs.append)
    id = script.hold()
    closing = threads.submit(script.client.close)
    script.expect_drop(id, "NOT_STARTED")
    script.grant(id)
    script.assert_still_open(closing)
    script.end(id)
    closing.result(PATIENCE)
    job.result(PATIENCE)
    assert not runs


@pytest.mark.parametrize(
    ("is_marked", "fails", "outcome"), [(False, False, "LOST"), (True, False, "SUCCEEDED"), (True, True, "LOST")]
)
def test_a_run_that_ends_after_its_signal_is_lost_unless_it_has_finished(script, threads, is_marked, fails, outcome):
    begun = threading.Event()

    def work(run):
        begun.set()
        run.lost.wait()
        if is_marked:
            run.mark_finished()
        if fails:
            run.ensure_held()

    ran = threads.submit(script.client.run_due, "report", "@daily", work, finish_within=0)
    id = script.grant(script.hold())
    assert begun.wait(PATIENCE)
    closing = threads.submit(script.client.close)
    script.expect_drop(id, outcome)
    script.assert_still_open(closing)
    script.end(id)
    closing.result(PATIENCE)
    assert isinstance(ran.exception(PATIENCE), LockLost)


def test_a_run_whose_task_is_cancelled_is_lost(script, threads):
    async def work(run):
        asyncio.current_task().cancel()
        await asyncio.Future()

    async def main():
        with pytest.raises(asyncio.CancelledError):
            await asyncio.create_task(script.client.run_job_async("report", "@daily", work))

    job = threads.submit(asyncio.run, main())
    script.confirm(script.grant(script.hold()), "LOST")
    job.result(PATIENCE)


def test_work_cannot_hide_the_cancellation_of_its_job(script, threads):
    async def main():
        async def work(run):
            job.cancel()
            with suppress(asyncio.CancelledError):
                await asyncio.Future()

        job = asyncio.create_task(script.client.run_job_async("report", "@daily", work))
        with pytest.raises(asyncio.CancelledError):
            await job

    ended = threads.submit(asyncio.run, main())
    script.confirm(script.grant(script.hold()), "LOST")
    ended.result(PATIENCE)


def test_a_stopped_run_keeps_its_lock_and_after_force_no_other_run_starts_beside_it(caplog):
    script, begun, finish = Script(ttl=1), threading.Event(), threading.Event()
    with ThreadPoolExecutor() as threads, script.client as client:
        ran = threads.submit(client.run_due, "report", "@daily", lambda run: (begun.set(), finish.wait(PATIENCE)))
        id = script.grant(script.hold())
        assert begun.wait(PATIENCE)
        script.send(stop={"id": id, "reason": "STOPPED", "message": "a test"})
        script.await_pings(30)
        until(lambda: "synodctl job stop report --force" in caplog.text)
        script.end(id, "STOPPED", "FAILED_PRECONDITION")
        script.await_pings(3)
        assert not client.run_due("report", "@daily", print)
        assert script.requests.empty()
        finish.set()
        assert ran.exception(PATIENCE).reason == "STOPPED"
        ran = threads.submit(client.run_due, "report", "@daily", print)
        script.confirm(script.grant(script.hold()), "SUCCEEDED")
        assert ran.result(PATIENCE)


def test_the_time_to_finish_comes_from_the_call_or_the_pod(monkeypatch):
    def seconds(given=None):
        return job_request("report", "@daily", "", None, 1, None, 0, given).finish_within

    monkeypatch.delenv("SYNOD_FINISH_SECONDS", raising=False)
    assert seconds() == 25
    monkeypatch.setenv("SYNOD_FINISH_SECONDS", "595")
    assert (seconds(), seconds(0)) == (595, 0)
    for text in ("", "5s", "1.5", "-1"):
        monkeypatch.setenv("SYNOD_FINISH_SECONDS", text)
        with pytest.raises(InvalidArgument, match="SYNOD_FINISH_SECONDS"):
            seconds()


def test_a_loss_cancels_the_work_and_the_job_continues(script, threads):
    begun = threading.Event()

    async def work(run):
        if run.attempt == 1:
            begun.set()
            await asyncio.Future()
        script.client.close()

    job = threads.submit(asyncio.run, script.client.run_job_async("report", "@daily", work))
    id = script.grant(script.hold())
    assert begun.wait(PATIENCE)
    script.end(id, "BROKEN", "FAILED_PRECONDITION")
    script.confirm(script.grant(script.hold(), 2), "SUCCEEDED")
    job.result(PATIENCE)


def last_run(synod):
    return synod._call("JobService/ListJobs", {})["jobs"][0]["runs"][0]


def test_a_job_over_the_limit_of_the_sidecar_is_logged_once(script, threads, caplog):
    threads.submit(script.client.run_job, "report", "@daily", print)
    for _ in range(2):
        script.end(script.hold(), "OVERLOADED", "RESOURCE_EXHAUSTED")
    waiting = script.hold()
    threads.submit(script.client.close)
    script.confirm(waiting, "NOT_STARTED")
    assert caplog.text.count("'report' does not run") == 1


def test_any_error_of_the_work_is_recorded(synod):
    def work(run):
        raise ValueError("no \udc80 paper\nat line 2")

    with pytest.raises(ValueError, match="paper"):
        synod.run_due("report", YEARLY, work)
    assert last_run(synod)["error"] == "ValueError: no ? paper"


@pytest.mark.parametrize("ending", ["", "synod.close()", "os.kill(os.getpid(), signal.SIGTERM); time.sleep(600)"])
def test_a_run_finishes_however_its_process_is_asked_to_stop(synod, ending):
    with suppress(subprocess.CalledProcessError):  # the status after SIGTERM
        run(f"""
import os, signal, threading, time
from synod_client import Client
synod, begun = Client(), threading.Event()
@synod.job("report", "@every 2s")
def report(run):
    begun.set()
    while not synod._session().stopping:
        time.sleep(0.01)
    synod.put("done", "yes", while_held=run)
begun.wait()
{ending}
""")
    assert last_run(synod)["outcome"] == "JOB_OUTCOME_SUCCEEDED"


def test_a_normal_exit_signals_a_run_as_a_graceful_stop(synod):
    run("""
import threading
from synod_client import Client
synod, begun = Client(), threading.Event()
@synod.job("report", "@every 2s", finish_within=0)
def report(run):
    begun.set()
    run.lost.wait()
begun.wait()
""")
    assert last_run(synod)["error"] == "its process was asked to stop"
