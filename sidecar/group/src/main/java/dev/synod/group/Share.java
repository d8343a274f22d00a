package dev.synod.group;

import dev.synod.bytes.Bytes;
import dev.synod.claim.Standing;
import dev.synod.group.ReplicaDetails.Health;
import dev.synod.group.ReplicaDetails.Obstacle;
import java.util.BitSet;

/** A replica that takes shards, and what a {@link Plan} has given to it so far. */
final class Share {
    final Replica replica;
    final ReplicaDetails details;
    /** Its standing; READY if no replica is ready. */
    final Standing standing;
    private final int capacity;

    /** The shards that count as its own. */
    int count;
    /** Those of them that are lent. */
    int lent;
    /** The shards of others that it runs. */
    int guests;
    /** The shards that it must be able to hold. */
    int planned;
    /** The number of shards that should count as its own. */
    int quota;
    /** The number of shards that it still gets in the current step. */
    int due;

    /** @param isAnyReady if no replica is, all count as ready */
    Share(Replica replica, boolean isAnyReady) {
        this.replica = replica;
        this.details = replica.details();
        this.standing = isAnyReady ? details.standing() : Standing.READY;
        int own = replica.record().settings().capacity();
        this.capacity = details.obstacle() == Obstacle.NONE
                ? own
                : Math.min(own, Math.max(details.limit(), replica.held().cardinality()));
    }

    /**
     * Stands for a replica that is expected back. It keeps its shards, and runs none of them.
     *
     * @param shards empty if no record has room for them. It then keeps an even share of any shards
     */
    static Share ofAbsent(int shardCount, BitSet shards) {
        var settings = new GroupSettings(shardCount, shards.cardinality(), Bytes.EMPTY, shards);
        var record = new ReplicaRecord(settings, ReplicaState.LEAVING, new BitSet(), "", new BitSet(), null);
        return new Share(new Replica("", "", 0, record, new BitSet(), new BitSet(), false), false);
    }

    boolean isAbsent() {
        return !replica.hasRecord();
    }

    boolean hasFailed(int shard) {
        return replica.record().failed().get(shard);
    }

    /** Whether the shard has failed here, and has not succeeded here since. */
    boolean stillFails(int shard) {
        return hasFailed(shard) && !details.recovered().get(shard);
    }

    /** Whether its trial needs one certain shard. */
    boolean retries() {
        return details.retry() != GroupLock.NO_SHARD;
    }

    /** Whether its trial needs another shard than this one. */
    boolean retriesOtherThan(int shard) {
        return retries() && details.retry() != shard;
    }

    /** Whether it gets its whole share. A replica that has lent shards and still fails gets no more. */
    boolean isPreferred() {
        return standing == Standing.READY && (details.health() != Health.FAILING || details.lent().isEmpty());
    }

    /** Whether it needs a shard to become ready, even if no replica is ready. */
    boolean isOnTrial() {
        return details.standing() == Standing.ON_TRIAL && replica.state() != ReplicaState.STARTING
                && capacity > 0;
    }

    boolean takesFromOthers() {
        return replica.state() == ReplicaState.SETTLED;
    }

    /** The shards that it does not give away. */
    int least() {
        return standing == Standing.READY && !isAbsent() ? lent : count;
    }

    /** The greatest quota while other replicas can take the rest. */
    int wanted() {
        return isPreferred() ? possible() : count;
    }

    /** The greatest quota while replicas whose work does not fail can take the rest. */
    int tolerable() {
        return details.health() == Health.FAILING ? 0 : possible();
    }

    /** The greatest quota that it can hold. */
    int possible() {
        return count + room();
    }

    int room() {
        return Math.max(0, capacity - planned);
    }

    /** The number of further shards that it takes because they fail at other replicas. */
    int roomForGuests() {
        if (isAbsent() || !details.lent().isEmpty() || replica.state() == ReplicaState.STARTING) {
            return 0;
        }
        return switch (details.health()) {
            case PROVEN -> room();
            case WORKING -> guests == 0 ? Math.min(1, room()) : 0;
            case FAILING -> 0;
        };
    }

    /** Counts more or fewer shards of its own. */
    void add(int shards) {
        count += shards;
        planned += shards;
    }

    void addGuest() {
        guests++;
        planned++;
    }
}
