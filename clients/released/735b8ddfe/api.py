"""Uses all that release 0.10.0 added to the Python client. mypy must accept it with every later client."""

from collections.abc import AsyncGenerator, Callable, Generator, Mapping
from threading import Event

from synod_client import (
    AsyncTransaction,
    Batch,
    Cache,
    Candidate,
    Change,
    Client,
    Fence,
    Group,
    Hold,
    LocateTimeout,
    Owner,
    Registration,
    Replica,
    Shard,
    SynodError,
    Transaction,
    Value,
)

OnChange = Callable[[Mapping[str, Value]], object] | None
timeouts: tuple[type[SynodError], type[TimeoutError]] = LocateTimeout, LocateTimeout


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


def fences(client: Client, candidate: Candidate, hold: Hold, fence: Fence) -> list[int]:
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
