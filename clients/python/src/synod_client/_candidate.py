"""A candidate, which campaigns in the background."""

import math
from collections.abc import Callable
from functools import partial

from ._arguments import checked_wait
from ._claim import Claim, may_wait_for
from ._errors import ProcessBound, SynodError, closed, is_temporary, log, timed_out
from ._hold import Hold
from ._session import Session
from ._sidecar import RETRY_SECONDS, Message
from ._startup import PAUSE_SECONDS
from ._waiting import Changes, now, start_thread

_PAUSE_SECONDS = 1


class Candidate(ProcessBound):
    """Campaigns in the background until it is closed, and again after each loss or error.

    The client cannot see the end of work outside a block. So close the candidate, or release its hold, when that work
    has ended. Until then, a leadership that was checked within the last TTL outlasts `Client.close()`. After a loss or
    a stop, it is handed over one TTL after the last check that has confirmed it.
    """

    def __init__(self, campaign: Campaign) -> None:
        self._campaign = campaign

    @property
    def hold(self) -> Hold | None:
        """The leadership with its token, or None while this candidate does not lead."""
        self._campaign.warn_if_inherited()
        hold = self._campaign.hold
        return hold if hold.held else None

    @property
    def is_leader(self) -> bool:
        """Whether this candidate leads at this moment."""
        return self.hold is not None

    def wait_until_elected(self, timeout: float | None = None) -> Hold:
        """Returns the leadership as soon as this candidate has it. Raises LockTimeout after `timeout` seconds."""
        self.leading(wait=timeout).acquire().release()
        return self._campaign.confirm_election()

    async def wait_until_elected_async(self, timeout: float | None = None) -> Hold:  # noqa: ASYNC109
        """Like `wait_until_elected()`."""
        (await self.leading(wait=timeout).acquire_async()).release()
        return self._campaign.confirm_election()

    def leading(self, *, wait: float | None = None) -> Hold:
        """Returns a hold for `with`, which waits until this candidate leads. Several such blocks can run at once.

        The leadership is not given away under a running block, and continues after it. If the block fails, the
        candidate resigns, and campaigns again after a second.
        """
        return Hold(lambda: self._campaign, self._campaign.new_claim(checked_wait(wait)))

    def close(self) -> None:
        """Signals the work, and waits for it as `Client.close()` does. It resigns when its blocks have ended."""
        hold = self._campaign.close()
        if may_wait_for([hold._claim], blocking=True):
            hold._claim.changes.wait(partial(self._campaign.session.until_stopped, hold._claim))
            hold.release()

    async def close_async(self) -> None:
        """Like `close()`, but it also waits for the blocks of this event loop."""
        hold = self._campaign.close()
        if may_wait_for([hold._claim], blocking=False):
            await hold._claim.changes.wait_async(partial(self._campaign.session.until_stopped, hold._claim))
            await hold.release_async()

    def __enter__(self) -> Candidate:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


class Campaign:
    """Asks for one leadership after the other, and grants parts of it to the blocks of the candidate."""

    def __init__(self, session: Callable[[], Session], name: str, request: Message) -> None:
        self._current_session = session  # keeps the client alive
        self.session = session()
        self.namespace = self.session.namespace
        self._changes = Changes()
        self.new_claim = partial(Claim, name, request, changes=self._changes)
        self._closed: SynodError | None = None
        self._warned = False
        self.hold = self._elected = self._new_leadership()

    def _new_leadership(self) -> Hold:
        claim = self.new_claim(None)
        claim.reliance_seconds = self.session.ttl
        return Hold(self._current_session, claim)

    def confirm_election(self) -> Hold:
        """Returns the latest leadership that a waiter has got."""
        hold = self._elected
        hold._claim.awaited = True
        hold._claim.confirm()
        return hold

    def start(self) -> Candidate:
        try:
            self.hold._ask(object())
            start_thread("synod-candidate", self._run)
            return Candidate(self)
        except BaseException:
            self.close()
            raise

    def close(self) -> Hold:
        self._closed = SynodError("The candidate is closed.", "CANDIDATE_CLOSED")
        hold = self.hold
        hold._claim.end(self._closed)
        hold._leave(None)
        return hold

    def inherited(self) -> bool:
        return self.session.inherited()

    def warn_if_inherited(self) -> None:
        if not self._warned and self.inherited():
            self._warned = True
            log.warning(
                "The candidate for %r was created before a fork, so it never leads in this process. Create it after the fork, or use it only in the parent.",  # noqa: E501
                self.hold._claim.name,
            )

    def add(self, claim: Claim) -> None:
        self.warn_if_inherited()

    def update(self, claim: Claim) -> None:
        claim.check()
        if whole := claim.whole:
            if not claim.threads:
                whole.parts.discard(claim)
            self.session.update(whole)

    def until_decided(self, claim: Claim) -> float:
        if claim.check() or claim.ended:
            return 0
        hold = self.hold
        whole = hold._claim
        if whole.check():
            self._elected, claim.whole, claim.token, claim.guarantee = hold, whole, whole.token, whole.guarantee
            whole.parts.add(claim)
            claim.check()  # either this sees the end of the leadership, or the session sees the part
            return 0
        left = math.inf if claim.wait is None else self.session.began(claim) + claim.wait - now()
        refusal = None if whole.granted else whole.error
        if self._closed or self.session.closed:
            claim.end(self._closed or closed())
        elif refusal and not (is_temporary(refusal) and self.session.sidecar.reached):
            claim.end(refusal)
        elif error := self.session.sidecar.startup.error(claim.began):
            claim.end(error)
        elif self.session.sidecar.startup.lasts():
            return PAUSE_SECONDS
        elif left <= 0:
            claim.end(self.session.outage() or timed_out(claim.name, claim.wait))
        return 0 if claim.ended else left

    def until_freed(self, claim: Claim, since: float) -> float:
        return 0

    def _run(self) -> None:
        reported = ""
        while not self._is_over():
            claim = self.hold._claim
            self._changes.wait(partial(self._until_ended, claim))
            error = claim.error
            self.session.update(claim)
            self._changes.wait(partial(self.session.until_idle, claim))
            self.hold._leave(None)
            if error and not self._is_over() and (claim.granted or error.reason != reported):
                reported = error.reason
                log.warning("Campaigning for %r again: %s", claim.name, error)
            has_failed = not claim.granted or (error and error.reason == "BLOCK_FAILED")
            self._pause(_PAUSE_SECONDS if has_failed else RETRY_SECONDS)
            if not self._is_over():
                self.hold = self._new_leadership()
                try:
                    self.hold._ask(object())
                except SynodError:
                    break  # the client is closed
        if self._closed:
            self.close()  # the application may have seen the previous hold, or was interrupted
        self._changes.notify()

    def _is_over(self) -> bool:
        return bool(self._closed) or self.session.closed or self.inherited()

    def _until_ended(self, claim: Claim) -> float:
        if self._closed:
            claim.end(self._closed)
        seconds = self.session.until_decided(claim)
        return 0 if claim.ended else min(seconds or math.inf, _PAUSE_SECONDS)

    def _pause(self, seconds: float) -> None:
        deadline = now() + seconds
        self._changes.wait(lambda: 0 if self._is_over() else deadline - now())
