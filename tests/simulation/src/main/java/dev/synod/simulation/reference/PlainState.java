package dev.synod.simulation.reference;

import dev.synod.bytes.Bytes;
import dev.synod.paxos.Ballot;
import dev.synod.state.Claimant;
import dev.synod.state.Command;
import dev.synod.state.CommandCodec;
import dev.synod.state.Compare;
import dev.synod.state.Domain;
import dev.synod.state.ElectionView;
import dev.synod.state.Fence;
import dev.synod.state.Label;
import dev.synod.state.Limits;
import dev.synod.state.LockView;
import dev.synod.state.Operation;
import dev.synod.state.Outcome;
import dev.synod.state.Refusal;
import dev.synod.state.Reply;
import dev.synod.state.Request;
import dev.synod.state.Session;
import dev.synod.state.SessionKey;
import dev.synod.state.StateEvent;
import dev.synod.state.StoreCommand;
import dev.synod.state.tree.TreeAnswered;
import dev.synod.state.tree.TreeCommand;
import dev.synod.state.tree.TreeImport;
import dev.synod.state.tree.TreeOperation;
import dev.synod.state.tree.TreeOutcome;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state as {@code docs/internals/state.md} describes it. The texts of its refusals are empty.
 * It does not count bytes. Instead, it receives the commands that the production code refused because the
 * state was full, and checks whether that was allowed.
 */
public final class PlainState {
    /** How much the revision and the session ids increase when an era begins. */
    private static final long LEAP = 1_000_000_000;
    private static final int TREE_LEVEL = 3;
    private static final int IMPORT_LEVEL = 4;
    private static final int MIXED_PERMITS_LEVEL = 6;
    private static final int RANGE_COMPARES_LEVEL = 7;

    private static final class OneSession {
        final int ttlMillis;
        final String identity;
        final List<Label> labels;
        final Bytes secretHash;
        final TreeMap<Long, Remembered> replies = new TreeMap<>();
        long generation = 1;
        long ackedBelow;
        /** The last change of the tree in this attachment. */
        long lastChange;

        OneSession(Command.OpenSession opened) {
            ttlMillis = opened.ttlMillis();
            identity = opened.identity();
            labels = opened.labels();
            secretHash = opened.secretHash();
        }
    }

    /**
     * A reply, and the command that it answers.
     *
     * @param command as {@link #repeated} returns it; null at level 1, where any command is answered
     */
    private record Remembered(@Nullable Bytes command, Reply reply) {}

    private final TreeMap<Long, OneSession> sessions = new TreeMap<>();
    private final PlainClaims locks = new PlainClaims(this::advance);
    private final PlainClaims elections = new PlainClaims(this::advance);
    private final PlainValues values = new PlainValues();
    private final PlainTree tree = new PlainTree();
    private final List<StateEvent.OfStore> treeEvents = new ArrayList<>();
    private final TreeMap<Integer, Integer> treeFullAt = new TreeMap<>();
    private UUID cluster;
    private Ballot term = Ballot.BOTTOM;
    private long nextSession = 1;
    private long revision = 1;
    private long compacted;
    private int level = 1;
    private long firstWithKey = Long.MAX_VALUE;
    private long bytesMax = 16L << 20;
    /** The last import: the revision that it knew, and its number among those that knew the same. */
    private long importRevision;
    private long importNumber;

    /** The state of a cluster before its first command. */
    public PlainState(UUID cluster) {
        this.cluster = cluster;
    }

    private long advance() {
        return ++revision;
    }

    /**
     * Applies the command at {@code index}.
     *
     * @param refusedForSpace the reply of the production code if it refused the command because the state was
     *     full; otherwise null
     */
    public Reply apply(long index, Command command, Reply.@Nullable Refused refusedForSpace) {
        if (level < RANGE_COMPARES_LEVEL && command instanceof Command.Commit commit
                && commit.compares().stream().anyMatch(Compare.Unchanged.class::isInstance)) {
            return refused(Refusal.MALFORMED);
        }
        if (!(command instanceof Command.OfClient ofClient) || ofClient.request().session() == 0) {
            return refusedForSpace == null ? carryOut(index, command) : refusedForSpace;
        }
        Request request = ofClient.request();
        OneSession session = sessions.get(request.session());
        if (session == null) {
            return gone(request.session());
        }
        if (!request.isRemembered()) {
            return refusedForSpace == null ? carryOut(index, command) : refusedForSpace;
        }
        session.ackedBelow = Math.max(session.ackedBelow, request.ackedBelow());
        session.replies.headMap(session.ackedBelow).clear();
        Remembered before = session.replies.get(request.id());
        if (before != null) {
            return before.command == null || before.command.equals(repeated(ofClient))
                    ? before.reply
                    : refused(Refusal.REQUEST_ID_REUSED);
        }
        if (request.id() < session.ackedBelow) {
            return new Reply.Refused(Refusal.REQUEST_ACKNOWLEDGED, "", session.ackedBelow);
        }
        if (session.replies.size() >= Limits.REPLIES_MAX) {
            return new Reply.Refused(Refusal.TOO_MANY_OUTSTANDING, "", session.ackedBelow);
        }
        Reply reply = refusedForSpace == null ? carryOut(index, command) : refusedForSpace;
        session.replies.put(request.id(), new Remembered(level == 1 ? null : repeated(ofClient), reply));
        return reply;
    }

