package dev.synod.spec.inject;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.synod.job.HttpJob;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** A pod, or the template of the pods of a workload, that can get an agent. */
public final class AgentPod {
    /** The label with which a pod asks the webhook for an agent: the name of a binding or of a cluster. */
    public static final String INJECT = "synod.dev/inject";
    /** The label of every pod with an agent: the name of its binding or cluster. */
    public static final String AGENT_OF = "synod.dev/agent-of";
    /** The name of the agent's port for probes. */
    public static final String PROBES_PORT = "synod-probes";

    /** An annotation from the webhook: a digest of the agent as it was written. */
    public static final String INJECTED = "synod.dev/injected";
    /**
     * An annotation from the webhook: the cluster and the Synod namespace of the pod's binding. A team can
     * write it, so it must not give any rights.
     */
    public static final String BOUND_TO = "synod.dev/bound-to";
    static final String NAMESPACE = "SYNOD_NAMESPACE";
    private static final String STARTUP_URL = "SYNOD_STARTUP_URL";
    private static final String FINISH_SECONDS = "SYNOD_FINISH_SECONDS";
    private static final String DEFAULT_FINISH = Long.toString(HttpJob.DEFAULT_FINISH_SECONDS);
    /** Not SYNOD_POD_ADDRESS, which would change the address that clients of ZooKeeper have. */
    private static final String PROBED_ADDRESS = "SYNOD_POD_PROBES_ADDRESS";
    private static final String NO_NAMESPACE = """
            the pod has an agent, but does not set SYNOD_NAMESPACE. It keeps its names, which may be in \
            another Synod namespace than those of the cluster: see docs/operate/ways-to-run.md""";

    private final Map<String, Object> pod;
    /** Whether the last injection has left a container without a Synod namespace. */
    private boolean lacksNamespace;
    private boolean hasNewJobSecret;

    private AgentPod(Map<String, Object> pod) {
        this.pod = pod;
    }

    /** The pod in an object; empty if the object is not a supported workload. */
    public static Optional<AgentPod> in(Object object) {
        Map<String, Object> pod = switch (Fields.text(object, "kind")) {
            case "Pod" -> Fields.object(object);
            case "Deployment", "StatefulSet", "DaemonSet", "ReplicaSet", "Job" ->
                    Fields.object(object, "spec", "template");
            case "CronJob" -> Fields.object(object, "spec", "jobTemplate", "spec", "template");
            default -> Fields.of();
        };
        return pod.get("spec") instanceof Map ? Optional.of(new AgentPod(pod)) : Optional.empty();
    }

    /** The value of a label of the pod. */
    public Optional<String> label(String name) {
        return Optional.ofNullable(Fields.object(pod, "metadata", "labels").get(name)).map(String::valueOf);
    }

    /** Whether the pod has an agent. */
    public boolean hasAgent() {
        return Fields.named(Fields.list(pod.get("spec"), "initContainers"), AgentContainer.NAME) != null;
    }

    /** Whether the last injection has drawn a random secret for HTTP jobs, so that it cannot be repeated. */
    public boolean hasNewJobSecret() {
        return hasNewJobSecret;
    }

    /**
     * Adds the agent, or updates the existing one. This changes the object that contains the pod; after an
     * exception, it must not be used.
     *
     * @return a warning for the user, if there is one
     */
    public Optional<String> inject(Agent agent) throws InjectionException {
        return write(agent, false);
    }

