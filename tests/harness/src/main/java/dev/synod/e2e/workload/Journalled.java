package dev.synod.e2e.workload;

import dev.synod.client.CommitResult;
import dev.synod.client.Coordination;
import dev.synod.client.CoordinationException;
import dev.synod.client.Value;
import dev.synod.e2e.workload.Entry.Kind;
import dev.synod.e2e.workload.Entry.Outcome;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Supplier;

/** Operations with a line before and after each of them. Exceptions are recorded and rethrown. */
final class Journalled {
    private final Journal journal;

    Journalled(Journal journal) {
        this.journal = journal;
    }

    void put(ValueApi values, String key) {
        changing(Kind.PUT, key, 0, 0, value -> OptionalLong.of(values.put(key, value)));
    }

    void swap(ValueApi values, String key, long expected) {
        changing(Kind.SWAP, key, expected, 0, value -> values.putIf(key, value, expected));
    }

    /**
     * Changes the store that a claim guards: reads the value, and writes the next one.
     */
    void guarded(Coordination coordination, String key, long token,
            Function<Value, CommitResult> whileHeld) {
        long found = read(ValueApi.of(coordination), key);
        changing(Kind.GUARDED, key, found, token,
                value -> OptionalLong.of(whileHeld.apply(Value.of(value)).revision()));
    }

    /** Returns the revision of the last change; 0 if there is no value. */
    long read(ValueApi values, String key) {
        long operation = journal.call(number -> new Entry.Call(number, Kind.READ, key, "", 0, 0));
        ValueApi.Found found = recordingFailure(operation, () -> values.get(key));
        journal.write(new Entry.Return(operation, Outcome.OK, true, found.revision(), found.value(), 0, ""));
        return found.revision();
    }

    private void changing(Kind kind, String key, long expected, long token,
            Function<String, OptionalLong> change) {
        long operation = journal.call(
                number -> new Entry.Call(number, kind, key, journal.valueOf(number), expected, token));
        OptionalLong revision = recordingFailure(operation, () -> change.apply(journal.valueOf(operation)));
        journal.write(new Entry.Return(
                operation, Outcome.OK, revision.isPresent(), revision.orElse(0), "", token, ""));
    }

    /** Records the beginning of an attempt to acquire a lock, and returns the number of the operation. */
    long acquiring(String lock) {
        return journal.call(number -> new Entry.Call(number, Kind.ACQUIRE, lock, "", 0, 0));
    }

    /** Records the end of an attempt to acquire a lock; the token is 0 if another client holds it. */
    void acquired(long operation, long token) {
        journal.write(new Entry.Return(operation, Outcome.OK, token != 0, 0, "", token, ""));
    }

    <T> T recordingFailure(long operation, Supplier<T> call) {
        try {
            return call.get();
        } catch (CoordinationException failed) {
            journal.write(failed(operation, failed));
            throw failed;
        } catch (CallFailed failed) {
            journal.write(failed(operation, failed.maybeApplied(), String.valueOf(failed.getMessage())));
            throw failed;
        }
    }

    static Entry.Return failed(long operation, CoordinationException failed) {
        return failed(operation, failed.maybeApplied(), failed.reason() + ": " + failed.getMessage());
    }

    private static Entry.Return failed(long operation, boolean maybeApplied, String error) {
        return new Entry.Return(operation, maybeApplied ? Outcome.UNKNOWN : Outcome.FAILED, false, 0, "", 0,
                error);
    }
}
