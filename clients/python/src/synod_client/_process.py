"""What happens to all sessions of this process when it ends or forks."""

import atexit
import os

from ._session import sessions


def end_all_work() -> None:
    """Without this, the threads of jobs and shards would stop with the process, in the middle of their work."""
    own = [session for session in list(sessions) if not session.inherited()]
    for session in own:
        session.stopping = True
    for session in own:
        session.end_work()


def end_all_serving() -> None:
    for session in list(sessions):
        if not session.inherited():
            session.end_serving()


def _after_fork() -> None:
    for session in list(sessions):
        session.inherited()


os.register_at_fork(after_in_child=_after_fork)
atexit.register(end_all_work)  # at the import, so that it runs after the functions of the application
