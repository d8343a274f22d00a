package dev.synod.client;

import dev.synod.coordination.v1.CommitRequest;
import dev.synod.coordination.v1.Compare;
import dev.synod.coordination.v1.Fence;
import dev.synod.coordination.v1.ValueServiceGrpc;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * A transaction: conditions, operations to run if all conditions are true, and operations to run otherwise.
 * They all take effect at one revision, or not at all. Use an instance in one thread only.
 */
public final class Commit {
    private final Coordination coordination;
    private final CommitRequest.Builder made = CommitRequest.newBuilder();
    private Fences fences;

    Commit(Coordination coordination, Fences fences) {
        this.coordination = coordination;
        this.fences = fences;
    }

    /**
     * Adds conditions. A commit can have at most 128.
     *
     * @throws IllegalArgumentException if there is none
     */
    public Commit when(Condition... conditions) {
        if (conditions.length == 0) {
            throw new IllegalArgumentException(
                    "when() has no condition, so it would check nothing; pass one, or leave the call out");
        }
        for (Condition condition : conditions) {
            made.addCompares(condition.proto());
        }
        return this;
    }

    /** Adds operations to run if all conditions are true. A commit can have at most 128 of these. */
    public Commit then(Operation... operations) {
        for (Operation operation : operations) {
            made.addSuccess(operation.proto());
        }
        return this;
    }

    /** Adds operations to run if a condition is false. A commit can have at most 128 of these. */
    public Commit otherwise(Operation... operations) {
        for (Operation operation : operations) {
            made.addFailure(operation.proto());
        }
        return this;
    }

    /**
     * Adds the check that this lock is still held. Otherwise the transaction fails with FENCING_TOKEN_STALE.
     */
    public Commit whileHeld(LockHandle lock) {
        return with(fences.and(lock));
    }

    /**
     * Adds the check that all locks of this set are still held. Otherwise the transaction fails with
     * FENCING_TOKEN_STALE.
     */
    public Commit whileHeld(LockSet locks) {
        return with(fences.and(locks));
    }

    /**
     * Adds the check that this run still holds the lock of its job. Otherwise the transaction fails with
     * FENCING_TOKEN_STALE.
     */
    public Commit whileHeld(Run run) {
        return with(fences.and(run));
    }

    /**
     * Adds the check that this shard is still held, as it is during a move. Otherwise the transaction fails
     * with FENCING_TOKEN_STALE.
     */
    public Commit whileHeld(Shard shard) {
        return with(fences.and(shard));
    }

    /**
     * Adds the check that this candidate still leads. Otherwise the transaction fails with
     * FENCING_TOKEN_STALE.
     */
    public Commit whileHeld(Leadership leadership) {
        return with(fences.and(leadership));
    }

    /**
     * Adds the check that this candidate still has the leadership that it has when the transaction is run. If
     * it has none, the transaction fails with NOT_LEADER, and is not sent.
     */
    public Commit whileHeld(Candidacy candidacy) {
        return with(fences.and(candidacy));
    }

    /**
     * Adds the check that this token of a lock is valid, whichever client holds the lock. Otherwise the
     * transaction fails with FENCING_TOKEN_STALE.
     */
    public Commit whileValid(NamedLockToken lock) {
        return with(fences.and(lock));
    }

    /**
     * Adds the check that this token of an election is valid, whichever client leads. Otherwise the
     * transaction fails with FENCING_TOKEN_STALE.
     */
    public Commit whileValid(ElectionToken leader) {
        return with(fences.and(leader));
    }

    /**
     * A fencing token with the name of its lock, for example from another process that holds the lock.
     *
     * @param lock the name of the lock
     * @param token the fencing token of the grant
     */
    public record NamedLockToken(String lock, FencingToken token) {}

    /**
     * A fencing token with the name of its election, for example from another process that leads.
     *
     * @param election the name of the election
     * @param token the fencing token of the leadership
     */
    public record ElectionToken(String election, FencingToken token) {}

    /**
     * Runs the transaction.
     *
     * @throws CoordinationException FENCING_TOKEN_STALE if a lock or leadership has ended;
     *     {@link CoordinationException#current} is the newest token
     */
    public CommitResult run() {
        return Client.awaitBriefly(fences.send(this::sent), true);
    }

    /** Runs the transaction as {@link #run} does, without blocking the thread. */
    public CompletableFuture<CommitResult> runAsync() {
        return coordination.client().writeHandedOut(fences.send(this::sent));
    }

    private CompletableFuture<CommitResult> sent(List<Fence> tokens) {
        CommitRequest fixed = made.setNamespace(coordination.client().namespace())
                .clearFences().addAllFences(tokens).build();
        CoordinationException tooLarge = RequestSize.refusal(fixed, Stream.concat(
                fixed.getComparesList().stream().map(Compare::getValue),
                Stream.concat(fixed.getSuccessList().stream(), fixed.getFailureList().stream())
                        .map(operation -> operation.getPut().getValue())));
        if (tooLarge != null) {
            return CompletableFuture.failedFuture(tooLarge);
        }
        return coordination
                .changing(ValueServiceGrpc.getCommitMethod(),
                        (session, request) -> fixed.toBuilder().setSessionId(session).setRequest(request)
                                .build())
                .thenApply(answer -> CommitResult.of(answer, coordination.client().own()));
    }

    private Commit with(Fences more) {
        fences = more;
        return this;
    }
}
