"""Names and other arguments. The sidecar ends the whole stream after a line that it cannot read, so none is sent."""

import hashlib
import math
import numbers
import os
import re
from collections.abc import Iterable, Mapping
from typing import Any, NamedTuple

from ._errors import InvalidArgument
from ._sidecar import Message, encode

_NAME_BYTES_MAX = 256
_CANDIDATE_BYTES_MAX = 4096
_REPLICA_BYTES_MAX = 512
_VALUE_BYTES_MAX = 1 << 20
_LOCKS_MAX = 16
SHARDS_MAX = 1024
_SCHEDULE_BYTES_MAX = 1024
_WAIT_SECONDS_MAX = 1e9
_FINISH_SECONDS = 25
_SURROGATE = re.compile("[\ud800-\udfff]")
_NOT_ALLOWED = re.compile(r"[^A-Za-z0-9._/-]")


class _Absent:
    def __repr__(self) -> str:
        return "<absent>"


# The default of a fence or a condition. It differs from None, which a program may pass by mistake.
ABSENT: Any = _Absent()


class JobRequest(NamedTuple):
    """The message for the sidecar, and the setting that only the client uses."""

    message: Message
    finish_within: float


def escape(text: str) -> str:
    """Returns a valid name for any text, such as `order:42`. All clients return the same name for the same text.

    A valid name of at most 160 characters stays as it is. Any other text gives its first 64 characters, with `_` for
    each one that is not allowed, a dot, and 32 digits of its SHA-256.
    """
    require(isinstance(text, str), f"the text is {text!r:.80}; use a string")
    if 0 < len(text) <= 160 and not _NOT_ALLOWED.search(text):
        return text
    return f"{_NOT_ALLOWED.sub('_', text[:64])}.{hashlib.sha256(text.encode(errors='replace')).hexdigest()[:32]}"


def require(condition: bool, message: str, reason: str = "ARGUMENT_INVALID") -> None:
    if not condition:
        raise InvalidArgument(message, reason)


def is_text(given: object) -> bool:
    """UTF-8 has no form for a lone surrogate."""
    return isinstance(given, str) and not _SURROGATE.search(given)


def is_seconds(given: Any, greatest: float = _WAIT_SECONDS_MAX) -> bool:
    """False means no time, as in `wait=False`. But nobody means one second by True."""
    return isinstance(given, numbers.Real) and given is not True and 0 <= float(given) <= greatest


def checked_key(key: str) -> str:
    """Also for a prefix, where None would mean all keys. The sidecar checks the characters."""
    require(is_text(key), f"the key or prefix is {key!r:.80}; use a string", "NAME_INVALID")
    return key


def is_under(prefix: str, key: str) -> bool:
    """The empty prefix covers no key of another namespace."""
    return key.startswith(prefix) and (bool(prefix) or not key.startswith("@"))


def checked_list(name: str, given: Any, advice: str) -> list[Any]:
    is_list = isinstance(given, Iterable) and not isinstance(given, str | bytes | bytearray | Mapping)
    require(is_list, f"{name} is {given!r:.80}; use {advice}")
    return list(given)


def require_function(name: str, given: object) -> None:
    require(callable(given), f"{name} is {given!r:.80}; use a function")


def checked_name(name: str) -> str:
    short = is_text(name) and 0 < len(name.encode()) <= _NAME_BYTES_MAX
    require(short, f"the name is {name!r:.80}; use a string of 1 to 256 characters", "NAME_INVALID")
    return name


def checked_wait(wait: float | None) -> float | None:
    wait = None if wait == math.inf else wait
    require(wait is None or is_seconds(wait), f"wait is {wait!r:.80}; use seconds, or None for no limit")
    return wait


def checked_flag(name: str, flag: bool | None) -> bool:
    require(flag is None or type(flag) is bool, f"{name} is {flag!r:.80}; use True or False")
    return bool(flag)


def lock_request(name: str, shared: bool, permits: int | None) -> Message:
    request: Message = {"lock": checked_name(name), "shared": checked_flag("shared", shared)}
    if permits is not None:
        require(type(permits) is int and 1 <= permits <= 65536, f"permits is {permits!r}; allowed: 1 to 65536")
        request["permits"] = permits
    return request


def lock_set_request(names: Iterable[str], shared: bool) -> Message:
    """The sidecar decides the order. The names are sorted only because sets queue by their first name."""
    require(isinstance(names, Iterable) and not isinstance(names, str), f"the names are {names!r:.80}; use a list")
    unique = sorted(set(map(checked_name, names)))
    require(1 <= len(unique) <= _LOCKS_MAX, f"the set of locks has {len(unique)} names; allowed: 1 to 16")
    return {"locks": {"names": unique}, "shared": checked_flag("shared", shared)}


