"""The part that this process plays in a group. The sidecar decides on the shards; this only starts their blocks."""

import asyncio
import copy
import math
from base64 import b64decode
from collections.abc import Callable
from contextlib import suppress
from contextvars import copy_context
from functools import partial

from ._claim import FAILED, NOT_STARTED, Claim, may_wait_for
from ._errors import SynodError, closed, log
from ._hold import Hold
from ._pulse import Pulse
from ._session import Session
from ._sidecar import RETRY_SECONDS, Message
from ._waiting import Changes, now, start_thread
from ._work import Work, first_line, handle_termination, is_final, only_reports_signal

_PAUSE_SECONDS = 1


class Shard(Hold):
    """One shard of a group. `lost` is also set when it must move, and when its block has ended.

    A shard that moves stays held until the block ends.
    """

    _has_begun = False

    @property
    def number(self) -> int:
        """Its number, from 0."""
        return int(self._claim.grant["shard"])

    @property
    def moving(self) -> bool:
        """Whether the work must end although the shard is still held, so that it can store its position."""
        return self._claim.moving and self.held

    def __bool__(self) -> bool:
        """A shard is granted before its block enters it, and `locate` can return it in between."""
        return True

    def release(self) -> None:
        """Does nothing. A shard is released when its block ends, because the sidecar needs the outcome."""

    async def release_async(self) -> None:
        """Like `release()`."""


