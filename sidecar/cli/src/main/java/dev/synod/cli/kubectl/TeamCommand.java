package dev.synod.cli.kubectl;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.output.OutputOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Runs a command of synodctl in a pod of the team, so that the rights of the team apply. */
abstract class TeamCommand implements Callable<Integer> {
    @Spec CommandSpec spec = CommandSpec.create();

    @Mixin private ClusterOptions options = new ClusterOptions();

    @Mixin OutputOption output = new OutputOption();

    // spotless:off
    @Option(names = "--pod", paramLabel = "NAME",
            description = "The pod to use; default the newest one whose agent has enough memory.")
    private @Nullable String pod;

    @Option(names = "--synod-namespace", paramLabel = "NAME",
            description = "The Synod namespace to use; default that of the pod.")
    private @Nullable String synodNamespace;
    // spotless:on

    /**
     * Runs the command, and returns its exit status.
     *
     * @param best finds the pod in which a wait continues
     */
    abstract int run(Kubectl kubectl, String first, Supplier<Optional<String>> best)
            throws InterruptedException;

    /** Chooses the pod for a command such as {@code job pause}, and calls {@link #run}. */
    final int runInPod(String command) throws InterruptedException {
        Kubectl kubectl = options.inNamespace();
        TeamAgents all = TeamAgents.list(kubectl, options.name());
        TeamAgents agents = pod == null ? all.staying() : all.named(pod);
        String source = agents.source();
        if (source != null) {
            return run(kubectl, agents.best().orElseThrow(() -> new CommandException(ExitStatus.UNAVAILABLE,
                    """
                            this command could end an agent whose memory limit is below 128Mi; raise \
                            synod.dev/agent-memory-limit of one workload, or name another pod or a \
                            member with --pod""")),
                    () -> TeamAgents.list(kubectl, source).staying().best());
        }
        if (pod != null) {
            return run(kubectl, pod, () -> Optional.ofNullable(pod));
        }
        Cluster cluster = options.isBound() ? clusterOfTeam() : options.findToChange(command);
        return run(cluster.kubectl(), member(cluster).orElseThrow(cluster::withoutMembers),
                () -> member(cluster.current()));
    }

    /** A member would otherwise use its own Synod namespace, where other work may have the same name. */
    private Cluster clusterOfTeam() {
        ClusterOptions.Selected selected = options.select();
        Binding binding = Objects.requireNonNull(selected.binding());
        if (synodNamespace == null && !binding.synodNamespace().isEmpty()) {
            synodNamespace = binding.synodNamespace();
        }
        if (synodNamespace != null && selected.sidecars() instanceof Cluster cluster) {
            return cluster;
        }
        throw binding.withoutAgents();
    }

    private static Optional<String> member(Cluster cluster) {
        return cluster.bestMembers("").stream().findFirst();
    }

    /** The arguments of kubectl that run a command of synodctl for a name in a pod. */
    final List<String> words(String chosen, List<String> command, String format, List<String> flags,
            String name) {
        List<String> words =
                new ArrayList<>(List.of("exec", chosen, "--container=" + Cluster.SIDECAR, "--", "synodctl"));
        words.addAll(command);
        words.add("--output=" + format.toLowerCase(Locale.ROOT));
        words.addAll(flags);
        if (synodNamespace != null) {
            words.add("--namespace=" + synodNamespace);
        }
        words.addAll(List.of("--", name));
        return words;
    }
}
