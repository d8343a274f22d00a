package dev.synod.spec.inject;

import dev.synod.spec.schema.Quantities;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/** The annotations with which a pod changes its agent. */
final class PodAnnotations {
    private static final String WAIT = "synod.dev/wait";
    private static final String START_AFTER = "synod.dev/start-after";
    private static final String AGENT = "synod.dev/agent-";
    private static final String SECCOMP = AGENT + "seccomp";
    private static final List<String> OF_AGENT = List.of(AGENT + "cpu-request", AGENT + "cpu-limit",
            AGENT + "memory-request", AGENT + "memory-limit", SECCOMP);
    private static final BigDecimal MEMORY_MIN = BigDecimal.valueOf(64 << 20);
    /** The time for reading a number grows with the square of its length. Jobs have their own limit. */
    private static final int LENGTH_MAX = 4_096;

    private final Map<String, Object> annotations;

    PodAnnotations(Map<String, Object> pod) throws InjectionException {
        annotations = Fields.object(pod, "metadata", "annotations");
        for (String name : annotations.keySet()) {
            if (name.startsWith(AGENT) && !OF_AGENT.contains(name)) {
                throw new InjectionException("the annotation %s is unknown; allowed: %s"
                        .formatted(name, String.join(", ", OF_AGENT)));
            }
            int length = Fields.text(annotations, name).length();
            if (name.startsWith("synod.dev/") && !name.equals(JobsAnnotation.JOBS) && length > LENGTH_MAX) {
                throw new InjectionException("the annotation %s has %d characters; allowed: at most %d"
                        .formatted(name, length, LENGTH_MAX));
            }
        }
    }

    /** How the pod waits for this agent. */
    Wait waitFor(Agent agent) throws InjectionException {
        if (annotations.containsKey(WAIT)) {
            String text = Fields.text(annotations, WAIT);
            return Wait.parse(text).orElseThrow(() -> new InjectionException(
                    "the annotation %s is '%s'; allowed: %s".formatted(WAIT, text, Wait.ALLOWED)));
        }
        // A server with jobs works without members, but one with an election does not.
        boolean onlyJobs = hasJobs() && !annotations.containsKey(LeaderInjection.ELECTION);
        return Objects.requireNonNullElse(agent.usualWait(), onlyJobs ? Wait.NONE : Wait.MEMBER);
    }

    /** Whether the agent names a seccomp profile. The constraint anyuid of OpenShift forbids every one. */
    boolean setsSeccompProfile() throws InjectionException {
        String profile =
                annotations.containsKey(SECCOMP) ? Fields.text(annotations, SECCOMP) : "RuntimeDefault";
        if (!profile.equals("RuntimeDefault") && !profile.equals("inherit")) {
            throw new InjectionException("the annotation %s is '%s'; allowed: RuntimeDefault or inherit"
                    .formatted(SECCOMP, profile));
        }
        return profile.equals("RuntimeDefault");
    }

    boolean hasJobs() {
        return annotations.containsKey(JobsAnnotation.JOBS);
    }

    boolean asksForGate() {
        return annotations.containsKey(LeaderInjection.PORT);
    }

    /** 0 without a gate. */
    int gateConnections() {
        return asksForGate() ? LeaderInjection.connections(annotations) : 0;
    }

    /** Names of init containers that start before the agent. A later webhook may still add them. */
    Set<String> startAfter() {
        return Set.copyOf(List.of(Fields.text(annotations, START_AFTER).strip().split("[,\\s]+", -1)));
    }

    /**
     * Changes the resources of a container to the given ones, and then to those in the annotations.
     *
     * @param keepsEqual whether a request follows a limit that the user has set. A low request never lowers
     *     the limit, which could starve the agent
     */
    void resize(Map<String, Object> resources, Agent.Resources given, boolean keepsEqual)
            throws InjectionException {
        Map<String, String> askedRequests = asked(given.requests(), "request");
        Map<String, String> askedLimits = asked(given.limits(), "limit");
        Map<String, Object> requests = Fields.createdObject(resources, "requests");
        Map<String, Object> limits = Fields.createdObject(resources, "limits");
        requests.putAll(askedRequests);
        limits.putAll(askedLimits);
        for (String resource : List.of("cpu", "memory")) {
            String request = Fields.text(requests, resource);
            String limit = Fields.text(limits, resource);
            boolean isTooHigh = !limit.isEmpty() && amount(request).compareTo(amount(limit)) > 0;
            if (!isTooHigh && !(keepsEqual && askedLimits.containsKey(resource))) {
                continue;
            }
            // A value that the user did not set follows the other one.
            if (!askedLimits.containsKey(resource)) {
                limits.put(resource, request);
            } else if (!askedRequests.containsKey(resource)) {
                requests.put(resource, limit);
            } else if (isTooHigh) {
                throw new InjectionException("""
                        the %s request of the agent is %s, which is above its limit of %s; lower the \
                        request, or raise the limit""".formatted(resource, request, limit));
            }
        }
        if (askedLimits.containsKey("memory")
                && amount(Fields.text(limits, "memory")).compareTo(MEMORY_MIN) < 0) {
            throw new InjectionException("the memory limit of the agent is %s; allowed: 64Mi or more"
                    .formatted(Fields.text(limits, "memory")));
        }
        resources.values().removeIf(Map.of()::equals);
    }

    private Map<String, String> asked(Map<String, String> given, String kind) throws InjectionException {
        for (Map.Entry<String, String> quantity : given.entrySet()) {
            if (Quantities.amount(quantity.getValue()).isEmpty()) {
                throw new InjectionException("the %s %s of the agent is '%s'; allowed: a quantity"
                        .formatted(quantity.getKey(), kind, quantity.getValue()));
            }
        }
        Map<String, String> asked = new TreeMap<>(given);
        for (String resource : List.of("cpu", "memory")) {
            String name = AGENT + resource + "-" + kind;
            if (annotations.containsKey(name)) {
                String value = Fields.text(annotations, name);
                if (amount(value).signum() <= 0) {
                    throw new InjectionException(
                            "the annotation %s is '%s'; allowed: a quantity above 0, such as %s"
                                    .formatted(name, value, resource.equals("cpu") ? "500m" : "256Mi"));
                }
                asked.put(resource, value);
            }
        }
        return asked;
    }

    private static BigDecimal amount(String text) {
        return Quantities.amount(text).orElse(BigDecimal.ZERO);
    }
}
