package dev.synod.group;

import dev.synod.claim.Standing;
import dev.synod.group.ReplicaFacts.Failure;
import dev.synod.group.ReplicaFacts.Obstacle;
import dev.synod.group.ReplicaFacts.Report;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/** One replica in a {@link Plan}. Its record ends with its session, so the row keeps what matters later. */
final class ReplicaRow {
    /** The rank of a replica that takes no shards. */
    static final int NO_RANK = 4;

    /** Why a replica is in doubt. Plans store the position of a constant. */
    enum Fault {
        NONE, FAILS, CRASHES, STALLS
    }

    final String id;
    final String identity;
    final long joinRevision;
    int version;
    int returnSeconds;
    boolean isLeaving;
    /** Whether it holds a lock. If not, it may leave by deleting its record, which is no death. */
    boolean usesCount;
    /** Whether it has ever been among the replicas that get a share. */
    boolean hadShare;
    long goneMillis;
    /** Until when its shards wait for a ready replica with its identity. */
    long reservedMillis;

    /** Its deaths and failed trials in a row, the kind of the last one, and when that was. */
    int faults;
    Fault fault = Fault.NONE;
    long faultMillis;
    /** When it gets its next trial, and how long that must run. */
    long dueMillis;
    long proofMillis;
    /** The shards that have failed or crashed here, and have not worked here since. */
    BitSet failed = new BitSet();
    long failedMillis;
    int failedShard;
    String error = "";

    /** The number of its assigned shards for which it has not asked, and since when that has not fallen. */
    int unclaimed;
    long unclaimedMillis;
    /** It takes no shards from others before this time, because a new version has taken over its own. */
    long restsMillis;

    /** The shards that were chosen for its probe, and the number of pods that its version replaces. */
    BitSet share = new BitSet();
    int replaces;
    /** The shards that must work here now; null unless its pod waits for the probe. */
    @Nullable BitSet probed;

    // Not stored.

    /** Null if it has gone. */
    @Nullable Replica replica;
    ReplicaFacts facts = ReplicaFacts.UNKNOWN;
    /** The number of shards whose home it is, and of those that it has on trial from other homes. */
    int homes;
    int guests;
    /** Those of its homes that have no trouble and are not on trial. Only {@link Trials} sets these three. */
    int healthyHomes;
    /** Whether it has a shard with trouble on trial. */
    boolean hasTroubledGuest;
    /** Since when its oldest working shard runs. */
    long worksSinceMillis = Long.MAX_VALUE;

    ReplicaRow(String id, String identity, long joinRevision) {
        this.id = id;
        this.identity = identity;
        this.joinRevision = joinRevision;
    }

    String name() {
        return identity.isEmpty() ? id : identity;
    }

    boolean stays() {
        return replica != null && !isLeaving;
    }

    /** A replica whose record somebody has deleted stays, but gets nothing until it has stored it again. */
    boolean takesShards() {
        return replica != null && !replica.isLeaving();
    }

    boolean is(ReplicaState state) {
        return replica != null && replica.state() == state;
    }

    Report report() {
        return facts.report();
    }

    boolean isReady() {
        return takesShards() && facts.standing() == Standing.READY;
    }

    boolean awaitsProbe() {
        return takesShards() && report().probeSeconds() > 0;
    }

    /** Whether its pod may become ready by working. */
    boolean asksForTrial() {
        return awaitsProbe() || takesShards() && facts.standing() == Standing.ON_TRIAL;
    }

    /** Whether it must pass a trial before it gets its share again. */
    boolean isInDoubt() {
        return faults >= Backoffs.CRASHES_MIN;
    }

    /** Only the replicas with the lowest rank get a share. */
    int rank() {
        return takesShards() ? (isInDoubt() ? 2 : 0) + (isReady() ? 0 : 1) : NO_RANK;
    }

    int capacity() {
        int own = replica == null ? 0 : replica.record().settings().capacity();
        return facts.obstacle() == Obstacle.NONE ? own : Math.min(own, facts.limit());
    }

    int room() {
        return takesShards() ? capacity() - homes - guests : 0;
    }

    /** Whether it reports that the block of this shard has failed or returned. */
    boolean hasEnded(int shard) {
        return hasJustFailed(shard) || report().returned().get(shard);
    }

    boolean hasJustFailed(int shard) {
        return replica != null && replica.record().failed().get(shard);
    }

    String errorOf(int shard) {
        return report().errors().stream().filter(failure -> failure.shards().get(shard)).map(Failure::error)
                .findFirst().orElse("");
    }

    /** Counts a death, or with {@code least} of two, a fault that needs no second one to cause a doubt. */
    void addFault(Fault kind, int least, long proof, long nowMillis) {
        faults = Math.max(faults + 1, least);
        fault = kind;
        faultMillis = nowMillis;
        dueMillis = isInDoubt() ? nowMillis + Backoffs.afterCrashes(faults) : 0;
        proofMillis = proof;
    }

    void forgetFaults() {
        faults = 0;
        fault = Fault.NONE;
        faultMillis = 0;
        dueMillis = 0;
        proofMillis = 0;
    }

    /** Takes over what has been tried, and what has gone wrong, at an earlier process of the same pod. */
    void inherit(ReplicaRow earlier) {
        if (earlier.faults > faults) {
            faults = earlier.faults;
            fault = earlier.fault;
            faultMillis = earlier.faultMillis;
            dueMillis = earlier.dueMillis;
            proofMillis = earlier.proofMillis;
        }
        if (earlier.failedMillis > failedMillis) {
            failedMillis = earlier.failedMillis;
            failedShard = earlier.failedShard;
            error = earlier.error;
        }
        share.or(earlier.share);
        replaces = Math.max(replaces, earlier.replaces);
        earlier.share.clear();
        earlier.replaces = 0;
        failed.or(earlier.failed);
        earlier.failed.clear();
        earlier.failedMillis = 0;
        earlier.forgetFaults();
    }
}
