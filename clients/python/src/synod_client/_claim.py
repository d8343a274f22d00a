"""The state of one hold, which the application and the thread of the session share without a mutex."""

import inspect
import itertools
import math
import threading
from collections.abc import Callable, Iterable
from contextvars import ContextVar
from typing import Literal, NamedTuple

from ._errors import BUSY, LockLost, SynodError, forked, is_temporary, log
from ._guarantee import Guarantee
from ._sidecar import Message
from ._waiting import Changes, now

# The blocks that the current thread or task has entered or was started from. Some may have ended.
entered: ContextVar[tuple[Claim, ...]] = ContextVar("synod_entered", default=())

NOT_STARTED, LOST = "JOB_OUTCOME_NOT_STARTED", "JOB_OUTCOME_LOST"
SUCCEEDED, FAILED = "JOB_OUTCOME_SUCCEEDED", "JOB_OUTCOME_FAILED"
_KINDS = ("lock", "election", "job", "group", "shardOf", "locks", "key", "registration")


class Block(NamedTuple):
    """A `with` statement. `statement` returns None when the interpreter has left it."""

    thread: int
    task: object
    statement: Callable[[], object]


class Claim:
    """Each change is one assignment that is never undone, so an exception between two lines leaves a valid state."""

    def __init__(self, name: str, request: Message, wait: float | None, changes: Changes | None = None) -> None:
        self.name, self.request, self.wait = name, request, wait
        self.kind = next(each for each in _KINDS if each in request)
        self.changes = changes or Changes()
        self._ends: list[tuple[SynodError | None, float]] = []  # if threads race, the first one counts
        # Set by the application:
        self.began = 0.0
        self.inherited: Callable[[], bool] = lambda: False
        self.block: Block | None = None
        self.hold: Callable[[], object] = lambda: None  # a weak reference
        self.released = False
        self.threads: set[object] = set()  # the functions that still run after a cancellation has ended their block
        self.forced = False  # its client was closed by force, so it is freed although its work may run
        self.outcome = NOT_STARTED  # of a job or a shard, like the next four
        self.failure = ""
        self.cancelled = False
        self.marked_finished = False
        self.finish_within = 0.0
        self.place: Claim | None = None  # of a shard: the claim with which its replica has joined the group
        self.writes: set[object] = set()  # the calls of its block that are under way, and may write
        self.has_written = False  # such a call has succeeded, or its outcome is unknown
        # A block of a candidate has a claim that is a part of the leadership, and that the sidecar does not know.
        self.whole: Claim | None = None
        self.parts: set[Claim] = set()
        # Of such a leadership: how long the program may rely on a check outside a block, and until when it does.
        self.reliance_seconds = 0.0
        self.relied_until = -math.inf
        self.awaited = False  # the program has waited for it, and may rely on it until its signal
        # Set by the session, which resets the first two when it has to ask again:
        self.id = self.token = 0
        self.session_key = 0  # secret
        self.grant: Message = {}
        self.guarantee: Guarantee | None = None
        self.refusal: SynodError | None = None
        self.asked = False  # in any session
        self.held_until = math.inf  # the end of its wait for a new watch
        self.reported = self.reported_busy = self.watched = False
        self.dropped = False  # the drop was sent, or the cluster has taken the grant away
        self.moving = False  # the work of a shard must end, but its hold stays valid
        self.freed = False  # the sidecar confirmed the end, or is not expected to

    @property
    def is_job(self) -> bool:
        return self.kind == "job"

    @property
    def is_key(self) -> bool:
        return self.kind in ("key", "registration")

    @property
    def is_assigned(self) -> bool:
        """Whether the sidecar gives work to it, which a client that stops does not take."""
        return self.kind in ("job", "group", "shardOf")

    @property
    def target(self) -> tuple[Literal["lock", "election"], str]:
        """The kind and the name of what it holds in the cluster, as in a fence."""
        return "election" if self.kind == "election" else "lock", self.grant.get("lock") or self.name

    @property
    def title(self) -> str:
        if self.kind == "shardOf":
            return f"Shard {self.grant.get('shard')} of {self.name!r}"
        return f"The place in the group {self.name!r}" if self.kind == "group" else repr(self.name)

    @property
    def granted(self) -> bool:
        return self.guarantee is not None

    @property
    def ended(self) -> bool:
        return bool(self._ends)

    @property
    def error(self) -> SynodError | None:
        return self._ends[0][0] if self._ends else None

    @property
    def ended_at(self) -> float:
        return self._ends[0][1] if self._ends else math.inf

    @property
    def running(self) -> bool:
        """Whether its block has the grant, and has not ended."""
        return bool(self.block and self.granted and not self.released and self.block.statement())

    @property
    def in_use(self) -> bool:
        """Whether its block or one of `threads` runs. Without a block, it is in use until the program releases it."""
        is_open = self.granted and not self.released and (not self.block or bool(self.block.statement()))
        return is_open or bool(self.threads)  # in this order, because the block adds them before it ends

    @property
    def queue(self) -> object:
        """A claim that tries only once must not stand behind claims that wait.

        Exclusive sets with the same first lock wait for each other. Shared ones do not.
        """
        is_exclusive_set = self.kind == "locks" and not self.request["shared"]
        name = self.request["locks"]["names"][0] if is_exclusive_set else self.name
        return name, self.kind, self.wait == 0

    def keeps_trying(self, error: SynodError) -> bool:
        """Whether it is asked for again after this error, even if that is not temporary."""
        return False

    def tokens(self) -> list[tuple[str, int]]:
        """The name and the fencing token of each lock or leadership that it was granted."""
        if self.kind == "locks":
            return [(name, int(token)) for name, token in self.grant["fencingTokens"].items()]
        return [(self.target[1], self.token)]

    def report(self) -> Message:
        """The fields in the drop of a run or a shard."""
        closed = getattr(self.error, "reason", "") == "CLIENT_CLOSED"
        graceful = self.outcome == LOST and (self.cancelled or closed)
        return {"outcome": self.outcome, "error": self.failure, "graceful": graceful}

    def end(self, error: SynodError | None) -> None:
        """Ends the wait, or signals the work. It gives nothing away."""
        if not self._ends:
            if error and self.granted and not isinstance(error, LockLost):
                error = LockLost(f"{self.title} was lost, so stop the work that depends on it. {error}", error.reason)
            if self.awaited:
                self.relied_until = now() + self.reliance_seconds
            self._ends.append((error, now()))
            self.changes.notify()

    def fail(self) -> None:
        """Signals the threads and tasks that a failed block may have started. A candidate then resigns."""
        if not self.released:
            for claim in (self.whole or self, self):
                claim.end(SynodError("Its block failed or was cancelled.", "BLOCK_FAILED"))
            self.released = True

    def check(self) -> float:
        """Ends the claim if there is a reason. Returns the seconds for which it is still held."""
        if self.block and not self.block.statement():
            self.fail()
        if self._ends:
            return 0.0
        left = 0.0
        if self.inherited():
            self.end(forked())
        elif self.whole and not self.whole.check():
            self.end(self.whole.error or SynodError("Its candidate has resigned.", "RESIGNED"))
        elif self.guarantee and not (left := self.guarantee.left()):
            text = "The session was not renewed in time. Check the sidecar and its quorum. If this process was blocked, use a longer ttl."  # noqa: E501
            self.end(SynodError(text, "GUARANTEE_ENDED"))
        elif self.released and not self.threads:
            self.end(None)
        return 0.0 if self._ends else left

    def confirm(self) -> float:
        """Like `check()`, for the program, which may begin work if the claim is held."""
        if self.reliance_seconds and self.check():
            self.relied_until = now() + self.reliance_seconds
        return self.check()  # either this sees the end of the claim, or the session sees the new time

    def blocks(self) -> list[Claim]:
        return [each for each in (self, *self.parts.copy()) if each.running]

    def users(self) -> list[Claim]:
        """The work under this claim whose end the client will see. A key or a place in a group keeps nobody out."""
        if self.forced or self.kind in ("key", "group"):
            return []
        return [each for each in (self.parts.copy() if self.reliance_seconds else (self,)) if each.in_use]

    def has_work(self) -> bool:
        """Whether work may run under this claim, so that it must keep others out, even if it has ended."""
        return self.may_be_stuck() or self._is_relied_on(now())

    def may_be_stuck(self) -> bool:
        """Whether it has work that no timer ends. That includes a leadership on which the program relied at close()."""
        is_closed = getattr(self.error, "reason", "") == "CLIENT_CLOSED"
        return bool(self.users()) or (is_closed and not self.dropped and self._is_relied_on(self.ended_at))

    def _is_relied_on(self, time: float) -> bool:
        return time < self.relied_until and not self.released and not self.forced


