"""A signal handler can raise at any line. A trace function does so at each line in turn."""

import asyncio
import gc
import itertools
import sys
import threading
from contextlib import suppress

import pytest
from support import PATIENCE, holders, queued, settle, until

from synod_client import Client, LockTimeout


class Interruption:
    """Raises at the line with this number, of all that run in the client and in the code that it calls."""

    def __init__(self, number, below="", skip=()):
        self._left, self._below, self._skip = number, below, set(skip)
        self.error = None  # its traceback keeps all frames alive, as an error report does

    def __enter__(self):
        sys.settrace(self._called)

    def __exit__(self, kind, error, traceback):
        sys.settrace(None)
        assert error is self.error, "the exception was swallowed or replaced"
        return True

    def _called(self, frame, event, argument):
        # The event loop calls this one. It passes no exception on to a task, and does not survive one at every line.
        while frame and frame.f_code.co_name != "wake_task":
            if frame.f_globals.get("__package__") == "synod_client" and self._below in ("", frame.f_code.co_name):
                return self._line
            frame = frame.f_back

    def _line(self, frame, event, argument):
        if event == "line" and frame.f_code.co_name in self._skip:
            self._skip.remove(frame.f_code.co_name)
        elif event == "line":
            self._left -= 1
            if self._left < 0:
                self.error = TimeoutError(frame)  # an OSError, as handlers of SIGALRM often raise
                raise self.error
        return self._line


@pytest.fixture(autouse=True)
def no_finalizers():
    """Python ignores an exception in a finalizer, and the garbage of other tests has some."""
    gc.disable()
    yield
    gc.enable()


def at_each_line(use, **options):
    """Calls `use` with a new name for each line. Returns the interruptions by these names."""
    done = {}
    for number in itertools.count():
        name = f"line-{number}"
        use(name, done.setdefault(name, Interruption(number, **options)))
        if not done[name].error:
            assert number > 5
            return done


def expect_no_locks(synod):
    settle(synod)
    until(lambda: not synod._call("LockService/ListLocks", {})["locks"])


def block(hold, interruption):
    with interruption, hold:
        pass


def failing_block(hold, interruption):
    with interruption, suppress(KeyError), hold:
        raise KeyError


def async_block(hold, interruption):
    async def work():
        with interruption:
            async with hold:
                pass

    asyncio.run(work())


def no_block(hold, interruption):
    with interruption:
        hold.acquire().release()


@pytest.mark.parametrize("form", [block, failing_block, async_block, no_block])
def test_an_exception_at_any_line_leaves_no_lock_and_costs_no_other(synod, form):
    holds = []

    def use(name, interruption):
        holds.append(synod.lock(name))
        form(holds[-1], interruption)

    with Client(ttl=3600) as synod, synod.lock("other") as other:
        # An exception before the first line of release() is the same as one before the call.
        interruptions = at_each_line(use, skip=["release"], below="__exit__" if form is failing_block else "")
        other.ensure_held()
        other.release()
        expect_no_locks(synod)
        for hold, interruption in zip(holds, interruptions.values(), strict=True):
            assert not hold.held, interruption.error
            hold.release()


def test_an_exception_at_any_line_of_a_wait_leaves_the_queue(synod):
    def use(_, interruption):
        with interruption, suppress(LockTimeout):
            synod.lock("a", wait=0).acquire()

    with synod.lock("a"):
        at_each_line(use, below="_withdraw")
        until(lambda: not queued(synod, "a"))
    expect_no_locks(synod)


def test_an_exception_while_the_thread_starts_leaves_a_working_client(synod):
    for number in range(12):
        with Client() as client:
            block(client.lock("a"), Interruption(number, below="add"))
            client.lock("a", wait=PATIENCE).acquire().release()


def test_a_second_thread_at_any_line_does_not_enter_the_same_hold(synod):
    def enter(hold, inside):
        with suppress(RuntimeError):
            inside.append(hold.acquire())

    def race(number):
        hold, inside, lines = synod.lock("a"), [], itertools.count()

        def trace(frame, event, argument):
            if event == "line" and next(lines) == number:
                second = threading.Thread(target=enter, args=(hold, inside))
                second.start()
                second.join()
            return trace

        sys.settrace(trace)
        enter(hold, inside)
        sys.settrace(None)
        assert len(inside) == holders(synod, "a") == 1
        hold.release()

    for number in range(20):
        race(number)