    /**
     * The part of a command that is the same in every repetition: everything except for its request, and
     * whether it waits.
     */
    private static Bytes repeated(Command.OfClient command) {
        Command same = command instanceof Command.AcquireLock c
                ? new Command.AcquireLock(c.request(), c.name(), c.owner(), c.mode(), c.holdersMax(), true)
                : command;
        byte[] form = CommandCodec.encode(same).array().clone();
        Arrays.fill(form, 1, 1 + 3 * Long.BYTES, (byte) 0);
        return Bytes.of(form);
    }

    /** Whether a command adds to the state. Only such commands may be refused because the state is full. */
    boolean grows(Command command) {
        return switch (command) {
            case Command.OpenSession c -> true;
            case Command.AcquireLock c ->
                    !locks.knows(c.name(), new Claimant(c.request().session(), c.owner()));
            case Command.Campaign c ->
                    !elections.knows(c.name(), new Claimant(c.request().session(), c.candidate()));
            case Command.Proclaim c -> true;
            case Command.Commit c -> Stream.concat(c.success().stream(), c.failure().stream())
                    .anyMatch(operation -> !(operation instanceof Operation.Delete));
            case Command.OfStore(TreeCommand.PlantTree c) -> !c.nodes().elements().isEmpty();
            case Command.OfStore(TreeCommand.ImportTree c) -> !c.nodes().elements().isEmpty();
            // The tree refuses single transactions, and never the whole command.
            case Command.OfStore c -> false;
            case Command.AttachSession c -> false;
            case Command.CloseSession c -> false;
            case Command.ExpireSession c -> false;
            case Command.LeaderEstablished c -> false;
            case Command.CancelLock c -> false;
            case Command.ReleaseLock c -> false;
            case Command.WithdrawLock c -> false;
            case Command.BreakLock c -> false;
            case Command.Resign c -> false;
            case Command.TransferLeadership c -> false;
            case Command.Compact c -> false;
            case Command.NewEra c -> false;
        };
    }

    /** The members have agreed on the level of their formats and the size of the state. */
    void agree(int nextLevel, long nextBytesMax) {
        firstWithKey = level == 1 && nextLevel > 1 ? nextSession : firstWithKey;
        if (level < TREE_LEVEL && nextLevel >= TREE_LEVEL) {
            tree.plant();
        }
        level = Math.max(level, nextLevel);
        bytesMax = nextBytesMax;
    }

    private Reply carryOut(long index, Command command) {
        return switch (command) {
            case Command.OpenSession c -> {
                sessions.put(nextSession, new OneSession(c));
                long key = keyOf(nextSession, c.secretHash());
                yield new Reply.Attached(nextSession++, 1, c.ttlMillis(), key);
            }
            case Command.AttachSession c -> attach(c);
            case Command.CloseSession c -> {
                Reply gone = sessions.containsKey(c.session()) ? null : gone(c.session());
                end(c.session());
                yield gone == null ? new Reply.Done(true) : gone;
            }
            case Command.ExpireSession c -> {
                boolean current = isCurrent(c.session(), c.attachGeneration()) && term.equals(c.term());
                if (current) {
                    end(c.session());
                }
                yield new Reply.Done(current);
            }
            case Command.LeaderEstablished c -> {
                boolean later = c.term().compareTo(term) > 0;
                term = later ? c.term() : term;
                yield new Reply.Done(later);
            }
            case Command.AcquireLock c -> locks.acquire(c, index, level >= MIXED_PERMITS_LEVEL);
            case Command.CancelLock c ->
                    locks.cancel(c.name(), new Claimant(c.request().session(), c.owner()));
            case Command.WithdrawLock c -> withdraw(c);
            case Command.ReleaseLock c -> locks.release(c);
            case Command.BreakLock c -> locks.breakUp(c);
            case Command.Campaign c -> elections.campaign(c, index);
            case Command.Proclaim c -> elections.proclaim(c);
            case Command.Resign c -> elections.resign(c);
            case Command.TransferLeadership c -> elections.transfer(c, index);
            case Command.Commit c -> commit(c);
            case Command.Compact c -> compact(c.revision());
            case Command.NewEra c -> begin(c);
            case Command.OfStore(StoreCommand c) -> applyToTree((TreeCommand) c);
        };
    }

