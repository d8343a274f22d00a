"""The driver of the Python client (tests/clients/README.md)."""

import asyncio
import ctypes
import itertools
import json
import logging.handlers
import os
import sys
import threading
import time
import warnings
from collections.abc import Awaitable, Callable
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import suppress
from functools import partial
from unittest.mock import patch

# fork() below runs the hooks of the client, or leaves them out as a fork in C does. After a real one, the interpreter
# itself can hang if a thread of this busy process was waiting for the GIL. The program for uWSGI has real ones.
with patch("os.register_at_fork") as fork_hooks:
    import values

    from synod_client import (
        Candidate,
        Client,
        Group,
        Hold,
        LocateTimeout,
        LockLost,
        LockTimeout,
        Owner,
        Run,
        Shard,
        SynodError,
        escape,
    )

clients, holds, blocks, tasks, hangs = {}, {}, {}, {}, {}
releasing = set()
located = set()  # the shards that a call has returned


def micros():
    return time.monotonic_ns() // 1000


def emit(id, event, **fields):
    os.write(1, json.dumps({"id": id, "event": event, "micros": micros(), **fields}).encode() + b"\n")


def fail(id, error):
    is_timeout = isinstance(error, LockTimeout | LocateTimeout)
    kind = "timeout" if is_timeout else "error" if isinstance(error, SynodError) else "other"
    maybe = getattr(error, "maybe_applied", False)
    emit(id, "failed", kind=kind, reason=getattr(error, "reason", ""), message=str(error), maybe=maybe)


def in_thread(id, work):
    def run():
        try:
            emit(id, "done", **(work() or {}))
        except Exception as error:
            fail(id, error)

    threading.Thread(target=run, daemon=True).start()


async def keep(id, hold):
    try:
        async with hold:
            values.grants[id] = hold
            emit(id, "granted", token=hold.token)
            try:
                while (before := micros()) and hold.held:
                    emit(id, "held", micros=before)
                    await asyncio.sleep(0.01)
                await asyncio.Future()  # until the loss cancels this task
            except asyncio.CancelledError:
                if id in releasing or not hold.lost.is_set():
                    raise
            try:
                hold.ensure_held()
            except LockLost as error:
                emit(id, "unheld")
                emit(id, "lost", reason=error.reason)
            await asyncio.Future()  # until the release
    except Exception as error:
        if not (id in values.grants and isinstance(error, LockLost)):
            fail(id, error)


async def release(id, task):
    releasing.add(id)
    task.cancel()
    with suppress(asyncio.CancelledError):
        await task
    emit(id, "released")


class Block:
    """Work under a lock or a leadership. It lasts until a command gives it an outcome."""

    def __init__(self, id: str, source: Hold | Candidate) -> None:
        self._id, self._source = id, source
        self.outcome: Future[None] = Future()
        self._entered = self._finished = False
        run = self._work(source) if isinstance(source, Hold) else asyncio.to_thread(self._serve, source)
        self._task = asyncio.create_task(report(id, run))

    async def cancel(self) -> None:
        if isinstance(self._source, Hold):
            self._task.cancel()
        else:
            await asyncio.to_thread(self._source.close)

    async def release(self) -> None:
        if not self.outcome.done():
            self.outcome.set_result(None)
        if self._entered:
            await asyncio.wait([self._task])
        await self.cancel()
        emit(self._id, "released")

    async def _work(self, hold: Hold) -> None:
        async with hold:
            self._begin(hold)
            outcome = asyncio.wrap_future(self.outcome)
            try:
                await asyncio.shield(outcome)
            finally:
                with suppress(asyncio.CancelledError):  # a cancelled task can also lose its lock
                    await asyncio.shield(outcome)  # the clean-up
                await outcome
            self._finished = True
        if hold.lost.is_set():
            emit(self._id, "signal")

    def _serve(self, candidate: Candidate) -> None:
        with candidate.leading() as hold:
            self._begin(hold)
            self.outcome.result()
            self._finished = True

    def _begin(self, hold: Hold) -> None:
        def steps() -> None:
            """Only the signal or a normal end stops them."""
            while (before := micros()) and not self._finished:
                if hold.lost.is_set():
                    return emit(self._id, "signal")
                emit(self._id, "step", micros=before)
                time.sleep(0.01)

        self._entered = True
        emit(self._id, "granted", token=hold.token)
        threading.Thread(target=steps, daemon=True).start()