    /**
     * Like {@link #inject}, for a webhook that is called again after other webhooks. A later call keeps their
     * changes of the agent, such as the image from a mirror or a probe through a proxy.
     */
    public Optional<String> admit(Agent agent) throws InjectionException {
        Map<String, Object> fresh = Fields.of();
        // Without the other containers, which later webhooks may change.
        AgentResources usual = new AgentResources(Fields.of(), 0);
        AgentContainer.write(fresh, agent, new PodAnnotations(pod), usual, false);
        String digest = UUID.nameUUIDFromBytes((agent.source() + " " + fresh).getBytes(UTF_8)).toString();
        Optional<String> warning = write(agent, hasAgent()
                && digest.equals(Fields.text(Fields.object(pod, "metadata", "annotations"), INJECTED)));
        if (!lacksNamespace) { // otherwise the next call would move containers to another Synod namespace
            Fields.createdObject(Fields.createdObject(pod, "metadata"), "annotations").put(INJECTED, digest);
        }
        if (agent.source() instanceof Agent.Binding binding && !binding.target().isEmpty()) {
            Fields.createdObject(Fields.createdObject(pod, "metadata"), "annotations")
                    .put(BOUND_TO, binding.target());
        } else {
            Fields.object(pod, "metadata", "annotations").remove(BOUND_TO);
        }
        return warning;
    }

    /**
     * Accepts the agent that the pod already has for this cluster or binding, as after a restore. It gets
     * no rights, so a forged agent gains nothing: without {@link #INJECT}, no webhook would see the same pod.
     * In a copy of its namespace, the agent itself refuses the certificate of the original.
     *
     * @return false if the pod has no such agent
     */
    public boolean keepAgentOf(String source) throws InjectionException {
        if (!hasAgent() || !label(AGENT_OF).equals(Optional.of(source))) {
            return false;
        }
        check(Fields.object(pod, "spec"));
        // The pod will start with the settings of a binding that is not known yet.
        Fields.object(pod, "metadata", "annotations").remove(BOUND_TO);
        AgentContainer.writeNamespace(Fields.object(
                Fields.named(Fields.list(pod.get("spec"), "initContainers"), AgentContainer.NAME)));
        if (label(LeaderInjection.CANDIDATE).isPresent()) {
            Fields.object(pod, "metadata", "labels").remove(LeaderInjection.LEADER);
        }
        return true;
    }

    /** Gives the agent the pull policy that the function returns for its image, unless it has a policy. */
    public void defaultPullPolicy(UnaryOperator<String> ofImage) {
        Map<String, Object> sidecar = Fields.object(
                Fields.named(Fields.list(Fields.object(pod, "spec"), "initContainers"), AgentContainer.NAME));
        sidecar.putIfAbsent("imagePullPolicy", ofImage.apply(Fields.text(sidecar, "image")));
    }