    private Reply applyToTree(TreeCommand command) {
        return switch (command) {
            case TreeCommand.ChangeTree c -> level < TREE_LEVEL ? refused(Refusal.MALFORMED) : change(c);
            case TreeCommand.SetTreeClock c -> {
                if (level < TREE_LEVEL) {
                    yield refused(Refusal.MALFORMED);
                }
                tree.setClock(c.millis());
                yield new Reply.Done(true);
            }
            case TreeCommand.PruneTree c -> level < TREE_LEVEL ? refused(Refusal.MALFORMED) : prune(c);
            case TreeCommand.PlantTree c ->
                    level < TREE_LEVEL ? refused(Refusal.MALFORMED) : plant(c.nodes());
            case TreeCommand.ImportTree c ->
                    level < IMPORT_LEVEL ? refused(Refusal.MALFORMED) : importNodes(c);
        };
    }

    // ---- sessions -----------------------------------------------------------------------------------------

    private Reply gone(long session) {
        return refused(session > 0 && session < nextSession
                ? Refusal.SESSION_ENDED
                : Refusal.SESSION_NOT_FOUND);
    }

    private boolean isCurrent(long session, long generation) {
        OneSession there = sessions.get(session);
        return there != null && there.generation == generation;
    }

    private Reply attach(Command.AttachSession c) {
        OneSession session = sessions.get(c.session());
        if (session == null) {
            return gone(c.session());
        }
        return session.secretHash.equals(c.secretHash())
                ? attached(c, session)
                : refused(Refusal.SECRET_WRONG);
    }

    private Reply attached(Command.AttachSession c, OneSession session) {
        session.lastChange = 0;
        return new Reply.Attached(c.session(), ++session.generation, session.ttlMillis,
                keyOf(c.session(), c.secretHash()));
    }

    private long keyOf(long session, Bytes secretHash) {
        return session < firstWithKey ? 0 : SessionKey.of(secretHash, session);
    }

    /** Deletes first its bound keys, then its claims, and grants the claims that waited for them. */
    private void end(long session) {
        if (sessions.remove(session) != null) {
            revision += values.end(session, revision + 1) ? 1 : 0;
            revision += tree.end(session, revision + 1) ? 1 : 0;
            tellTree();
            locks.end(session);
            elections.end(session);
        }
    }

    private Reply withdraw(Command.WithdrawLock c) {
        if (!isCurrent(c.session(), c.attachGeneration())) {
            return new Reply.Done(false);
        }
        var claimant = new Claimant(c.session(), c.owner());
        return c.token() == 0
                ? locks.cancel(c.name(), claimant)
                : locks.giveBack(c.name(), claimant, c.token());
    }

    private Reply begin(Command.NewEra c) {
        if (c.clusterId().equals(cluster)) {
            return new Reply.Done(false);
        }
        cluster = c.clusterId();
        revision += LEAP;
        nextSession += LEAP;
        term = Ballot.BOTTOM;
        compacted = revision;
        return new Reply.Done(true);
    }

    // ---- the tree -----------------------------------------------------------------------------------------

    /**
     * The production code had no space for these transactions of the next command: their places in the
     * command, each with the operation that failed.
     */
    void treeWasFull(Map<Integer, Integer> transactions) {
        treeFullAt.clear();
        treeFullAt.putAll(transactions);
    }

    /** Changes count from 1 for each attachment; one with another number than the next has no effect. */
    private Reply change(TreeCommand.ChangeTree c) {
        OneSession session = sessions.get(c.session());
        if (session == null || session.generation != c.attachGeneration()
                || c.number() != session.lastChange + 1) {
            return new Reply.Done(false);
        }
        session.lastChange++;
        for (int i = 0; i < c.transactions().size(); i++) {
            List<TreeOperation> operations = c.transactions().get(i);
            TreeOutcome outcome = tree.change(revision + 1, c.session(), c.client(), operations,
                    treeFullAt.getOrDefault(i, -1));
            boolean changes = operations.stream().anyMatch(each -> !(each instanceof TreeOperation.Check));
            revision += changes && outcome instanceof TreeOutcome.Done ? 1 : 0;
            tellTree();
            treeEvents.add(
                    new TreeAnswered(c.session(), c.attachGeneration(), c.number(), i, revision,
                            outcome));
        }
        return new Reply.Done(true);
    }

