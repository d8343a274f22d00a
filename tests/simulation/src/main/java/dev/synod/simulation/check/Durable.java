package dev.synod.simulation.check;

import dev.synod.paxos.Ballot;
import dev.synod.paxos.WalRecord;
import java.util.List;

/**
 * The durable state that results from the records of a member, as the three values on which peers may rely.
 * This is a second implementation of the meaning of records, independent of the production code.
 */
public final class Durable {
    private Ballot promised;
    private Ballot accepted;
    private long last;

    /** Creates the state of a volume that was read at a start, or of an empty one. */
    public Durable(Ballot promised, Ballot accepted, long last) {
        this.promised = promised;
        this.accepted = accepted;
        this.last = last;
    }

    /** Another batch has become durable. */
    public void apply(List<WalRecord> batch) {
        for (int i = 0; i < batch.size(); i++) {
            apply(batch.get(i));
        }
    }

    private void apply(WalRecord record) {
        switch (record) {
            case WalRecord.Promised p -> promised = Ballot.max(promised, p.ballot());
            case WalRecord.Appended a -> last = a.entry().index();
            case WalRecord.Adopted a -> {
                accepted = a.ballot();
                promised = Ballot.max(promised, a.ballot());
                last = a.from();
            }
            case WalRecord.SnapshotInstalled s -> last = s.snapshot().index();
            case WalRecord.EpochEntered e -> {
                accepted = Ballot.bottomOf(e.next().epoch());
                promised = Ballot.max(promised, accepted);
                last = e.last();
            }
            case WalRecord.Decided d -> {}
            case WalRecord.SnapshotTaken s -> {}
            case WalRecord.Activated a -> {}
        }
    }

    /** The highest promise. */
    public Ballot promised() {
        return promised;
    }

    /** The ballot of the log. */
    public Ballot accepted() {
        return accepted;
    }

    /** The last index of the log. */
    public long last() {
        return last;
    }
}