    private Optional<String> write(Agent agent, boolean isRepeated) throws InjectionException {
        Map<String, Object> spec = Fields.object(pod, "spec");
        check(spec);
        boolean isNew = !hasAgent();
        List<Object> first = Fields.createdList(spec, "initContainers");
        Map<String, Object> sidecar = Fields.object(Fields.named(first, AgentContainer.NAME));
        List<Map<String, Object>> applications =
                Stream.concat(first.stream(), Fields.list(spec, "containers").stream())
                        .map(Fields::object)
                        .filter(it -> !Fields.text(it, "name").equals(AgentContainer.NAME))
                        .toList();
        Map<String, String> previous = isNew
                ? Map.of()
                : variables(AgentContainer.ports(sidecar), agent.synodNamespace().isEmpty()
                        ? ""
                        : Fields.text(Fields.named(Fields.list(sidecar, "env"), NAMESPACE), "value"),
                        AgentContainer.decidesReadiness(sidecar),
                        Fields.text(Fields.named(Fields.list(sidecar, "env"), FINISH_SECONDS), "value"));
        List<Integer> previousPorts = isNew ? List.of() : portsOfKubelet(sidecar, applications);
        List<String> previousSources = Fields.list(sidecar, "envFrom").stream().map(AgentPod::configMap)
                .filter(name -> name.endsWith(Agent.Cluster.SUFFIX) || name.endsWith(Agent.Binding.SUFFIX))
                .toList();
        // A workload that runs without the ConfigMap does not get it. During the rollout, an old and a new
        // pod would use different Synod namespaces, and both would lead.
        boolean follows = agent.synodNamespace().isEmpty() && (isNew || isRepeated || applications.stream()
                .flatMap(it -> Fields.list(it, "envFrom").stream())
                .anyMatch(it -> previousSources.contains(configMap(it))));

        PodAnnotations annotations = new PodAnnotations(pod);
        // Before the pod has a new agent without a name.
        AgentResources resources = new AgentResources(spec, annotations.gateConnections());
        boolean behindProxy = StartOrder.place(first, sidecar, annotations.startAfter());
        if (isRepeated) {
            AgentContainer.repair(sidecar, agent, annotations, behindProxy);
        } else {
            AgentContainer.write(sidecar, agent, annotations, resources,
                    Fields.text(spec.get("securityContext"), "runAsUser").equals("0"));
        }
        Map<String, String> variables =
                variables(agent.ports(), agent.synodNamespace(),
                        annotations.waitFor(agent) == Wait.READINESS,
                        Long.toString(JobsAnnotation.finishSeconds(spec)));
        boolean withoutNamespace = false;
        for (Map<String, Object> container : applications) {
            setVariables(container, previous, variables);
            boolean own = Fields.named(Fields.list(container, "env"), NAMESPACE) != null;
            setSource(container, previousSources, agent, follows && !own);
            withoutNamespace |= !follows && !own;
        }
        // In the container of the agent, synodctl needs only the values that are not its defaults.
        variables.entrySet().removeAll(variables(Agent.Ports.DEFAULT, "", false, "").entrySet());
        variables.remove(STARTUP_URL);
        setVariables(sidecar, previous, variables);
        setSource(sidecar, previousSources, agent, follows || agent.source() instanceof Agent.Binding
                || (agent.synodNamespace().isEmpty() && !previousSources.isEmpty()));
        Fields.put(Fields.createdList(spec, "volumes"), Fields.of("name", AgentContainer.VOLUME,
                "secret", Fields.of("secretName", agent.source().secret())));
        Fields.createdObject(Fields.createdObject(pod, "metadata"), "labels")
                .put(AGENT_OF, agent.source().name());
        PodFilesVolume.write(spec, sidecar, annotations.asksForGate());
        var jobs = new JobsAnnotation(pod, sidecar, agent, isRepeated);
        describePod(sidecar, annotations, isRepeated);
        jobs.erase();
        new LeaderInjection(pod, sidecar, agent.ports()).write(hasNamespace(sidecar, agent));
        Optional<String> ofJobs = jobs.write(hasNamespace(sidecar, agent));
        hasNewJobSecret = JobSecret.write(applications, sidecar, annotations.hasJobs());
        Map<String, Object> written = Fields.createdObject(Fields.object(pod, "metadata"), "annotations");
        written.put(ConsulPorts.ANNOTATION, ConsulPorts.merged(Fields.text(written, ConsulPorts.ANNOTATION),
                previousPorts, portsOfKubelet(sidecar, applications)));
        Optional<String> ofResources = resources.warning(Fields.object(sidecar, "resources"));
        lacksNamespace = withoutNamespace;
        Optional<String> ofNames = withoutNamespace ? Optional.of(NO_NAMESPACE) : ofJobs;
        return Stream.concat(ofNames.stream(), ofResources.stream()).reduce((a, b) -> a + ". Also, " + b);
    }

    /** The ports of the agent that the kubelet calls. */
    private static List<Integer> portsOfKubelet(Map<String, Object> sidecar,
            List<Map<String, Object>> applications) {
        int probes = AgentContainer.ports(sidecar).probes();
        return applications.stream().anyMatch(FinishHook::isIn)
                ? List.of(probes, FinishHook.PORT)
                : List.of(probes);
    }

