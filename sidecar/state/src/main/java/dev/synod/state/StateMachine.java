package dev.synod.state;

import dev.synod.bytes.ByteReader;
import dev.synod.bytes.Bytes;
import dev.synod.bytes.MalformedException;
import dev.synod.paxos.Ballot;
import dev.synod.paxos.Entry;
import dev.synod.paxos.Payload;
import dev.synod.state.pages.PagePool;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state: sessions, locks, elections, values, and the {@link Store}s of protocols. Every member
 * applies the decided log entries in order, and the result depends only on these entries.
 *
 * <p>Not thread-safe. Reads change nothing, and their results are immutable.
 */
public final class StateMachine {
    private final Ledger ledger;
    private final Sessions sessions;
    private final Replies replies;
    private final Locks locks;
    private final Elections elections;
    private final Versions versions;
    private final Values values;
    private final Stores storeTypes;
    private final List<Store> stores;
    private final Fences fences;
    private final Quota quota;
    private final Commits commits;
    private UUID clusterId;

    /** Creates the state of a cluster before its first entry: empty, at revision 1. */
    public StateMachine(UUID clusterId, Stores storeTypes) {
        this(clusterId, storeTypes, new PagePool(), Level.KNOWN);
    }

    /**
     * Creates an empty state whose pages come from {@code pages}, which no other state may use.
     *
     * @param levelMax {@link Level#KNOWN}; lower in tests of the agreement
     */
    public StateMachine(UUID clusterId, Stores storeTypes, PagePool pages, int levelMax) {
        this.clusterId = clusterId;
        ledger = new Ledger(pages, levelMax);
        elections = new Elections(ledger);
        sessions = new Sessions(ledger);
        replies = new Replies(ledger, sessions);
        locks = new Locks(ledger);
        versions = new Versions(ledger);
        values = new Values(ledger, versions);
        this.storeTypes = storeTypes;
        stores = storeTypes.create(new LedgerHost(ledger, sessions));
        fences = new Fences(ledger, locks, elections);
        quota = new Quota(ledger, locks, elections, values);
        commits = new Commits(ledger, sessions, fences, values);
    }

    // Applying.

    /**
     * Applies the command in the entry at {@code index}. If the bytes are not a command, the reply is a
     * refusal.
     *
     * @throws IllegalArgumentException if {@code index} does not follow {@link #appliedIndex()}
     */
    public Applied apply(long index, Bytes command) {
        ledger.begin(index);
        Reply reply = switch (CommandCodec.decode(command, storeTypes)) {
            case Reply.Refused refused -> refused;
            case Command.Commit c when commits.isAboveLevel(c) -> Commits.ABOVE_LEVEL;
            case Command.OfClient c when c.request().isRemembered() -> once(c, command);
            case Command.OfClient c when c.request().session() != 0 -> again(c, command.length());
            case Command c -> admit(c, command.length());
        };
        return ledger.applied(reply);
    }

    /**
     * Applies an entry of any kind.
     *
     * @return the effects of its command; null if it contains none
     * @throws IllegalArgumentException when it does not follow {@link #appliedIndex()}, or is of a level
     *     above {@link Level#KNOWN}
     */
    public @Nullable Applied apply(Entry entry) {
        switch (entry.payload()) {
            case Payload.Command command -> {
                return apply(entry.index(), command.body());
            }
            case Payload.Agreement agreement -> {
                ledger.begin(entry.index());
                ledger.agree(agreement.level(), agreement.stateBytes());
                if (ledger.level() > Level.FIRST) {
                    sessions.beginKeys();
                }
                stores.forEach(Store::agreed);
            }
            case Payload.LeaderStart other -> skip(entry.index());
            case Payload.StopSign other -> skip(entry.index());
            case Payload.AddObserver other -> skip(entry.index());
            case Payload.RemoveObserver other -> skip(entry.index());
        }
        return null;
    }

    /**
     * Skips the entry at {@code index}, which contains no command.
     *
     * @throws IllegalArgumentException if {@code index} does not follow {@link #appliedIndex()}
     */
    public void skip(long index) {
        ledger.begin(index);
    }

