import pytest

from synod_client import _guarantee


class Clocks:
    steady = 1000.0
    wall = 5000.0

    def monotonic(self):
        return self.steady

    def time(self):
        return self.wall

    def advance(self, seconds):
        self.steady += seconds
        self.wall += seconds


@pytest.fixture
def clocks(monkeypatch):
    clocks = Clocks()
    monkeypatch.setattr(_guarantee, "now", clocks.monotonic)
    monkeypatch.setattr(_guarantee, "time_of_day", clocks.time)
    return clocks


@pytest.fixture
def guarantee(clocks):
    return _guarantee.Guarantee(ttl=10)


def test_it_counts_from_the_ping_and_keeps_a_margin(clocks, guarantee):
    sequence = guarantee.ping()
    assert guarantee.left() == 0
    clocks.advance(4)
    guarantee.pong(sequence, 9)
    assert guarantee.left() == 4.5


def test_an_unknown_or_repeated_pong_extends_nothing(guarantee):
    guarantee.pong(guarantee.ping(), 2)
    guarantee.pong(1, 9)
    guarantee.pong(7, 9)
    assert guarantee.left() == 1.5


def test_a_sleep_of_the_machine_ends_it_until_a_later_ping_is_answered(clocks, guarantee):
    guarantee.pong(guarantee.ping(), 9)
    before = guarantee.ping()
    clocks.wall += 60
    guarantee.pong(before, 9)
    assert guarantee.left() == 0
    guarantee.pong(guarantee.ping(), 9)
    assert guarantee.left() == 8.5


def test_a_clock_that_is_set_back_does_not_extend_it(clocks, guarantee):
    guarantee.pong(guarantee.ping(), 9)
    clocks.wall -= 60
    clocks.advance(9)
    assert guarantee.left() == 0


def test_a_sleep_is_noticed_after_the_clock_was_set_back(clocks, guarantee):
    guarantee.pong(guarantee.ping(), 9)
    clocks.wall -= 3600
    clocks.advance(1)
    guarantee.pong(guarantee.ping(), 9)
    clocks.wall += 60
    assert guarantee.left() == 0
