package dev.synod.storage;

import dev.synod.paxos.Ballot;
import dev.synod.paxos.Configuration;
import dev.synod.paxos.DurableState;
import dev.synod.paxos.Entry;
import dev.synod.paxos.Seal;
import dev.synod.paxos.Snapshot;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The first record of a segment: the state after all earlier segments, without the entries themselves. It
 * makes it possible to delete those segments (etcd#10219). The components are those of {@link DurableState}.
 *
 * @param last where the log ends; entries {@code base+1..last} are in earlier segments
 */
record SegmentState(
        boolean activated,
        Ballot promised,
        Ballot accepted,
        Seal seal,
        Configuration configuration,
        long configurationIndex,
        @Nullable Snapshot snapshot,
        long base,
        long last,
        long decided) {

    static SegmentState of(DurableState fold) {
        return new SegmentState(
                fold.activated(),
                fold.promised(),
                fold.accepted(),
                fold.seal(),
                fold.configuration(),
                fold.configurationIndex(),
                fold.snapshot(),
                fold.base(),
                fold.last(),
                fold.decided());
    }

    /**
     * The durable state from which later records continue; {@code log} and {@code floor} as
     * {@link DurableState} has them.
     */
    DurableState resume(List<Entry> log, long floor) {
        return new DurableState(
                activated,
                promised,
                accepted,
                seal,
                configuration,
                configurationIndex,
                snapshot,
                base,
                last,
                decided,
                log,
                floor);
    }
}
