package dev.synod.node.loop;

import dev.synod.paxos.Ballot;
import dev.synod.paxos.Configuration;
import dev.synod.paxos.Role;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The status of a member between two steps.
 *
 * @param phase the phase of the process
 * @param cluster null while the volume is empty or unreadable
 * @param self null in the same cases
 * @param incarnation the incarnation of this run
 * @param activated whether it may vote
 * @param role null without a running member
 * @param leader as far as it knows
 * @param established whether the leader of this epoch has decided an entry, so that the previous epoch is
 *     over
 * @param configuration the newest one that it knows
 * @param level the level of the formats that all members share; 0 without a running member
 * @param levelSupported the highest level that every member supports; without a running member, the highest
 *     that this release supports
 * @param raisesLevelAfterNanos until this member raises the level automatically; {@link Long#MAX_VALUE} if it
 *     does not
 * @param stateBytes size of the state, limited by {@code stateBytesMax}
 * @param stateMemoryBytes memory that the state uses, limited by {@code stateMemoryBytesMax}
 * @param stateMemoryBytesKept memory that is kept free for the shares of teams
 * @param followersInSync other voters that answer this leader and receive its entries
 * @param snapshotFailure why it cannot write a snapshot; otherwise null
 * @param slowness whether its disk or its processor makes it slow
 * @param fault why it is FAULTY; otherwise null
 * @param ready whether it can serve requests
 */
public record NodeStatus(
        Phase phase,
        @Nullable UUID cluster,
        @Nullable UUID self,
        long incarnation,
        boolean activated,
        @Nullable Role role,
        @Nullable UUID leader,
        boolean established,
        Configuration configuration,
        Ballot promised,
        Ballot accepted,
        long base,
        long last,
        long decided,
        long applied,
        long revision,
        long digest,
        int level,
        int levelSupported,
        long raisesLevelAfterNanos,
        long stateBytes,
        long stateBytesMax,
        long stateMemoryBytes,
        long stateMemoryBytesMax,
        long stateMemoryBytesKept,
        int sessionsAttached,
        int watches,
        int followersInSync,
        int requestsWaiting,
        boolean diskFull,
        @Nullable String snapshotFailure,
        Delays.Finding slowness,
        @Nullable String fault,
        boolean ready) {
    /** The phases of the process. */
    public enum Phase {
        /** It reads its volume. */
        STARTING,
        /** Its volume is empty and must be formatted. */
        EMPTY,
        /** A member runs. */
        RUNNING,
        /**
         * The member is silent permanently and must be replaced. The process keeps running, so that this is
         * visible.
         */
        FAULTY,
        /** It ends. */
        STOPPED
    }
}
