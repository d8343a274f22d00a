"""Counts the requests for each key in the memory of its owner (README.md)."""

import os
import re
import signal
import threading
import time
from collections import Counter
from contextlib import closing
from http.client import HTTPConnection, HTTPException
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from synod_client import Client, Owner, Shard, SynodError

Answer = tuple[int, str]
MISDIRECTED = 421, "The key is not served here.\n"  # the request had no effect, so it may be repeated

address = os.environ.get("ADDRESS", "127.0.0.1:8000")
group = Client().group("counters", shards=16, value=address)
counters: dict[Shard, Counter[str]] = {}  # for each shard that runs here: its keys with their counts
mutex = threading.Lock()


def keep(shard: Shard) -> None:
    """A request can be earlier than this thread, so the first request creates the state."""
    shard.lost.wait()
    with mutex:
        counters.pop(shard, None)


def count(shard: Shard, key: str) -> Answer:
    with mutex:
        if shard.lost.is_set():  # since it was located
            return MISDIRECTED
        counts = counters.setdefault(shard, Counter())
        counts[key] += 1
        return 200, f"{counts[key]} at {address} with the token {shard.token}\n"


def forward(owner: Owner, key: str, deadline: float) -> Answer:
    try:
        with closing(HTTPConnection(owner.replica.value.decode(), timeout=5)) as link:
            link.request("POST", key, headers={"X-Local-Only": "true"})
            response = link.getresponse()
            return response.status, response.read().decode()
    except ConnectionRefusedError:  # nothing was sent, and the shards of a dead owner move within its TTL
        owner.moved.wait(deadline - time.monotonic())
        return MISDIRECTED
    except OSError, HTTPException:
        return 504, "The owner did not answer, so the outcome is unknown.\n"


def route(key: str) -> Answer:
    deadline = time.monotonic() + 15
    while (left := deadline - time.monotonic()) > 0:
        found = group.locate(key, wait=left)
        status, text = count(found, key) if isinstance(found, Shard) else forward(found, key, deadline)
        if status != 421:
            return status, text
    return 503, "No server has accepted the key.\n"


def serve_forwarded(key: str) -> Answer:
    try:
        found = group.locate(key, wait=0.2, local_only=True)
    except SynodError:
        return MISDIRECTED
    return count(found, key) if isinstance(found, Shard) else MISDIRECTED


class Handler(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        status, text = 404, "Use POST /KEY.\n"
        try:
            if re.fullmatch(r"/[\w-]+", self.path, re.ASCII):
                status, text = serve_forwarded(self.path) if "X-Local-Only" in self.headers else route(self.path)
        except SynodError as error:
            status, text = 503, f"{error}\n"
        self.send_response(status)
        self.send_header("Connection", "close")  # a reused connection can break, which leaves the outcome unknown
        self.send_header("Content-Length", str(len(text.encode())))
        self.end_headers()
        self.wfile.write(text.encode())


host, _, port = address.rpartition(":")
ThreadingHTTPServer.request_queue_size = 128
threading.Thread(target=ThreadingHTTPServer((host, int(port)), Handler).serve_forever, daemon=True).start()
signal.signal(signal.SIGTERM, signal.default_int_handler)
try:
    group.run(keep)  # until Ctrl-C or SIGTERM, which hands the shards over
except KeyboardInterrupt:
    time.sleep(1)  # requests that are already on their way still get an answer
