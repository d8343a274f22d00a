"""Uses all that the Python client of release 0.3.0 exports. mypy must accept it with every later client."""

from collections.abc import Generator
from pathlib import Path
from threading import Event

from synod_client import (
    AccessDenied,
    Candidate,
    Client,
    Hold,
    InvalidArgument,
    Leader,
    LockLost,
    LockTimeout,
    SynodError,
    Unavailable,
    Value,
)
from synod_client.pytest_plugin import synod, synod_sidecar

FIXTURES = synod, synod_sidecar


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
