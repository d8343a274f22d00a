"""Work that continues after its signal. It keeps its locks, so people must learn about it."""

import _thread
import time
from collections import defaultdict
from contextlib import suppress
from typing import Any

from ._claim import Claim
from ._errors import SynodError, log
from ._sidecar import Message, Sidecar, to_fence
from ._waiting import now, start_thread

_REPEAT_SECONDS = 60
_LOOK_SECONDS = 0.1
_CALL_SECONDS = 5
_FENCES_MAX = 16


class SignalledWork:
    """The claims of a client whose work has its signal, and still runs. A thread watches them while there are any."""

    def __init__(self, sidecar: Sidecar, ttl: float, namespace: str) -> None:
        self._sidecar, self._ttl, self._namespace = sidecar, ttl, namespace
        self._due: dict[Claim, float] = {}  # the time of the next report
        self._warned: set[Claim] = set()
        self._mutex: Any = _thread.RLock()  # for changes of the keys of _due; the application never takes it

    def claims(self) -> list[Claim]:
        return list(self._due.copy())

    def has_freed_run(self, job: str) -> bool:
        """Whether a run still works although its lock is gone, as after `job stop --force`."""
        return any(each.is_job and each.name == job and each.dropped and each.users() for each in self.claims())

    def add(self, claim: Claim) -> None:
        # The shards of a replica that leaves may take their time to finish.
        is_finishing = claim.moving and claim.place and claim.place.released
        with self._mutex:
            is_first = not self._due
            self._due.setdefault(claim, now() + max(self._ttl, claim.finish_within if is_finishing else 0))
        if is_first:
            start_thread("synod-stuck", self._run)

    def _run(self) -> None:
        while True:
            time.sleep(_LOOK_SECONDS)
            with self._mutex:
                self._due = {claim: due for claim, due in self._due.items() if self._is_watched(claim)}
                self._warned &= self._due.keys()
                if not self._due:
                    return
                stuck = [claim for claim, due in self._due.items() if now() >= due]
                self._due.update(dict.fromkeys(stuck, now() + _REPEAT_SECONDS))
            for claim in stuck:
                if claim not in self._warned:
                    self._warned.add(claim)
                    self._warn(claim)
            with suppress(SynodError):
                self._report([claim for claim in stuck if not claim.dropped])

    def _is_watched(self, claim: Claim) -> bool:
        blocks_nothing = claim.dropped and not claim.is_job and claim in self._warned
        return claim.may_be_stuck() and not blocks_nothing and not claim.inherited()

    def _warn(self, claim: Claim) -> None:
        if claim.dropped:
            log.warning("%s is no longer held, but its work has not ended or released it.", claim.title)
            return
        log.warning(
            "%s blocks other clients, because %s since its signal. To free it by force, run: %s",
            claim.title,
            "its work has not ended or released it" if claim.users() else "the program has not closed its candidate",
            "; ".join(self._command(claim, name, token) for name, token in claim.tokens()),
        )

    def _command(self, claim: Claim, name: str, token: int) -> str:
        if claim.is_job:
            command = f"synodctl job stop {name} --force"
        elif claim.kind == "election":
            command = f"synodctl election resign {name}"
        else:
            command = f"synodctl lock break {name} --token {token} --reason stuck"
        return f"{command} --namespace {self._namespace}" if self._namespace else command

    def _report(self, claims: list[Claim]) -> None:
        by_session: defaultdict[int, list[Message]] = defaultdict(list)
        for claim in claims:
            by_session[claim.session_key] += (to_fence(name, token, claim.target[0]) for name, token in claim.tokens())
        for key, fences in by_session.items():
            for start in range(0, len(fences), _FENCES_MAX):
                request = {"namespace": self._namespace, "sessionId": str(key), "fences": fences[start:][:_FENCES_MAX]}
                self._sidecar.call_now("SessionService/ReportStuckWork", request, now() + _CALL_SECONDS)
