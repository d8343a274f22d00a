package dev.synod.cli.inject;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.output.Output;
import dev.synod.cli.command.Input;
import dev.synod.cli.command.Version;
import dev.synod.spec.AccessRule;
import dev.synod.spec.inject.Agent;
import dev.synod.spec.inject.Wait;
import dev.synod.spec.schema.Quantities;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Adds an agent to manifests. */
@Command(name = "inject",
        description = {"Add an agent to the workloads in a Kubernetes manifest.",
            "",
            """
                    The agent is a native sidecar: it starts before the application and ends after it, so \
                    that a Job can finish. The containers get SYNOD_ENDPOINT, SYNOD_HTTP_ENDPOINT, and \
                    SYNOD_NAMESPACE from a ConfigMap of the operator. An existing agent is updated to the \
                    given options. Other objects are not changed, and are listed on standard error.""",
            "",
            """
                    The label synod.dev/inject gives a pod the same agent without this command, and with the \
                    image and the ports of the cluster. Both read the annotations \
                    of the pod that begin with synod.dev/.""",
            "",
            """
                    The default resources of the agent are different if the pod has spec.resources, the QoS \
                    class Guaranteed, or the annotation synod.dev/leader-port.""",
            "",
            "The result is written to standard output, for kubectl apply -f -.",
            ""},
        exitCodeListHeading = "Exit status:%n",
        exitCodeList = {"0:the manifest was written",
            "64:the manifest contains no workload, or one that cannot have an agent",
            "78:the manifest is not valid YAML"},
        footer = {"", "Examples:",
            "  synodctl inject -f deployment.yaml --cluster orders | kubectl apply -f -",
            "  helm template . | synodctl inject -f - --binding orders --cpu-limit 1",
            "  synodctl inject -f reports.yaml --cluster orders --agent reports | kubectl apply -f -"})
public final class InjectCommand implements Callable<Integer> {
    private static final int VOTERS_MAX = 7;
    private static final int PORT_MAX = 65_535;

    @Spec CommandSpec spec = CommandSpec.create();

    // spotless:off
    @Option(names = {"-f", "--file"}, paramLabel = "FILE", required = true,
            description = "The manifest; - for standard input.")
    private String file = "-";

    @Option(names = "--cluster", paramLabel = "NAME",
            description = "The name of the CoordinationCluster, which is in the same namespace.")
    private String cluster = "";

    @Option(names = "--binding", paramLabel = "NAME",
            description = """
                    In place of --cluster: the name of a CoordinationBinding, for a cluster in another \
                    namespace.""")
    private String binding = "";

    @Option(names = "--voters", paramLabel = "N", defaultValue = "3",
            description = "The number of voters of the cluster; default ${DEFAULT-VALUE}.")
    private int voters = 3;

    @Option(names = "--peers-port", paramLabel = "PORT", defaultValue = "7401",
            description = "The spec.sidecar.ports.peers of the cluster; default ${DEFAULT-VALUE}.")
    private int peersPort = 7401;

    @Option(names = "--api-port", paramLabel = "PORT", defaultValue = "7400",
            description = "The port of the agent for the native API; default ${DEFAULT-VALUE}.")
    private int apiPort = 7400;

    @Option(names = "--http-port", paramLabel = "PORT", defaultValue = "7404",
            description = "The port of the agent for the HTTP API; default ${DEFAULT-VALUE}.")
    private int httpPort = 7404;

    @Option(names = "--probes-port", paramLabel = "PORT", defaultValue = "7403",
            description = "The port of the agent for probes and metrics; default ${DEFAULT-VALUE}.")
    private int probesPort = 7403;

    @Option(names = "--zookeeper", paramLabel = "PORT",
            description = """
                    Serve ZooKeeper's protocol on this port, such as 2181. The containers get the address \
                    as SYNOD_ZOOKEEPER. The cluster needs spec.sidecar.ports.zookeeper.""")
    private int zookeeper;

    @Option(names = "--image", paramLabel = "IMAGE",
            description = """
                    The image of the agent, usually status.image of the cluster. The default is \
                    synod/sidecar in the version of synodctl, without a registry.""")
    private String image = "synod/sidecar:" + Version.current();

    @Option(names = "--agent", paramLabel = "NAME", defaultValue = "",
            description = """
                    The name of these applications in the rules of the cluster: agent:NAME in \
                    spec.access.rules. The default is agent:default.""")
    private String name = "";

    @Option(names = "--tls-secret", paramLabel = "NAME", defaultValue = "",
            description = """
                    The Secret with tls.crt, tls.key and ca.crt of a client. The default is the name of the \
                    cluster followed by -client and, with --agent, by the name given there.""")
    private String secret = "";

    @Option(names = "--synod-namespace", paramLabel = "NAME", defaultValue = "",
            description = """
                    The Synod namespace of the containers, in place of the one of the cluster.""")
    private String namespace = "";

    @Option(names = "--wait", paramLabel = "MODE",
            description = """
                    The default of the annotation synod.dev/wait: member, readiness or none. With readiness, \
                    the application starts at once, and the pod becomes ready when its agent has \
                    connected.""")
    private String wait = "";

