"""The commands of the driver for values and sets of locks (tests/clients/README.md)."""

import asyncio
import threading
import time
from collections.abc import Callable, Mapping
from concurrent.futures import ThreadPoolExecutor
from contextlib import aclosing, closing, suppress
from functools import partial
from itertools import islice

from synod_client import (
    Batch,
    Cache,
    Candidate,
    Change,
    Client,
    Condition,
    Entry,
    Fence,
    Hold,
    Listing,
    Operation,
    Registration,
    Value,
)

VIEW_KEYS_MAX = 100
grants: dict[str, Hold | Candidate | Registration | Cache] = {}
ends: dict[str, Callable[[], object]] = {}


def text(word: str) -> str:
    return "x" * int(word[1:]) if word.startswith("*") else "" if word == "-" else word


def fence(word: str = "-") -> dict[str, object]:
    name, _, token = word.partition("@")
    return {} if word == "-" else {"while_held": Fence(name, int(token)) if token else grants[word]}


def show(entry: Entry) -> str:
    return f"{entry.key}={entry.data.decode()}@{entry.revision}/{entry.create_revision}/{entry.version}" + (
        "/bound" if entry.bound else ""
    )


def show_listing(listing: Listing) -> str:
    return f"[{','.join(map(show, listing.entries))}]@{listing.revision}"


def show_change(change: Change) -> str:
    return show(change.entry) if change.entry else f"{change.key}@{change.revision}"


def show_batch(batch: Batch) -> str:
    return f"[{','.join(map(show_change, batch.changes))}]@{batch.revision}"


def show_view(view: Mapping[str, Value]) -> dict[str, str]:
    return {key: value.data.decode() for key, value in sorted(view.items())}


def condition(kind: str, key: str, relation: str = "", given: str = "") -> Condition:
    if kind in ("exists", "missing"):
        return getattr(Condition, kind)(key)
    return getattr(Condition, kind.replace("-", "_"))(key, relation, text(given) if kind == "value" else int(given))


def operation(held: object, kind: str, key: str, given: str = "") -> Operation:
    if kind in ("put", "bind"):
        return Operation.put(key, text(given), **({"bound_to": held} if kind == "bind" else {}))
    if kind == "list":
        return Operation.list(text(key), limit=int(given))
    return getattr(Operation, kind.replace("-", "_"))(text(key))


def increment(data: bytes | None) -> str:
    return str(int(data or 0) + 1)


def store(tx, key: str, balance: int) -> None:
    tx.put(key, str(balance)) if balance else tx.delete(key)


def transfer(source: str, target: str, amount: int, tx) -> str:
    for key, change in ((source, -amount), (target, amount)):
        store(tx, key, int(tx.get(key) or 0) + change)
    return f"{int(tx.get(source) or 0)},{int(tx.get(target) or 0)}"


async def transfer_async(source: str, target: str, amount: int, tx) -> str:
    balances = await asyncio.gather(tx.get(source), tx.get(target))
    store(tx, source, int(balances[0] or 0) - amount)
    store(tx, target, int(balances[1] or 0) + amount)
    return f"{int(await tx.get(source) or 0)},{int(await tx.get(target) or 0)}"


class Script:
    """The function of a transaction with these steps. It notes its runs, and what the last one has read."""

    def __init__(self, client: Client, steps: tuple[str, ...]) -> None:
        self._client, self._steps, self._runs, self._shown = client, steps, 0, []

    def __call__(self, tx) -> None:
        for read in self._reads(tx):
            self._show(read)

    async def run_async(self, tx) -> None:
        for read in self._reads(tx):
            self._show(await read)

    def __str__(self) -> str:
        return f"{self._runs}: {' '.join(self._shown)}"

    def _show(self, read: bytes | dict[str, bytes] | None) -> None:
        entries = [f"{key}={data.decode()}" for key, data in read.items()] if isinstance(read, dict) else None
        self._shown.append(f"[{(read or b'').decode() if entries is None else ','.join(entries)}]")

    def _reads(self, tx):
        self._runs, self._shown = self._runs + 1, []
        for step in self._steps:
            match step.split(":"):
                case "get", key:
                    yield tx.get(key)
                case "list", prefix:
                    yield tx.list_values(text(prefix))
                case "put", key, data:
                    tx.put(key, data)
                case "delete", key:
                    tx.delete(key)
                case ["fail"]:
                    self._shown.append("failed")
                    raise LookupError
                case "meanwhile", *fields if self._runs == 1:
                    self._client.commit(then=[operation(None, *fields)])


