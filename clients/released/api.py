"""Uses all that the released Python client exports. mypy must accept it with every later client."""

from collections.abc import AsyncGenerator, Awaitable, Callable, Generator, Iterable, Mapping
from datetime import datetime
from pathlib import Path
from threading import Event
from typing import Literal

from synod_client import (
    AccessDenied,
    AsyncTransaction,
    Batch,
    BoundKey,
    Cache,
    Candidate,
    Change,
    Client,
    CommitResult,
    Condition,
    Entry,
    Fence,
    Group,
    GroupView,
    Hold,
    InvalidArgument,
    Leader,
    Listing,
    LocateTimeout,
    LockLost,
    LockSet,
    LockTimeout,
    Operation,
    Owner,
    Registration,
    Replica,
    Result,
    RevisionCompacted,
    Run,
    Shard,
    SynodError,
    Transaction,
    Unavailable,
    Value,
    current_hold,
    escape,
)
from synod_client.pytest_plugin import synod, synod_sidecar

FIXTURES = synod, synod_sidecar
Fences = Hold | Fence | Iterable[Hold | Fence]
Update = Callable[[bytes | None], bytes | str]
compacted: type[SynodError] = RevisionCompacted
OnChange = Callable[[Mapping[str, Value]], object] | None
timeouts: tuple[type[SynodError], type[TimeoutError]] = LocateTimeout, LocateTimeout


def clients(text: str | None, file: str | Path | None) -> list[Client]:
    Client(text).close()
    with Client(endpoint=text, namespace=text, token_file=file, identity=text, ttl=1.5, timeout=1.5) as client:
        return [client, Client()]


def requests(client: Client, wait: float | None, permits: int | None, value: bytes | str) -> list[Hold]:
    return [
        client.lock("a"),
        client.lock(name="a", wait=wait, shared=True, permits=permits),
        client.lead("a"),
        client.lead("a", value),
        client.lead(name="a", value=value, wait=wait),
    ]


async def holds(hold: Hold) -> tuple[int, bool, Event, list[Hold]]:
    hold.ensure_held()
    hold.release()
    await hold.release_async()
    with hold as one:
        async with hold as other:
            return hold.token, hold.held, hold.lost, [one, other, hold.acquire(), await hold.acquire_async()]


def candidates(client: Client, value: bytes | str) -> tuple[Candidate, Hold | None, bool, Leader | None]:
    client.candidate("a").close()
    client.candidate("a", value).close()
    with client.candidate(name="a", value=value) as candidate:
        return candidate, candidate.hold, candidate.is_leader, client.leader("a") or client.leader(name="a")


def values(client: Client, value: bytes | str, at: int, hold: Hold) -> tuple[Value | None, int, bool]:
    return (
        client.get("a") or client.get(key="a"),
        client.put("a", value) or client.put(key="a", value=value, if_revision=at, while_held=hold),
        client.delete("a") or client.delete(key="a", if_revision=at, while_held=hold),
    )


def watches(client: Client) -> list[Generator[dict[str, Value], None, None]]:
    return [client.watch(), client.watch("a"), client.watch(prefix="a")]


def tuples() -> tuple[tuple[bytes, int], tuple[str, bytes, int]]:
    return Value(data=b"", revision=1), Leader(identity="a", value=b"", token=1)


def errors() -> tuple[Exception, str, bool, list[type[SynodError]]]:
    error = SynodError(message="a", reason="A", maybe_applied=True)
    return error, error.reason, error.maybe_applied, [AccessDenied, InvalidArgument, LockLost, LockTimeout, Unavailable]


def standard_errors() -> tuple[PermissionError, ValueError, TimeoutError, ConnectionError]:
    return AccessDenied("a"), InvalidArgument("a"), LockTimeout("a"), Unavailable("a", "A", True)


def current_holds(run: Run) -> tuple[Hold, float, Hold, datetime, int]:
    return current_hold(), current_hold().guaranteed_for, run, run.planned, run.attempt


def decorators(client: Client, seconds: float | None, permits: int | None) -> list[Callable[[int], str]]:
    @client.locked("a")
    @client.locked(name="a", wait=seconds, shared=True, permits=permits)
    def locked(number: int) -> str:
        return str(number)

    @client.job("a", "@daily")
    @client.job(name="a", schedule="@daily", zone="UTC", catch_up=seconds, attempts=2)
    def job(run: Run) -> None:
        run.ensure_held()

    return [locked]


