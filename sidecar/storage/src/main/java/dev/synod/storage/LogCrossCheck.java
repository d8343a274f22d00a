package dev.synod.storage;

import dev.synod.bytes.Bytes;
import dev.synod.paxos.DurableState;
import dev.synod.paxos.Snapshot;
import java.util.function.Consumer;

/** Checks that the log agrees with the other files of the volume. */
final class LogCrossCheck {
    private LogCrossCheck() {}

    /**
     * Compares them, and changes nothing; {@link PromiseFile} explains the first check.
     *
     * @param state receives the state in the snapshot, piece by piece, while that is verified
     * @throws DamagedException at the first that disagrees
     */
    static void check(RecoveredLog log, PromiseFile promise, Identity identity, SnapshotStore store,
            Consumer<Bytes> state) throws DamagedException {
        DurableState fold = log.fold();
        promise.checkAgainst(fold.promised(), log.headSequence());
        if (identity.incarnation() < log.incarnation()) {
            throw new DamagedException("""
                    the identity file is at incarnation %s, the log at %s: the identity file is older than \
                    the log"""
                    .formatted(identity.incarnation(), log.incarnation()));
        }
        if (identity.activated() && !fold.activated()) {
            throw new DamagedException("the member was activated, but the log has lost the activation");
        }
        Snapshot snapshot = fold.snapshot();
        if (snapshot != null) {
            store.read(snapshot, state);
        }
        if ((snapshot == null ? 0 : snapshot.index()) < fold.base()) {
            throw new DamagedException(
                    "the log begins after " + fold.base() + ", but no snapshot has the earlier entries");
        }
    }
}
