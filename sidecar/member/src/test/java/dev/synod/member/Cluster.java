package dev.synod.member;

import dev.synod.bytes.Bytes;
import dev.synod.bytes.SeededRandom;
import dev.synod.member.MemberEffects.ClaimNotice;
import dev.synod.member.MemberEffects.SessionNotice;
import dev.synod.member.MemberEffects.WatchNotice;
import dev.synod.member.registry.PartRegistry;
import dev.synod.paxos.Ballot;
import dev.synod.paxos.Configuration;
import dev.synod.paxos.Effects;
import dev.synod.paxos.Entry;
import dev.synod.paxos.Options;
import dev.synod.paxos.Payload;
import dev.synod.paxos.Recovered;
import dev.synod.paxos.Replica;
import dev.synod.paxos.Role;
import dev.synod.paxos.Seal;
import dev.synod.paxos.Snapshot;
import dev.synod.paxos.SnapshotAction;
import dev.synod.paxos.SnapshotRef;
import dev.synod.state.Command;
import dev.synod.state.CommandCodec;
import dev.synod.state.Label;
import dev.synod.state.Reply;
import dev.synod.state.Restore;
import dev.synod.state.StateMachine;
import dev.synod.state.pages.PagePool;
import dev.synod.state.registry.StoreRegistry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Members over a perfect disk and a network that cuts links on request, in virtual time. */
public final class Cluster {
    public static final long MILLIS = 1_000_000;
    private static final long DELAY = MILLIS / 2;
    public static final Bytes SECRET = Bytes.of(new byte[32]);

    private static final class Probe extends Part {
        private final PartHost host;

        Probe(PartHost host) {
            this.host = host;
        }
    }

    /** A member, and its output. */
    public final class Node {
        public final UUID uuid;
        final Map<Long, Answer> answers = new HashMap<>();
        final List<ClaimNotice> claims = new ArrayList<>();
        final List<WatchNotice> watched = new ArrayList<>();
        final List<SessionNotice> sessions = new ArrayList<>();
        public final List<Part.Output> partOutput = new ArrayList<>();
        private final MemberEffects effects = new MemberEffects();
        private final List<Effects.Outgoing> sent = new ArrayList<>();
        private final List<byte[]> snapshotBytes = new ArrayList<>();
        private @Nullable Snapshot snapshot;
        private byte[] staged = new byte[0];
        private long due;
        public Member member;
        boolean paused;
        /** If not, the test asks for the reports of watches that are due. */
        boolean reportsAtOnce = true;
        /** The most entries that it applied in one step. */
        long stepEntriesMost;
        /** How long writing a snapshot takes. */
        long snapshotNanos = DELAY;
        /** How long reading a snapshot of another member takes. */
        long restoreNanos = DELAY;
        /** So many snapshots find the disk full. */
        int snapshotsWithoutSpace;
        int snapshotsWanted;
        /** The most bytes that it sent in one step. A real link drops what its queue cannot hold. */
        long stepBytesMost;
        private long incarnation = 1;

        Node(UUID uuid, Configuration configuration, MemberOptions options) {
            this.uuid = uuid;
            Recovered recovered = new Recovered(CLUSTER, uuid, 1, uuid.getLeastSignificantBits(), true,
                    Ballot.BOTTOM, Ballot.BOTTOM, Seal.NONE, configuration, 0, null, 0, List.of(), 0, null,
                    null);
            member = new Member(recovered, emptyState(options), options, parts(),
                    random.child(uuid.toString()), now);
        }

        /** A new process on the same volume, which holds {@code more} entries and knows none as decided. */
        private void restart(MemberOptions options, List<Command> more) {
            Replica before = member.replica();
            List<Entry> log = new ArrayList<>();
            for (long index = 1; index <= before.last(); index++) {
                log.add(before.entry(index));
            }
            for (Command command : more) {
                log.add(new Entry(log.size() + 1, before.accepted(),
                        new Payload.Command(CommandCodec.encode(command))));
            }
            Recovered recovered = new Recovered(CLUSTER, uuid, ++incarnation, uuid.getLeastSignificantBits(),
                    true, before.promised(), before.accepted(), Seal.NONE, before.configuration(), 0, null, 0,
                    log, 0, null, null);
            member = new Member(recovered, emptyState(options), options, parts(),
                    random.child(uuid + " " + incarnation), now);
        }

        private static StateMachine emptyState(MemberOptions options) {
            return new StateMachine(CLUSTER, StoreRegistry.ALL, new PagePool(), options.levelMax());
        }

