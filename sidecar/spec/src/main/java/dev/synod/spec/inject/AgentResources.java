package dev.synod.spec.inject;

import dev.synod.spec.schema.Quantities;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The default requests and limits of the agent in one pod. They keep the class Guaranteed of a pod, and fit
 * into its {@code spec.resources}, because the API server would otherwise refuse the pod.
 */
final class AgentResources {
    /** Enough to keep locks on a node whose processors are all busy: {@code bench/run --busy-node}. */
    private static final String CPU = "20m";
    /** The traffic of the application passes through such an agent. */
    private static final String CPU_WITH_GATE = "100m";
    /** A request that is also a limit must be enough for the start and for bursts of calls. */
    private static final String GUARANTEED_CPU = "250m";
    private static final String MEMORY = "64Mi";
    private static final int MEMORY_LIMIT_MIB = 256;
    /** An agent with a gate, and the spare memory of its buffers: {@code bench/run --gate}. */
    private static final int GATE_MIB = 128;
    private static final int CONNECTIONS_PER_MIB = 4;

    private static final String NOT_GUARANTEED = """
            the agent changes the QoS class of the pod from Guaranteed to Burstable; to keep the class, give \
            it requests that equal its limits: see docs/operate/injection.md""";
    private static final String NO_CPU_REQUEST = """
            the pod has no CPU request, so its agent can take minutes to start on a busy node; give a \
            container resources.requests.cpu, such as 100m""";
    /** A pod gets processor time by the sum of its requests, so an agent with this one needs no other. */
    private static final BigDecimal CPU_FOR_A_START = new BigDecimal("0.1");

    private final String cpu;
    private final String memoryLimit;
    private final Map<String, Object> ofPod;
    private final List<Map<String, Object>> ofOthers;
    /** What the other containers request together. */
    private final BigDecimal requestedCpu;

    /** Reads the spec of a pod, with or without an agent. An agent without a gate has 0 connections. */
    AgentResources(Map<String, Object> spec, int connections) {
        cpu = connections > 0 ? CPU_WITH_GATE : CPU;
        memoryLimit = limitMib(connections) + "Mi";
        ofPod = Fields.object(spec, "resources");
        List<Object> first = Fields.list(spec, "initContainers").stream()
                .filter(container -> !Fields.text(container, "name").equals(AgentContainer.NAME)).toList();
        List<Object> containers = Fields.list(spec, "containers");
        ofOthers = Stream.concat(first.stream(), containers.stream())
                .map(container -> Fields.object(container, "resources")).toList();
        // Ordinary init containers run one after the other, beside at most all native sidecars.
        BigDecimal largestInit = cpuOf(first.stream().filter(container -> !isSidecar(container)))
                .reduce(BigDecimal.ZERO, BigDecimal::max);
        BigDecimal running = cpuOf(containers.stream()).reduce(BigDecimal.ZERO, BigDecimal::add);
        requestedCpu = cpuOf(first.stream().filter(AgentResources::isSidecar))
                .reduce(running.max(largestInit), BigDecimal::add);
    }

    /** The memory limit with which all buffers of these connections can be full. */
    static int limitMib(int connections) {
        return Math.max(MEMORY_LIMIT_MIB, GATE_MIB + Math.ceilDiv(connections, CONNECTIONS_PER_MIB));
    }

    /** The field {@code resources} of a new agent. */
    Map<String, Object> defaults() {
        if (hasOwnResources()) {
            return hasRoomForCpu() ? Fields.of("requests", Fields.of("cpu", cpu)) : Fields.of();
        }
        return isGuaranteed()
                ? Fields.of("requests", Fields.of("cpu", GUARANTEED_CPU, "memory", memoryLimit),
                        "limits", Fields.of("cpu", GUARANTEED_CPU, "memory", memoryLimit))
                : Fields.of("requests", Fields.of("cpu", cpu, "memory", MEMORY),
                        "limits", Fields.of("memory", memoryLimit));
    }

    /** Whether the pod has the class Guaranteed as long as the requests of its agent equal its limits. */
    boolean isGuaranteed() {
        return !hasOwnResources() && !ofOthers.isEmpty()
                && ofOthers.stream().allMatch(AgentResources::isFixed);
    }

    /** A warning if these resources of the agent have an effect that the user may not expect. */
    Optional<String> warning(Map<String, Object> ofAgent) {
        if (isGuaranteed() && !isFixed(ofAgent)) {
            return Optional.of(NOT_GUARANTEED);
        }
        if (requestedCpu.signum() == 0 && request(ofPod, "cpu").signum() == 0
                && request(ofAgent, "cpu").compareTo(CPU_FOR_A_START) < 0) {
            return Optional.of(NO_CPU_REQUEST);
        }
        // Containers without a request have equal shares.
        boolean isWeaker = request(ofAgent, "cpu").signum() == 0 && requestedCpu.signum() > 0;
        if (!hasOwnResources() || !isWeaker) {
            return Optional.empty();
        }
        return Optional.of("""
                the agent has no CPU request, so a busy application can starve it and lose its locks; set \
                spec.resources.requests.cpu to %s more than the containers request""".formatted(cpu));
    }

    private boolean hasOwnResources() {
        return !Fields.object(ofPod, "requests").isEmpty() || !Fields.object(ofPod, "limits").isEmpty();
    }

    /** With only a limit, the pod requests the sum of its containers, which the agent must not change. */
    private boolean hasRoomForCpu() {
        BigDecimal room = amount(ofPod, "requests", "cpu").subtract(requestedCpu);
        return request(ofPod, "cpu").signum() == 0
                || room.compareTo(Quantities.amount(cpu).orElseThrow()) >= 0;
    }

    private static boolean isSidecar(Object container) {
        return Fields.text(container, "restartPolicy").equals("Always");
    }

    private static Stream<BigDecimal> cpuOf(Stream<Object> containers) {
        return containers.map(container -> request(Fields.object(container, "resources"), "cpu"));
    }

    private static boolean isFixed(Map<String, Object> resources) {
        return Stream.of("cpu", "memory").allMatch(name -> request(resources, name).signum() > 0
                && request(resources, name).compareTo(amount(resources, "limits", name)) == 0);
    }

    /** Kubernetes sets a missing request to the limit. */
    private static BigDecimal request(Map<String, Object> resources, String name) {
        return amount(resources,
                Fields.object(resources, "requests").containsKey(name) ? "requests" : "limits",
                name);
    }

    private static BigDecimal amount(Map<String, Object> resources, String kind, String name) {
        return Quantities.amount(Fields.text(resources.get(kind), name)).orElse(BigDecimal.ZERO);
    }
}
