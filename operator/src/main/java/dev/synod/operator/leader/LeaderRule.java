package dev.synod.operator.leader;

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
 * </ol>
 *
 * <p>It does not read the election. Clients choose their own names there, so a name does not identify a pod.
 */
final class LeaderRule {
    private final Map<Candidate, Answer> answers;
    private final Optional<Candidate> leader;

    /** A lasting problem of a pod, as an event. */
    record Problem(String reason, String note) {}

    LeaderRule(Map<Candidate, Answer> answers) {
        this.answers = answers;
        // If two say yes, one answer is outdated. The label stays until the next answers show which one.
        this.leader = answers.keySet().stream().filter(pod -> answers.get(pod) == Answer.LEADING)
                .max(Comparator.comparing(Candidate::labelled).thenComparing(Candidate::name));
    }

    /** Whether to ask a pod again. Standbys are not asked while a pod leads. */
    boolean asks(Candidate pod) {
        return !pod.address().isEmpty() && (leader.isEmpty() || answers.get(pod) == Answer.LEADING);
    }

    /** The pods whose label must be removed or added, in this order. */
    List<Candidate> changes() {
        return answers.keySet().stream()
                .filter(pod -> isLeader(pod)
                        ? !pod.labelled()
                        : pod.labelled() && (leader.isPresent() || answerOf(pod).isNo()))
                .sorted(Comparator.comparing(this::isLeader)).toList();
    }

    /** Why the Service does not work, as far as this pod shows it. */
    Optional<Problem> problem(Candidate pod) {
        if (pod.terminating()) {
            return Optional.empty();
        }
        if (leader.isPresent()) {
            return isLeader(pod) && !pod.ready()
                    ? Optional.of(new Problem("LeaderNotReady", """
                            the pod leads the election %s, but is not ready, so its Service does not use it; \
                            check its readiness probe""".formatted(pod.group().election())))
                    : Optional.empty();
        }
        String cause = switch (answerOf(pod)) {
            case NONE, LEADING -> "";
            case SILENT -> """
                    the agent of this pod does not answer on port %d. Check that it runs and reaches its \
                    cluster, and that NetworkPolicies and the service mesh let the operator reach this port"""
                    .formatted(pod.port());
            case STRANGER -> "another pod answers at the address of this pod. Delete this pod";
            case STANDBY -> """
                    this pod does not lead. Check with synodctl election show that it campaigns, in the \
                    Synod namespace of its agent or of synod.dev/election-namespace, and that no other \
                    application uses this election""";
            case UNHEALTHY -> """
                    the application fails the check of its agent. It must listen on the address of the pod, \
                    on the port in synod.dev/leader-port""";
            case UNAVAILABLE -> "the agent cannot campaign. The log of the container synod has the reason";
        };
        return cause.isEmpty()
                ? Optional.empty()
                : Optional.of(new Problem("NoLeader", "no pod reports that it leads the election %s: %s"
                        .formatted(pod.group().election(), cause)));
    }

    private boolean isLeader(Candidate pod) {
        return leader.filter(pod::equals).isPresent();
    }

    private Answer answerOf(Candidate pod) {
        return answers.getOrDefault(pod, Answer.NONE);
    }
}
