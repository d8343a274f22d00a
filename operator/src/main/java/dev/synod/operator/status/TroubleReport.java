package dev.synod.operator.status;

import dev.synod.admin.v1.Trouble;
import dev.synod.crd.CoordinationBindingStatus;
import dev.synod.crd.CoordinationClusterStatus.Condition;
import dev.synod.crd.CoordinationClusterStatus.Truth;
import dev.synod.crd.TeamTrouble;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The troubles of one team, for the status of its bindings and for events. All texts are the operator's own,
 * because viewers can read both, and events are often exported.
 *
 * @param isHealthy the status of the condition
 * @param hasMore whether the list is incomplete
 */
public record TroubleReport(Truth isHealthy, List<TeamTrouble> troubles, boolean hasMore) {
    /** The report of a team without troubles. */
    public static final TroubleReport HEALTHY = new TroubleReport(Truth.True, List.of(), false);
    /** The report while the members cannot be asked. */
    public static final TroubleReport UNKNOWN = new TroubleReport(Truth.Unknown, List.of(), false);

    /** The owner of a cluster chooses its image, so the answers of members are checked. */
    private static final Pattern NAMESPACE = Pattern.compile("[A-Za-z0-9._-]{1,255}");
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._/-]{1,255}");
    private static final Comparator<Trouble> ORDER = Comparator.comparingInt(Trouble::getReasonValue)
            .thenComparing(Trouble::getSynodNamespace).thenComparing(Trouble::getName)
            .thenComparingInt(Trouble::getKindValue).thenComparing(it -> it.getPod().isEmpty())
            .thenComparing(Trouble::getPod);

    /**
     * The team that gets a report.
     *
     * @param namespace its Kubernetes namespace
     * @param synodNamespace that of its applications
     * @param hasPod whether it has a pod with this name that uses the cluster
     */
    public record Team(String namespace, String synodNamespace, Predicate<String> hasPod) {}

    /**
     * The report for what members say about a team. It equals the previous one while the same troubles last.
     *
     * @param before the troubles of the previous report
     */
    public static TroubleReport of(Team team, List<Trouble> reported, List<TeamTrouble> before, Instant now) {
        Set<Trouble> seen = new HashSet<>();
        List<TeamTrouble> troubles = reported.stream().filter(TroubleReport::isValid).sorted(ORDER)
                .filter(it -> seen.add(it.toBuilder().clearPod().clearKubernetesNamespace().build()))
                .limit(TeamTrouble.LISTED_MAX + 1).map(it -> trouble(team, it, before, now)).toList();
        return troubles.isEmpty()
                ? HEALTHY
                : new TroubleReport(Truth.False, troubles.stream().limit(TeamTrouble.LISTED_MAX).toList(),
                        troubles.size() > TeamTrouble.LISTED_MAX);
    }

    /** A later release may have further kinds and reasons. */
    private static boolean isValid(Trouble trouble) {
        return trouble.getKindValue() != 0 && trouble.getKind() != Trouble.Kind.UNRECOGNIZED
                && trouble.getReasonValue() != 0 && trouble.getReason() != Trouble.Reason.UNRECOGNIZED
                && NAMESPACE.matcher(trouble.getSynodNamespace()).matches()
                && NAME.matcher(trouble.getName()).matches()
                && trouble.getSynodNamespace().length() + trouble.getName().length() < 256;
    }

    private static TeamTrouble trouble(Team team, Trouble reported, List<TeamTrouble> before, Instant now) {
        String kind = word(reported.getKind().name());
        String reason = word(reported.getReason().name());
        String name = reported.getSynodNamespace().equals(team.synodNamespace())
                ? reported.getName()
                : "@" + reported.getSynodNamespace() + "/" + reported.getName();
        Optional<TeamTrouble> earlier = before.stream()
                .filter(it -> it.kind().equals(kind) && it.name().equals(name) && it.reason().equals(reason))
                .findFirst();
        // Each run of a job may fail in another pod, which is no reason for a write.
        boolean keepsPod = reported.getKind() == Trouble.Kind.KIND_JOB
                && reported.getReason() != Trouble.Reason.REASON_STUCK;
        Stream<String> kept = earlier.filter(_ -> keepsPod).map(TeamTrouble::pod).stream();
        String pod = Stream.concat(kept, Stream.of(reported.getPod())).filter(it -> !it.isEmpty())
                .filter(team.hasPod()).findFirst().orElse(null);
        return new TeamTrouble(kind, name, reason, pod,
                earlier.map(TeamTrouble::since).orElse(now.truncatedTo(ChronoUnit.SECONDS).toString()),
                nextStep(team, reported, name, pod != null));
    }

    /** REASON_MISSING_RIGHT becomes MissingRight. */
    private static String word(String constant) {
        var word = new StringBuilder();
        Stream.of(constant.split("_", -1)).skip(1).forEach(
                part -> word.append(part.charAt(0)).append(part.substring(1).toLowerCase(Locale.ROOT)));
        return word.toString();
    }

    private static String nextStep(Team team, Trouble trouble, String name, boolean hasPod) {
        String stored = trouble.getSynodNamespace() + "/" + trouble.getName();
        String command = "kubectl synod %s -n %s".formatted(switch (trouble.getKind()) {
            case KIND_JOB -> "job show " + name;
            case KIND_GROUP -> "groups --details " + stored;
            case KIND_ELECTION -> "elections " + stored;
            case KIND_LOCK, KIND_UNSPECIFIED, UNRECOGNIZED -> "locks " + stored;
        }, team.namespace());
        return switch (trouble.getReason()) {
            case REASON_MISSING_RIGHT -> """
                    correct the name, or ask the owners of the cluster for a rule in spec.access that allows \
                    read, write and hold for %s""".formatted(stored);
            case REASON_NO_SPACE -> """
                    delete values in the Synod namespace %s, or ask the owners of the cluster for more \
                    space""".formatted(trouble.getSynodNamespace());
            case REASON_STUCK -> "end the process of the work; for the details, run " + command;
            case REASON_FAILING -> "for the error, run " + command;
            // The command needs the agent of a pod, and the lack of pods is the most likely cause.
            default -> hasPod
                    ? "for the cause, run " + command
                    : "start its pods if kubectl get pods -n %s shows none that runs; otherwise run %s"
                            .formatted(team.namespace(), command);
        };
    }

    /** The reason of the event for a trouble, such as JobFailing. */
    public static String eventReason(TeamTrouble trouble) {
        return trouble.kind() + trouble.reason();
    }

    /** The text of the event for a trouble. */
    public static String note(TeamTrouble trouble) {
        return "%s. Next step: %s".formatted(summary(trouble), trouble.nextStep());
    }

    private static String summary(TeamTrouble trouble) {
        return "the %s %s %s".formatted(trouble.kind().toLowerCase(Locale.ROOT), trouble.name(),
                switch (trouble.reason()) {
                    case "MissingRight" -> "is refused, because a right is missing";
                    case "NoSpace" -> "is refused, because the state or its share of it is full";
                    case "Stuck" -> "has work that was told to stop, but still runs";
                    case "Failing" -> "is failing";
                    case "Overdue" -> "is overdue";
                    case "Unserved" -> "has shards without an owner";
                    case "Missed" -> "has missed its latest planned time";
                    default -> "is in trouble";
                });
    }

    /**
     * Adds the condition and the list to the status of a ready binding.
     *
     * @param report null if the members have not been asked yet, which keeps what the binding shows
     * @param before the stored status
     */
    public static CoordinationBindingStatus addTo(CoordinationBindingStatus status,
            @Nullable TroubleReport report, @Nullable CoordinationBindingStatus before, Instant now) {
        Optional<Condition> earlier = before == null
                ? Optional.empty()
                : before.conditions().stream().filter(TroubleReport::isOwn).findFirst();
        List<Condition> conditions =
                new ArrayList<>(status.conditions().stream().filter(it -> !isOwn(it)).toList());
        List<TeamTrouble> troubles = List.of();
        if (status.agent() != null && report == null) {
            earlier.ifPresent(conditions::add);
            troubles = before == null ? List.of() : before.troubles();
        } else if (status.agent() != null && report != null) {
            String since = earlier.filter(it -> it.status() == report.isHealthy)
                    .map(Condition::lastTransitionTime)
                    .orElse(now.truncatedTo(ChronoUnit.SECONDS).toString());
            conditions.add(new Condition(CoordinationBindingStatus.WORK_HEALTHY, report.isHealthy,
                    report.reason(), report.message(), since, status.observedGeneration()));
            troubles = report.troubles;
        }
        return new CoordinationBindingStatus(status.observedGeneration(), conditions, status.agent(),
                troubles);
    }

    private static boolean isOwn(Condition condition) {
        return condition.type().equals(CoordinationBindingStatus.WORK_HEALTHY);
    }

    private String reason() {
        return switch (isHealthy) {
            case True -> "Healthy";
            case False -> eventReason(troubles.getFirst());
            case Unknown -> "Unknown";
        };
    }

    private String message() {
        return switch (isHealthy) {
            case True -> "no job or group of this namespace is in trouble";
            case False -> summary(troubles.getFirst()) + (hasMore
                    ? "; status.troubles lists the first cases, and kubectl synod jobs and groups show all"
                    : "; see status.troubles");
            case Unknown -> "no leader of the cluster reports on jobs and groups; ask its owners";
        };
    }
}
