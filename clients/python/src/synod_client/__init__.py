"""Locks, elections, jobs, groups and small values from a Synod sidecar. Start with `Client`."""

from ._arguments import escape
from ._candidate import Candidate
from ._client import Client
from ._errors import AccessDenied, InvalidArgument, LockLost, LockTimeout, SynodError, Unavailable
from ._group import Group, GroupView, Replica
from ._hold import Fence, Hold, current_hold
from ._job import Run
from ._membership import Shard
from ._watch import Leader, Value

__all__ = [
    "AccessDenied",
    "Candidate",
    "Client",
    "Fence",
    "Group",
    "GroupView",
    "Hold",
    "InvalidArgument",
    "Leader",
    "LockLost",
    "LockTimeout",
    "Replica",
    "Run",
    "Shard",
    "SynodError",
    "Unavailable",
    "Value",
    "current_hold",
    "escape",
]
