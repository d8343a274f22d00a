package dev.synod.storage;

import dev.synod.bytes.Bytes;
import dev.synod.paxos.Ballot;
import dev.synod.paxos.Entry;
import dev.synod.paxos.Payload;
import java.util.ArrayList;
import java.util.List;

/**
 * The initial content of a new volume that does not start empty: a state, and the entries after it.
 *
 * @param format of the snapshot with the state
 * @param index the last entry whose effect {@code state} holds; 0 when there is none
 * @param state the bytes of the state machine, in pieces that are read once; none when {@code index} is 0
 * @param stateBytes the length of all pieces
 * @param entries the entries from {@code index + 1} on, without a gap, all at {@link #BALLOT}
 */
public record InitialContent(
        SnapshotFormat format, long index, Iterable<Bytes> state, long stateBytes, List<Entry> entries) {
    /**
     * The ballot of the entries and of their log. Every initial voter has promised it, so the first campaign
     * uses a higher round.
     */
    static final Ballot BALLOT = new Ballot(0, 1, 1);

    /** Bytes of entries in one batch; a single entry may be larger. */
    private static final int BATCH_BYTES = 1 << 20;

    public InitialContent {
        entries = List.copyOf(entries);
        if ((index == 0) != (stateBytes == 0)) {
            throw new IllegalArgumentException(
                    "a state at %s with %s bytes; only a state at 0 has none".formatted(index, stateBytes));
        }
    }

    /** A state without entries after it. */
    public static InitialContent ofState(
            SnapshotFormat format, long index, Iterable<Bytes> state, long stateBytes) {
        return new InitialContent(format, index, state, stateBytes, List.of());
    }

    /**
     * Converts entries of an old log for a new one: it keeps the commands, and the level and size at which
     * they are applied. Entries about ballots, epochs and members of the old cluster have no meaning in the
     * new one, and are replaced by entries without effect.
     */
    static Entry rewritten(Entry old) {
        return new Entry(old.index(), BALLOT, switch (old.payload()) {
            case Payload.Command command -> command;
            case Payload.LeaderStart start -> start;
            case Payload.Agreement agreement -> agreement;
            case Payload.StopSign stop -> new Payload.LeaderStart();
            case Payload.AddObserver add -> new Payload.LeaderStart();
            case Payload.RemoveObserver remove -> new Payload.LeaderStart();
        });
    }

    /** Index of the last entry. */
    long last() {
        return index + entries.size();
    }

    /** The entries, divided into batches. */
    List<List<Entry>> batches() {
        List<List<Entry>> batches = new ArrayList<>();
        List<Entry> batch = new ArrayList<>();
        long bytes = 0;
        for (Entry entry : entries) {
            if (!batch.isEmpty() && bytes + entry.weightBytes() > BATCH_BYTES) {
                batches.add(batch);
                batch = new ArrayList<>();
                bytes = 0;
            }
            batch.add(entry);
            bytes += entry.weightBytes();
        }
        if (!batch.isEmpty()) {
            batches.add(batch);
        }
        return batches;
    }

    /** An entry after the last, with a command. */
    static Entry command(long index, Bytes body) {
        return new Entry(index, BALLOT, new Payload.Command(body));
    }
}
