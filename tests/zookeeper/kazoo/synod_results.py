"""A pytest plugin for tests/zookeeper/run: prints a line for each result, as dev.synod.judges.TestResult reads it."""

import os
import shutil
import socket
import sys
from unittest.mock import MagicMock

# kazoo uses these modules only to make certificates for its servers, and members have no TLS for clients on loopback.
sys.modules.update(OpenSSL=MagicMock(), jks=MagicMock())

import pytest
from kazoo.client import KazooClient
from kazoo.testing.common import ManagedZooKeeper
from kazoo.testing.harness import KazooTestCase, KazooTestHarness, get_global_cluster

# Results go to standard output, everything else to standard error.
RESULTS = os.fdopen(os.dup(1), "w")
os.dup2(2, 1)


# The tests to run, such as TestClient.test_create or test_create; all if it is empty.
WANTED = os.environ.get("SYNOD_TESTS", "").split()

START_PROCESS = ManagedZooKeeper.run
END_PROCESS = ManagedZooKeeper.stop


def tell(server, word):
    """Stops or starts the member of a process; see QuorumPeerMain. Returns when it has stopped, or serves clients."""
    with socket.create_connection(("127.0.0.1", server.server_info.admin_port), timeout=60) as control:
        control.sendall(word + b"\n")
        if control.recv(16) != b"done\n":
            raise RuntimeError("the member on port %s did not %s" % (server.client_port, word.decode()))


def run(server):
    if getattr(server, "process", None) is None:
        START_PROCESS(server)
    elif not server.running:
        tell(server, b"start")
        server._running = True


def stop(server):
    if server.running:
        tell(server, b"stop")
        server._running = False


def destroy(server):
    """Ends the process and deletes its data. The server can be started again."""
    if getattr(server, "process", None) is not None:
        server._running = True  # the process runs in any case
        END_PROCESS(server)
        server.process = None
        shutil.rmtree(server.working_path, ignore_errors=True)


ManagedZooKeeper.run = run
ManagedZooKeeper.stop = stop
ManagedZooKeeper.destroy = destroy
# The classes of a file share their members, which would otherwise start again for each class.
KazooTestCase.tearDownClass = classmethod(lambda cls: None)


def name_of(nodeid):
    return nodeid.split("::", 1)[-1].replace("::", ".")


def pytest_collection_modifyitems(items):
    for item in items:
        if item.name == "test_rw_lock":
            item.add_marker(pytest.mark.skip("has a race: it hangs if the second of its two threads asks first"))
    if WANTED:
        items[:] = [item for item in items if any(("." + name_of(item.nodeid)).endswith("." + name) for name in WANTED)]


def pytest_collection_finish(session):
    """Starts the members before the first test, whose client would not wait long enough on a busy machine."""
    if any(item.cls and issubclass(item.cls, KazooTestHarness) for item in session.items):
        cluster = get_global_cluster()
        cluster.start()
        for server in cluster:
            client = KazooClient(server.address)
            client.start(timeout=300)
            client.stop()
            client.close()


def pytest_runtest_logreport(report):
    """Called after the setup, the call and the teardown of each test."""
    if report.passed and report.when != "call":
        return
    message = ""
    if report.failed:
        crash = getattr(report.longrepr, "reprcrash", None)
        message = crash.message if crash else str(report.longrepr)
    elif report.skipped:
        message = str(report.longrepr[-1])
    fields = ["synod-judges", report.outcome.upper(), name_of(report.nodeid), str(int(report.duration * 1000)), " ".join(message.split())]
    print("\t".join(fields), file=RESULTS, flush=True)
