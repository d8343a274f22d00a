"""How long the holds of one connection are guaranteed (docs/use/guarantees.md)."""

import time

_UNANSWERED_MAX = 64


class Guarantee:
    """Counts on two clocks: the monotonic one may stop while the machine sleeps, and the time of day may jump."""

    def __init__(self, ttl: float) -> None:
        self._margin = ttl / 20
        self._sequence = 0
        self._sent: dict[int, tuple[float, float]] = {}
        self._until = self._until_wall = float("-inf")

    def ping(self) -> int:
        """Returns the sequence number of a ping that is sent after this call."""
        self._sequence += 1
        self._sent[self._sequence] = (time.monotonic(), time.time())
        self._sent.pop(self._sequence - _UNANSWERED_MAX, None)
        return self._sequence

    def pong(self, sequence: int, seconds: float) -> None:
        """Counts from when the ping was sent, because the pong may have been delayed."""
        if sequence in self._sent:
            sent, sent_wall = self._sent.pop(sequence)
            self._until = max(self._until, sent + seconds - self._margin)
            self._until_wall = max(self._until_wall, sent_wall + seconds - self._margin)

    def left(self) -> float:
        return max(0.0, min(self._until - time.monotonic(), self._until_wall - time.time()))
