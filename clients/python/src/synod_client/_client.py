"""The entry point of the package."""

import os
import socket
from collections.abc import AsyncGenerator, Awaitable, Callable, Generator, Iterable
from functools import partial
from typing import Any

from ._arguments import (
    checked_name,
    checked_wait,
    election_request,
    group_request,
    group_times,
    is_seconds,
    is_text,
    job_request,
    lock_request,
    lock_set_request,
    require,
)
from ._candidate import Campaign, Candidate
from ._claim import Claim
from ._decorator import decorate
from ._group import Group
from ._hold import Hold, LockSet
from ._job import Job, Run
from ._session import Session, Waits
from ._sidecar import Sidecar
from ._values import ValueCalls
from ._watch import Leader, OnCurrent, follow, leaders, states, states_async, to_leader
from ._writes import WriteCalls


class Client(ValueCalls, WriteCalls):
    """A client of one sidecar. Threads, greenlets, event loops and forked children can all use the same one.

    It connects at its first use. `endpoint`, `namespace`, `token_file` and `identity` default to the variables
    SYNOD_HTTP_ENDPOINT, SYNOD_NAMESPACE, SYNOD_TOKEN_FILE and POD_NAME. A process that is paused or cut off loses its
    holds within `ttl` seconds. A call that does not wait for a grant takes at most `timeout` seconds.
    """

    def __init__(
        self,
        endpoint: str | None = None,
        *,
        namespace: str | None = None,
        token_file: str | os.PathLike[str] | None = None,
        identity: str | None = None,
        ttl: float = 10,
        timeout: float = 30,
    ) -> None:
        require(is_seconds(ttl, 3600) and ttl >= 1, f"ttl is {ttl!r:.80}; allowed: 1 to 3600 seconds")
        allowed = is_seconds(timeout, 3600) and timeout > 0
        require(allowed, f"timeout is {timeout!r:.80}; allowed: more than 0, up to 3600 seconds")
        for field, text in (("endpoint", endpoint), ("namespace", namespace), ("identity", identity)):
            require(text is None or is_text(text), f"{field} is {text!r:.80}; use a string")
        is_path = token_file is None or isinstance(token_file, str | os.PathLike)
        require(is_path, f"token_file has the type {type(token_file).__name__}; use the path of a file")
        new_sidecar = partial(
            Sidecar,
            endpoint or os.environ.get("SYNOD_HTTP_ENDPOINT") or "127.0.0.1:7404",
            os.fspath(token_file) if token_file else os.environ.get("SYNOD_TOKEN_FILE"),
            timeout,
        )
        given = os.environ.get("SYNOD_NAMESPACE") if namespace is None else namespace
        require(given != "", 'namespace or SYNOD_NAMESPACE is empty; name a namespace, or leave it out for "default"')
        space = given or ""
        name = identity or os.environ.get("POD_NAME") or socket.gethostname()
        super().__init__(space, lambda: Session(new_sidecar(), ttl, name, space))

    def lock(self, name: str, *, wait: float | None = None, shared: bool = False, permits: int | None = None) -> Hold:
        """Returns a hold for `with`. It waits `wait` seconds: 0 tries once, None has no limit. It is not reentrant.

        Shared holds exclude only exclusive ones. With `permits`, the lock is a semaphore for that many holders.
        """
        return Hold(self._session, Claim(name, lock_request(name, shared, permits), checked_wait(wait)))

    def lock_all(self, names: Iterable[str], *, wait: float | None = None, shared: bool = False) -> LockSet:
        """Like `lock()`, for 1 to 16 locks together. A wait that ends leaves none of them held.

        Callers with overlapping sets never deadlock, in whatever order they name them. A repeated name counts once.
        """
        request = lock_set_request(names, shared)
        return LockSet(self._session, Claim(",".join(request["locks"]["names"]), request, checked_wait(wait)))

    def locked[Function: Callable[..., Any]](
        self, name: str, *, wait: float | None = None, shared: bool = False, permits: int | None = None
    ) -> Callable[[Function], Function]:
        """Returns a decorator that runs each call of a `def` or `async def` in the block of `lock()`.

        The function gets its hold from `current_hold()`. A generator is refused, because it runs after the call.
        """
        new_hold = partial(self.lock, name, wait=wait, shared=shared, permits=permits)
        new_hold()  # checks the arguments
        return partial(decorate, new_hold)

    def lead(self, name: str, value: bytes | str = b"", *, wait: float | None = None) -> Hold:
        """Returns a hold of the leadership in an election. Others see `value`, such as an address, in `leader()`."""
        return Hold(self._session, Claim(name, election_request(name, value), checked_wait(wait)))

    def candidate(self, name: str, value: bytes | str = b"") -> Candidate:
        """Starts to campaign in the background. The candidate never leads in a forked child."""
        return Campaign(self._session, name, election_request(name, value)).start()

    def job[Function: Callable[..., Any]](
        self,
        name: str,
        schedule: str,
        *,
        zone: str = "",
        catch_up: float | None = None,
        attempts: int = 1,
        time_limit: float | None = None,
        retries: int = 0,
        finish_within: float | None = None,
    ) -> Callable[[Function], Function]:
        """Returns a decorator that starts `run_job()` for a `def` on a background thread, until the client is closed.

        It raises if the sidecar refuses the job. Without a sidecar it returns, and later refusals are logged.
        """
        request = job_request(name, schedule, zone, catch_up, attempts, time_limit, retries, finish_within)

        def start(work: Function) -> Function:
            Job(self._session, request, work).start()
            return work

        return start

    def run_job(
        self,
        name: str,
        schedule: str,
        work: Callable[[Run], object],
        *,
        zone: str = "",
        catch_up: float | None = None,
        attempts: int = 1,
        time_limit: float | None = None,
        retries: int = 0,
        finish_within: float | None = None,
    ) -> None:
        """Calls `work` for each run that this client gets, until it is closed. Each planned time starts at most once.

        `schedule` has the five fields of a CronJob in the time `zone` (UTC), or is a word such as "@daily" or
        "@every 5m". A run starts at most `catch_up` seconds late. A lost run may start `attempts` times, and a
        failed one is repeated `retries` times. After `time_limit` seconds, a run gets its signal and has failed. At
        `close()`, at exit and at an unhandled SIGTERM, a run may continue for `finish_within` seconds: by default
        those of the variable SYNOD_FINISH_SECONDS, or else 25. The job keeps its lock until `work` has ended.

        A run has succeeded if `work` returns, and failed if it raises, which is logged. If it ends after `run.lost`,
        the run is lost, unless it has called `run.mark_finished()` and returns. This call raises if the job is invalid
        or not allowed.
        """
        request = job_request(name, schedule, zone, catch_up, attempts, time_limit, retries, finish_within)
        Job(self._session, request, work).run_all()

    def run_due(
        self,
        name: str,
        schedule: str,
        work: Callable[[Run], object],
        *,
        zone: str = "",
        catch_up: float | None = None,
        attempts: int = 1,
        time_limit: float | None = None,
        finish_within: float | None = None,
    ) -> bool:
        """Calls `work` if this client gets a run within 2 s, and returns whether it did. It raises as a block does.

        It is for applications that have their own scheduler. The arguments are those of `run_job()`.
        """
        request = job_request(name, schedule, zone, catch_up, attempts, time_limit, 0, finish_within)
        return Job(self._session, request, work).run_due()

    def group(
        self,
        name: str,
        *,
        shards: int = 0,
        value: bytes | str = b"",
        max_shards: int | None = None,
        finish_within: float = 0,
        settle_after: float | None = None,
        return_within: float = 0,
    ) -> Group:
        """Returns a group, whose `shards` are spread evenly over all replicas that join it. This call does not join.

        Others see `value`, such as an address, in `replicas()`. This replica holds at most `max_shards` shards. It
        takes shards from others after `settle_after` seconds, 10 by default. When it leaves, its blocks get
        `finish_within` seconds to end, or else one TTL. Its shards then wait `return_within` seconds for a replica with
        the same identity.
        """
        times = group_times(finish_within, settle_after, return_within)
        return Group(self, group_request(name, shards, value, max_shards, times))

    def leader(self, name: str) -> Leader | None:
        """Returns the leader of an election, or None if it has no candidate."""
        return to_leader(self._call("ElectionService/GetLeader", {"name": checked_name(name)}).get("leader"))

    def observe(self, name: str, *, on_current: OnCurrent = None) -> Generator[Leader | None]:
        """Yields the leader of an election, or None: at once, and after each change, like `watch()`."""
        yield from states(follow(self._session(), self._path("observe", checked_name(name)), leaders), on_current)

    def close(self, *, force: bool = False) -> None:
        """Ends waits, candidates, watches and bound keys, signals all work, and waits at most one TTL for it.

        Each hold is freed when its block ends or the program releases it, also after this call has returned. It does
        not wait in a block, on the event loop of a block, or in a signal handler. Before all that, runs and shards get
        their `finish_within`, during which the client still works.

        With `force`, it signals and frees everything at once, so others may get a lock whose work still runs.
        """
        for changes, seconds_left in self._close(blocking=True, force=force):
            changes.wait(seconds_left)

    async def close_async(self, *, force: bool = False) -> None:
        """Like `close()`, but it also waits for the blocks of this event loop."""
        for changes, seconds_left in self._close(blocking=False, force=force):
            await changes.wait_async(seconds_left)

    def _close(self, blocking: bool, force: bool) -> Waits:
        require(type(force) is bool, f"force is {force!r:.80}; use True or False")
        return self._session().close(blocking, force)

    async def run_job_async(
        self,
        name: str,
        schedule: str,
        work: Callable[[Run], Awaitable[object]],
        *,
        zone: str = "",
        catch_up: float | None = None,
        attempts: int = 1,
        time_limit: float | None = None,
        retries: int = 0,
        finish_within: float | None = None,
    ) -> None:
        """Like `run_job()`. A loss cancels the work. Cancelling the task ends the job, and a current run is lost."""
        request = job_request(name, schedule, zone, catch_up, attempts, time_limit, retries, finish_within)
        await Job(self._session, request, work).run_all_async()

    async def run_due_async(
        self,
        name: str,
        schedule: str,
        work: Callable[[Run], Awaitable[object]],
        *,
        zone: str = "",
        catch_up: float | None = None,
        attempts: int = 1,
        time_limit: float | None = None,
        finish_within: float | None = None,
    ) -> bool:
        """Like `run_due()`."""
        request = job_request(name, schedule, zone, catch_up, attempts, time_limit, 0, finish_within)
        job = Job(self._session, request, work)
        return await job.run_due_async()

    async def leader_async(self, name: str) -> Leader | None:
        """Like `leader()`."""
        return await self._in_thread(partial(self.leader, name))

    def observe_async(self, name: str, *, on_current: OnCurrent = None) -> AsyncGenerator[Leader | None]:
        """Like `observe()`, for `async for`."""
        return states_async(follow(self._session(), self._path("observe", checked_name(name)), leaders), on_current)

    def __enter__(self) -> Client:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()
