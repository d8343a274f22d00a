"""How far a cache is behind the cluster. docs/internals/clients.md explains the rules."""

import math

from ._waiting import now

# A longer step between two bookmarks is the change to another clock.
_STEP_SECONDS_MAX = 60


class Lag:
    def __init__(self) -> None:
        self._complete = -math.inf  # the cache has all changes up to this time
        self._clock = self._arrived = 0.0  # of the last bookmark
        self._is_aligned = False

    def seconds(self) -> float:
        return now() - self._complete

    def listed(self, asked: float) -> None:
        self._complete, self._clock = asked, 0.0

    def mark(self, clock: float) -> None:
        """A bookmark may have waited in a buffer, so only the time that has passed at the member counts."""
        passed, waited = clock - self._clock, now() - self._arrived
        self._clock, self._arrived = clock, now()
        if not clock:  # the previous release, to which a cluster can return
            self._complete = now()
        elif not 0 < passed < _STEP_SECONDS_MAX:
            self._is_aligned = False
        elif not self._is_aligned and abs(waited - passed) < passed / 5:
            self._is_aligned, self._complete = True, now()
        else:
            self._complete = min(now(), self._complete + passed)
