"""All claims of a client in one process, and the thread that makes the sidecar agree with them.

A thread of the application can get an exception from a signal handler at any line. So it only records what it wants in
its claim. The thread of the session reconciles each changed claim, and all claims at each ping. To save a switch of
threads, the application sends its own `hold` or `drop` if the mutex is free, but it never waits for the mutex.
"""

import _thread
import itertools
import math
import os
import threading
import time
import weakref
from collections import deque
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from typing import Any

from ._claim import Claim, KeptKey, may_wait_for
from ._errors import BUSY, LockLost, SynodError, closed, from_sidecar, is_temporary, log, timed_out
from ._retirement import Retirement
from ._sidecar import CALLS_MAX, RETRY_SECONDS, SILENCE_SECONDS, Message, Sidecar
from ._startup import PAUSE_SECONDS
from ._stream import Stream
from ._stuck import SignalledWork
from ._turns import Turns
from ._waiting import Changes, now, start_thread

# Further claims wait in the client, so that a crowd at one lock leaves space for other locks.
_WAITERS_PER_NAME_MAX = 8
# How long the answer of the sidecar may take after the limit of a wait, or after the last block of a closed client.
_ANSWER_SECONDS = 1.5
# A new session waits for the disks of the members.
_OPEN_SECONDS = 30
_REFUSED_SECONDS = 1.0  # the pause after a session was refused, while registrations still need one
_OWN_REASONS = ("BLOCK_FAILED", "CLIENT_CLOSED", "CANDIDATE_CLOSED")

Waits = Iterator[tuple[Changes, Callable[[], float]]]


