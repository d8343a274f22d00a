"""Clusters, teams and their pods, as docs/operate/many-teams.md sets them up."""

import contextlib
import itertools
import json
import socket
import threading

from api import SYNOD, Api, each, is_ready, path, until
from mocks import ZONES, Mocks, address_of
from processes import SHIFTED, Installation, Member, Operator, report_running, set_shift

TEAMS_IN_A_CLUSTER = 250
PODS_FOR_AN_ELECTION = 9
POLICIES = "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations"
FLOWS = "/apis/flowcontrol.apiserver.k8s.io/v1"
INJECTORS = "/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations"


def workload(annotations=None):
    container = {"name": "app", "image": "registry.example.com/server:1.0", "resources": {"requests": {"cpu": "100m"}}}
    metadata = {"generateName": "app-", "labels": {"synod.dev/inject": "shared"}, "annotations": annotations or {}}
    return {"metadata": metadata, "spec": {"nodeName": "local", "containers": [container]}}


class Company:
    def __init__(self):
        set_shift(0)
        self.api = Api()
        self.installation = Installation(self.api)
        self.mocks = Mocks(self.api.port, self.installation.service_address)
        self.operators, self.members, self.teams, self.elections, self.plain_pods = {}, {}, {}, [], 0
        self.own_pod_reads = 0
        self.numbers = itertools.count()
        self.silent_server = socket.create_server(("127.0.0.1", 0), backlog=4096)
        # Copies of an admitted pod pass no webhook, which saves minutes.
        for configuration in self.api.send("GET", INJECTORS)["items"]:
            selector = configuration["webhooks"][0]["objectSelector"]
            selector["matchExpressions"].append({"key": "copied", "operator": "DoesNotExist"})
            self.api.send("PUT", f"{INJECTORS}/{configuration['metadata']['name']}", configuration)
        each(self.start_operator, range(2))

    # ---- Operators

    def start_operator(self, number, variables=None):
        self.operators[number] = Operator(self.installation, number, variables or {})
        self.mocks.endpoints[number] = True
        return self.operators[number]

    def stop_operator(self, number):
        self.mocks.endpoints[number] = False
        self.operators.pop(number).stop()

    def active(self):
        """The number of the active operator."""

        def numbers():
            return [number for number, it in self.operators.items() if it.is_active()]

        until(numbers, "an operator is active")
        return numbers()[0]

    # ---- Clusters and teams

    def add_namespace(self, name):
        self.api.send("POST", path("namespaces"), {"metadata": {"name": name}})
        return name

    def spec_of(self, cluster):
        """The first two clusters are shared. Their teams are separate, and one rule lets them share names."""
        spec = {"voters": {"replicas": 1}}
        if cluster in ["platform-0", "platform-1"]:
            allow = [{"namespace": team} for team, of in self.teams.items() if of == cluster]
            rules = [{"clients": ["*"], "verbs": ["read", "write", "hold"], "namespace": "common"}]
            spec |= {"agents": {"allow": allow}, "access": {"rules": rules}}
        return spec

    def allow(self, cluster):
        self.api.send("PATCH", path("coordinationclusters", cluster, "shared"), {"spec": self.spec_of(cluster)})

    def annotate(self, cluster, key):
        annotations = {key: str(next(self.numbers))}
        self.api.send(
            "PATCH", path("coordinationclusters", cluster, "shared"), {"metadata": {"annotations": annotations}}
        )

    def create(self, kind, namespace, name, spec):
        """With the annotation that kubectl apply writes."""
        item = {"apiVersion": SYNOD.removeprefix("/apis/"), "kind": kind, "metadata": {"name": name}, "spec": spec}
        item["metadata"]["annotations"] = {"kubectl.kubernetes.io/last-applied-configuration": json.dumps(item)}
        self.api.send("POST", path(f"{kind.lower()}s", namespace), item)

    def bind(self, team, name="shared", cluster=None):
        spec = {"cluster": {"namespace": cluster or self.teams[team], "name": "shared"}}
        self.create("CoordinationBinding", team, name, spec)

    def binding(self, team, name="shared"):
        return self.api.get("coordinationbindings", team, name)

    def await_clusters(self):
        until(lambda: all(map(is_ready, self.api.list("coordinationclusters"))), "all clusters are ready", 1)

    def add_clusters(self, count):
        for number in range(len(self.members), count):
            cluster = self.add_namespace(f"platform-{number}")
            self.create("CoordinationCluster", cluster, "shared", self.spec_of(cluster))
            self.members[cluster] = Member(self.api, cluster, number, SHIFTED if number == 0 else {})
        self.await_clusters()

    def add_teams(self, count):
        numbers = range(len(self.teams), count)
        added = {self.add_namespace(f"team-{it}"): f"platform-{it // TEAMS_IN_A_CLUSTER}" for it in numbers}
        self.teams |= added
        each(self.allow, set(added.values()))
        each(self.bind, added)
        for team in added:
            until(lambda team=team: is_ready(self.binding(team)), f"the binding of {team} is ready")

    # ---- Pods

    def admit(self, team, connection=None):
        """A dry run, which passes the same webhooks. Returns why the pod is refused, or an empty text."""
        status, text = self.api.call("POST", path("pods", team) + "?dryRun=All", workload(), connection)
        assert status != 201 or "--form=agent" in text, f"the pod has no agent: {text}"
        return "" if status == 201 else json.loads(text)["message"]

    def admitted(self, annotations=None):
        return self.api.send("POST", path("pods", "team-0") + "?dryRun=All", workload(annotations))

    def copy(self, admitted, team, name, annotations=None):
        metadata = {
            "name": name,
            "labels": admitted["metadata"]["labels"] | {"copied": "true"},
            "annotations": admitted["metadata"]["annotations"] | (annotations or {}),
        }
        return self.api.send("POST", path("pods", team), {"metadata": metadata, "spec": admitted["spec"]})

    def candidate(self):
        return self.admitted({"synod.dev/election": "web", "synod.dev/leader-port": "8080"})

    def add_election(self, admitted, election):
        """Three candidates, one in each zone."""
        for zone in range(ZONES):
            annotations = {"synod.dev/election": f"web-{election}"}
            pod = self.copy(admitted, self.elections[election], f"web-{election}-{zone}", annotations)
            self.mocks.uids[self.mocks.uid_of(election, zone)] = pod["metadata"]["uid"].encode()
            report_running(self.api, pod, address_of(election, zone))

    def add_pods(self, count):
        """A third of them are candidates."""
        teams, candidate, plain = list(self.teams), self.candidate(), self.admitted()
        elections = range(len(self.elections), count // PODS_FOR_AN_ELECTION)
        self.elections += [teams[it % len(teams)] for it in elections]
        each(lambda it: self.add_election(candidate, it), elections)
        others = range(self.plain_pods, count - ZONES * len(self.elections))
        each(
            lambda it: report_running(self.api, self.copy(plain, teams[it % len(teams)], f"app-{it}"), "127.8.0.1"),
            others,
        )
        self.plain_pods = others.stop
        for election in elections:
            until(lambda it=election: self.is_labelled(it), f"the leader of election {election} has its label")

    def is_labelled(self, election):
        self.own_pod_reads += 1
        pod = self.api.get("pods", self.elections[election], f"web-{election}-{self.mocks.leading_zone[election]}")
        return pod["metadata"]["labels"].get("synod.dev/leader") == "true"

    def pod_reads_of_others(self):
        return self.api.reads("pods") - self.own_pod_reads

    def hand_over(self, election):
        """Returns the seconds until the next leader has the label."""
        self.mocks.leading_zone[election] = (self.mocks.leading_zone[election] + 1) % ZONES
        return until(lambda: self.is_labelled(election), "the label moves", 0.1)

    # ---- Faults

    def break_policies(self, teams, hangs=True):
        """The policy webhook for the Secrets and ConfigMaps of these teams never answers, or is not running."""
        self.api.send("DELETE", f"{POLICIES}/policy")
        if teams:
            rule = {"operations": ["CREATE", "UPDATE"], "apiGroups": [""], "apiVersions": ["v1"]}
            webhook = {
                "name": "policy.example.com",
                "clientConfig": {"url": f"https://127.0.0.1:{self.silent_server.getsockname()[1] if hangs else 1}/"},
                "rules": [rule | {"resources": ["secrets", "configmaps"]}],
                "namespaceSelector": {
                    "matchExpressions": [{"key": "kubernetes.io/metadata.name", "operator": "In", "values": teams}]
                },
                "admissionReviewVersions": ["v1"],
                "sideEffects": "None",
            }
            self.api.send("POST", POLICIES, {"metadata": {"name": "policy"}, "webhooks": [webhook]})
            probe = path("configmaps", teams[0]) + "?dryRun=All"
            until(lambda: self.api.call("POST", probe, {"metadata": {"name": "probe"}})[0] >= 500, "the policy applies")

    @contextlib.contextmanager
    def throttled(self):
        """The operators get one seat at the API server, except for the Lease. It is taken, so they get 429."""
        limited = {"nominalConcurrencyShares": 0, "borrowingLimitPercent": 0, "limitResponse": {"type": "Reject"}}
        level = {"metadata": {"name": "one"}, "spec": {"type": "Limited", "limited": limited}}
        self.api.send("POST", f"{FLOWS}/prioritylevelconfigurations", level)
        groups = ["", "apps", "batch", "synod.dev", "admissionregistration.k8s.io"]
        objects = {"verbs": ["*"], "apiGroups": groups, "resources": ["*"], "namespaces": ["*"], "clusterScope": True}
        accounts = {"kind": "ServiceAccount", "serviceAccount": {"namespace": "synod-system", "name": "*"}}
        rules = [{"subjects": [accounts], "resourceRules": [objects]}]
        spec = {"matchingPrecedence": 500, "priorityLevelConfiguration": {"name": "one"}, "rules": rules}
        self.api.send("POST", f"{FLOWS}/flowschemas", {"metadata": {"name": "one"}, "spec": spec})
        ended = threading.Event()
        threading.Thread(target=self.take_seat, args=[ended], daemon=True).start()
        yield
        ended.set()
        self.api.send("DELETE", f"{FLOWS}/flowschemas/one")

    def take_seat(self, ended):
        """A request whose body does not arrive keeps its seat."""
        user = "system:serviceaccount:synod-system:synod-operator"
        while not ended.is_set():
            with contextlib.closing(self.api.connect()) as connection:
                headers = {"Content-Type": "application/json", "Content-Length": "1", "Impersonate-User": user}
                connection.request("POST", path("configmaps", "default"), headers=headers)
                ended.wait(5)
