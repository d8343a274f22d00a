import os
import re
from pathlib import Path

import pytest

from synod_client import _guarantee


def cases():
    """The rows of the table that all implementations share."""
    table = os.environ.get("GUARANTEE_CASES") or Path(__file__).parent / "../../../tests/clients/guarantee-cases.txt"
    lines = Path(table).read_text(encoding="utf-8").splitlines()
    names, *rows = [re.split(r" *\| *", line) for line in lines if line and not line.startswith("#")]
    return [dict(zip(names, row, strict=True)) for row in rows]


@pytest.mark.parametrize("case", cases(), ids=lambda case: case["events"])
def test_a_guarantee_counts_as_the_table_says(case, monkeypatch):
    steady, wall = 1_000_000, 5_000_000
    monkeypatch.setattr(_guarantee, "now", lambda: steady / 1000)
    monkeypatch.setattr(_guarantee, "time_of_day", lambda: wall / 1000)
    guarantee = _guarantee.Guarantee(ttl=int(case["ttl"]) / 1000)

    for event in case["events"].split(", "):
        match event.split():
            case ["send"]:
                guarantee.ping()
            case ["answer", sequence, millis]:
                guarantee.pong(int(sequence), int(millis) / 1000)
            case ["pass", millis]:
                steady += int(millis)
                wall += int(millis)
            case ["sleep", millis]:
                wall += int(millis)
            case ["back", millis]:
                wall -= int(millis)
            case _:
                pytest.fail(f"the event is unknown: {event}")

    assert round(guarantee.left() * 1000) == int(case["python"])
