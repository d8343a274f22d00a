package dev.synod.client;

import dev.synod.coordination.v1.CheckValuesRequest;
import dev.synod.coordination.v1.CheckValuesResponse;
import dev.synod.coordination.v1.ErrorReason;
import dev.synod.coordination.v1.GetValueRequest;
import dev.synod.coordination.v1.GetValueResponse;
import dev.synod.coordination.v1.ListValuesRequest;
import dev.synod.coordination.v1.ListValuesResponse;
import dev.synod.coordination.v1.ReadOptions;
import dev.synod.coordination.v1.ValueServiceGrpc;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One call of {@link Values#update} or {@link Values#transact}: its attempts, its turn, and its time. One
 * thread at a time uses it.
 *
 * <p>The first attempt reads without a quorum, because its write checks the reads anyway. If it writes
 * nothing, a linearizable check takes the place of the write. After a conflict or a failed check, the reads
 * are linearizable.
 */
final class Update {
    /** The range of the longest pause between two attempts. */
    private static final long PAUSE_NANOS_MIN = 10_000_000;
    private static final long PAUSE_NANOS_MAX = 250_000_000;

    private final Client client;
    private final Turns turns;
    /** The keys of all attempts so far. */
    private final Set<String> keys;
    /** Whether {@link #keys} has some that the last turn lacks. */
    private boolean hasNewKeys;
    private Turns.@Nullable Turn turn;
    /** Moves ahead by the time that the call has waited for updates that ended. */
    private long beganNanos;
    /** The timeout of the next read. After a wait it is the rest, so that an outage ends all waiters. */
    private long readNanos;
    private boolean asksQuorum;

    /** Ends an attempt that has certainly stored nothing, and that the next one may do better. */
    @SuppressWarnings("serial") // it never leaves the call
    static final class Conflict extends RuntimeException {
        private final CoordinationException failure;

        Conflict(CoordinationException failure) {
            super(null, null, false, false);
            this.failure = failure;
        }
    }

    /** Ends an attempt whose reads may be too old. The next one begins at once. A call has at most two. */
    @SuppressWarnings("serial") // it never leaves the call
    private static final class Outdated extends RuntimeException {
        Outdated() {
            super(null, null, false, false);
        }
    }

    private interface Wait {
        boolean endsWithin(long nanos) throws InterruptedException;
    }

    private Update(Client client, Turns turns, Set<String> keys) {
        this.client = client;
        this.turns = turns;
        this.keys = new HashSet<>(keys);
        beganNanos = client.time().nanos();
        readNanos = client.callNanos();
    }

    /**
     * Repeats {@code attempt} for as long as it throws a {@link Conflict}, within the timeout of calls.
     *
     * @param keys those that are known before the first attempt
     */
    static <R extends @Nullable Object> R repeat(
            Client client, Turns turns, Set<String> keys, Function<Update, R> attempt) {
        Client.awaitBriefly(client.link().startup().over(), false); // no call counts this time
        var update = new Update(client, turns, keys);
        if (!turns.updating.add(Thread.currentThread())) {
            throw new IllegalStateException("""
                    update and transact cannot be nested, because the inner call would store its result even \
                    if the outer one fails or starts again; use one transaction for all keys""");
        }
        boolean isProgress = true; // a function that refuses its update is no outage
        try {
            return update.attempts(attempt);
        } catch (CoordinationException failure) {
            isProgress = false;
            throw failure;
        } finally {
            turns.updating.remove(Thread.currentThread());
            if (isProgress) {
                turns.progressNanos = client.time().nanos();
            }
            update.endTurn();
        }
    }

    private <R extends @Nullable Object> R attempts(Function<Update, R> attempt) {
        for (long pauseNanos = PAUSE_NANOS_MIN;;) {
            if (!keys.isEmpty() && (turn == null || turn.isOver() || hasNewKeys)) {
                boolean _ = takeTurn();
            }
            try {
                return attempt.apply(this);
            } catch (Outdated outdated) {
                continue;
            } catch (Conflict conflict) {
                if (leftNanos() <= 0) {
                    throw conflict.failure;
                }
            }
            asksQuorum = true;
            if (turn != null) {
                turn.endIfOld();
            }
            // An interrupt ends the pause, and then the next read.
            LockSupport.parkNanos(ThreadLocalRandom.current().nextLong(pauseNanos));
            pauseNanos = Math.min(2 * pauseNanos, PAUSE_NANOS_MAX);
        }
    }

    /** Call this before a write, with what the attempt has read. Updates ahead have probably changed that. */
    void claim(Set<String> read) {
        hasNewKeys |= keys.addAll(read);
        if (turn == null && hasNewKeys && takeTurn()) {
            throw new Outdated();
        }
    }

    /** @param revision that of the first read of the attempt; 0 for that read */
    GetValueResponse get(String key, long revision) {
        return read(ValueServiceGrpc.getGetValueMethod(), GetValueRequest.newBuilder()
                .setNamespace(client.namespace()).setKey(key).setAtRevision(revision)
                .setRead(readOptions(revision)).build());
    }

    /** @param revision that of the first read of the attempt; 0 for that read */
    Listing list(String prefix, long revision) {
        var request = ListValuesRequest.newBuilder().setNamespace(client.namespace())
                .setRange(KeyRange.prefix(prefix).proto()).setAtRevision(revision)
                .setRead(readOptions(revision));
        List<KeyValue> values = new ArrayList<>();
        while (true) {
            ListValuesResponse page = read(ValueServiceGrpc.getListValuesMethod(), request.build());
            page.getValuesList().forEach(each -> values.add(KeyValue.of(each, client.own())));
            if (page.getNextPageToken().isEmpty()) {
                return new Listing(values, page.getRevision());
            }
            request.setPageToken(page.getNextPageToken()).setRead(readOptions(page.getRevision()));
        }
    }

    private ReadOptions readOptions(long revision) {
        return (asksQuorum && revision == 0 ? ReadLevel.linearizable() : ReadLevel.atLeast(revision)).proto();
    }

    /** Returns if the reads were linearizable. If the sidecar refuses this, the next attempt needs none. */
    void confirm(List<Condition> reads) {
        if (asksQuorum || reads.isEmpty()) {
            return;
        }
        asksQuorum = true;
        try {
            if (check(reads).getSucceeded()) {
                return;
            }
        } catch (CoordinationException failure) {
            if (isOutage(failure)) {
                throw failure;
            }
        }
        throw new Outdated();
    }

    /** Evaluates conditions with a linearizable read. */
    CheckValuesResponse check(List<Condition> reads) {
        var request = CheckValuesRequest.newBuilder().setNamespace(client.namespace());
        reads.forEach(each -> request.addCompares(each.proto()));
        return read(ValueServiceGrpc.getCheckValuesMethod(), request.build());
    }

    static boolean isOutage(@Nullable Throwable failure) {
        return failure instanceof CoordinationException known
                && (known.isPassing() || known.status() == Status.Code.DEADLINE_EXCEEDED);
    }

    /** Sends a read when it has a place. */
    private <Q, R> R read(MethodDescriptor<Q, R> method, Q request) {
        long leftNanos = awaitWhileOthersSucceed(readNanos,
                nanos -> turns.reads.tryAcquire(nanos, TimeUnit.NANOSECONDS), () -> turns.readNanos);
        readNanos = client.callNanos();
        try {
            R answer =
                    call(() -> Client.awaitBriefly(Attempts.read(client, method, request, leftNanos), false));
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

    /** Returns whether it had to wait. */
    private boolean takeTurn() {
        endTurn();
        Turns.Turn next = turns.join(keys);
        turn = next;
        hasNewKeys = false;
        if (next.begun.isDone()) {
            return false;
        }
        client.link().track(next.begun); // a closed client ends no turn in time
        readNanos = awaitWhileOthersSucceed(client.callNanos(), nanos -> hasBegun(next, nanos),
                () -> turns.progressNanos);
        return true;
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

    private void endTurn() {
        if (turn != null) {
            turn.end();
            turn.begun.cancel(false); // so that the link forgets a turn that has not begun
        }
    }

    private long leftNanos() {
        return client.callNanos() - (client.time().nanos() - beganNanos);
    }
}
