package dev.synod.member;

import static dev.synod.member.MemberOptions.AUTO;
import static dev.synod.member.MemberOptions.SNAPSHOT_BYTES_LEAST;

import dev.synod.bytes.SeededRandom;
import dev.synod.paxos.Event;
import dev.synod.paxos.Replica;
import dev.synod.paxos.Snapshot;

/**
 * Decides when to take a snapshot of the state: after a number of entries or bytes, when a peer needs one,
 * and when the disk is full, because files of the log can only be deleted after a snapshot.
 *
 * <p>By default, the number grows with the state, so that snapshots cost each write the same at any size.
 * Each snapshot is due at a random point, so that the members of a quorum rarely write theirs at the same
 * time.
 */
final class SnapshotSchedule {
    /** Time between two attempts when there was no space for a snapshot. */
    private static final long AGAIN_AFTER_NANOS = 2_000_000_000;

    /** By default, the limit of entries has this many for each 4 MiB of the limit of bytes. */
    private static final long ENTRIES_LEAST = 10_000;

    private final MemberContext context;
    private final SeededRandom random;
    /** The part of the default limits after which the next snapshot is due. */
    private long percent;
    private long lastIndex;
    private long bytesSince;
    private boolean wanted;
    private boolean underWay;
    private long againAtNanos = Long.MIN_VALUE;

    SnapshotSchedule(MemberContext context, long lastIndex, SeededRandom random) {
        this.context = context;
        this.lastIndex = lastIndex;
        this.random = random;
        drawPercent();
    }

    private void drawPercent() {
        percent = random.between(75, 100);
    }

    /** A peer needs a newer snapshot. */
    void want() {
        wanted = true;
    }

    void applied(int entryBytes) {
        bytesSince += entryBytes;
    }

    void written(long index) {
        underWay = false;
        wanted = false; // a peer that needs a newer one asks again
        lastIndex = Math.max(lastIndex, index);
        againAtNanos = context.replica.diskFull() ? context.nowNanos() + AGAIN_AFTER_NANOS : againAtNanos;
    }

    /**
     * Drops all entries up to the newest snapshot, which were kept for slow members. The next snapshot frees
     * more.
     */
    void diskFull() {
        Snapshot newest = context.replica.snapshot();
        if (newest != null) {
            context.paxos(new Event.SnapshotTaken(newest, newest.index()));
        }
    }

    /**
     * There was no space for the snapshot. It is tried again after some time, even if nothing is written in
     * between.
     */
    void notWritten() {
        underWay = false;
        wanted = true;
        againAtNanos = context.nowNanos() + AGAIN_AFTER_NANOS;
        context.paxos(new Event.SnapshotNotTaken());
        if (context.replica.spaceExhausted()) {
            diskFull();
        }
    }

    void restored(long index) {
        lastIndex = Math.max(lastIndex, index);
        bytesSince = 0;
        wanted = false;
    }

    /**
     * A snapshot contains the configuration after the last decided entry, so it is taken only when all
     * decided entries are applied.
     */
    void tick() {
        Replica replica = context.replica;
        long applied = context.state().appliedIndex();
        long since = applied - lastIndex;
        boolean possible =
                since > 0 && !underWay && context.nowNanos() >= againAtNanos && !context.restoring()
                        && context.fault() == null && applied == replica.decided();
        if (!possible || !(wanted || replica.diskFull() || replica.logFull() || reachedLimit(since))) {
            return;
        }
        underWay = true;
        wanted = false;
        bytesSince = 0;
        drawPercent();
        int keepEntries = replica.diskFull() ? 0 : context.options.keepEntries();
        long base = replica.baseKeeping(applied, keepEntries, context.options.keepBytes());
        context.out()
                .write(new MemberEffects.WriteSnapshot(context.state().capture(), context.state().level(),
                        replica.configuration(), replica.seal(), base));
    }

    private boolean reachedLimit(long entriesSince) {
        MemberOptions options = context.options;
        // A fifth of the state's size leaves the log some space for the writes during the snapshot.
        long half = Math.min(context.state().bytes() / 2, options.stateBytes() / 5);
        long bytes = Math.max(SNAPSHOT_BYTES_LEAST, half) * percent / 100;
        long entries = ENTRIES_LEAST * bytes / SNAPSHOT_BYTES_LEAST;
        return entriesSince >= (options.snapshotEntries() == AUTO ? entries : options.snapshotEntries())
                || bytesSince >= (options.snapshotBytes() == AUTO ? bytes : options.snapshotBytes());
    }
}
