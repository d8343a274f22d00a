package dev.synod.cli.inject;

import dev.synod.cli.command.CommandException;
import dev.synod.cli.command.ExitStatus;
import dev.synod.cli.command.Input;
import dev.synod.cli.command.Version;
import dev.synod.cli.output.Output;
import dev.synod.spec.AccessRule;
import java.io.IOException;
import java.util.concurrent.Callable;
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
                    that a Job can finish. The containers get SYNOD_ENDPOINT, and SYNOD_NAMESPACE from the \
                    ConfigMap NAME-synod-namespace, which the operator writes. Other objects, and workloads \
                    that already have an agent, are not changed.""",
            "",
            "The result is written to standard output, for kubectl apply -f -.",
            ""},
        exitCodeListHeading = "Exit status:%n",
        exitCodeList = {"0:the manifest was written",
            "64:the manifest contains no workload",
            "78:the manifest is not valid YAML"},
        footer = {"", "Examples:",
            "  synodctl inject -f deployment.yaml --cluster orders | kubectl apply -f -",
            "  helm template . | synodctl inject -f - --cluster orders --voters 5",
            "  synodctl inject -f reports.yaml --cluster orders --agent reports | kubectl apply -f -"})
public final class InjectCommand implements Callable<Integer> {
    private static final int VOTERS_MAX = 7;
    private static final int PORT_MAX = 65_535;

    @Spec CommandSpec spec = CommandSpec.create();

    // spotless:off
    @Option(names = {"-f", "--file"}, paramLabel = "FILE", required = true,
            description = "The manifest; - for standard input.")
    private String file = "-";

    @Option(names = "--cluster", paramLabel = "NAME", required = true,
            description = "The name of the CoordinationCluster, which is in the same namespace.")
    private String cluster = "";

    @Option(names = "--voters", paramLabel = "N", defaultValue = "3",
            description = "The number of voters of the cluster; default ${DEFAULT-VALUE}.")
    private int voters = 3;

    @Option(names = "--peers-port", paramLabel = "PORT", defaultValue = "7401",
            description = "The spec.sidecar.ports.peers of the cluster; default ${DEFAULT-VALUE}.")
    private int peersPort = 7401;

    @Option(names = "--zookeeper", paramLabel = "PORT",
            description = """
                    Serve ZooKeeper's protocol on this port, such as 2181. The containers get the address \
                    as SYNOD_ZOOKEEPER. The cluster needs spec.sidecar.ports.zookeeper.""")
    private int zookeeper;

    @Option(names = "--image", paramLabel = "IMAGE",
            description = "The image of the agent; default is synod/sidecar in the version of synodctl.")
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
                    The Synod namespace of the containers, in place of the one of the cluster. With an \
                    operator before release 0.3.0, pods start only with this option.""")
    private String namespace = "";
    // spotless:on

    @Override
    public Integer call() throws IOException {
        if (voters < 1 || voters > VOTERS_MAX || voters % 2 == 0) {
            throw new CommandException(ExitStatus.USAGE,
                    "--voters is %s; allowed: 1, 3, 5 and 7".formatted(voters));
        }
        if (peersPort < 1 || peersPort > PORT_MAX) {
            throw new CommandException(ExitStatus.USAGE,
                    "--peers-port is %s; allowed: 1 to %s".formatted(peersPort, PORT_MAX));
        }
        if (zookeeper < 0 || zookeeper > PORT_MAX) {
            throw new CommandException(ExitStatus.USAGE,
                    "--zookeeper is %s; allowed: 1 to %s".formatted(zookeeper, PORT_MAX));
        }
        if (!name.isEmpty() && !secret.isEmpty()) {
            throw new CommandException(ExitStatus.USAGE,
                    "--agent and --tls-secret both choose the Secret; use only one of them");
        }
        if (!name.isEmpty() && !AccessRule.isAgent(name)) {
            throw new CommandException(ExitStatus.USAGE,
                    "--agent is %s; allowed: 1 to 40 of a-z, 0-9 and '-', with a letter or digit at both ends"
                            .formatted(name));
        }
        if (!namespace.matches("[A-Za-z0-9._-]{0,63}")) {
            throw new CommandException(ExitStatus.USAGE,
                    "--synod-namespace is %s; allowed: 1 to 63 of A-Z, a-z, 0-9, '.', '_' and '-'"
                            .formatted(namespace));
        }
        Agent agent = new Agent(cluster, voters, peersPort, image, secret(), zookeeper);
        Injection injection = new Injection(Input.name(file), agent, new SynodNamespace(cluster, namespace));
        String result = injection.of(Input.text(file));
        if (injection.workloads() == 0) {
            throw new CommandException(ExitStatus.USAGE, """
                    the manifest contains no workload; supported are Deployment, StatefulSet, DaemonSet, \
                    ReplicaSet, Job, CronJob and Pod""");
        }
        injection.withoutNamespace()
                .forEach(workload -> Output.note(spec,
                        """
                                warning: %s has an agent, but does not set SYNOD_NAMESPACE. It is not \
                                changed, so its names may be in another Synod namespace than those of the \
                                cluster: see docs/operate/ways-to-run.md"""
                                .formatted(workload)));
        Output.text(spec, result);
        return ExitStatus.OK.status();
    }

    private String secret() {
        String usual = cluster + "-client";
        boolean named = !name.isEmpty() && !name.equals(AccessRule.DEFAULT_AGENT);
        return !secret.isEmpty() ? secret : named ? usual + "-" + name : usual;
    }
}
