"""What ties a write to holds: its fences, and the blocks that must know whether it may have happened."""

from collections.abc import Iterable
from typing import Any

from ._arguments import ABSENT, checked_list, checked_name, checked_number, require
from ._candidate import Candidate
from ._claim import entered
from ._errors import InvalidArgument, LockLost, SynodError
from ._hold import Fence, Hold, LockSet
from ._sidecar import Message, to_fence

WhileHeld = Hold | Fence | Candidate | Iterable[Hold | Fence | Candidate]
_ADVICE = "a hold, a candidate, a Fence, or a list of them"


class Fences:
    """The argument `while_held`. A candidate stands for the leadership that it has now."""

    def __init__(self, while_held: object = ABSENT) -> None:
        if while_held is ABSENT or while_held is None or while_held is False:  # as from `is_leader and hold`
            given: list[object] = []
        elif isinstance(while_held, Hold | Candidate) or _is_fence(while_held):
            given = [while_held]
        else:
            given = checked_list("while_held", while_held, _ADVICE)
        if not given and while_held is not ABSENT:
            text = "while_held is empty, so the write would have no fence. Pass the candidate itself instead of candidate.hold, or a hold, or leave the option out."  # noqa: E501
            raise InvalidArgument(text, "ARGUMENT_INVALID")
        self._given, self.each = given, [_resolved(each) for each in given]

    def message(self, namespace: str) -> Message:
        """The fences for a client of this namespace. Raises LockLost if one of the holds is known to be lost."""
        fences: list[Fence] = []
        for given, each in zip(self._given, self.each, strict=True):
            if isinstance(each, Hold):
                # A candidate as a fence is no check after which work may run outside a block.
                if not (isinstance(given, Candidate) and each._claim.check()):
                    each.ensure_held()
                own = each.fences if isinstance(each, LockSet) else [each.fence]
                fences += [fence._replace(name=each._scoped(fence.name, namespace)) for fence in own]
            else:
                fences.append(each)
        return {"fences": [to_fence(*each) for each in fences]} if fences else {}


class Write:
    """Surrounds a call that writes. Its blocks are those that the caller runs in, and those of its fences."""

    def __init__(self, fences: Fences) -> None:
        fenced = (block for each in fences.each if isinstance(each, Hold) for block in each._claim.blocks())
        self._blocks = {*entered.get(), *fenced}
        self.sent = False  # a request may be on its way, and was not refused

    def __enter__(self) -> Write:
        for claim in self._blocks:
            claim.writes.add(self)
        return self

    def __exit__(self, kind: object, error: BaseException | None, traceback: object) -> None:
        for claim in self._blocks:
            if self.sent and (not isinstance(error, SynodError) or error.maybe_applied):
                claim.has_written = True
            claim.writes.discard(self)


def _is_fence(given: object) -> bool:
    """JSON turns a Fence into a list."""
    return isinstance(given, Fence) or (
        isinstance(given, list | tuple) and len(given) == len(Fence._fields) and isinstance(given[0], str)
    )


def _resolved(given: Any) -> Hold | Fence:
    if isinstance(given, Hold):
        return given
    if isinstance(given, Candidate):
        given._campaign.warn_if_inherited()
        hold = given._campaign.hold
        if hold._claim.check():
            return hold
        raise LockLost(f"This candidate does not lead {hold._claim.name!r}, so nothing was written.", "NOT_LEADER")
    require(_is_fence(given), f"while_held contains {given!r:.80}; use {_ADVICE}")
    name, token, kind = given
    known = isinstance(kind, str) and kind.lower() in ("lock", "election")
    require(known, f"the kind of the fence is {kind!r:.80}; allowed: lock and election")
    return Fence(checked_name(name), checked_number("the token of the fence", token), kind)
