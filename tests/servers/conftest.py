"""A local cluster, and the processes of one test."""

import socket
import subprocess

import pytest
from traffic import HERE, SYNOD, until


class Machine:
    def __init__(self, folder):
        self.folder = folder
        self.processes = []

    def start(self, *command, **options):
        with (self.folder / f"process-{len(self.processes)}.log").open("w") as log:
            options = {"cwd": self.folder, "stdin": subprocess.DEVNULL, "stdout": log, "stderr": log} | options
            self.processes.append(subprocess.Popen(command, **options))
        return self.processes[-1]

    def serve(self, host, port, *command, **options):
        server = self.start(*command, **options)

        def listens():
            assert server.poll() is None, f"{command} has ended; see {self.folder}"
            with socket.socket() as probe:
                return probe.connect_ex((host, port)) == 0

        until(f"a server at {host}:{port}", listens)

    def start_agent(self, host, *flags, **options):
        names = ["native", "peers", "admin", "probes", "http", "gate", "finish", "route", "link"]
        ports = [f"--listen-{name}={host}:{7400 + i}" for i, name in enumerate(names)]
        usual = ["--form=agent", "--members=127.0.0.1:7401", "--insecure-peers", f"--member-name={host}"]
        self.serve(host, 7403, SYNOD / "bin/synod", *usual, *ports, *flags, **options)

    def synodctl(self, *arguments):
        return subprocess.run([SYNOD / "bin/synodctl", *arguments], capture_output=True, text=True, timeout=180)

    def stop(self):
        for process in self.processes:
            process.terminate()
        for process in self.processes:
            process.wait()


@pytest.fixture(scope="session", autouse=True)
def cluster(tmp_path_factory):
    members = Machine(tmp_path_factory.mktemp("cluster"))
    members.start(SYNOD / "bin/synodctl", "dev", "-f", HERE / "../../deploy/examples/minimal.yaml")
    until("the cluster", lambda: members.synodctl("kv", "put", "ready", "yes").returncode == 0)
    yield
    members.stop()


@pytest.fixture
def machine(tmp_path):
    machine = Machine(tmp_path)
    yield machine
    machine.stop()


def pytest_unconfigure(config):
    results = config.pluginmanager.get_plugin("terminalreporter").stats
    failed = len(results.get("failed", []) + results.get("error", []))
    print(f"{len(results.get('passed', []))} passed, {failed} failed")
