package dev.synod.faults;

import dev.synod.launcher.Await;
import dev.synod.launcher.Certificate;
import dev.synod.launcher.Distribution;
import dev.synod.launcher.SidecarProcess;
import dev.synod.launcher.SidecarProcess.Port;
import dev.synod.launcher.SlowDisk;
import dev.synod.testkit.link.LinkProxy;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** Three members and two agents with TLS, the proxies before some of them, their network and their disks. */
final class Cluster implements AutoCloseable {
    private static final int MEMBERS = 3;
    private static final int AGENTS = 2;
    private static final Duration POLL = Duration.ofMillis(100);
    /** A member that misses a second of the log needs a snapshot. All timeouts have their defaults. */
    private static final List<String> FREQUENT_SNAPSHOTS =
            List.of("--snapshot-entries=100", "--keep-entries=0", "--segment-bytes=256KiB");

    final PacketFilter network = new PacketFilter();
    final List<SidecarProcess> members = new ArrayList<>();
    final List<SidecarProcess> agents = new ArrayList<>();
    final List<LinkProxy> proxies = new ArrayList<>();
    private final List<SlowDisk> disks = new ArrayList<>();
    private final Path folder;

    /** Starts no process yet. All files go to {@code folder}. */
    Cluster(Distribution distribution, Path slowDisk, Path folder)
            throws IOException, InterruptedException, GeneralSecurityException {
        this.folder = folder;
        Certificate certificate = Certificate.make(folder);
        for (int i = 0; i < MEMBERS + AGENTS; i++) {
            boolean isMember = i < MEMBERS;
            Path own = folder.resolve(isMember ? "member-" + i : "agent-" + (i - MEMBERS));
            if (isMember) {
                disks.add(new SlowDisk(slowDisk, own));
            }
            SidecarProcess sidecar = new SidecarProcess(installed(i, distribution, own), own, certificate,
                    isMember ? FREQUENT_SNAPSHOTS : SidecarProcess.agentFlags(members));
            sidecar.serveZooKeeper();
            sidecar.dialPeersAt("127.0.1." + (i + 1));
            (isMember ? members : agents).add(sidecar);
        }
    }

    private Distribution installed(int index, Distribution distribution, Path own) throws IOException {
        return distribution.startedBy(index < MEMBERS ? disks.get(index).prefix() : List.of(), own);
    }

    /** Makes the sidecar run this distribution from its next start on. */
    void install(SidecarProcess sidecar, Distribution distribution) throws IOException {
        installed(sidecars().indexOf(sidecar), distribution, folder.resolve(sidecar.toString()));
    }

    List<SidecarProcess> membersExcept(SidecarProcess member) {
        return members.stream().filter(other -> !other.equals(member)).toList();
    }

    List<SidecarProcess> sidecars() {
        return Stream.concat(members.stream(), agents.stream()).toList();
    }

    /** Starts the processes, and creates the cluster. */
    void start() throws IOException {
        for (SidecarProcess sidecar : sidecars()) {
            sidecar.start(new Distribution.Start.Shipped());
        }
        awaitStarted();
        SidecarProcess.formCluster(members);
    }

    /** Waits for a condition while no fault is active. Throws at once if a process has ended. */
    void await(String what, BooleanSupplier condition) {
        Await.until(what, POLL, () -> {
            sidecars().forEach(SidecarProcess::checkAlive);
            return condition.getAsBoolean();
        });
    }

    void awaitStarted() {
        sidecars().forEach(sidecar -> await(sidecar + " to start", sidecar::hasStarted));
    }

    void awaitReady() {
        members.forEach(member -> await(member + " to be ready", member::isReady));
    }

    Optional<SidecarProcess> leader() {
        return members.stream().filter(SidecarProcess::leads).findFirst();
    }

    /** Makes each sync of these members take this much longer from now on. */
    void delaySyncs(List<SidecarProcess> slow, Duration delay) throws IOException {
        for (SidecarProcess member : slow) {
            disks.get(members.indexOf(member)).delay(delay);
        }
    }

    /** The number of entries that snapshots have replaced in the log of the first member. */
    long entriesInSnapshots() {
        return members.getFirst().status().getBaseIndex() - 1; // index 1 is the initial state
    }

    /** Returns the address of a new proxy to a port. */
    String forwarded(SidecarProcess sidecar, Port port) throws IOException {
        proxies.add(new LinkProxy(sidecar.port(port)));
        return "127.0.0.1:" + proxies.getLast().port();
    }

    @Override
    public void close() throws IOException {
        for (LinkProxy proxy : proxies) {
            proxy.close();
        }
        sidecars().forEach(SidecarProcess::close);
    }
}
