package dev.synod.spec.inject;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The container of the agent. */
final class AgentContainer {
    static final String NAME = "synod";
    static final String VOLUME = "synod-tls";

    private static final String TLS_FOLDER = "/etc/synod/tls";
    private static final String LIVE = "/healthz/live";
    /** Passes when the agent has reached a member, or an earlier agent of its pod has. */
    private static final String REACHED = "/healthz/ready?or=started";
    /**
     * So many failures take more than eleven days. A pod that was ready stays so, also if its agent answers
     * late.
     */
    private static final int NEVER_UNREADY = 1_000_000;
    /** Without a startup probe, only this delay keeps the liveness probe from ending a slow start. */
    private static final int START_SECONDS_MAX = 300;
    /** The user of the image. */
    private static final int USER = 65_532;
    /** Flags that the agent has only with some settings. */
    private static final List<String> OPTIONAL = List.of("--cluster-name", "--members", "--listen-native",
            "--listen-http", "--listen-probes", "--listen-zookeeper");

    private AgentContainer() {}

    /**
     * Sets the fields of the agent. The container keeps other fields, flags, variables and mounts, which a
     * user may have added.
     *
     * @param container the existing agent, or an empty object
     * @param root whether the containers of the pod run as root by default
     */
    static void write(Map<String, Object> container, Agent agent, PodAnnotations annotations,
            AgentResources resources, boolean root) throws InjectionException {
        int probes = agent.ports().probes();
        container.putAll(Fields.of("name", NAME, "image", agent.image(), "restartPolicy", "Always"));
        container.put("args", arguments(agent, Fields.list(container, "args")));
        Fields.put(Fields.createdList(container, "env"),
                Fields.variable("SYNOD_MEMBER_NAME", "metadata.name"));
        // The containers of a pod share this folder. An emptyDir would make kubectl drain refuse the pod.
        Fields.put(Fields.createdList(container, "env"),
                Fields.of("name", "SYNOD_STARTED_FILE", "value", "/dev/shm/synod-$(SYNOD_MEMBER_NAME)"));
        writeNamespace(container);
        Fields.put(Fields.createdList(container, "ports"),
                Fields.of("name", AgentPod.PROBES_PORT, "containerPort", probes));
        writeProbes(container, probes, annotations.waitFor(agent));
        boolean isNew = container.putIfAbsent("resources", resources.defaults()) == null;
        annotations.resize(Fields.createdObject(container, "resources"), agent.resources(),
                isNew && resources.isGuaranteed());
        Map<String, Object> security = Fields.createdObject(container, "securityContext");
        security.putAll(Fields.of("runAsNonRoot", true, "allowPrivilegeEscalation", false,
                "readOnlyRootFilesystem", true, "capabilities", Fields.of("drop", List.of("ALL"))));
        if (annotations.setsSeccompProfile()) {
            security.put("seccompProfile", Fields.of("type", "RuntimeDefault"));
        } else {
            security.remove("seccompProfile");
        }
        if (root) { // only then, because OpenShift refuses a user that it did not choose
            security.putIfAbsent("runAsUser", USER);
            security.putIfAbsent("runAsGroup", USER);
        }
        Fields.put(Fields.createdList(container, "volumeMounts"),
                Fields.of("name", VOLUME, "mountPath", TLS_FOLDER, "readOnly", true));
    }

    /**
     * Lets the agent notice that it runs in a copy of its namespace. The kubelet fills in the value, so a
     * restored pod cannot bring the old one.
     */
    static void writeNamespace(Map<String, Object> container) {
        Fields.put(Fields.createdList(container, "env"),
                Fields.variable("SYNOD_POD_NAMESPACE", "metadata.namespace"));
    }

    /**
     * Corrects only what would keep the pod from starting, after other webhooks have changed the agent.
     *
     * @param behindProxy whether a proxy runs when the agent starts, so that probes may be redirected to it
     */
    static void repair(Map<String, Object> container, Agent agent, PodAnnotations annotations,
            boolean behindProxy) throws InjectionException {
        container.put("restartPolicy", "Always"); // webhooks with old libraries drop this field
        Wait wait = annotations.waitFor(agent);
        if (!behindProxy && wait != Wait.READINESS) { // without a startup probe, every proxy can start
            writeProbes(container, agent.ports().probes(), wait);
        }
    }

