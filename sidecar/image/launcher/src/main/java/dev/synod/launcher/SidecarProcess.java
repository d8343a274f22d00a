package dev.synod.launcher;

import dev.synod.admin.port.AdminPort;
import dev.synod.admin.v1.InitialMember;
import dev.synod.admin.v1.MemberStatus;
import dev.synod.node.testing.PortBlock;
import dev.synod.state.InitialState;
import dev.synod.state.Level;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A member or an agent on loopback: a process of the distribution with its own volume, which can be started
 * several times. Not thread-safe, except for the methods that only read the state of the process.
 */
public final class SidecarProcess implements AutoCloseable {
    /** The ports of a sidecar. */
    public enum Port {
        NATIVE, PEERS, ADMIN, PROBES, HTTP, ZOOKEEPER
    }

    private static final long PROBE_SECONDS = 60;

    private final Distribution distribution;
    private final Path folder;
    private final Credentials credentials;
    private final List<String> flags;
    private final PortBlock block;
    private final AdminPort admin;
    private final UUID id = UUID.randomUUID();

    private volatile @Nullable Process process;
    private long startedNanos;
    private boolean servesZooKeeper;
    private @Nullable String dialled;

    /**
     * Does not start the process yet.
     *
     * @param folder the folder for the files of this member
     * @param flags more settings
     */
    public SidecarProcess(Distribution distribution, Path folder, Credentials credentials, List<String> flags)
            throws IOException {
        this.distribution = distribution;
        this.folder = Files.createDirectories(folder);
        this.credentials = credentials;
        this.flags = flags;
        block = PortBlock.reserve();
        admin = credentials.adminPort(address(Port.ADMIN));
    }

    /** The settings that make a process an agent of these members. */
    public static List<String> agentFlags(List<SidecarProcess> members) {
        return List.of("--form", "agent", "--members",
                String.join(",", members.stream().map(SidecarProcess::peerAddress).toList()));
    }

    /** Opens the port for ZooKeeper's clients at each start from now on. */
    public void serveZooKeeper() {
        servesZooKeeper = true;
    }

    /**
     * Lets it reach its peers at another IP address of this machine, so that its packets can be filtered or
     * delayed. Call this for all sidecars of a cluster before they start, and only in a separate network
     * namespace, because the port for peers then listens on all addresses.
     */
    public void dialPeersAt(String address) throws IOException {
        Files.writeString(folder.resolve("hosts"),
                "127.0.0.1 localhost\n%s %s\n".formatted(address, Certificate.HOST));
        dialled = address;
    }

    /** The IP address at which it reaches its peers. */
    public String dialled() {
        return dialled == null ? "127.0.0.1" : dialled;
    }

    /** The number of one of its ports. */
    public int port(Port port) {
        return block.ports().get(port.ordinal());
    }

    /** The address of one of its ports. */
    public String address(Port port) {
        return "127.0.0.1:" + port(port);
    }

    /** The address for applications. */
    public String endpoint() {
        return address(Port.NATIVE);
    }

    /** The address for other members and for agents. */
    public String peerAddress() {
        return dialled == null ? address(Port.PEERS) : Certificate.HOST + ":" + port(Port.PEERS);
    }

    // ---- the process --------------------------------------------------------------------------------------

