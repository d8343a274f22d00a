"""Uses all that release 0.8.0 added to the Python client. mypy must accept it with every later client."""

from collections.abc import AsyncGenerator, Awaitable, Callable, Generator

from synod_client import Client, Group, GroupView, Hold, Replica, Shard


def watches(client: Client, on_current: Callable[[bool], object] | None) -> None:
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


def reads(group: Group) -> tuple[Replica | None, list[Replica], Generator[GroupView, None, None]]:
    return group.owner(0), group.replicas(), group.watch(on_current=print)


async def groups_async(group: Group, work: Callable[[Shard], Awaitable[object]]) -> Group:
    await group.run_async(work)
    await group.leave_async()
    return await group.join_async()


async def reads_async(group: Group) -> tuple[Replica | None, list[Replica], AsyncGenerator[GroupView, None]]:
    return await group.owner_async(0), await group.replicas_async(), group.watch_async(on_current=print)


def views(view: GroupView, key: str | bytes) -> tuple[int, list[Replica], dict[int, Replica], list[Replica | None]]:
    return view.shards, view.replicas, view.owners, [view.owner(0), view.owner_of(key)]


def replicas(replica: Replica) -> tuple[str, bytes, tuple[int, ...], int, bool, str]:
    return replica.identity, replica.value, replica.shards, replica.shard_count, replica.leaving, replica.id
