"""The work of the programs for restarts (tests/clients/README.md)."""

import os
import time

from synod_client import Hold

_file = os.open(os.environ["STEPS_FILE"], os.O_WRONLY | os.O_APPEND)


def note(word: str, token: int = 0) -> None:
    os.write(_file, f"{os.environ['INSTANCE']} {os.getpid()} {token} {word}\n".encode())


def work(hold: Hold) -> None:
    note("begin", hold.token)
    try:
        for _ in range(50):
            if hold.lost.wait(0.02):
                break
            note("step", hold.token)
    finally:
        for _ in range(15):  # the clean-up
            time.sleep(0.02)
            note("step", hold.token)
        note("end", hold.token)
