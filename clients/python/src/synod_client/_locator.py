"""Finds the shards of keys. One thread for each group replaces the state, and callers read it without a mutex."""

import copy
import itertools
import math
import threading
import time
from collections.abc import Iterator
from contextlib import closing

from ._errors import LocateTimeout, ProcessBound, SynodError, Unavailable, closed, forked, is_temporary
from ._membership import Memberships, Shard
from ._session import Session
from ._sidecar import Message
from ._view import GroupView, Replica, to_view
from ._waiting import Changes, now, start_thread
from ._watch import Steps, follow

# A view outlasts an election, even if the TTL is shorter.
_TRUST_SECONDS_MIN = 3
_PAUSE_SECONDS = 1


class _Trust:
    """The time in which the owners count as known. Each message of the watch extends it, until it has ended once."""

    def __init__(self, session: Session, until: float) -> None:
        self._session, self.until = session, until
        self._is_over = False

    def left(self) -> float:
        left = self.until - now()
        if left <= 0 or self._session.closed or self._session.inherited():
            self._is_over = True
        return 0 if self._is_over else left


class _Moved(threading.Event):
    """An event that reads the clock. So it is right in a process that was frozen, and after any fork."""

    def __init__(self, trust: _Trust, changes: Changes) -> None:
        super().__init__()
        self._trust, self.changes = trust, changes
        self.has_moved = False

    def seconds_left(self) -> float:
        return 0 if self.has_moved else self._trust.left()

    def is_set(self) -> bool:
        return not self.seconds_left()

    def set(self) -> None:
        raise TypeError("All callers of locate() share this event, so only the client changes it. Use your own.")

    clear = set

    def wait(self, timeout: float | None = None) -> bool:
        deadline = math.inf if timeout is None else now() + timeout
        self.changes.wait(lambda: min(deadline - now(), self.seconds_left()))
        return self.is_set()


class Owner(ProcessBound):
    """Another replica, which owns a key. Get it from `Group.locate()`."""

    def __init__(self, replica: Replica, moved: _Moved) -> None:
        self._replica, self._moved = replica, moved

    @property
    def replica(self) -> Replica:
        return self._replica

    @property
    def moved(self) -> threading.Event:
        """Is set when the replica no longer owns the key, or when this client can no longer know it."""
        return self._moved

    async def wait_moved_async(self) -> None:
        """Like `moved.wait()`."""
        await self._moved.changes.wait_async(self._moved.seconds_left)

    def __repr__(self) -> str:
        return f"Owner({self._replica!r})"