    /** Carries out a request only once. A repeated request gets the stored reply. */
    private Reply once(Command.OfClient command, Bytes frame) {
        Reply recalled = replies.recall(command.request(), frame);
        if (recalled != null) {
            return recalled;
        }
        Reply reply = admit(command, frame.length());
        replies.keep(command.request(), frame, reply);
        return reply;
    }

    /** Carries out a request whose reply is not stored, each time it is decided. */
    private Reply again(Command.OfClient command, int frameBytes) {
        Reply.Refused refused = sessions.refusalOf(command.request().session());
        return refused == null ? admit(command, frameBytes) : refused;
    }

    private Reply admit(Command command, int frameBytes) {
        Reply.Refused refused = quota.refusalOf(command, frameBytes);
        return refused == null ? carryOut(command) : refused;
    }

    private Reply carryOut(Command command) {
        return switch (command) {
            case Command.OpenSession c -> sessions.open(c);
            case Command.AttachSession c -> sessions.attach(c);
            case Command.CloseSession c -> close(c.session());
            case Command.ExpireSession c -> expire(c);
            case Command.LeaderEstablished c -> sessions.establish(c.term());
            case Command.AcquireLock c -> locks.acquire(c);
            case Command.CancelLock c -> locks.cancel(c);
            case Command.ReleaseLock c -> locks.release(c);
            case Command.WithdrawLock c -> withdraw(c);
            case Command.BreakLock c -> locks.breakUp(c);
            case Command.Campaign c -> elections.campaign(c);
            case Command.Proclaim c -> elections.proclaim(c);
            case Command.Resign c -> elections.resign(c);
            case Command.TransferLeadership c -> elections.transfer(c);
            case Command.Commit c -> commits.commit(c);
            case Command.Compact c -> values.compact(c.revision());
            case Command.NewEra c -> beginEra(c.clusterId());
            case Command.OfStore(StoreCommand c) -> stores.get(storeTypes.ownerOf(c)).apply(c);
        };
    }

    private Reply close(long id) {
        Reply.Refused refused = sessions.refusalOf(id);
        if (refused != null) {
            return refused;
        }
        end(id, Cause.SESSION_CLOSED);
        return new Reply.Done(true);
    }

    private Reply expire(Command.ExpireSession command) {
        boolean current = sessions.isCurrent(command);
        if (current) {
            end(command.session(), Cause.SESSION_EXPIRED);
        }
        return new Reply.Done(current);
    }

    private Reply withdraw(Command.WithdrawLock command) {
        Session session = sessions.find(command.session());
        boolean current = session != null && session.attachGeneration() == command.attachGeneration();
        return current ? locks.withdraw(command) : new Reply.Done(false);
    }

    /**
     * Ends a session. Its keys are deleted before its locks are granted again, so that the next holder does
     * not see them.
     */
    private void end(long id, Cause cause) {
        replies.end(id);
        sessions.end(id, cause);
        values.end(id);
        stores.forEach(store -> store.end(id));
        locks.end(id, cause);
        elections.end(id, cause);
    }

    private Reply beginEra(UUID next) {
        if (next.equals(clusterId)) {
            return new Reply.Done(false);
        }
        clusterId = next;
        sessions.beginEra();
        ledger.leap(Command.NewEra.LEAP);
        return values.forgetHistory();
    }

    /** Changes values outside the log and the quota, for {@link InitialState#snapshotAt}. */
    void storeWithoutHistory(List<Operation> puts) {
        commits.commit(new Command.Commit(Request.NONE, List.of(), puts, List.of(), List.of()));
        values.forgetHistory();
    }

    // Estimates.

    /**
     * What a command would add to the state if it were applied now; no bytes for a command that
     * adds nothing, for a request that was carried out before, and for bytes that are no command.
     */
    public Growth growthOf(Bytes command) {
        Decoded decoded = CommandCodec.decode(command, storeTypes);
        if (!(decoded instanceof Command c)
                || c instanceof Command.OfClient of && of.request().isRemembered()
                        && replies.has(of.request())) {
            return Growth.NONE;
        }
        Growth growth = c.growth(quota);
        if (growth == null && c instanceof Command.OfClient of && of.request().isRemembered()) {
            return new Growth(of.request(), List.of(), Growth.Kind.KEEPS_ALIVE, 0); // its reply is stored
        }
        return growth == null ? Growth.NONE : growth;
    }

