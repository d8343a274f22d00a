"""What jobs and groups share: work that the sidecar gives out, and whose outcome it learns."""

import asyncio
import atexit
import inspect
import os
import signal
import threading
import traceback
from collections.abc import Awaitable, Callable, Iterator
from contextlib import contextmanager
from functools import cache, wraps
from types import FrameType

from ._claim import FAILED, LOST, NOT_STARTED, SUCCEEDED, Claim
from ._decorator import finished, refuse_generator
from ._errors import InvalidArgument, LockLost, SynodError, log
from ._hold import Hold
from ._process import end_all_serving, end_all_work
from ._waiting import start_thread

_ERROR_LENGTH_MAX = 200


class Work[Granted: Hold]:
    """Runs a function of the application in the block of a hold, and records how it ended."""

    def __init__(self, function: Callable[[Granted], object]) -> None:
        refuse_generator(function)
        self._function = function
        self.failures: tuple[type[BaseException], ...] = (Exception,)

    def require_def(self, advice: str) -> None:
        if inspect.iscoroutinefunction(self._function):
            raise TypeError(f"{self._function!r} needs an event loop. Pass it to {advice}.")

    def move_to_background(self) -> None:
        """SystemExit and others would end the thread without a word."""
        self.failures = (BaseException,)

    def perform(self, hold: Granted) -> None:
        with hold, self._recorded(hold):
            finished(self._function, self._function(hold))

    async def perform_async(self, hold: Granted) -> None:
        async with hold:
            with self._recorded(hold):
                try:
                    result = self._function(hold)
                    finished(self._function, await result if isinstance(result, Awaitable) else result)
                except asyncio.CancelledError as error:
                    if hold.held and hold._claim.moving:
                        return  # the work has ended as it was asked to
                    if hold.held and (task := asyncio.current_task()) and not task.cancelling():
                        raise RuntimeError("The work has awaited a task that was cancelled.") from error
                    raise

    @contextmanager
    def _recorded(self, hold: Hold) -> Iterator[None]:
        claim = hold._claim
        claim.outcome = LOST  # before the check, so that no drop can say NOT_STARTED for work that starts
        if not hold.held:
            claim.outcome = NOT_STARTED
            hold.ensure_held()
        try:
            yield
        except BaseException as error:
            if hold.held and not claim.cancelled:
                claim.failure = first_line(error)
                if isinstance(error, self.failures):
                    claim.outcome = FAILED
                claim.cancelled = isinstance(error, asyncio.CancelledError | KeyboardInterrupt)
            raise
        if not claim.is_job or claim.marked_finished or (hold.held and not claim.cancelled):
            claim.outcome = SUCCEEDED


def only_reports_signal(claim: Claim, error: BaseException) -> bool:
    return isinstance(error, LockLost) and error.reason == getattr(claim.error, "reason", "")


def is_final(error: SynodError) -> bool:
    """Whether a refusal needs a change of the program, its rights or the sidecar."""
    return isinstance(error, InvalidArgument) or error.reason in ("PERMISSION_DENIED", "UNIMPLEMENTED")


def first_line(error: BaseException) -> str:
    """The traceback module also copes with an error whose __str__ fails."""
    lines = traceback.format_exception_only(error)
    line = next((each for each in lines if not each.startswith(" ")), "")  # a SyntaxError begins with its place
    return line[:_ERROR_LENGTH_MAX].encode(errors="replace").decode().partition("\n")[0]


@cache  # once in a process
def _warn_of_server(package: str) -> None:
    """These servers end the process without running the functions of atexit."""
    if place := {"uvicorn": "at the end of the lifespan", "billiard": "in worker_process_shutdown"}.get(package):
        log.warning("This server stops without a signal for jobs and shards, unless you close the client %s.", place)


def handle_termination() -> None:
    """By default, SIGTERM ends the process at once. An application with its own handler calls close() or exits."""
    handler = signal.getsignal(signal.SIGTERM)
    _warn_of_server(str(getattr(handler, "__module__", "")).partition(".")[0])
    if threading.current_thread() is threading.main_thread() and handler == signal.SIG_DFL:
        signal.signal(signal.SIGTERM, _terminate)


def leave_at_termination() -> None:
    """A server with its own handler may go on for long after SIGTERM. Its keys must go before that handler runs."""
    if threading.current_thread() is not threading.main_thread():
        return
    handler = signal.getsignal(signal.SIGTERM)
    if handler == signal.SIG_DFL:
        signal.signal(signal.SIGTERM, _terminate)
    elif callable(handler) and handler is not _terminate and not hasattr(handler, "synod_leaves"):

        @wraps(handler)
        def leave(number: int, frame: FrameType | None) -> None:
            end_all_serving()
            handler(number, frame)

        leave.__dict__["synod_leaves"] = True
        signal.signal(signal.SIGTERM, leave)


def _terminate(*_: object) -> None:
    atexit.register(_finish)  # the main thread may return from run() first, and would exit with status 0
    start_thread("synod-exit", _finish)


def _finish() -> None:
    end_all_work()
    os._exit(128 + signal.SIGTERM)


def _restore_termination() -> None:
    """A forked child has no work of its parent, and a handler in Python cannot end it during a long call of C code."""
    if signal.getsignal(signal.SIGTERM) is _terminate:
        signal.signal(signal.SIGTERM, signal.SIG_DFL)


os.register_at_fork(after_in_child=_restore_termination)
