"""The processes of Synod on one shifted clock, and the parts of Kubernetes that an API server lacks."""

import base64
import http.client
import json
import os
import re
import subprocess
import sys
import tempfile
import time
from contextlib import closing
from pathlib import Path

TREE = Path(__file__).resolve().parents[2]
JDK = Path(os.environ["SYNOD_JDK"])
PATIENCE_SECONDS = 600
DAY_SECONDS = 86_400
CORE = "/api/v1/namespaces/default"
CLUSTERS = "/apis/synod.dev/v1alpha1/namespaces/default/coordinationclusters"
DOMAIN = "orders-peers.default.svc"
APPLICATION_PORT = 8080


def until(check, *arguments):
    """Repeats a check until it passes, and returns its result."""
    deadline = time.monotonic() + PATIENCE_SECONDS
    while True:
        try:
            return check(*arguments)
        except AssertionError, OSError, http.client.HTTPException:
            if time.monotonic() > deadline:
                raise
        time.sleep(0.2)


def output(*command):
    return subprocess.check_output(command, text=True, timeout=PATIENCE_SECONDS)


def request(address, path, method="GET", body=None):
    kind = "application/merge-patch+json" if method == "PATCH" else "application/json"
    with closing(http.client.HTTPConnection(address, timeout=30)) as connection:
        connection.request(method, path, None if body is None else json.dumps(body), {"Content-Type": kind})
        response = connection.getresponse()
        text = response.read().decode()
    assert response.status < 300, f"{method} {address}{path}: {response.status} {text}"
    return text


def kubernetes(path, method="GET", body=None):
    return json.loads(request("127.0.0.1:8001", path, method, body))


def set_day(day):
    with open(os.open("shift", os.O_WRONLY | os.O_CREAT), "wb") as file:  # not truncated, because it is mapped
        file.write((day * DAY_SECONDS).to_bytes(8, sys.byteorder))


class Process:
    """It ends with the namespace of the test."""

    def __init__(self, name, command, **variables):
        self.name, self.log = name, Path(f"{name}.log")
        variables |= {"PATH": os.environ["PATH"], "LD_PRELOAD": "./shift.so", "SHIFT_FILE": "shift"}
        with self.log.open("w") as log:
            self.pid = subprocess.Popen(command, env=variables, stdout=log, stderr=log).pid

    def connections(self, port):
        """The number of those that it has opened to this port."""
        return output("ss", "-Htnp", "state", "established", f"dport = :{port}").count(f"pid={self.pid},")

    def usage(self):
        live = output(JDK / "bin/jcmd", str(self.pid), "GC.class_histogram")
        status = Path(f"/proc/{self.pid}/status").read_text()
        return {
            "threads": len(os.listdir(f"/proc/{self.pid}/task")),
            "files and sockets": len(os.listdir(f"/proc/{self.pid}/fd")),
            "KiB of live heap": int(live.split()[-1]) // 1024,
            "KiB of private memory": int(re.search(r"RssAnon:\s*(\d+)", status)[1]),
        }


class Sidecar(Process):
    def __init__(self, distribution, name, host, secret, flags):
        self.host, self.secret, self.files = host, secret, Path(f"{name}-tls")
        self.mounted, self.changes = None, -1
        until(self.mount)
        ports = ["native", "peers", "admin", "probes", "http", "zookeeper"]
        command = [distribution / "bin/synod", f"--member-name={name}", "--cluster-name=orders", *flags]
        command += [f"--listen-{port}={host}:{7400 + i}" for i, port in enumerate(ports)]
        command += [f"--tls-cert={self.files}/tls.crt", f"--tls-key={self.files}/tls.key"]
        command += [f"--tls-ca={self.files}/ca.crt"]
        super().__init__(name, command, SYNOD_JAVA_OPTIONS="-Djdk.net.hosts.file=hosts")

    def mount(self):
        """Replaces all files of its Secret at once, as a kubelet does."""
        data = kubernetes(f"{CORE}/secrets/{self.secret}")["data"]
        if data != self.mounted and (self.mounted is None or self.has_read_files()):
            folder = Path(tempfile.mkdtemp(dir="."))
            for name, content in data.items():
                (folder / name).write_bytes(base64.b64decode(content))
            os.symlink(folder, "next")
            os.replace("next", self.files)
            self.mounted, self.changes = data, self.changes + 1

    def has_read_files(self):
        return self.log.read_text().count("the certificate files have changed;") >= self.changes

    def metric(self, name):
        found = re.search(rf"^{name} (\S+)", request(f"{self.host}:7403", "/metrics"), re.MULTILINE)
        assert found, f"{self.name} does not report {name}"
        return float(found[1])

    def call(self, path, method="POST", body=None):
        return json.loads(request(f"{self.host}:7404", f"/v1/{path}", method, body))