    /** What a command would do for a job that exists. */
    public JobStep jobStepOf(Bytes command) {
        return CommandCodec.decode(command, storeTypes) instanceof Command c
                ? quota.jobStepOf(c)
                : JobStep.NONE;
    }

    // Reading.

    /** The index of the last applied or skipped entry; 0 if there is none. */
    public long appliedIndex() {
        return ledger.index();
    }

    /** The revision of the last grant or change of a value; 1 if there is none. */
    public long revision() {
        return ledger.revision();
    }

    /** The lowest revision that can be read; replays begin above it. */
    public long compactedRevision() {
        return versions.compacted();
    }

    /**
     * Divides a compaction up to {@code revision} into at most {@code partsMax} smaller ones, and returns
     * their revisions. A part ends with the revision in which it reaches {@code changesEach} changes.
     */
    public List<Long> compactionParts(long revision, int changesEach, int partsMax) {
        return versions.compactionParts(revision, changesEach, partsMax);
    }

    /** The id of the cluster. */
    public UUID clusterId() {
        return clusterId;
    }

    /** The term of the last established leader. */
    public Ballot term() {
        return sessions.term();
    }

    /** The size of the state, which {@link #bytesMax()} limits: the size of its snapshot without frames. */
    public long bytes() {
        return ledger.tally().bytes();
    }

    /** The sum of {@link Store#overheadBytes}. */
    public long overheadBytes() {
        long sum = 0;
        for (Store store : stores) {
            sum += store.overheadBytes();
        }
        return sum;
    }

    /** The limit of {@link #bytes()}. When it is reached, only commands that add nothing are accepted. */
    public long bytesMax() {
        return ledger.stateBytesMax();
    }

    /** Level of the formats that all members share; 1 until they agree on another. */
    public int level() {
        return ledger.level();
    }

    /**
     * The memory that the state takes, including objects, maps, and what deleting its values will add. It is
     * an estimate for the leader and not part of the replicated state.
     */
    public long memoryBytes() {
        return ledger.tally().footprint().total();
    }

    /** The memory of the locks, elections and values of a namespace. */
    public long memoryBytesOf(String namespace) {
        return ledger.tally().footprint().of(namespace);
    }

    /** The part of {@link #memoryBytesOf} that locks and elections take. */
    public long claimMemoryBytesOf(String namespace) {
        return ledger.tally().footprint().ofClaims(namespace);
    }

    /** What stores take in addition to {@link #memoryBytesOf}; with an empty namespace, for none. */
    public long storeMemoryBytesOf(String namespace) {
        return ledger.tally().footprint().inStores(namespace);
    }

    /** The memory of the sessions of a Kubernetes namespace. */
    public long sessionMemoryBytesOf(String team) {
        return ledger.tally().footprint().ofSessions(team);
    }

    /** The replies that stay stored after a request, if those of its team take more than this memory. */
    public @Nullable StoredReplies repliesBeyond(long bytesMax, Request request) {
        return replies.beyond(bytesMax, request);
    }

    /** The number of namespaces with a lock, an election or a value. */
    public int namespaces() {
        return ledger.tally().footprint().namespaces();
    }

    /** The names of those namespaces, sorted. */
    public List<String> namespaceNames() {
        return ledger.tally().footprint().namespaceNames();
    }

    /** The part of {@link #bytes()} that is history of values, which compaction can free. */
    public long historyBytes() {
        return versions.historyBytes();
    }

    /** The part of {@link #memoryBytes()} that is history of values. */
    public long historyMemoryBytes() {
        return versions.historyMemoryBytes();
    }

    /** A digest of 64 bits, which detects members with different states. It is cheap to call. */
    public long digest() {
        return ledger.tally().digest(header());
    }

    /** Finds a session; null if it does not exist or has ended. */
    public @Nullable Session session(long id) {
        return sessions.find(id);
    }

