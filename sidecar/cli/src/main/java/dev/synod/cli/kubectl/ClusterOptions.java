package dev.synod.cli.kubectl;

import static java.util.stream.Collectors.joining;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import java.io.Console;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options that select a cluster. */
final class ClusterOptions {
    private static final int NAMED_MAX = 10;
    /** Options of kubectl with a value. The help of the plugin lists them once, and not for each command. */
    private static final List<String> PASSED_ON = List.of("--as", "--as-group", "--as-uid", "--user",
            "--token", "--server", "--certificate-authority", "--client-certificate", "--client-key",
            "--tls-server-name", "--request-timeout", "--cache-dir");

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

    @Option(names = "--insecure-skip-tls-verify", hidden = true)
    private @Nullable Boolean insecure;

    @Option(names = "--kubectl", hidden = true)
    private String program = "kubectl";
    // spotless:on

    private final List<OptionSpec> passedOn = PASSED_ON.stream().map(option -> OptionSpec.builder(option)
            .type(String[].class).arity("1").paramLabel("VALUE").hidden(true).build()).toList();

    @Spec
    void declare(CommandSpec spec) {
        passedOn.forEach(spec::addOption);
    }

    /** Runs kubectl without a namespace. */
    Kubectl kubectl() {
        List<String> start = new ArrayList<>(List.of(program));
        if (kubeconfig != null) {
            start.add("--kubeconfig=" + kubeconfig);
        }
        if (context != null) {
            start.add("--context=" + context);
        }
        if (insecure != null) {
            start.add("--insecure-skip-tls-verify=" + insecure);
        }
        for (OptionSpec option : passedOn) {
            option.stringValues().forEach(value -> start.add(option.longestName() + "=" + value));
        }
        return new Kubectl(start);
    }

    /** Runs kubectl in the selected namespace, or in that of the context. */
    Kubectl inNamespace() {
        return namespace == null ? kubectl() : kubectl().with("--namespace=" + namespace);
    }

    /** The value of {@code --cluster}. */
    @Nullable
    String name() {
        return name;
    }

    /**
     * What the options select. At least one of the two is set.
     *
     * @param cluster null if the user may not read the cluster of the binding
     * @param binding null unless it leads to the cluster
     */
    record Selected(@Nullable Cluster cluster, @Nullable Binding binding) {
        /** The members if the user may start commands in them, and otherwise the agents of the team. */
        Sidecars sidecars() {
            return binding == null || cluster != null && mayExec(cluster)
                    ? Objects.requireNonNull(cluster)
                    : binding;
        }

        private static boolean mayExec(Cluster cluster) {
            try {
                cluster.kubectl().text("auth", "can-i", "create", "pods", "--subresource=exec");
                return true;
            } catch (CommandException e) {
                return false; // "no" has the exit status 1
            }
        }
    }

    /** Selects the only cluster that the options allow: in the namespace, of a binding there, or anywhere. */
    Selected select() {
        List<Cluster> found = clusters(name, selected());
        List<Binding> bindings = found.isEmpty() ? bindings() : List.of();
        if (bindings.size() > 1) {
            throw new CommandException(ExitStatus.USAGE,
                    "the namespace uses %s clusters; select one of its bindings with --cluster: %s".formatted(
                            bindings.size(), bindings.stream().limit(NAMED_MAX).map(it -> it.object().name())
                                    .collect(joining(", "))));
        }
        return bindings.isEmpty()
                ? new Selected(only(found.isEmpty() ? anywhere() : found), null)
                : new Selected(follow(bindings.getFirst()), bindings.getFirst());
    }

    /** The same for a command that needs the cluster itself. */
    Cluster find() {
        Selected selected = select();
        Cluster cluster = selected.cluster();
        if (cluster == null) {
            throw new CommandException(ExitStatus.DENIED,
                    "%s, which you may not read; ask its owners, or see kubectl synod status"
                            .formatted(selected.binding()));
        }
        return cluster;
    }

    /** Whether the namespace has a binding, but no cluster. */
    boolean isBound() {
        return !bindings().isEmpty() && clusters(name, selected()).isEmpty();
    }

    /**
     * The same for a command that changes the cluster. It does not follow a binding, because that cluster
     * serves other teams too. At a terminal, it asks before it leaves the namespace of the context.
     */
    Cluster findToChange(String command) {
        List<Cluster> found = clusters(name, selected());
        if (!found.isEmpty()) {
            return only(found);
        }
        found = anywhere();
        List<Binding> bindings = found.isEmpty() ? bindings() : List.of();
        if (!bindings.isEmpty()) {
            Binding binding = bindings.getFirst();
            throw new CommandException(ExitStatus.NO,
                    "%s; to change that cluster for all its teams, give --namespace %s --cluster %s"
                            .formatted(binding, binding.clusterNamespace(), binding.cluster()));
        }
        Cluster cluster = only(found);
        Console terminal = Kubectl.terminal();
        if (terminal == null) {
            return cluster;
        }
        String answer = terminal.readLine(
                "The cluster %s is not in the namespace of your context. Run %s for it? [y/N] ", cluster,
                command);
        if (answer == null || !answer.strip().matches("(?i)y(es)?")) {
            throw new CommandException(ExitStatus.NO,
                    "nothing was changed; select a cluster with --namespace, which also avoids the question");
        }
        return cluster.current();
    }

    private Cluster only(List<Cluster> found) {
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

    private String[] selected() {
        return namespace == null ? new String[0] : new String[] {"--namespace=" + namespace};
    }

    private List<Cluster> anywhere() {
        try {
            return namespace == null ? clusters(name, "--all-namespaces") : List.of();
        } catch (CommandException e) {
            if (e.status() == ExitStatus.DENIED) {
                return List.of(); // most users may read only some namespaces
            }
            throw e;
        }
    }

    /** One binding for each cluster that the namespace uses. --cluster may name either of the two. */
    private List<Binding> bindings() {
        List<Json> objects;
        try {
            objects = kubectl().list(Binding.KIND, selected());
        } catch (CommandException e) {
            return List.of(); // the user may not read bindings
        }
        Map<Json, List<Json>> byCluster = new LinkedHashMap<>();
        objects.stream()
                .filter(it -> name == null || name.equals(it.name())
                        || name.equals(it.text("spec", "cluster", "name")))
                .forEach(it -> byCluster.computeIfAbsent(it.at("spec", "cluster"), _ -> new ArrayList<>())
                        .add(it));
        return byCluster.values().stream()
                .map(alike -> new Binding(
                        kubectl().with("--namespace=" + alike.getFirst().text("metadata", "namespace")),
                        alike.getFirst(), alike.stream().map(Json::name).toList()))
                .toList();
    }

    /** The cluster of a binding; null if the user may not read it. */
    private @Nullable Cluster follow(Binding binding) {
        List<Cluster> found;
        try {
            found = clusters(binding.cluster(), "--namespace=" + binding.clusterNamespace());
        } catch (CommandException e) {
            if (e.status() == ExitStatus.DENIED) {
                return null;
            }
            throw e;
        }
        if (found.isEmpty()) {
            throw new CommandException(ExitStatus.NO,
                    "%s, which does not exist; correct its spec.cluster".formatted(binding));
        }
        return found.getFirst();
    }

    private List<Cluster> clusters(@Nullable String named, String... scope) {
        return kubectl().list(Cluster.KIND, scope).stream()
                .filter(object -> named == null || object.name().equals(named))
                .map(object -> new Cluster(
                        kubectl().with("--namespace=" + object.text("metadata", "namespace")), object))
                .toList();
    }
}
