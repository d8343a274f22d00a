package dev.synod.simulation.agents;

import dev.synod.bytes.Bytes;
import dev.synod.claim.PodStanding;
import dev.synod.group.GroupSettings;
import dev.synod.group.ReplicaTimes;
import dev.synod.group.Timing;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A program that takes part in the group as the client libraries do. When its guarantee or its session ends,
 * it stops its blocks, and joins again with the shards that it had.
 */
final class GroupPod implements SessionOwner {
    static final String RETURNS = "replica joins with previous shards";

    private static final long POLL_NANOS = 100_000_000;
    private static final long PING_NANOS = 1_000_000_000;

    private final Pods pods;
    private final GroupPods group;
    private final PromiseOracle promises;
    private final String name;
    private final int shardCount;
    private final int maxShards;
    /** The replicas of its session that have not left. All but the last one are leaving. */
    private final List<GroupClient> replicas = new ArrayList<>();
    private final BitSet previous = new BitSet();
    private Application session;
    private @Nullable GroupClient current;
    private int joins;
    /** When its last guarantee ends, or when it began to open the session. */
    private long reliedMillis;
    private boolean isLeaving;
    final PodStanding standing;
    final ReplicaTimes times;
    /** Whether its client starts no further block. */
    boolean hangs;
    /** Whether its watches fail. */
    boolean isBlind;
    /** How long such a watch is silent before it fails. */
    long silentMillis;
    /** Whether its records get an error at once, and still arrive later, as through a paused member. */
    boolean writesLate;
    /** How long its next request for the lock of its number is under way. Its watches fail from then on. */
    long countDelayMillis;

    GroupPod(Pods pods, GroupPods group, PromiseOracle promises, String name, int shardCount, int maxShards,
            ReplicaTimes times) {
        this.pods = pods;
        this.group = group;
        this.promises = promises;
        this.name = name;
        this.shardCount = shardCount;
        this.maxShards = maxShards;
        this.times = times;
        this.standing = new PodStanding(() -> pods.outside().facts().nowNanos());
        standing.probe().add(() -> current == null ? "it has no replica" : current.claim().problem());
        this.session = open();
    }

    String name() {
        return name;
    }

    int shardCount() {
        return shardCount;
    }

    /** The greatest number of shards that it may hold. */
    int capacity() {
        return maxShards == 0 ? shardCount : Math.min(maxShards, shardCount);
    }

    /** Null while it has no session, and when it has left. */
    @Nullable
    GroupClient current() {
        return current;
    }

    List<Block> blocks() {
        return current == null ? List.of() : current.blocks();
    }

    // ---- from Kubernetes ----------------------------------------------------------------------------------

    /** Leaves the group. Its session stays for some time, so that anything that it has left behind shows. */
    void stop() {
        isLeaving = true;
        if (current == null) {
            kill();
        } else {
            current.claim().leave();
        }
    }

    void kill() {
        isLeaving = true;
        sessionEnded();
    }

    /** Asks the readiness probe for work, and returns whether it passes. */
    boolean probe() {
        return standing.probe().ask(Timing.PROOF_NANOS).isEmpty();
    }

    /** Its client stops or continues to start blocks. */
    void hang(boolean isHanging) {
        hangs = isHanging;
        if (current != null) {
            current.after(0, current.claim()::asked);
        }
    }

    // ---- the session --------------------------------------------------------------------------------------

    private Application open() {
        var opened = new Application(pods, pods.newPod(name + "/session"), promises, this);
        pods.applications().add(opened);
        reliedMillis = pods.nowMillis();
        opened.pod().after(POLL_NANOS, this::checkGuarantee);
        opened.pod().after(PING_NANOS, this::ping);
        return opened;
    }

    private void ping() {
        session.pod().after(PING_NANOS, this::ping);
        if (current != null) {
            current.claim().pinged();
        }
    }

    private void checkGuarantee() {
        long leftNanos = session.reliesForNanos();
        session.pod().after(Math.max(leftNanos, POLL_NANOS), this::checkGuarantee);
        if (leftNanos > 0) {
            reliedMillis = pods.nowMillis() + leftNanos / 1_000_000;
        } else if (pods.nowMillis() - reliedMillis > session.ttlNanos() / 1_000_000 + 2_000) {
            sessionEnded();
        } else if (current != null && current.hasJoinedBefore(reliedMillis)) {
            // A client holds a grant back until it has a guarantee, and cannot lose it before.
            current.abandon();
            join();
        }
    }

    @Override
    public String identity(Pod process) {
        return name;
    }

    @Override
    public Sidecar sidecar() {
        return pods.anySidecar();
    }

    @Override
    public void attached() {
        List.copyOf(replicas).forEach(replica -> replica.claim().reattached());
        if (current == null) {
            join();
        }
    }

    @Override
    public void noticed(Frame.Loss loss) {
        List.copyOf(replicas).forEach(replica -> replica.noticed(loss));
    }

    @Override
    public void sessionEnded() {
        pods.kill(session.pod());
        pods.applications().remove(session);
        replicas.forEach(replica -> replica.claim().stop());
        replicas.clear();
        current = null;
        if (!isLeaving) {
            session = open();
        }
    }

    // ---- replicas -----------------------------------------------------------------------------------------

    private void join() {
        if (isLeaving) {
            return;
        }
        if (!previous.isEmpty()) {
            pods.count(RETURNS);
        }
        var settings = new GroupSettings(shardCount, maxShards, Bytes.EMPTY, (BitSet) previous.clone());
        current = new GroupClient(pods, group, this, session, settings, "hold-" + ++joins);
        replicas.add(current);
        current.claim().begin();
    }

    /** A new block also ends the memory of the shards that were lost. */
    void started(Block block) {
        previous.clear();
        block.replica.blocks().forEach(running -> previous.set(running.shard));
    }

    /** A block has ended with a valid hold. */
    void finished(Block block) {
        previous.clear(block.shard);
    }

    void left(GroupClient replica) {
        replicas.remove(replica);
        if (replica != current) {
            return;
        }
        current = null;
        if (!isLeaving) {
            replica.after(0, session::end); // the cluster has refused it
        } else if (!pods.outside().isHealed()) {
            replica.after(pods.random().below(5_000), this::kill);
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
