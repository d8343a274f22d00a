package dev.synod.simulation.coordination;

import dev.synod.simulation.check.TreeChanges;
import dev.synod.state.Command;
import dev.synod.state.StateEvent;
import dev.synod.state.tree.TreeAnswered;
import dev.synod.state.tree.TreeCommand;
import dev.synod.state.tree.TreeEvent;
import dev.synod.state.tree.TreeOperation;
import dev.synod.state.tree.TreeOutcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** What the decided log did to the tree. */
final class TreeLog {
    /** A transaction that was carried out, with the revision after it. */
    record Effect(List<TreeOperation> operations, TreeOutcome outcome, long revision) {}

    private record Attachment(long session, long generation) {}

    private final TreeChanges changes = new TreeChanges();
    private final Map<Attachment, List<Effect>> effects = new HashMap<>();

    void note(Command command, List<StateEvent> events) {
        for (StateEvent event : events) {
            if (event instanceof TreeEvent change) {
                changes.add(change);
            } else if (event instanceof TreeAnswered answered
                    && command instanceof Command.OfStore(TreeCommand.ChangeTree change)) {
                effects.computeIfAbsent(new Attachment(answered.session(), answered.attachGeneration()),
                        any -> new ArrayList<>())
                        .add(new Effect(change.transactions().get(answered.transaction()), answered.outcome(),
                                answered.revision()));
            }
        }
    }

    TreeChanges changes() {
        return changes;
    }

    /** The transactions of a session and its attach generation, in order. */
    List<Effect> effects(long session, long generation) {
        return effects.getOrDefault(new Attachment(session, generation), List.of());
    }
}
