"""The commands of the driver for values and sets of locks (tests/clients/README.md)."""

import asyncio
import threading
from collections.abc import Callable
from contextlib import ExitStack, aclosing, closing
from itertools import islice

from synod_client import BoundKey, Change, Client, Condition, Entry, Fence, Hold, Listing, Operation

grants: dict[str, Hold] = {}
ends: dict[str, Callable[[], object]] = {}


def text(word: str) -> str:
    return "x" * int(word[1:]) if word.startswith("*") else "" if word == "-" else word


def fence(word: str) -> Hold | Fence | None:
    name, _, token = word.partition("@")
    return Fence(name, int(token)) if token else None if word == "-" else grants[word]


def show(entry: Entry) -> str:
    return f"{entry.key}={entry.data.decode()}@{entry.revision}/{entry.create_revision}/{entry.version}" + (
        "/bound" if entry.bound else ""
    )


def show_listing(listing: Listing) -> str:
    return f"[{','.join(map(show, listing.entries))}]@{listing.revision}"


def show_change(change: Change) -> str:
    return show(change.entry) if change.entry else f"{change.key}@{change.revision}"


def condition(kind: str, key: str, relation: str = "", given: str = "") -> Condition:
    if kind in ("exists", "missing"):
        return getattr(Condition, kind)(key)
    return getattr(Condition, kind.replace("-", "_"))(key, relation, text(given) if kind == "value" else int(given))


def operation(held: object, kind: str, key: str, given: str = "") -> Operation:
    if kind in ("put", "bind"):
        return Operation.put(key, text(given), bound_to=held if kind == "bind" else None)
    if kind == "list":
        return Operation.list(text(key), limit=int(given))
    return getattr(Operation, kind.replace("-", "_"))(text(key))


def increment(data: bytes | None) -> str:
    return str(int(data or 0) + 1)


async def value(client: Client, with_asyncio: bool, verb: str, *words: str) -> str:
    """Makes one call, in its form for asyncio or for threads."""

    async def call(name, *arguments, **options):
        if with_asyncio:
            return await getattr(client, f"{name}_async")(*arguments, **options)
        return await asyncio.to_thread(getattr(client, name), *arguments, **options)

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
            return str(await call("put", text(key), text(data), if_revision=None if revision == "-" else int(revision)))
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
        case "increment", (key,):
            return (await call("update", text(key), increment)).data.decode()
        case "commit", (held, *items):
            held, parts = fence(held), {"when": [], "then": [], "otherwise": []}
            for part, *fields in (item.split(":") for item in items):
                parts[part].append(condition(*fields) if part == "when" else operation(held, *fields))
            result = await call("commit", **parts, while_held=held)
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
        with ExitStack() as stack:
            # A client that closes would wait for the block of a key.
            stack.callback(hold.acquire().release) if isinstance(hold, BoundKey) else stack.enter_context(hold)
            grants[id] = hold
            emit(id, "granted", tokens=getattr(hold, "tokens", {}))
            hold.lost.wait()
            if not ended.is_set():
                emit(id, "lost")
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
