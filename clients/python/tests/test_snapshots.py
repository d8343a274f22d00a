"""The mapping of a cache."""

import random

from synod_client import Value
from synod_client._snapshot import Snapshot


def test_snapshots_follow_a_dict_and_never_change():
    numbers, model, snapshot, kept = random.Random(1), {}, Snapshot(), []
    for revision in range(30_000):
        key, grows = str(numbers.randrange(1000)), revision // 10_000 % 2 == 0 and numbers.random() < 0.75
        model.pop(key, None)
        if grows:
            model[key] = Value(b"", revision)
        snapshot = snapshot._after([(key, model.get(key))])
        if revision % 500 == 0:
            kept.append((snapshot, dict(sorted(model.items()))))
    for snapshot, model in kept:
        assert snapshot == model == dict(snapshot) == Snapshot(model.items())
        assert (list(snapshot), list(snapshot.values()), len(snapshot)) == (list(model), [*model.values()], len(model))
        assert ("missing" in snapshot, snapshot.get(None)) == (False, None)
