"""The time of a lock cycle in each client."""

import statistics

from cluster import Cluster, require
from driver import Driver

WARM_ROUNDS, CYCLES = 5, 200
ROUNDS, JAVA_RATIO_MAX = 9, 1.5
ROUNDS_AGAINST, AGAINST_RATIO_MAX = 25, 1.1  # a smaller difference needs more rounds


async def measure(clusters: dict[Driver, Cluster], place: str, rounds: int) -> dict[Driver, list[float]]:
    """Returns the microseconds in each round. The clients take turns, so that all meet the same noise."""
    clients, times = [], {driver: [] for driver in clusters}
    for driver, cluster in sorted(clusters.items(), key=lambda each: each[0].language):
        await driver.start()
        sidecar = cluster.places[place]
        clients.append(driver.send("connect", sidecar.grpc, sidecar.http, "bench", 10_000, cluster.token_file))
    for _ in range(WARM_ROUNDS + rounds):
        for client in clients:
            done = await client.driver.send("cycles", client.id, "a", CYCLES).wait("done")
            times[client.driver].append(done["took"] / CYCLES)
        clients.reverse()  # no client always follows the same one
    return {driver: taken[WARM_ROUNDS:] for driver, taken in times.items()}


async def compare(times: list[float], others: list[float], other: str, ratio_max: float) -> str:
    ratio = statistics.median(a / b for a, b in zip(times, others, strict=True))
    note = f"{statistics.median(times):.0f} µs, {ratio:.2f} times as long as {other}"
    require(ratio <= ratio_max, note)
    return note
