"""The hold of a key, whose request is also a write."""

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Self

from ._errors import InvalidArgument
from ._fences import Fences, Write
from ._hold import Hold


class BoundKey(Hold):
    """A key that exists until it is released or its session ends. `lost` is also set if another write changes it."""

    @property
    def token(self) -> int:
        """Raises, because a key keeps nobody out."""
        raise InvalidArgument("A bound key has no fencing token. Compare its revision instead.", "ARGUMENT_INVALID")

    @property
    def revision(self) -> int:
        """The revision at which the key was stored."""
        return self._granted().token

    def _acquire(self, attempt: object) -> Self:
        with self._as_write():
            return super()._acquire(attempt)

    async def _acquire_async(self, attempt: object) -> Self:
        with self._as_write():
            return await super()._acquire_async(attempt)

    @contextmanager
    def _as_write(self) -> Iterator[None]:
        with Write(Fences()) as write:
            try:
                yield
            finally:
                write.sent = self._claim.asked
