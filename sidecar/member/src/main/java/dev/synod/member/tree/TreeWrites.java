package dev.synod.member.tree;

import dev.synod.bytes.Bytes;
import dev.synod.member.Failure;
import dev.synod.member.PartHost;
import dev.synod.member.Proposal;
import dev.synod.state.Command;
import dev.synod.state.CommandCodec;
import dev.synod.state.Decoded;
import dev.synod.state.Refusal;
import dev.synod.state.Reply;
import dev.synod.state.registry.StoreRegistry;
import dev.synod.state.tree.AuthId;
import dev.synod.state.tree.ErrorCode;
import dev.synod.state.tree.TreeAnswered;
import dev.synod.state.tree.TreeCommand;
import dev.synod.state.tree.TreeOperation;
import dev.synod.state.tree.TreeOutcome;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The pending changes of one connection. Each {@link TreeCommand.ChangeTree} has a number, and the state
 * machine accepts only the next number. So several commands can be pending at the same time:
 *
 * <ol>
 *   <li>A command that was ignored because an earlier one was missing is proposed again, together with all
 *   ignored ones behind it, as soon as it is the oldest (go back N). Proposing a command too often is
 *   harmless.
 *   <li>A command that is refused because the state or a disk is full keeps its number, because later ones
 *   may already be pending. It is proposed again without the transactions that need space. An earlier copy
 *   with them may still be decided. Only the copy that is decided first takes effect, and its outcome shows
 *   which one it was.
 * </ol>
 *
 * @param <R> a request that waits for the changes before it
 */
final class TreeWrites<R> {
    /** Maximum number of pending commands. */
    private static final int COMMANDS_MAX = 16;

    /** A transaction that changes nothing. */
    private static final List<TreeOperation> NOTHING =
            List.of(new TreeOperation.Check("/", TreeOperation.ANY_VERSION));

    /** The outcome of {@link #NOTHING}. A transaction that needs space never has it. */
    private static final TreeOutcome NOTHING_DONE =
            new TreeOutcome.Done(List.of(new TreeOutcome.Result("/", null)));

    private static final class Batch<R> {
        final long number;
        final ArrayDeque<R> followers = new ArrayDeque<>();
        Bytes command;
        int unanswered;
        /** For each transaction, whether it was refused for lack of space; empty if none was. */
        List<Boolean> refused = List.of();
        /** Whether it has to be proposed again, when the log is applied up to {@link #ignoredAt}. */
        boolean ignored;
        long ignoredAt;

        Batch(long number, Bytes command, int transactions) {
            this.number = number;
            this.command = command;
            this.unanswered = transactions;
        }
    }

    private final PartHost host;
    private final long session;
    private final long generation;
    private final long ttlNanos;
    private final Consumer<String> hangUp;
    private final Runnable wantsToRepeat;
    private final ArrayDeque<Batch<R>> batches = new ArrayDeque<>();
    private long lastNumber;

    /**
     * @param hangUp closes the connection, for the reason that it is given
     * @param wantsToRepeat is notified when {@link #repeat} has to be called, until no command is ignored any
     *     more
     */
    TreeWrites(PartHost host, TreeInput.Connected connection, Consumer<String> hangUp,
            Runnable wantsToRepeat) {
        this.host = host;
        this.session = connection.session();
        this.generation = connection.attachGeneration();
        this.ttlNanos = connection.ttlNanos();
        this.hangUp = hangUp;
        this.wantsToRepeat = wantsToRepeat;
    }

    /** Whether no change is pending. */
    boolean isEmpty() {
        return batches.isEmpty();
    }

    boolean isFull() {
        return batches.size() >= COMMANDS_MAX;
    }

    /** Proposes transactions as one command. */
    void propose(List<AuthId> client, List<List<TreeOperation>> transactions) {
        Batch<R> batch = new Batch<>(++lastNumber, encoded(lastNumber, client, transactions),
                transactions.size());
        batches.add(batch);
        submit(batch);
    }

