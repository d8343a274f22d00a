package dev.synod.cli.dev;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.port.AdminPort;
import dev.synod.admin.v1.MemberStatus;
import dev.synod.admin.v1.Phase;
import dev.synod.admin.v1.Role;
import dev.synod.node.testing.PortBlock;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/** A cluster whose members are processes on this machine. Thread-safe after the start. */
public final class LocalCluster implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Duration END_MAX = Duration.ofSeconds(15);

    /** A member: its plan, its process, and its admin port. */
    public record LocalMember(MemberPlan plan, Supervised process, AdminPort admin) {
        /** The name of the member. */
        public String name() {
            return plan.name();
        }

        /** Grows while the member starts, and then while it applies the entries up to this index. */
        long progress(long index) {
            MemberStatus status = admin.statusIfAny();
            return status == null || status.getPhase() == Phase.PHASE_STARTING
                    ? StartProgress.of(process.handle())
                    : StartProgress.COMPLETE + Math.min(index, status.getAppliedIndex());
        }
    }

    private final StateFolder state;
    private final ClusterFile file;
    private final Console console;
    private final Plan plan;
    private final LocalClients clients;
    private final ZooKeeperPorts zookeeper;
    private final Map<String, LocalMember> members = new LinkedHashMap<>();
    private final Map<String, Duration> startTimes = new LinkedHashMap<>();
    private final Set<String> out = new LinkedHashSet<>();
    private volatile boolean stopped;

    private LocalCluster(StateFolder state, ClusterFile file, Console console, Plan plan) {
        this.state = state;
        this.file = file;
        this.console = console;
        this.plan = plan;
        this.clients = new LocalClients(file.access(), state.access());
        this.zookeeper = new ZooKeeperPorts(file.zookeeper(), plan.members());
    }

    /** Prepares the cluster of a file, in a folder that may already contain it. Starts nothing. */
    public static LocalCluster of(StateFolder state, ClusterFile file, Console console) throws IOException {
        return new LocalCluster(state, file, console, plan(state, file));
    }

    /**
     * Prepares a new cluster whose members connect to each other through other ports than their own, such as
     * those of a proxy.
     */
    static LocalCluster of(StateFolder state, ClusterFile file, Console console,
            ToIntFunction<MemberPlan> dialed)
            throws IOException {
        return new LocalCluster(state, file, console, plan(state, file).dialedAt(dialed));
    }

    private static Plan plan(StateFolder state, ClusterFile file) throws IOException {
        Plan plan = state.plan();
        if (plan == null) {
            plan = Plan.of(file);
        } else if (plan.voters().size() != file.voters()) {
            throw new CommandException(ExitStatus.CONFIGURATION, """
                    the cluster in %s has %s voters, the file asks for %s: a local cluster cannot change \
                    its voters; use another folder, or set spec.voters.replicas to %s"""
                    .formatted(state.path(), plan.voters().size(), file.voters(), plan.voters().size()));
        } else if (plan.observers().size() > file.observers()) {
            throw new CommandException(ExitStatus.CONFIGURATION, """
                    the cluster in %s has %s observers, the file asks for %s: a local cluster cannot remove \
                    observers; use another folder, or keep their number"""
                    .formatted(state.path(), plan.observers().size(), file.observers()));
        }
        return plan.withObservers(file.observers());
    }

    /** Starts all members, creates the cluster if it does not exist, and returns when it works. */
    public void start() throws IOException, InterruptedException {
        if (clients.exist()) {
            state.makePrivate();
        }
        Bootstrap bootstrap = new Bootstrap(state, plan);
        boolean begins = bootstrap.check();
        refuseTakenPorts();
        zookeeper.check();
        state.store(plan);
        clients.write();
        int place = 0;
        for (MemberPlan member : plan.members()) {
            List<String> arguments = JavaProgram.member(plan, member, file, state);
            arguments.addAll(clients.arguments());
            arguments.addAll(zookeeper.arguments(member));
            Supervised process =
                    new Supervised(place++, member.name(), arguments, state.log(member.name()), console);
            AdminPort admin = new AdminPort(Ports.loopback(member.ports().admin()), PATIENCE);
            members.put(member.name(), new LocalMember(member, process, admin));
            process.start();
        }
        long began = System.nanoTime();
        new ProgressWait("all members to respond", PATIENCE,
                () -> members.values().stream().mapToLong(member -> member.progress(0)).sum())
                .until(() -> allAnswer(began), this::keepLogs);
        Map<MemberPlan, AdminPort> ports = new LinkedHashMap<>();
        members.values().forEach(member -> ports.put(member.plan(), member.admin()));
        try {
            if (begins) {
                bootstrap.run(ports);
            } else {
                resume(bootstrap, ports);
            }
            await("a leader", PATIENCE, () -> leader() != null);
            addObservers();
            awaitReady();
        } catch (StatusRuntimeException e) {
            state.keep();
            throw new CommandException(ExitStatus.UNAVAILABLE,
                    "cannot create the cluster: %s; the logs of the members are in %s"
                            .formatted(e.getStatus().getDescription(), state.path()),
                    e);
        }
    }

    private void refuseTakenPorts() {
        for (MemberPlan member : plan.members()) {
            for (int port : member.ports().all()) {
                if (!PortBlock.isFree(port) || member.ports().areClaimedByAnother()) {
                    throw new CommandException(ExitStatus.UNAVAILABLE, """
                            port %s of %s is used by another program: stop it, or create a cluster in \
                            another folder"""
                            .formatted(port, member.name()));
                }
            }
        }
    }

    private boolean allAnswer(long began) {
        for (LocalMember member : members.values()) {
            if (!startTimes.containsKey(member.name()) && answers(member)) {
                startTimes.put(member.name(), Duration.ofNanos(System.nanoTime() - began));
            }
        }
        return startTimes.size() == members.size();
    }

    /** Time from the start of the member's process to its first response. */
    public Duration startTime(LocalMember member) {
        return startTimes.getOrDefault(member.name(), Duration.ZERO);
    }

    private boolean answers(LocalMember member) {
        String why = member.process().givenUp();
        if (why != null) {
            state.keep();
            throw new CommandException(ExitStatus.UNAVAILABLE, member.name() + ": " + why);
        }
        MemberStatus status = member.admin().statusIfAny();
        return status != null && status.getPhase() != Phase.PHASE_STARTING;
    }

    private void resume(Bootstrap bootstrap, Map<MemberPlan, AdminPort> ports) {
        for (MemberPlan empty : bootstrap.resume(ports)) {
            out.add(empty.name());
            console.warn("""
                    the volume of %s is empty, but the cluster exists: the member is left out because its \
                    earlier votes are lost, and the others continue without it"""
                    .formatted(empty.name()));
        }
    }

    private void addObservers() throws InterruptedException {
        for (LocalMember member : members.values()) {
            if (member.plan().voter()) {
                continue;
            }
            member.admin().format(plan.cluster(), member.plan().id(), List.of());
            await("a leader to add " + member.name(), PATIENCE, () -> {
                LocalMember leader = leader();
                if (leader != null) {
                    leader.admin().addObserver(member.plan().id(), member.plan().address());
                }
                return leader != null;
            });
        }
    }

    private void awaitReady() throws InterruptedException {
        for (LocalMember member : members.values()) {
            if (!out.contains(member.name())) {
                awaitReady(member);
            }
        }
    }

    /** Waits until a member is ready, and has applied all entries that are decided now. */
    public void awaitReady(LocalMember member) throws InterruptedException {
        LocalMember leader = leader();
        MemberStatus ahead = leader == null ? null : leader.admin().statusIfAny();
        long decided = ahead == null ? 0 : ahead.getDecidedIndex();
        new ProgressWait(member.name() + " to be ready", PATIENCE, () -> member.progress(decided))
                .until(() -> isReady(member, decided), this::keepLogs);
    }

    private static boolean isReady(LocalMember member, long index) {
        MemberStatus status = member.admin().statusIfAny();
        return status != null && status.getReady() && status.getAppliedIndex() >= index;
    }

    /** Waits for one step, and fails after a time. */
    void await(String what, Duration patience, BooleanSupplier condition) throws InterruptedException {
        new ProgressWait(what, patience).until(condition, this::keepLogs);
    }

    /** Keeps the folder with the logs after a failure, and returns its path. */
    public String keepLogs() {
        state.keep();
        return state.path().toString();
    }

    Plan plan() {
        return plan;
    }

    LocalClients clients() {
        return clients;
    }

    ZooKeeperPorts zookeeper() {
        return zookeeper;
    }

    /** The ports of all members for applications: gRPC, HTTP and ZooKeeper's protocol. */
    List<Integer> applicationPorts() {
        List<Integer> ports = new ArrayList<>();
        plan.members().forEach(member -> ports.addAll(List.of(member.ports().api(), member.ports().http())));
        ports.addAll(zookeeper.all());
        return ports;
    }

    /** The folder of the cluster. */
    public StateFolder state() {
        return state;
    }

    /** All members. */
    public List<LocalMember> members() {
        return List.copyOf(members.values());
    }

    /** The member that reports itself as the leader in the highest round; null if there is none. */
    public @Nullable LocalMember leader() {
        LocalMember found = null;
        long round = -1;
        for (LocalMember member : members.values()) {
            MemberStatus status = member.process().isAlive() ? member.admin().statusIfAny() : null;
            if (status != null && status.getRole() == Role.ROLE_LEADER
                    && status.getPromised().getRound() > round) {
                found = member;
                round = status.getPromised().getRound(); // an old leader may not know its successor
            }
        }
        return found;
    }

    /** Status of each member; null if it does not respond. */
    public Map<LocalMember, @Nullable MemberStatus> statuses() {
        Map<LocalMember, @Nullable MemberStatus> statuses = new LinkedHashMap<>();
        for (LocalMember member : members.values()) {
            statuses.put(member, member.process().isAlive() ? member.admin().statusIfAny() : null);
        }
        return statuses;
    }

    /** The reasons why members are no longer restarted, one for each such member. */
    List<String> givenUp() {
        List<String> all = new ArrayList<>();
        for (LocalMember member : members.values()) {
            String why = member.process().givenUp();
            if (why != null) {
                all.add(member.name() + ": " + why);
            }
        }
        return all;
    }

    /** Whether the cluster was asked to stop. */
    boolean isClosed() {
        return stopped;
    }

    /**
     * Asks all members to stop, waits for them, and releases the folder. A second call waits for the first
     * one.
     */
    @Override
    public synchronized void close() throws IOException {
        if (stopped) {
            return;
        }
        stopped = true;
        members.values().forEach(member -> member.process().stop());
        for (LocalMember member : members.values()) {
            member.process().awaitEnd(END_MAX);
            member.admin().close();
        }
        state.close();
    }
}
