package dev.synod.state;

import dev.synod.paxos.ByteWriter;
import dev.synod.state.tree.Tree;
import dev.synod.state.tree.TreeEvent;
import dev.synod.state.tree.TreeHost;
import dev.synod.state.tree.TreeImport;
import dev.synod.state.tree.TreeOutcome;

/**
 * Carries out the commands about the tree of nodes, and lets it use the revision and the accounting of the
 * state.
 */
final class TreeCommands implements TreeHost {
    private final Ledger ledger;
    private final Sessions sessions;
    private final Tree tree = new Tree(this);

    TreeCommands(Ledger ledger, Sessions sessions) {
        this.ledger = ledger;
        this.sessions = sessions;
    }

    Tree tree() {
        return tree;
    }

    /** Called when members agreed on a level. Before this one, the state of all releases is the same. */
    void agreed() {
        if (ledger.level() >= Level.TREE) {
            tree.plant();
        }
    }

    Reply change(Command.ChangeTree command) {
        long id = command.session();
        Session session = sessions.find(id);
        if (!exists()) {
            return tooEarly();
        }
        if (session == null || session.attachGeneration() != command.attachGeneration()
                || !tree.takesTurn(id, command.attachGeneration(), command.number())) {
            return new Reply.Done(false);
        }
        for (int i = 0; i < command.transactions().size(); i++) {
            TreeOutcome outcome = tree.change(id, command.client(), command.transactions().get(i));
            ledger.report(new StateEvent.TreeAnswered(id, command.attachGeneration(), command.number(), i,
                    ledger.revision(), outcome));
        }
        return new Reply.Done(true);
    }

    Reply setClock(Command.SetTreeClock command) {
        if (!exists()) {
            return tooEarly();
        }
        tree.setClock(command.millis());
        return new Reply.Done(true);
    }

    Reply prune(Command.PruneTree command) {
        return exists() ? new Reply.Done(tree.prune(command.path(), command.revision())) : tooEarly();
    }

    Reply importNodes(TreeImport nodes) {
        if (ledger.level() < Level.IMPORTS) {
            return new Reply.Refused(Refusal.MALFORMED, "imports have numbers from level " + Level.IMPORTS
                    + " on, and the cluster is at level " + ledger.level() + ": upgrade all members");
        }
        return tree.isCurrent(nodes) ? plant(nodes) : new Reply.Done(false);
    }

    Reply plant(TreeImport nodes) {
        if (!exists()) {
            return tooEarly();
        }
        String problem = tree.plant(nodes);
        return problem == null
                ? new Reply.Done(true)
                : new Reply.Refused(
                        problem.equals(Tree.FULL) ? Refusal.STATE_QUOTA : Refusal.ARGUMENT_INVALID, problem);
    }

    private boolean exists() {
        return ledger.level() >= Level.TREE;
    }

    /** An earlier release does not know the command, and its state has to stay equal to this one. */
    private Reply tooEarly() {
        return new Reply.Refused(Refusal.MALFORMED, "there is no tree of nodes before level " + Level.TREE
                + ", and the cluster is at level " + ledger.level() + ": upgrade all members");
    }

    // What the tree needs.

    @Override
    public long nextRevision() {
        return ledger.nextRevision();
    }

    @Override
    public long advance() {
        return ledger.advance();
    }

    @Override
    public long add(ByteWriter form, long memoryBytes) {
        return ledger.tally().add(form, memoryBytes);
    }

    @Override
    public void remove(long hash, int formBytes, long memoryBytes) {
        ledger.tally().remove(hash, formBytes, memoryBytes);
    }

    @Override
    public boolean isFull(long overheadBytes) {
        return ledger.tally().bytes() + overheadBytes > ledger.stateBytesMax();
    }

    @Override
    public void report(TreeEvent event) {
        ledger.report(new StateEvent.TreeChanged(event));
    }
}