class Hang:
    """A job or a replica whose first block ignores its signal, and lasts until the command `release`."""

    def __init__(self, id: str, client: Client, kind: str, name: str, limit: float) -> None:
        self._id, self._blocks = id, itertools.count()
        self.released = threading.Event()
        if kind == "job":
            run = client.run_job_async(name, "@every 2s", self._work, finish_within=0, time_limit=limit or None)
        else:
            run = client.group(name, shards=1).run_async(self._work)
        self.task = asyncio.create_task(self._run(run))

    async def _run(self, run: Awaitable[None]) -> None:
        try:
            await run
        except Exception as error:
            fail(self._id, error)

    async def _work(self, hold: Hold) -> None:
        if next(self._blocks):
            return
        emit(self._id, "granted", token=hold.token)
        signalled = False
        while not self.released.is_set():
            try:
                await asyncio.sleep(0.01)
            except asyncio.CancelledError:
                if self._id not in hangs:  # the driver exits
                    raise
                if not signalled:
                    signalled = True
                    emit(self._id, "signal")
        emit(self._id, "released")


def tick(id: str, run: Run) -> None:
    planned = int(run.planned.timestamp())
    emit(id, "granted", token=run.token, planned=planned, attempt=run.attempt, triggered=run.triggered)
    run.lost.wait(600 if run.triggered and run.attempt == 1 else 0.3)
    before = micros()
    run.ensure_held()
    emit(id, "held", token=run.token, micros=before)
    if planned % 10 == 0 and run.attempt == 1:
        raise ValueError("the work has failed")


def take_part(id: str, client: Client, name: str, shards: int, *settings: str) -> None:
    finish_ms, return_ms, cleanup_ms, first, value, *_ = *(settings or ("0", "0", "100", "works")), "-"
    ends = itertools.chain([first], itertools.repeat("works"))
    times = {"finish_within": int(finish_ms) / 1000, "return_within": int(return_ms) / 1000}
    group = client.group(name, shards=shards, value=values.text(value), **times)
    group.run(lambda shard: consume(id, shard, int(cleanup_ms) / 1000, next(ends)))


def consume(id: str, shard: Shard, cleanup: float, end: str) -> None:
    fields = {"shard": shard.number, "token": shard.token}
    values.grants[id] = shard
    emit(id, "granted", **fields)
    if end == "fails":
        raise RuntimeError("a test")
    if end == "returns":
        return
    while not shard.lost.is_set():
        if end == "located" and shard in located:
            return
        if (before := micros()) and shard.held:
            emit(id, "step", micros=before, **fields)
        shard.lost.wait(0.1)
    emit(id, "stopping")
    time.sleep(cleanup)
    before = micros()
    emit(id, "moved" if shard.moving else "lost", micros=before, **fields)


def route(group: Group, key: str) -> dict[str, object]:
    owner = group.owner(shard := group.shard_of(key))
    return {"shard": shard, "owner": owner.identity if owner else ""}


def locate(id: str, group: Group, key: str, count: int, **options: object) -> None:
    found = [group.locate(key, **options) for _ in range(count)][-1]
    if show_location(id, found):
        found.moved.wait()
        emit(id, "moved")


async def locate_async(id: str, group: Group, key: str, count: int, **options: object) -> None:
    found = [await group.locate_async(key, **options) for _ in range(count)][-1]
    if show_location(id, found):
        await found.wait_moved_async()
        emit(id, "moved")


def show_location(id: str, found: Shard | Owner) -> bool:
    """Returns whether it is an owner."""
    if isinstance(found, Owner):
        emit(id, "owner", identity=found.replica.identity)
    else:
        emit(id, "shard", token=found.token)
        located.add(found)
        threading.Thread(target=lambda: found.lost.wait() and emit(id, "moved"), daemon=True).start()
    return isinstance(found, Owner)


async def report(id: str, work: Awaitable[object]) -> None:
    try:
        await work
        emit(id, "done")
    except Exception as error:
        fail(id, error)


