"""Lets the updates of one key take turns, so that they do not undo each other's attempts.

Turns only save work: the cluster compares the revisions in any case. So a turn can end while its update still runs.
"""

import _thread
from collections import OrderedDict
from itertools import islice
from typing import Any

from ._waiting import Changes, now

# A turn ends after this time without a call. A slow cluster ends no turn, because further attempts would only slow it.
# Each turn that ends for this reason doubles the time for its queues, so that slow functions stop undoing each other.
_TURN_SECONDS, _TURN_SECONDS_MAX = 1, 16
# The second in a queue ends an overdue turn. The others also look, in case it cannot run, but this often together.
_LOOKS_PER_SECOND = 500


class Turn:
    """A place in the queues of some keys. The turn begins when it is the first in all of them."""

    def __init__(self, keys: frozenset[str]) -> None:
        self.keys = keys
        self.changes = Changes()
        self.began: float | None = None
        self.over = False
        self.seconds = 0  # its time without a call
        self.calls: set[object] = set()  # those to the cluster that are under way
        self._called = 0.0

    def end_call(self, call: object) -> None:
        self._called = now()
        self.calls.discard(call)

    def seconds_left(self, began: float) -> float:
        return _TURN_SECONDS if self.calls else max(began, self._called) + self.seconds - now()


class _Queue(OrderedDict[Turn, None]):
    seconds = 0  # the time of its turns, if that was doubled


class Turns:
    """The queues of one process. All have the same order, so the oldest waiter never waits for a younger one."""

    def __init__(self) -> None:
        self.progressed = 0.0  # when an update last ended with an answer of the cluster
        self._queues: dict[str, _Queue] = {}
        # Nothing blocks under this mutex. It is reentrant for signal handlers, and a forked child gets new queues.
        self._mutex: Any = _thread.RLock()

    def join(self, turn: Turn) -> None:
        with self._mutex:
            for key in turn.keys:
                self._queues.setdefault(key, _Queue())[turn] = None
            self._begin_if_first(turn)

    def leave(self, turn: Turn) -> None:
        with self._mutex:
            turn.over = True
            for key in turn.keys:
                if (queue := self._queues.get(key)) is not None:
                    queue.pop(turn, None)
                    if not queue:
                        self._queues.pop(key, None)
            for key in turn.keys:
                for each in self._front(key, 2):
                    self._begin_if_first(each)
                    each.changes.notify()

    def leave_if_old(self, turn: Turn) -> None:
        """Call this between two attempts. An update that always loses to other clients must not keep its turn."""
        if turn.began is not None and now() - turn.began >= _TURN_SECONDS:
            self.leave(turn)

    def until_begun(self, turn: Turn) -> float:
        """Ends the overdue turns ahead. Returns the seconds after which the waiter must look again."""
        with self._mutex:
            seconds, crowd = float(_TURN_SECONDS), 0.0
            for key in turn.keys:
                for first in self._front(key, 1):
                    self._begin_if_first(first)  # an exception from a signal handler may have prevented that
                    if first is not turn and first.began is not None:
                        seconds = min(seconds, left := first.seconds_left(first.began))
                        if left <= 0 and not first.over:
                            self._double(first)
                        if first.over or left <= 0:
                            self.leave(first)
                if turn not in self._front(key, 2):
                    crowd = max(crowd, len(self._queues.get(key, ())) / _LOOKS_PER_SECOND)
            return 0 if turn.began is not None else max(seconds, crowd, 0.001)

    def _double(self, slow: Turn) -> None:
        for key in slow.keys & self._queues.keys():
            self._queues[key].seconds = min(2 * slow.seconds, _TURN_SECONDS_MAX)

    def _front(self, key: str, count: int) -> list[Turn]:
        return list(islice(self._queues.get(key, ()), count))

    def _begin_if_first(self, turn: Turn) -> None:
        if turn.began is None and all(self._front(key, 1) == [turn] for key in turn.keys):
            turn.seconds = max([_TURN_SECONDS, *(self._queues[key].seconds for key in turn.keys)])
            turn.began = now()
            turn.changes.notify()
