package dev.synod.cli.kubectl;

import static java.util.stream.Collectors.joining;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that select a cluster. */
final class ClusterOptions {
    private static final int NAMED_MAX = 10;

    // spotless:off
    @Option(names = "--cluster", paramLabel = "NAME",
            description = "The CoordinationCluster; needed only if there are several.")
    private @Nullable String name;

    @Option(names = {"-n", "--namespace"}, paramLabel = "NAME",
            description = """
                    The Kubernetes namespace. The default is that of the context, or all namespaces if it \
                    has no such cluster.""")
    private @Nullable String namespace;

    @Option(names = "--context", paramLabel = "NAME", description = "The context of kubectl.")
    private @Nullable String context;

    @Option(names = "--kubeconfig", paramLabel = "FILE", description = "The configuration file of kubectl.")
    private @Nullable String kubeconfig;

    @Option(names = "--kubectl", hidden = true)
    private String program = "kubectl";
    // spotless:on

    /** Runs kubectl without a namespace. */
    Kubectl kubectl() {
        Kubectl kubectl = new Kubectl(List.of(program));
        kubectl = kubeconfig == null ? kubectl : kubectl.with("--kubeconfig=" + kubeconfig);
        return context == null ? kubectl : kubectl.with("--context=" + context);
    }

    /** Reads the only cluster that the options allow. */
    Cluster find() {
        List<Cluster> found = namespace == null ? list() : list("--namespace=" + namespace);
        if (found.isEmpty() && namespace == null) {
            found = inAllNamespaces();
        }
        if (found.isEmpty()) {
            throw new CommandException(ExitStatus.NO, """
                    no CoordinationCluster%s was found%s; check --cluster, --namespace and --context"""
                    .formatted(name == null ? "" : " " + name,
                            namespace == null ? "" : " in the namespace " + namespace));
        }
        if (found.size() > 1) {
            throw new CommandException(ExitStatus.USAGE,
                    "there are %s clusters; select one with --namespace and --cluster: %s".formatted(
                            found.size(),
                            found.stream().limit(NAMED_MAX).map(Cluster::toString).collect(joining(", "))));
        }
        return found.getFirst();
    }

    private List<Cluster> inAllNamespaces() {
        try {
            return list("--all-namespaces");
        } catch (CommandException e) {
            if (e.status() == ExitStatus.DENIED) {
                return List.of(); // most users may read only some namespaces
            }
            throw e;
        }
    }

    private List<Cluster> list(String... scope) {
        return kubectl().list(Cluster.KIND, scope).stream()
                .filter(object -> name == null || object.name().equals(name))
                .map(object -> new Cluster(
                        kubectl().with("--namespace=" + object.text("metadata", "namespace")), object))
                .toList();
    }
}
