package dev.synod.operator.inject;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.OwnerReference;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/** Remembers the workloads whose pods the webhook refuses, because no pod shows that. Thread-safe. */
public final class RefusedPods {
    static final int WORKLOADS_MAX = 100;
    /** A controller of Kubernetes tries again within 1,000 s, if it still wants the pod. */
    static final Duration FORGET_AFTER = Duration.ofMinutes(17);
    private static final int NAME_LENGTH_MAX = 63;
    private static final String HASH = "pod-template-hash";
    private static final String NO_OWNER = "(no owner)";

    private final InstantSource clock;
    private final LinkedHashMap<Workload, Refusals> refused = new LinkedHashMap<>();

    /** The owner of a pod, or all pods of a namespace without one, because their names rarely repeat. */
    public record Workload(String namespace, String name) {}

    private record Refusals(Instant first, Instant last) {}

    RefusedPods(InstantSource clock) {
        this.clock = clock;
    }

    /** Notes the answer to the request for a pod. */
    synchronized void answered(JsonNode request, boolean isAllowed) {
        if (request.path("dryRun").asBoolean()) {
            return;
        }
        forgetOld();
        JsonNode pod = request.at("/object/metadata");
        Workload workload = workloadOf(request.path("namespace").asText(),
                pod.at("/ownerReferences/0/name").asText(NO_OWNER),
                pod.path("labels").path(HASH).asText());
        Refusals earlier = refused.remove(workload);
        if (!isAllowed) {
            Instant now = clock.instant();
            refused.put(workload, new Refusals(earlier == null ? now : earlier.first, now));
            if (refused.size() > WORKLOADS_MAX) {
                refused.pollFirstEntry();
            }
        }
    }

    /** Notes a pod that exists. If it is new, another operator has admitted it. */
    public synchronized void exists(ObjectMeta pod) {
        Workload workload = workloadOf(pod.getNamespace(),
                pod.getOwnerReferences().stream().map(OwnerReference::getName).findFirst()
                        .orElse(NO_OWNER),
                pod.getLabels().getOrDefault(HASH, ""));
        Refusals refusals = refused.get(workload);
        if (refusals != null && Instant.parse(pod.getCreationTimestamp()).isAfter(refusals.first)) {
            refused.remove(workload);
        }
    }

    /** All ReplicaSets of a Deployment are one workload, so that a corrected one ends the refusals. */
    private static Workload workloadOf(String namespace, String owner, String hash) {
        int suffix = owner.endsWith("-" + hash) ? hash.length() + 1 : 0;
        return new Workload(shortened(namespace), shortened(owner.substring(0, owner.length() - suffix)));
    }

    private static String shortened(String name) {
        return name.substring(0, Math.min(name.length(), NAME_LENGTH_MAX));
    }

    private void forgetOld() {
        Instant oldest = clock.instant().minus(FORGET_AFTER);
        refused.values().removeIf(refusals -> refusals.last.isBefore(oldest));
    }

    /**
     * For each workload, the time between its first and its last refusal. It does not grow by itself, because
     * the workload may have been deleted since.
     */
    public synchronized Map<Workload, Duration> durations() {
        forgetOld();
        Map<Workload, Duration> durations = new HashMap<>();
        refused.forEach((workload, it) -> durations.put(workload, Duration.between(it.first, it.last)));
        return durations;
    }
}
