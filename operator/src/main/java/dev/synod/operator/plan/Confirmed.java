package dev.synod.operator.plan;

import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * What a quorum of the voters confirmed after the pass began.
 *
 * @param epoch the epoch of the configuration
 * @param established whether a leader of that epoch has decided something, so that removed members may stop
 * @param members the members of the configuration
 * @param leader null if none is known
 * @param decided index of the last decided entry
 * @param state size of the replicated state
 * @param levels the levels of the data formats
 */
public record Confirmed(
        int epoch, boolean established, List<Configured> members, @Nullable UUID leader, long decided,
        StateSize state, Levels levels) {
    public Confirmed {
        members = List.copyOf(members);
    }

    /**
     * A member in the configuration.
     *
     * @param id the ID from its volume
     * @param voter whether it votes
     * @param slot the place to which its address belongs; null if that is not a place of this cluster
     */
    public record Configured(UUID id, boolean voter, @Nullable Slot slot) {}

    /**
     * The size of the replicated state.
     *
     * @param sizeBytes its maximum, as decided in the log
     * @param usedBytes how much of it is used, by data or by memory, whichever is nearer to its limit
     */
    public record StateSize(long sizeBytes, long usedBytes) {}

    /**
     * Levels of the data formats that members share.
     *
     * @param inUse as decided in the log
     * @param supported the highest level that every member supports
     */
    public record Levels(int inUse, int supported) {
        /** The lowest level. Old volumes and backups may have it. */
        public static final Levels FIRST = new Levels(1, 1);
    }
}
