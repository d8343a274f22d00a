"""Requests to the HTTP port of the sidecar. Each has its own connection, so threads and processes share none."""

import json
import time
from base64 import b64encode
from collections.abc import Iterator
from contextlib import contextmanager
from http.client import HTTPConnection, HTTPException, HTTPResponse
from pathlib import Path
from socket import socket
from typing import Any

from ._errors import AccessDenied, InvalidArgument, SynodError, Unavailable, from_sidecar

Message = dict[str, Any]
RETRY_SECONDS = 0.1
# The errors of a connection, and of an answer that is cut off or is not from a sidecar.
BROKEN = (OSError, HTTPException, ValueError)


def encode(value: bytes | str) -> str:
    return b64encode(value.encode() if isinstance(value, str) else value).decode()


class Sidecar:
    def __init__(self, endpoint: str, token_file: str | None, timeout: float) -> None:
        host, _, port = endpoint.rpartition(":")
        if not host or "/" in host or not port.isdecimal() or not 0 < int(port) < 65536:
            raise InvalidArgument(
                f"The endpoint is {endpoint!r}. Use host:port, such as 127.0.0.1:7404.", "ARGUMENT_INVALID"
            )
        self.endpoint = endpoint
        self.token_file = token_file
        self.timeout = timeout

    def token(self) -> str:
        """Reads the file each time, because the token may be replaced."""
        try:
            return Path(self.token_file).read_text("utf-8-sig").strip() if self.token_file else ""
        except (OSError, UnicodeError) as cause:
            raise AccessDenied(
                f"The token cannot be read ({cause}). Correct SYNOD_TOKEN_FILE or token_file.", "UNAUTHENTICATED"
            ) from cause

    def unavailable(self, cause: object, maybe_applied: bool = False) -> Unavailable:
        return Unavailable(
            f"The sidecar at {self.endpoint} does not answer ({cause}). "
            "Start one with `synodctl dev`, or set SYNOD_HTTP_ENDPOINT to the HTTP port of yours.",
            "SIDECAR_UNAVAILABLE",
            maybe_applied,
        )

    @contextmanager
    def request(
        self, path: str, body: Message | None = None, *, upgrade: str = "", writes: bool = False, patient: bool = False
    ) -> Iterator[tuple[socket, HTTPResponse]]:
        """Yields a successful response. A patient request waits for a sidecar that does not listen yet."""
        connection = HTTPConnection(self.endpoint, timeout=self.timeout)
        deadline = time.monotonic() + (self.timeout if patient else 0)
        sent = False
        try:
            while connection.sock is None:
                try:
                    connection.connect()
                except ConnectionError:
                    if time.monotonic() >= deadline:
                        raise
                    time.sleep(RETRY_SECONDS)
            headers = {"Connection": "Upgrade", "Upgrade": upgrade} if upgrade else {}
            if token := self.token():
                headers["Authorization"] = f"Bearer {token}"
            sent, connected = True, connection.sock  # the connection may give its socket to the response
            connection.request("POST" if body else "GET", path, json.dumps(body).encode() if body else None, headers)
            with connection.getresponse() as response:
                if response.status != (101 if upgrade else 200):
                    raise from_sidecar(json.load(response)["error"])
                yield connected, response
        except SynodError:
            raise
        except BROKEN as cause:
            raise self.unavailable(cause, writes and sent) from cause
        finally:
            connection.close()

    def call(self, method: str, body: Message, writes: bool = False) -> Message:
        with self.request(f"/v1/{method}", body, writes=writes, patient=True) as (_, response):
            answer: Message = json.load(response)
            return answer
