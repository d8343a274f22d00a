package dev.synod.spec.inject;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Makes a pod with the annotation {@value #ELECTION} a candidate for the label {@value #LEADER}. */
public final class Candidacy {
    /** The annotation with the name of the election. */
    public static final String ELECTION = "synod.dev/election";
    /** The annotation with the Synod namespace of the election, if that is not the one of the pod. */
    public static final String NAMESPACE = "synod.dev/election-namespace";
    /** The label of the pods that the operator asks. */
    public static final String CANDIDATE = "synod.dev/candidate";
    /** The label that the operator gives to the pod that leads. Its value is {@code true}. */
    public static final String LEADER = "synod.dev/leader";

    private static final String PORT = "synod.dev/leader-port";
    private static final String CHECK = "synod.dev/leader-check";
    private static final String TTL = "synod.dev/leader-ttl";
    /** Each is also a flag of the agent, without the prefix. */
    private static final List<String> ANNOTATIONS = List.of(ELECTION, NAMESPACE, PORT, CHECK, TTL);
    private static final String PREFIX = "synod.dev/";

    private static final String GATE = "synod-leader";
    private static final int GATE_PORT = 7_405;
    private static final String POD_UID = "SYNOD_POD_UID";
    private static final String POD_ADDRESS = "SYNOD_POD_ADDRESS";
    private static final String RESIGN = "/usr/bin/synod-resign";
    private static final Pattern TIME = Pattern.compile("(\\d{1,6})(ms|s|m)");

    private final Map<String, Object> labels;
    private final Map<String, Object> annotations;
    private final List<Object> applications;
    private final Map<String, Object> agent;
    private final Agent.Ports ports;

    /** @param agent the container, with all its other fields */
    Candidacy(Map<String, Object> pod, Map<String, Object> agent, Agent.Ports ports) {
        this.labels = Fields.createdObject(Fields.createdObject(pod, "metadata"), "labels");
        this.annotations = Fields.object(pod, "metadata", "annotations");
        this.applications = Fields.list(pod.get("spec"), "containers");
        this.agent = agent;
        this.ports = ports;
    }

    /**
     * Replaces what an earlier call has added to the pod.
     *
     * @param hasNamespace whether the agent has the variable {@code SYNOD_NAMESPACE}
     */
    void write(boolean hasNamespace) throws InjectionException {
        checkNames();
        boolean wasCandidate = labels.remove(CANDIDATE) != null;
        if (wasCandidate || has(ELECTION)) {
            erase();
        }
        if (!has(ELECTION)) {
            return;
        }
        // A restored or copied pod may have the label. But if the selector of a ReplicaSet had it, each pod
        // that loses it would be replaced, without an end.
        if (labels.remove(LEADER) != null && !wasCandidate) {
            throw new InjectionException("""
                    the pod has the label %s, which only the operator may set; remove it from the pod \
                    template, and use it only in the selector of the Service""".formatted(LEADER));
        }
        checkValues();
        labels.put(CANDIDATE, "true");
        List<Object> arguments = Fields.createdList(agent, "args");
        // Flags, because an agent of an earlier release refuses to start with them, but ignores variables.
        // Kubernetes reads $$ as $.
        ANNOTATIONS.stream().filter(this::has)
                .forEach(name -> arguments.add(flag(name) + value(name).replace("$", "$$")));
        if (hasNamespace && !has(NAMESPACE)) {
            arguments.add(flag(NAMESPACE) + "$(SYNOD_NAMESPACE)");
        }
        setVariable(POD_UID, "metadata.uid");
        if (has(PORT)) {
            addGate();
        } else if (!has(NAMESPACE)) {
            checkSameNamespace();
        }
    }

    /** Otherwise the agent would report on another election than the one in which the application leads. */
    private void checkSameNamespace() throws InjectionException {
        Object ofAgent = Fields.named(Fields.list(agent, "env"), AgentPod.NAMESPACE);
        for (Object container : applications) {
            Object own = Fields.named(Fields.list(container, "env"), AgentPod.NAMESPACE);
            if (own != null && !own.equals(ofAgent)) {
                throw new InjectionException("""
                        the container %s sets its own SYNOD_NAMESPACE; name the Synod namespace of the \
                        election in the annotation %s"""
                        .formatted(Fields.text(container, "name"), NAMESPACE));
            }
        }
    }

    private void addGate() throws InjectionException {
        setVariable(POD_ADDRESS, "status.podIP");
        addResignHook(agent, ports, PORT);
        boolean taken = ports.includes(GATE_PORT) || applications.stream()
                .flatMap(container -> Fields.list(container, "ports").stream())
                .anyMatch(port -> Fields.text(port, "name").equals(GATE)
                        || Fields.text(port, "containerPort").equals(Integer.toString(GATE_PORT)));
        if (taken) {
            throw new InjectionException("""
                    with the annotation %s, the agent needs port %d and the port name %s; change the port \
                    that uses one of them""".formatted(PORT, GATE_PORT, GATE));
        }
        // Not on the agent: before Kubernetes 1.33, a Service does not find the ports of a native sidecar.
        if (!applications.isEmpty()) {
            Fields.createdList(Fields.object(applications.getFirst()), "ports")
                    .add(Fields.of("name", GATE, "containerPort", GATE_PORT));
        }
    }

    /** Gives the agent the hook that tells it that its pod stops, which this annotation needs. */
    static void addResignHook(Map<String, Object> agent, Agent.Ports ports, String annotation)
            throws InjectionException {
        Map<String, Object> hook = Fields.object(agent, "lifecycle", "preStop");
        if (!hook.isEmpty() && !Fields.list(Fields.object(hook, "exec"), "command").contains(RESIGN)) {
            throw new InjectionException("""
                    with the annotation %s, the agent needs its preStop hook to resign; remove your own hook \
                    from the container %s""".formatted(annotation, Fields.text(agent, "name")));
        }
        // The agent gets SIGTERM only after the application has ended, but its hook starts at once.
        Fields.createdObject(agent, "lifecycle").put("preStop",
                Fields.of("exec", Fields.of("command", List.of(RESIGN, Integer.toString(ports.probes())))));
    }

    /** Removes that hook, and returns whether the agent had it. */
    static boolean removeResignHook(Map<String, Object> agent) {
        Map<String, Object> lifecycle = Fields.object(agent, "lifecycle");
        boolean hadHook =
                Fields.list(Fields.object(lifecycle, "preStop", "exec"), "command").contains(RESIGN);
        if (hadHook) {
            lifecycle.remove("preStop");
            agent.remove("lifecycle", Map.of());
        }
        return hadHook;
    }

    private void erase() {
        Fields.list(agent, "args").removeIf(
                it -> ANNOTATIONS.stream().anyMatch(name -> String.valueOf(it).startsWith(flag(name))));
        Fields.list(agent, "env").removeIf(it -> Fields.text(it, "name").equals(POD_UID));
        if (removeResignHook(agent)) {
            Fields.list(agent, "env").removeIf(it -> Fields.text(it, "name").equals(POD_ADDRESS));
        }
        for (Object container : applications) {
            if (Fields.list(container, "ports").removeIf(port -> Fields.text(port, "name").equals(GATE)
                    && Fields.text(port, "containerPort").equals(Integer.toString(GATE_PORT)))) {
                Fields.object(container).remove("ports", List.of());
            }
        }
    }

    private void checkNames() throws InjectionException {
        for (String name : annotations.keySet()) {
            if (!name.startsWith(LEADER) && !name.startsWith(ELECTION)) {
                continue;
            }
            if (!ANNOTATIONS.contains(name)) {
                throw new InjectionException("the annotation %s is unknown; allowed: %s"
                        .formatted(name, String.join(", ", ANNOTATIONS)));
            }
            String needed = name.equals(CHECK) || name.equals(TTL) ? PORT : ELECTION;
            if (!has(needed)) {
                throw new InjectionException(
                        "the annotation %s has no effect without %s; add it".formatted(name, needed));
            }
        }
    }

    private void checkValues() throws InjectionException {
        require(ELECTION, value(ELECTION).matches("[A-Za-z0-9._/-]{1,192}"), // 256 with any namespace
                "1 to 192 characters of A-Z a-z 0-9 . _ / -");
        require(NAMESPACE, value(NAMESPACE).matches("[A-Za-z0-9._-]{1,63}"),
                "1 to 63 characters of A-Z a-z 0-9 . _ -");
        int port = value(PORT).matches("[1-9]\\d{0,4}") ? Integer.parseInt(value(PORT)) : 0;
        require(PORT, port > 0 && port <= 65_535, "the number of the application's port, 1 to 65535");
        require(PORT, port != GATE_PORT && !ports.includes(port), "a port that the agent does not use");
        require(CHECK, value(CHECK).matches("/[!-~]{0,1023}"),
                "a path such as /healthz, with at most 1024 ASCII characters and no spaces");
        require(TTL, isTtl(value(TTL)), "2s to 5m, with one of the units ms, s and m");
    }

    private static boolean isTtl(String text) {
        Matcher time = TIME.matcher(text);
        if (!time.matches()) {
            return false;
        }
        Duration ttl = Duration.of(Long.parseLong(time.group(1)), switch (time.group(2)) {
            case "ms" -> ChronoUnit.MILLIS;
            case "s" -> ChronoUnit.SECONDS;
            default -> ChronoUnit.MINUTES;
        });
        return ttl.toSeconds() >= 2 && ttl.compareTo(Duration.ofMinutes(5)) <= 0;
    }

    private void require(String name, boolean isValid, String allowed) throws InjectionException {
        if (has(name) && !isValid) {
            throw new InjectionException(
                    "the annotation %s is '%s'; allowed: %s".formatted(name, value(name), allowed));
        }
    }

    private void setVariable(String name, String field) {
        Fields.put(Fields.createdList(agent, "env"),
                Fields.of("name", name, "valueFrom", Fields.of("fieldRef", Fields.of("fieldPath", field))));
    }

    private boolean has(String annotation) {
        return annotations.containsKey(annotation);
    }

    private String value(String annotation) {
        return Fields.text(annotations, annotation);
    }

    private static String flag(String annotation) {
        return "--" + annotation.substring(PREFIX.length()) + "=";
    }
}
