package dev.synod.cli.volume;

import dev.synod.cli.CommandException;
import dev.synod.cli.ExitStatus;
import dev.synod.paxos.Bytes;
import dev.synod.paxos.MalformedException;
import dev.synod.state.Command;
import dev.synod.state.CommandCodec;
import dev.synod.state.KeyRange;
import dev.synod.state.Restore;
import dev.synod.state.StateMachine;
import dev.synod.state.registry.StoreRegistry;
import dev.synod.storage.LostCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * The commands that turn the state of the old cluster into that of the new one. They are tried in memory
 * before anything is written.
 *
 * @param commands the commands to append to the old log
 * @param revisionBefore the revision of the old state
 * @param revisionAfter the first revision of the new cluster; all its fencing tokens are greater
 * @param sessions the number of open sessions in the old state
 * @param locks the number of locks in use
 * @param elections the number of elections with candidates
 */
record NewEra(
        List<Bytes> commands,
        long revisionBefore,
        long revisionAfter,
        int sessions,
        int locks,
        int elections) {
    private static final int NAMES_MAX = 1_000_000;

    /**
     * Calculates the commands.
     *
     * @param eras how many clusters descend from the same source, including this one; the revision leaps
     *     further than for any smaller number
     */
    static NewEra of(LostCluster lost, UUID cluster, int eras) {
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
            List<Bytes> commands = new ArrayList<>();
            ids.forEach(id -> commands.add(CommandCodec.encode(new Command.NewEra(id))));
            long before = state.revision();
            int sessions = state.sessions().size();
            int locks = state.locks(KeyRange.ALL, NAMES_MAX).size();
            int elections = state.elections(KeyRange.ALL, NAMES_MAX).size();
            commands.forEach(command -> state.apply(state.appliedIndex() + 1, command));
            if (state.revision() < before + eras * Command.NewEra.LEAP
                    || !state.clusterId().equals(cluster)) {
                throw new IllegalStateException(
                        "the new era did not take effect: revision %s became %s of cluster %s"
                                .formatted(before, state.revision(), state.clusterId()));
            }
            return new NewEra(List.copyOf(commands), before, state.revision(), sessions, locks, elections);
        } catch (MalformedException | IllegalArgumentException e) {
            throw new CommandException(ExitStatus.DATA,
                    "the state in the %s cannot be read: %s; use the volume of another member, or a backup"
                            .formatted(lost.source(), e.getMessage()),
                    e);
        }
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
