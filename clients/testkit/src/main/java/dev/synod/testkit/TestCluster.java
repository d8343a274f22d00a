package dev.synod.testkit;

import dev.synod.client.Coordination;
import dev.synod.client.Session;
import dev.synod.node.core.StartException;
import dev.synod.node.loop.NodeStatus;
import dev.synod.node.settings.ClientFolder;
import dev.synod.node.settings.Setting;
import dev.synod.node.settings.Settings;
import dev.synod.node.testing.LoopbackMember;
import dev.synod.paxos.Configuration;
import dev.synod.paxos.Role;
import dev.synod.spec.AccessRule;
import dev.synod.state.InitialState;
import dev.synod.testkit.TestMember.State;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A cluster of real members in this JVM. They communicate over loopback, and each has its own folder and
 * ports. Without JUnit, use {@code try (TestCluster cluster = TestCluster.start(3))}; with JUnit, use
 * {@link SynodExtension}.
 *
 * <p>Any thread may call the methods. Those that wait do so for at most 30 s, and then fail with the states
 * of the members.
 */
public final class TestCluster implements AutoCloseable {
    static final int SIZE_MAX = 3;
    static final Duration PATIENCE = Duration.ofSeconds(30);

    private static final long POLL_NANOS = Duration.ofMillis(5).toNanos();

    private final Path folder;
    private final Links links = new Links();
    private final List<TestMember> members = new ArrayList<>();
    private final List<MemberHalted> halts = new CopyOnWriteArrayList<>();
    private final @Nullable ClientFolder clients;
    private final TestClients testClients = new TestClients();
    private volatile boolean closed;

    private TestCluster(Path folder, @Nullable ClientFolder clients) {
        this.folder = folder;
        this.clients = clients;
    }

    // ---- start --------------------------------------------------------------------------------------------

    /**
     * Starts a cluster without data, and waits until it is ready.
     *
     * @param size the number of members, 1 to 3; one is enough for most tests, and three survive the loss of
     *     one
     * @throws IllegalArgumentException if {@code size} is not 1 to 3
     * @throws IllegalStateException if a member cannot start, with the reason; no files are left behind
     */
    public static TestCluster start(int size) {
        return start(size, List.of());
    }

    /**
     * Starts a cluster whose clients have names, and may do only what the rules allow.
     *
     * @param size the number of members, 1 to 3
     * @param rules lines in the format of {@code --access-file}, such as
     *     {@code container:web read default/config/}; if there are none, every client may do everything
     * @throws IllegalArgumentException if {@code size} is not 1 to 3
     * @throws IllegalStateException if a member cannot start, or a rule is wrong
     */
    public static TestCluster start(int size, List<String> rules) {
        checkSize(size);
        TestCluster made;
        try {
            Path folder = Files.createTempDirectory("synod-test-");
            made = new TestCluster(folder,
                    rules.isEmpty() ? null : new ClientFolder(folder.resolve("access"), containers(rules)));
        } catch (IOException e) {
            throw new UncheckedIOException("the folder for the volumes of the members cannot be created", e);
        }
        try {
            if (made.clients != null) {
                made.clients.write(String.join("\n", rules) + "\n", new SecureRandom());
            }
            made.begin(size);
            return made;
        } catch (StartException | IOException e) {
            made.closeQuietly(e);
            throw new IllegalStateException("the cluster cannot start: " + e.getMessage(), e);
        } catch (RuntimeException | Error e) {
            made.closeQuietly(e);
            throw e;
        }
    }

    /**
     * Returns the containers that the rules name. An invalid name gets no token, and the members reject its
     * rule.
     */
    private static List<String> containers(List<String> rules) {
        return rules.stream().map(rule -> rule.strip().split("\\s", 2)[0])
                .filter(client -> client.startsWith(AccessRule.CONTAINER))
                .map(client -> client.substring(AccessRule.CONTAINER.length()))
                .filter(AccessRule::isContainer).toList();
    }

    static void checkSize(int size) {
        if (size < 1 || size > SIZE_MAX) {
            throw new IllegalArgumentException("""
                    a cluster of %s members; allowed: 1 to %s; take 1 for most tests, or 3 to see it \
                    survive the loss of a member"""
                    .formatted(size, SIZE_MAX));
        }
    }