        private List<Part.Factory> parts() {
            return Stream.concat(PartRegistry.ALL.stream(), Stream.<Part.Factory>of(Probe::new)).toList();
        }

        public PartHost host() {
            return member.part(Probe.class).host;
        }

        public void step(MemberEvent... events) {
            if (paused) {
                for (MemberEvent event : events) {
                    later(MILLIS, () -> step(event));
                }
                return;
            }
            effects.clear();
            long applied = member.state().appliedIndex();
            member.step(now, List.of(events), effects);
            stepEntriesMost = Math.max(stepEntriesMost, member.state().appliedIndex() - applied);
            carryOut();
            long deadline = member.nextDeadlineNanos();
            if (deadline != Long.MAX_VALUE) {
                due = Math.max(deadline, now);
                long mine = due;
                later(due - now, () -> {
                    if (due == mine) {
                        step(new MemberEvent.Tick());
                    }
                });
            }
        }

        private void carryOut() {
            for (MemberEffects.Batch batch : List.copyOf(effects.batches())) {
                if (!holdDisks) {
                    later(syncNanos, () -> step(new MemberEvent.Durable(batch.sequence())));
                }
            }
            for (SnapshotAction action : List.copyOf(effects.snapshotActions())) {
                carryOut(action);
            }
            MemberEffects.WriteSnapshot write = effects.writeSnapshot();
            if (write != null) {
                snapshotsWanted++;
                later(snapshotNanos, () -> write(write));
            }
            sent.addAll(effects.outgoing());
            stepBytesMost = Math.max(stepBytesMost,
                    effects.outgoing().stream().mapToLong(frame -> frame.frame().length).sum());
            for (Effects.Outgoing frame : List.copyOf(effects.outgoing())) {
                long delay = frame.afterSequence() == 0 ? DELAY : syncNanos + 2 * DELAY;
                send(uuid, frame.to(), frame.frame(), delay);
            }
            effects.answers().forEach(answered -> answers.put(answered.id(), answered.answer()));
            claims.addAll(effects.claimNotices());
            effects.watchNotices().forEach(this::heard);
            sessions.addAll(effects.sessionNotices());
            partOutput.addAll(effects.partOutput());
        }

        private void heard(WatchNotice notice) {
            if (notice instanceof WatchNotice.Due && reportsAtOnce) {
                member.report(notice.id()).forEach(this::heard);
            } else {
                watched.add(notice);
            }
        }

        private void write(MemberEffects.WriteSnapshot write) {
            if (snapshotsWithoutSpace > 0) {
                snapshotsWithoutSpace--;
                step(new MemberEvent.SnapshotNotWritten());
                return;
            }
            List<Bytes> chunks = new ArrayList<>();
            write.state().writeTo(chunks::add);
            byte[] bytes = join(chunks);
            SnapshotRef ref = new SnapshotRef(write.state().index(), bytes.length, SECRET);
            snapshotBytes.add(bytes);
            snapshot = new Snapshot(ref, write.configuration(), write.seal());
            step(new MemberEvent.SnapshotWritten(snapshot, write.base()));
        }

        private void carryOut(SnapshotAction action) {
            switch (action) {
                case SnapshotAction.Begin begin -> staged = new byte[(int) begin.snapshot().lengthBytes()];
                case SnapshotAction.Store store -> System.arraycopy(store.data().array(), 0, staged,
                        (int) store.offsetBytes(), store.data().length());
                case SnapshotAction.Finish finish ->
                        later(DELAY, () -> step(new MemberEvent.SnapshotStaged(written(finish.snapshot()))));
                case SnapshotAction.ReadChunk read -> {
                    byte[] bytes = snapshotBytes.getLast();
                    int length = (int) Math.min(read.lengthBytesMax(), bytes.length - read.offsetBytes());
                    byte[] chunk = new byte[length];
                    System.arraycopy(bytes, (int) read.offsetBytes(), chunk, 0, length);
                    later(DELAY, () -> step(new MemberEvent.ChunkRead(read.peer(), read.snapshot(),
                            read.offsetBytes(), Bytes.of(chunk))));
                }
                case SnapshotAction.Restore restore -> {
                    Restore into = new Restore(StoreRegistry.ALL);
                    into.accept(staged, 0, staged.length);
                    StateMachine state = into.finish();
                    later(restoreNanos, () -> step(new MemberEvent.StateRestored(restore.snapshot(), state)));
                }
                case SnapshotAction.Take take -> throw new AssertionError("never among the effects");
            }
        }

