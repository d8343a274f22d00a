"""The operators as the chart starts them, and members as a kubelet would. They end with the namespace of the test."""

import base64
import http.client
import itertools
import json
import os
import re
import subprocess
import sys
from contextlib import closing
from pathlib import Path

from api import output, path, until
from mocks import WEBHOOK_PORT, WIRE_PORT

TREE = Path(__file__).resolve().parents[2]
LOST_LEASE = 70
SHIFTED = {"LD_PRELOAD": "./shift.so", "SHIFT_FILE": "shift"}


def set_shift(seconds):
    """Moves the clocks of the processes with the variables SHIFTED."""
    with open(os.open("shift", os.O_WRONLY | os.O_CREAT), "wb") as file:  # not truncated, because it is mapped
        file.write(seconds.to_bytes(8, sys.byteorder))


def start(name, command, variables):
    with Path(f"{name}.log").open("a") as log:
        return subprocess.Popen(command, env=variables | {"PATH": os.environ["PATH"]}, stdout=log, stderr=log)


class Installation:
    """The chart, and the access of its pods to the API server."""

    def __init__(self, api):
        output("helm", "install", "synod", TREE / "charts/synod", "--namespace=synod-system", "--create-namespace")
        deployment = api.send("GET", "/apis/apps/v1/namespaces/synod-system/deployments/synod-operator")
        pod = deployment["spec"]["template"]["spec"]
        self.resources = pod["containers"][0]["resources"]
        self.variables = {it["name"]: it.get("value", "") for it in pod["containers"][0]["env"]}
        self.service_address = api.get("services", "synod-system", "synod-operator-webhook")["spec"]["clusterIP"]
        self.api = api
        self.starts = itertools.count()
        output("ip", "address", "add", self.service_address, "dev", "lo")
        token = output("kubectl", "-n", "synod-system", "create", "token", pod["serviceAccountName"], "--duration=2h")
        server = {"server": f"https://127.0.0.1:{WIRE_PORT}", "certificate-authority-data": api.authority}
        config = {
            "current-context": "it",
            "users": [{"name": "it", "user": {"token": token.strip()}}],
            "clusters": [{"name": "it", "cluster": server}],
            "contexts": [{"name": "it", "context": {"cluster": "it", "user": "it"}}],
        }
        Path("operator.kubeconfig").write_text(json.dumps(config))

    def metrics_token(self):
        """Empty until an operator has written it."""
        secret = self.api.get("secrets", "synod-system", self.variables["SYNOD_METRICS_SECRET"])
        return base64.b64decode(secret.get("data", {}).get("token", "")).decode()


class Operator:
    """With the options of the image. The JVM takes the chart's limit as the memory of its container."""

    def __init__(self, installation, number, variables):
        self.name, self.port = f"operator-{number}-{next(installation.starts)}", 8080 + number
        self.installation = installation
        built, limit = os.environ["SYNOD_OPERATOR_BUILD"], installation.resources["limits"]["memory"]
        java = [Path(os.environ["SYNOD_JDK"], "bin/java"), f"@{TREE}/operator/image/lib/operator.options"]
        java += [f"-XX:MaxRAM={limit.removesuffix('i')}", "-cp", f"{built}/classes:{built}/lib/*"]
        own = {
            "KUBECONFIG": "operator.kubeconfig",
            "MALLOC_ARENA_MAX": "2",
            "SYNOD_OPERATOR_NAMESPACE": "synod-system",
            "SYNOD_OPERATOR_POD": self.name,
            "SYNOD_OPERATOR_LISTEN": f"127.0.0.1:{self.port}",
            "SYNOD_WEBHOOK_LISTEN": f"127.0.0.1:{WEBHOOK_PORT + number}",
        }
        self.process = start(self.name, [*java, "dev.synod.operator.Main"], installation.variables | own | variables)
        self.start_seconds = until(self.is_ready, f"{self.name} is ready")

    def get(self, page, headers=None):
        try:
            with closing(http.client.HTTPConnection("127.0.0.1", self.port, timeout=60)) as connection:
                connection.request("GET", page, headers=headers or {})
                response = connection.getresponse()
                return response.read().decode() if response.status == 200 else None
        except OSError, http.client.HTTPException:
            return None

    def metrics_with_names(self):
        token = self.installation.metrics_token()
        return self.get("/metrics/applications", {"Authorization": f"Bearer {token}"}) or ""

    def assert_running(self):
        assert self.process.poll() is None, f"{self.name} has ended with status {self.process.returncode}"

    def is_ready(self):
        self.assert_running()
        return self.get("/healthz/ready") is not None

    def is_active(self):
        return "\ncoordination_operator_active 1" in (self.get("/metrics") or "")

    def metric(self, name):
        """The sum of its series."""
        series = re.findall(rf"^{name}(?:{{.*}})? (\S+)$", self.get("/metrics") or "", re.M)
        self.assert_running()
        assert series, f"{self.name} does not report {name}"
        return sum(map(float, series))

    def has_lost_lease(self):
        """Whether it has ended as it must if the other operator has reached the API server first."""
        return self.process.poll() == LOST_LEASE

    def processor_seconds(self):
        fields = Path(f"/proc/{self.process.pid}/stat").read_text().rsplit(")")[1].split()
        return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")

    def mebibytes(self, field):
        return int(re.search(rf"{field}:\s*(\d+)", Path(f"/proc/{self.process.pid}/status").read_text())[1]) // 1024

    def stop(self):
        self.process.terminate()
        self.process.wait()


