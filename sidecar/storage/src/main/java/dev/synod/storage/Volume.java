package dev.synod.storage;

import dev.synod.bytes.Bytes;
import dev.synod.paxos.Ballot;
import dev.synod.paxos.Configuration;
import dev.synod.paxos.DurableState;
import dev.synod.paxos.Recovered;
import dev.synod.paxos.Seal;
import dev.synod.paxos.Snapshot;
import dev.synod.paxos.SnapshotAction;
import dev.synod.paxos.SnapshotRef;
import dev.synod.paxos.WalRecord;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A member's volume: identity, log, promise and snapshots over a {@link Disk}. The caller uses it in this
 * order:
 *
 * <ol>
 *   <li>{@link #open}. An {@link VolumeState#EMPTY} volume waits for {@link #format}; an
 *   {@link VolumeState#UNREADABLE} one must be replaced.
 *   <li>{@link #recover}, once. If that finds a fault, the member must stay silent and be replaced; nothing
 *   more is written.
 *   <li>Repeatedly: {@link #append} one batch, then {@link #sync}. Messages that wait for the batch may be
 *   sent when the sync has returned. Then {@link #replenish} if {@link #mustReplenish}, or in a quiet moment
 *   if {@link #mayReplenish}. Call {@link #seal} if no batch follows within four times the duration of the
 *   last sync, but at least 200 ms and at most 2 s.
 *   <li>Between them, in any order, the calls for snapshots.
 * </ol>
 *
 * <p><b>What a crash may leave.</b> All batches before a successful {@link #sync} or {@link #seal} survive
 * any crash. A batch that was appended but not synced survives completely or not at all. <b>What damage may
 * do.</b> If acknowledged data is damaged, {@link #recover} reports it. The only exception is damage to the
 * last batch before it was sealed, which looks like a torn write; for a promise even that is detected.
 *
 * <p><b>Errors.</b> When a write or fsync fails the call throws {@link DiskFailedException}, and so does
 * every later call: the process must end, and its next start reads what is on the disk. When there is no
 * space, a call throws {@link DiskFullException}, changes nothing, and may be repeated. Calls in the wrong
 * order throw {@link IllegalStateException}.
 *
 * <p>For one thread at a time, unless {@link #deleteSnapshotsOn} has given the snapshots to a second one.
 */
public final class Volume implements AutoCloseable {
    /** Bytes of zeros in one {@link #replenishStep}. */
    private static final int STEP_BYTES = 1 << 20;

    private final CheckedDisk disk;
    private final VolumeLimits limits;
    private VolumeState state = VolumeState.UNREADABLE;
    private @Nullable String fault;
    private @Nullable IdentityFile identityFile;
    private @Nullable PromiseFile promiseFile;
    private @Nullable Spares spares;
    private @Nullable SnapshotStore snapshots;
    private @Nullable Wal wal;
    private Consumer<Runnable> snapshotThread = Runnable::run;
    /** The snapshot that the durable log refers to. */
    private @Nullable Snapshot referenced;

    private Volume(CheckedDisk disk, VolumeLimits limits) {
        this.disk = disk;
        this.limits = limits;
    }

    /**
     * Reads the identity of the volume; writes nothing. It does not throw when the volume is damaged: see
     * {@link #state()} and {@link #fault()}.
     */
    public static Volume open(Disk disk, VolumeLimits limits) {
        Volume volume = new Volume(new CheckedDisk(disk), limits);
        volume.identify();
        return volume;
    }

    private void identify() {
        List<String> names;
        try {
            names = disk.list();
        } catch (DamagedException e) {
            fault = e.getMessage();
            return;
        }
        boolean others = false;
        for (String name : names) {
            others |= VolumeFiles.isOwn(name) && !name.equals(IdentityFile.NAME);
        }
        if (!names.contains(IdentityFile.NAME)) {
            state = others ? VolumeState.UNREADABLE : VolumeState.EMPTY;
            fault = others ? "the identity file is missing, but the volume holds files of a member" : null;
            return;
        }
        try {
            identityFile = IdentityFile.open(disk);
            Identity identity = identityFile.identity();
            if (!identity.formatted()) {
                state = VolumeState.EMPTY;
            } else {
                state = identity.activated() ? VolumeState.ACTIVATED : VolumeState.FORMATTED;
            }
        } catch (DamagedException e) {
            // Formatting makes the identity durable before it creates anything else.
            state = others ? VolumeState.UNREADABLE : VolumeState.EMPTY;
            fault = others ? e.getMessage() : null;
        }
    }

    /**
     * The state of the volume. Before {@link #recover}, {@link VolumeState#ACTIVATED} may be missing although
     * the member was activated.
     */
    public VolumeState state() {
        return state;
    }

    /** Why the volume cannot be used, as a message for operators; null when no fault is known. */
    public @Nullable String fault() {
        return fault;
    }

    /** Identity of the cluster; null on an empty or unreadable volume. */
    public @Nullable UUID cluster() {
        return identityFile == null || state == VolumeState.EMPTY ? null : identityFile.identity().cluster();
    }

    /** Identity of the member; null on an empty or unreadable volume. */
    public @Nullable UUID member() {
        return identityFile == null || state == VolumeState.EMPTY ? null : identityFile.identity().member();
    }

    /**
     * Formats an empty volume for a member; durable when this returns. After a crash during this call the
     * volume is formatted, or {@link VolumeState#EMPTY} and can be formatted again.
     *
     * @param initial {@link Configuration#NONE} for a new member of an existing cluster
     * @param activated whether the member may vote from the start
     * @throws DiskFullException when there is no space for the log and its reserves; the volume stays empty
     */
    public void format(UUID cluster, UUID member, Configuration initial, boolean activated)
            throws DiskFullException {
        format(cluster, member, initial, activated, null);
    }

    /** Formats a volume with an initial state. All initial voters of a cluster must get the same one. */
    public void format(UUID cluster, UUID member, Configuration initial, boolean activated,
            @Nullable InitialContent inherited) throws DiskFullException {
        require(state == VolumeState.EMPTY, "only an empty volume can be formatted; this one is " + state);
        clear();
        Identity identity = new Identity(cluster, member, false, activated, 0, initial);
        identityFile = IdentityFile.create(disk, identity);
        Spares prepared = new Spares(disk, limits);
        prepared.replenish(limits.segmentBytes());
        if (prepared.full()) {
            throw new DiskFullException(
                    "there is no space for the log: it needs two segments of %s and %s of %s bytes"
                            .formatted(limits.segmentBytes(), limits.reserves(), limits.reserveBytes()));
        }
        try (PromiseFile promise = PromiseFile.create(disk, identity)) {
            if (inherited == null) {
                Wal.create(disk, identity, prepared);
            } else {
                inherit(identity, prepared, promise, inherited);
            }
        }
        identityFile.store(new Identity(cluster, member, true, activated, 0, initial));
        state = activated ? VolumeState.ACTIVATED : VolumeState.FORMATTED;
    }

    private void inherit(Identity identity, Spares prepared, PromiseFile promise, InitialContent inherited)
            throws DiskFullException {
        Snapshot snapshot;
        try (SnapshotStore store = new SnapshotStore(disk, limits, identity.cluster())) {
            SnapshotWriter writer = store.begin(inherited.format(), inherited.index(), identity.initial(),
                    Seal.NONE, inherited.stateBytes());
            for (Bytes piece : inherited.state()) {
                writer.append(piece);
            }
            snapshot = writer.finish();
        }
        try (Wal first = Wal.inherit(disk, identity, prepared, snapshot)) {
            promise.attest(first.fold().promised(), first.sequence());
        }
    }

    /** The content of the identity file; null on an unreadable volume. */
    @Nullable
    Identity identity() {
        return identityFile == null ? null : identityFile.identity();
    }

    /**
     * Removes the files of an interrupted formatting, the identity last: without it the other files would
     * look like those of a member.
     */
    private void clear() {
        List<String> names = disk.relist();
        for (String name : names) {
            if (VolumeFiles.isOwn(name) && !name.equals(IdentityFile.NAME)) {
                disk.delete(name);
            }
        }
        disk.syncDirectory();
        if (identityFile != null) {
            identityFile.close();
        }
        if (names.contains(IdentityFile.NAME)) {
            disk.delete(IdentityFile.NAME);
            disk.syncDirectory();
        }
    }

    /**
     * Reads the content of the volume, and makes it durable again before it is used: the last batch may have
     * been read from the page cache although it never reached the disk. The returned incarnation is already
     * raised and durable.
     *
     * <p>When the result has a fault, only its identity and incarnation are valid, the volume accepts no
     * records, and {@link #fault()} returns the same fault. A second recovery finds the same fault.
     *
     * @param nonce copied to the result
     * @param restored receives the state in the snapshot, piece by piece, while its digest is verified. The
     *     pieces are intact only if the result has no fault
     * @throws DiskFullException if there is no spare segment and no space for one, and the disk does not
     *     {@linkplain Disk#awaitSpace wait}; nothing is lost. Open the volume again when there is space
     */
    public Recovered recover(long nonce, Consumer<Bytes> restored) throws DiskFullException {
        require(state == VolumeState.FORMATTED || state == VolumeState.ACTIVATED,
                "nothing to recover: " + state);
        require(fault == null && wal == null && snapshots == null, "a volume can be recovered only once");
        IdentityFile owner = owner();
        SnapshotStore store = new SnapshotStore(disk, limits, owner.identity().cluster());
        snapshots = store;
        List<String> names;
        RecoveredLog log;
        try {
            names = disk.list();
            store.find(names);
            log = LogRecovery.run(disk, owner.identity(), names);
            promiseFile = PromiseFile.open(disk, owner.identity());
            LogCrossCheck.check(log, promiseFile, owner.identity(), store, restored);
        } catch (DamagedException e) {
            fault = e.getMessage();
            owner.store(owner.identity().started(owner.identity().activated()));
            return faulty(owner.identity(), nonce, e.getMessage());
        }
        owner.store(owner.identity().started(log.beforeLast().activated()));
        DurableState fold = log.fold();
        spares = new Spares(disk, limits);
        spares.adopt(names);
        Recovered.Staged staged = store.adopt(names); // first: an unfinished snapshot may fill the disk
        wal = Wal.resume(disk, owner.identity(), spares, log, names);
        promiseFile.attest(fold.promised(), wal.sequence());
        referenced = fold.snapshot();
        store.retire(referenced);
        state = fold.activated() ? VolumeState.ACTIVATED : VolumeState.FORMATTED;
        return recovered(owner.identity(), nonce, fold, staged);
    }

    /** Recovers the volume for a caller that does not need the state in its snapshot now. */
    public Recovered recover(long nonce) throws DiskFullException {
        return recover(nonce, piece -> {});
    }

    private Recovered recovered(
            Identity identity, long nonce, DurableState fold, Recovered.@Nullable Staged staged) {
        return new Recovered(
                identity.cluster(),
                identity.member(),
                identity.incarnation(),
                nonce,
                fold.activated(),
                fold.promised(),
                fold.accepted(),
                fold.seal(),
                fold.configuration(),
                fold.configurationIndex(),
                fold.snapshot(),
                fold.base(),
                fold.log(),
                Math.min(fold.decided(), fold.last()),
                staged,
                null);
    }

    private static Recovered faulty(Identity identity, long nonce, @Nullable String why) {
        return new Recovered(
                identity.cluster(),
                identity.member(),
                identity.incarnation(),
                nonce,
                false,
                Ballot.BOTTOM,
                Ballot.BOTTOM,
                Seal.NONE,
                identity.initial(),
                0,
                null,
                0,
                List.of(),
                0,
                null,
                why);
    }

    /**
     * Writes one batch: all of it becomes durable with the next {@link #sync}, or none of it. The records of
     * several steps are passed in one call, in order. A second batch before the sync would break the rule by
     * which recovery distinguishes a torn tail from damage. When the segment is full and no {@link #seal} or
     * {@link #replenish} has prepared the next one, this call prepares it, which takes as long as writing
     * that many zeros.
     *
     * @throws DiskFullException when entries do not fit and there is no space for another segment. Nothing
     *     was written; no other records may be written before these. There is still space for promises, as
     *     long as the disk does not shrink
     * @throws dev.synod.paxos.InvariantViolation when a record does not follow from those before it
     */
    public void append(List<WalRecord> records) throws DiskFullException {
        Wal log = wal();
        require(log.synced(), "the previous batch was not synced");
        if (!records.isEmpty()) {
            log.append(records);
        }
    }

    /**
     * Makes the appended batch durable, and a promise in it also in the promise file. Then deletes segments
     * and snapshots that are no longer needed.
     */
    public void sync() {
        Wal log = wal();
        log.sync();
        DurableState fold = log.fold();
        if (promiseFile != null) {
            promiseFile.attest(fold.promised(), log.sequence());
        }
        if (fold.activated()) {
            state = VolumeState.ACTIVATED;
        }
        Snapshot newest = fold.snapshot();
        if (!Objects.equals(newest, referenced)) {
            referenced = newest;
            snapshotThread.accept(() -> snapshots().retire(newest));
        }
    }

    /**
     * Lets a second thread delete the snapshots that a {@link #sync} has made unnecessary. After the
     * recovery, that thread must make all calls for snapshots, which may then run at the same time as those
     * for the log. It must have ended before {@link #close}.
     */
    public void deleteSnapshotsOn(Consumer<Runnable> thread) {
        snapshotThread = thread;
    }

    /**
     * Writes and syncs an empty batch, so that damage to the previous batch can be distinguished from a torn
     * tail; does nothing if the last batch is already a sealing one.
     */
    public void seal() {
        Wal log = wal();
        require(log.synced(), "the last batch was not synced");
        log.seal();
    }

    /** Whether {@link #seal} must be called after the burst. */
    public boolean sealed() {
        return wal().sealed();
    }

    /**
     * Whether the last attempt to prepare a segment found no space. Until {@link #replenish} returns false,
     * the member should accept only entries that free space, and no more than {@link #spaceBytes}.
     */
    public boolean isFull() {
        return spares != null && spares.full();
    }

    /**
     * How many bytes of entries are guaranteed to fit while the volume is full, in one or several batches.
     */
    public long spaceBytes() {
        return Math.max(0, Math.max(wal().spaceBytes(), spares == null ? 0 : spares.spaceBytes()));
    }

    /**
     * Whether a spare segment is missing. Each start uses one. Its successor can wait until the member has
     * found or elected a leader, because the disk is slow while it writes the zeros.
     */
    public boolean mayReplenish() {
        return spares != null && spares.areIncomplete();
    }

    /**
     * Whether the next segment is not prepared yet, and the current one is no longer nearly empty: so under
     * constant load a full disk is detected most of a segment in advance. Also true between two steps of the
     * preparation.
     */
    public boolean mustReplenish() {
        return spares != null && (spares.isFilling() || spares.isUsedUp() && !wal().isFresh());
    }

    /**
     * Prepares spare segments, which takes as long as writing that many zeros; returns {@link #isFull}. To be
     * called regularly while the disk is full.
     */
    public boolean replenish() {
        return replenish(limits.segmentBytes());
    }

    /** Like {@link #replenish}, but for at most 1 MiB of a segment, so that a batch need not wait long. */
    public boolean replenishStep() {
        return replenish(STEP_BYTES);
    }

    private boolean replenish(int stepBytes) {
        wal();
        if (spares != null) {
            spares.replenish(stepBytes);
        }
        return isFull();
    }

    /**
     * Writes a snapshot taken by this member. Its file is complete and durable when this returns. It takes
     * effect once a {@link WalRecord.SnapshotTaken} is synced, and is kept at least until the log refers to a
     * later one.
     *
     * @param configuration the configuration after entry {@code index}
     * @param seal the seal of that configuration's epoch
     * @throws DiskFullException when there is no space; nothing is left of it
     */
    public Snapshot writeSnapshot(SnapshotFormat format, long index, Configuration configuration, Seal seal,
            byte[] stateBytes) throws DiskFullException {
        wal();
        return snapshots().write(format, index, configuration, seal, stateBytes);
    }

    /**
     * Begins a snapshot that is written piece by piece; only one at a time.
     *
     * @param stateBytes how long the state will be
     * @throws DiskFullException when there is no space
     */
    public SnapshotWriter beginSnapshot(SnapshotFormat format, long index, Configuration configuration,
            Seal seal, long stateBytes) throws DiskFullException {
        wal();
        return snapshots().begin(format, index, configuration, seal, stateBytes);
    }

    /**
     * The state in a complete snapshot, to be read piece by piece.
     *
     * @throws DamagedException when it is missing or damaged: the member must be replaced
     */
    public SnapshotReader openSnapshot(Snapshot snapshot) throws DamagedException {
        return snapshots().open(snapshot);
    }

    /**
     * The state in a complete snapshot in one array, for small states; its digest is verified.
     *
     * @throws DamagedException when it is missing or damaged: the member must be replaced
     */
    public byte[] readSnapshotState(Snapshot snapshot) throws DamagedException {
        return snapshots().readState(snapshot);
    }

    /**
     * Bytes of a complete snapshot's file for a peer, at most {@code lengthBytesMax}; none when it is gone.
     */
    public Bytes readChunk(SnapshotRef snapshot, long offsetBytes, int lengthBytesMax) {
        return snapshots().readChunk(snapshot, offsetBytes, lengthBytesMax);
    }

    /**
     * Begins to receive a snapshot, or continues if {@code offsetBytes} of its bytes are stored. Neither this
     * nor {@link #store} makes anything durable or fails because of missing space or misplaced bytes;
     * {@link #finish} reports such problems.
     */
    public void begin(SnapshotAction.Begin begin) {
        wal();
        snapshots().begin(begin);
    }

    /**
     * Stores the next bytes of the snapshot that is being received. After a crash, the intact ones are kept.
     */
    public void store(SnapshotAction.Store store) {
        wal();
        snapshots().store(store);
    }

    /**
     * Ends the transfer of a snapshot, which is complete, verified and durable when this returns it. It takes
     * effect once a {@link WalRecord.SnapshotInstalled} is synced, and is kept at least until the log refers
     * to a later one.
     *
     * @return null when it is another snapshot, incomplete, or does not match its reference; it is then
     *     deleted
     */
    public @Nullable Snapshot finish(SnapshotRef snapshot) {
        wal();
        return snapshots().finish(snapshot);
    }

    /** Why there was no space for the snapshot that was received last; null if there was space. */
    public @Nullable DiskFullException receivingFailure() {
        return snapshots().receivingFailure();
    }

    /** Closes the files; does not make anything durable. */
    @Override
    public void close() {
        if (wal != null) {
            wal.close();
        }
        if (snapshots != null) {
            snapshots.close();
        }
        if (promiseFile != null) {
            promiseFile.close();
        }
        if (identityFile != null) {
            identityFile.close();
        }
    }

    private static void require(boolean holds, String message) {
        if (!holds) {
            throw new IllegalStateException(message);
        }
    }

    private IdentityFile owner() {
        if (identityFile == null) {
            throw new IllegalStateException("the volume belongs to no member");
        }
        return identityFile;
    }

    private Wal wal() {
        disk.alive();
        if (wal == null) {
            throw new IllegalStateException(
                    fault == null ? "the volume is not recovered" : "faulty: " + fault);
        }
        return wal;
    }

    private SnapshotStore snapshots() {
        if (snapshots == null) {
            throw new IllegalStateException("the volume is not recovered");
        }
        return snapshots;
    }
}
