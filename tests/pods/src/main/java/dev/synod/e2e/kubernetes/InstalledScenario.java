package dev.synod.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * A scenario that installs the chart as a platform team does: with the definitions, the webhook and an
 * operator for all namespaces. So no other scenario may run, and the class needs an {@link OwnCluster}.
 */
@Isolated
public abstract class InstalledScenario extends Scenario {
    /** The namespace of the operator. */
    protected static final String OPERATORS = "synod-system";
    /** The namespace of the cluster. */
    protected static final String PLATFORM = "platform";
    /** The namespaces that are deleted at the end. */
    protected static final List<String> NAMESPACES =
            List.of(OPERATORS, PLATFORM, "billing", "shipping", "staging");
    /** Installs this tree's chart, or upgrades to it. */
    protected static final String INSTALL = """
            helm upgrade --install synod charts/synod --reset-values --namespace synod-system \
            --create-namespace --wait --timeout=5m""";

    private @Nullable Terminal terminal;
    private @Nullable ClusterUnderTest shared;

    @Override
    List<String> otherNamespaces() {
        return NAMESPACES;
    }

    @BeforeAll
    void deleteEverything() {
        NAMESPACES.forEach(name -> TestNamespace.awaitEnd(client(), name));
        stage().operator().kill();
        definition().delete();
        shared = cluster(PLATFORM, "shared", 3);
        terminal = new Terminal(stage().namespace());
    }

    @AfterAll
    void restoreTheEnvironment() {
        if (terminal == null) {
            return;
        }
        OwnCluster.up();
        try (Terminal typed = terminal) {
            typed.type("helm uninstall synod --namespace " + OPERATORS + " --ignore-not-found");
            shared().delete();
            NAMESPACES.forEach(name -> client().namespaces().withName(name).delete());
            definition().delete();
        } finally {
            definition().apply();
        }
    }

    /** The cluster {@code shared} in the namespace {@code platform}, which the scenario creates. */
    protected ClusterUnderTest shared() {
        return Objects.requireNonNull(shared);
    }

    /**
     * Creates the cluster, and the binding {@code shared} of the team {@code billing}.
     *
     * @param more more fields of the cluster's spec, as YAML
     */
    protected void createClusterAndBinding(String more) {
        createCluster("{namespace: billing}", more);
        bind("billing");
    }

    /**
     * Creates the cluster with the workload in its pods.
     *
     * @param teams the entries of {@code spec.agents.allow}, as YAML
     * @param more more fields of the cluster's spec, as YAML
     */
    protected void createCluster(String teams, String more) {
        type("kubectl create namespace platform");
        shared().create(3, "agents: {allow: [" + teams + "]}\n" + more);
        shared().awaitReady(3);
    }

    /** Creates the namespace of a team with the binding {@code shared}, and waits until that is ready. */
    protected void bind(String team) {
        type("kubectl create namespace " + team);
        type(withInput("kubectl -n " + team + " apply -f -", """
                apiVersion: synod.dev/v1alpha1
                kind: CoordinationBinding
                metadata: {name: shared}
                spec: {cluster: {namespace: platform, name: shared}}
                """));
        type("kubectl -n " + team + " wait --for=condition=Ready coordinationbinding/shared --timeout=3m");
    }

    /** Fails if the log of the operator's pods reports a fault. */
    protected void assertNoFaultOfTheOperator() {
        assertThat(type("kubectl -n synod-system logs -l app.kubernetes.io/component=operator --tail=-1")
                .lines()).noneMatch(LocalOperator::isFault);
    }

    /** The process of a container in the namespace of the cluster, if it runs. */
    protected Optional<ProcessHandle> process(String pod, String container) {
        return process(client().pods().inNamespace(PLATFORM).withName(pod).require(), container);
    }

    /** The process of a container in any pod, if it runs. */
    protected Optional<ProcessHandle> process(Pod pod, String container) {
        return stage().access().process(pod, container);
    }

    /** The definition of CoordinationCluster. */
    protected Definition definition() {
        return new Definition(client());
    }

    /** The client of the API server. */
    protected KubernetesClient client() {
        return stage().client();
    }

    /** A command line that gives a command this input. */
    protected static String withInput(String command, String input) {
        return command + " <<'END'\n" + input + "END";
    }

    /** See {@link Terminal#type}. */
    protected String type(String line) {
        return terminal().type(line);
    }

    /** See {@link Terminal#run}. */
    protected ProgramResult run(String line) {
        return terminal().run(line);
    }

    /** The terminal of the platform team. */
    protected Terminal terminal() {
        return Objects.requireNonNull(terminal);
    }
}
