"""Uses all that release 0.5.0 added to the Python client. mypy must accept it with every later client."""

from collections.abc import Awaitable, Callable

from synod_client import Client, Run


def decorators(client: Client, seconds: float | None) -> None:
    @client.job("a", "@daily", time_limit=seconds, retries=1, finish_within=0.5)
    def job(run: Run) -> bool:
        return run.triggered


def jobs(client: Client, work: Callable[[Run], object], seconds: float | None) -> bool:
    client.run_job("a", "@daily", work, time_limit=seconds, retries=1, finish_within=0.5)
    return client.run_due("a", "@daily", work, time_limit=seconds, finish_within=0.5)


async def jobs_async(client: Client, work: Callable[[Run], Awaitable[object]], seconds: float | None) -> bool:
    await client.run_job_async("a", "@daily", work, time_limit=seconds, retries=1, finish_within=0.5)
    return await client.run_due_async("a", "@daily", work, time_limit=seconds, finish_within=0.5)
