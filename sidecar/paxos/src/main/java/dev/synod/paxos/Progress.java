package dev.synod.paxos;

import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The progress of one peer, as known to the leader. I15: match <= next - 1 <= last. */
final class Progress {
    /** The state of a voter. */
    enum State {
        /** It has not promised this leader's ballot. */
        UNPREPARED,
        /** A Sync is on its way. */
        SYNCING,
        /** Its log is a prefix of the leader's; Accepts stream. */
        STREAMING
    }

    /** A Sync whose entries after {@code sent} are still to be sent. */
    record Unsent(long from, @Nullable SnapshotRef snapshot, long sent, long through) {}

    final UUID uuid;
    State state = State.UNPREPARED;
    /** The peer's log is durable up to this index at this ballot. */
    long match;
    /** The end of the peer's log at this ballot when it last answered a heartbeat, durable or not. */
    long received;
    /** Next index to send. */
    long next = 1;
    /** Counts Syncs to this peer at this ballot. */
    long stream;
    long syncedNanos;
    /** When the peer last acknowledged anything of this ballot. */
    long heardNanos;
    /** When match last advanced, a chunk was asked for, or an entry was sent while nothing was in flight. */
    long movedNanos;
    /** Retries since match last advanced; each doubles the wait. */
    int retries;
    /** The peer's last promise, which describes its log before the first Sync of this ballot. */
    Message.@Nullable Promise promise;
    /** The snapshot that its last Sync named, for as long as the own store has it. */
    @Nullable SnapshotRef snapshot;
    /** The stream in which it last requested the end of a snapshot; 0 for none. */
    long fetchedStream;
    /** It could not store a snapshot, so it gets entries as long as the log has them. */
    boolean fetchFailed;
    /** The rest of its Sync, which waits until the peer acknowledges {@link #pausedRound}. */
    @Nullable Unsent paused;
    long pausedRound;
    /** Highest read confirmation that the peer acknowledged. */
    long readSequence;
    /** An observer has asked for entries from {@link #next} on and waits for them. */
    boolean fetching;

    Progress(UUID uuid) {
        this.uuid = uuid;
    }

    void forgetFetches() {
        fetchedStream = 0;
        fetchFailed = false;
    }

    Progress copy() {
        Progress copy = new Progress(uuid);
        copy.state = state;
        copy.match = match;
        copy.received = received;
        copy.next = next;
        copy.stream = stream;
        copy.syncedNanos = syncedNanos;
        copy.heardNanos = heardNanos;
        copy.movedNanos = movedNanos;
        copy.retries = retries;
        copy.promise = promise;
        copy.snapshot = snapshot;
        copy.fetchedStream = fetchedStream;
        copy.fetchFailed = fetchFailed;
        copy.paused = paused;
        copy.pausedRound = pausedRound;
        copy.readSequence = readSequence;
        copy.fetching = fetching;
        return copy;
    }

    long fingerprint(long hash) {
        long h = Fingerprint.add(Fingerprint.add(Fingerprint.add(hash, uuid), state.ordinal()), match);
        h = Fingerprint.add(Fingerprint.add(Fingerprint.add(h, next), stream), readSequence);
        h = Fingerprint.add(Fingerprint.add(h, fetching ? 1 : 0), snapshot);
        h = Fingerprint.add(Fingerprint.add(h, fetchedStream), fetchFailed ? 1 : 0);
        Unsent rest = paused;
        if (rest != null) {
            h = Fingerprint.add(Fingerprint.add(h, rest.from()), rest.snapshot());
            h = Fingerprint.add(Fingerprint.add(Fingerprint.add(h, rest.sent()), rest.through()),
                    pausedRound);
        }
        Message.Promise last = promise;
        if (last == null) {
            return h;
        }
        // Only the fields that determine the start of a later Sync are used again.
        return Fingerprint.add(
                Fingerprint.add(Fingerprint.add(h, last.accepted()), last.last()), last.decided());
    }
}
