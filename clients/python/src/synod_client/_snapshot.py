"""The values of a cache at one revision."""

from bisect import bisect_right
from collections.abc import ItemsView, Iterable, Iterator, Mapping, ValuesView
from itertools import batched, chain

from ._watch import Value

# The size of a new chunk. A chunk is split when it has twice as many keys.
_CHUNK_KEYS = 128


class Snapshot(Mapping[str, Value]):
    """A sorted mapping that never changes. A change copies one chunk and the list of chunks, and shares the rest."""

    __slots__ = ("_chunks", "_size", "_starts")

    def __init__(self, sorted_items: Iterable[tuple[str, Value]] = ()) -> None:
        self._chunks = [dict(each) for each in batched(sorted_items, _CHUNK_KEYS, strict=False)] or [{}]
        self._starts = [next(iter(each)) for each in self._chunks[1:]]  # the lower bounds of the later chunks
        self._size = sum(map(len, self._chunks))

    def __getitem__(self, key: str) -> Value:
        return self._chunks[bisect_right(self._starts, key) if isinstance(key, str) else 0][key]

    def __iter__(self) -> Iterator[str]:
        return chain.from_iterable(self._chunks)

    def __len__(self) -> int:
        return self._size

    def __repr__(self) -> str:
        return repr(dict(self.items()))

    def items(self) -> ItemsView[str, Value]:
        return _Items(self)

    def values(self) -> ValuesView[Value]:
        return _Values(self)

    def _after(self, changes: Iterable[tuple[str, Value | None]]) -> Snapshot:
        after = Snapshot()
        chunks, starts = after._chunks, after._starts = self._chunks.copy(), self._starts.copy()
        after._size = self._size
        for key, value in changes:
            at = bisect_right(starts, key)
            chunk = chunks[at].copy()
            if value is None:
                chunk.pop(key, None)
            elif key in chunk:
                chunk[key] = value
            else:
                chunk = dict(sorted([*chunk.items(), (key, value)]))
            after._size += len(chunk) - len(chunks[at])
            chunks[at] = chunk
            if len(chunk) == 2 * _CHUNK_KEYS:
                chunks[at : at + 1] = map(dict, batched(chunk.items(), _CHUNK_KEYS, strict=True))
                starts.insert(at, next(iter(chunks[at + 1])))
            elif starts and not chunk:
                del chunks[at], starts[max(0, at - 1)]
        return after


# The inherited views would search for each key.


class _Items(ItemsView[str, Value]):
    _mapping: Snapshot

    def __iter__(self) -> Iterator[tuple[str, Value]]:
        return chain.from_iterable(map(dict.items, self._mapping._chunks))


class _Values(ValuesView[Value]):
    _mapping: Snapshot

    def __iter__(self) -> Iterator[Value]:
        return chain.from_iterable(map(dict.values, self._mapping._chunks))