    private void begin(int size) throws StartException, IOException {
        List<UUID> uuids = new ArrayList<>();
        List<String> names = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            TestMember member = new TestMember(this, i, settings("member-" + i));
            members.add(member);
            uuids.add(member.uuid());
            names.add(member.name());
        }
        for (TestMember member : members) {
            links.open(member.name(), member.node().ports().ofPeers(), names);
        }
        Configuration initial =
                Configuration.initial(uuids, names.stream().map(Links::address).toList());
        List<LoopbackMember> processes = members.stream().map(TestMember::process).toList();
        awaitReturn("the cluster to be created",
                () -> LoopbackMember.createCluster(UUID.randomUUID(), initial,
                        InitialState.ofClock(System.currentTimeMillis()), processes, PATIENCE));
        awaitReady();
    }

    private Settings settings(String name) throws StartException {
        Settings settings = LoopbackMember.settings(folder.resolve(name), name, "127.0.0.1")
                .with(Setting.CLUSTER_NAME, "test").with(Setting.OWNER_ONLY, "true");
        if (clients != null) {
            for (Map.Entry<Setting, String> setting : clients.settings().entrySet()) {
                settings = settings.with(setting.getKey(), setting.getValue());
            }
        }
        return settings;
    }

    // ---- members ------------------------------------------------------------------------------------------

    /** Returns the number of members. */
    public int size() {
        return members.size();
    }

    /** Returns all members, including those that are paused, disconnected or down. */
    public List<TestMember> members() {
        return List.copyOf(members);
    }

    /**
     * Returns one member.
     *
     * @param index the index of the member, from 0
     * @throws IndexOutOfBoundsException if there is no such member
     */
    public TestMember member(int index) {
        if (index < 0 || index >= members.size()) {
            throw new IndexOutOfBoundsException(
                    "there is no member %s: this cluster has %s, counted from 0"
                            .formatted(index, members.size()));
        }
        return members.get(index);
    }

    /**
     * Returns the file with the token of a client, which its application needs in {@code SYNOD_TOKEN_FILE}.
     *
     * @param client {@code application}, or a container that a rule names, such as {@code container:web}
     * @throws IllegalArgumentException if there is no such client, or the cluster has no rules
     */
    public Path tokenFile(String client) {
        Map<String, Path> files = clients == null ? Map.of() : clients.tokenFiles();
        Path file = files.get(client);
        if (file == null) {
            throw new IllegalArgumentException("there is no client " + client + ": " + (files.isEmpty()
                    ? "start the cluster with rules that name it"
                    : "the rules name " + String.join(", ", files.keySet())));
        }
        return file;
    }

    boolean hasRules() {
        return clients != null;
    }

    TestClients testClients() {
        return testClients;
    }

    /** Connects a client to the member with this index; see {@link TestMember#connect}. */
    public Coordination connect(int index) {
        return member(index).connect();
    }

    /**
     * Returns the leader, and waits until a majority follows one. It is never a member that is paused,
     * disconnected or down.
     *
     * @throws IllegalStateException at once if no majority is left, or if there is no leader in time
     */
    public TestMember leader() {
        return await("a leader", () -> {
            requireMajority();
            return leaderNow();
        });
    }

    /** Returns a member that does not lead, and is not paused, disconnected or down. */
    public TestMember follower() {
        return await("a member that follows", () -> {
            TestMember leader = leader();
            return connected().stream().filter(one -> one != leader).findFirst().orElse(null);
        });
    }

    /**
     * Waits until all members are ready, except for those that are paused, disconnected or down.
     *
     * @throws IllegalStateException at once if no majority is left, or if the members are not ready in time
     */
    public void awaitReady() {
        await("every member to be ready", () -> {
            requireMajority();
            TestMember leader = leaderNow();
            return leader != null && connected().stream().allMatch(one -> isReady(one, leader))
                    ? leader
                    : null;
        });
    }

    /** A member that still follows a replaced leader reports that it is ready, but its requests wait. */
    private static boolean isReady(TestMember member, TestMember leader) {
        NodeStatus status = member.status();
        return status != null && status.ready() && follows(status, leader);
    }

    private static boolean follows(@Nullable NodeStatus status, TestMember leader) {
        return status != null && leader.uuid().equals(status.leader());
    }

    private @Nullable TestMember leaderNow() {
        for (TestMember member : connected()) {
            NodeStatus status = member.status();
            if (status != null && status.role() == Role.LEADER && status.ready()
                    && followersOf(member) >= majority()) {
                return member;
            }
        }
        return null;
    }

    private long followersOf(TestMember leader) {
        return connected().stream().filter(member -> follows(member.status(), leader)).count();
    }

    private List<TestMember> connected() {
        return members.stream()
                .filter(member -> member.state() == State.RUNNING && !member.isPartitioned()).toList();
    }

    private int majority() {
        return members.size() / 2 + 1;
    }

    private void requireMajority() {
        if (connected().size() < majority()) {
            throw new IllegalStateException("""
                    there can be no leader: it takes %s members of %s that run and reach each other, and \
                    now these are %s of %s; resume(), heal() or restart() some"""
                    .formatted(majority(), members.size(), connected(), members));
        }
    }

    void requireOthers(TestMember member) {
        requireOpen();
        if (members.size() == 1) {
            throw new IllegalStateException(
                    member.name() + " has no other members to be disconnected from: start a cluster of 3");
        }
    }

    /** Returns the folder with the volumes. */
    Path folder() {
        return folder;
    }

    Links links() {
        return links;
    }

    // ---- changes to all members ---------------------------------------------------------------------------

    /**
     * Reconnects all members that {@link TestMember#partition} has disconnected. Data that waited on the
     * links arrives now.
     */
    public void heal() {
        requireOpen();
        links.heal();
        members.forEach(TestMember::healed);
    }

    /**
     * Undoes everything that was done to members: reconnects them, resumes those that are paused, and
     * restarts those that are down. Waits until all are ready. The data of applications stays.
     */
    public void repair() {
        requireOpen();
        heal();
        for (TestMember member : members) {
            switch (member.state()) {
                case PAUSED -> member.resume();
                case DOWN -> member.restart();
                case RUNNING -> {}
            }
        }
        awaitReady();
    }

    /**
     * Ends a session as if it had not been renewed for its TTL. Everything that it owns is released, and its
     * application is notified that it is EXPIRED. Returns when the cluster has decided this.
     *
     * @param id the id or the number of the session
     * @throws IllegalArgumentException if there is no such session
     */
    public void expireSession(long id) {
        Expiry expiry = new Expiry(id);
        await("session " + id + " to be expired", () -> expiry.attempt(leader().node()) ? id : null);
    }

    /** Ends a session as if it had not been renewed for its TTL; see {@link #expireSession(long)}. */
    public void expireSession(Session session) {
        expireSession(session.id());
    }

    // ---- failures -----------------------------------------------------------------------------------------

    /**
     * Records that a member has halted, where its process would end in production. Called on any thread of a
     * node.
     */
    void halted(TestMember member, String message, @Nullable Throwable cause) {
        halts.add(new MemberHalted(member.name() + " has halted: " + message, cause));
        Thread.ofVirtual().start(member::kill); // kill() waits for the node's own thread
    }

    /**
     * Throws an error if a member has halted. {@link SynodExtension} calls this method after each test;
     * without JUnit, call it yourself.
     *
     * @throws MemberHalted the first error, with the others as suppressed exceptions
     */
    public void check() {
        if (!halts.isEmpty()) {
            MemberHalted first = halts.getFirst();
            for (MemberHalted other : halts) {
                if (other != first && !List.of(first.getSuppressed()).contains(other)) {
                    first.addSuppressed(other);
                }
            }
            throw first;
        }
    }

    /** Waits for {@code call}, which may never return if a member halts; this method then reports that. */
    private void awaitReturn(String what, Runnable call) {
        var returned = CompletableFuture.supplyAsync(() -> {
            call.run();
            return true;
        }, Thread::startVirtualThread);
        try {
            await(what, () -> returned.getNow(null));
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    private <T> T await(String what, Supplier<@Nullable T> condition) {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (true) {
            requireOpen();
            check();
            T found = condition.get();
            if (found != null) {
                return found;
            }
            if (System.nanoTime() - deadline >= 0 || Thread.currentThread().isInterrupted()) {
                throw new IllegalStateException(
                        "gave up waiting for %s after %s s, or because of an interrupt: %s"
                                .formatted(what, PATIENCE.toSeconds(), members));
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    void requireOpen() {
        if (closed) {
            throw new IllegalStateException("this cluster is closed");
        }
    }

    // ---- end ----------------------------------------------------------------------------------------------

    /** Closes all its clients by force, ends all members, and deletes their volumes. */
    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        testClients.close();
        members.forEach(TestMember::kill);
        members.forEach(member -> member.process().close());
        try {
            links.close();
            Volumes.remove(folder);
        } catch (IOException e) {
            throw new UncheckedIOException("the folder " + folder + " cannot be deleted", e);
        }
    }

    private void closeQuietly(Throwable because) {
        try {
            close();
        } catch (RuntimeException e) {
            because.addSuppressed(e);
        }
    }

    @Override
    public String toString() {
        return "cluster of " + members;
    }
}