class Session:
    def __init__(self, sidecar: Sidecar, ttl: float, identity: str, namespace: str) -> None:
        self.sidecar, self.ttl, self.identity, self.namespace = sidecar, ttl, identity, namespace
        self.ping_seconds = min(ttl / 10, 1.0)
        self.closed = False
        self.stopping = False  # it takes no further run of a job, and leaves its groups
        self.orphaned = False  # its client is gone, so it ends when it has no claims
        self.changes = Changes()
        self.successors: list[Session] = []  # the first one replaces this session in a forked child
        self.joins: deque[tuple[str, bytes]] = deque(maxlen=256)  # the `number` and the value of its latest replicas
        self.searches: dict[str, Changes] = {}  # by group: wakes the calls that locate a key
        self.turns = Turns()
        self._parts: dict[type, Any] = {}
        self._executor: ThreadPoolExecutor | None = None
        self._open = {"ttl": f"{ttl:.3f}s", "identity": identity, "namespace": namespace, "answersWake": True}
        self._pid = os.getpid()
        self._started = False
        self._threads = itertools.count()
        self._claims: dict[Claim, None] = {}
        self._changed: deque[Claim] = deque()
        self._streams: set[Stream] = set()  # also those that were given up, until their sessions are closed
        self._signalled = SignalledWork(sidecar, ttl, namespace)
        self._outage: SynodError | None = None
        # The mutex is written in C, also under gevent. It protects the fields below and the current stream.
        self._mutex: Any = _thread.RLock()
        self._stream: Stream | None = None
        self._ids = itertools.count(1)
        self._queues: dict[object, dict[Claim, None]] = {}
        self._sending = False  # the application has the mutex
        self._next_sweep = 0.0
        self._guaranteed = False
        sessions.add(self)

    # For the threads of the application.

    def inherited(self) -> bool:
        """Whether this process is a forked child. Servers such as uWSGI fork without Python's hooks."""
        if self._pid == os.getpid():
            return False
        self._pid = 0
        streams, self._streams = self._streams, set()
        for stream in streams:
            stream.close()  # or the sidecar would not notice the death of the parent
        return True

    def number(self) -> str:
        """The number of the current session in the cluster, with which the ids of its replicas begin."""
        return str(stream.number) if (stream := self._stream) else ""

    def part[Part](self, kind: type[Part]) -> Part:
        """Its only instance of a class, in which a higher floor keeps its state for this session."""
        part: Part = self._parts.setdefault(kind, kind())
        return part

    def executor(self) -> ThreadPoolExecutor:
        """Runs the calls of asyncio. In an outage, they would fill the default executor of the application."""
        self._executor = self._executor or ThreadPoolExecutor(CALLS_MAX, "synod-call")
        return self._executor

    def add(self, claim: Claim) -> None:
        if self.closed or (self.stopping and claim.is_assigned):
            raise closed()
        if self._sending and self._mutex._is_owned():
            raise RuntimeError("A signal handler that interrupts the client cannot acquire a hold. Use a thread.")
        if not self._started:
            start_thread("synod-hold", self._run)
            self._started = True
        self._claims[claim] = None
        self.update(claim)

    def update(self, claim: Claim) -> None:
        """Acts on a change of the claim, without blocking."""
        claim.check()
        if self.inherited():
            return
        if not self._changed and not self._mutex._is_owned():
            try:
                if self._mutex.acquire(False):
                    self._sending = True
                    sent = self._send(claim)
                    self._sending = False
                    self._mutex.release()
                    if sent and (claim.granted or not claim.ended):
                        return  # the answer wakes the thread
            except BaseException:
                if self._mutex._is_owned():
                    self._sending = False
                    self._mutex.release()
                raise
        self._changed.append(claim)
        self._wake()

    def reconcile_keys(self) -> None:
        """Sends the changes of bound keys that have waited for the beginning of a watch."""
        self._changed.extend([claim for claim in self._claims.copy() if claim.is_key])
        self._wake()

    def until_decided(self, claim: Claim) -> float:
        """The seconds that a waiter may still wait. It keeps its limit itself, whatever the thread is doing."""
        if self.closed:
            claim.end(closed())
        if claim.check() or claim.ended:
            return 0
        startup = self.sidecar.startup
        if startup.lasts():
            return PAUSE_SECONDS
        if error := startup.error(claim.began):
            claim.end(error)
            return 0
        waited = now() - self.began(claim)
        limit = self.sidecar.timeout if claim.wait == 0 or not self.sidecar.reached else math.inf
        queued = self._guaranteed and not claim.id
        if claim.wait:
            # A run that is given up just after its grant may find no other replica.
            answer_seconds = self.sidecar.timeout if claim.is_job else _ANSWER_SECONDS
            limit = min(limit, claim.wait + (0 if queued or waited < claim.wait else answer_seconds))
        if waited >= limit:
            cause = timed_out(claim.name, claim.wait) if queued else self.sidecar.unavailable("timed out")
            claim.end(self.outage() or claim.refusal or cause)
        return limit - waited

    def began(self, claim: Claim) -> float:
        """When the wait of a claim begins to count."""
        return self.sidecar.startup.since(claim.began)

    def until_freed(self, claim: Claim, since: float) -> float:
        """The seconds that a release may still wait for its confirmation."""
        guarantee = claim.asked_under if isinstance(claim, KeptKey) else claim.guarantee
        if claim.freed or not guarantee or claim.has_work() or not self.can_answer():
            return 0
        return min(guarantee.left(), since + self.sidecar.timeout - now())

    def outage(self) -> SynodError | None:
        """Why no claim can be granted at this moment."""
        stream = self._stream
        if not self._outage and stream and stream.unanswered_pings * self.ping_seconds > _ANSWER_SECONDS:
            return self.sidecar.unavailable("the connection is silent")
        return self._outage

    def has_failed(self) -> bool:
        """Whether the connection has failed, or there is no quorum. Unlike in `outage`, silence does not count."""
        return self._outage is not None

    def awaits_cluster(self) -> bool:
        """Whether it is still in use, and has no guarantee."""
        return not self._guaranteed and not self._is_over()

    def end_serving(self) -> list[Claim]:
        """Closes the registrations that follow the life of the pod, without blocking."""
        keys: list[Claim] = [each for each in self._claims.copy() if isinstance(each, KeptKey) and each.while_ready]
        for claim in keys:
            claim.released = True
            self.update(claim)
        return keys

    def end_work(self) -> None:
        """Ends the jobs and leaves the groups as close() does, and waits for that. Locks and leaderships remain."""
        claims = [claim for claim in self._all_claims() if claim.is_assigned]
        keys, began = self.end_serving(), now()
        deletions: Waits = ((each.changes, partial(self.until_freed, each, began)) for each in keys)
        for changes, seconds_left in itertools.chain(self._finish_work(), self._await_work(claims), deletions):
            changes.wait(seconds_left)

    def _all_claims(self) -> list[Claim]:
        """Also those of streams that were given up, and lost ones whose work still runs."""
        current = self._claims.copy()  # first, because a claim moves from here to the others
        old = [each for stream in self._streams.copy() for each in stream.claims.copy().values()]
        return list(dict.fromkeys([*current, *old, *self._signalled.claims()]))

    def _finish_work(self) -> Waits:
        """Takes no further run or shard, and signals each current one when its time to finish has passed."""
        self.stopping, began = True, now()
        claims = [claim for claim in self._claims.copy() if claim.is_assigned]
        for place in (claim for claim in claims if claim.kind == "group"):
            place.released = True  # the sidecar now moves the shards
            self.update(place)
        for claim in sorted(claims, key=lambda claim: claim.finish_within if claim.granted else 0):
            if claim.granted and claim.finish_within:
                yield claim.changes, partial(_until_finished, claim, began + claim.finish_within)
            if claim.is_job and claim.running and not claim.ended:
                log.warning("A run of the job %r is interrupted, because its client stops.", claim.name)
            claim.end(closed())
            self.update(claim)

    def _await_work(self, claims: list[Claim]) -> Waits:
        is_exiting = not threading.main_thread().is_alive()  # then a forgotten release would never come
        for claim in claims:
            if claim.blocks() or not is_exiting:
                yield claim.changes, partial(self.until_stopped, claim)
        deadline = now() + SILENCE_SECONDS
        for claim in claims:
            if claim.is_job and not claim.has_work():
                yield claim.changes, partial(_until_stored, claim, deadline)

    def _close_and_wait(self) -> None:
        for changes, seconds_left in self.close(blocking=True):
            changes.wait(seconds_left)

    def close(self, blocking: bool, force: bool = False) -> Waits:
        """Signals all work, and then yields the waits of the caller. The thread does the rest."""
        self.stopping = True
        runs = [claim for claim in self._claims.copy() if claim.finish_within and claim.granted and not claim.error]
        if runs and not force:
            if not (self.can_answer() and may_wait_for(runs, blocking)):
                start_thread("synod-close", self._close_and_wait)
                return
            yield from self._finish_work()
        self.closed = True
        self.sidecar.startup.end(closed())
        claims = self._all_claims()
        for claim in claims:
            claim.check()
            claim.end(closed())
        for claim in claims if force else ():
            claim.forced = True
        for changes in [each.changes for each in claims] + list(self.searches.copy().values()):
            changes.notify()
        self._changed.extend(claims if force else ())
        self._wake()
        if self.can_answer() and may_wait_for(claims, blocking):
            yield from self._await_work(claims)
            if not any(claim.has_work() for claim in claims):
                deadline = now() + _ANSWER_SECONDS
                yield self.changes, lambda: deadline - now() if self._streams else 0

    def until_stopped(self, claim: Claim) -> float:
        """The seconds that a caller still waits for the work of an ended claim. The claim itself has no limit."""
        if self.inherited() or not claim.users():
            return 0
        return min(claim.ended_at + self.ttl - now(), self.ping_seconds)

    def until_idle(self, claim: Claim) -> float:
        """0 if an ended claim may be dropped, or else when to look again: an interrupted block ends without notice."""
        if self.inherited():
            return 0
        if claim.kind != "key":
            return self.ping_seconds if claim.has_work() else 0
        is_needed = claim.granted and not claim.released and not self.closed
        return max(0.0, min(claim.ended_at + self.ttl - now(), self.ping_seconds)) if is_needed else 0

    def can_answer(self) -> bool:
        """False in a child, and in a signal handler that has interrupted update()."""
        return not self.inherited() and not self._mutex._is_owned()

    def _wake(self) -> None:
        self.changes.notify()
        if stream := self._stream:
            stream.wake()

    def _send(self, claim: Claim) -> bool:
        """Sends the message that is due for a claim, if any. It changes no other claim, since it may be interrupted."""
        stream = self._stream
        if claim.is_key and self._awaits_watch(claim):
            return False
        if claim.is_job and not claim.granted and self._signalled.has_freed_run(claim.name):
            claim.end(SynodError("Its previous run has lost its lock, but still works in this process.", "JOB_NOT_DUE"))
        if claim.ended:
            if not stream or claim.id not in stream.claims or claim.dropped or self.until_idle(claim):
                return False
            claim.changes.notify()  # the signal comes first, also if end() was interrupted
            stream.send({"drop": {"id": claim.id, **(claim.report() if claim.is_job or claim.place else {})}})
            claim.dropped = True
            return not stream.unsent
        if isinstance(claim, KeptKey) and claim.id and stream:
            claim.send_value(stream.send)
            return not stream.unsent
        if claim.id or claim not in self._claims or (claim.place and claim.place.ended):
            return False
        queue = self._queues.setdefault(claim.queue, {})
        queue[claim] = None
        has_turn = claim in itertools.islice(queue, _WAITERS_PER_NAME_MAX)
        if not (has_turn and stream and stream.opened):
            return False
        if isinstance(claim, KeptKey) and not stream.guarantee.left():
            return False  # so that the key is guaranteed when register() returns
        if not stream.has_room_for(claim):
            text = "This client is at or near its limit of 4096 holds and waits. Release some."
            claim.refusal = SynodError(text, "CONNECTION_LIMIT")
            return False
        try:
            request: Message = {**claim.request, "bearerToken": self.sidecar.token()}
        except SynodError as error:
            if not claim.keeps_trying(error):
                claim.end(error)
            return False
        if claim.is_job:
            request["jobControl"] = True
        if isinstance(claim, KeptKey):
            request |= claim.new_request(stream.guarantee)
        elif claim.wait is not None:
            request["wait"] = f"{max(0.0, self.began(claim) + claim.wait - now()):.3f}s"
        claim.asked = True
        claim.id = request["id"] = next(self._ids)
        stream.add(claim)
        stream.send({"hold": request})
        return not stream.unsent

    def _awaits_watch(self, claim: Claim) -> bool:
        """A new watch must not miss the change of a key. But a release must be sent before its caller gives up."""
        if self.sidecar.beginnings and not self.closed:
            claim.held_until = min(claim.held_until, now() + self.sidecar.timeout / 2)
            if now() < claim.held_until:
                self._next_sweep = min(self._next_sweep, claim.held_until)
                return True
        claim.held_until = math.inf
        return False

    # For the thread of the session. Under gevent it survives a fork, so it calls inherited() after each wait.

    def _run(self) -> None:
        if next(self._threads):
            return  # two callers have started a thread
        while not self.inherited():
            with self._mutex:
                self._sweep()
                self._reconcile_changed()
            if self._is_over():
                return
            if not self._claims:
                self.changes.wait(lambda: 0 if self._claims or self._is_over() else self.ping_seconds)
                continue
            if self.sidecar.startup.lasts():
                time.sleep(PAUSE_SECONDS)
                continue
            pause = RETRY_SECONDS
            try:
                self._serve()
            except SynodError as error:
                self._give_up(error)
                pause = _REFUSED_SECONDS if isinstance(error, PermissionError) and self._claims else pause
            except BaseException as cause:  # without this thread, nobody would end the holds
                self._give_up(SynodError(f"The thread of the client failed: {cause!r}.", "DEFECT"))
                if not isinstance(cause, Exception):  # gevent passes KeyboardInterrupt on to the main greenlet
                    self._threads = itertools.count()
                    start_thread("synod-hold", self._run)
                    raise
            time.sleep(pause)

    def _is_over(self) -> bool:
        return (self.closed or self.orphaned) and not self._claims

    def _serve(self) -> None:
        stream = self._stream = Stream(self.sidecar, self.ttl)
        self._streams.add(stream)
        if not self.inherited():
            stream.open(self._open)
        ready: list[object] = []
        next_ping, closing = 0.0, False
        while not self.inherited():
            messages = stream.receive(ready)
            with self._mutex:
                for message in messages:
                    self._receive(stream, message)
                if now() >= next_ping:
                    limit = SILENCE_SECONDS if stream.opened else _OPEN_SECONDS
                    silent = stream.unanswered_pings * self.ping_seconds >= limit
                    if silent and not any(claim.check() for claim in stream.claims.values()):
                        raise self.sidecar.unavailable("the connection is silent")
                    next_ping = now() + self.ping_seconds
                    stream.ping()
                    self._sweep()
                elif now() >= self._next_sweep or self.closed != closing:
                    closing = self.closed
                    self._sweep()
                self._check_guarantee(stream)
                self._reconcile_changed()
                if self._is_over():
                    raise closed()
                stream.flush()
            ready = stream.wait(min(min(next_ping, self._next_sweep) - now(), stream.guarantee.left() or math.inf))

    def _receive(self, stream: Stream, message: Message) -> None:
        if "error" in message:
            raise from_sidecar(message["error"])
        if opened := message.get("opened"):
            stream.number, stream.key = int(opened["sessionNumber"]), int(opened["sessionId"])
            stream.secret, stream.opened = opened["secret"], True
            self._sweep()
        elif pong := message.get("pong"):
            self._check_guarantee(stream)  # first, so that a late pong cannot revive a hold
            seconds = float(pong["guaranteedFor"].removesuffix("s"))
            stream.guarantee.pong(int(pong["sequence"]), seconds)
            if not seconds and not stream.guarantee.left():
                self._report(from_sidecar({"reason": "NO_LEADER", "code": "UNAVAILABLE", "message": ""}))
            elif self._outage:
                self._outage = None
                log.warning("The sidecar at %s is available again.", self.sidecar.endpoint)
        elif (granted := message.get("granted")) and (claim := stream.claims.get(int(granted["id"]))):
            claim.session_key = stream.key
            claim.grant, claim.token = granted, int(granted["fencingToken"])
            self._changed.append(claim)
        elif (stop := message.get("stop")) and (claim := stream.claims.get(int(stop["id"]))):
            if claim.place:
                claim.moving = True
                claim.changes.notify()
            else:
                subject = "run" if claim.is_job else "work"
                claim.end(SynodError(f"The {subject} must end: {stop['message']}.", stop["reason"]))
            self._changed.append(claim)
        elif (state := message.get("registered")) and isinstance(key := stream.claims.get(int(state["id"])), KeptKey):
            self._leave_queue(key)
            refusal = from_sidecar(state["error"]) if "error" in state else None
            key.report_state(state["stored"], int(state["version"]), refusal)
        elif "wake" in message:
            stream.send({"awake": {}})
        elif warning := message.get("warning"):
            log.warning("%s", warning["message"])
        elif (ended := message.get("ended")) and (claim := stream.claims.get(int(ended["id"]))):
            if claim.kind == "key" and claim.token and not claim.ended:
                self._reconcile(claim)  # a key that is replaced at once is lost, and not refused
            if not claim.ended:
                self._refuse(claim, from_sidecar(ended))
            elif claim.is_job and claim.dropped and ended["reason"] != "DROPPED":
                claim.refusal = from_sidecar(ended)
                if claim.granted:
                    log.warning("The outcome of a run of the job %r was not recorded. %s", claim.name, claim.refusal)
            if claim.granted:
                claim.dropped = claim.freed = True
                claim.changes.notify()
            else:
                stream.remove(int(ended["id"]))
            if claim.ended:
                self._reconcile(claim)

    def _refuse(self, claim: Claim, error: SynodError, again: bool = False) -> None:
        """Ends a claim, or lets the next sweep ask for it again."""
        if not claim.ended and claim.keeps_trying(error):
            claim.id = 0
            return
        late = claim.id and claim.wait is not None and now() >= self.began(claim) + claim.wait
        # The sidecar reports the end of a session to its waiters as CLAIM_LOST.
        temporary = again or is_temporary(error) or error.reason == "CLAIM_LOST"
        if claim.granted or not temporary or (late and error.reason == "NO_LEADER"):
            claim.end(error)
        else:
            claim.id, claim.token, claim.refusal = 0, 0, error

    def _check_guarantee(self, stream: Stream) -> None:
        if self._guaranteed != bool(stream.guarantee.left()):
            self._sweep()
            self._guaranteed = not self._guaranteed

    def _sweep(self) -> None:
        self._next_sweep = math.inf
        claims = self._claims.copy()
        for claim in claims:  # all signals come before the first drop or line of the log
            for each in (claim, *claim.parts.copy()):
                each.check()
            if self.closed:
                claim.end(closed())
        for claim in claims:
            self._reconcile(claim)

    def _reconcile_changed(self) -> None:
        for _ in range(len(self._changed)):
            self._reconcile(self._changed.popleft())

    def _reconcile(self, claim: Claim) -> None:
        stream = self._stream
        if self.stopping and claim.is_assigned and not claim.granted:
            claim.end(closed())
        self._send(claim)
        if (claim.ended or claim.moving or claim.cancelled) and not claim.watched and claim.may_be_stuck():
            claim.watched = True
            self._signalled.add(claim)
        if not claim.ended:
            if claim.is_assigned and claim.refusal and claim.refusal.reason in BUSY and not claim.reported_busy:
                claim.reported_busy = True
                kind = "job" if claim.is_job else "replica of the group"
                log.error("The %s %r does not run, and keeps trying. %s", kind, claim.name, claim.refusal)
            if claim.token and not claim.granted and stream and stream.guarantee.left() and not self.closed:
                stream.grant(claim)
                self._leave_queue(claim)
                claim.changes.notify()
            return
        self._leave_queue(claim)
        if isinstance(claim.error, LockLost) and claim.error.reason not in _OWN_REASONS and not claim.reported:
            claim.reported = True
            if not (claim.place and claim.place.error):  # one line is enough for all shards of a replica
                log.warning("%s", claim.error)
        if stream and claim.id in stream.claims:
            if (claim.kind == "key" or not claim.freed) and (seconds := self.until_idle(claim)):
                self._next_sweep = min(self._next_sweep, now() + seconds)
                claim.changes.notify()
                return
            self._send(claim)  # the claim or its work may have ended just now
            # Closing the session would discard the outcome of a job, also that it has not started.
            # A group can be joined again only after the end of the previous place.
            is_confirmed = claim.granted or claim.kind in ("group", "registration")
            if not claim.freed and (claim.is_job or ((is_confirmed or not claim.dropped) and not self.closed)):
                return
            stream.remove(claim.id)
        self._claims.pop(claim, None)
        if not claim.freed:
            claim.freed = True
            claim.changes.notify()

    def _leave_queue(self, claim: Claim) -> None:
        queue = self._queues.get(claim.queue, {})
        if claim in queue:
            del queue[claim]
            for each in list(itertools.islice(queue, _WAITERS_PER_NAME_MAX)):
                if not each.id:
                    self._send(each)
        if not queue:
            self._queues.pop(claim.queue, None)

    def _report(self, outage: SynodError) -> None:
        previous, self._outage = self._outage, outage
        if not previous:
            log.warning("Waiting for the sidecar. %s", outage)

    def _give_up(self, error: SynodError) -> None:
        """The holds of the stream are lost. Its waits continue in the next session."""
        if self.inherited():
            return
        with self._mutex:
            stream, self._stream, self._guaranteed = self._stream, None, False
            claims = self._claims.copy()
            # The error of an open stream may concern only one claim. The others get their own answers.
            again = bool(stream and stream.opened) and error.reason not in ("MALFORMED", "DEFECT", "CLIENT_CLOSED")
            for claim in claims:
                if isinstance(claim, KeptKey) and claim.id and stream:
                    claim.lose_session(stream.number, stream.key)
                self._refuse(claim, error, again)
                claim.refusal = claim.refusal if isinstance(claim, KeptKey) and not is_temporary(error) else None
            self._sweep()
        if claims and (again or is_temporary(error)):
            self._report(error)
        if stream:
            stream.claims = {id: it for id, it in stream.claims.items() if it.granted or isinstance(it, KeptKey)}
            try:
                start_thread("synod-close", partial(self._retire, stream))
            except RuntimeError:  # the process can have no further thread
                self._retire(stream)

    def _retire(self, stream: Stream) -> None:
        Retirement(self, stream).run()
        stream.close()
        self._streams.discard(stream)
        self.changes.notify()


def _until_finished(claim: Claim, deadline: float) -> float:
    return 0 if claim.error else _until_stored(claim, deadline)


def _until_stored(claim: Claim, deadline: float) -> float:
    return 0 if claim.freed or not claim.id or claim.inherited() else deadline - now()


sessions: weakref.WeakSet[Session] = weakref.WeakSet()
