package dev.synod.client;

import dev.synod.coordination.v1.ErrorReason;
import dev.synod.coordination.v1.GetValueResponse;
import io.grpc.Status;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The reads and writes of one attempt of {@link Values#transact}. If any of its methods fails, the attempt
 * stores nothing, even if the function catches the exception. Any thread may use it until the function has
 * ended; later calls throw an {@link IllegalStateException}.
 */
public final class Transaction {
    /** How often the writes of one attempt are sent, if compaction keeps overtaking them. */
    private static final int COMMITS_MAX = 8;

    private final String namespace;
    private final Update update;
    /** Held during each call, so that only one read can be the first. */
    private final ReentrantLock lock = new ReentrantLock();
    private final Map<String, GetValueResponse> reads = new HashMap<>();
    private final Map<String, Optional<Value>> writes = new LinkedHashMap<>();
    /** True if no key that was read has changed. */
    private final List<Condition> unchangedKeys = new CopyOnWriteArrayList<>();
    private final List<String> listed = new CopyOnWriteArrayList<>();
    private final Set<String> turnKeys = new HashSet<>();
    /** The revision of the first read. */
    private volatile long revision;
    private volatile @Nullable RuntimeException failure;
    private volatile boolean isOver;

    Transaction(String namespace, Update update) {
        this.namespace = namespace;
        this.update = update;
    }

    /**
     * Returns the value of a key, or the result of this transaction's last write to it. All reads of one
     * attempt show the same revision.
     */
    public Optional<Value> get(String key) {
        return call(key, () -> {
            Optional<Value> written = writes.get(key);
            if (written != null) {
                return written;
            }
            GetValueResponse found = reads.get(key);
            return Values.valueOf(found == null ? read(key) : found);
        });
    }

    /**
     * Returns the values of all keys with a prefix, as {@link #get} would. The attempt has a conflict if one
     * of these keys changes or disappears, or if another one appears.
     */
    public SortedMap<String, Value> list(String prefix) {
        return call(() -> {
            Listing listing = update.list(Objects.requireNonNull(prefix, "the prefix is null"), revision);
            revision = listing.revision();
            if (turnKeys.add(prefix + "*")) {
                listed.add(prefix);
            }
            SortedMap<String, Value> values = new TreeMap<>();
            listing.values().forEach(each -> values.put(each.key(), each.value()));
            writes.forEach((key, value) -> {
                if (KeyRange.isUnder(prefix, key)) {
                    values.compute(key, (_, _) -> value.orElse(null));
                }
            });
            return values;
        });
    }

    /** Sets the value of a key when the transaction commits. The last write to a key counts. */
    public void put(String key, Value value) {
        call(key, () -> write(key, Optional.of(Objects.requireNonNull(value, "the value is null"))));
    }

    /** Deletes a key when the transaction commits. The last write to a key counts. */
    public void delete(String key) {
        call(key, () -> write(key, Optional.empty()));
    }

    /** Runs the function, and commits its writes. Each commit has the fences, if there are any. */
    <R extends @Nullable Object> R attempt(
            Function<Transaction, R> function, Supplier<Commit> commits, boolean isFenced) {
        R result;
        try {
            result = apply(function);
        } catch (Throwable thrown) { // Kotlin's functions also throw checked exceptions
            if (failure instanceof CoordinationException known
                    && known.reason() == ErrorReason.ERROR_REASON_REVISION_COMPACTED) {
                throw new Update.Conflict(known);
            }
            if (!Update.isOutage(failure)) {
                update.confirm(unchanged());
            }
            throw thrown;
        }
        if (writes.isEmpty() && !isFenced) {
            update.confirm(unchanged());
            return result;
        }
        update.claim(turnKeys);
        for (int sent = 1; !store(commits.get()); sent++) {
            // A commit cannot compare a prefix with a compacted revision, but a check can.
            var checked = listed.isEmpty() || sent == COMMITS_MAX ? null : update.check(unchanged());
            if (checked == null || !checked.getSucceeded()) {
                throw new Update.Conflict(new CoordinationException(Status.Code.ABORTED,
                        ErrorReason.ERROR_REASON_REVISION_MISMATCH,
                        "other writes have changed a key of each attempt; nothing was stored"));
            }
            revision = checked.getRevision();
        }
        return result;
    }

    private boolean store(Commit commit) {
        unchanged().forEach(commit::when);
        writes.forEach((key, value) -> commit.then(
                value.isPresent() ? Operation.put(key, value.get()) : Operation.delete(KeyRange.key(key))));
        return update.call(commit::run).succeeded();
    }

    /** True if nothing that was read or listed has changed. */
    private List<Condition> unchanged() {
        return Stream.concat(listed.stream().map(prefix -> Condition.unchangedSince(prefix, revision)),
                unchangedKeys.stream()).toList();
    }

    private <R extends @Nullable Object> R apply(Function<Transaction, R> function) {
        R result;
        try {
            result = function.apply(this);
        } finally {
            isOver = true;
        }
        if (result instanceof Future || result instanceof CompletionStage) {
            throw new IllegalArgumentException(
                    "the function has returned a future, so nothing was stored; let it wait for its work");
        }
        if (lock.hasQueuedThreads() || !lock.tryLock()) {
            throw new IllegalStateException(
                    "another thread still uses the transaction, so nothing was stored; wait for that thread");
        }
        lock.unlock(); // the calls of other threads are now visible
        RuntimeException ignored = failure;
        if (ignored != null) {
            throw ignored;
        }
        return result;
    }

    private Optional<Value> call(String key, Supplier<Optional<Value>> action) {
        return call(() -> {
            Names.checked("value", key, namespace);
            return action.get();
        });
    }

    private <T> T call(Supplier<T> action) {
        lock.lock();
        try {
            if (isOver) {
                throw new IllegalStateException(
                        "the function of this transaction has ended; use the transaction only inside it");
            }
            return action.get();
        } catch (RuntimeException failed) {
            if (failure == null) {
                failure = failed;
            }
            throw failed;
        } finally {
            lock.unlock();
        }
    }

    private GetValueResponse read(String key) {
        GetValueResponse found = update.get(key, revision);
        revision = found.getRevision();
        reads.put(key, found);
        turnKeys.add(key);
        unchangedKeys.add(Condition.modRevision(key, Condition.Is.EQUAL, found.getValue().getModRevision()));
        return found;
    }

    private Optional<Value> write(String key, Optional<Value> value) {
        writes.put(key, value);
        return value;
    }
}
