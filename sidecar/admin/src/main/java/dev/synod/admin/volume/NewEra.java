package dev.synod.admin.volume;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.bytes.MalformedException;
import dev.synod.state.Command;
import dev.synod.state.CommandCodec;
import dev.synod.state.InitialState;
import dev.synod.state.KeyRange;
import dev.synod.state.Restore;
import dev.synod.state.StateMachine;
import dev.synod.state.StateSnapshot;
import dev.synod.state.registry.StoreRegistry;
import dev.synod.storage.InitialContent;
import dev.synod.storage.LostCluster;
import dev.synod.storage.SnapshotFormat;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * The content of the new cluster's volume. It is calculated in memory before anything is written.
 *
 * @param content the state with which the new cluster starts
 * @param revisionBefore the revision of the old state
 * @param revisionAfter the first revision of the new cluster; all its fencing tokens are greater
 * @param sessions the number of open sessions in the old state
 * @param locks the number of locks in use
 * @param elections the number of elections with candidates
 * @param jobsInDoubt the jobs with a planned time, a trigger or a repetition that the old cluster may have
 *     run, and that the new one does not run
 */
public record NewEra(
        InitialContent content,
        long revisionBefore,
        long revisionAfter,
        int sessions,
        int locks,
        int elections,
        List<String> jobsInDoubt) {
    private static final int NAMES_MAX = 1_000_000;

    public static NewEra of(LostCluster lost, UUID cluster, RevisionOptions options) {
        int eras = options.eras();
        try {
            StateMachine state = replay(lost, cluster);
            if (state.appliedIndex() != lost.last()) {
                throw new MalformedException(
                        "it ends at entry %s, not %s".formatted(state.appliedIndex(), lost.last()));
            }
            List<UUID> ids = new ArrayList<>();
            if (lost.state().isEmpty()) {
                // An empty state has the id of the new cluster from the start, and would ignore an era with
                // the same id. So the revision leaps once more, and each earlier era counts as two leaps.
                ids.add(UUID.randomUUID());
            }
            for (int i = 1; i < eras; i++) {
                ids.add(UUID.randomUUID());
                ids.add(UUID.randomUUID());
            }
            ids.add(cluster);
            long before = state.revision();
            int sessions = state.sessions().size();
            int locks = state.locks(KeyRange.ALL, NAMES_MAX).size();
            int elections = state.elections(KeyRange.ALL, NAMES_MAX).size();
            ids.forEach(
                    id -> state.apply(state.appliedIndex() + 1, CommandCodec.encode(new Command.NewEra(id))));
            if (state.revision() < before + eras * Command.NewEra.LEAP
                    || !state.clusterId().equals(cluster)) {
                throw new IllegalStateException(
                        "the new era did not take effect: revision %s became %s of cluster %s"
                                .formatted(before, state.revision(), state.clusterId()));
            }
            long after = options.revision(before, state.revision());
            JobChanges jobs = JobChanges.of(state, Instant.now().getEpochSecond());
            InitialContent content = content(SnapshotFormat.ofLevel(state.level()),
                    InitialState.snapshotAt(state, after, jobs.puts()));
            return new NewEra(content, before, after, sessions, locks, elections, jobs.inDoubt());
        } catch (MalformedException | IllegalArgumentException e) {
            throw new CommandException(ExitStatus.DATA,
                    "the state in the %s cannot be read: %s; use the volume of another member, or a backup"
                            .formatted(lost.source(), e.getMessage()),
                    e);
        }
    }

    /** The chunks are created while they are written, because the heap has no space for another copy. */
    private static InitialContent content(SnapshotFormat format, StateSnapshot snapshot) {
        return new InitialContent(format, snapshot.index(), snapshot.chunks(), snapshot.lengthBytes());
    }

    private static StateMachine replay(LostCluster lost, UUID cluster) {
        StateMachine state;
        if (lost.state().isEmpty()) {
            state = new StateMachine(cluster, StoreRegistry.ALL);
        } else {
            Restore restore = new Restore(StoreRegistry.ALL);
            lost.state().forEach(piece -> restore.accept(piece.array(), 0, piece.length()));
            state = restore.finish();
        }
        lost.entries().forEach(state::apply);
        return state;
    }
}
