"""The parts of a transaction, and what reads return."""

from base64 import b64decode
from dataclasses import dataclass, field
from typing import Literal, NamedTuple

from ._arguments import ABSENT, checked_key, checked_number, require, stored_value
from ._hold import Hold
from ._sidecar import Message

Relation = Literal["==", "!=", "<", ">"]
_RELATIONS = {"==": "RELATION_EQUAL", "!=": "RELATION_NOT_EQUAL", "<": "RELATION_LESS", ">": "RELATION_GREATER"}


class Entry(NamedTuple):
    """A key with its bytes, which were written at `revision`. `version` counts the puts since `create_revision`."""

    key: str
    data: bytes
    revision: int
    create_revision: int
    version: int
    bound: bool


class Listing(NamedTuple):
    """Entries, sorted by key, as they were at one revision."""

    entries: list[Entry]
    revision: int


class Change(NamedTuple):
    """A put, or a deletion if `entry` is None. All changes of a transaction have the same revision."""

    key: str
    revision: int
    entry: Entry | None


class Batch(NamedTuple):
    """All changes of one revision, such as those of a transaction."""

    revision: int
    changes: list[Change]


@dataclass(frozen=True)
class Result:
    """The result of one operation. It has `count` deleted or found keys. `more` says that `entries` lacks some."""

    entries: list[Entry]
    count: int
    more: bool


@dataclass(frozen=True)
class CommitResult:
    """The result of a transaction, with one of `results` for each operation that ran. It is true if it `succeeded`."""

    succeeded: bool
    results: list[Result]
    revision: int

    def __bool__(self) -> bool:
        return self.succeeded


@dataclass(frozen=True)
class Condition:
    """A condition of a transaction. A key that does not exist has no value, and 0 as its revisions and version."""

    _message: Message

    @staticmethod
    def revision(key: str, relation: Relation, revision: int) -> Condition:
        """Compares the revision that last changed the key."""
        return _compare(key, relation, modRevision=checked_number("the revision", revision))

    @staticmethod
    def create_revision(key: str, relation: Relation, revision: int) -> Condition:
        """Compares the revision that created the key."""
        return _compare(key, relation, createRevision=checked_number("the revision", revision))

    @staticmethod
    def version(key: str, relation: Relation, version: int) -> Condition:
        """Compares the number of puts since the key was created."""
        return _compare(key, relation, version=checked_number("the version", version))

    @staticmethod
    def value(key: str, relation: Relation, value: bytes | str) -> Condition:
        """Compares the value byte by byte. The condition is false if the key does not exist."""
        return _compare(key, relation, value=stored_value(value))

    @staticmethod
    def exists(key: str) -> Condition:
        """Requires that the key exists."""
        return Condition({"key": checked_key(key), "exists": True})

    @staticmethod
    def missing(key: str) -> Condition:
        """Requires that the key does not exist."""
        return Condition({"key": checked_key(key), "exists": False})


@dataclass(frozen=True)
class Operation:
    """An operation of a transaction. It sees the changes of the operations before it."""

    _message: Message = field(repr=False)  # it may have the secret key of a session

    @staticmethod
    def put(key: str, value: bytes | str, *, bound_to: Hold = ABSENT) -> Operation:
        """Sets a value. With `bound_to`, the key is deleted when the session of that hold ends."""
        put = {"key": checked_key(key), "value": stored_value(value)}
        if bound_to is not ABSENT:
            require(isinstance(bound_to, Hold), f"bound_to is {bound_to!r:.80}; use a hold, or leave the option out")
            bound_to.ensure_held()
            put["boundSessionId"] = str((bound_to._claim.whole or bound_to._claim).session_key)
        return Operation({"put": put})

    @staticmethod
    def delete(key: str) -> Operation:
        """Deletes a key."""
        return Operation({"delete": {"range": {"key": checked_key(key)}}})

    @staticmethod
    def delete_prefix(prefix: str) -> Operation:
        """Deletes all keys with a prefix."""
        return Operation({"delete": {"range": {"prefix": checked_key(prefix)}}})

    @staticmethod
    def get(key: str) -> Operation:
        """Reads a key."""
        return Operation({"read": {"range": {"key": checked_key(key)}}})

    @staticmethod
    def list(prefix: str, *, limit: int = 0) -> Operation:
        """Reads at most `limit` keys with a prefix. All reads of a transaction return about 1 MiB together."""
        limit = checked_number("limit", limit, 2**31 - 1)
        return Operation({"read": {"range": {"prefix": checked_key(prefix)}, "limit": limit}})


def _compare(key: str, relation: Relation, **given: object) -> Condition:
    known = isinstance(relation, str) and relation in _RELATIONS
    require(known, f"the relation is {relation!r:.80}; allowed: ==, !=, < and >")
    return Condition({"key": checked_key(key), "relation": _RELATIONS[relation], **given})


def to_entry(stored: Message) -> Entry:
    revision, created, version = (int(stored[each]) for each in ("modRevision", "createRevision", "version"))
    bound = int(stored["boundSessionId"]) != 0
    return Entry(stored["key"], b64decode(stored["value"]), revision, created, version, bound)


def to_change(event: Message) -> Change:
    if "put" in event:
        entry = to_entry(event["put"])
        return Change(entry.key, entry.revision, entry)
    return Change(event["deletion"]["key"], int(event["deletion"]["revision"]), None)


def to_commit_result(answer: Message) -> CommitResult:
    return CommitResult(answer["succeeded"], [_to_result(each) for each in answer["results"]], int(answer["revision"]))


def _to_result(result: Message) -> Result:
    found = result.get("found") or result.get("deleted") or {}
    return Result([to_entry(each) for each in found.get("values", ())], found.get("count", 0), found.get("more", False))