def key_request(key: str, value: bytes | str) -> Message:
    return {"key": checked_name(key), "value": _encoded_value(value, _CANDIDATE_BYTES_MAX)}


def stored_value(value: bytes | str) -> str:
    """The HTTP port would refuse a much larger value with another reason."""
    return _encoded_value(value, _VALUE_BYTES_MAX)


def checked_number(name: str, number: int, greatest: int = 2**63 - 1) -> int:
    require(type(number) is int and 0 <= number <= greatest, f"{name} is {number!r:.80}; allowed: 0 to {greatest}")
    return number


def election_request(name: str, value: bytes | str) -> Message:
    return {"election": checked_name(name), "value": _encoded_value(value, _CANDIDATE_BYTES_MAX)}


def group_request(name: str, shards: int, value: bytes | str, max_shards: int | None, times: Message) -> Message:
    require(type(shards) is int and 0 <= shards <= SHARDS_MAX, f"shards is {shards!r}; allowed: 0 to 1024")
    allowed = max_shards is None or (type(max_shards) is int and 1 <= max_shards <= SHARDS_MAX)
    require(allowed, f"max_shards is {max_shards!r}; allowed: 1 to 1024, or None for no limit")
    group = {"name": checked_name(name), "shards": shards, "maxShards": max_shards or 0, **times}
    return {"group": group, "value": _encoded_value(value, _REPLICA_BYTES_MAX)}


def group_times(finish_within: float, settle_after: float | None, return_within: float) -> Message:
    """Has only the fields that differ from their defaults."""
    times: Message = {}
    for field, key, seconds, default, limit in (
        ("finish_within", "finishWithin", finish_within, 0, 86400),
        ("settle_after", "settleAfter", settle_after, None, 3600),
        ("return_within", "returnWithin", return_within, 0, 3600),
    ):
        if seconds != default:
            require(is_seconds(seconds, limit), f"{field} is {seconds!r}; allowed: 0 to {limit} seconds")
            times[key] = f"{seconds:.3f}s"
    return times


def checked_bytes(value: object) -> bytes:
    """Copies a buffer, which the caller may change later."""
    if isinstance(value, str):
        require(is_text(value), "the value has a lone surrogate, which UTF-8 cannot store; encode it yourself")
        return value.encode()
    if isinstance(value, bytes | bytearray | memoryview):
        return bytes(value)
    raise InvalidArgument(f"the value is {value!r:.80}; use bytes or str", "ARGUMENT_INVALID")


def _encoded_value(value: bytes | str, bytes_max: int) -> str:
    data = checked_bytes(value)
    require(len(data) <= bytes_max, f"the value has {len(data)} bytes; allowed: {bytes_max}", "VALUE_TOO_LARGE")
    return encode(data)


def job_request(
    name: str,
    schedule: str,
    zone: str,
    catch_up: float | None,
    attempts: int,
    time_limit: float | None,
    retries: int,
    finish_within: float | None,
) -> JobRequest:
    for field, text in (("schedule", schedule), ("zone", zone)):
        short = is_text(text) and len(text.encode()) <= _SCHEDULE_BYTES_MAX
        require(short, f"{field} is {text!r:.80}; use a string of at most 1024 characters")
    require(type(attempts) is int and 1 <= attempts <= 100, f"attempts is {attempts!r}; allowed: 1 to 100")
    require(type(retries) is int and 0 <= retries <= 20, f"retries is {retries!r}; allowed: 0 to 20")
    allowed = finish_within is None or is_seconds(finish_within, 86400)
    require(allowed, f"finish_within is {finish_within!r}; allowed: 0 to 86400 seconds")
    job: Message = {"name": checked_name(name), "schedule": schedule, "zone": zone, "attempts": attempts}
    for field, key, seconds in (("catch_up", "catchUp", catch_up), ("time_limit", "timeLimit", time_limit)):
        if seconds is not None:
            require(is_seconds(seconds), f"{field} is {seconds!r}; use seconds, or None for the default")
            job[key] = f"{seconds:.3f}s"
    if retries:
        job["retries"] = retries
    return JobRequest({"job": job}, _default_finish_seconds() if finish_within is None else finish_within)


def _default_finish_seconds() -> int:
    """In a pod, the variable follows from its grace period."""
    text = os.environ.get("SYNOD_FINISH_SECONDS", str(_FINISH_SECONDS))
    require(bool(re.fullmatch("[0-9]{1,9}", text)), f"SYNOD_FINISH_SECONDS is {text!r:.80}; use whole seconds")
    return int(text)