    /** The number of the session with this {@link SessionKey}; 0 if there is none. */
    public long sessionWithKey(long key) {
        return sessions.withKey(key);
    }

    /**
     * Whether clients must use the {@link SessionKey} to act for a session. For sessions that were opened at
     * level 1, the number is sufficient.
     */
    public boolean needsKey(long session) {
        return session >= sessions.firstWithKey();
    }

    /** All existing sessions, by number. */
    public List<Session> sessions() {
        return sessions.all();
    }

    /** The holders and the queue of a lock; both are empty if the lock is not in use. */
    public LockView lock(String name) {
        return locks.view(name);
    }

    /** The smallest number of permits of the holders of a semaphore; 0 for a mutex or a free lock. */
    public int permits(String name) {
        return locks.permits(name);
    }

    /** Names in {@code range} of locks in use, at most {@code limit}. */
    public List<String> locks(KeyRange range, int limit) {
        return locks(range, _ -> true, limit);
    }

    /** The first wanted names of locks in a range. Each skipped name adds to the cost. */
    public List<String> locks(KeyRange range, Predicate<String> wanted, int limit) {
        return range.namesIn(locks.byName(), wanted, limit);
    }

    /** Whether a claimant holds a lock or waits for it. */
    public boolean claimsLock(String name, Claimant claimant) {
        return locks.knows(name, claimant);
    }

    /** The token by which a claimant holds a lock or leads an election; 0 if it does not. */
    public long tokenOf(Domain domain, String name, Claimant claimant) {
        return switch (domain) {
            case LOCK -> locks.tokenOf(name, claimant);
            case ELECTION -> elections.tokenOf(name, claimant);
        };
    }

    /**
     * The first commands, at most {@code limit}, that release what a session holds or waits for.
     *
     * @param keptTokens the tokens of the grants that stay
     * @param withKeys whether its bound keys are deleted too
     */
    public List<Command> trimming(long session, Set<Long> keptTokens, boolean withKeys, int limit) {
        List<Command> commands = new ArrayList<>(values.trimming(session, withKeys ? limit : 0));
        commands.addAll(locks.trimming(session, keptTokens));
        commands.addAll(elections.trimming(session, keptTokens));
        return List.copyOf(commands.subList(0, Math.min(limit, commands.size())));
    }

    /** The first wanted holdings of a session, without its reports of stuck work. */
    public List<Holding> holdings(long session, BiPredicate<Holding.Kind, String> wanted, int limit) {
        return Holding.find(locks, elections, values, session, wanted, limit);
    }

    /** The position of a candidate in the queue of an election, from 1; 0 if it does not wait. */
    public int positionOf(String election, Claimant candidate) {
        return elections.positionOf(election, candidate);
    }

    /** The leader and the candidates of an election; there are none if the election is not in use. */
    public ElectionView election(String name) {
        return elections.view(name);
    }

    /** Names in {@code range} of elections with candidates, at most {@code limit}. */
    public List<String> elections(KeyRange range, int limit) {
        return range.namesIn(elections.byName(), _ -> true, limit);
    }

    /** Whether all compares hold now. Unlike a commit, this also uses {@link CompactedDeletions}. */
    public boolean holdAll(List<Compare> compares) {
        return commits.areKnownToHold(compares);
    }

    /** Checks whether a fencing token is valid. */
    public TokenCheck check(Fence fence) {
        return fences.check(fence);
    }

    /**
     * Reads values.
     *
     * @param wanted the range and the limit
     * @param revision the revision to read; 0 for the current one
     * @return {@link Reply.Ranged}, or {@link Reply.Refused} with {@link Refusal#REVISION_COMPACTED} or
     *     {@link Refusal#REVISION_FUTURE}
     */
    public Reply range(Operation.Range wanted, long revision) {
        long at = revision == 0 ? ledger.revision() : revision;
        Reply.Refused refused = values.refusalOf(at);
        return refused == null
                ? new Reply.Ranged(at, values.range(wanted, at, Limits.RANGE_BYTES_MAX))
                : refused;
    }