def report_running(api, pod, address):
    def statuses(part):
        state = {"ready": True, "started": True, "state": {"running": {}}}
        return [state | {"name": it["name"], "image": it["image"]} for it in pod["spec"].get(part, [])]

    status = {
        "phase": "Running",
        "podIP": address,
        "conditions": [{"type": "Ready", "status": "True"}],
        "containerStatuses": statuses("containers"),
        "initContainerStatuses": statuses("initContainers"),
    }
    api.send(
        "PATCH", path("pods", pod["metadata"]["namespace"], pod["metadata"]["name"]) + "/status", {"status": status}
    )


class Member:
    """The only pod of the StatefulSet "shared" in a namespace."""

    def __init__(self, api, namespace, number, variables):
        self.api, self.namespace, self.variables = api, namespace, variables
        self.address, self.loopback = f"127.9.0.{number + 1}", f"127.9.1.{number + 1}"
        until(lambda: api.get("statefulsets", namespace, "shared"), f"{namespace} has a StatefulSet")
        owner = api.get("statefulsets", namespace, "shared")
        claim = owner["spec"]["volumeClaimTemplates"][0]
        metadata = {"name": "synod-shared-0", "labels": owner["spec"]["template"]["metadata"]["labels"]}
        claims = path("persistentvolumeclaims", namespace)
        api.send("POST", claims, {"metadata": metadata, "spec": claim["spec"] | {"volumeName": namespace}})
        status = {"phase": "Bound", "capacity": claim["spec"]["resources"]["requests"]}
        api.send("PATCH", f"{claims}/synod-shared-0/status", {"status": status})
        self.start()

    def start(self):
        owner = self.api.get("statefulsets", self.namespace, "shared")
        template = owner["spec"]["template"]
        reference = {"apiVersion": "apps/v1", "kind": "StatefulSet", "name": "shared", "uid": owner["metadata"]["uid"]}
        volume = {"name": "synod", "persistentVolumeClaim": {"claimName": "synod-shared-0"}}
        pod = {
            "metadata": template["metadata"]
            | {"name": "shared-0", "ownerReferences": [reference | {"controller": True}]},
            "spec": template["spec"] | {"nodeName": "local", "volumes": [*template["spec"]["volumes"], volume]},
        }
        self.pod = self.api.send("POST", path("pods", self.namespace), pod)
        folders = self.mount()

        def local(text):
            for inside, outside in folders.items():
                text = text.replace(inside, str(outside))
            text = text.replace("127.0.0.1:", f"{self.loopback}:").replace("0.0.0.0:", f"{self.address}:")
            return text.replace(":7403", ":7413")  # the mock of the agents has that port on all addresses

        container = self.pod["spec"]["containers"][0]
        variables = {it["name"]: local(it.get("value", "shared-0")) for it in container["env"]}
        command = [TREE / "sidecar/image/target/synod/bin/synod", *map(local, container["args"])]
        self.process = start(self.namespace, command, variables | self.variables)
        report_running(self.api, self.pod, self.address)

    def mount(self):
        """Writes the current content of its volumes, and returns their folders by their paths in the container."""
        folders = {}
        for mount in self.pod["spec"]["containers"][0]["volumeMounts"]:
            volume = next(it for it in self.pod["spec"]["volumes"] if it["name"] == mount["name"])
            folder = folders[mount["mountPath"]] = Path("pods", self.namespace, volume["name"]).absolute()
            folder.mkdir(parents=True, exist_ok=True)
            for source in volume.get("projected", {}).get("sources", [volume]):
                for name, content in self.files(source):
                    if not (folder / name).exists() or (folder / name).read_bytes() != content:
                        folder.with_suffix(".new").write_bytes(content)
                        folder.with_suffix(".new").replace(folder / name)
        return folders

    def files(self, source):
        for kind, decode in [("secret", base64.b64decode), ("configMap", str.encode)]:
            if kind in source:
                name = source[kind].get("secretName") or source[kind]["name"]
                paths = {it["key"]: it["path"] for it in source[kind].get("items", [])}
                data = (self.api.get(f"{kind.lower()}s", self.namespace, name) or {}).get("data", {})
                yield from ((paths.get(key, key), decode(value)) for key, value in data.items())

    def is_deleted(self):
        return "deletionTimestamp" in self.api.get("pods", self.namespace, "shared-0")["metadata"]

    def restart(self):
        self.process.terminate()
        self.process.wait()
        self.api.send("DELETE", path("pods", self.namespace, "shared-0") + "?gracePeriodSeconds=0")
        self.start()
