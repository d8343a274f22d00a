package dev.synod.state.tree;

import dev.synod.state.Refusal;
import dev.synod.state.Reply;
import dev.synod.state.Session;
import dev.synod.state.SnapshotParts;
import dev.synod.state.Store;
import dev.synod.state.StoreCommand;
import dev.synod.state.StoreElement;
import dev.synod.state.StoreHost;
import dev.synod.state.StoreType;

/** The tree of nodes as a store of the state: it carries out the {@link TreeCommand}s. */
public final class TreeStore implements Store {
    /** Describes this store for the registration. */
    public static final StoreType TYPE = new StoreType(TreeStore::new, TreeCommandTypes.ALL, TreeForms.NODE,
            TreeForms.CLOCK, TreeForms::readElement);

    private final StoreHost host;
    private final Tree tree;

    private TreeStore(StoreHost host) {
        this.host = host;
        tree = new Tree(host);
    }

    Tree tree() {
        return tree;
    }

    @Override
    public Reply apply(StoreCommand command) {
        return switch ((TreeCommand) command) {
            case TreeCommand.ChangeTree c -> change(c);
            case TreeCommand.SetTreeClock c -> setClock(c);
            case TreeCommand.PruneTree c -> prune(c);
            case TreeCommand.PlantTree c -> plant(c.nodes());
            case TreeCommand.ImportTree c -> importNodes(c.nodes());
        };
    }

    private Reply change(TreeCommand.ChangeTree command) {
        long id = command.session();
        Session session = host.session(id);
        if (!exists()) {
            return tooEarly();
        }
        if (session == null || session.attachGeneration() != command.attachGeneration()
                || !tree.takesTurn(id, command.attachGeneration(), command.number())) {
            return new Reply.Done(false);
        }
        for (int i = 0; i < command.transactions().size(); i++) {
            TreeOutcome outcome = tree.change(id, command.client(), command.transactions().get(i));
            host.report(new TreeAnswered(id, command.attachGeneration(), command.number(), i,
                    host.revision(), outcome));
        }
        return new Reply.Done(true);
    }

    private Reply setClock(TreeCommand.SetTreeClock command) {
        if (!exists()) {
            return tooEarly();
        }
        tree.setClock(command.millis());
        return new Reply.Done(true);
    }

    private Reply prune(TreeCommand.PruneTree command) {
        return exists() ? new Reply.Done(tree.prune(command.path(), command.revision())) : tooEarly();
    }

    private Reply importNodes(TreeImport nodes) {
        if (host.level() < TreeLevel.IMPORTS) {
            return new Reply.Refused(Refusal.MALFORMED, "imports have numbers from level " + TreeLevel.IMPORTS
                    + " on, and the cluster is at level " + host.level() + ": upgrade all members");
        }
        return tree.isCurrent(nodes) ? plant(nodes) : new Reply.Done(false);
    }

    private Reply plant(TreeImport nodes) {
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
        return host.level() >= TreeLevel.NODES;
    }

    /** An earlier release does not know the command, and its state has to stay equal to this one. */
    private Reply tooEarly() {
        return new Reply.Refused(Refusal.MALFORMED,
                "there is no tree of nodes before level " + TreeLevel.NODES
                        + ", and the cluster is at level " + host.level() + ": upgrade all members");
    }

    @Override
    public void agreed() {
        if (exists()) {
            tree.plant();
        }
    }

    @Override
    public long overheadBytes() {
        return tree.overheadBytes();
    }

    @Override
    public void end(long session) {
        tree.end(session);
    }

    @Override
    public void capture(SnapshotParts parts) {
        tree.capture(parts);
    }

    @Override
    public void restore(StoreElement element) {
        tree.restore((TreeElement) element);
    }

    @Override
    public void checkRestored() {
        tree.checkRestored(session -> host.session(session) != null);
    }
}