class Membership:
    """Keeps a place in a group on its own thread. It joins again after each loss, until it leaves."""

    def __init__(self, session: Callable[[], Session], request: Message) -> None:
        self._current_session = session  # keeps the client alive
        self._session = session()
        self._request, self._name = request, request["group"]["name"]
        self._finish_within = float(request["group"].get("finishWithin", "0s")[:-1]) or self._session.ttl
        self.value = b64decode(request["value"])
        self.changes = Changes()
        self._is_blocked: Callable[[], bool] = lambda: False
        self._start_block: Callable[[Shard], object] | None = None
        self._blocks: set[Claim] = set()
        self._tasks: set[asyncio.Task[None]] = set()  # the event loop has only weak references
        self._previous: dict[int, Claim] = {}  # the shards that it holds or has lost
        self._latest: dict[int, Shard] = {}  # also those that have ended
        self._place: Claim | None = None
        # The first entry counts: a refusal that the caller raises, or None if refusals are only logged from now on.
        self._answers: list[SynodError | None] = []
        self._leaving = self._left = False
        self._logged = ""

    # For the threads of the application.

    def use_threads(self, work: Work[Shard]) -> None:
        work.require_def("run_async()")
        work.move_to_background()

        def perform(shard: Shard) -> None:
            try:
                if not shard._claim.moving:  # otherwise it is dropped as not started
                    self._offer(shard)
                    work.perform(shard)
            except work.failures as error:
                self._report_failure(shard, error)
            finally:
                self._end_block(shard)

        self._start_block = lambda shard: start_thread(f"synod-shard-{shard.number}", partial(perform, shard))

    def use_tasks(self, work: Work[Shard]) -> None:
        loop = asyncio.get_running_loop()

        async def perform(shard: Shard) -> None:
            try:
                if not shard._claim.moving:
                    loop.call_soon(self._offer, shard)
                    await work.perform_async(shard)
            except work.failures as error:
                self._report_failure(shard, error)
            await shard._claim.changes.wait_async(lambda: math.inf if shard._claim.threads else 0)

        def create_task(waiting: list[Shard]) -> None:
            with suppress(IndexError):  # the shard was given back
                shard = waiting.pop()
                task = loop.create_task(perform(shard), name=f"synod-shard-{shard.number}")
                self._tasks.add(task)
                task.add_done_callback(self._tasks.discard)
                task.add_done_callback(lambda _: self._end_block(shard))  # also if it is cancelled before its start
                self.changes.notify()

        def start_block(shard: Shard) -> None:
            """Returns when the task exists, because a request for the next shard tells the sidecar that it does."""
            waiting = [shard]  # the thread that removes it decides
            loop.call_soon_threadsafe(create_task, waiting, context=context)
            self.changes.wait(lambda: RETRY_SECONDS if waiting and not self._is_blocked() else 0)
            with suppress(IndexError):
                self._end_block(waiting.pop())

        context = copy_context()  # the tasks see the context variables of the caller
        self._start_block, self._is_blocked = start_block, Pulse(loop).is_blocked

    def start(self) -> None:
        if self._session.stopping:
            raise closed()
        if self._session.part(Memberships).setdefault(self._name, self) is not self:
            raise RuntimeError(
                f"This client is already in the group {self._name!r}. Leave first, or use another Client."
            )
        try:
            start_thread("synod-group", self._run)
        except RuntimeError:  # the process can have no further thread
            del self._session.part(Memberships)[self._name]
            self._left = True
            raise
        handle_termination()

    def until_answered(self, deadline: float) -> float:
        """The seconds that the caller may still wait for the first join. Later refusals are only logged."""
        is_delayed = self._logged or (self._place and self._place.refusal) or self._session.has_failed()
        if is_delayed or now() >= deadline:
            self._answer(None)
        return 0 if self._answers[:1] == [None] else min(self.until_left(), RETRY_SECONDS)

    def until_left(self) -> float:
        return 0 if self._left or self._session.inherited() else _PAUSE_SECONDS

    def raise_refusal(self) -> None:
        if self._answers and (refusal := self._answers[0]):
            raise copy.copy(refusal)

    def leave(self, blocking: bool) -> Callable[[], float]:
        """Returns the wait of the caller, which is none if a block might wait for the caller."""
        self._leaving = True
        self.changes.notify()
        may_wait = self._session.can_answer() and may_wait_for(self._blocks.copy(), blocking)
        return self.until_left if may_wait else lambda: 0

    def serving(self, checksum: int) -> Shard | None:
        """Returns the shard of a key if its block runs here, and has no signal."""
        shard = self._latest.get(checksum % (self._request["group"]["shards"] or 1))
        return shard if shard and shard._has_begun and not shard._claim.moving and shard.held else None

    def _offer(self, shard: Shard) -> None:
        shard._has_begun = True
        if searches := self._session.searches.get(self._name):
            searches.notify()

    def _answer(self, refusal: SynodError | None) -> bool:
        """Returns whether this is the answer that counts."""
        if not self._answers:
            self._answers.append(refusal)
        return self._answers[0] is refusal

    def _report_failure(self, shard: Shard, error: BaseException) -> None:
        if shard._claim.outcome != NOT_STARTED and not only_reports_signal(shard._claim, error):
            log.error("The work of shard %d of %r ended with an exception.", shard.number, self._name, exc_info=error)

    def _end_block(self, shard: Shard) -> None:
        claim = shard._claim
        self._release(claim)
        was_lost = claim.error and claim.error.reason != "BLOCK_FAILED"
        if not was_lost and self._previous.get(shard.number) is claim:
            self._previous.pop(shard.number, None)
        self._blocks.discard(claim)

    # For the thread of the membership. Under gevent it survives a fork, so each of its waits ends in a child.

    def _run(self) -> None:
        try:
            while not self._is_over():
                self._serve()
            self._await_blocks()
        finally:
            del self._session.part(Memberships)[self._name]
            self._left = True
            self.changes.notify()

    def _is_over(self) -> bool:
        return self._leaving or self._session.stopping or self._session.inherited()

    def _serve(self) -> None:
        """Joins once, and returns when the sidecar no longer counts this replica, or its time to finish is over."""
        spec = {**self._request["group"], "previousShards": sorted(self._previous.copy())}
        place = self._place = Claim(self._name, {**self._request, "group": spec}, None, self.changes)
        if self._acquire(place):
            self._session.joins.append((self._session.number(), self.value))
            self._logged = ""
            self._answer(None)
            self.changes.notify()
            if self._start_block:
                self._take_shards(place, self._start_block)
            self._wait(place.check)
        self._release(place)
        self._wait(lambda: 0 if place.freed else math.inf)
        if not self._is_over():
            self._pause_after(place)
        deadline = now() + (self._finish_within if self._is_over() else self._session.ttl)
        self.changes.wait(lambda: 0 if place.freed or self._session.inherited() else deadline - now())

    def _take_shards(self, place: Claim, start_block: Callable[[Shard], object]) -> None:
        is_first = True
        while place.check() and not self._is_over():
            if self._is_blocked():
                log.warning("The event loop is blocked, so this replica of %r takes no further shard.", self._name)
                self._wait(lambda: RETRY_SECONDS if self._is_blocked() and place.check() else 0)
                continue
            claim = Claim(self._name, {"shardOf": self._name}, None)
            claim.place = place
            if not self._acquire(claim):
                self._release(claim)
                if place.check() and not self._is_over() and not self._is_blocked():
                    self._pause_after(claim)
                continue
            if is_first:
                self._previous.clear()
            is_first, self._logged = False, ""
            shard = Shard(lambda: self._session, claim)
            self._previous[shard.number], self._latest[shard.number] = claim, shard
            self._blocks.add(claim)
            try:
                start_block(shard)
            except RuntimeError as error:  # there can be no further thread, or the event loop is closed
                claim.outcome, claim.failure = FAILED, first_line(error)
                self._report_failure(shard, error)
                self._end_block(shard)

    def _acquire(self, claim: Claim) -> bool:
        """Waits for a grant. The block of a shard later enters the claim as if it had asked itself."""
        session = self._session
        claim.began, claim.inherited, claim.finish_within = now(), session.inherited, self._finish_within
        try:
            session.add(claim)
        except SynodError:  # the client is closed
            claim.freed = True
            return False
        if claim.place:
            claim.changes.listeners.add(self.changes.notify)
        place = claim.place
        self._wait(lambda: 0 if place and (place.ended or self._is_blocked()) else session.until_decided(claim))
        claim.changes.listeners.discard(self.changes.notify)
        return claim.granted

    def _release(self, claim: Claim) -> None:
        claim.released = True
        self._session.update(claim)
        claim.changes.notify()

    def _wait(self, seconds_left: Callable[[], float]) -> None:
        self.changes.wait(lambda: 0 if self._is_over() else min(seconds_left(), _PAUSE_SECONDS))

    def _pause_after(self, claim: Claim) -> None:
        """Reports a refusal, or leaves if the caller gets it as an error. The session logs losses."""
        if (error := claim.error) and not claim.granted:
            if is_final(error) and self._answer(error):
                self._leaving = True
            elif error.reason != self._logged:
                self._logged = error.reason
                log.error("The replica of the group %r does not run, and keeps trying. %s", self._name, error)
        deadline = now() + (RETRY_SECONDS if claim.granted else _PAUSE_SECONDS)
        self._wait(lambda: deadline - now())

    def _await_blocks(self) -> None:
        """Work that has not ended in the handover gets the signal of a loss, and keeps its shard until it ends."""
        claims = self._blocks.copy()
        for claim in claims:
            claim.end(
                closed() if self._session.stopping else SynodError("Its replica has left the group.", "GROUP_LEFT")
            )
            self._session.update(claim)
        for claim in claims:
            claim.changes.wait(partial(self._session.until_stopped, claim))


class Memberships(dict[str, Membership]):
    """The replicas of a session, by group. It has at most one in each."""