    private Reply prune(TreeCommand.PruneTree c) {
        boolean pruned = tree.prune(c.path(), c.revision(), revision + 1);
        revision += pruned ? 1 : 0;
        tellTree();
        return new Reply.Done(pruned);
    }

    /** Each import comes after all others that were carried out, and knows the nodes that it changes. */
    private Reply importNodes(TreeCommand.ImportTree c) {
        TreeImport nodes = c.nodes();
        boolean isNext = nodes.revision() == importRevision
                ? nodes.number() == importNumber + 1
                : nodes.revision() > importRevision && nodes.number() == 1;
        if (!isNext || !tree.isCurrent(nodes)) {
            return new Reply.Done(false);
        }
        Reply reply = nodes.revision() > revision ? refused(Refusal.ARGUMENT_INVALID) : plant(nodes);
        if (reply instanceof Reply.Done) {
            importRevision = nodes.revision();
            importNumber = nodes.number();
        }
        return reply;
    }

    private Reply plant(TreeImport nodes) {
        Boolean changed = tree.plant(nodes, revision + 1);
        if (changed == null) {
            return refused(Refusal.ARGUMENT_INVALID);
        }
        revision += changed ? 1 : 0;
        tellTree();
        return new Reply.Done(true);
    }

    private void tellTree() {
        treeEvents.addAll(tree.takeEvents());
    }

    /** What happened to the tree since the last call. */
    List<StateEvent.OfStore> takeTreeEvents() {
        List<StateEvent.OfStore> taken = List.copyOf(treeEvents);
        treeEvents.clear();
        return taken;
    }

    PlainTree tree() {
        return tree;
    }

    // ---- values -------------------------------------------------------------------------------------------

    private Reply commit(Command.Commit c) {
        for (Fence fence : c.fences()) {
            PlainClaims claims = fence.domain() == Domain.LOCK ? locks : elections;
            long newest = claims.newestToken(fence.name());
            if (fence.token() < 1 || fence.token() > revision) {
                return new Reply.Refused(Refusal.FENCING_TOKEN_UNKNOWN, "", newest);
            }
            if (!claims.isHeldBy(fence.name(), fence.token())) {
                return new Reply.Refused(Refusal.FENCING_TOKEN_STALE, "", newest);
            }
        }
        boolean succeeded = values.holdAll(c.compares(), revision, compacted);
        List<Operation> operations = succeeded ? c.success() : c.failure();
        for (Operation operation : operations) {
            if (operation instanceof Operation.Put put && put.session() != 0
                    && !sessions.containsKey(put.session())) {
                return gone(put.session());
            }
        }
        List<Outcome> outcomes = values.carryOut(operations, revision + 1);
        revision += values.changesAt(revision + 1).isEmpty() ? 0 : 1;
        return new Reply.Committed(revision, succeeded, outcomes);
    }

    private Reply compact(long to) {
        if (to <= compacted) {
            return new Reply.Refused(Refusal.REVISION_COMPACTED, "", compacted);
        }
        if (to > revision) {
            return new Reply.Refused(Refusal.REVISION_FUTURE, "", revision);
        }
        compacted = to;
        return new Reply.Done(true);
    }

    private static Reply refused(Refusal reason) {
        return new Reply.Refused(reason, "", 0);
    }

    // ---- views --------------------------------------------------------------------------------------------

    /** The revision of the last grant or change of a value. */
    public long revision() {
        return revision;
    }

    /** The lowest revision that can be read. */
    public long compacted() {
        return compacted;
    }

    /** The term of the last established leader. */
    public Ballot term() {
        return term;
    }

    /** The level of the formats that members share. */
    public int level() {
        return level;
    }

    /** The size on which the members have agreed. */
    public long bytesMax() {
        return bytesMax;
    }

    /** All living sessions, by id. */
    public List<Session> sessions() {
        List<Session> all = new ArrayList<>();
        sessions.forEach((id, session) -> all.add(new Session(id, session.ttlMillis, session.identity,
                session.labels, session.secretHash, session.generation, session.ackedBelow)));
        return all;
    }

    /** The names of locks in use. */
    public List<String> locks() {
        return locks.names();
    }

    /** The holders and the queue of a lock. */
    public LockView lock(String name) {
        return locks.lock(name);
    }

    /** The names of elections with candidates. */
    public List<String> elections() {
        return elections.names();
    }

    /** The leader and the candidates of an election. */
    public ElectionView election(String name) {
        return elections.election(name);
    }

    /** The values in a range at a revision. */
    public Outcome.Found range(Operation.Range wanted, long when) {
        return values.range(wanted, when, Limits.RANGE_BYTES_MAX);
    }

    /** The values that changed at a revision, by key. */
    public List<StateEvent.OfValue> changesAt(long when) {
        return values.changesAt(when);
    }
}
