package dev.synod.e2e.kubernetes;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The chart as a release in its own namespace. Its operator manages the namespace of the run. All its objects
 * are in these two namespaces.
 */
public final class HelmRelease implements AutoCloseable {
    private static final Path CHART =
            Path.of(System.getProperty("synod.e2e.tree", "."), "charts", "synod").toAbsolutePath();
    private static final String NAME = "synod";
    /** The name of the Deployment and of the Lease. */
    private static final String OPERATOR = "synod-operator";
    private static final Duration PATIENCE = Duration.ofMinutes(5);

    private final KubernetesClient client;
    private final TestNamespace namespace;
    private final Path home;
    private final List<String> values;

    /** Creates a namespace with the pod security level restricted; {@link #run} installs the release. */
    public HelmRelease(Stage stage) {
        client = stage.client();
        namespace = new TestNamespace(client);
        Runtime.getRuntime().addShutdownHook(new Thread(namespace::leave, "release-end"));
        try {
            home = Files.createTempDirectory("synod-helm-");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        // The definition and the roles for users are shared, because they are not in a namespace. An upgrade
        // needs resources for a third pod.
        values = List.of("crds.create=false", "rbac.aggregate=false", "resources.requests.cpu=20m",
                "watch.namespaces={" + stage.namespace() + "}",
                "image.tag=" + tag(System.getProperty("synod.e2e.operatorImage",
                        "synod/operator:0.12.0-SNAPSHOT")));
    }

    /** The tag of an image. */
    public static String tag(String image) {
        return image.substring(image.lastIndexOf(':') + 1);
    }

    /** The chart of this tree. */
    public static Path chart() {
        return CHART;
    }

    /** Copies the chart with another version. */
    public Path chartOfVersion(String version) {
        Path copy = home.resolve("chart-" + version);
        try (Stream<Path> files = Files.walk(CHART)) {
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve(CHART.relativize(file)));
            }
            Path about = copy.resolve("Chart.yaml");
            Files.writeString(about, Files.readString(about)
                    .replaceAll("(?m)^(version|appVersion): .*$", "$1: " + version));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return copy;
    }

    /**
     * Installs or upgrades, and waits until all pods of the operator are ready.
     *
     * @param verb {@code install} or {@code upgrade}
     * @param more more values, in the form of {@code --set}
     */
    public ProgramResult apply(String verb, Path chart, String... more) {
        return apply(verb, chart, List.of(), more);
    }

    /** Installs or upgrades with more options of helm. */
    public ProgramResult apply(String verb, Path chart, List<String> options, String... more) {
        List<String> arguments =
                new ArrayList<>(List.of(verb, NAME, chart.toString(), "--wait", "--timeout=5m"));
        arguments.addAll(options);
        ProgramResult result = run(withValues(arguments, more));
        if (result.status() != 0) {
            throw new AssertionError(
                    "helm " + verb + " exited with status " + result.status() + ": " + result.err());
        }
        return result;
    }

    /** The options that make objects of another owner a part of the release, as the docs name them. */
    public List<String> takeOwnership() {
        return run(List.of("version", "--short")).out().startsWith("v3.")
                ? List.of("--take-ownership")
                : List.of("--take-ownership", "--force-conflicts");
    }

    /** Runs an installation with these values as a dry run. */
    public ProgramResult tryInstall(List<String> options, String... more) {
        List<String> arguments = new ArrayList<>(
                List.of("install", "tried", CHART.toString(), "--dry-run=server"));
        arguments.addAll(options);
        return run(withValues(arguments, more));
    }

    private List<String> withValues(List<String> arguments, String... more) {
        List<String> all = new ArrayList<>(arguments);
        values.forEach(value -> all.addAll(List.of("--set", value)));
        List.of(more).forEach(value -> all.addAll(List.of("--set", value)));
        return all;
    }

    /** Uninstalls the release, and waits until its pods are deleted. */
    public void uninstall() {
        ProgramResult result = run(List.of("uninstall", NAME, "--wait", "--timeout=5m"));
        if (result.status() != 0) {
            throw new AssertionError(
                    "helm uninstall exited with status " + result.status() + ": " + result.err());
        }
        Waiting.until("the end of the operator's pods", PATIENCE, () -> pods().isEmpty(),
                () -> pods().size() + " left");
    }

    private ProgramResult run(List<String> arguments) {
        List<String> line = new ArrayList<>(List.of(System.getProperty("synod.e2e.helm", "helm")));
        line.addAll(arguments);
        line.addAll(List.of("--namespace", namespace.name()));
        ProcessBuilder builder = new ProcessBuilder(line);
        for (String kind : List.of("CACHE", "CONFIG", "DATA")) {
            builder.environment().put("HELM_" + kind + "_HOME", home.toString());
        }
        return ProgramResult.of(builder, home);
    }

    /** The pods of the operator. */
    public List<Pod> pods() {
        return client.pods().inNamespace(namespace.name())
                .withLabel("app.kubernetes.io/component", "operator").list().getItems();
    }

    /** The active pod of the operator, according to the Lease; empty if there is none. */
    public String holder() {
        var lease = client.leases().inNamespace(namespace.name()).withName(OPERATOR).get();
        String holder = lease == null ? null : lease.getSpec().getHolderIdentity();
        return holder == null ? "" : holder;
    }

    /** Waits until another existing pod is active. */
    public Duration awaitHolderOtherThan(String before) {
        return Waiting.until("another operator", PATIENCE, () -> !holder().equals(before)
                && pods().stream().anyMatch(pod -> pod.getMetadata().getName().equals(holder())),
                () -> "the Lease is held by '" + holder() + "'");
    }

    /**
     * Deletes a pod of the operator: at once, like the failure of its machine, or with time to release the
     * Lease.
     */
    public void deletePod(String pod, boolean atOnce) {
        var resource = client.pods().inNamespace(namespace.name()).withName(pod);
        if (atOnce) {
            resource.withGracePeriod(0).delete();
        } else {
            resource.delete();
        }
    }

    /** The faults in the logs of the existing pods. */
    public List<String> faults() {
        return pods().stream().flatMap(pod -> client.pods().inNamespace(namespace.name())
                .withName(pod.getMetadata().getName()).getLog().lines())
                .filter(LocalOperator::isFault)
                .toList();
    }

    @Override
    public void close() {
        namespace.close();
        try (Stream<Path> files = Files.walk(home)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
