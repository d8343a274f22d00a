"""Uses all that release 0.9.0 added to the Python client. mypy must accept it with every later client."""

from collections.abc import AsyncGenerator, Callable, Generator, Iterable
from typing import Literal

from synod_client import (
    BoundKey,
    Change,
    Client,
    CommitResult,
    Condition,
    Entry,
    Fence,
    Group,
    Hold,
    Listing,
    LockSet,
    Operation,
    Result,
    RevisionCompacted,
    SynodError,
    Value,
)

Fences = Hold | Fence | Iterable[Hold | Fence]
Update = Callable[[bytes | None], bytes | str]
compacted: type[SynodError] = RevisionCompacted


def groups(client: Client, settle: float | None) -> Group:
    return client.group("a", finish_within=0.5, settle_after=settle, return_within=0.5)


def sets(client: Client, names: Iterable[str], wait: float | None) -> tuple[Hold, dict[str, int], list[Fence]]:
    locks: LockSet = client.lock_all(names).acquire()
    with client.lock_all(names, wait=wait, shared=True) as held:
        return locks, held.tokens, held.fences


async def bound_keys(client: Client, value: bytes | str, wait: float | None) -> tuple[Hold, int]:
    key: BoundKey = await client.bind("a").acquire_async()
    async with client.bind("a", value, wait=wait) as held:
        return key, held.revision


def fences(hold: Hold) -> tuple[list[Fence], tuple[str, int, Literal["lock", "election"]]]:
    name, token, kind = hold.fence
    made = [Fence(name, token), Fence(name=name, token=token, kind=kind)]
    return made, (hold.fence.name, hold.fence.token, hold.fence.kind)


def reads(client: Client) -> tuple[Value | None, list[Listing], list[Generator[Listing, None, None]]]:
    listings = [client.list_values(), client.list_values("a", at_revision=1)]
    return client.get("a", at_revision=1), listings, [client.pages(), client.pages("a", size=1, at_revision=1)]


async def reads_async(client: Client) -> tuple[Value | None, list[Listing], list[AsyncGenerator[Listing, None]]]:
    listings = [await client.list_values_async(), await client.list_values_async("a", at_revision=1)]
    pages = [client.pages_async(), client.pages_async("a", size=1, at_revision=1)]
    return await client.get_async("a", at_revision=1), listings, pages


def changes(client: Client) -> list[Generator[Change, None, None]]:
    return [client.changes(), client.changes("a", from_revision=1)]


def changes_async(client: Client) -> list[AsyncGenerator[Change, None]]:
    return [client.changes_async(), client.changes_async("a", from_revision=1)]


def writes(client: Client, change: Update, held: Fences) -> tuple[list[Value], list[int]]:
    client.put("a", "a", while_held=held)
    client.delete("a", while_held=held)
    updated = [client.update("a", change), client.update("a", change, while_held=held)]
    return updated, [client.delete_prefix("a"), client.delete_prefix("a", while_held=held)]


async def writes_async(client: Client, change: Update, held: Fences) -> tuple[list[Value], list[int]]:
    await client.put_async("a", "a", while_held=held)
    await client.delete_async("a", while_held=held)
    updated = [await client.update_async("a", change), await client.update_async("a", change, while_held=held)]
    return updated, [await client.delete_prefix_async("a"), await client.delete_prefix_async("a", while_held=held)]


def conditions(relation: Literal["==", "!=", "<", ">"], value: bytes | str) -> list[Condition]:
    return [
        Condition.revision("a", relation, 1),
        Condition.create_revision("a", relation, 1),
        Condition.version("a", relation, 1),
        Condition.value("a", relation, value),
        Condition.exists("a"),
        Condition.missing("a"),
    ]


def operations(value: bytes | str, hold: Hold) -> list[Operation]:
    return [
        Operation.put("a", value),
        Operation.put("a", value, bound_to=hold),
        Operation.delete("a"),
        Operation.delete_prefix("a"),
        Operation.get("a"),
        Operation.list("a"),
        Operation.list("a", limit=1),
    ]


async def commits(
    client: Client, when: Iterable[Condition], then: Iterable[Operation], held: Fences
) -> list[CommitResult]:
    return [
        client.commit(),
        client.commit(when=when, then=then, otherwise=then, while_held=held),
        await client.commit_async(),
        await client.commit_async(when=when, then=then, otherwise=then, while_held=held),
    ]


def results(commit: CommitResult, result: Result) -> tuple[bool, list[Result], int, list[Entry], int, bool]:
    return commit.succeeded, commit.results, commit.revision, result.entries, result.count, result.more


def entries(entry: Entry) -> list[tuple[str, bytes, int, int, int, bool]]:
    return [entry, (entry.key, entry.data, entry.revision, entry.create_revision, entry.version, entry.bound)]


def listings(listing: Listing) -> list[tuple[list[Entry], int]]:
    return [listing, (listing.entries, listing.revision)]


def events(change: Change) -> list[tuple[str, int, Entry | None]]:
    return [change, (change.key, change.revision, change.entry)]
