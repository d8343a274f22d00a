"""The watches of caches and located groups. They share connections, because their threads never stop reading."""

import copy
import itertools
import json
import selectors
import threading
from collections import deque
from collections.abc import Generator
from contextlib import suppress
from socket import SHUT_RDWR, socket

from ._errors import SynodError, forked
from ._session import Session
from ._sidecar import Message
from ._waiting import Changes, now, start_thread

# The limit of the sidecar for one connection.
_WATCHES_MAX = 256
_UNREAD_BYTES_MAX = 4 << 20


class _Watch:
    def __init__(self) -> None:
        self.lines: deque[bytes] = deque()
        self.changes = Changes()


class _Connection:
    """A thread of its own connects, and passes each line to its watch."""

    def __init__(self, session: Session, token: str) -> None:
        self._session, self.token = session, token
        self.watches: dict[bytes, _Watch] = {}
        self.accepts_watches = True
        self.error: SynodError | None = None
        self._socket: socket | None = None
        self._mutex = threading.Lock()  # for the next two, and for sending
        self._unsent = bytearray()
        self._unread_bytes = 0
        self._space = Changes()

    def send(self, line: bytes) -> None:
        with self._mutex, suppress(OSError):  # the thread finds the connection broken
            self._unsent += line
            if self._socket:
                unsent, self._unsent = self._unsent, bytearray()
                self._socket.sendall(unsent)

    def count(self, change: int) -> None:
        with self._mutex:
            self._unread_bytes += change
        if change < 0:
            self._space.notify()

    def remove(self, id: bytes) -> None:
        with self._mutex:
            self._unread_bytes -= sum(map(len, self.watches.pop(id).lines))
        self._space.notify()
        self.send(id + b"\n")

    def close(self) -> None:
        with suppress(OSError):
            if self._socket:
                self._socket.shutdown(SHUT_RDWR)

    def run(self, deadline: float) -> None:
        sidecar = self._session.sidecar
        try:
            with sidecar.request("/v1/watches", deadline, upgrade="synod-watches") as (connection, _):
                self._socket = connection
                self.send(b"")
                self._read(connection)
        except SynodError as error:
            self.error = error
        finally:
            self.accepts_watches, self.error = False, self.error or sidecar.unavailable("the stream ended")
            for watch in self.watches.copy().values():
                watch.changes.notify()

    def _read(self, connection: socket) -> None:
        unread = bytearray()
        with selectors.DefaultSelector() as selector:
            selector.register(connection, selectors.EVENT_READ)
            while self.watches or self.accepts_watches:
                self._space.wait(lambda: self._unread_bytes - _UNREAD_BYTES_MAX)
                selector.select()
                # Under gevent this thread survives a fork, and must not take the lines of the parent.
                if self._session.inherited() or not (data := connection.recv(65536)):
                    return
                *ends, rest = data.split(b"\n")
                for end in ends:
                    id, _, line = bytes(unread + end).partition(b" ")
                    unread.clear()
                    self._pass(id, line)
                unread += rest

    def _pass(self, id: bytes, line: bytes) -> None:
        with self._mutex:
            if watch := self.watches.get(id):
                watch.lines.append(line)
                self._unread_bytes += len(line)
        if watch:
            watch.changes.notify()


class SharedWatches:
    """The connections of one session. Only the threads of the client call it, so no signal handler interrupts it."""

    def __init__(self) -> None:
        self._mutex = threading.Lock()
        self._connections: list[_Connection] = []
        self._ids = itertools.count(1)

    def messages(self, session: Session, path: str, deadline: float, silence_seconds: float) -> Generator[Message]:
        """Yields the messages of one watch. The first one must come before the deadline."""
        id, watch = b"%d" % next(self._ids), _Watch()
        connection = self._enter(session, id, watch, deadline)
        try:
            connection.send(b"%s %s\n" % (id, path.encode()))
            while True:
                watch.changes.wait(lambda: 0 if watch.lines or connection.error else deadline - now())  # noqa: B023
                if session.inherited():
                    raise forked()
                if not watch.lines:
                    connection.accepts_watches = False
                    raise copy.copy(connection.error) or session.sidecar.unavailable("timed out")
                line = watch.lines.popleft()
                connection.count(-len(line))
                try:
                    message = json.loads(line)
                except ValueError as cause:
                    raise session.sidecar.unavailable(cause) from cause
                yield message
                deadline = now() + silence_seconds
        finally:
            if not session.inherited():
                self._leave(connection, id)

    def _enter(self, session: Session, id: bytes, watch: _Watch, deadline: float) -> _Connection:
        token = session.sidecar.token()
        with self._mutex:
            for connection in self._connections:
                if connection.accepts_watches and connection.token == token and len(connection.watches) < _WATCHES_MAX:
                    connection.watches[id] = watch
                    return connection
            new = _Connection(session, token)
            new.watches[id] = watch
            self._connections.append(new)
        start_thread("synod-watches", lambda: new.run(deadline))
        return new

    def _leave(self, connection: _Connection, id: bytes) -> None:
        with self._mutex:
            connection.remove(id)
            if not connection.watches:
                connection.accepts_watches = False
                self._connections.remove(connection)
                connection.close()
