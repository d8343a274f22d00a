package dev.synod.operator.reconcile;

import dev.synod.operator.model.DesiredObjects;
import dev.synod.operator.model.Names;
import dev.synod.operator.observe.ObjectReader;
import dev.synod.operator.observe.ObservedObjects;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Finds out with dry runs whether the members of a cluster may have the default priority class. The class may
 * be missing, or a quota or a policy may forbid it, and none of that may keep a member from being created.
 * Any thread.
 */
final class PriorityCheck {
    private static final Duration TRIED_AGAIN = Duration.ofMinutes(5);
    /** In a rollout, the StatefulSet may have just taken the last place in a quota for the class. */
    private static final Duration SETTLED = Duration.ofSeconds(30);

    private final KubernetesClient client;
    private final Map<Names, Refusal> refusals = new ConcurrentHashMap<>();

    private record Refusal(String message, Instant at, boolean counts) {}

    PriorityCheck(KubernetesClient client) {
        this.client = client;
    }

    /** The desired objects, without the class if their pods cannot have it. */
    DesiredObjects admissible(DesiredObjects desired, ObservedObjects objects) {
        refusals.values().removeIf(it -> objects.at().isAfter(it.at().plus(TRIED_AGAIN)));
        if (!desired.hasDefaultPriority()) {
            refusals.remove(desired.names());
            return desired;
        }
        StatefulSet voters = objects.voters();
        boolean isInUse = voters != null && desired.settings().priorityClass()
                .equals(voters.getSpec().getTemplate().getSpec().getPriorityClassName());
        // A quota that has room for exactly the members would refuse one more pod.
        if (isInUse && !lacksPods(objects)) {
            refusals.remove(desired.names());
            return desired;
        }
        DesiredObjects plain = desired.withoutDefaultPriority();
        if (refusals.containsKey(desired.names()) && !lacksPods(objects)) {
            return plain;
        }
        try {
            return isRefused(desired, isInUse, objects.at()) ? plain : desired;
        } catch (KubernetesClientException e) {
            return isInUse || voters == null ? desired : plain; // a later pass tries again
        }
    }

    private boolean isRefused(DesiredObjects desired, boolean isInUse, Instant now) {
        Optional<String> refusal = tried(desired.samplePod());
        boolean refusesAll = refusal.isPresent()
                && tried(desired.withoutDefaultPriority().samplePod()).isPresent();
        if (refusal.isEmpty() || isInUse && refusesAll) {
            refusals.remove(desired.names());
            return false;
        }
        Refusal earlier = refusals.get(desired.names());
        Instant since = earlier == null ? now : earlier.at();
        boolean counts = !isInUse || now.isAfter(since.plus(SETTLED));
        String message = """
                new members do not get the priority class %s, so applications can preempt them. %s, or set \
                spec.scheduling.priorityClassName. A dry run failed: %s""".formatted(
                desired.settings().priorityClass(),
                refusesAll ? "Allow the operator one more pod, so that it can test the class" : "Allow it",
                refusal.get());
        refusals.put(desired.names(), new Refusal(message, since, counts));
        return counts;
    }

    /** Why the members of a cluster do not get the class. */
    Optional<String> warning(Names names) {
        return Optional.ofNullable(refusals.get(names)).filter(Refusal::counts).map(Refusal::message);
    }

    private static boolean lacksPods(ObservedObjects objects) {
        return objects.voters() == null
                || objects.pods().size() < Stream.of(objects.voters(), objects.observers())
                        .filter(Objects::nonNull).mapToInt(set -> ObjectReader.replicas(set).count()).sum();
    }

    private Optional<String> tried(Pod pod) {
        try {
            client.resource(pod).dryRun().create();
            return Optional.empty();
        } catch (KubernetesClientException e) {
            // Admission webhooks refuse with 400 by default.
            if (!ExpectedFailures.isRefusal(e) && e.getCode() != HttpURLConnection.HTTP_BAD_REQUEST) {
                throw e;
            }
            return Optional.of(ExpectedFailures.message(e));
        }
    }
}
