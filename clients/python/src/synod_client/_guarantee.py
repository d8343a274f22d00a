"""How long the holds of one connection are guaranteed (docs/use/guarantees.md)."""

import math

from ._waiting import now, time_of_day

_UNANSWERED_MAX = 64


class Guarantee:
    """Counts on two clocks: the monotonic one may stop while the machine sleeps, and the time of day may jump."""

    def __init__(self, ttl: float) -> None:
        self._margin = ttl / 20
        self._sequence = 0
        self._sent: dict[int, tuple[float, float]] = {}
        self._until = (-math.inf, -math.inf)

    def ping(self) -> int:
        """Returns the sequence number of a ping that is sent after this call."""
        self._sequence += 1
        self._sent[self._sequence] = (now(), time_of_day())
        self._sent.pop(self._sequence - _UNANSWERED_MAX, None)
        return self._sequence

    def pong(self, sequence: int, seconds: float) -> None:
        """Counts from when the ping was sent, because the pong may have been delayed."""
        if sequence in self._sent:
            sent, sent_wall = self._sent.pop(sequence)
            # Both come from one ping. After the clock was set back, an earlier time of day would hide a sleep.
            self._until = max(self._until, (sent + seconds - self._margin, sent_wall + seconds - self._margin))

    def left(self) -> float:
        until, until_wall = self._until
        return max(0.0, min(until - now(), until_wall - time_of_day()))
