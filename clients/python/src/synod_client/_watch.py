"""The streams that follow values and elections."""

import asyncio
import json
import time
from base64 import b64decode
from collections.abc import AsyncGenerator, Callable, Generator, Iterator
from concurrent.futures import Future, ThreadPoolExecutor, wait
from contextlib import closing
from itertools import islice
from typing import NamedTuple

from ._arguments import require_function
from ._errors import BUSY, SynodError, forked, from_sidecar, is_temporary, log
from ._session import Session
from ._shared_watches import SharedWatches
from ._sidecar import RETRY_SECONDS, Message
from ._waiting import now, start_thread

type OnError = Callable[[SynodError], object]
# Each step has the new states of one message, if any. So it ends soon, and a cancelled task leaves no blocked thread.
type Steps[State] = Generator[list[State]]
# The same, with None as a step while the stream is broken.
type Progress[State] = Generator[list[State] | None]
OnCurrent = Callable[[bool], object] | None
_SILENCE_SECONDS = 10


class Value(NamedTuple):
    """The bytes of a key, and the revision at which they were written."""

    data: bytes
    revision: int


class Leader(NamedTuple):
    """The leader of an election."""

    identity: str
    value: bytes
    token: int


def to_value(stored: Message) -> Value:
    return Value(b64decode(stored["value"]), int(stored["modRevision"]))


def to_leader(found: Message | None) -> Leader | None:
    if not found:
        return None
    return Leader(found["claimant"]["identity"], b64decode(found["value"]), int(found["fencingToken"]))


def views(messages: Iterator[Message]) -> Steps[dict[str, Value]]:
    view: dict[str, Value] = {}
    for message in messages:
        snapshot, changes = message.get("snapshot"), message.get("changes")
        for event in changes["events"] if changes else ():
            if "put" in event:
                view[event["put"]["key"]] = to_value(event["put"])
            elif "deletion" in event:
                view.pop(event["deletion"]["key"], None)
        if snapshot:
            view.update((each["key"], to_value(each)) for each in snapshot["values"])
        yield [dict(view)] if changes or (snapshot and not snapshot["more"]) else []


def leaders(messages: Iterator[Message]) -> Steps[Leader | None]:
    leader = None
    for message in messages:
        previous = leader
        if state := message.get("state"):
            leader = to_leader(state.get("leader"))
        for event in message.get("events", ()):
            if found := event.get("elected") or event.get("proclaimed"):
                leader = to_leader(found)
            elif leader and "left" in event and int(event["left"]["fencingToken"]) == leader.token:
                leader = None
        yield [leader] if state or leader != previous else []


def follow[State](
    session: Session,
    path: str,
    read: Callable[[Iterator[Message]], Steps[State]],
    position: Callable[[], int] | None = None,
    on_error: OnError = lambda error: None,
    is_shared: bool = False,
) -> Progress[State]:
    """Connects again after each temporary error, until the client is closed.

    A stream with a `position` continues at that revision, and so cannot outlast the end of its history. One
    that `is_shared` needs no connection of its own, so its reader must never wait for the application.
    """
    passing = ("SLOW_CONSUMER",) if position else ("SLOW_CONSUMER", "REVISION_COMPACTED")
    began, startup = now(), session.sidecar.startup
    while startup.lasts():
        yield None
        time.sleep(RETRY_SECONDS)
    if (failure := startup.error(began)) and not session.closed:
        raise failure
    deadline, reported = now() + session.sidecar.timeout, False
    while not session.closed:
        try:
            start = f"&start_revision={position()}" if position else ""
            for step in read(_messages(session, path + start, deadline, is_shared)):
                reported = False
                yield step
        except SynodError as error:
            temporary = is_temporary(error) or error.reason in passing
            if not temporary or (not session.sidecar.reached and now() >= deadline):
                raise
            on_error(error)
            if not reported:
                reported = True
                log.warning("Connecting to %s again. %s", path, error)
            yield None
            time.sleep(RETRY_SECONDS)


def begun[State](session: Session, stream: Callable[[OnError], Progress[State]], blocking: bool) -> Progress[State]:
    """Reads the first message of a stream now, which must have no state. A loop that starts later misses nothing."""
    first, writable, sidecar = Future[object](), Future[None](), session.sidecar

    def allow_writes() -> None:
        if not writable.done():
            sidecar.beginnings.discard(writable)
            writable.set_result(None)
            session.reconcile_keys()

    def on_error(error: SynodError) -> None:
        if not first.done() and error.reason in BUSY:  # a sidecar that is too busy for a watch may still accept writes
            allow_writes()

    steps = stream(on_error)

    def begin() -> None:
        try:
            first.set_result(next((step for step in steps if step is not None), None))
        except SynodError as error:
            first.set_exception(error)
        finally:
            allow_writes()

    def rest() -> Progress[State]:
        while not wait([first], RETRY_SECONDS).done:
            yield None
        first.result()
        yield from steps

    if blocking:
        begin()
        first.result()
    else:
        sidecar.beginnings.add(writable)
        start_thread("synod-watch", begin)
    return rest()


class _Currency:
    """Reports each change of whether the program has a current state."""

    def __init__(self, on_current: OnCurrent) -> None:
        if on_current is not None:
            require_function("on_current", on_current)
        self._on_current, self._current = on_current, False

    def handled[State](self, step: list[State] | None) -> None:
        current = step is not None and (self._current or bool(step))
        if current != self._current:
            self._current = current
            if self._on_current:
                self._on_current(current)

    def close(self) -> None:
        self.handled(None)


def states[State](steps: Progress[State], on_current: OnCurrent) -> Generator[State]:
    with closing(_Currency(on_current)) as currency, closing(steps):
        for step in steps:
            yield from step or ()
            currency.handled(step)


async def states_async[State](steps: Progress[State], on_current: OnCurrent) -> AsyncGenerator[State]:
    currency, thread = _Currency(on_current), ThreadPoolExecutor(1, "synod-watch")
    try:
        while taken := await asyncio.wrap_future(thread.submit(lambda: list(islice(steps, 1)))):
            for state in taken[0] or ():
                yield state
            currency.handled(taken[0])
    finally:
        thread.submit(steps.close)
        thread.shutdown(wait=False)
        currency.close()


def _messages(session: Session, path: str, deadline: float, is_shared: bool) -> Iterator[Message]:
    silent = now() + _SILENCE_SECONDS
    open_stream = session.part(SharedWatches).messages if is_shared else _own_connection
    first = silent if session.sidecar.reached else min(silent, deadline)
    with closing(open_stream(session, path, first, _SILENCE_SECONDS)) as messages:
        for message in messages:
            if session.closed:
                return
            if "error" in message:
                raise from_sidecar(message["error"])
            yield message
            if session.inherited():
                raise forked()
    raise session.sidecar.unavailable("the stream ended")


def _own_connection(session: Session, path: str, deadline: float, silence_seconds: float) -> Generator[Message]:
    with session.sidecar.request(path, deadline) as (connection, response):
        connection.settimeout(silence_seconds)
        yield from map(json.loads, response)
