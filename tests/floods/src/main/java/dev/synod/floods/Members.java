package dev.synod.floods;

import dev.synod.launcher.Await;
import dev.synod.launcher.Credentials;
import dev.synod.launcher.Distribution;
import dev.synod.launcher.SidecarProcess;
import dev.synod.spec.SidecarMemory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The flooded cluster of three members, with or without an agent. Not thread-safe, except for methods that
 * only read.
 */
final class Members implements AutoCloseable {
    private static final int MEMBERS = 3;
    private static final boolean OPTIMIZING = Boolean.getBoolean("floods.optimizing");
    private static final List<String> FLAGS = List.of("--optimizing-compiler=" + OPTIMIZING);

    private final Distribution distribution;
    private final Path work;
    private final Credentials credentials;
    private final String cgroups;
    private final boolean hasAgent;
    private final int stateMib;
    private volatile List<SidecarProcess> flooded = List.of();
    private int clusters;

    /**
     * Does not start the members yet.
     *
     * @param cgroups for each hierarchy, the beginning of the paths of five cgroups, which end with 0 to 4
     *     and are for one process each; separated by spaces, and empty if there are none
     */
    Members(Distribution distribution, Path work, Credentials credentials, String cgroups, boolean hasAgent,
            int stateMib) {
        this.distribution = distribution;
        this.work = work;
        this.credentials = credentials;
        this.cgroups = cgroups;
        this.hasAgent = hasAgent;
        this.stateMib = stateMib;
    }

    /** All three members, and then the agent. */
    List<SidecarProcess> flooded() {
        return flooded;
    }

    List<SidecarProcess> members() {
        return flooded.subList(0, MEMBERS);
    }

    /** The name of a process in {@link #flooded}. */
    static String name(int index) {
        return index < MEMBERS ? "member " + index : "the agent";
    }

    /** The process that gets the requests of a flood: the agent, or else the leader. */
    SidecarProcess target() {
        return hasAgent ? flooded.getLast() : leader();
    }

    boolean hasAgent() {
        return hasAgent;
    }

    /** Starts a further agent, whose memory is not limited. The caller closes it. */
    SidecarProcess furtherAgent(String name) throws IOException {
        var agent = new SidecarProcess(distribution, work.resolve("cluster-" + clusters).resolve(name),
                credentials, SidecarProcess.agentFlags(members()));
        agent.start(new Distribution.Start.Sized(stateMib));
        return agent;
    }

    /** Whether the kernel limits the memory of the members. */
    boolean capped() {
        return !cgroups.isEmpty();
    }

    /** The memory limit of each process, as in a container. */
    long memoryMib() {
        return SidecarMemory.containerBytes((long) stateMib << 20, OPTIMIZING) >> 20;
    }

    /** Starts a process of {@link #flooded} on its volume. */
    void start(int index) throws IOException {
        start(flooded.get(index), index);
    }

    /** A further member, which does not run yet. The caller closes it. */
    SidecarProcess newcomer() throws IOException {
        return new SidecarProcess(
                distribution, work.resolve("cluster-" + clusters).resolve("newcomer"), credentials, FLAGS);
    }

    /** Starts the {@link #newcomer}, and adds it to the cluster. */
    void join(SidecarProcess newcomer) throws IOException {
        start(newcomer, MEMBERS + 1);
        newcomer.join(leader());
    }

    private void start(SidecarProcess member, int index) throws IOException {
        member.start(new Distribution.Start.Sized(stateMib));
        for (String cgroup : capped() ? cgroups.split(" ", -1) : new String[0]) {
            Files.writeString(Path.of(cgroup + index, "cgroup.procs"), String.valueOf(member.handle().pid()));
        }
    }

    private void startMembers() throws IOException {
        for (int i = 0; i < MEMBERS; i++) {
            start(i);
        }
    }

    /** Prepares the members for the next flood: if one does not run, a new cluster replaces them. */
    void prepare() throws IOException, InterruptedException {
        if (flooded.isEmpty() || flooded.stream().anyMatch(member -> member.exitStatus() != null)) {
            renew();
        } else {
            flooded.forEach(SidecarProcess::awaitReady);
        }
    }

    private void renew() throws IOException, InterruptedException {
        for (SidecarProcess member : flooded) {
            member.kill();
            member.close();
        }
        clusters++;
        Path folder = work.resolve("cluster-" + clusters);
        List<SidecarProcess> all = new ArrayList<>();
        for (int i = 0; i < MEMBERS; i++) {
            all.add(new SidecarProcess(distribution, folder.resolve("member-" + i), credentials, FLAGS));
        }
        if (hasAgent) {
            all.add(new SidecarProcess(distribution, folder.resolve("agent"), credentials,
                    SidecarProcess.agentFlags(all)));
        }
        flooded = List.copyOf(all);
        startMembers();
        members().forEach(SidecarProcess::awaitStarted);
        SidecarProcess.formCluster(members());
        leader();
        if (hasAgent) {
            start(MEMBERS);
            flooded.getLast().awaitReady();
        }
    }

    /** Waits for a leader, and returns it. */
    SidecarProcess leader() {
        List<SidecarProcess> found = new ArrayList<>();
        Await.until("a leader", () -> {
            for (SidecarProcess member : members()) {
                if (member.leads()) {
                    found.add(member);
                    return true;
                }
            }
            return false;
        });
        return found.getFirst();
    }

    /** Kills all three members at once, and starts them again on their volumes. */
    void killAndStart() throws IOException, InterruptedException {
        for (SidecarProcess member : members()) {
            member.kill();
        }
        startMembers();
        flooded.forEach(SidecarProcess::awaitReady);
        leader();
    }

    @Override
    public void close() {
        flooded.forEach(SidecarProcess::close);
    }
}
