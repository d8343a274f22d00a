package dev.synod.cli.dev;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.cli.child.ProcessFamily;
import dev.synod.cli.dev.LocalCluster.LocalMember;
import dev.synod.node.core.HostPort;
import dev.synod.node.testing.PortBlock;
import dev.synod.node.tls.OwnerFolder;
import dev.synod.spec.ClientToken;
import java.io.IOException;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Runs clusters and applications on this machine. */
@Command(name = "dev",
        description = {"Run a cluster on this machine, or an application beside an agent.",
            "",
            """
                    The cluster is the one that a CoordinationCluster file describes. Each member is a \
                    process with a volume and ports of its own, on 127.0.0.1. A command after -- is run \
                    beside an agent, as in a pod, with SYNOD_ENDPOINT and SYNOD_HTTP_ENDPOINT set.""",
            ""},
        exitCodeListHeading = "Exit status:%n",
        exitCodeList = {"0:the cluster ran until it was interrupted",
            "65:the folder contains a volume of another cluster, or too few volumes are left",
            "69:the cluster did not start",
            "73:the folder for the data cannot be used",
            "78:the file is invalid; the message names the line and what is allowed",
            "any:with a command, the exit status of the command"},
        footer = {"", "Examples:",
            "  synodctl dev -f examples/minimal.yaml",
            "  synodctl dev -f cluster.yaml --keep-data ./data --quiet",
            "  synodctl dev -f cluster.yaml -- ./my-app --port 8080",
            "  synodctl dev -f examples/access.yaml --as container:web -- ./my-app",
            "  synodctl dev --publish          # in a container, for programs on its host",
            "  synodctl dev -- ./my-app        # beside a cluster that another synodctl dev runs"})
public final class DevCommand implements Callable<Integer> {
    private static final List<Integer> USUAL_PEERS = List.of(7_401, 7_411, 7_421);
    private static final Duration AGENT_MAX = Duration.ofSeconds(30);

    @Spec CommandSpec spec = CommandSpec.create();

    // spotless:off
    @Option(names = {"-f", "--file"}, paramLabel = "FILE",
            description = "The CoordinationCluster file; - for standard input.")
    private @Nullable Path file;

    @Option(names = "--keep-data", paramLabel = "DIR",
            description = """
                    Keep the volumes and logs of the members in this folder, and continue with what is in \
                    it. By default they are deleted when the cluster ends.""")
    private @Nullable Path data;

    @Option(names = "--zookeeper", paramLabel = "PORT",
            description = """
                    Serve ZooKeeper's protocol, such as on 2181: the first member on this port, the others \
                    on the following ones. Default is spec.sidecar.ports.zookeeper of the file.""")
    private @Nullable Integer zookeeper;

    @Option(names = "--publish",
            description = """
                    For a container: open the ports for applications on all its IPv4 addresses. Without \
                    access rules, everybody who reaches them has full access. Without -f, run one member. In \
                    the image of the sidecar, the data is kept in /var/lib/synod/dev.""")
    private boolean publish;

    @Option(names = "--quiet",
            description = "Do not print the logs of the members. They are in files in any case.")
    private boolean quiet;

    @Option(names = "--members", paramLabel = "HOST:PORT", split = ",",
            description = """
                    Without -f, the peer addresses of the members that the agent forwards to. By default, \
                    the agent uses a local cluster on the default ports.""")
    private List<String> peers = new ArrayList<>();

    @Option(names = "--as", paramLabel = "CLIENT",
            description = """
                    If the file has access rules: run the command as this client, such as container:web, \
                    application or agent:default. The default is the only container.""")
    private @Nullable String client;

    @Option(names = "--for-test",
            description = """
                    Run one member on free ports for the tests of an application. Print its addresses as one \
                    line of JSON, and exit when standard input is closed.""")
    private boolean forTest;

    @Parameters(paramLabel = "COMMAND", arity = "0..*",
            description = "An application to run beside an agent, after --.")
    private List<String> command = new ArrayList<>();
    // spotless:on

