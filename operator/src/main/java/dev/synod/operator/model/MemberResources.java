package dev.synod.operator.model;

import dev.synod.crd.Sidecar;
import dev.synod.operator.plan.Mebibytes;
import dev.synod.spec.SidecarMemory;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.ResourceRequirementsBuilder;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Settings of a member's container that depend on the size of its state, its agents and its compiler. By
 * default no variable is set: the image has fitting defaults, and an upgrade of the operator restarts no
 * member.
 */
final class MemberResources {
    private static final String MEMORY = "memory";

    private MemberResources() {}

    /** The size of the state. */
    static List<EnvVar> size(DesiredObjects desired) {
        long bytes = desired.stateBytes();
        return bytes == SidecarMemory.STATE_BYTES_MIN
                ? List.of()
                : List.of(SidecarContainer.variable("SYNOD_STATE_SIZE", Mebibytes.of(bytes) + "MiB"));
    }

    /** The limit for the agents of one member. */
    static List<EnvVar> agents(DesiredObjects desired) {
        return desired.spec().agents().max() == null
                ? List.of()
                : List.of(
                        SidecarContainer.variable("SYNOD_MAX_AGENTS", Integer.toString(agentsMax(desired))));
    }

    private static int agentsMax(DesiredObjects desired) {
        return MemberAgents.max(desired.spec());
    }

    /** The heap for all JVMs in the container. Only this variable overrides the options in the image. */
    static List<EnvVar> heap(DesiredObjects desired) {
        if (needsDefaultMemory(desired)) {
            return List.of();
        }
        long state = desired.provisionedBytes();
        long bytes = forZooKeeper(desired)
                + SidecarMemory.heapBytes(state, agentsMax(desired), desired.spec().tuning().optimizes());
        return List.of(SidecarContainer.variable("_JAVA_OPTIONS", "-Xmx" + Mebibytes.of(bytes) + "m"));
    }

    /** The requested resources, with more memory if the state, the agents or the compiler need it. */
    static ResourceRequirements of(DesiredObjects desired) {
        Sidecar.Resources asked = desired.spec().sidecar().resources();
        Map<String, Quantity> requests = quantities(asked.requests());
        Map<String, Quantity> limits = quantities(asked.limits());
        long neededBytes = containerBytes(desired) + forZooKeeper(desired);
        // A request that equals the limit was chosen for the class Guaranteed.
        if (!Objects.equals(requests.get(MEMORY), limits.get(MEMORY))) {
            limits.computeIfPresent(MEMORY, (memory, limit) -> isSame(limit, Sidecar.Resources.MEMORY_LIMIT)
                    ? atLeast(Mebibytes.of(SidecarMemory.withHeadroom(neededBytes)), limit)
                    : limit);
        }
        if (!needsDefaultMemory(desired)) {
            long needed = Mebibytes.of(neededBytes);
            limits.computeIfPresent(MEMORY, (memory, limit) -> atLeast(needed, limit));
            // By default, the request is half of the limit. Another value of the user is kept.
            requests.computeIfPresent(MEMORY,
                    (memory, request) -> isSame(request, Sidecar.Resources.MEMORY_REQUEST)
                            ? atLeast(needed / 2, request)
                            : request);
        }
        return new ResourceRequirementsBuilder().withRequests(requests).withLimits(limits).build();
    }

    private static boolean needsDefaultMemory(DesiredObjects desired) {
        return desired.provisionedBytes() == SidecarMemory.STATE_BYTES_MIN
                && agentsMax(desired) <= SidecarMemory.AGENTS_DEFAULT && !desired.spec().tuning().optimizes();
    }

    private static long containerBytes(DesiredObjects desired) {
        return SidecarMemory.containerBytes(desired.provisionedBytes(), agentsMax(desired),
                desired.spec().tuning().optimizes());
    }

    /** The additional memory for clients of ZooKeeper, as far as a limit that the user has set allows it. */
    private static long forZooKeeper(DesiredObjects desired) {
        Sidecar sidecar = desired.spec().sidecar();
        long state = desired.provisionedBytes();
        long wanted = sidecar.ports().zookeeper() == null ? 0 : SidecarMemory.zooKeeperBytes(state);
        Quantity limit = quantities(sidecar.resources().limits()).get(MEMORY);
        if (limit == null || isSame(limit, Sidecar.Resources.MEMORY_LIMIT)) {
            return wanted;
        }
        return Math.clamp(bytes(limit).longValue() - containerBytes(desired), 0, wanted);
    }

    private static boolean isSame(Quantity quantity, String other) {
        return bytes(quantity).compareTo(bytes(new Quantity(other))) == 0;
    }

    private static Quantity atLeast(long mebibytes, Quantity asked) {
        Quantity least = new Quantity(mebibytes + "Mi");
        return bytes(asked).compareTo(bytes(least)) >= 0 ? asked : least;
    }

    private static BigDecimal bytes(Quantity quantity) {
        return Quantity.getAmountInBytes(quantity);
    }

    private static Map<String, Quantity> quantities(Map<String, String> asked) {
        Map<String, Quantity> quantities = new TreeMap<>();
        asked.forEach((resource, amount) -> quantities.put(resource, new Quantity(amount)));
        return quantities;
    }
}