async def answer(id: str, text: Awaitable[str]) -> None:
    try:
        emit(id, "done", text=await text)
    except Exception as error:
        fail(id, error)


async def at_once(id: str, count: int, call: Callable[[], Awaitable[object]]) -> None:
    calls = asyncio.gather(*(call() for _ in range(count)))
    asyncio.get_running_loop().call_soon(emit, id, "asked")
    await report(id, calls)


async def crowd(id: str, client: Client, name: str, count: int) -> None:
    served = itertools.count(1)

    async def take_turn() -> None:
        async with client.lock(name):
            if (number := next(served)) % 100 == 0:
                emit(id, "served", count=number)

    await at_once(id, count, take_turn)


def first(client: Client, name: str) -> dict[str, bool]:
    with client.candidate(name) as candidate:
        return {"ran": bool(candidate.wait_until_elected())}


def share(hold: Hold, threads: int = 8) -> int:
    """Returns how many threads have entered."""
    barrier = threading.Barrier(threads)

    def enter(_: int) -> bool:
        barrier.wait()
        with suppress(RuntimeError), hold:
            return True
        return False

    with ThreadPoolExecutor(threads) as pool:
        return sum(pool.map(enter, range(threads)))


def fork(id: str, client: Client, with_hooks: bool) -> None:
    candidate = client.candidate(id)
    candidate.wait_until_elected()
    if os.fork() != 0:
        candidate.close()
        return
    try:
        for hook in fork_hooks.call_args_list if with_hooks else ():
            hook.kwargs["after_in_child"]()
        log = logging.handlers.BufferingHandler(100)
        logging.getLogger("synod_client").addHandler(log)
        with warnings.catch_warnings(record=True) as caught:
            held = count_held() + candidate.is_leader
        warned = bool(caught or log.buffer)
        if not held:
            cycles(client, id, 1)
        emit(id, "done", held=held, warned=warned, pid=os.getpid())
        os.close(0)
        os.close(1)
        time.sleep(600)  # until the runner kills it
    except Exception as error:
        fail(id, error)
    finally:
        os._exit(0)


def put(client, key, text):
    client.put(key, text)


def watch(id, client, prefix):
    for view in client.watch(prefix):
        show(id, view)


def show(id, view):
    emit(id, "view", values=values.show_view(view))


def cycles(client, name, count):
    began = micros()
    for _ in range(count):
        with client.lock(name):
            pass
    return {"took": micros() - began}


def count_held():
    return sum(hold.held for hold in holds.values())


