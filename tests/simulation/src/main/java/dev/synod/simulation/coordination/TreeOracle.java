package dev.synod.simulation.coordination;

import dev.synod.member.tree.TreeAnswer;
import dev.synod.member.tree.TreeOutput;
import dev.synod.member.tree.TreeRequest;
import dev.synod.member.tree.TreeRequest.Watch;
import dev.synod.simulation.check.TreeStream;
import dev.synod.simulation.check.Violation;
import dev.synod.simulation.coordination.TreeLog.Effect;
import dev.synod.simulation.port.Knob;
import dev.synod.simulation.port.Oracle;
import dev.synod.simulation.port.ProgramView;
import dev.synod.simulation.port.WorldFacts;
import dev.synod.state.StateMachine;
import dev.synod.state.tree.ErrorCode;
import dev.synod.state.tree.Tree;
import dev.synod.state.tree.TreeLevel;
import dev.synod.state.tree.TreeNode;
import dev.synod.state.tree.TreeOperation;
import dev.synod.state.tree.TreeOutcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks what clients of the tree received on each connection. <ol>
 * <li>Requests are answered in their order, and the changes among them take effect in that order, once.
 * <li>Nothing of a connection takes effect that its client did not ask for.
 * <li>Revisions never fall, also when a client continues its session at another member.
 * <li>A read shows the tree at the revision of its answer.
 * <li>Every request is answered in time, or its connection is closed.
 * <li>Notifications are complete and come before the answers that show the change: {@link TreeStream}.
 * </ol>
 *
 * {@link GuaranteeOracle} checks that the owner of the lowest node has its lock alone, and
 * {@link dev.synod.simulation.reference.Comparison} the tree itself.
 */
final class TreeOracle implements Oracle {
    /** An answer to a read, with the connection on which it came. */
    private record Shown(TreeConversation by, TreeRequest request, TreeOutput.Answered answered) {}

    private static final long SLACK_NANOS = 10_000_000_000L;

    /** Takes the place of a transaction that a full disk refused. */
    private static final List<TreeOperation> REFUSED =
            List.of(new TreeOperation.Check("/", TreeOperation.ANY_VERSION));

    private final List<TreeConversation> all = new ArrayList<>();
    private final List<Shown> reads = new ArrayList<>();
    private int checkedReads;
    private @Nullable WorldFacts facts;

    @Override
    public void begin(WorldFacts world) {
        facts = world;
    }

    @Override
    public void afterStep(int machine, ProgramView view) {
        if (!(view instanceof CoordinationView process)) {
            return;
        }
        TreeConnections connections = process.applications().trees();
        all.addAll(connections.takeBegun());
        WorldFacts world = facts;
        if (world == null || connections.isEmpty() || process.running() == null || view.fault() != null) {
            return;
        }
        long since = connections.waitsSinceNanos();
        long waitMax = 3 * world.knobs().get(Knob.SESSION_TTL) + SLACK_NANOS;
        if (since != Long.MAX_VALUE && world.localNanos(machine) - since > waitMax) {
            throw new Violation("tree", "a connection on machine " + machine
                    + " has waited for its next answer since " + since + " ns, and was not closed");
        }
    }

    @Override
    public void onCrash(int machine, ProgramView view, boolean powerLost) {
        if (view instanceof CoordinationView process) {
            all.addAll(process.applications().trees().takeBegun());
        }
    }

    // ---- reads --------------------------------------------------------------------------------------------

    /** Called before the log is applied again. */
    void prepare() {
        for (TreeConversation conversation : all) {
            int next = 0;
            for (TreeOutput output : conversation.output) {
                if (output instanceof TreeOutput.Answered answered) {
                    TreeRequest request = conversation.asked.get(next++);
                    if (request instanceof TreeRequest.Read) {
                        reads.add(new Shown(conversation, request, answered));
                    }
                }
            }
        }
        reads.sort(Comparator.comparingLong(shown -> shown.answered().revision()));
    }

    /**
     * The state is now the one after an entry of the log. The tree changes only together with the revision.
     */
    void check(StateMachine state) {
        while (checkedReads < reads.size() && state.level() >= TreeLevel.NODES
                && reads.get(checkedReads).answered().revision() <= state.revision()) {
            Shown shown = reads.get(checkedReads++);
            require(shown.answered().revision() == state.revision(), shown.by(),
                    shown + " is at a revision between two commands");
            TreeAnswer right = answer(shown.by().session, shown.request(), state);
            require(shown.answered().answer().equals(right), shown.by(),
                    "asked " + shown.request() + " and got " + shown.answered() + ", but should get "
                            + right);
        }
    }