    /** Tells an agent that calls its application where and how a kubelet does so. */
    private void describePod(Map<String, Object> sidecar, PodAnnotations annotations, boolean isRepeated) {
        List<Object> variables = Fields.list(sidecar, "env");
        Object earlier = Fields.named(variables, PodProbe.VARIABLE);
        // By the second call, a mesh may have moved the probes to its own port.
        String probes = isRepeated
                ? Fields.text(earlier, "value")
                : PodProbe.text(Fields.list(pod.get("spec"), "containers"));
        if (!probes.isEmpty() && (annotations.hasJobs() || annotations.asksForGate())) {
            Fields.put(variables, Fields.of("name", PodProbe.VARIABLE, "value", probes));
        } else {
            variables.removeIf(it -> Fields.text(it, "name").equals(PodProbe.VARIABLE));
        }
        if (annotations.hasJobs() || !probes.isEmpty() && annotations.asksForGate()) {
            Fields.put(variables, Fields.variable(PROBED_ADDRESS, "status.podIP"));
        } else {
            variables.removeIf(it -> Fields.text(it, "name").equals(PROBED_ADDRESS));
        }
    }

    private void check(Map<String, Object> spec) throws InjectionException {
        if (Fields.text(spec, "hostNetwork").matches("(?i)true|yes|y|on")) { // as kubectl reads YAML
            throw new InjectionException("""
                    a pod with hostNetwork cannot have an agent, because every process of the node could use \
                    it; remove hostNetwork""");
        }
        if (Fields.named(Fields.list(spec, "containers"), AgentContainer.NAME) != null) {
            throw new InjectionException("the agent needs the container name synod; rename your container");
        }
        if (!hasAgent() && Fields.named(Fields.list(spec, "volumes"), AgentContainer.VOLUME) != null) {
            throw new InjectionException("the agent needs the volume name synod-tls; rename your volume");
        }
    }

    private static Map<String, String> variables(Agent.Ports ports, String namespace, boolean startsEarly,
            String finishSeconds) {
        Map<String, String> variables = new LinkedHashMap<>();
        variables.put("SYNOD_ENDPOINT", "127.0.0.1:" + ports.api());
        variables.put("SYNOD_HTTP_ENDPOINT", "127.0.0.1:" + ports.http());
        if (ports.zookeeper() != 0) {
            variables.put("SYNOD_ZOOKEEPER", "127.0.0.1:" + ports.zookeeper());
        }
        if (!namespace.isEmpty()) {
            variables.put(NAMESPACE, namespace);
        }
        if (startsEarly) {
            variables.put(STARTUP_URL, AgentContainer.startupUrl(ports));
        }
        if (!finishSeconds.isEmpty() && !finishSeconds.equals(DEFAULT_FINISH)) {
            variables.put(FINISH_SECONDS, finishSeconds);
        }
        return variables;
    }

    /**
     * Replaces the variables for the previous agent, and keeps those with other values. They come first,
     * because Kubernetes expands $(NAME) only for earlier variables.
     */
    private static void setVariables(Map<String, Object> container, Map<String, String> previous,
            Map<String, String> wanted) {
        List<Object> present = Fields.createdList(container, "env");
        present.removeIf(it -> Fields.text(it, "value").equals(previous.get(Fields.text(it, "name"))));
        List<Object> added = new ArrayList<>();
        wanted.forEach((name, value) -> {
            if (Fields.named(present, name) == null) {
                added.add(Fields.of("name", name, "value", value));
            }
        });
        present.addAll(0, added);
    }

    /**
     * The ConfigMap comes first, because later sources win, and the container's own may set the variable. It
     * is not optional: a pod that started without it could lead twice.
     */
    private static void setSource(Map<String, Object> container, List<String> previous, Agent agent,
            boolean wanted) {
        List<Object> sources = Fields.createdList(container, "envFrom");
        sources.removeIf(it -> previous.contains(configMap(it)));
        if (wanted) {
            sources.addFirst(Fields.of("configMapRef", Fields.of("name", agent.source().configMap())));
        }
        if (sources.isEmpty()) {
            container.remove("envFrom");
        }
    }

    private static boolean hasNamespace(Map<String, Object> container, Agent agent) {
        return Fields.named(Fields.list(container, "env"), NAMESPACE) != null
                || Fields.list(container, "envFrom").stream().map(AgentPod::configMap)
                        .anyMatch(agent.source().configMap()::equals);
    }

    private static String configMap(Object source) {
        return Fields.text(Fields.object(source, "configMapRef"), "name");
    }
}
