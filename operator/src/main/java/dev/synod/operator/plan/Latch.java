package dev.synod.operator.plan;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The part of the bootstrap record about the creation of the cluster and its recovery. The record is a
 * ConfigMap that the cluster owns and that is written before the first pod. Only this record shows whether
 * the cluster was ever initialised.
 *
 * @param cluster its identity
 * @param initial the initial voters by ordinal
 * @param start the state with which the initial voters are formatted; null until it is chosen, and if they
 *     get none
 * @param initialised whether they may vote
 * @param restore what has to be remembered about a start from a backup
 * @param recovery the recovery in progress; null if there is none
 * @param notes what has to be remembered about a requested recovery
 */
public record Latch(
        UUID cluster, List<UUID> initial, @Nullable Start start, boolean initialised, Restore restore,
        @Nullable Recovery recovery, Notes notes) {
    public Latch {
        initial = List.copyOf(initial);
    }

    /** Without an initial state and without a recovery. */
    public Latch(UUID cluster, List<UUID> initial, boolean initialised) {
        this(cluster, initial, null, initialised, Restore.NONE, null, Notes.NONE);
    }

    /** The record of a cluster that starts from a backup. */
    public static Latch toRestore(UUID cluster, UUID member) {
        return new Latch(cluster, List.of(member), null, false, Restore.RUNNING, null, Notes.NONE);
    }

    /** Returns the record of the cluster whose first volume a restore has written. */
    public Latch restored(boolean empty) {
        return new Latch(cluster, initial, start, true, empty ? Restore.EMPTY : Restore.NONE, recovery,
                notes);
    }

    /** Whether the cluster is known to have none of the data of an earlier one. */
    public boolean startedEmpty() {
        return start != null || restore == Restore.EMPTY;
    }

    /** Returns the same with an initial state. */
    public Latch starting(Start chosen) {
        return new Latch(cluster, initial, chosen, initialised, restore, recovery, notes);
    }

    /** Returns the record of the created cluster, whose initial voters may vote. */
    public Latch set() {
        return new Latch(cluster, initial, start, true, restore, recovery, notes);
    }

    /** The index that an initial voter has applied before the first election. */
    long firstIndex() {
        return start == null ? 0 : 1;
    }

    /** Returns the same with other notes. */
    public Latch with(Notes other) {
        return new Latch(cluster, initial, start, initialised, restore, recovery, other);
    }

    /** Returns the same with a recovery in progress, and without notes. */
    public Latch noting(Recovery begun) {
        return new Latch(cluster, initial, start, initialised, restore, begun, Notes.NONE);
    }

    /** Returns the same, with a recovery that may write the volume from now on. */
    public Latch writing() {
        return new Latch(cluster, initial, start, initialised, restore,
                recovery == null ? null : recovery.nowWriting(),
                notes);
    }

    /** Returns the record of the cluster that the recovery has created. The recovery stays in it. */
    public Latch switched(UUID to) {
        return new Latch(to, List.of(), null, true, Restore.NONE, recovery, notes);
    }

    /** Returns the same without its recovery, whose request was cancelled. */
    public Latch calledOff() {
        return new Latch(cluster, initial, start, initialised, restore, null,
                new Notes(recovery == null ? null : recovery.survivor(), null, null));
    }

    /** Returns the same without its recovery, which is completed. */
    public Latch finished() {
        return new Latch(cluster, initial, start, initialised, restore, null,
                new Notes(null, recovery == null ? null : recovery.survivor(), null));
    }

    /** The state of a start from a backup. */
    public enum Restore {
        /** There is none, or it has restored a backup. */
        NONE,
        /** A Job has yet to write the volume of the only initial voter. */
        RUNNING,
        /** It found no backup, and the spec allowed an empty cluster. */
        EMPTY
    }

    /**
     * The state of a new cluster before its first election.
     *
     * @param level the level of the data formats
     * @param revision all fencing tokens of the cluster are greater
     */
    public record Start(int level, long revision) {}

    /**
     * A recovery: a new cluster from the volume of a member that survived.
     *
     * @param slot the place of that volume
     * @param survivor the member of the old cluster
     * @param cluster identity of the new cluster
     * @param member identity of its initial voter, in the same place
     * @param writing whether a Job may exist. From then on the volume may belong to the new cluster, even if
     *     the Job is deleted, so the recovery cannot be cancelled
     */
    public record Recovery(Slot slot, UUID survivor, UUID cluster, UUID member, boolean writing) {
        /** Before anything is written. */
        public Recovery(Slot slot, UUID survivor, UUID cluster, UUID member) {
            this(slot, survivor, cluster, member, false);
        }

        /** Returns the same, with a volume that may be written from now on. */
        public Recovery nowWriting() {
            return new Recovery(slot, survivor, cluster, member, true);
        }
    }

    /**
     * What has to be remembered about a requested recovery, from one pass to the next and by another
     * operator.
     *
     * @param refused the member whose recovery was refused or cancelled. While the request remains in the
     *     spec, it is not carried out later, when nobody expects it
     * @param done the member whose recovery is completed: the request no longer has an effect
     * @param away how long passes have found no quorum while a recovery is requested; null if they found one
     */
    public record Notes(@Nullable UUID refused, @Nullable UUID done, @Nullable Away away) {
        public static final Notes NONE = new Notes(null, null, null);
    }

    /**
     * How long passes have found no quorum.
     *
     * @param since the time of the first such pass
     * @param seen the time of a recent one. After a longer gap between passes, the quorum may have been back
     *     meanwhile
     */
    public record Away(Instant since, Instant seen) {
        /** If two passes are further apart than this, the time between them does not count. */
        static final Duration GAP_MAX = Duration.ofSeconds(30);

        /** Whether a pass at that time continues this period. */
        boolean holdsAt(Instant now) {
            return !now.isBefore(since) && Duration.between(seen, now).abs().compareTo(GAP_MAX) <= 0;
        }
    }
}
