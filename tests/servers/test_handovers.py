"""Clients use the route of the first of two pods, which take turns as the leader."""

import glob
import shutil
import statistics
import subprocess
import tempfile

import pytest
import requests
from traffic import PROGRAMS, Client, now, until

HANDOVERS = 10
PODS = ["127.0.0.11", "127.0.0.12"]
ROUTE = f"{PODS[0]}:7407"
PORT = 8080


def start_agents(machine, *flags):
    for pod in PODS:
        files = machine.folder / pod
        files.mkdir()
        (files / "candidate").write_text("true")
        (files / "handover").write_text("")
        own = [f"--pod-uid={pod}", f"--pod-address={pod}", f"--pod-files={files}"]
        machine.start_agent(pod, "--election=web", f"--leader-port={PORT}", "--leader-route=true", *own, *flags)
    await_leader()


def start_pods(machine, *servers):
    for number, (pod, server) in enumerate(zip(PODS, servers, strict=True), 1):
        machine.serve(pod, PORT, *PROGRAMS[server], "serve", f"{pod}:{PORT}", str(number))
    start_agents(machine)


def states():
    with requests.Session() as http:
        http.trust_env = False
        return [http.get(f"http://{pod}:7403/v1/leading", timeout=60).json()["state"] for pod in PODS]


def await_leader():
    until("a leader and a standby", lambda: sorted(states()) == ["leading", "standby"])
    return states().index("leading")


def hand_over(machine):
    """Returns the answer of the previous leader."""
    old = await_leader()
    (machine.folder / PODS[old] / "handover").write_text(str(now()))
    until("the handover", lambda: states()[1 - old] == "leading")
    await_leader()
    return f"pod {old + 1}"


def measure(machine, *names):
    """Returns the failed requests. No old leader may get a request that was sent after the next one had answered."""
    clients = [Client(name, ROUTE, machine.folder) for name in names]
    machine.processes += [client.process for client in clients]
    for client in clients:
        client.await_answer(now())
    waits, ended = [], now()
    for _ in range(HANDOVERS):
        previous = ended
        old = hand_over(machine)
        ended = now()
        for client in clients:
            client.await_answer(ended)
        seen = [it for client in clients for it in client.requests() if it.sent > previous]
        first = min(it.received for it in seen if it.answer.startswith("pod ") and it.answer != old)
        assert not [it for it in seen if it.answer == old and it.sent > first]
        waits.append(max(it.received - it.sent for it in seen))
    for client in clients:
        client.stop()
    print("", *clients, sep="\n")
    print(f"the longest wait in a handover: median {statistics.median(waits):.0f} ms, at most {max(waits)} ms")
    return [failure for client in clients for failure in client.failures()]


def test_pools_with_plain_http_lose_no_request(machine):
    start_pods(machine, "go", "node")

    assert not measure(machine, "node-http", "node-fetch", "go-http", "java-http", "python-http")


def test_grpc_loses_no_call(machine):
    start_pods(machine, "go", "python")

    assert not measure(machine, "node-grpc", "go-grpc", "java-grpc", "python-grpc")


def test_a_stream_holds_up_no_new_connections(machine):
    start_pods(machine, "go", "go")
    machine.start(*PROGRAMS["go"], "events", ROUTE)

    assert not measure(machine, "go-flood")


def test_a_post_that_is_answered_with_events_gets_all_of_them(machine):
    start_pods(machine, "go", "go")

    assert not measure(machine, "go-streamed")


def test_java_loses_no_request_after_its_upgrade_to_http2(machine):
    for number, pod in enumerate(PODS, 1):
        machine.serve(pod, PORT + 1, *PROGRAMS["go"], "serve", f"{pod}:{PORT + 1}", str(number))
        sides = [f"-f{pod},{PORT};no-tls", f"-b{pod},{PORT + 1}"]
        machine.serve(pod, PORT, "nghttpx", "--conf=/dev/null", "--single-process", *sides)
    start_agents(machine)

    assert not measure(machine, "java-h2c")


def test_slow_requests_with_tls_get_their_answers(machine):
    create = "openssl req -x509 -newkey rsa:2048 -nodes -keyout key.pem -out cert.pem -subj /CN=web"
    assert machine.start(*create.split()).wait() == 0
    start_pods(machine, "node", "node")

    assert not measure(machine, "python-curl")


def test_pgbench_with_a_connection_for_each_transaction_loses_none(machine):
    programs = sorted(glob.glob("/usr/lib/postgresql/*/bin/"))[-1]
    with tempfile.TemporaryDirectory() as data:
        shutil.chown(data, "postgres")
        user = {"user": "postgres", "cwd": data}
        assert machine.start(programs + "initdb", "-N", "-A", "trust", data, **user).wait() == 0
        machine.start(programs + "postgres", "-D", data, "-h", ",".join(PODS), f"-p{PORT}", "-k", data, "-F", **user)
        start_agents(machine)
        bench = [programs + "pgbench", "-h", PODS[0], "-p7407", "-Upostgres", "postgres"]
        assert machine.start(*bench, "-i").wait() == 0
        clients = machine.start(*bench, "-n", "-C", "-c4", "-j4", "-T1200", stderr=subprocess.PIPE)

        for _ in range(HANDOVERS):
            hand_over(machine)

        assert clients.poll() is None
        clients.terminate()
        errors = clients.stderr.read()
        machine.stop()
        assert b"error" not in errors


@pytest.mark.parametrize("drain", ["3s", "200ms"])
def test_a_busy_connection_to_redis_makes_others_wait_but_not_fail(machine, drain):
    for number, pod in enumerate(PODS, 1):
        options = ["--bind", pod, "--port", str(PORT), "--save", "", "--protected-mode", "no"]
        machine.serve(pod, PORT, "redis-server", *options)
        assert machine.start("redis-cli", "-h", pod, "-p", str(PORT), "set", "name", f"pod {number}").wait() == 0
    start_agents(machine, f"--leader-drain={drain}")
    machine.start("timeout", "20m", "sh", "-c", f"while :; do redis-cli -h {PODS[0]} -p 7407 -r -1 -i 0.05 ping; done")

    assert not measure(machine, "python-redis")
