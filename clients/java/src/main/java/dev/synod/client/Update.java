package dev.synod.client;

import dev.synod.coordination.v1.ErrorReason;
import io.grpc.Status;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One call of {@link Values#update} or {@link Values#transact}: its attempts, its turn, and its time. One
 * thread at a time uses it.
 */
final class Update {
    /** The range of the longest pause between two attempts. */
    private static final long PAUSE_NANOS_MIN = 10_000_000;
    private static final long PAUSE_NANOS_MAX = 250_000_000;

    private final Client client;
    private final Turns turns;
    /** The keys of all attempts so far. */
    private final Set<String> keys = new HashSet<>();
    private Turns.@Nullable Turn turn;
    /** Moves ahead by the time that the call has waited for updates that succeeded. */
    private long beganNanos;
    /** Whether the attempt may have met another update of this client, which the next one will not. */
    private boolean readBeforeTurn;

    /** Ends an attempt that has certainly stored nothing, and that the next one may do better. */
    @SuppressWarnings("serial") // it never leaves the call
    static final class Conflict extends RuntimeException {
        private final CoordinationException failure;

        Conflict(CoordinationException failure) {
            super(null, null, false, false);
            this.failure = failure;
        }
    }

    private interface Wait {
        boolean endsWithin(long nanos) throws InterruptedException;
    }

    private Update(Client client, Turns turns) {
        this.client = client;
        this.turns = turns;
        beganNanos = client.time().nanos();
    }

    /** Repeats {@code attempt} for as long as it throws a {@link Conflict}, within the timeout of calls. */
    static <R extends @Nullable Object> R repeat(Client client, Turns turns, Function<Update, R> attempt) {
        Client.awaitBriefly(client.link().startup().over(), false); // no call counts this time
        var update = new Update(client, turns);
        if (!turns.updating.add(Thread.currentThread())) {
            throw new IllegalStateException("""
                    update and transact cannot be nested, because the inner call would store its result even \
                    if the outer one fails or starts again; use one transaction for all keys""");
        }
        boolean succeeded = false;
        try {
            R result = update.attempts(attempt);
            succeeded = true;
            return result;
        } finally {
            turns.updating.remove(Thread.currentThread());
            update.endTurn(succeeded);
        }
    }

    private <R extends @Nullable Object> R attempts(Function<Update, R> attempt) {
        long pauseNanos = PAUSE_NANOS_MIN;
        for (boolean isFirst = true;; isFirst = false) {
            readBeforeTurn = false;
            try {
                return attempt.apply(this);
            } catch (Conflict conflict) {
                // In a crowd, the first reads can take long. One attempt must still have its turn.
                if (leftNanos() <= 0 && !(isFirst && readBeforeTurn)) {
                    throw conflict.failure;
                }
            }
            if (!readBeforeTurn) {
                if (turn != null) {
                    turn.endIfOld();
                }
                // An interrupt ends the pause, and then the next read.
                LockSupport.parkNanos(ThreadLocalRandom.current().nextLong(pauseNanos));
                pauseNanos = Math.min(2 * pauseNanos, PAUSE_NANOS_MAX);
            }
        }
    }

    /**
     * Waits for the turn of a key that the attempt will read next.
     *
     * @return the timeout of the read. After a wait it is the rest, so that an outage ends all waiters in
     *     time
     */
    long takeTurnToRead(String key) {
        return hasTurn(Set.of(key)) ? client.callNanos() : takeTurn(Set.of(key));
    }

    /** Waits for the turn of the keys that the attempt has read. */
    void takeTurnToCommit(Set<String> read) {
        if (!read.isEmpty() && !hasTurn(read)) {
            readBeforeTurn = true;
            takeTurn(read);
        }
    }

    /** Sends a read when it has a place. {@code send} gets the rest of the timeout. */
    <T> T read(long timeoutNanos, LongFunction<CompletableFuture<T>> send) {
        long leftNanos = awaitWhileOthersSucceed(timeoutNanos,
                nanos -> turns.reads.tryAcquire(nanos, TimeUnit.NANOSECONDS), () -> turns.readNanos);
        try {
            T answer = call(() -> Client.awaitBriefly(send.apply(leftNanos), false));
            turns.readNanos = client.time().nanos();
            return answer;
        } finally {
            turns.reads.release();
        }
    }

    /** Makes a call to the cluster, and keeps the turn meanwhile. */
    <T> T call(Supplier<T> call) {
        return turn == null ? call.get() : turn.call(call);
    }

    private boolean hasTurn(Set<String> wanted) {
        return turn != null && !turn.isOver() && keys.containsAll(wanted);
    }

    /** Returns the part of the timeout that the wait has left. */
    private long takeTurn(Set<String> wanted) {
        endTurn(false);
        keys.addAll(wanted);
        Turns.Turn next = turns.join(keys);
        turn = next;
        if (next.begun.isDone()) {
            return client.callNanos();
        }
        client.link().track(next.begun); // a closed client ends no turn in time
        return awaitWhileOthersSucceed(client.callNanos(), nanos -> hasBegun(next, nanos),
                next::progressNanos);
    }

    /** Counts only the time since the last progress of those ahead, and returns the rest of the timeout. */
    private long awaitWhileOthersSucceed(long timeoutNanos, Wait wait, LongSupplier progressNanos) {
        long countedFromNanos = client.time().nanos();
        for (long leftNanos = timeoutNanos; leftNanos > 0;) {
            boolean isOver;
            try {
                isOver = wait.endsWithin(leftNanos);
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                throw new CoordinationException(Status.Code.CANCELLED, ErrorReason.ERROR_REASON_UNSPECIFIED,
                        "the calling thread was interrupted before its turn; nothing was stored", false, 0, 0,
                        interrupted);
            }
            long excusedNanos = Math.max(0, progressNanos.getAsLong() - countedFromNanos);
            countedFromNanos += excusedNanos;
            beganNanos += excusedNanos;
            leftNanos = timeoutNanos - (client.time().nanos() - countedFromNanos);
            if (isOver) {
                return Math.max(1, leftNanos);
            }
        }
        throw new CoordinationException(Status.Code.UNAVAILABLE, ErrorReason.ERROR_REASON_NO_LEADER, """
                the update has waited for its turn, and no earlier update has succeeded in time; nothing was \
                stored. Check the cluster with synodctl status, and try again""");
    }

    private static boolean hasBegun(Turns.Turn turn, long nanos) throws InterruptedException {
        try {
            turn.begun.get(nanos, TimeUnit.NANOSECONDS);
            return true;
        } catch (TimeoutException late) {
            return false;
        } catch (ExecutionException closed) {
            throw HoldStreams.clientClosed();
        }
    }

    private void endTurn(boolean succeeded) {
        if (turn != null) {
            turn.end(succeeded);
            turn.begun.cancel(false); // so that the link forgets a turn that has not begun
        }
    }

    private long leftNanos() {
        return client.callNanos() - (client.time().nanos() - beganNanos);
    }
}
