"""Fixtures that run a real sidecar. pytest finds them as soon as this package is installed."""

import json
import os
import subprocess
import uuid
from collections.abc import Iterator

import pytest

from ._client import Client


@pytest.fixture(scope="session")
def synod_sidecar() -> Iterator[dict[str, str]]:
    """Runs one member for all tests. Returns its addresses `endpoint` (gRPC) and `httpEndpoint`."""
    command = [os.environ.get("SYNODCTL") or "synodctl", "dev", "--for-test"]
    try:
        process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE)
    except OSError as cause:
        pytest.fail(f"{cause}. Put synodctl on the PATH, or set SYNODCTL to its file.", pytrace=False)
    with process:  # closes the standard input at the end, which stops the member
        line = process.stdout.readline() if process.stdout else b""
        if not line:
            pytest.fail(f"`{' '.join(command)}` exited with status {process.wait()}. See its output.", pytrace=False)
        yield json.loads(line)


@pytest.fixture
def synod(synod_sidecar: dict[str, str], monkeypatch: pytest.MonkeyPatch) -> Iterator[Client]:
    """A client in a new namespace. During the test, every new `Client()` and child process uses it too."""
    monkeypatch.setenv("SYNOD_ENDPOINT", synod_sidecar["endpoint"])
    monkeypatch.setenv("SYNOD_HTTP_ENDPOINT", synod_sidecar["httpEndpoint"])
    monkeypatch.setenv("SYNOD_NAMESPACE", f"test-{uuid.uuid4().hex[:12]}")
    monkeypatch.delenv("SYNOD_TOKEN_FILE", raising=False)
    client = Client()
    yield client
    client.close(force=True)