    /** No probe fails without a quorum, because that must not remove applications from their Services. */
    private static void writeProbes(Map<String, Object> container, int port, Wait wait) {
        // A starved agent answers late, and its restart would end the locks of its application.
        Map<String, Object> liveness = Fields.of("httpGet", get(LIVE, port), "timeoutSeconds", 10);
        if (wait == Wait.READINESS) {
            container.remove("startupProbe"); // the kubelet would start the next container only after it
            container.put("readinessProbe", Fields.of("httpGet", get(REACHED, port), "periodSeconds", 1,
                    "timeoutSeconds", 10, "failureThreshold", NEVER_UNREADY));
            liveness.put("initialDelaySeconds", START_SECONDS_MAX);
        } else {
            if (decidesReadiness(container)) {
                container.remove("readinessProbe");
            }
            container.put("startupProbe",
                    Fields.of("httpGet", get(wait == Wait.MEMBER ? REACHED : LIVE, port),
                            "periodSeconds", 1, "failureThreshold", 3_600));
        }
        container.put("livenessProbe", liveness);
    }

    private static Map<String, Object> get(String path, int port) {
        return Fields.of("path", path, "port", port);
    }

    /** Whether an existing agent was written for {@link Wait#READINESS}. A mesh may have changed the path. */
    static boolean decidesReadiness(Map<String, Object> container) {
        return Fields.text(container.get("readinessProbe"), "failureThreshold")
                .equals(Integer.toString(NEVER_UNREADY));
    }

    /** The address that tells the clients in the pod when their agent has reached a member. */
    static String startupUrl(Agent.Ports ports) {
        return "http://127.0.0.1:" + ports.probes() + REACHED;
    }

    private static List<String> arguments(Agent agent, List<Object> present) {
        Agent.Ports ports = agent.ports();
        List<String> own = new ArrayList<>(List.of("--form=agent"));
        if (agent.source() instanceof Agent.Cluster cluster) {
            own.addAll(List.of("--cluster-name=" + cluster.name(), "--members=" + cluster.members()));
        }
        own.addAll(List.of("--tls-cert=" + TLS_FOLDER + "/tls.crt", "--tls-key=" + TLS_FOLDER + "/tls.key",
                "--tls-ca=" + TLS_FOLDER + "/ca.crt"));
        if (ports.api() != Agent.Ports.DEFAULT.api()) {
            own.add("--listen-native=127.0.0.1:" + ports.api());
        }
        if (ports.http() != Agent.Ports.DEFAULT.http()) {
            own.add("--listen-http=127.0.0.1:" + ports.http());
        }
        if (ports.probes() != Agent.Ports.DEFAULT.probes()) {
            own.add("--listen-probes=0.0.0.0:" + ports.probes());
        }
        if (ports.zookeeper() != 0) {
            own.add("--listen-zookeeper=localhost:" + ports.zookeeper());
        }
        own.addAll(agent.arguments());
        List<String> replaced = new ArrayList<>(OPTIONAL);
        own.forEach(argument -> replaced.add(flag(argument)));
        for (Iterator<Object> each = present.iterator(); each.hasNext();) {
            String argument = String.valueOf(each.next());
            if (!replaced.contains(flag(argument))) {
                own.add(argument);
            } else if (!argument.contains("=") && each.hasNext()) {
                each.next(); // its value
            }
        }
        return own;
    }

    private static String flag(String argument) {
        return argument.split("=", 2)[0];
    }

    /** The ports in the arguments of an existing agent. */
    static Agent.Ports ports(Map<String, Object> container) {
        String line = String.join(" ", Fields.list(container, "args").stream().map(String::valueOf).toList());
        Agent.Ports usual = Agent.Ports.DEFAULT;
        return new Agent.Ports(port(line, "native", usual.api()), port(line, "http", usual.http()),
                port(line, "probes", usual.probes()), port(line, "zookeeper", usual.zookeeper()));
    }

    private static int port(String line, String name, int otherwise) {
        Matcher port = Pattern.compile("--listen-" + name + "[= ]\\S{0,300}:(\\d{1,5})").matcher(line);
        return port.find() ? Integer.parseInt(port.group(1)) : otherwise;
    }
}
