"""Options whose absence makes a call weaker, such as a fence. An empty one is probably a mistake."""

import inspect
import warnings
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from typing_extensions import deprecated as deprecated
else:

    def deprecated(message):
        """Marks an overload, which only type checkers use."""
        return lambda overload: overload


class _Absent:
    def __repr__(self) -> str:
        return "<absent>"


# The default of a guard. It differs from None, which a program may pass by mistake.
ABSENT: Any = _Absent()


def warn_at_caller(message: str) -> None:
    """Names the line of the application, for which Python then shows the warning once."""
    frame, level = inspect.currentframe(), 1
    while frame and frame.f_globals.get("__package__") == __package__:
        frame, level = frame.f_back, level + 1
    warnings.warn(message, FutureWarning, stacklevel=level)