    @Override
    public Integer call() throws Exception {
        if (forTest) {
            return runForTest();
        }
        if (publish && !peers.isEmpty()) {
            throw new CommandException(ExitStatus.USAGE,
                    "--publish starts a cluster, but --members names one that runs already; use one of them");
        }
        if (!startsCluster() && command.isEmpty()) {
            throw new CommandException(ExitStatus.USAGE,
                    "nothing to run: name a cluster with -f, an application after --, or both");
        }
        if (!startsCluster() && data != null) {
            throw new CommandException(ExitStatus.USAGE, "--keep-data is for a cluster: name one with -f");
        }
        if (zookeeper != null && (!startsCluster() || zookeeper < 1 || zookeeper > 65_535)) {
            throw new CommandException(ExitStatus.USAGE, !startsCluster()
                    ? "--zookeeper is for a cluster: name one with -f"
                    : "--zookeeper is " + zookeeper + "; it must be a port such as 2181");
        }
        if (client != null && command.isEmpty()) {
            throw new CommandException(ExitStatus.USAGE, "--as is for a command: give one after --");
        }
        if (client != null && !startsCluster()) {
            throw new CommandException(ExitStatus.USAGE, """
                    --as is for a cluster that this command starts with -f. Beside a cluster that runs \
                    already, start the command itself, and set SYNOD_ENDPOINT and SYNOD_TOKEN_FILE as \
                    synodctl dev -f printed them""");
        }
        Console console = new Console(spec.commandLine(), quiet || !command.isEmpty() && !startsCluster());
        Ending ending = new Ending(console).onShutdown();
        if (!startsCluster()) {
            return runApplication(console, ending, peers.isEmpty() ? usualPeers() : peers, "synod",
                    agentLog(), Map.of());
        }
        ClusterFile written = file == null ? ClusterFile.ofOneVoter() : ClusterFile.read(file);
        ClusterFile wanted = zookeeper == null ? written : written.withZooKeeper(zookeeper);
        String caller = command.isEmpty() ? "" : wanted.access().client(client);
        try (LocalCluster cluster = start(wanted, console, ending);
                PublishedPorts published = new PublishedPorts(console)) {
            if (publish) {
                published.open(PublishedPorts.addresses(), cluster.applicationPorts());
            }
            if (command.isEmpty()) {
                return runUntilInterrupted(cluster, console);
            }
            cluster.members().forEach(member -> say(member, console));
            cluster.zookeeper().say(console);
            MemberPlan first = cluster.members().getFirst().plan();
            cluster.clients().say(first, console);
            Map<String, String> environment = new HashMap<>(cluster.zookeeper().environment());
            if (!caller.equals(ClusterAccess.AGENT)) {
                environment.putAll(cluster.clients().environment(caller, first));
                return run(console, ending, environment);
            }
            List<String> addresses = cluster.members().stream().map(m -> m.plan().address()).toList();
            return runApplication(console, ending, addresses, cluster.plan().name(),
                    cluster.state().log("agent"), environment);
        }
    }

    private boolean startsCluster() {
        return file != null || publish;
    }

    private int runForTest() throws IOException, InterruptedException {
        if (spec.commandLine().getParseResult().matchedArgs().size() > 1) {
            throw new CommandException(ExitStatus.USAGE,
                    "--for-test takes no other options and no command; for another cluster, use -f instead");
        }
        new SidecarForTests(spec).run();
        return ExitStatus.OK.status();
    }

    private LocalCluster start(ClusterFile cluster, Console console, Ending ending)
            throws IOException, InterruptedException {
        Path kept = data == null && publish && SidecarImage.runsThisProgram() ? SidecarImage.DATA : data;
        StateFolder state = kept == null ? StateFolder.temporary() : StateFolder.kept(kept);
        console.say(
                "%s: %s voters, %s observers; data in %s%s"
                        .formatted(console.strong(cluster.name()), cluster.voters(), cluster.observers(),
                                state.path(),
                                state.isKept() ? "" : ", which is deleted when the cluster stops"));
        if (!cluster.unused().isEmpty()) {
            console.say(
                    "these fields have no effect without Kubernetes: " + String.join(", ", cluster.unused()));
        }
        LocalCluster local;
        try {
            local = LocalCluster.of(state, cluster, console);
        } catch (IOException | RuntimeException e) {
            state.close();
            throw e;
        }
        ending.cluster(local);
        try {
            local.start();
        } catch (IOException | InterruptedException | RuntimeException e) {
            local.close();
            throw e;
        }
        return local;
    }