    private static TreeAnswer answer(long session, TreeRequest request, StateMachine state) {
        if (request instanceof TreeRequest.GetEphemerals) {
            return new TreeAnswer.OfPaths(Tree.of(state).ephemerals(session));
        }
        TreeNode node = Tree.of(state).find(((TreeRequest.Read) request).path());
        if (node == null) {
            return new TreeAnswer.Nothing(ErrorCode.NO_NODE);
        }
        return switch (request) {
            case TreeRequest.Exists r -> new TreeAnswer.OfNode(null, node.stat());
            case TreeRequest.GetData r -> new TreeAnswer.OfNode(node.data(), node.stat());
            case TreeRequest.GetChildren r -> new TreeAnswer.OfChildren(node.children(), node.stat());
            default -> throw new IllegalStateException("no application asks for " + request);
        };
    }

    // ---- connections --------------------------------------------------------------------------------------

    /** Checks every connection against the whole log. */
    void check(TreeLog log) {
        all.forEach(conversation -> new Check(conversation, log).run());
    }

    private static void require(boolean holds, TreeConversation who, String what) {
        if (!holds) {
            throw new Violation("tree", who + " " + what);
        }
    }

    /** Follows one connection. */
    private static final class Check {
        private final TreeConversation who;
        private final TreeStream stream;
        private final List<Effect> effects;
        private int asked;
        private int done;

        Check(TreeConversation who, TreeLog log) {
            this.who = who;
            this.stream = new TreeStream(who.toString(), log.changes());
            this.effects = log.effects(who.session, who.generation);
        }

        void run() {
            long revision = who.sinceRevision;
            for (TreeOutput output : who.output) {
                switch (output) {
                    case TreeOutput.Notified n -> {
                        revision = Math.max(revision, n.revision());
                        stream.notified(n.revision(), n.change(), n.path());
                    }
                    case TreeOutput.Answered a -> {
                        require(a.revision() >= revision, who, "got " + a + " after revision " + revision);
                        revision = a.revision();
                        TreeRequest request = who.asked.get(asked++);
                        if (!(request instanceof TreeRequest.CloseSession)) { // its watches have ended
                            stream.answered(revision);
                        }
                        answered(request, a);
                    }
                    case TreeOutput.HungUp h -> {}
                    case TreeOutput.Control c -> {}
                }
            }
            while (done < effects.size()) {
                TreeRequest next = asked < who.asked.size() ? who.asked.get(asked++) : null;
                require(next != null, who,
                        "did not ask for " + effects.get(done));
                if (next instanceof TreeRequest.Change change) {
                    require(isNext(change.operations()) || isNext(REFUSED), who,
                            "asked for " + change + ", but the next that took effect is "
                                    + effects.get(done));
                    done++;
                }
            }
        }

        private boolean isNext(List<TreeOperation> operations) {
            return done < effects.size() && effects.get(done).operations().equals(operations);
        }

        private void answered(TreeRequest request, TreeOutput.Answered a) {
            boolean found = !(a.answer() instanceof TreeAnswer.Nothing);
            switch (request) {
                case TreeRequest.Change r -> changed(r, a);
                case TreeRequest.Exists r when r.watch() -> stream.watches(Watch.DATA, r.path());
                case TreeRequest.GetData r when r.watch() && found -> stream.watches(Watch.DATA, r.path());
                case TreeRequest.GetChildren r when r.watch() && found ->
                        stream.watches(Watch.CHILDREN, r.path());
                case TreeRequest.AddWatch r -> stream.watches(r.kind(), r.path());
                case TreeRequest.SetWatches r -> stream.setAgain(r, a.revision());
                default -> {}
            }
        }

        private void changed(TreeRequest.Change request, TreeOutput.Answered a) {
            TreeOutcome outcome = a.answer() instanceof TreeAnswer.Changed changed ? changed.outcome() : null;
            boolean refused = outcome instanceof TreeOutcome.Failed failed
                    && failed.error() == ErrorCode.SYSTEM_ERROR;
            if (refused && isNext(REFUSED)) {
                done++;
                return;
            }
            require(isNext(request.operations()), who, "got " + a + " for " + request
                    + ", but what took effect is "
                    + (done < effects.size() ? effects.get(done) : "nothing more"));
            Effect effect = effects.get(done++);
            require(effect.outcome().equals(outcome) && effect.revision() == a.revision(), who,
                    "got " + a + " for " + request + ", but the log says " + effect);
        }
    }
}
