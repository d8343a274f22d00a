package dev.synod.cli.kubectl;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.spec.inject.AgentPod;
import dev.synod.spec.inject.LeaderInjection;
import dev.synod.spec.schema.Quantities;
import java.math.BigDecimal;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The running agents of a Kubernetes namespace. A command in one counts towards its memory limit. */
record TeamAgents(List<Json> pods) {
    private static final BigDecimal MEMORY_MIN = BigDecimal.valueOf(128 << 20);
    /** An overview is larger than a job, and the live page keeps its command running. */
    private static final BigDecimal OVERVIEW_MEMORY_MIN = BigDecimal.valueOf(192 << 20);
    private static final int CANDIDATES_MAX = 3;
    /** The newest pod stays longest in a rollout. The agent of a leader needs its memory for connections. */
    private static final Comparator<Json> BEST_FIRST = Comparator
            .comparing((Json pod) -> pod.text("metadata", "labels", LeaderInjection.LEADER).isEmpty())
            .thenComparing(pod -> pod.text("metadata", "creationTimestamp")).reversed();

    /** @param of the binding or cluster; null for all */
    static TeamAgents list(Kubectl kubectl, @Nullable String of) {
        return new TeamAgents(
                kubectl.list("pods", "--selector=" + AgentPod.AGENT_OF + (of == null ? "" : "=" + of))
                        .stream()
                        .filter(pod -> Cluster.sidecarOf(pod).text("started").equals("true")).toList());
    }

    /** Without the pods that are being deleted. */
    TeamAgents staying() {
        return where(pod -> pod.text("metadata", "deletionTimestamp").isEmpty());
    }

    TeamAgents named(String name) {
        return where(pod -> pod.name().equals(name));
    }

    /** Those of these bindings. */
    TeamAgents of(List<String> bindings) {
        return where(pod -> bindings.contains(pod.text("metadata", "labels", AgentPod.AGENT_OF)));
    }

    /** Those that a command cannot push over their memory limit. */
    private TeamAgents withRoom(BigDecimal limitMin) {
        return where(pod -> Quantities
                .amount(Json.find(pod.list("spec", "initContainers"), Cluster.SIDECAR, "name")
                        .text("resources", "limits", "memory"))
                .or(() -> Quantities.amount(pod.text("spec", "resources", "limits", "memory")))
                .filter(limit -> limit.compareTo(limitMin) < 0).isEmpty());
    }

    private TeamAgents where(Predicate<Json> condition) {
        return new TeamAgents(pods.stream().filter(condition).toList());
    }

    /** Their binding or cluster; null without pods. */
    @Nullable
    String source() {
        List<String> sources = pods.stream().map(pod -> pod.text("metadata", "labels", AgentPod.AGENT_OF))
                .distinct().sorted().toList();
        if (sources.size() > 1) {
            throw new CommandException(ExitStatus.USAGE,
                    "the pods use several bindings or clusters; select one with --cluster: "
                            + String.join(", ", sources));
        }
        return sources.isEmpty() ? null : sources.getFirst();
    }

    /** The pod for a short command. */
    Optional<String> best() {
        return withRoom(MEMORY_MIN).pods.stream().min(BEST_FIRST).map(Json::name);
    }

    /** The pods that are best suited to read overviews. */
    List<String> forOverviews(String avoided) {
        return withRoom(OVERVIEW_MEMORY_MIN).pods.stream()
                .sorted(Comparator.comparing((Json pod) -> pod.name().equals(avoided))
                        .thenComparing(BEST_FIRST))
                .limit(CANDIDATES_MAX).map(Json::name).toList();
    }
}