class Locator:
    """What all callers of a process know about one group. It watches the group from its first need."""

    def __init__(self, session: Session, name: str, path: str) -> None:
        self._session, self._name, self._path = session, name, path
        self._memberships = session.part(Memberships)
        self.changes = session.searches.setdefault(name, Changes())
        self._starts = itertools.count()
        self._is_watching = False
        # Set by the thread:
        self._known: tuple[_Trust, list[Owner | None]] = _Trust(session, 0), []  # an element for each shard
        self._obstacle: SynodError | None = None
        self._refusal: SynodError | None = None

    def find(self, checksum: int, local_only: bool) -> Shard | Owner | None:
        if self._session.inherited():
            raise forked()
        if self._session.closed:
            raise closed()
        if (membership := self._memberships.get(self._name)) and (shard := membership.serving(checksum)):
            return shard
        if local_only:
            return None
        if not self._is_watching:
            start_thread("synod-locate", self._run)
            self._is_watching = True
        if (refusal := self._refusal) and not self._known[0].left():
            raise copy.copy(refusal)
        owner = self._owner(checksum)
        return owner if owner and not self._is_own(owner.replica) else None

    def timeout(self, checksum: int, wait: float, local_only: bool) -> LocateTimeout:
        start = f"The key was not located in the group {self._name!r} within {round(wait, 3):g} s"
        if local_only:
            why = "its shard does not run in this process. Let the sender locate it again."
            if self._name not in self._memberships:
                why = "this client has not joined the group. Call run() or each() on the same client."
            return LocateTimeout(f"{start}: {why}", "NOT_LOCAL")
        if (obstacle := self._obstacle) or not self._known[0].left():
            advice = obstacle or "No quorum has confirmed them. Wait longer, and check the sidecar."
            reason = obstacle.reason if obstacle and not isinstance(obstacle, Unavailable) else "NO_QUORUM"
            return LocateTimeout(f"{start}: the owners are not known. {advice}", reason)
        if not self._known[1]:
            why = "the group has no replica with shards. Check its name and namespace, and that a replica calls run()."
            return LocateTimeout(f"{start}: {why}", "NO_OWNER")
        why = "its shard has no owner"
        if self._owner(checksum):
            why = "its shard belongs to this replica, or to one with the same identity and value, but does not run here"
        return LocateTimeout(f"{start}: {why}. Try again later, and see `synodctl group show`.", "NO_OWNER")

    def _owner(self, checksum: int) -> Owner | None:
        _, owners = self._known
        owner = owners[checksum % len(owners)] if owners else None
        return owner if owner and not owner.moved.is_set() else None

    def _is_own(self, replica: Replica) -> bool:
        """Whether it is this one, an earlier one of this client, or one of a dead process with the same address."""
        session, number = self._session, replica.id.partition("-")[0]
        if number == session.number() or (number, replica.value) in session.joins:
            return True
        own = self._memberships.get(self._name)
        return bool(own and own.value and (replica.identity, replica.value) == (session.identity, own.value))

    # For the thread that follows the group.

    def _run(self) -> None:
        if next(self._starts):
            return  # two callers have started a thread
        while not self._is_over():
            try:
                with closing(
                    follow(self._session, self._path, _confirmed, on_error=self._interrupt, is_shared=True)
                ) as steps:
                    for step in steps:
                        if self._is_over():
                            return
                        if step:
                            self._show(*step[0])
            except SynodError as error:
                self._obstacle, self._refusal = error, None if is_temporary(error) else error
                self.changes.notify()
                time.sleep(_PAUSE_SECONDS)

    def _is_over(self) -> bool:
        return self._session.closed or self._session.orphaned or self._session.inherited()

    def _interrupt(self, error: SynodError) -> None:
        self._obstacle, self._refusal = error, None

    def _show(self, view: GroupView, is_new: bool) -> None:
        trust, previous = self._known
        until = now() + max(self._session.ttl, _TRUST_SECONDS_MIN)
        self._obstacle = self._refusal = None
        if trust.left():
            trust.until = until
            if not is_new:
                return
        else:
            trust, previous = _Trust(self._session, until), []
        kept = {}
        for number, owner in enumerate(previous):
            replica = view.owners.get(number) if view.shards == len(previous) else None
            if owner and replica and replica.id == owner.replica.id:
                kept[number] = owner._moved
            elif owner:
                owner._moved.has_moved = True
        has_workers = any(each.shards or (each.shard_count and not each.leaving) for each in view.replicas)
        owners: list[Owner | None] = [None] * (view.shards if has_workers else 0)
        for number, replica in view.owners.items():
            if number < view.shards:
                owners[number] = Owner(replica, kept.get(number) or _Moved(trust, self.changes))
        self._known = trust, owners
        self.changes.notify()


class Locators(dict[str, Locator]):
    """The locators of a session, by group."""


class Search:
    """One call of `locate`."""

    def __init__(self, locator: Locator, checksum: int, wait: float, local_only: bool) -> None:
        self._locator, self._checksum, self._wait, self._local_only = locator, checksum, wait, local_only
        self.changes = locator.changes
        self._deadline = now() + wait
        self._found: Shard | Owner | None = None

    def seconds_left(self) -> float:
        self._found = self._locator.find(self._checksum, self._local_only)
        return 0 if self._found else self._deadline - now()

    def result(self) -> Shard | Owner:
        if not self._found:
            raise self._locator.timeout(self._checksum, self._wait, self._local_only)
        return self._found


def _confirmed(messages: Iterator[Message]) -> Steps[tuple[GroupView, bool]]:
    """Yields the view for each message, and whether the message has brought it. A bookmark only confirms it."""
    view = None
    for message in messages:
        if "group" in message:
            view = to_view(message["group"])
        yield [(view, "group" in message)] if view else []
