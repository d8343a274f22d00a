package dev.synod.simulation.reference;

import dev.synod.paxos.Payload;
import dev.synod.simulation.check.Violation;
import dev.synod.state.Applied;
import dev.synod.state.Command;
import dev.synod.state.KeyRange;
import dev.synod.state.Operation;
import dev.synod.state.Refusal;
import dev.synod.state.Reply;
import dev.synod.state.StateEvent;
import dev.synod.state.StateMachine;
import dev.synod.state.tree.ErrorCode;
import dev.synod.state.tree.Tree;
import dev.synod.state.tree.TreeAnswered;
import dev.synod.state.tree.TreeCommand;
import dev.synod.state.tree.TreeNode;
import dev.synod.state.tree.TreeOutcome;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Compares a {@link StateMachine} with {@link PlainState} after each command: the reply, the revision, the
 * events of values, and the locks or values that the command concerned. At intervals, and whenever a session
 * ends, it compares everything.
 */
public final class Comparison {
    private static final int EVERYTHING_EVERY = 256;
    private static final Operation.Range ALL = new Operation.Range(KeyRange.ALL, 0, false);

    private final StateMachine product;
    private final PlainState plain;
    private @Nullable Command last;

    /**
     * @param product the state of {@code cluster} before its first entry
     */
    public Comparison(UUID cluster, StateMachine product) {
        this.product = product;
        this.plain = new PlainState(cluster);
    }

    /**
     * The production code has applied a command.
     *
     * @throws Violation if the reference has another result
     */
    public void applied(Command command, Applied applied) {
        last = command;
        boolean hadNoSpace = applied.reply() instanceof Reply.Refused refused
                && refused.reason() == Refusal.STATE_QUOTA;
        if (hadNoSpace && !plain.grows(command)) {
            throw new Violation("quota", command + " at " + applied.index()
                    + " adds nothing to the state, and was refused because the state is full");
        }
        if (command instanceof Command.OfStore(TreeCommand.ChangeTree _)) {
            plain.treeWasFull(fullAt(applied.events()));
        }
        Reply expected = plain.apply(applied.index(), command,
                hadNoSpace ? (Reply.Refused) withoutText(applied.reply()) : null);
        same("the reply", withoutText(applied.reply()), expected);
        same("the revision", applied.revision(), plain.revision());
        List<StateEvent> changes =
                applied.events().stream().filter(event -> event instanceof StateEvent.OfValue).toList();
        if (!changes.isEmpty()) {
            long revision = ((StateEvent.OfValue) changes.getFirst()).revision();
            same("the events of values", changes, plain.changesAt(revision));
        }
        same("the events of the tree",
                applied.events().stream().filter(event -> event instanceof StateEvent.OfStore).toList(),
                plain.takeTreeEvents());
        boolean everything = applied.index() % EVERYTHING_EVERY == 0;
        switch (command) {
            case Command.AcquireLock c -> lock(c.name());
            case Command.CancelLock c -> lock(c.name());
            case Command.WithdrawLock c -> lock(c.name());
            case Command.ReleaseLock c -> lock(c.name());
            case Command.BreakLock c -> lock(c.name());
            case Command.Campaign c -> election(c.name());
            case Command.Proclaim c -> election(c.name());
            case Command.Resign c -> election(c.name());
            case Command.TransferLeadership c -> election(c.name());
            case Command.CloseSession c -> everything = true;
            case Command.ExpireSession c -> everything = true;
            case Command.NewEra c -> everything = true;
            // The reply and the events show their effects; the next complete comparison checks the rest.
            case Command.OpenSession c -> {}
            case Command.AttachSession c -> {}
            case Command.LeaderEstablished c -> {}
            case Command.Commit c -> {}
            case Command.Compact c -> {}
            case Command.OfStore c -> {}
        }
        if (everything) {
            everything();
        }
    }

    /** The transactions that found the state full, each with the operation that failed. */
    private static Map<Integer, Integer> fullAt(List<StateEvent> events) {
        Map<Integer, Integer> full = new TreeMap<>();
        for (StateEvent event : events) {
            if (event instanceof TreeAnswered answered
                    && answered.outcome() instanceof TreeOutcome.Failed failed
                    && failed.error() == ErrorCode.SYSTEM_ERROR) {
                full.put(answered.transaction(), failed.operation());
            }
        }
        return full;
    }

    /** The production code has applied an entry without a command, or an agreement of the members. */
    public void passed(Payload payload) {
        if (payload instanceof Payload.Agreement agreement) {
            plain.agree(agreement.level(), agreement.stateBytes());
            same("the level", product.level(), plain.level());
            same("the size of the state", product.bytesMax(), plain.bytesMax());
        }
    }

    private static Reply withoutText(Reply reply) {
        return reply instanceof Reply.Refused refused
                ? new Reply.Refused(refused.reason(), "", refused.current())
                : reply;
    }

    private void lock(String name) {
        same("lock ", name, product.lock(name), plain.lock(name));
    }

    private void election(String name) {
        same("election ", name, product.election(name), plain.election(name));
    }

    /** Compares the complete state. */
    public void everything() {
        same("the sessions", product.sessions(), plain.sessions());
        same("the term", product.term(), plain.term());
        same("the compacted revision", product.compactedRevision(), plain.compacted());
        same("the locks in use", product.locks(KeyRange.ALL, Integer.MAX_VALUE), plain.locks());
        plain.locks().forEach(this::lock);
        same("the elections", product.elections(KeyRange.ALL, Integer.MAX_VALUE), plain.elections());
        plain.elections().forEach(this::election);
        same("the values", product.range(ALL, 0),
                new Reply.Ranged(plain.revision(), plain.range(ALL, plain.revision())));
        tree();
    }

    /** Compares a read at a revision that is not compacted. */
    void earlier(Operation.Range range, long revision) {
        same("an earlier range", product.range(range, revision),
                new Reply.Ranged(revision, plain.range(range, revision)));
    }

    /** Compares all nodes of the tree. */
    private void tree() {
        List<String> paths = plain.tree().paths();
        TreeNode root = Tree.of(product).find("/");
        same("the number of nodes", root == null ? 0 : 1 + root.descendants(), paths.size());
        for (String path : paths) {
            TreeNode node = Tree.of(product).find(path);
            same("node ", path, node == null
                    ? "missing"
                    : PlainTree.text(node.data(), node.acl(), node.stat(), node.children(),
                            node.descendants()),
                    plain.tree().text(path));
        }
        product.sessions().forEach(session -> same("the ephemeral nodes",
                Tree.of(product).ephemerals(session.id()), plain.tree().ephemerals(session.id())));
    }

    private void same(String what, Object product, Object plain) {
        same(what, "", product, plain);
    }

    /** The text is created only if it is needed, because this is called several times for each entry. */
    private void same(String what, String name, Object product, Object plain) {
        if (!product.equals(plain)) {
            throw new Violation("reference",
                    "after " + last + " at " + this.product.appliedIndex() + ", " + what + name
                            + " is " + product + ", but by the rules it is " + plain);
        }
    }
}