    private Bytes encoded(long number, List<AuthId> client, List<List<TreeOperation>> transactions) {
        return CommandCodec.encode(
                new TreeCommand.ChangeTree(session, generation, number, client, transactions).asCommand());
    }

    /** Adds a request that is carried out after the changes that are pending now, and before later ones. */
    void follow(R request) {
        batches.getLast().followers.add(request);
    }

    /** The outcome comes with the events of the command, when this member applies it. */
    private void submit(Batch<R> batch) {
        batch.ignored = false;
        var outcome = new Proposal.Outcome((index, _, reply) -> {
            switch (reply) {
                case Reply.Done done when done.changed() -> {}
                case Reply.Done done -> ignored(batch, index);
                case Reply.Refused refused when refused.reason() == Refusal.STATE_QUOTA
                        && batch.refused.isEmpty() ->
                        refuse(batch);
                default -> hangUp.accept("a write was refused: " + reply);
            }
        }, (reason, maybeApplied) -> {
            if (reason == Failure.BUSY && !maybeApplied) {
                ignored(batch, 0); // there is space later
            } else if (reason == Failure.DISK_FULL && batch.refused.isEmpty()) {
                refuse(batch);
            } else {
                hangUp.accept("a write was not decided: " + reason);
            }
        });
        host.submit(batch.command, Proposal.Kind.REPEATABLE, ttlNanos, outcome);
    }

    /** It may also have been ignored because it had taken effect before; then this member will apply that. */
    private void ignored(Batch<R> batch, long index) {
        batch.ignored = true;
        batch.ignoredAt = index;
        wantsToRepeat.run();
    }

    private void refuse(Batch<R> batch) {
        Decoded decoded = CommandCodec.decode(batch.command, StoreRegistry.ALL);
        if (!(decoded instanceof Command.OfStore(TreeCommand.ChangeTree change))) {
            hangUp.accept("a write was refused: " + decoded);
            return;
        }
        List<Boolean> refused = new ArrayList<>();
        List<List<TreeOperation>> rest = new ArrayList<>();
        for (List<TreeOperation> transaction : change.transactions()) {
            boolean enlarges = enlarges(transaction);
            refused.add(enlarges);
            rest.add(enlarges ? NOTHING : transaction);
        }
        batch.refused = refused;
        batch.command = encoded(batch.number, change.client(), rest);
        ignored(batch, 0);
    }

    private static boolean enlarges(List<TreeOperation> transaction) {
        for (TreeOperation operation : transaction) {
            if (operation.enlarges()) {
                return true;
            }
        }
        return false;
    }

    /** Whether a command was ignored and has not been proposed again. */
    boolean hasIgnored() {
        for (Batch<R> batch : batches) {
            if (batch.ignored) {
                return true;
            }
        }
        return false;
    }

    /** Proposes the ignored commands again, from the oldest one on. */
    void repeat() {
        Batch<R> oldest = batches.peek();
        if (oldest == null || !oldest.ignored || host.state().appliedIndex() < oldest.ignoredAt) {
            return;
        }
        for (Batch<R> batch : List.copyOf(batches)) {
            if (batch.ignored) {
                submit(batch);
            }
        }
    }

    /** The answer to the oldest request for a change; null when the event is not about one. */
    @Nullable
    TreeOutcome answer(TreeAnswered event) {
        Batch<R> oldest = batches.peek();
        if (oldest == null || oldest.number != event.number() || generation != event.attachGeneration()) {
            return null;
        }
        oldest.unanswered--;
        boolean refused = !oldest.refused.isEmpty() && oldest.refused.get(event.transaction());
        boolean tookEffect =
                event.outcome() instanceof TreeOutcome.Done && !event.outcome().equals(NOTHING_DONE);
        return refused && !tookEffect
                ? new TreeOutcome.Failed(0, ErrorCode.SYSTEM_ERROR)
                : event.outcome();
    }

    /** The requests that waited for the command that was just applied. */
    Queue<R> takeFollowers() {
        Batch<R> oldest = batches.peek();
        if (oldest == null || oldest.unanswered > 0) {
            return new ArrayDeque<>();
        }
        return batches.remove().followers;
    }
}
