"""The errors of the client, and their translation from those of the sidecar."""

import logging
from typing import Any, NoReturn

log = logging.getLogger("synod_client")


class SynodError(Exception):
    """A call failed. `reason` is a constant such as NO_LEADER. With `maybe_applied`, a write may have taken effect."""

    def __init__(self, message: str, reason: str = "", maybe_applied: bool = False) -> None:
        super().__init__(message)
        self.reason = reason
        self.maybe_applied = maybe_applied


class LockTimeout(SynodError, TimeoutError):
    """The lock or leadership was not granted in time."""


class LocateTimeout(SynodError, TimeoutError):
    """A key was not located in time. The reason is NO_OWNER, NO_QUORUM, NOT_LOCAL, or that of a limit."""


class LockLost(SynodError):
    """The lock or leadership is no longer held. Stop the work that depends on it."""


class Unavailable(SynodError, ConnectionError):
    """The sidecar does not answer, or its cluster has no quorum. A later call may succeed."""


class AccessDenied(SynodError, PermissionError):
    """The token is wrong, or the access rules do not allow the call."""


class InvalidArgument(SynodError, ValueError):
    """A name or another argument is not allowed."""


class RevisionCompacted(SynodError):
    """The cluster no longer has the history of this revision. Read the current values, and continue from there."""


_KINDS: dict[str, type[SynodError]] = {
    "LOCK_WAIT_TIMEOUT": LockTimeout,
    "JOB_NOT_DUE": LockTimeout,
    "FENCING_TOKEN_STALE": LockLost,
    "REVISION_COMPACTED": RevisionCompacted,
    "UNAVAILABLE": Unavailable,
    "DEADLINE_EXCEEDED": Unavailable,
    "UNAUTHENTICATED": AccessDenied,
    "PERMISSION_DENIED": AccessDenied,
    "INVALID_ARGUMENT": InvalidArgument,
}
# For these reasons, the advice of the sidecar is about headers, request ids and paths, which users do not see.
_MESSAGES = {
    "UNAUTHENTICATED": "The token is missing or wrong. Set SYNOD_TOKEN_FILE or token_file to the sidecar's token file.",
    "NO_LEADER": "The cluster has no leader. Try again later, and check with `synodctl members` that most voters run.",
    "NO_SUCH_PATH": "The sidecar is too old for this call. Upgrade it to the version of this client.",
}
BUSY = ("CONNECTION_LIMIT", "OVERLOADED", "TOO_MANY_OUTSTANDING")
_SESSION_ENDED = ("SESSION_EXPIRED", "SESSION_CLOSED", "SESSION_NOT_FOUND", "SESSION_NOT_ATTACHED")


def is_temporary(error: SynodError) -> bool:
    return isinstance(error, Unavailable) or error.reason in BUSY + _SESSION_ENDED


def from_sidecar(error: dict[str, Any]) -> SynodError:
    reason = error["reason"]
    message = _MESSAGES.get(reason, error["message"])
    kind = _KINDS.get(reason) or _KINDS.get(error["code"], SynodError)
    return kind(message, reason, error.get("metadata", {}).get("maybe_applied") == "true")


def closed() -> SynodError:
    return SynodError("The client is closed. Create a new one.", "CLIENT_CLOSED")


def forked() -> SynodError:
    return SynodError("A forked child holds nothing. Acquire locks, campaign and register in the child.", "FORKED")


def timed_out(name: str, wait: float | None) -> LockTimeout:
    return LockTimeout(f"{name!r} was not granted within {wait} s. Try again, or wait longer.", "LOCK_WAIT_TIMEOUT")


class ProcessBound:
    """Explains why an object cannot be sent to another process."""

    def __reduce__(self) -> NoReturn:
        raise TypeError(
            f"A {type(self).__name__} belongs to one process, so it cannot be pickled or copied. "
            "Create a Client in the other process, or pass hold.fence or hold.token to it."
        )