    /** Shows the status of a started cluster until the user ends the program. */
    public static int runUntilInterrupted(LocalCluster cluster, Console console)
            throws InterruptedException {
        for (LocalMember member : cluster.members()) {
            say(member, console);
        }
        cluster.zookeeper().say(console);
        MemberPlan first = cluster.members().getFirst().plan();
        if (cluster.clients().exist()) {
            cluster.clients().say(first, console);
        } else {
            console.say("try: " + hint(first.endpoint()));
            console.say("live page: %s ui --endpoint %s".formatted(program(), first.endpoint()));
        }
        // Scripts wait for this line and read the addresses above it, so its text stays.
        console.say(console.faint("Ctrl-C ends it"));
        StatusWatch watch = new StatusWatch(cluster, console);
        try {
            while (cluster.givenUp().size() < cluster.members().size()) {
                console.ensureWritten();
                Thread.sleep(200);
            }
        } finally {
            watch.close();
        }
        throw new CommandException(ExitStatus.UNAVAILABLE, "all members have exited and cannot be restarted: "
                + String.join("; ", cluster.givenUp()));
    }

    private static void say(LocalMember member, Console console) {
        Ports ports = member.plan().ports();
        console.say(String.format("%-10s %s: applications at %s, http://%s, admin at %s, http://%s/metrics",
                member.name(), member.plan().id(), member.plan().endpoint(), Ports.loopback(ports.http()),
                Ports.loopback(ports.admin()), Ports.loopback(ports.probes())));
    }

    /** A command line that the user can try while the cluster runs. */
    static String hint(String endpoint) {
        return "%s lock run demo --endpoint %s -- sh -c 'echo token $SYNOD_FENCING_TOKEN'"
                .formatted(program(), endpoint);
    }

    /** The command with which the user started this program. */
    static String program() {
        return System.getProperty("synod.program", "synodctl");
    }

    private static List<String> usualPeers() {
        return USUAL_PEERS.stream().filter(port -> !PortBlock.isFree(port)).map(Ports::loopback).toList();
    }

    private static Path agentLog() throws IOException {
        return Files.createTempFile("synod-agent-", ".log");
    }

    private static boolean anyHasRules(List<String> addresses) throws UnknownHostException {
        for (String text : addresses) {
            HostPort address = HostPort.parse(text.strip());
            if (address != null && address.isLoopback() && OwnerFolder.hasRules(address.resolve())) {
                return true;
            }
        }
        return false;
    }

    /** Without a token, every user of the machine would get the rights of the agent through its ports. */
    private static Path agentToken() throws IOException {
        Path token = Files.createTempFile("synod-agent-", ".token"); // only its owner may read it
        token.toFile().deleteOnExit();
        return Files.writeString(token, ClientToken.draw(new SecureRandom()) + "\n");
    }

    /** @param more environment variables of the application, beside the address of the agent */
    private int runApplication(Console console, Ending ending, List<String> addresses, String name,
            Path log, Map<String, String> more) throws IOException, InterruptedException {
        if (addresses.isEmpty()) {
            throw new CommandException(ExitStatus.UNAVAILABLE, """
                    no cluster runs on the default ports: start one with synodctl dev -f FILE, or \
                    give the addresses of its members with --members""");
        }
        Ports ports = Ports.any();
        List<String> arguments = JavaProgram.agent(name, addresses, ports);
        Map<String, String> environment = new HashMap<>(more);
        if (anyHasRules(addresses)) {
            String token = agentToken().toString();
            arguments.addAll(List.of("--token-file", token));
            environment.put("SYNOD_TOKEN_FILE", token);
        }
        try (Supervised agent = new Supervised(addresses.size(), "agent", arguments, log, console)) {
            ending.agent(agent);
            agent.start();
            awaitAgent(agent, ports, log); // if this fails, the log is kept, and the message names it
            if (!startsCluster()) {
                log.toFile().deleteOnExit();
            }
            environment.put("SYNOD_ENDPOINT", Ports.loopback(ports.api()));
            environment.put("SYNOD_HTTP_ENDPOINT", Ports.loopback(ports.http()));
            int status = run(console, ending, environment);
            agent.stop();
            agent.awaitEnd(AGENT_MAX);
            return status;
        }
    }

    private int run(Console console, Ending ending, Map<String, String> environment)
            throws IOException, InterruptedException {
        int status = ending.await(ProcessFamily.start(command, environment));
        if (status == 0) {
            console.ensureWritten();
        }
        return status;
    }

    private static void awaitAgent(Supervised agent, Ports ports, Path log) throws InterruptedException {
        new ProgressWait("the agent to start", AGENT_MAX, () -> StartProgress.of(agent.handle()))
                .until(() -> agent.givenUp() != null || !PortBlock.isFree(ports.api()), log::toString);
        String why = agent.givenUp();
        if (why != null) {
            throw new CommandException(ExitStatus.UNAVAILABLE, "the agent did not start: " + why);
        }
    }
}
