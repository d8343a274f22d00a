package dev.synod.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.synod.e2e.kubernetes.InstalledScenario;
import dev.synod.e2e.kubernetes.Nginx;
import dev.synod.e2e.kubernetes.Page;
import dev.synod.e2e.kubernetes.ProgramResult;
import dev.synod.e2e.kubernetes.ReadmeManifests;
import dev.synod.e2e.kubernetes.Scenario;
import dev.synod.e2e.kubernetes.Terminal;
import dev.synod.e2e.kubernetes.Waiting;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * Deletes what Synod created, and restores a namespace under another name. Each test continues where the
 * previous one ended.
 */
@Tag(Scenario.LONG)
@EnabledIfSystemProperty(named = "synod.e2e.own", matches = "true")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class CopiesAndDeletionsScenario extends InstalledScenario {
    /** The operator finds a deleted Secret of a team only when it reads it again, every five minutes. */
    private static final Duration PATIENCE = Duration.ofMinutes(10);
    private static final String TEAM = "billing";
    /** The cluster does not allow this namespace. */
    private static final String COPY = "shipping";
    private static final String KINDS =
            "services,networkpolicies,poddisruptionbudgets,configmaps,secrets,statefulsets";
    private static final String OF_OPERATOR = " -l app.kubernetes.io/managed-by=synod-operator";
    private static final String TRACKING_LABEL = "app.kubernetes.io/instance";

    private final ReadmeManifests readme = new ReadmeManifests();

    @BeforeAll
    void install() {
        type(INSTALL + " --set replicas=1 && kubectl create namespace platform");
        type("kubectl create namespace " + TEAM);
        apply(PLATFORM, readme.clusterWithDefaultWait());
        kubectl(PLATFORM, """
                patch coordinationcluster shared --type=merge \
                -p '{"spec": {"agents": {"allow": [{"namespace": "billing"}]}}}'""");
        apply(TEAM, """
                apiVersion: synod.dev/v1alpha1
                kind: CoordinationBinding
                metadata: {name: shared}
                spec: {cluster: {namespace: platform, name: shared}}
                """);
        for (String namespace : List.of(PLATFORM, TEAM)) {
            kubectl(namespace, withInput(Nginx.CREATE, ReadmeManifests.SERVER));
        }
        shared().awaitMembers(3);
        kubectl(TEAM, "wait --for=condition=Ready coordinationbinding/shared --timeout=5m");
    }

    /** Argo CD takes an object with this label and without an owner as its own. Flux has its own labels. */
    @Test
    @Order(1)
    void noObjectLooksAsIfArgoCdOrFluxHadCreatedIt() {
        List<JsonNode> objects = items(PLATFORM, KINDS + ",pods,pvc -l synod.dev/cluster");
        objects.addAll(items(TEAM, KINDS + OF_OPERATOR));
        objects.addAll(items(OPERATORS, "leases"));

        assertThat(objects).hasSizeGreaterThan(15).allSatisfy(object -> {
            JsonNode meta = object.path("metadata");
            assertThat(meta.has("ownerReferences") || !meta.path("labels").has(TRACKING_LABEL))
                    .as(name(object)).isTrue();
            assertThat(meta.path("labels") + " " + meta.path("annotations"))
                    .doesNotContain("argocd.argoproj.io/", "fluxcd.io/");
        });
    }

    @Test
    @Order(2)
    void aNamespaceRestoredUnderAnotherNameGetsNoRunAndNoLeadership() {
        startJobAndElection(TEAM);
        type("kubectl create namespace " + COPY);
        // In the order of Velero. The pods keep their agents, and the Secret is that of the original.
        for (String objects : List.of("secret/shared-binding configmap/shared-binding configmap/nginx",
                "pods", "services", "coordinationbindings")) {
            items(TEAM, objects).forEach(this::restoreInCopy);
        }
        for (String app : List.of("shop", "web")) {
            String log = "kubectl -n %s logs %s -c synod".formatted(COPY, pod(COPY, app));
            Waiting.until("the refusal of the agent of " + app, PATIENCE,
                    () -> run(log).out().contains("for the namespace billing, but this pod runs in " + COPY),
                    () -> run(log).toString());
        }

        // Pods that replace those of the original get the run and the leadership, not the waiting copies.
        kubectl(TEAM, "delete deployment shop web --cascade=foreground");
        startJobAndElection(TEAM);

        assertThat(items(COPY, "pods")).hasSize(2).allSatisfy(pod -> {
            assertThat(pod.at("/metadata/labels").has("synod.dev/leader")).isFalse();
            assertThat(pod.at("/status/initContainerStatuses/0/started").asBoolean()).isFalse();
            assertThat(pod.at("/status/containerStatuses/0/state").has("waiting")).isTrue();
        });
        type("kubectl delete namespace " + COPY + " --wait=false");
        kubectl(TEAM, "delete deployment shop web --cascade=foreground");
    }

    private void restoreInCopy(JsonNode object) {
        ObjectNode copy = object.deepCopy();
        copy.remove("status");
        copy.withObject("/metadata").retain("name", "labels", "annotations");
        if (copy.path("spec") instanceof ObjectNode spec) {
            spec.remove(List.of("nodeName", "clusterIP", "clusterIPs"));
        }
        // A new namespace gets its ServiceAccount a moment later.
        awaitSuccess(withInput("kubectl -n " + COPY + " create -f -", copy + "\n"));
    }

    @Test
    @Order(3)
    void eachDeletedObjectReturnsWholeAndThePodsOfTheReadmeStart() {
        String identity = shared().status().clusterId();
        kubectl(PLATFORM, "exec shared-0 -c synod -- synodctl kv put before deletions");
        List<JsonNode> ofCluster = items(PLATFORM, KINDS + OF_OPERATOR);
        assertThat(ofCluster).map(CopiesAndDeletionsScenario::name).contains("StatefulSet/shared",
                "ConfigMap/shared-synod-namespace", "ConfigMap/shared-bootstrap", "Secret/shared-ca");
        // The authority comes last, because its successor is introduced in stages of 15 minutes.
        ofCluster.sort(Comparator.comparing(object -> name(object).equals("Secret/shared-ca")));
        for (JsonNode object : ofCluster) {
            if (name(object).equals("StatefulSet/shared")) {
                shared().podUids().keySet().forEach(shared()::announceDeletion);
            }
            kubectl(PLATFORM, "delete --cascade=foreground " + name(object));
            awaitReturn(PLATFORM, object);
            shared().awaitMembers(3);
        }
        List<JsonNode> ofBinding = items(TEAM, KINDS + OF_OPERATOR);
        assertThat(ofBinding).hasSize(2);
        for (JsonNode object : ofBinding) {
            kubectl(TEAM, "delete " + name(object));
            apply(TEAM, readme.publish()); // the operator hurries only if a pod needs the object
            awaitReturn(TEAM, object);
            kubectl(TEAM, "wait --for=condition=Complete job/publish --timeout=5m");
            kubectl(TEAM, "delete job/publish");
        }

        assertThat(shared().status().clusterId()).isEqualTo(identity);
        assertThat(kubectl(PLATFORM, "exec shared-0 -c synod -- synodctl kv get before"))
                .contains("deletions");
        startJobAndElection(PLATFORM);
        kubectl(PLATFORM, "delete deployment shop web --cascade=foreground");
        startJobAndElection(TEAM);
    }

    private void awaitReturn(String namespace, JsonNode deleted) {
        String get = "kubectl -n %s get %s -o json".formatted(namespace, name(deleted));
        Supplier<List<String>> differences = () -> {
            ProgramResult stored = run(get);
            return stored.status() == 0
                    ? differences(deleted, Serialization.unmarshal(stored.out(), JsonNode.class))
                    : List.of("it is missing");
        };
        figure(name(deleted), Waiting.until("the return of " + name(deleted), PATIENCE,
                () -> differences.get().isEmpty(), () -> differences.get().toString()));
    }

    private static List<String> differences(JsonNode deleted, JsonNode returned) {
        List<String> found = new ArrayList<>();
        for (String part : List.of("/metadata/labels", "/metadata/ownerReferences", "/spec")) {
            if (!returned.at(part).equals(deleted.at(part))) {
                found.add("%s was %s, and is %s".formatted(part, deleted.at(part), returned.at(part)));
            }
        }
        JsonNode data = returned.path("data");
        boolean isWhole;
        if (Set.of("Secret/shared-ca", "ConfigMap/shared-bootstrap").contains(name(deleted))) {
            isWhole = !data.isEmpty(); // they also record how they were created
        } else if (name(deleted).startsWith("Secret/")) {
            isWhole = keys(data).containsAll(keys(deleted.path("data"))); // keys and tokens are new
        } else {
            isWhole = data.equals(deleted.path("data"));
        }
        if (!isWhole) {
            found.add("its data differs, and has the keys " + keys(data));
        }
        return found;
    }

    private void startJobAndElection(String namespace) {
        apply(namespace, readme.shop().replace("replicas: 3", "replicas: 1"));
        apply(namespace, readme.web().replace("replicas: 3", "replicas: 1"));
        kubectl(namespace, "rollout status deployment/shop --timeout=5m");
        awaitSuccess("kubectl synod job show report -n " + namespace);
        assertRunsJobAndLeads(namespace);
    }

    private void assertRunsJobAndLeads(String namespace) {
        type("kubectl synod job trigger report --wait -n " + namespace);
        assertThat(type("kubectl synod job show report -n " + namespace))
                .containsPattern("succeeded +" + pod(namespace, "shop"));
        String request =
                "kubectl get --raw /api/v1/namespaces/%s/services/web:80/proxy/".formatted(namespace);
        awaitSuccess(request);
        assertThat(type(request)).isEqualTo(pod(namespace, "web"));
    }

    @Test
    @Order(4)
    void aClusterWhoseNamespaceIsDeletedIsNoLongerExpectedToHaveMembers() {
        kubectl(TEAM, "delete deployment shop web --wait=false");
        // Like a pod with a long grace period, this keeps the other objects of the namespace.
        apply(PLATFORM, """
                apiVersion: v1
                kind: Pod
                metadata: {name: slow, finalizers: [example.com/slow]}
                spec: {schedulerName: none, containers: [{name: app, image: none}]}
                """);
        for (String member : shared().podUids().keySet()) {
            shared().announceDeletion(member);
            shared().announceReplacement(member);
        }
        String metrics = """
                kubectl get --raw \
                /api/v1/namespaces/synod-system/services/synod-operator-metrics:8080/proxy/metrics""";
        assertThat(type(metrics)).contains("coordinationcluster_available{");

        type("kubectl delete namespace platform --wait=false");

        try {
            Waiting.until("the metric of the deletion", PATIENCE,
                    () -> type(metrics).contains("reason=\"NamespaceTerminating\""), shared()::described);
            assertThat(type(metrics)).doesNotContain("coordinationcluster_available{");
            assertNoFaultOfTheOperator();
        } finally {
            kubectl(PLATFORM, "patch pod slow --type=merge -p '{\"metadata\": {\"finalizers\": null}}'");
        }
    }

    @Test
    @Order(5)
    void theManualRemovesWhatRemainsAfterTheNamespaceOfTheOperatorIsDeleted() {
        String remaining = """
                kubectl get mutatingwebhookconfigurations,validatingwebhookconfigurations,\
                validatingadmissionpolicies,validatingadmissionpolicybindings,clusterroles,\
                clusterrolebindings -l app.kubernetes.io/part-of=synod -o name""";
        String probe = """
                kubectl -n billing run probe --image=none -l synod.dev/inject=shared --dry-run=server""";
        type("kubectl delete namespace synod-system --timeout=5m");
        assertThat(run(probe).err()).contains("failed calling webhook");

        type(String.join("\n", new Page(Terminal.TREE.resolve("docs/operate/install.md"))
                .commandsAfter("### If the namespace of the operator was deleted")));

        assertThat(type(remaining)).isEmpty();
        awaitSuccess(probe);
    }

    private String kubectl(String namespace, String arguments) {
        return type("kubectl -n " + namespace + " " + arguments);
    }

    private void apply(String namespace, String manifest) {
        kubectl(namespace, withInput("apply -f -", manifest));
    }

    private void awaitSuccess(String line) {
        Waiting.until("the success of " + line.lines().findFirst().orElseThrow(), PATIENCE,
                () -> run(line).status() == 0, () -> run(line).toString());
    }

    private List<JsonNode> items(String namespace, String what) {
        List<JsonNode> items = new ArrayList<>();
        Serialization.unmarshal(kubectl(namespace, "get -o json " + what), JsonNode.class).path("items")
                .forEach(items::add);
        return items;
    }

    /** The name of the only pod of an application. */
    private String pod(String namespace, String app) {
        List<JsonNode> pods = items(namespace, "pods -l app=" + app);
        assertThat(pods).hasSize(1);
        return pods.getFirst().at("/metadata/name").asText();
    }

    private static String name(JsonNode object) {
        return object.path("kind").asText() + "/" + object.at("/metadata/name").asText();
    }

    private static Set<String> keys(JsonNode object) {
        Set<String> keys = new TreeSet<>();
        object.fieldNames().forEachRemaining(keys::add);
        return keys;
    }
}
