package dev.synod.operator.leader;

import dev.synod.operator.leader.CandidatePod.Feature;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decides about the labels of one group, from its pods and their latest answers. It needs no other memory, so
 * another operator can continue after any patch.
 *
 * <ol>
 *   <li>A pod loses the label when it says no, or when another one says yes. Silence alone changes nothing,
 *   so a leader that only the operator cannot reach keeps serving.
 *   <li>The pod that says yes gets the label after all others have lost it.
 *   <li>A pod with a route passes its clients to any leader. So it loses the label only after another pod has
 *   got it, and the Service never lacks an endpoint.
 *   <li>A copy always loses the label. The next leader is not in its group.
 *   <li>A leader that is not ready is asked to hand over if a standby is ready. A pod that has left its
 *   workload is not ready.
 *   <li>A deleted pod keeps its route open until it is notified that it has no label, or that no pod is left.
 * </ol>
 *
 * <p>It does not read the election. Clients choose their own names there, so a name does not identify a pod.
 */
final class LeaderRule {
    private static final String BEHIND_A_STRANGER = """
            its agent waits behind another leader, which synodctl election show names. If the application \
            campaigns itself, for example with synodctl election run, remove synod.dev/leader-port. \
            Otherwise stop that leader, or choose another election""";

    private final Map<CandidatePod, Answer> answers;
    private final Optional<CandidatePod> leader;

    /** A lasting problem of a pod, as an event. */
    record Problem(String reason, String note) {}

    /** A pod gets the label and the deletion cost of the leader, or loses them. */
    record Change(CandidatePod pod, boolean leads) {}

    LeaderRule(Map<CandidatePod, Answer> answers) {
        this.answers = answers;
        // If two say yes, one answer is outdated. The label stays until the next answers show which one.
        this.leader = answers.keySet().stream()
                .filter(pod -> answers.get(pod) == Answer.LEADING && !pod.isCopy())
                .max(Comparator.comparing(CandidatePod::labelled).thenComparing(CandidatePod::name));
    }

    /** Whether to ask a pod again. Standbys are not asked while a ready pod leads. */
    boolean asks(CandidatePod pod) {
        return !pod.address().isEmpty() && (leader.filter(CandidatePod::ready).isEmpty()
                || answers.get(pod) == Answer.LEADING || isUnlisted(pod));
    }

    /** Whether to notify a pod that its route may close. A deleted pod cannot see its own labels change. */
    boolean isUnlisted(CandidatePod pod) {
        return pod.terminating() && pod.has(Feature.ROUTE) && answerOf(pod) != Answer.LEADING
                && (!pod.labelled() || answers.keySet().stream().allMatch(CandidatePod::terminating));
    }

    /** The changes, in the order in which they must be made. */
    List<Change> changes() {
        return answers.keySet().stream().map(pod -> new Change(pod, isLeader(pod))).filter(this::isNeeded)
                .sorted(Comparator.comparingInt(it -> it.leads ? 1 : it.pod.has(Feature.ROUTE) ? 2 : 0))
                .toList();
    }

    private boolean isNeeded(Change change) {
        CandidatePod pod = change.pod;
        if (change.leads) {
            return !pod.labelled() || pod.cost().isEmpty();
        }
        return (pod.labelled() || pod.cost().equals(CandidatePod.COST_OF_LEADER))
                && (leader.isPresent() || pod.isCopy() || answerOf(pod).isNo() && !pod.has(Feature.ROUTE));
    }

    /** Whether to ask a pod to hand over. A pod that stops does so by itself. */
    boolean shouldHandOver(CandidatePod pod) {
        return isLeader(pod) && !pod.ready() && !pod.terminating() && pod.has(Feature.HANDOVER)
                && answers.keySet().stream()
                        .anyMatch(it -> it.ready() && !it.terminating() && answerOf(it) == Answer.STANDBY);
    }

    /** Why the Service does not work, as far as this pod shows it. */
    Optional<Problem> problem(CandidatePod pod) {
        if (pod.terminating()) {
            return Optional.empty();
        }
        if (pod.has(Feature.LEFT_WORKLOAD)) {
            return leader.filter(pod::equals).map(_ -> new Problem("LeaderLeftWorkload", """
                    the pod has left its workload, but still leads the election %s. Use synodctl election \
                    transfer, or delete the pod""".formatted(pod.group().election())));
        }
        if (leader.isPresent()) {
            return isLeader(pod) && !pod.ready()
                    ? Optional.of(new Problem("LeaderNotReady",
                            """
                                    the pod leads the election %s, but is not ready, and has not handed over \
                                    to a ready standby; check its readiness probe"""
                                    .formatted(pod.group().election())))
                    : Optional.empty();
        }
        String cause = switch (answerOf(pod)) {
            case NONE, LEADING -> "";
            case SILENT -> """
                    the agent of this pod does not answer on port %d. Check that it runs and reaches its \
                    cluster, and that NetworkPolicies and the service mesh let the operator reach this port"""
                    .formatted(pod.port());
            case STRANGER -> "another pod answers at the address of this pod. Delete this pod";
            case STANDBY -> pod.has(Feature.GATE) ? BEHIND_A_STRANGER : """
                    this pod does not lead. Check with synodctl election show that it campaigns, in the \
                    Synod namespace of its agent or of synod.dev/election-namespace, and that no other \
                    application uses this election""";
            case UNHEALTHY -> """
                    the application fails the check of its agent. It must listen on the address of the pod, \
                    not only on loopback, on each port in synod.dev/leader-port. The log of the container \
                    synod has the failure""";
            case UNAVAILABLE -> """
                    the agent cannot campaign. It needs a quorum, and the rights hold and read for the \
                    election. The log of the container synod has the reason""";
        };
        return cause.isEmpty()
                ? Optional.empty()
                : Optional.of(new Problem("NoLeader", "no pod reports that it leads the election %s: %s"
                        .formatted(pod.group().election(), cause)));
    }

    private boolean isLeader(CandidatePod pod) {
        return leader.filter(pod::equals).isPresent();
    }

    private Answer answerOf(CandidatePod pod) {
        return answers.getOrDefault(pod, Answer.NONE);
    }
}
