"""Scheduled jobs. The sidecar keeps the schedule, and grants a hold when a run is due."""

import asyncio
import copy
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from datetime import datetime
from functools import partial

from ._arguments import JobRequest
from ._claim import Claim
from ._errors import SynodError, is_temporary, log
from ._hold import Hold
from ._session import Session
from ._waiting import now, start_thread
from ._work import Work, handle_termination, is_final, only_reports_signal

# Covers a scheduler of the application whose clock is a little ahead of the sidecar's.
_DUE_WAIT_SECONDS = 2
_PAUSE_SECONDS = 1
_POLL_SECONDS = 0.01
_ASYNC_FORMS = "run_job_async() or run_due_async()"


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

    def mark_finished(self) -> None:
        """Says that all work is done. If the work then returns, the run has succeeded, even after its signal."""
        self._claim.marked_finished = True


class _Relay(asyncio.Future[None]):
    """Ends with the task of a run. It passes a cancellation on to this task, and records it as the signal."""

    def __init__(self, task: asyncio.Task[None], claim: Claim) -> None:
        super().__init__()
        self._task, self._claim, self.has_relayed = task, claim, False
        task.add_done_callback(lambda _: self.set_result(None))

    def cancel(self, msg: object = None) -> bool:
        self.has_relayed = self._claim.cancelled = True
        return self._task.cancel(msg)


class Job:
    """Asks for one run after the other in the session of one process, and records how the work ended."""

    def __init__(self, session: Callable[[], Session], request: JobRequest, work: Callable[[Run], object]) -> None:
        self._work = Work(work)
        self._current_session = session  # keeps the client alive
        self._session = session()
        self._request, self._name = request, request.message["job"]["name"]
        self._in_background = False
        self._logged = ""
        if request.finish_within:
            handle_termination()

    def start(self) -> None:
        self._work.require_def(_ASYNC_FORMS)
        self._check()
        self._in_background = True
        self._work.move_to_background()
        start_thread("synod-job", self.run_all)

    def run_all(self) -> None:
        self._work.require_def(_ASYNC_FORMS)
        for run in self._runs():
            try:
                self._work.perform(run)
            except self._work.failures as error:
                run._claim.changes.wait(self._pause_after(run._claim, error))

    async def run_all_async(self) -> None:
        for run in self._runs():
            try:
                await self._perform_async(run)
            except self._work.failures as error:
                await run._claim.changes.wait_async(self._pause_after(run._claim, error))

    def run_due(self) -> bool:
        self._work.require_def(_ASYNC_FORMS)
        with self._unless_not_due() as run:
            self._work.perform(run)
        return run._claim.granted

    async def run_due_async(self) -> bool:
        with self._unless_not_due() as run:
            await self._perform_async(run)
        return run._claim.granted

    async def _perform_async(self, run: Run) -> None:
        """The work has its own task, so that it cannot hide a cancellation of the job by catching it."""
        task = asyncio.create_task(self._work.perform_async(run))
        await (relay := _Relay(task, run._claim))
        if not relay.has_relayed:
            return task.result()
        if not task.cancelled() and (error := task.exception()):
            self._report_failure(run._claim, error)
        raise asyncio.CancelledError

    def _report_failure(self, claim: Claim, error: BaseException) -> None:
        if claim.granted and not only_reports_signal(claim, error):
            log.error("A run of the job %r ended with an exception.", self._name, exc_info=error)

    def _new_run(self, wait: float | None) -> Run:
        claim = Claim(self._name, self._request.message, wait)
        claim.finish_within = self._request.finish_within
        return Run(lambda: self._session, claim)

    def _is_over(self) -> bool:
        return self._session.stopping or self._session.inherited()

    def _runs(self) -> Iterator[Run]:
        while not self._is_over():
            yield (run := self._new_run(None))
            if run._claim.granted:
                self._logged = ""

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
        if (refusal := claim.error or claim.refusal) and not is_temporary(refusal) and refusal.reason != "JOB_NOT_DUE":
            raise copy.copy(refusal)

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
            self._report_failure(claim, error)
            return lambda: 0
        if not isinstance(error, SynodError):
            raise error  # from a signal handler
        if is_final(error) and not self._in_background:
            raise error
        if error.reason != self._logged and not self._is_over():
            self._logged = error.reason
            log.error("The job %r does not run, and keeps trying. %s", self._name, error)
        return partial(self._pause, now() + _PAUSE_SECONDS)

    def _pause(self, deadline: float) -> float:
        return 0 if self._is_over() else deadline - now()
