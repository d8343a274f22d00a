"""Uses all that release 0.4.0 added to the Python client. mypy must accept it with every later client."""

from collections.abc import AsyncGenerator, Awaitable, Callable, Generator
from datetime import datetime

from synod_client import Candidate, Client, Hold, Leader, Run, Value, current_hold, escape


def holds(run: Run) -> tuple[Hold, float, Hold, datetime, int]:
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


async def candidates(candidate: Candidate, seconds: float | None) -> list[Hold]:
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


async def values(client: Client, value: bytes | str, at: int, hold: Hold) -> tuple[Value | None, int, bool]:
    await client.close_async()
    return (
        await client.get_async(key="a"),
        await client.put_async(key="a", value=value, if_revision=at, while_held=hold),
        await client.delete_async(key="a", if_revision=at, while_held=hold),
    )


def watches(client: Client) -> list[AsyncGenerator[dict[str, Value], None]]:
    return [client.watch_async(), client.watch_async(prefix="a")]
