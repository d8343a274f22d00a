"""One connection of the stream Hold, which is one session of the cluster. Sending never blocks."""

import json
import selectors
import socket
from collections import defaultdict
from contextlib import suppress
from ipaddress import ip_address
from pathlib import Path

from ._claim import Claim
from ._guarantee import Guarantee
from ._sidecar import Message, Sidecar, encode
from ._waiting import now

_CONNECT_SECONDS_MAX = 10
_FLUSH_SECONDS = 0.01
_CLAIMS_MAX = 4096
# The last places are only for kinds of claims that have no crowd.
_RESERVED_CLAIMS, _CROWD_MIN = 512, 32


class Stream:
    def __init__(self, sidecar: Sidecar, ttl: float) -> None:
        self._sidecar, self._ttl = sidecar, ttl
        self.guarantee = Guarantee(ttl)
        self.claims: dict[int, Claim] = {}
        self._crowds: defaultdict[object, set[Claim]] = defaultdict(set)  # claims that wait, and keys
        self.opened = False
        self.number = 0
        self.key, self.secret = 0, ""  # never log them
        self._namespace = ""
        self._witness: socket.socket | None = None
        self._resumed: Stream | None = None  # the latest stream that has continued its session
        self.unanswered_pings = 0
        self.unsent = bytearray()
        self._unread = b""
        deadline = now() + min(sidecar.timeout, _CONNECT_SECONDS_MAX)
        with sidecar.request("/v1/hold", deadline, upgrade="synod-hold") as (connection, _):
            self._waker, self._woken = socket.socketpair()
            self._socket = connection.dup()
            self._selector = selectors.DefaultSelector()
        for each in (self._socket, self._woken, self._waker):
            each.setblocking(False)
        for each in (self._socket, self._woken):
            self._selector.register(each, selectors.EVENT_READ)

    def __del__(self) -> None:
        # Not in close(), where another thread may be in wake(), and would write to a reused file descriptor.
        if hasattr(self, "_waker"):
            self._waker.close()
            self._woken.close()

    def open(self, request: Message) -> None:
        self._namespace, self._witness = request["namespace"], _bind_witness(self._socket)
        self.send({"open": request | self._own_socket(self._witness)})

    def resume(self) -> Stream:
        """Returns a further stream, which continues the session of this one."""
        resumed = self._resumed = Stream(self._sidecar, self._ttl)
        request = {"namespace": self._namespace, "resume": {"sessionId": str(self.key), "secret": self.secret}}
        resumed.send({"open": request | resumed._own_socket(self._witness)})
        return resumed

    def _own_socket(self, witness: socket.socket | None) -> Message:
        """Lets the sidecar see that no proxy lies between. It then frees the holds of a dead process early.

        Without a witness, it names no socket, because a broken connection would count as the end of the process.
        """
        host_name = ""
        with suppress(OSError):
            host_name = Path("/proc/sys/kernel/hostname").read_text().strip()
        with suppress(OSError):
            ip, port = self._socket.getsockname()[:2]
            if witness and (bound := witness.getsockname())[0] == ip:
                address = {"ip": encode(ip_address(ip).packed), "port": port, "witnessPort": bound[1]}
                return {"socket": {"hostName": host_name, **address}}
        return {}

    def has_room_for(self, claim: Claim) -> bool:
        is_crowd = len(self._crowd_of(claim)) >= _CROWD_MIN
        return len(self.claims) < _CLAIMS_MAX - (_RESERVED_CLAIMS if is_crowd else 0)

    def add(self, claim: Claim) -> None:
        self.claims[claim.id] = claim
        self._crowd_of(claim).add(claim)

    def grant(self, claim: Claim) -> None:
        claim.guarantee = self.guarantee
        if claim.kind != "key":
            self._crowd_of(claim).discard(claim)

    def remove(self, id: int) -> None:
        claim = self.claims.pop(id)
        self._crowd_of(claim).discard(claim)

    def _crowd_of(self, claim: Claim) -> set[Claim]:
        return self._crowds[claim.kind, claim.wait == 0]

    def ping(self, kept_tokens: list[int] | None = None) -> None:
        self.unanswered_pings += 1
        self.send({"ping": {"sequence": self.guarantee.ping(), **({"keptTokens": kept_tokens} if kept_tokens else {})}})

    def send(self, message: Message) -> None:
        line = json.dumps(message).encode() + b"\n"
        self.unsent += line if self.unsent else line[_write(self._socket, line) :]

    def flush(self) -> None:
        if self.unsent:
            del self.unsent[: _write(self._socket, self.unsent)]

    def wake(self) -> None:
        _write(self._waker, b"!")

    def wait(self, seconds: float) -> list[object]:
        """Returns the argument for receive(), as soon as there is a message or wake() was called."""
        seconds = min(seconds, _FLUSH_SECONDS) if self.unsent else seconds
        return [key.fileobj for key, _ in self._selector.select(max(seconds, 0.001))]

    def receive(self, ready: list[object]) -> list[Message]:
        try:
            if self._woken in ready:
                self._woken.recv(65536)
            if self._socket not in ready:
                return []
            if not (data := self._socket.recv(65536)):
                raise ConnectionError("the connection was closed")
            self.unanswered_pings = 0
            *lines, self._unread = (self._unread + data).split(b"\n")
            return [json.loads(line) for line in lines]
        except BlockingIOError:
            return []
        except (OSError, ValueError) as cause:
            raise self._sidecar.unavailable(cause) from cause

    def disconnect(self) -> None:
        """The witness stays open, so the session keeps its holds."""
        for each in (self._selector, self._socket):
            with suppress(OSError):
                each.close()

    def close(self) -> None:
        """The sidecar frees all holds soon after the last process has done this."""
        self.disconnect()
        if self._resumed:
            self._resumed.disconnect()
        if self._witness:
            with suppress(OSError):
                self._witness.close()


def _bind_witness(connection: socket.socket) -> socket.socket | None:
    """Returns a socket that carries no data. While it is open, the sidecar knows that this process lives."""
    with suppress(OSError):
        ip = connection.getsockname()[0]
        if ip_address(ip).is_loopback:
            witness = socket.socket(connection.family, socket.SOCK_DGRAM)
            try:
                witness.bind((ip, 0))
                return witness
            except OSError:
                witness.close()
    return None


def _write(target: socket.socket, data: bytes | bytearray) -> int:
    try:
        return target.send(data)
    except OSError as cause:
        if cause.errno is None:
            raise  # from a signal handler
        return 0  # the buffer is full, or the reader finds the connection broken