async def value(client: Client, with_asyncio: bool, verb: str, *words: str) -> str:
    """Makes one call, in its form for asyncio or for threads."""

    async def call(name, *arguments, **options):
        if with_asyncio:
            return await getattr(client, f"{name}_async")(*arguments, **options)
        return await asyncio.to_thread(getattr(client, name), *arguments, **options)

    async def successes(name, each_arguments, with_asyncio=with_asyncio):
        with ThreadPoolExecutor(len(each_arguments)) as threads:
            in_thread = partial(asyncio.get_running_loop().run_in_executor, threads, getattr(client, name))
            start = partial(call, name) if with_asyncio else in_thread
            results = await asyncio.gather(*(start(*each) for each in each_arguments), return_exceptions=True)
        return str(sum(not isinstance(each, Exception) for each in results))

    def move(*arguments):
        return partial(transfer_async if with_asyncio else transfer, *arguments)

    async def first(count, name, *arguments, **options):
        def take():
            with closing(getattr(client, name)(*arguments, **options)) as items:
                return list(islice(items, count))

        if not with_asyncio:
            return await asyncio.to_thread(take)
        taken = []
        async with aclosing(getattr(client, f"{name}_async")(*arguments, **options)) as items:
            async for item in items:
                taken.append(item)
                if len(taken) == count:
                    break
        return taken

    match verb, words:
        case "get", (key, at):
            found = await call("get", text(key), at_revision=int(at))
            return f"{found.data.decode()}@{found.revision}" if found else "none"
        case "put", (key, data, revision):
            options = {} if revision == "-" else {"if_revision": int(revision)}
            return str(await call("put", text(key), text(data), **options))
        case "delete-prefix", (prefix,):
            return str(await call("delete_prefix", text(prefix)))
        case "list", (prefix, at):
            return show_listing(await call("list_values", text(prefix), at_revision=int(at)))
        case "pages", (prefix, size):
            return " ".join(map(show_listing, await first(None, "pages", text(prefix), size=int(size))))
        case "changes", (prefix, start, count):
            return " ".join(
                map(show_change, await first(int(count), "changes", text(prefix), from_revision=int(start)))
            )
        case "batches", (prefix, start, count):
            return " ".join(map(show_batch, await first(int(count), "batches", text(prefix), from_revision=int(start))))
        case "increment", (key, *held):
            return (await call("update", text(key), increment, **fence(*held))).data.decode()
        case "increments", (key, count):
            return await successes("update", [(key, increment)] * int(count))
        case "slow-increments", (key, count, ms):
            runs = []

            def slowly(data):
                runs.append(time.sleep(int(ms) / 1000))
                return increment(data)

            return f"{await successes('update', [(key, slowly)] * int(count), with_asyncio=False)} in {len(runs)}"
        case "script", steps:
            script = Script(client, steps)
            with suppress(LookupError):
                await call("transact", script.run_async if with_asyncio else script)
            return str(script)
        case "repeat", (count, *repeated):
            for _ in range(int(count)):
                await value(client, with_asyncio, *repeated)
            return ""
        case "reach", (id, revision, key):
            cache = grants[id]
            if revision == "latest":
                await (cache.catch_up_async() if with_asyncio else asyncio.to_thread(cache.catch_up))
            else:
                wanted = int(revision)
                await (cache.wait_for_async(wanted) if with_asyncio else asyncio.to_thread(cache.wait_for, wanted))
            return found.data.decode() if (found := cache.get(key)) else "none"
        case "transfer", (held, source, target, amount):
            return await call("transact", move(source, target, int(amount)), **fence(held))
        case "transfers", (a, b, count):
            return await successes("transact", [[move(*((b, a) if i % 2 else (a, b)), 1)] for i in range(int(count))])
        case "set", (id, data):
            await (grants[id].set_async(text(data)) if with_asyncio else asyncio.to_thread(grants[id].set, text(data)))
            return ""
        case "registrations", (prefix, count):
            for each in [await call("register", f"{prefix}{i}", "") for i in range(int(count))]:
                await each.close_async()
            return ""
        case "registered", (id,):
            return str(grants[id].is_registered).lower()
        case "cached", (id,):
            state = "current" if grants[id].is_current else "stale"
            return f"[{','.join(map('='.join, show_view(grants[id].values).items()))}] {state}"
        case "commit", (held, *items):
            options = fence(held)
            held = options.get("while_held")
            for part, *fields in (item.split(":") for item in items):
                item = condition(*fields) if part == "when" else operation(held, *fields)
                options.setdefault(part, []).append(item)
            result = await call("commit", **options)
            shown = (f"{each.count}{'+' * each.more}[{','.join(map(show, each.entries))}]" for each in result.results)
            return " ".join((f"{str(bool(result)).lower()}@{result.revision}", *shown))
    raise ValueError(f"unknown call: {verb} {words}")


def keep(id: str, new_hold: Callable[[], Hold], emit: Callable[..., None]) -> Callable[[], None]:
    """Returns a block that lasts until the command `end`, also after its signal."""
    ended = threading.Event()
    ends[id] = ended.set

    def block() -> None:
        hold = new_hold()

        def end() -> None:
            ended.set()
            hold.lost.set() if id in grants else hold.release()

        ends[id] = end
        with hold:
            grants[id] = hold
            emit(id, "granted", tokens=getattr(hold, "tokens", {}))
            hold.lost.wait()
            if not ended.is_set():
                emit(id, "lost")
            ended.wait()

    return block


def use(
    id: str, start: Callable[[], Candidate | Registration | Cache], emit: Callable[..., None]
) -> Callable[[], None]:
    """Returns a block that closes the result of `start` at the command `end`."""
    ended = threading.Event()
    ends[id] = ended.set

    def block() -> None:
        with start() as grants[id]:
            emit(id, "granted", tokens={})
            ended.wait()

    return block


def update(id: str, client: Client, key: str, emit: Callable[..., None]) -> Callable[[], dict[str, str]]:
    ended = threading.Event()
    ends[id] = ended.set

    def change(data: bytes | None) -> str:
        emit(id, "granted", tokens={})
        ended.wait()
        return increment(data)

    return lambda: {"text": client.update(key, change).data.decode()}