def jobs(client: Client, work: Callable[[Run], object], seconds: float | None) -> bool:
    client.run_job("a", "@daily", work)
    client.run_job(name="a", schedule="@daily", work=work, zone="UTC", catch_up=seconds, attempts=2)
    client.run_due(name="a", schedule="@daily", work=work, zone="UTC", catch_up=seconds, attempts=2)
    return client.run_due("a", "@daily", work)


async def jobs_async(client: Client, work: Callable[[Run], Awaitable[object]], seconds: float | None) -> bool:
    await client.run_job_async("a", "@daily", work)
    await client.run_job_async(name="a", schedule="@daily", work=work, zone="UTC", catch_up=seconds, attempts=2)
    await client.run_due_async(name="a", schedule="@daily", work=work, zone="UTC", catch_up=seconds, attempts=2)
    return await client.run_due_async("a", "@daily", work)


async def elected_candidates(candidate: Candidate, seconds: float | None) -> list[Hold]:
    await candidate.close_async()
    return [
        candidate.leading(),
        candidate.leading(wait=seconds),
        candidate.wait_until_elected(),
        candidate.wait_until_elected(timeout=seconds),
        await candidate.wait_until_elected_async(),
        await candidate.wait_until_elected_async(timeout=seconds),
    ]


async def leaders(client: Client) -> tuple[Generator[Leader | None, None, None], AsyncGenerator[Leader | None, None]]:
    found: Leader | None = await client.leader_async(name="a")
    return client.observe(name=str(found)), client.observe_async(name="a")


async def keys(client: Client) -> tuple[str, list[list[str]]]:
    return escape(text="a"), [client.keys(), client.keys(prefix="a"), await client.keys_async(prefix="a")]


async def values_async(client: Client, value: bytes | str, at: int, hold: Hold) -> tuple[Value | None, int, bool]:
    await client.close_async()
    return (
        await client.get_async(key="a"),
        await client.put_async(key="a", value=value, if_revision=at, while_held=hold),
        await client.delete_async(key="a", if_revision=at, while_held=hold),
    )


def watches_async(client: Client) -> list[AsyncGenerator[dict[str, Value], None]]:
    return [client.watch_async(), client.watch_async(prefix="a")]


def decorators_with_limits(client: Client, seconds: float | None) -> None:
    @client.job("a", "@daily", time_limit=seconds, retries=1, finish_within=0.5)
    def job(run: Run) -> bool:
        return run.triggered


def jobs_with_limits(client: Client, work: Callable[[Run], object], seconds: float | None) -> bool:
    client.run_job("a", "@daily", work, time_limit=seconds, retries=1, finish_within=0.5)
    return client.run_due("a", "@daily", work, time_limit=seconds, finish_within=0.5)


async def jobs_with_limits_async(
    client: Client, work: Callable[[Run], Awaitable[object]], seconds: float | None
) -> bool:
    await client.run_job_async("a", "@daily", work, time_limit=seconds, retries=1, finish_within=0.5)
    return await client.run_due_async("a", "@daily", work, time_limit=seconds, finish_within=0.5)


def watches_with_callbacks(client: Client, on_current: Callable[[bool], object] | None) -> None:
    client.watch("a", on_current=on_current)
    client.watch_async("a", on_current=on_current)
    client.observe("a", on_current=on_current)
    client.observe_async("a", on_current=on_current)


def groups(client: Client, value: bytes | str, most: int | None) -> tuple[Group, str, int, int]:
    group = client.group("a", shards=1, value=value, max_shards=most)

    @group.each
    def work(shard: Shard) -> tuple[Hold, int, bool]:
        return shard, shard.number, shard.moving

    group.run(work)
    group.leave()
    with client.group("a").join() as joined:
        return joined, group.name, group.shards, group.shard_of(value)


def group_reads(group: Group) -> tuple[Replica | None, list[Replica], Generator[GroupView, None, None]]:
    return group.owner(0), group.replicas(), group.watch(on_current=print)