def obey(verb, id, *words):
    match verb, words:
        case "connect", (_, http, namespace, ttl_ms, token_file, *identity):
            token_file = None if token_file == "-" else token_file
            ttl, name = int(ttl_ms) / 1000, "".join(identity) or id
            clients[id] = Client(http, namespace=namespace, ttl=ttl, token_file=token_file, identity=name)
            emit(id, "done")
        case "close", ():
            in_thread(id, clients[id].close)
        case "force-close", ():
            in_thread(id, partial(clients[id].close, force=True))
        case "hang", (client, kind, name, limit_ms):
            hangs[id] = Hang(id, clients[client], kind, name, int(limit_ms) / 1000)
        case "cancel", () if id in hangs:
            hangs[id].task.cancel()
        case "release", () if id in hangs:
            hangs[id].released.set()
        case "lock", (client, name, wait_ms):
            holds[id] = clients[client].lock(name, wait=None if wait_ms == "-1" else int(wait_ms) / 1000)
            tasks[id] = asyncio.create_task(keep(id, holds[id]))
        case "lead", (client, name):
            holds[id] = clients[client].lead(name)
            tasks[id] = asyncio.create_task(keep(id, holds[id]))
        case "work", (client, name):
            blocks[id] = Block(id, clients[client].lock(name))
        case "serve", (client, name):
            blocks[id] = Block(id, clients[client].candidate(name))
        case "cancel", ():
            tasks[id] = asyncio.create_task(blocks[id].cancel())
        case "fail", ():
            blocks[id].outcome.set_exception(ValueError("the work has failed"))
        case "release", () if id in blocks:
            tasks[id] = asyncio.create_task(blocks[id].release())
        case "release", ():
            tasks[id] = asyncio.create_task(release(id, tasks[id]))
        case "put", (client, key, text):
            in_thread(id, lambda: put(clients[client], key, text))
        case "watch", (client, prefix):
            in_thread(id, lambda: watch(id, clients[client], prefix))
        case "cycles", (client, name, count):
            in_thread(id, lambda: cycles(clients[client], name, int(count)))
        case "block", (ms,):
            ctypes.PyDLL(None).usleep(int(ms) * 1000)  # keeps the GIL
            emit(id, "done", held=count_held())
        case "first", (client, name):
            in_thread(id, lambda: first(clients[client], name))
        case "job", (client, name):
            run_job = clients[client].run_job
            in_thread(id, lambda: run_job(name, "@every 2s", lambda run: tick(id, run), time_limit=3, retries=1))
        case "group", (client, name, shards, *settings):
            in_thread(id, lambda: take_part(id, clients[client], name, int(shards), *settings))
        case "route", (client, name, shards, key):
            in_thread(id, lambda: route(clients[client].group(name, shards=int(shards)), bytes.fromhex(key).decode()))
        case "locate" | "locate-async", (client, name, key, wait_ms, mode, count):
            call = id, clients[client].group(name), key, int(count)
            options = {"wait": int(wait_ms) / 1000, "local_only": mode == "local"}
            if verb == "locate":
                in_thread(id, lambda: locate(*call, **options))
            else:
                tasks[id] = asyncio.create_task(report(id, locate_async(*call, **options)))
        case "crowd", (client, name, count):
            tasks[id] = asyncio.create_task(crowd(id, clients[client], name, int(count)))
        case "puts", (client, key, count):
            tasks[id] = asyncio.create_task(at_once(id, int(count), lambda: clients[client].put_async(key, "v")))
        case "value" | "value-async", (client, *call):
            tasks[id] = asyncio.create_task(answer(id, values.value(clients[client], verb != "value", *call)))
        case "locks", (client, names, wait_ms, mode):
            wait = None if wait_ms == "-1" else int(wait_ms) / 1000
            names, shared = names.split(",") if names != "-" else [], mode == "shared"
            in_thread(id, values.keep(id, partial(clients[client].lock_all, names, wait=wait, shared=shared), emit))
        case "bind", (client, key, data):
            in_thread(id, values.keep(id, partial(clients[client].bind, key, values.text(data)), emit))
        case "register", (client, key, data, *form):
            register = partial(clients[client].register, key, values.text(data), while_ready=form == ["ready"])
            in_thread(id, values.use(id, register, emit))
        case "cache", (client, prefix, *initial):
            options = {"initial": dict(each.split("=") for each in initial)} if initial else {}
            options["on_change"] = lambda view: len(view) <= values.VIEW_KEYS_MAX and show(id, view)
            cache = partial(clients[client].cache, values.text(prefix), **options)
            in_thread(id, values.use(id, cache, emit))
        case "candidate", (client, name):
            in_thread(id, values.use(id, partial(clients[client].candidate, name), emit))
        case "update", (client, key):
            in_thread(id, values.update(id, clients[client], key, emit))
        case "end", ():
            threading.Thread(target=values.ends[id], daemon=True).start()
        case "escape", (text,):
            emit(id, "done", name=escape(bytes.fromhex(text).decode()))
        case "share", (client, name, count):
            in_thread(id, lambda: {"entered": [share(clients[client].lock(name)) for _ in range(int(count))]})
        case "fork", (client, kind):
            fork(id, clients[client], with_hooks=kind == "python")
        case _:
            raise ValueError(f"unknown command: {verb} {words}")


async def main():
    asyncio.get_running_loop().set_default_executor(ThreadPoolExecutor(32))  # each block of a candidate needs a thread
    commands = asyncio.StreamReader()
    await asyncio.get_running_loop().connect_read_pipe(lambda: asyncio.StreamReaderProtocol(commands), sys.stdin)
    async for line in commands:
        obey(*line.decode().split())
    hangs.clear()


asyncio.run(main())
