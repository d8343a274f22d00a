"""The days of tests/age/run. Its arguments: a distribution, the folder of the built operator, and maybe --full."""

import socket
import struct
import sys
import threading
import time
import traceback
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import processes
from processes import CLUSTERS, CORE, DAY_SECONDS, kubernetes, request, until

# Certificates are renewed in their last 30 days, so a longer step could pass over all of them.
STEP_DAYS = 25
# What a process may use at the end beyond its use after the first third, in which it has done everything once.
# Agents that move change the sockets of a member, and on a slow machine, more runs of jobs fill its log.
GROWTH_MAX = {"threads": 2, "files and sockets": 8, "KiB of live heap": 4096, "KiB of private memory": 16384}

started_jobs = set()


class Application(BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.send_header("Content-Length", "0")
        self.end_headers()

    def do_POST(self):
        started_jobs.add(self.path[1:])
        self.do_GET()

    def log_message(self, *_):
        pass


def values_work(agent, day):
    agent.call(f"values/{agent.name}", "PUT", day)
    assert agent.call(f"values/{agent.name}", "GET")["value"] == str(day)


def locks_work(agent):
    session = {"sessionId": agent.call("SessionService/CreateSession", body={})["sessionId"]}
    agent.call("LockService/AcquireLock", body=session | {"name": "a", "ownerId": agent.name, "noWait": {}})
    holders = agent.call("locks/a", "GET")["lock"]["holders"]
    agent.call("SessionService/CloseSession", body=session)
    assert [it["claimant"]["ownerId"] for it in holders] == [agent.name], f"the lock has the holders {holders}"


def tunnel_works(agent):
    """Opens and closes a session of ZooKeeper."""
    with socket.create_connection((agent.host, 7405), timeout=30) as client, client.makefile("rb") as answers:
        client.sendall(struct.pack(">iiqiqi17x", 45, 0, 0, 10_000, 0, 16))
        assert any(answers.read(41)[12:20]), f"a client of ZooKeeper gets no session from {agent.name}"
        client.sendall(struct.pack(">iii", 8, 1, -11))
        answers.read(20)


def job_has_started(agent):
    assert agent.name in started_jobs, f"the job of {agent.name} does not start"


def has_connections(process, port, most):
    count = process.connections(port)
    assert count <= most, f"{process.name} has {count} connections to port {port}; allowed: {most}"


def has_not_grown(process, before):
    now = process.usage()
    report = f"{process.name}: " + ", ".join(f"{before[it]} and then {now[it]} {it}" for it in now)
    assert all(now[it] <= before[it] + GROWTH_MAX[it] for it in now), report
    print(report)


class Days:
    def __init__(self, distribution, operator, voters):
        self.day = 0
        processes.set_day(0)
        application = ThreadingHTTPServer(("", processes.APPLICATION_PORT), Application)
        threading.Thread(target=application.serve_forever, daemon=True).start()
        self.operator = processes.start_operator(operator, voters)
        self.members = processes.start_members(distribution, voters)
        self.agents = [processes.Agent(distribution, number) for number in range(2)]
        self.sidecars = self.members + self.agents

    def visit(self, day, stage="STEADY"):
        began, self.day = time.monotonic(), day
        processes.set_day(day)
        until(self.certificates_are_current, stage)
        started_jobs.clear()
        for agent in self.agents:
            until(values_work, agent, day)
            until(locks_work, agent)
            until(tunnel_works, agent)
            until(request, agent.route, "/")
            until(job_has_started, agent)
            until(has_connections, agent, 7401, 2)  # for calls, and for tunnels
        until(self.cluster_is_ready)
        for member in self.members:
            until(has_connections, member, 7401, 2 * (len(self.members) - 1))  # two lanes to each peer
        until(has_connections, self.operator, 7402, len(self.members))
        print(f"ok      day {day}, authority {stage} ({time.monotonic() - began:.0f} s)")

    def certificates_are_current(self, stage):
        authority = kubernetes(f"{CORE}/secrets/orders-ca")
        reached = authority["metadata"]["annotations"].get("synod.dev/rotation-stage", "STEADY")
        assert reached == stage, f"the authority is in the stage {reached}, and not {stage}"
        for sidecar in self.sidecars:
            sidecar.mount()
        # In this stage, all certificates are new.
        needed = time.time() + (self.day + (89.5 if stage == "ISSUED" else STEP_DAYS + 1)) * DAY_SECONDS
        for sidecar in self.sidecars:
            trusted = (sidecar.files / "ca.crt").read_text().count("BEGIN")
            assert trusted == (1 if stage == "STEADY" else 2), f"{sidecar.name} trusts {trusted} authorities"
            assert sidecar.has_read_files(), f"{sidecar.name} does not read its new certificates"
            end = sidecar.metric("synod_certificate_end_timestamp_seconds")
            assert end > needed, f"the certificate of {sidecar.name} is not renewed"

    def cluster_is_ready(self):
        conditions = kubernetes(f"{CLUSTERS}/orders").get("status", {}).get("conditions", [])
        assert any(it["type"] == "Ready" and it["status"] == "True" for it in conditions), conditions

    def replace_authority(self):
        annotations = {"synod.dev/renew-certificates": f"day-{self.day}"}
        kubernetes(f"{CLUSTERS}/orders", "PATCH", {"metadata": {"annotations": annotations}})
        self.visit(self.day, "TRUSTING")
        self.visit(self.day + 1, "ISSUED")
        self.visit(self.day + 1)

    def go_to(self, last):
        while self.day < last:
            self.visit(min(self.day + STEP_DAYS, last))


def main(distribution, operator, full=False):
    days = Days(Path(distribution), operator, voters=3 if full else 1)
    days.visit(0)
    days.replace_authority()
    if not full:
        days.visit(70)  # the certificates of day 1 are renewed
        days.visit(100)  # they have expired
        return
    days.go_to(130)
    before = {process: process.usage() for process in [days.operator, *days.sidecars]}
    days.go_to(250)
    days.replace_authority()
    days.go_to(400)
    for process, usage in before.items():
        until(has_not_grown, process, usage)


if __name__ == "__main__":
    try:
        main(*sys.argv[1:])
    except Exception as error:
        traceback.print_exc()
        print(f"FAILED {error}; the logs are in {Path.cwd()}\n0 passed, 1 failed")
        sys.exit(1)
    print("1 passed, 0 failed")
