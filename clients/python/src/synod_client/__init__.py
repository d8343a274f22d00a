"""Locks, elections, jobs and small values from a Synod sidecar. Start with `Client`."""

from ._arguments import escape
from ._candidate import Candidate
from ._client import Client
from ._errors import AccessDenied, InvalidArgument, LockLost, LockTimeout, SynodError, Unavailable
from ._hold import Hold, current_hold
from ._job import Run
from ._watch import Leader, Value

__all__ = [
    "AccessDenied",
    "Candidate",
    "Client",
    "Hold",
    "InvalidArgument",
    "Leader",
    "LockLost",
    "LockTimeout",
    "Run",
    "SynodError",
    "Unavailable",
    "Value",
    "current_hold",
    "escape",
]
