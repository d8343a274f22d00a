package dev.synod.spec.inject;

import dev.synod.spec.schema.Durations;
import dev.synod.spec.schema.Quantities;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Makes a pod with the annotation {@value #ELECTION} a candidate for the label {@value #LEADER}. */
public final class LeaderInjection {
    /** The annotation with the name of the election. */
    public static final String ELECTION = "synod.dev/election";
    /** The annotation with the Synod namespace of the election, if that is not the one of the pod. */
    public static final String NAMESPACE = "synod.dev/election-namespace";
    /** The label of the pods that the operator asks. */
    public static final String CANDIDATE = "synod.dev/candidate";
    /** The label that the operator gives to the pod that leads. Its value is {@code true}. */
    public static final String LEADER = "synod.dev/leader";
    /** Changing this annotation makes a leader with a gate hand over. */
    public static final String HANDOVER = "synod.dev/handover";
    /** The annotation with the ports of the application, which gives the agent a gate. */
    public static final String PORT = "synod.dev/leader-port";
    /** The annotation that gives the agent a route, if it is {@code true}. */
    public static final String ROUTE = "synod.dev/leader-route";

    private static final String CHECK = "synod.dev/leader-check";
    private static final String TTL = "synod.dev/leader-ttl";
    private static final String DRAIN = "synod.dev/leader-drain";
    private static final String CONNECTIONS = "synod.dev/leader-connections";
    private static final String PROTOCOL = "synod.dev/leader-protocol";
    private static final List<String> ANNOTATIONS =
            List.of(ELECTION, NAMESPACE, PORT, CHECK, TTL, ROUTE, DRAIN, CONNECTIONS, PROTOCOL);
    private static final String PREFIX = "synod.dev/";

    private static final String POD_GRACE = "SYNOD_POD_GRACE";
    private static final long GRACE_SECONDS_MAX = 3_600;
    private static final String POD_UID = "SYNOD_POD_UID";
    private static final String POD_ADDRESS = "SYNOD_POD_ADDRESS";
    private static final String RESIGN = "/usr/bin/synod-resign";
    private static final int DEFAULT_CONNECTIONS = 1_024;
    /** Each can keep 16 KiB on the heap of the agent, whose size does not follow its memory limit. */
    private static final int CONNECTIONS_MAX = 4_096;
    // A lower limit is refused. This is less than the default, so that pods with a tight limit stay valid.
    private static final long CONNECTION_KIB = 160;
    private static final long OTHER_MIB = 96;
    private static final long TIME_MILLIS_MAX = 300_000;
    private static final int TIME_LENGTH_MAX = 64;

    private final Map<String, Object> labels;
    private final Map<String, Object> annotations;
    private final Map<String, Object> spec;
    private final List<Object> applications;
    private final Map<String, Object> agent;
    private final Agent.Ports ports;

    /** @param agent the container, with all its other fields */
    LeaderInjection(Map<String, Object> pod, Map<String, Object> agent, Agent.Ports ports) {
        this.labels = Fields.createdObject(Fields.createdObject(pod, "metadata"), "labels");
        this.annotations = Fields.object(pod, "metadata", "annotations");
        this.spec = Fields.object(pod, "spec");
        this.applications = Fields.list(spec, "containers");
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
        checkRoom();
        labels.put(CANDIDATE, "true");
        List<Object> arguments = Fields.createdList(agent, "args");
        ANNOTATIONS.stream().filter(this::has).forEach(name -> arguments.add(flag(name) + argument(name)));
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
        Fields.put(Fields.createdList(agent, "env"), Fields.of("name", POD_GRACE,
                "value", Math.min(JobsAnnotation.graceSeconds(spec), GRACE_SECONDS_MAX) + "s"));
        for (Map.Entry<String, Integer> own : ownPorts().entrySet()) {
            boolean taken = ports.includes(own.getValue()) || applications.stream()
                    .flatMap(container -> Fields.list(container, "ports").stream())
                    .anyMatch(port -> Fields.text(port, "name").equals(own.getKey())
                            || Fields.text(port, "containerPort").equals(own.getValue().toString()));
            if (taken) {
                throw new InjectionException("""
                        with the annotation %s, the agent needs port %d and the port name %s; change the \
                        port that uses one of them""".formatted(PORT, own.getValue(), own.getKey()));
            }
            // Not on the agent: before Kubernetes 1.33, Services do not find the ports of native sidecars.
            if (!applications.isEmpty()) {
                Fields.createdList(Fields.object(applications.getFirst()), "ports")
                        .add(Fields.of("name", own.getKey(), "containerPort", own.getValue()));
            }
        }
    }

    private Map<String, Integer> ownPorts() {
        return LeaderPorts.named(applicationPorts().size(), value(ROUTE).equals("true"));
    }

    /** Empty if the annotation is invalid. */
    private List<Integer> applicationPorts() {
        return value(PORT).matches("[1-9]\\d{0,4}(,[1-9]\\d{0,4}){0," + (LeaderPorts.COUNT_MAX - 1) + "}")
                ? Stream.of(value(PORT).split(",", -1)).map(Integer::valueOf).toList()
                : List.of();
    }

    /** Gives the agent the hook that tells it that its pod stops, which this annotation needs. */
    static void addResignHook(Map<String, Object> agent, Agent.Ports ports, String annotation)
            throws InjectionException {
        Map<String, Object> hook = Fields.object(agent, "lifecycle", "preStop");
        if (!hook.isEmpty() && !resigns(hook)) {
            throw new InjectionException("""
                    with the annotation %s, the agent needs its preStop hook to resign; remove your own hook \
                    from the container %s""".formatted(annotation, Fields.text(agent, "name")));
        }
        // The agent gets SIGTERM only after the application has ended, but its hook starts at once.
        Fields.createdObject(agent, "lifecycle").put("preStop",
                Fields.of("exec", Fields.of("command", List.of(RESIGN, Integer.toString(ports.probes())))));
    }

    /** The values of a manifest are not strings, so only their texts can be compared. */
    private static boolean resigns(Map<String, Object> hook) {
        return Fields.list(hook.get("exec"), "command").stream().map(String::valueOf)
                .anyMatch(RESIGN::equals);
    }

    /** Removes that hook, and returns whether the agent had it. */
    static boolean removeResignHook(Map<String, Object> agent) {
        Map<String, Object> lifecycle = Fields.object(agent, "lifecycle");
        boolean hadHook = resigns(Fields.object(lifecycle, "preStop"));
        if (hadHook) {
            lifecycle.remove("preStop");
            agent.remove("lifecycle", Map.of());
        }
        return hadHook;
    }

    private void erase() {
        // Before there was an annotation for the connections, users set this flag themselves.
        Fields.list(agent, "args").removeIf(it -> ANNOTATIONS.stream().anyMatch(
                name -> String.valueOf(it).startsWith(flag(name))
                        && (has(name) || !name.equals(CONNECTIONS))));
        Fields.list(agent, "env")
                .removeIf(it -> List.of(POD_UID, POD_GRACE).contains(Fields.text(it, "name")));
        if (removeResignHook(agent)) {
            Fields.list(agent, "env").removeIf(it -> Fields.text(it, "name").equals(POD_ADDRESS));
        }
        Map<String, Integer> own = LeaderPorts.named(LeaderPorts.COUNT_MAX, true);
        for (Object container : applications) {
            if (Fields.list(container, "ports").removeIf(port -> Fields.text(port, "containerPort")
                    .equals(String.valueOf(own.get(Fields.text(port, "name")))))) {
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
            String needed = List.of(ELECTION, NAMESPACE, PORT).contains(name) ? ELECTION : PORT;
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
        List<Integer> served = applicationPorts();
        require(PORT,
                !served.isEmpty() && served.stream().distinct().filter(port -> port <= 65_535)
                        .count() == served.size(),
                "the number of the application's port, 1 to 65535, or up to 8 of them, such as 8080,9090");
        require(PORT,
                served.stream().noneMatch(port -> ownPorts().containsValue(port) || ports.includes(port)),
                "a port that the agent does not use");
        require(CHECK, value(CHECK).matches("/[!-~]{0,1023}"),
                "a path such as /healthz, with at most 1024 ASCII characters and no spaces");
        require(TTL, millis(TTL) >= 2_000 && millis(TTL) <= TIME_MILLIS_MAX,
                "2s to 5m, such as 2500ms, 10s or 1m30s");
        require(ROUTE, value(ROUTE).matches("true|false"), "true or false");
        require(PROTOCOL, value(PROTOCOL).matches("auto|opaque"), "auto or opaque");
        require(DRAIN, millis(DRAIN) >= 0 && millis(DRAIN) <= TIME_MILLIS_MAX,
                "0s to 5m, such as 2500ms, 10s or 1m30s");
        require(CONNECTIONS, connections() >= 1 && connections() <= CONNECTIONS_MAX,
                "1 to " + CONNECTIONS_MAX);
    }

    /** The pod must have the time for its drain, and the agent the memory for its connections. */
    private void checkRoom() throws InjectionException {
        long graceSeconds = JobsAnnotation.graceSeconds(spec);
        if (millis(DRAIN) / 1_000 >= graceSeconds && millis(DRAIN) > 0) {
            throw new InjectionException("""
                    the pod is killed after %s s, which is too early for %s; raise \
                    terminationGracePeriodSeconds""".formatted(graceSeconds, DRAIN));
        }
        long neededMib = OTHER_MIB + Math.ceilDiv(connections() * CONNECTION_KIB, 1_024);
        String limit = Fields.text(Fields.object(agent, "resources", "limits"), "memory");
        if (connections() > DEFAULT_CONNECTIONS && Quantities.amount(limit)
                .filter(bytes -> bytes.compareTo(BigDecimal.valueOf(neededMib << 20)) < 0).isPresent()) {
            throw new InjectionException("""
                    %s connections can need more than the memory limit of the agent, %s; set the annotation \
                    synod.dev/agent-memory-limit to %sMi or more""".formatted(connections(), limit,
                    AgentResources.limitMib(connections())));
        }
    }

    private int connections() {
        return connections(annotations);
    }

    /** 0 if the annotation is invalid. */
    static int connections(Map<String, Object> annotations) {
        if (!annotations.containsKey(CONNECTIONS)) {
            return DEFAULT_CONNECTIONS;
        }
        String text = Fields.text(annotations, CONNECTIONS);
        return text.matches("\\d{1,5}") ? Integer.parseInt(text) : 0;
    }

    /** Negative if the annotation is missing or invalid. */
    private long millis(String annotation) {
        String text = value(annotation);
        return text.length() > TIME_LENGTH_MAX
                ? -1
                : Durations.parse(text).map(Duration::toMillis).orElse(-1L);
    }

    private void require(String name, boolean isValid, String allowed) throws InjectionException {
        if (has(name) && !isValid) {
            throw new InjectionException(
                    "the annotation %s is '%s'; allowed: %s".formatted(name, value(name), allowed));
        }
    }

    private void setVariable(String name, String field) {
        Fields.put(Fields.createdList(agent, "env"), Fields.variable(name, field));
    }

    private boolean has(String annotation) {
        return annotations.containsKey(annotation);
    }

    private String value(String annotation) {
        return Fields.text(annotations, annotation);
    }

    private String argument(String annotation) {
        return value(annotation).replace("$", "$$"); // Kubernetes reads $$ as $
    }

    private static String flag(String annotation) {
        return annotation.equals(CONNECTIONS)
                ? "--gate-connections="
                : "--" + annotation.substring(PREFIX.length()) + "=";
    }
}
