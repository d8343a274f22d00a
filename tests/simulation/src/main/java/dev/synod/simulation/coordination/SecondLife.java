package dev.synod.simulation.coordination;

import dev.synod.bytes.SeededRandom;
import dev.synod.paxos.Entry;
import dev.synod.paxos.Payload;
import dev.synod.simulation.check.ChosenLog;
import dev.synod.simulation.check.Violation;
import dev.synod.simulation.reference.Comparison;
import dev.synod.state.Applied;
import dev.synod.state.Command;
import dev.synod.state.CommandCodec;
import dev.synod.state.StateEvent;
import dev.synod.state.StateMachine;
import dev.synod.state.registry.StoreRegistry;
import java.util.HashSet;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Simulates a recovery from a lost quorum, or a restored backup: the end of the log is lost, a new era
 * begins, and applications continue. No fencing token and no session id from before may be issued again,
 * including the lost ones.
 */
final class SecondLife {
    private final ChosenLog chosen;
    private final StateMachine state;
    private final Comparison reference;
    private final Set<Long> tokens = new HashSet<>();
    private final Set<Long> sessions = new HashSet<>();

    SecondLife(ChosenLog chosen, UUID cluster) {
        this.chosen = chosen;
        state = Release.emptyState(cluster);
        reference = new Comparison(cluster, state);
    }

    /**
     * @param first the complete log before the recovery
     */
    void check(Replayed first, SeededRandom random) {
        first.grants().forEach(grant -> tokens.add(grant.token()));
        sessions.addAll(first.sessionsOpened());
        long kept = random.below(chosen.last() + 1);
        for (long index = 1; index <= kept; index++) {
            apply(index);
        }
        Command era = new Command.NewEra(new UUID(random.nextLong(), random.nextLong()));
        reference.applied(era, state.apply(state.appliedIndex() + 1, CommandCodec.encode(era)));
        for (long index = kept + 1; index <= chosen.last(); index++) {
            Applied applied = apply(index);
            if (applied != null) {
                applied.events().forEach(event -> checkNew(event, kept));
            }
        }
        reference.everything();
    }

    /** Applies the entry that was at {@code index} before the recovery; null if it had no command. */
    private @Nullable Applied apply(long index) {
        Entry first = chosen.entry(index);
        Applied applied =
                state.apply(new Entry(state.appliedIndex() + 1, first.proposedAt(), first.payload()));
        if (applied != null && first.payload() instanceof Payload.Command bytes
                && CommandCodec.decode(bytes.body(), StoreRegistry.ALL) instanceof Command command) {
            reference.applied(command, applied);
        } else {
            reference.passed(first.payload());
        }
        return applied;
    }

    private void checkNew(StateEvent event, long kept) {
        boolean known = switch (event) {
            case StateEvent.LockGranted granted -> tokens.contains(granted.holder().token());
            case StateEvent.LeaderElected elected -> tokens.contains(elected.leader().token());
            case StateEvent.SessionAttached attached ->
                    attached.attachGeneration() == 1 && sessions.contains(attached.session());
            default -> false;
        };
        if (known) {
            throw new Violation("era",
                    "recovered from the first " + kept + " entries, the cluster issued again "
                            + event);
        }
    }
}
