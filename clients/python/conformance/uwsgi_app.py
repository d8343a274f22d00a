"""A web application for uWSGI, which forks its workers in C and runs none of Python's hooks for that."""

from collections.abc import Callable

import uwsgi
from steps import note, work

from synod_client import Client

# The master imports this file, so each worker inherits an open session and a candidate.
synod = Client()
inherited = synod.candidate("master")
with synod.lock("migration"):
    pass


def job(_signal: int) -> None:
    if hold := inherited.hold:  # if a worker led, the runner would find this token in several runs
        work(hold)
    with synod.lock("job") as hold:
        work(hold)


def application(_environment: object, start_response: Callable[..., object]) -> list[bytes]:
    start_response("204 No Content", [])
    return []


uwsgi.register_signal(1, "workers", job)
uwsgi.add_timer(1, 1)
uwsgi.post_fork_hook = lambda: note("ready")