    /** Starts its process on its volume. */
    public void start(Distribution.Start how) throws IOException {
        List<String> arguments = new ArrayList<>(
                List.of("--volume", folder.resolve("volume").toString(), "--member-name", toString()));
        for (Port port : Port.values()) {
            if (port != Port.ZOOKEEPER || servesZooKeeper) {
                arguments.add("--listen-" + port.name().toLowerCase(Locale.ROOT));
                boolean everywhere = port == Port.PEERS && dialled != null;
                arguments.add(everywhere ? "0.0.0.0:" + port(port) : address(port));
            }
        }
        arguments.addAll(credentials.flags());
        arguments.addAll(flags);
        ProcessBuilder builder = distribution.sidecar(how, arguments)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()));
        if (dialled != null) {
            // A relative path, because the options are split at spaces.
            builder.directory(folder.toFile()).environment()
                    .put("SYNOD_JAVA_OPTIONS", "-Djdk.net.hosts.file=hosts");
        }
        startedNanos = System.nanoTime();
        process = builder.start();
    }

    /** The log of its processes. */
    public Path log() {
        return folder.resolve("log");
    }

    /** Its process, for reading only. */
    public ProcessHandle handle() {
        return running().toHandle();
    }

    /** The exit status of its process; null while it runs. */
    public @Nullable Integer exitStatus() {
        Process current = running();
        return current.isAlive() ? null : current.exitValue();
    }

    /** Kills its process, as the kernel does if there is not enough memory. */
    public void kill() throws InterruptedException {
        running().destroyForcibly().waitFor();
    }

    private Process running() {
        Process current = process;
        if (current == null) {
            throw new IllegalStateException(folder + ": no process was started");
        }
        return current;
    }

    /** Throws if its process has ended. */
    public void checkAlive() {
        if (!running().isAlive()) {
            throw new IllegalStateException(
                    "%s exited with status %s; see %s".formatted(this, running().exitValue(), log()));
        }
    }

    /** Waits until the startup probe succeeds: the member has read its volume, or waits to be formatted. */
    public void awaitStarted() {
        Await.until(this + " to start; see " + log(), this::hasStarted);
    }

    /** Waits until the readiness probe succeeds, and returns the nanoseconds since the start. */
    public long awaitReady() {
        Await.until(this + " to be ready; see " + log(), this::isReady);
        return System.nanoTime() - startedNanos;
    }

    /** Whether the startup probe succeeds. */
    public boolean hasStarted() {
        return probe("/healthz/started");
    }

    /** Whether the readiness probe succeeds. */
    public boolean isReady() {
        return probe("/healthz/ready");
    }

    /** Reads the metrics once, as Prometheus does. */
    public boolean scrape() {
        return probe("/metrics");
    }

    private boolean probe(String path) {
        checkAlive();
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port(Port.PROBES))) {
            socket.setSoTimeout((int) TimeUnit.SECONDS.toMillis(PROBE_SECONDS));
            OutputStream out = socket.getOutputStream();
            out.write(("GET " + path + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n")
                    .getBytes(StandardCharsets.US_ASCII));
            InputStream in = socket.getInputStream();
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).startsWith("HTTP/1.1 200 ");
        } catch (IOException e) {
            return false; // the port is not open yet
        }
    }

    /** The resident memory, including shared pages of files. */
    public double residentMib() throws IOException {
        return memoryMib("VmRSS:");
    }

    /** The highest resident memory since its start. */
    public double peakMib() throws IOException {
        return memoryMib("VmHWM:");
    }

    /** The resident memory without pages of files, which are shared with other members and can be dropped. */
    public double ownMib() throws IOException {
        return memoryMib("RssAnon:");
    }

    private double memoryMib(String name) throws IOException {
        for (String line : Files.readAllLines(Path.of("/proc", String.valueOf(running().pid()), "status"))) {
            if (line.startsWith(name)) {
                return Long.parseLong(line.replaceAll("\\D", "")) / 1024.0;
            }
        }
        throw new IOException("the kernel does not report the memory of process " + running().pid());
    }

    /** Sends TERM, and waits until the process has ended. */
    public void end() throws InterruptedException {
        running().destroy();
        if (!running().waitFor(Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS) || running().exitValue() != 0) {
            throw new IllegalStateException(
                    "the member did not shut down cleanly after SIGTERM (%s); see %s"
                            .formatted(
                                    running().isAlive() ? "it still runs" : "status " + running().exitValue(),
                                    log()));
        }
    }

    // ---- administration -----------------------------------------------------------------------------------

    /**
     * Makes a call that may be repeated. Returns false if the member does not answer yet, or is not ready for
     * it.
     */
    public boolean isDone(Consumer<AdminPort> call) {
        checkAlive();
        try {
            call.accept(admin);
            return true;
        } catch (StatusRuntimeException e) {
            return switch (e.getStatus().getCode()) {
                case FAILED_PRECONDITION, UNAVAILABLE, DEADLINE_EXCEEDED -> false;
                default -> throw e;
            };
        }
    }

    /** Creates one cluster of members that wait with empty volumes. */
    public static void formCluster(List<SidecarProcess> members) {
        UUID cluster = UUID.randomUUID();
        List<InitialMember> voters = members.stream()
                .map(member -> InitialMember.newBuilder()
                        .setMemberId(member.id.toString()).setAddress(member.peerAddress()).build())
                .toList();
        // A benchmark also runs other builds, which may support another level.
        int level = Math.clamp(members.getFirst().status().getLevelSupported(), Level.FIRST, Level.KNOWN);
        InitialState state = new InitialState(level, InitialState.FROM_ONE.revision());
        for (SidecarProcess member : members) {
            Await.until("a volume to be formatted; see " + member.log(),
                    () -> member.isDone(admin -> admin.format(cluster, member.id, voters, state)));
        }
        for (SidecarProcess member : members) {
            Await.until("a member to be activated; see " + member.log(),
                    () -> member.isDone(admin -> admin.activate(cluster)));
        }
        members.forEach(SidecarProcess::awaitReady);
    }

    /** Adds this member, which waits with an empty volume, to the cluster of the leader as an observer. */
    public void join(SidecarProcess leader) {
        UUID cluster = UUID.fromString(leader.status().getClusterId());
        Await.until("a volume to be formatted; see " + log(),
                () -> isDone(port -> port.format(cluster, id, List.of())));
        Await.until("an observer to be added; see " + leader.log(),
                () -> leader.isDone(port -> port.addObserver(id, peerAddress())));
    }

    /** Waits until it reports its status. */
    public MemberStatus status() {
        List<MemberStatus> reported = new ArrayList<>();
        Await.until("a status; see " + log(), () -> isDone(port -> reported.add(port.status())));
        return reported.getFirst();
    }

    /** Whether it reports that it leads. */
    public boolean leads() {
        checkAlive();
        MemberStatus status = admin.statusIfAny();
        return status != null && status.getLeader().equals(id.toString());
    }

    /** Transfers the leadership to a member, and waits until this member reports that it leads. */
    public static void makeLeader(SidecarProcess wanted, List<SidecarProcess> members) {
        Await.until("a member to lead; see " + wanted.log(), () -> {
            for (SidecarProcess other : members) {
                if (other != wanted && other.leads()) {
                    other.isDone(admin -> admin.transferLeadership(wanted.id.toString()));
                }
            }
            return wanted.leads();
        });
    }

    @Override
    public String toString() {
        return String.valueOf(folder.getFileName());
    }

    /** Kills the process if it still runs. */
    @Override
    public void close() {
        admin.close();
        Process current = process;
        if (current != null) {
            current.destroyForcibly();
        }
        block.close();
    }
}
