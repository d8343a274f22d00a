package dev.synod.cli.dev;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.repository.Repository;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

final class ClusterFileTest {
    private static final String HEAD = """
            apiVersion: synod.dev/v1alpha1
            kind: CoordinationCluster
            metadata:
              name: orders
            spec:
            """;

    private static ClusterFile parsed(String spec) {
        return ClusterFile.parse("f.yaml", HEAD + spec.indent(2));
    }

    private static void assertRefused(ThrowingCallable reading, String... parts) {
        assertThatThrownBy(reading)
                .isInstanceOfSatisfying(CommandException.class,
                        e -> assertThat(e.status()).isEqualTo(ExitStatus.CONFIGURATION))
                .hasMessageContainingAll(parts);
    }

    @Test
    void everyExampleWithAClusterIsAccepted() throws Exception {
        Path examples = Repository.path("deploy/examples");
        ClusterFile minimal = ClusterFile.read(examples.resolve("minimal.yaml"));
        assertThat(minimal.voters()).isEqualTo(3);
        assertThat(minimal.unused()).isEmpty();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(examples, "*.yaml")) {
            for (Path file : files) {
                if (Files.readString(file).contains("kind: CoordinationCluster\n")) {
                    assertThat(ClusterFile.read(file).name()).as("%s", file).isNotEmpty();
                }
            }
        }
    }

    @Test
    void fieldsThatAreNotSetHaveTheirDefaults() {
        ClusterFile file = ClusterFile.parse("f.yaml", HEAD);
        assertThat(file).isEqualTo(parsed("voters: {}"));
        assertThat(file.voters()).isEqualTo(3);
        assertThat(file.observers()).isZero();
        assertThat(file.tuning()).containsEntry("electionTimeout", "1s");
        assertThat(file.zookeeper()).isEmpty();
    }

    @Test
    void theFieldsThatALocalClusterUsesAreRead() {
        ClusterFile file = parsed("""
                voters: {replicas: 5}
                observers: {replicas: 2}
                tuning:
                  heartbeat: 50ms
                  electionTimeout: 400ms
                  polling: false
                sidecar: {ports: {zookeeper: 2181}}
                """);
        assertThat(file.zookeeper()).hasValue(2_181);
        assertThat(file.name()).isEqualTo("orders");
        assertThat(file.voters()).isEqualTo(5);
        assertThat(file.observers()).isEqualTo(2);
        assertThat(file.tuning()).containsAllEntriesOf(
                Map.of("heartbeat", "50ms", "electionTimeout", "400ms", "polling", "false"));
    }

    @Test
    void fieldsWithoutEffectAreListed() {
        ClusterFile file = parsed("""
                storage: {size: 1Gi}
                image: synod/sidecar:1
                sidecar: {stateSize: 64Mi, ports: {http: 8080, zookeeper: 2181}}
                template: {spec: {containers: [{name: app}]}}
                """);
        assertThat(file.unused()).containsExactlyInAnyOrder("spec.storage.size", "spec.image",
                "spec.sidecar.stateSize", "spec.sidecar.ports.http", "spec.template");
    }

    private static final String RULES = """
            access:
              rules:
              - {clients: ["container:web", "agent:reports"], verbs: [read], prefixes: [config/]}
              - {clients: ["*"], verbs: ["*"], namespace: "*"}
            """;
    private static final String WEB = "template: {spec: {containers: [{name: web}]}}";

    @Test
    void accessRulesAreReadWithTheContainersOfTheTemplate() {
        ClusterFile file = parsed(RULES + """
                template:
                  spec: {initContainers: [{name: first}], containers: [{name: web}, {name: worker}]}
                """);
        assertThat(file.access().policy().file()).endsWith("""
                container:web read default/config/
                agent:reports read default/config/
                * * *
                """);
        assertThat(file.access().containers()).containsExactly("first", "web", "worker");
        assertThat(file.access().absent()).containsExactly("agent:reports");
        assertThat(file.unused()).containsExactly("spec.template except for the names of its containers");
        assertThat(parsed("access: {rules: []}")).isEqualTo(parsed("voters: {}"));
    }

    @Test
    void rulesForZooKeepersPortFollowTheModeOfTheOthersUnlessTheyHaveTheirOwn() {
        String spec = """
                access: {mode: Audit, zookeeper: {%s rules: [{clients: [anonymous], verbs: [read], \
                paths: [/a]}]}}""";

        assertThat(parsed(spec.formatted("")).access().policy().file())
                .contains("\nmode paths audit\n", "\nanonymous read path:/a\n");
        assertThat(parsed(spec.formatted("mode: Enforce,")).access().policy().file())
                .contains("\nmode paths enforce\n");
    }

    @Test
    void anInvalidAccessRuleIsRefusedWithItsLine() {
        assertRefused(() -> parsed("access:\n  rules:\n  - clients: [web]\n    verbs: [read]"),
                "f.yaml:8: spec.access.rules[].clients must be container:NAME", "(given: web)");
        assertRefused(() -> parsed("access: {rules: [{clients: [application]}]}"),
                "f.yaml:6: spec.access.rules[0].verbs must be set");
        assertRefused(() -> parsed("access: {rules: [{clients: application, verbs: [read]}]}"),
                "spec.access.rules[0].clients must be a list (given: \"application\")");
        assertRefused(() -> parsed(RULES),
                "spec.access.rules must name containers and initContainers of spec.template");
        assertRefused(() -> parsed("access: {rules: [{clients: [application], verbs: [read]}]}\n"
                + "template: {spec: {containers: [{name: ../web}]}}"),
                "spec.template.spec.containers.name is ../web", "a name of a container");
    }

    @Test
    void aCommandRunsAsTheOnlyContainerOrTheClientOfAsOption() {
        ClusterAccess one = parsed(RULES + WEB).access();
        assertThat(one.client(null)).isEqualTo("container:web");
        assertThat(one.client("application")).isEqualTo("application");
        assertThatThrownBy(() -> one.client("container:job")).hasMessage(
                "--as is container:job; allowed: container:web, application, agent:default");

        ClusterAccess none = parsed("access: {rules: [{clients: [application], verbs: [read]}]}").access();
        assertThat(none.client(null)).isEqualTo("application");

        ClusterAccess two =
                parsed(RULES + "template: {spec: {containers: [{name: worker}, {name: web}]}}").access();
        assertThatThrownBy(() -> two.client(null)).hasMessageContainingAll("several containers", "--as",
                "container:web, container:worker, application, agent:default");

        assertThat(ClusterAccess.NONE.client(null)).isEqualTo("agent:default");
        assertThatThrownBy(() -> ClusterAccess.NONE.client("application"))
                .hasMessageContaining("leave --as out");
    }

    @Test
    void anUnknownFieldIsRefusedWithItsLineAndWhatIsAllowed() {
        assertRefused(() -> parsed("voters:\n  replicas: 3\n  replica: 4"), "f.yaml:8", "spec.voters.replica",
                "replicas");
    }

    @Test
    void anEvenNumberOfVotersIsRefused() {
        assertRefused(() -> parsed("voters:\n  replicas: 4"),
                "f.yaml:7: spec.voters.replicas must be 1, 3, 5 or 7", "(given: 4)");
    }

    @Test
    void textInsteadOfANumberIsRefused() {
        assertRefused(() -> parsed("observers: {replicas: many}"), "f.yaml:6",
                "spec.observers.replicas must be an integer (given: \"many\")");
    }

    @Test
    void aDurationWithoutAUnitIsRefused() {
        assertRefused(() -> parsed("tuning: {heartbeat: '100'}"), "f.yaml:6", "250ms");
        assertRefused(() -> parsed("tuning: {heartbeat: 100}"), "must be a string (given: 100)");
    }

    @Test
    void anElectionTimeoutBelowFiveHeartbeatsIsRefused() {
        assertRefused(() -> parsed("tuning: {heartbeat: 300ms}"), "heartbeats");
    }

    @Test
    void anotherKindIsRefused() {
        assertRefused(() -> ClusterFile.parse("f.yaml", "apiVersion: v1\nkind: Pod"), "f.yaml:1",
                "synod.dev/v1alpha1");
    }

    @Test
    void durationsAndQuantitiesHaveTheFormsOfKubernetes() {
        assertThat(parsed("""
                tuning: {electionTimeout: 1.5s}
                upgrade: {after: 1h}
                sidecar: {resources: {limits: {cpu: 0.5}}}""").tuning())
                .containsEntry("electionTimeout", "1.5s");
    }

    @Test
    void invalidYamlIsRefusedWithItsLine() {
        assertRefused(() -> ClusterFile.parse("f.yaml", "a: b\n  c: [d"), "f.yaml:2");
    }

    @Test
    void aFieldThatIsSetTwiceIsRefused() {
        assertRefused(() -> parsed("voters: {replicas: 3}\nvoters: {replicas: 5}"), "twice");
    }

    private static final String PRINTED = """
            apiVersion: synod.dev/v1alpha1
            kind: CoordinationCluster
            metadata:
              annotations: {a: b}
              creationTimestamp: "2026-12-01T08:00:00Z"
              finalizers: [synod.dev/members]
              generation: 2
              managedFields: [{manager: kubectl}]
              name: orders
              namespace: shop
              resourceVersion: "812"
              uid: 0c2c0a0e-6d7c-4d41-9a44-2f6d3a7f6d6c
            spec:
              observers: {replicas: 0}
              storage: {existing: Refuse, retention: Retain, size: 1Gi}
              tuning: {electionTimeout: 1s, heartbeat: 100ms}
              voters: {replicas: 5}
            status: {observedGeneration: 2}
            """;

    @Test
    void theOutputOfKubectlIsRead() {
        assertThat(ClusterFile.parse("f.yaml", PRINTED).voters()).isEqualTo(5);
        String list = "apiVersion: v1\nkind: List\nmetadata: {resourceVersion: \"\"}\nitems:\n-\n";
        assertThat(ClusterFile.parse("f.yaml", list + PRINTED.indent(2))).isEqualTo(
                ClusterFile.parse("f.yaml", PRINTED));
    }

    @Test
    void theClusterIsFoundAmongOtherDocuments() {
        String others = "---\nkind: Namespace\nmetadata: {name: shop}\n---\n# nothing\n---\n";
        assertThat(ClusterFile.parse("f.yaml", others + PRINTED + others).voters()).isEqualTo(5);
    }

    @Test
    void aFileWithTwoClustersIsRefused() {
        assertRefused(() -> ClusterFile.parse("f.yaml", PRINTED + "---\n" + PRINTED), "2 objects",
                "f.yaml:1 and f.yaml:20", "file of its own");
    }

    @Test
    void aFileWithoutAClusterIsRefused() {
        assertRefused(() -> ClusterFile.parse("f.yaml", "kind: A\n---\nkind: B\n"), "no CoordinationCluster");
        assertRefused(() -> ClusterFile.parse("f.yaml", ""), "no CoordinationCluster");
    }

    @Test
    void mergeKeysAreFollowed() {
        assertThat(parsed("voters: &five {replicas: 5}\nobservers: {<<: *five}").observers()).isEqualTo(5);
    }
}
