"""Scheduled jobs. The sidecar keeps the schedule, and grants a hold when a run is due."""

from __future__ import annotations

import asyncio
import copy
import inspect
import os
import signal
import threading
import traceback
from collections.abc import Awaitable, Callable, Iterator
from contextlib import contextmanager
from datetime import datetime
from functools import partial

from ._arguments import JobRequest
from ._claim import LOST, NOT_STARTED, Claim
from ._decorator import finished, refuse_generator
from ._errors import InvalidArgument, LockLost, SynodError, is_temporary, log
from ._hold import Hold
from ._session import Session, end_all_jobs
from ._waiting import now, start_thread

# Covers a scheduler of the application whose clock is a little ahead of the sidecar's.
_DUE_WAIT_SECONDS = 2
_PAUSE_SECONDS = 1
_POLL_SECONDS = 0.01
_ERROR_LENGTH_MAX = 200


class Run(Hold):
    """One run of a job. It holds the lock with the name of the job."""

    @property
    def planned(self) -> datetime:
        """The time of the schedule for which this run was started, or of its trigger, in UTC."""
        return datetime.fromisoformat(self._claim.grant["planned"].replace("Z", "+00:00"))

    @property
    def attempt(self) -> int:
        """1 for the first run of the planned time, and more if a run is repeated."""
        return int(self._claim.grant["attempt"])

    @property
    def triggered(self) -> bool:
        """Whether somebody has triggered this run, for the present or for a past time."""
        return bool(self._claim.grant.get("triggered"))


class Job:
    """Asks for one run after the other in the session of one process, and records how the work ended."""

    def __init__(self, session: Callable[[], Session], request: JobRequest, work: Callable[[Run], object]) -> None:
        refuse_generator(work)
        self._current_session = session  # keeps the client alive
        self._session = session()
        self._request, self._work, self._name = request, work, request.message["job"]["name"]
        self._in_background = False
        self._failures: tuple[type[BaseException], ...] = (Exception,)
        self._logged = ""
        if request.finish_within:
            _handle_termination()

    def start(self) -> None:
        self._require_def()
        self._check()
        # SystemExit and others would end the thread without a word.
        self._in_background, self._failures = True, (BaseException,)
        start_thread("synod-job", self.run_all)

    def run_all(self) -> None:
        self._require_def()
        for run in self._runs():
            try:
                self._perform(run)
            except self._failures as error:
                run._claim.changes.wait(self._pause_after(run._claim, error))

    async def run_all_async(self) -> None:
        for run in self._runs():
            try:
                await self._perform_async(run)
            except self._failures as error:
                await run._claim.changes.wait_async(self._pause_after(run._claim, error))

    def run_due(self) -> bool:
        self._require_def()
        with self._unless_not_due() as run:
            self._perform(run)
        return run._claim.granted

    async def run_due_async(self) -> bool:
        with self._unless_not_due() as run:
            await self._perform_async(run)
        return run._claim.granted

    def _require_def(self) -> None:
        if inspect.iscoroutinefunction(self._work):
            raise TypeError(f"{self._work!r} needs an event loop. Pass it to run_job_async() or run_due_async().")

    def _new_run(self, wait: float | None) -> Run:
        claim = Claim(self._name, self._request.message, wait)
        claim.finish_within = self._request.finish_within
        return Run(lambda: self._session, claim)

    def _is_over(self) -> bool:
        return self._session.stopping or self._session.inherited()

    def _runs(self) -> Iterator[Run]:
        while not self._is_over():
            yield self._new_run(None)

    def _check(self) -> None:
        """Raises if the sidecar refuses the job. It does not confirm a hold, so this drops one at once."""
        probe, deadline = self._new_run(None), now() + self._session.sidecar.timeout
        claim = probe._claim

        def wait_until(done: Callable[[], object]) -> None:
            claim.changes.wait(lambda: 0 if done() or self._session.outage() else min(deadline - now(), _POLL_SECONDS))

        try:
            probe._ask(object())
            wait_until(lambda: claim.id or claim.ended)
        finally:
            probe._leave(None)
        wait_until(lambda: claim.freed)
        if (refusal := claim.error or claim.refusal) and not is_temporary(refusal):
            raise copy.copy(refusal)

    def _perform(self, run: Run) -> None:
        with run, self._recorded(run):
            finished(self._work, self._work(run))

    async def _perform_async(self, run: Run) -> None:
        async with run:
            with self._recorded(run):
                try:
                    result = self._work(run)
                    finished(self._work, await result if isinstance(result, Awaitable) else result)
                except asyncio.CancelledError as error:
                    # Python 3.10 cannot tell whether this task was cancelled, or one that the work awaited.
                    if run.held and not getattr(asyncio.current_task(), "cancelling", lambda: 1)():
                        raise RuntimeError("The work has awaited a task that was cancelled.") from error
                    raise

    @contextmanager
    def _recorded(self, run: Run) -> Iterator[None]:
        claim = run._claim
        claim.outcome = LOST  # before the check, so that no drop can say NOT_STARTED for work that starts
        if not run.held:
            claim.outcome = NOT_STARTED
            run.ensure_held()
        self._logged = ""
        try:
            yield
        except BaseException as error:
            if run.held:
                claim.failure = _first_line(error)
                if isinstance(error, self._failures):
                    claim.outcome = "JOB_OUTCOME_FAILED"
                claim.cancelled = isinstance(error, asyncio.CancelledError | KeyboardInterrupt)
            raise
        claim.outcome = "JOB_OUTCOME_SUCCEEDED"

    @contextmanager
    def _unless_not_due(self) -> Iterator[Run]:
        run = self._new_run(_DUE_WAIT_SECONDS)
        try:
            yield run
        except SynodError as error:
            if run._claim.granted or error.reason != "JOB_NOT_DUE":
                raise

    def _pause_after(self, claim: Claim, error: BaseException) -> Callable[[], float]:
        """Reports an error, or raises it if the job can never run. Returns the wait before the next hold."""
        if claim.granted:
            if not (isinstance(error, LockLost) and error.reason == getattr(claim.error, "reason", "")):
                log.error("A run of the job %r ended with an exception.", self._name, exc_info=error)
            return lambda: 0
        if not isinstance(error, SynodError):
            raise error  # from a signal handler
        is_final = isinstance(error, InvalidArgument) or error.reason in ("PERMISSION_DENIED", "UNIMPLEMENTED")
        if is_final and not self._in_background:
            raise error
        if error.reason != self._logged and not self._is_over():
            self._logged = error.reason
            log.error("The job %r does not run, and keeps trying. %s", self._name, error)
        return partial(self._pause, now() + _PAUSE_SECONDS)

    def _pause(self, deadline: float) -> float:
        return 0 if self._is_over() else deadline - now()


def _first_line(error: BaseException) -> str:
    """The traceback module also copes with an error whose __str__ fails."""
    lines = traceback.format_exception_only(error)
    line = next((each for each in lines if not each.startswith(" ")), "")  # a SyntaxError begins with its place
    return line[:_ERROR_LENGTH_MAX].encode(errors="replace").decode().partition("\n")[0]


def _handle_termination() -> None:
    """By default, SIGTERM ends the process at once. An application with its own handler calls close() or exits."""
    if threading.current_thread() is not threading.main_thread() or signal.getsignal(signal.SIGTERM) != signal.SIG_DFL:
        return

    def finish() -> None:
        end_all_jobs()
        os._exit(128 + signal.SIGTERM)

    signal.signal(signal.SIGTERM, lambda *_: start_thread("synod-exit", finish))