async def groups_async(group: Group, work: Callable[[Shard], Awaitable[object]]) -> Group:
    await group.run_async(work)
    await group.leave_async()
    return await group.join_async()


async def group_reads_async(group: Group) -> tuple[Replica | None, list[Replica], AsyncGenerator[GroupView, None]]:
    return await group.owner_async(0), await group.replicas_async(), group.watch_async(on_current=print)


def views(view: GroupView, key: str | bytes) -> tuple[int, list[Replica], dict[int, Replica], list[Replica | None]]:
    return view.shards, view.replicas, view.owners, [view.owner(0), view.owner_of(key)]


def replicas(replica: Replica) -> tuple[str, bytes, tuple[int, ...], int, bool, str]:
    return replica.identity, replica.value, replica.shards, replica.shard_count, replica.leaving, replica.id


def groups_with_times(client: Client, settle: float | None) -> Group:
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


async def locations(group: Group, key: str | bytes, wait: float | None) -> list[Shard | Owner]:
    return [
        group.locate(key),
        group.locate(key, wait=wait, local_only=True),
        await group.locate_async(key),
        await group.locate_async(key, wait=wait, local_only=True),
    ]


async def owners(owner: Owner) -> tuple[Replica, Event]:
    await owner.wait_moved_async()
    return owner.replica, owner.moved


def mixed_fences(client: Client, candidate: Candidate, hold: Hold, fence: Fence) -> list[int]:
    return [client.put("a", "a", while_held=candidate), client.put("a", "a", while_held=[candidate, hold, fence])]


def transactions(client: Client, value: bytes | str, hold: Hold) -> list[bytes | None]:
    def move(tx: Transaction) -> bytes | None:
        tx.put("a", value)
        tx.delete("b")
        return tx.get("a")

    return [client.transact(move), client.transact(move, while_held=hold)]


async def transactions_async(client: Client, value: bytes | str, hold: Hold) -> list[bytes | None]:
    async def move(tx: AsyncTransaction) -> bytes | None:
        tx.put("a", value)
        tx.delete("b")
        return await tx.get("a")

    return [await client.transact_async(move), await client.transact_async(move, while_held=hold)]


def registrations(client: Client, value: bytes | str, wait: float | None) -> tuple[Registration, bool]:
    client.register("a", value).close()
    with client.register("a", value, wait=wait) as registration:
        registration.set(value)
        return registration, registration.is_registered


async def registrations_async(client: Client, value: bytes | str, wait: float | None) -> Registration:
    await (await client.register_async("a", value)).close_async()
    async with await client.register_async("a", value, wait=wait) as registration:
        await registration.set_async(value)
        return registration


def caches(client: Client, on_change: OnChange) -> tuple[Cache, Mapping[str, Value], Value | None, bool]:
    client.cache("a").close()
    with client.cache("a", on_change=on_change) as cache:
        return cache, cache.values, cache.get("a"), cache.is_current


async def caches_async(client: Client, on_change: OnChange) -> list[Cache]:
    return [await client.cache_async("a"), await client.cache_async("a", on_change=on_change)]


def batches(client: Client) -> list[Generator[Batch, None, None]]:
    return [client.batches(), client.batches("a", from_revision=1)]


def batches_async(client: Client) -> list[AsyncGenerator[Batch, None]]:
    return [client.batches_async(), client.batches_async("a", from_revision=1)]


def revisions(batch: Batch) -> list[tuple[int, list[Change]]]:
    return [batch, (batch.revision, batch.changes)]


async def forced_closes(client: Client, run: Run) -> None:
    run.mark_finished()
    client.close(force=True)
    await client.close_async(force=True)


async def registrations_while_ready(client: Client) -> list[Registration]:
    return [client.register("a", "a", while_ready=True), await client.register_async("a", "a", while_ready=True)]


async def caches_that_wait(client: Client, cache: Cache, initial: Mapping[str, bytes | str]) -> list[Cache]:
    cache.wait_for(1)
    cache.catch_up()
    await cache.wait_for_async(1)
    await cache.catch_up_async()
    return [client.cache("a", initial=initial), await client.cache_async("a", initial=initial)]


async def lists_in_transactions(tx: Transaction, other: AsyncTransaction) -> list[dict[str, bytes]]:
    return [tx.list_values("a"), await other.list_values("a")]