def start_operator(built, voters):
    subprocess.Popen(["kubectl", "proxy"], stdout=subprocess.DEVNULL)
    output("kubectl", "create", *(f"--filename={file}" for file in TREE.glob("crds/*-v1.yml")))
    cluster = {"apiVersion": "synod.dev/v1alpha1", "kind": "CoordinationCluster", "metadata": {"name": "orders"}}
    until(kubernetes, CLUSTERS)
    java = [JDK / "bin/java", f"@{TREE}/operator/image/lib/operator.options", "-XX:MaxRAM=384M"]
    operator = Process(
        "operator",
        [*java, "-cp", f"{built}/classes:{built}/lib/*", "dev.synod.operator.Main"],
        KUBECONFIG=os.environ["KUBECONFIG"],
        SYNOD_OPERATOR_SIDECAR_IMAGE="synod.example/sidecar:1",
        SYNOD_OPERATOR_LISTEN="127.0.0.1:0",
    )
    kubernetes(CLUSTERS, "POST", cluster | {"spec": {"voters": {"replicas": voters}}})
    return operator


def start_members(distribution, count):
    hosts = {f"orders-{i}": f"127.0.0.1{i}" for i in range(count)}
    Path("hosts").write_text("".join(f"{host} {name}.{DOMAIN} {DOMAIN}\n" for name, host in hosts.items()))
    owner = until(kubernetes, "/apis/apps/v1/namespaces/default/statefulsets/orders")
    members = [
        Sidecar(distribution, name, host, "orders-member-tls", [f"--volume={name}"]) for name, host in hosts.items()
    ]
    for member in members:
        until(request, f"{member.host}:7403", "/healthz/started")
    for member in members:
        create_pod(owner, member)
    return members


def create_pod(owner, member):
    """Reports a running pod of the StatefulSet, and its claim."""

    def create(kind, metadata, spec, status):
        kubernetes(f"{CORE}/{kind}", "POST", {"metadata": metadata, "spec": spec})
        kubernetes(f"{CORE}/{kind}/{metadata['name']}/status", "PATCH", {"status": status})

    pod, claim = owner["spec"]["template"], owner["spec"]["volumeClaimTemplates"][0]
    volume = {"name": "synod", "persistentVolumeClaim": {"claimName": f"synod-{member.name}"}}
    create(
        "persistentvolumeclaims",
        {"name": f"synod-{member.name}", "labels": pod["metadata"]["labels"]},
        claim["spec"] | {"volumeName": member.name},
        {"phase": "Bound", "capacity": claim["spec"]["resources"]["requests"]},
    )
    reference = {"apiVersion": "apps/v1", "kind": "StatefulSet", "name": "orders", "uid": owner["metadata"]["uid"]}
    create(
        "pods",
        pod["metadata"] | {"name": member.name, "ownerReferences": [reference | {"controller": True}]},
        pod["spec"] | {"nodeName": "local", "volumes": [*pod["spec"]["volumes"], volume]},
        {
            "phase": "Running",
            "podIP": member.host,
            "conditions": [{"type": "Ready", "status": "True"}],
            "containerStatuses": [{"name": "synod", "ready": True, "started": True, "state": {"running": {}}}],
        },
    )


class Agent(Sidecar):
    """A candidate with a gate and a route, and with a job of its own."""

    def __init__(self, distribution, number):
        name, pod = f"agent-{number}", f"192.0.2.2{number}"  # with TLS, a gate does not lead to loopback
        self.route = f"{pod}:7412"
        output("ip", "address", "add", pod, "dev", "lo")
        Path(name).mkdir()
        Path(name, "candidate").write_text("true")
        Path(name, "handover").touch()
        flags = ["--form=agent", f"--members={DOMAIN}:7401"]
        flags += [f"--listen-{port}={pod}:{7410 + i}" for i, port in enumerate(["gate", "finish", "route", "link"])]
        flags += ["--election=web", f"--leader-port={APPLICATION_PORT}", "--leader-route=true"]
        flags += [f"--pod-uid={name}", f"--pod-address={pod}", f"--pod-files={name}"]
        flags += [f'--jobs={name} schedule="@every 2s" port={APPLICATION_PORT} path=/{name}']
        super().__init__(distribution, name, f"127.0.0.2{number}", "orders-client", flags)