        // ---- as its clients ------------------------------------------------------------------------------

        /** It takes no more entries, but still answers its leader. */
        public void fillDisk() {
            step(new MemberEvent.DiskFull(true, 0));
        }

        long submit(Command command) {
            step(new MemberEvent.Submit(++lastId, command, TIMEOUT));
            return lastId;
        }

        public Reply reply(Command command) {
            return replyOf(submit(command));
        }

        public Reply replyOf(long id) {
            awaitAnswer(id);
            return ((Answer.Replied) there(answers.get(id))).reply();
        }

        Answer.Failed failureOf(long id) {
            awaitAnswer(id);
            return (Answer.Failed) there(answers.get(id));
        }

        void awaitAnswer(long id) {
            await(() -> answers.containsKey(id));
        }

        long open(int ttlMillis) {
            step(new MemberEvent.Attach(++lastId,
                    new Command.OpenSession(ttlMillis, "app", List.<Label>of(), SECRET), TIMEOUT));
            return ((Reply.Attached) replyOf(lastId)).session();
        }

        long acquire(Command.AcquireLock command, long waitNanos) {
            step(new MemberEvent.Acquire(++lastId, command, waitNanos, TIMEOUT));
            return lastId;
        }

        long stand(Command.Campaign command) {
            step(new MemberEvent.Stand(++lastId, command, TIMEOUT));
            return lastId;
        }

        long watch(WatchTarget target) {
            step(new MemberEvent.Watch(++lastId, target));
            return lastId;
        }

        long read(Consistency consistency) {
            step(new MemberEvent.Read(++lastId, consistency, TIMEOUT));
            return lastId;
        }

        /** The outcomes of forwarded commands that it reported to {@code peer}. */
        List<PeerMessage.Outcome> told(Node peer) {
            List<PeerMessage.Outcome> outcomes = new ArrayList<>();
            sentTo(peer, PeerMessage.Forwarded.class).forEach(m -> outcomes.addAll(m.outcomes()));
            return outcomes;
        }

        <T extends PeerMessage> List<T> sentTo(Node peer, Class<T> type) {
            List<T> messages = new ArrayList<>();
            for (Effects.Outgoing frame : sent) {
                PeerCodec.Framed framed = PeerCodec.decode(frame.frame());
                if (frame.to().equals(peer.uuid) && framed != null && type.isInstance(framed.message())) {
                    messages.add(type.cast(framed.message()));
                }
            }
            return messages;
        }

        List<SessionStatus> statuses(long session) {
            List<SessionStatus> statuses = new ArrayList<>();
            for (SessionNotice notice : sessions) {
                if (notice instanceof SessionNotice.Status status && status.session() == session) {
                    statuses.add(status.status());
                }
            }
            return statuses;
        }
    }

    private record Due(long at, long number, Runnable what) implements Comparable<Due> {
        @Override
        public int compareTo(Due other) {
            int byTime = Long.compare(at, other.at);
            return byTime != 0 ? byTime : Long.compare(number, other.number);
        }
    }

    public static final long TIMEOUT = 5_000 * MILLIS;
    private static final UUID CLUSTER = new UUID(7, 7);

    public final TreeMap<UUID, Node> nodes = new TreeMap<>();
    private final SeededRandom random = new SeededRandom(1);
    private final PriorityQueue<Due> queue = new PriorityQueue<>();
    private final Set<UUID> cut = new TreeSet<>();
    private final Set<UUID> behind = new TreeSet<>();
    private long queued;
    private long lastId;
    /** Whether batches stay on their way to the disk. */
    boolean holdDisks;
    /** How long a batch takes; by default as long as a frame. */
    long syncNanos = DELAY;
    private @Nullable Class<? extends PeerMessage> lostType;
    public long now = 1_000 * MILLIS;

    public Cluster(int size) {
        this(size, MemberOptions.of(Options.DEFAULT));
    }

    public Cluster(int size, MemberOptions options) {
        this(size, number -> options);
    }

    /** @param options the options of each member, by its number from 1 */
    public Cluster(int size, IntFunction<MemberOptions> options) {
        List<UUID> uuids = new ArrayList<>();
        List<String> addresses = new ArrayList<>();
        for (int i = 1; i <= size; i++) {
            uuids.add(new UUID(1, i));
            addresses.add("member-" + i);
        }
        Configuration configuration = Configuration.initial(uuids, addresses);
        for (UUID uuid : uuids) {
            nodes.put(uuid, new Node(uuid, configuration,
                    options.apply((int) uuid.getLeastSignificantBits())));
        }
        nodes.values().forEach(node -> node.step());
    }

