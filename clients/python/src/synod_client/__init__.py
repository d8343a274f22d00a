"""Locks, elections and small values from a Synod sidecar. Start with `Client`."""

from ._client import Client, Leader, Value
from ._errors import AccessDenied, InvalidArgument, LockLost, LockTimeout, SynodError, Unavailable
from ._hold import Candidate, Hold

__all__ = [
    "AccessDenied",
    "Candidate",
    "Client",
    "Hold",
    "InvalidArgument",
    "Leader",
    "LockLost",
    "LockTimeout",
    "SynodError",
    "Unavailable",
    "Value",
]