    @Option(names = "--cpu-request", paramLabel = "QUANTITY",
            description = "The CPU request of the agent; default 20m.")
    private String cpuRequest = "";

    @Option(names = "--cpu-limit", paramLabel = "QUANTITY",
            description = "The CPU limit of the agent; by default, there is none.")
    private String cpuLimit = "";

    @Option(names = "--memory-request", paramLabel = "QUANTITY",
            description = "The memory request of the agent; default 64Mi.")
    private String memoryRequest = "";

    @Option(names = "--memory-limit", paramLabel = "QUANTITY",
            description = "The memory limit of the agent; usually 256Mi.")
    private String memoryLimit = "";
    // spotless:on

    @Override
    public Integer call() throws IOException {
        Injection injection = new Injection(Input.name(file), agent());
        String result = injection.of(Input.text(file));
        if (!injection.skipped().isEmpty()) {
            Output.note(spec, "skipped, because they are not supported workloads: "
                    + String.join(", ", injection.skipped()));
        }
        if (injection.workloads() == 0) {
            throw usage("""
                    the manifest contains no workload; supported are Deployment, StatefulSet, DaemonSet, \
                    ReplicaSet, Job, CronJob and Pod""");
        }
        injection.notes().forEach(note -> Output.note(spec, note));
        if (!isGiven("--image")) {
            Output.note(spec, "the agents use the image %s; if the cluster has another one, use --image"
                    .formatted(image));
        }
        Output.text(spec, result);
        return ExitStatus.OK.status();
    }

    private Agent agent() {
        if (cluster.isEmpty() == binding.isEmpty()) {
            throw usage("use either --cluster, or --binding for a cluster in another namespace");
        }
        if (!namespace.matches("[A-Za-z0-9._-]{0,63}")) {
            throw usage("--synod-namespace is %s; allowed: 1 to 63 of A-Z, a-z, 0-9, '.', '_' and '-'"
                    .formatted(namespace));
        }
        Agent.Ports ports = new Agent.Ports(port("--api-port", apiPort), port("--http-port", httpPort),
                port("--probes-port", probesPort), zookeeper == 0 ? 0 : port("--zookeeper", zookeeper));
        return new Agent(binding.isEmpty() ? cluster() : binding(), image, ports, namespace,
                new Agent.Resources(quantities("request", cpuRequest, memoryRequest),
                        quantities("limit", cpuLimit, memoryLimit)),
                List.of()).withWait(usualWait());
    }

    private @Nullable Wait usualWait() {
        return isGiven("--wait")
                ? Wait.parse(wait)
                        .orElseThrow(() -> usage("--wait is %s; allowed: %s".formatted(wait, Wait.ALLOWED)))
                : null;
    }

    private Agent.Source binding() {
        for (String option : List.of("--voters", "--peers-port", "--agent", "--tls-secret")) {
            if (isGiven(option)) {
                throw usage(
                        "%s cannot be used with --binding, which provides this setting".formatted(option));
            }
        }
        return new Agent.Binding(name("--binding", binding));
    }

    private Agent.Source cluster() {
        if (cluster.contains("/")) {
            throw usage(
                    "--cluster is %s; for a cluster in another namespace, use --binding".formatted(cluster));
        }
        if (voters < 1 || voters > VOTERS_MAX || voters % 2 == 0) {
            throw usage("--voters is %s; allowed: 1, 3, 5 and 7".formatted(voters));
        }
        return new Agent.Cluster(name("--cluster", cluster), voters, port("--peers-port", peersPort),
                secret());
    }

    private String secret() {
        if (!name.isEmpty() && !secret.isEmpty()) {
            throw usage("--agent and --tls-secret both choose the Secret; use only one of them");
        }
        String usual = cluster + "-client";
        boolean named = !name.isEmpty() && !name.equals(AccessRule.DEFAULT_AGENT);
        return !secret.isEmpty() ? secret : named ? usual + "-" + name("--agent", name) : usual;
    }

    private boolean isGiven(String option) {
        return spec.commandLine().getParseResult().hasMatchedOption(option);
    }

    /** Clusters, bindings and agents have the same rule for their names. */
    private static String name(String option, String value) {
        if (!AccessRule.isAgent(value)) {
            throw usage("%s is %s; allowed: 1 to 40 of a-z, 0-9 and '-', with a letter or digit at both ends"
                    .formatted(option, value));
        }
        return value;
    }

    private static int port(String option, int value) {
        if (value < 1 || value > PORT_MAX) {
            throw usage("%s is %s; allowed: 1 to %s".formatted(option, value, PORT_MAX));
        }
        return value;
    }

    private static Map<String, String> quantities(String kind, String cpu, String memory) {
        Map<String, String> given = new TreeMap<>(Map.of("cpu", cpu, "memory", memory));
        given.values().removeIf(String::isEmpty);
        given.forEach((resource, value) -> {
            if (Quantities.amount(value).filter(amount -> amount.signum() > 0).isEmpty()) {
                throw usage("--%s-%s is %s; allowed: a quantity above 0, such as %s"
                        .formatted(resource, kind, value, resource.equals("cpu") ? "500m" : "256Mi"));
            }
        });
        return given;
    }

    private static CommandException usage(String message) {
        return new CommandException(ExitStatus.USAGE, message);
    }
}
