package dev.synod.paxos;

import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The content of a volume when a member starts; the input of {@link Replica}.
 *
 * @param cluster identity of the cluster
 * @param member identity of this volume
 * @param incarnation start counter, already raised and durable for this run
 * @param nonce drawn at random for this run
 * @param activated whether the member may vote
 * @param promised highest ballot promised
 * @param accepted ballot of the whole log
 * @param seal where the epoch before this one ended
 * @param configuration the configuration after entry {@code configurationIndex}
 * @param configurationIndex the newest of: start of the epoch, snapshot, 0; never above {@code decided}
 * @param snapshot newest complete snapshot, or null
 * @param base the log holds entries above this index
 * @param log entries {@code base+1..}, contiguous
 * @param decided known decided; at least the snapshot's index and the seal's, at most the last entry
 * @param staged a snapshot whose transfer was cut off, or null
 * @param fault why the member must be silent, or null when the volume is intact
 */
public record Recovered(
        UUID cluster,
        UUID member,
        long incarnation,
        long nonce,
        boolean activated,
        Ballot promised,
        Ballot accepted,
        Seal seal,
        Configuration configuration,
        long configurationIndex,
        @Nullable Snapshot snapshot,
        long base,
        List<Entry> log,
        long decided,
        @Nullable Staged staged,
        @Nullable String fault) {

    /**
     * A snapshot received in part.
     *
     * @param ref the snapshot
     * @param receivedBytes how many of its bytes are on the volume, from offset 0
     */
    public record Staged(SnapshotRef ref, long receivedBytes) {}

    /**
     * A copy that keeps at most {@code entriesMax} entries and {@code bytesMax} bytes behind the snapshot. A
     * volume may hold more than its member wants to keep in memory.
     */
    public Recovered keeping(int entriesMax, long bytesMax) {
        if (snapshot == null || fault != null) {
            return this;
        }
        long newBase = new Log(base, log, Options.DEFAULT)
                .baseKeeping(Math.min(snapshot.index(), last()), entriesMax, bytesMax);
        return newBase == base ? this : after(newBase);
    }

    /** A copy without entries, for callers that only need the identity of the volume. */
    public Recovered withoutLog() {
        return after(last());
    }

    private Recovered after(long newBase) {
        List<Entry> rest = List.copyOf(log.subList((int) (newBase - base), log.size()));
        return new Recovered(cluster, member, incarnation, nonce, activated, promised, accepted, seal,
                configuration, configurationIndex, snapshot, newBase, rest, Math.max(decided, newBase),
                staged,
                fault);
    }

    /** Index of the last entry of the log, or {@code base} when it holds none. */
    public long last() {
        return base + log.size();
    }
}