    /** Ends all members, and starts them again with {@code more} at the end of each log. */
    void restart(MemberOptions options, Command... more) {
        cut.addAll(nodes.keySet());
        pass(10); // what is on its way to a disk or a member arrives, or is lost
        nodes.values().forEach(node -> node.restart(options, List.of(more)));
        cut.clear();
        nodes.values().forEach(node -> node.step());
    }

    /** Ends one member, and starts it again. */
    void restart(Node node, MemberOptions options) {
        cut.add(node.uuid);
        pass(10);
        node.restart(options, List.of());
        cut.remove(node.uuid);
        node.step();
    }

    /** An id that no request has. */
    public long nextId() {
        return ++lastId;
    }

    public Node node(int number) {
        return there(nodes.get(new UUID(1, number)));
    }

    public Node leader() {
        await(() -> leading() != null);
        return there(leading());
    }

    private @Nullable Node leading() {
        for (Node node : nodes.values()) {
            if (node.member.established() && !cut.contains(node.uuid) && !node.paused) {
                return node;
            }
        }
        return null;
    }

    public Node follower() {
        Node leader = leader();
        await(() -> following(leader) != null);
        return there(following(leader));
    }

    private @Nullable Node following(Node leader) {
        for (Node node : nodes.values()) {
            boolean follows =
                    node.member.ready() && node.member.state().term().equals(leader.member.state().term());
            if (node != leader && !cut.contains(node.uuid) && follows) {
                return node;
            }
        }
        return null;
    }

    private Snapshot written(SnapshotRef ref) {
        for (Node node : nodes.values()) {
            Snapshot snapshot = node.snapshot;
            if (snapshot != null && snapshot.ref().equals(ref)) {
                return snapshot;
            }
        }
        throw new AssertionError("nobody wrote " + ref);
    }

    private static <T> T there(@Nullable T value) {
        if (value == null) {
            throw new AssertionError("it is not there");
        }
        return value;
    }

    /** Nothing reaches it or comes from it any more. */
    public void cut(Node node) {
        cut.add(node.uuid);
    }

    public void heal(Node node) {
        cut.remove(node.uuid);
    }

    /** The log no longer reaches it, but answers of the leader do. */
    void leaveBehind(Node node) {
        behind.add(node.uuid);
    }

    /** All messages of this type are lost from now on; null for none. */
    void lose(@Nullable Class<? extends PeerMessage> type) {
        lostType = type;
    }

    private boolean hasLostType(byte[] frame) {
        PeerCodec.Framed framed = lostType == null ? null : PeerCodec.decode(frame);
        return framed != null && there(lostType).isInstance(framed.message());
    }

    private void send(UUID from, UUID to, byte[] frame, long delay) {
        later(delay, () -> {
            Node node = nodes.get(to);
            boolean lost = cut.contains(from) || cut.contains(to) || hasLostType(frame)
                    || behind.contains(to) && !PeerCodec.isOfMember(frame);
            if (node != null && !lost) {
                node.step(new MemberEvent.Received(frame));
            }
        });
    }

    void later(long nanos, Runnable what) {
        queue.add(new Due(now + nanos, ++queued, what));
    }

    /** Lets time pass until something holds; fails after a simulated minute. */
    public void await(BooleanSupplier condition) {
        long end = now + 60_000 * MILLIS;
        while (!condition.getAsBoolean()) {
            if (queue.isEmpty() || queue.peek().at() > end) {
                throw new AssertionError("it did not come to pass within a minute");
            }
            next();
        }
    }

    public void pass(long millis) {
        long end = now + millis * MILLIS;
        while (!queue.isEmpty() && queue.peek().at() <= end) {
            next();
        }
        now = end;
    }

    private void next() {
        Due due = queue.remove();
        now = Math.max(now, due.at());
        due.what().run();
    }

    private static byte[] join(List<Bytes> chunks) {
        byte[] all = new byte[chunks.stream().mapToInt(Bytes::length).sum()];
        int at = 0;
        for (Bytes chunk : chunks) {
            System.arraycopy(chunk.array(), 0, all, at, chunk.length());
            at += chunk.length();
        }
        return all;
    }

    boolean anyLeads() {
        return nodes.values().stream().anyMatch(node -> node.member.replica().role() == Role.LEADER);
    }
}