class KeptKey(Claim):
    """The claim of a registration. It is never granted; the sidecar reports its state instead."""

    def __init__(self, key: str, value: str, wait: float | None, while_ready: bool) -> None:
        super().__init__(key, {"registration": {}}, wait)
        self.while_ready = while_ready
        self._versions = itertools.count(2)
        self._values = {1: value}  # by version; only the latest one counts
        # Set by the session:
        self.sent_version = 0
        self.answer: tuple[int, SynodError | None] = 0, None  # the latest version with an answer, and its refusal
        self.asked_under: Guarantee | None = None  # that of the session in which it was last asked for
        self.stored_under: Guarantee | None = None  # the same, while that session has the key
        self._was_stored = False  # in any session
        self._lacks_key = False  # that session has answered, and not stored the key
        # The number and the key of each lost session that may have the key, and so must not be closed.
        self.lost_sessions: list[tuple[int, int]] = []

    def set(self, value: str) -> int:
        """Returns the version of the value. If threads race, the higher version wins."""
        version = next(self._versions)
        self._values[version] = value
        for earlier in sorted(self._values.copy())[:-1]:
            self._values.pop(earlier, None)
        return version

    def latest(self) -> tuple[int, str]:
        return max(self._values.copy().items())

    def new_request(self, guarantee: Guarantee) -> Message:
        self.asked_under, self._lacks_key, (self.sent_version, value) = guarantee, False, self.latest()
        target = {"key": self.name, "whileReady": self.while_ready, "version": self.sent_version}
        previous = [str(each) for ids in self.lost_sessions for each in ids]
        return {
            "registration": target | {"continues": self._was_stored, "previousSessions": previous},
            "value": value,
        }

    def send_value(self, send: Callable[[Message], None]) -> None:
        version, value = self.latest()
        if version > self.sent_version:
            send({"set": {"id": self.id, "value": value, "version": version}})
            self.sent_version = version

    def keeps_trying(self, error: SynodError) -> bool:
        """No error ends a registration after register() has returned. Each new refusal is logged."""
        if not self.answer[0]:
            return False
        if (error.reason in BUSY or not is_temporary(error)) and error.reason != getattr(self.refusal, "reason", ""):
            log.warning("The registration of the key %r has failed, and keeps trying. %s", self.name, error)
        self.refusal = error
        return True

    def report_state(self, is_stored: bool, version: int, error: SynodError | None) -> None:
        self.stored_under, self.refusal = self.asked_under if is_stored else None, error
        self._was_stored |= is_stored
        if version:
            self.lost_sessions, self._lacks_key = [], not is_stored
        if version > self.answer[0]:
            self.answer = version, error
        self.changes.notify()

    def lose_session(self, number: int, key: int) -> None:
        """Even earlier sessions have probably expired."""
        self.stored_under = None
        if not self._lacks_key:
            self.lost_sessions = [*self.lost_sessions[-7:], (number, key)]
        self.changes.notify()


def may_wait_for(claims: Iterable[Claim], blocking: bool) -> bool:
    """False if the work under these claims might not end before the caller returns."""
    users = [each for claim in claims for each in claim.users()]
    if any(each in entered.get() for each in users):
        return False
    threads = {each.block.thread for each in users if each.block}
    return not (blocking and users and (threading.get_ident() in threads or _in_signal_handler()))


def _in_signal_handler() -> bool:
    """Python has no call for this question. But a handler gets the frame that it has interrupted as an argument."""
    frame = inspect.currentframe()
    while frame and frame.f_back:
        names, more, _, values = inspect.getargvalues(frame)
        rest = values.get(more or "")
        if any(each is frame.f_back for each in (*map(values.get, names), *(rest if type(rest) is tuple else ()))):
            return True
        frame = frame.f_back
    return False