    /**
     * Reads the first current values of a range. Unlike {@link #range}, its work does not depend on the rest
     * of the range, or on large values: one with more than {@code valueBytesMax} bytes is returned as empty.
     */
    public List<KeyValue> firstValues(KeyRange range, int limit, int valueBytesMax) {
        return firstValues(range, _ -> true, limit, valueBytesMax);
    }

    /** The first values with wanted keys in a range. Each skipped key adds to the cost. */
    public List<KeyValue> firstValues(KeyRange range, Predicate<String> wanted, int limit,
            int valueBytesMax) {
        return values.first(range, wanted, limit, valueBytesMax);
    }

    /**
     * Returns past changes, for a watch that resumes.
     *
     * @param range the range of keys
     * @param from the first revision, which may be in the future
     * @param eventsEnough the number of events after which the result ends; it also ends after 1 MiB, or
     *     after 4,096 changes of any keys. It may be exceeded, because a revision is never divided
     * @return {@link Replay.Changes}, or {@link Reply.Refused} with {@link Refusal#REVISION_COMPACTED}
     */
    public Replay replay(KeyRange range, long from, int eventsEnough) {
        return values.replay(range, from, eventsEnough);
    }

    /**
     * The store of this class, for reading.
     *
     * @throws IllegalArgumentException if the state was created without such a store
     */
    public <S extends Store> S store(Class<S> kind) {
        for (Store store : stores) {
            if (kind.isInstance(store)) {
                return kind.cast(store);
            }
        }
        throw new IllegalArgumentException(kind.getName() + " is not a registered store");
    }

    // Snapshots.

    /**
     * Captures the current state, which can then be written while further commands are applied. This only
     * copies references to pages and to immutable elements. Close the snapshot if it is not read to its end.
     */
    public StateSnapshot capture() {
        var elements = new SnapshotParts();
        sessions.forEach(elements::add);
        replies.forEach(elements::add);
        locks.forEachHolder(elements::add);
        locks.forEachWaiter(elements::add);
        elections.forEachLeader(elements::add);
        elections.forEachCandidate(elements::add);
        versions.capture(elements);
        stores.forEach(store -> store.capture(elements));
        return new StateSnapshot(header(), elements, bytes(), digest());
    }

    /** The memory of the pages that the state has replaced, and that open captures still need. */
    public long capturedBytes() {
        return ledger.pages().capturedBytes();
    }

    /** The part of {@link #memoryBytes()} outside pages. A capture may keep that much besides its pages. */
    public long objectBytes() {
        return Math.max(0, memoryBytes() - ledger.pages().liveBytes());
    }

    /** Leaves the free pages of the state to the garbage collector, when their memory is needed elsewhere. */
    public void trimMemory() {
        ledger.pages().trim();
    }

    Element.Header header() {
        return new Element.Header(clusterId, ledger.index(), ledger.revision(), versions.compacted(),
                sessions.next(), sessions.term(), ledger.level(), ledger.stateBytesMax(),
                sessions.firstWithKey());
    }

    /** Restores the header of a snapshot into an empty state. */
    void restore(Element.Header header) {
        clusterId = header.clusterId();
        ledger.restore(header);
        sessions.restore(header);
        versions.restore(header);
    }

    /** Restores an element of a snapshot, after the elements to which it refers. */
    void restore(Element element) {
        switch (element) {
            case Element.Header e -> throw new MalformedException("a second header");
            case Element.OfSession e -> sessions.restore(e);
            case Element.OfReply e -> replies.restore(e);
            case Element.OfHolder e -> locks.restore(e);
            case Element.OfWaiter e -> locks.restore(e);
            case Element.OfLeader e -> elections.restore(e);
            case Element.OfCandidate e -> elections.restore(e);
            case Element.OfStore(StoreElement e) ->
                    stores.get(storeTypes.ownerOfElements(e.place().type())).restore(e);
        }
    }

    /** Restores the version of a value that follows its type in {@code reader}. */
    void restoreVersion(ByteReader reader) {
        versions.restore(reader);
    }

    /** Checks what can be checked only when all elements are restored. */
    void checkRestored() {
        locks.checkRestored(sessions);
        elections.checkRestored(sessions);
        values.checkRestored(sessions);
        stores.forEach(Store::checkRestored);
    }
}
