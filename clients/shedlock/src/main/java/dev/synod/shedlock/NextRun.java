package dev.synod.shedlock;

import dev.synod.client.Commit;
import dev.synod.client.Condition;
import dev.synod.client.KeyValue;
import dev.synod.client.LockHandle;
import dev.synod.client.Operation;
import dev.synod.client.Value;
import dev.synod.client.Values;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.support.LockException;

/**
 * The earliest time of the next run of a job: the end of the last {@code lockAtLeastFor}. It is stored as a
 * text such as {@code 2026-11-01T03:01:00Z}.
 *
 * @param revision the revision of the stored value; 0 if there is none
 */
record NextRun(Values values, String key, Instant earliest, long revision) {
    static NextRun read(Values values, String key) {
        Optional<KeyValue> found = values.get(key);
        if (found.isEmpty()) {
            return new NextRun(values, key, Instant.MIN, 0);
        }
        Value value = found.get().value();
        try {
            return new NextRun(values, key, Instant.parse(value.text()), found.get().modRevision());
        } catch (DateTimeParseException foreign) {
            throw new LockException("""
                    the key %s has the value "%s", which is not the time of a job's next run; delete the \
                    key, or rename the job""".formatted(key, value), foreign);
        }
    }

    boolean isAfter(Instant time) {
        return earliest.isAfter(time);
    }

    /**
     * Stores the end of the job's {@code lockAtLeastFor}, if it has one or an earlier one has not passed.
     *
     * @return false if the value has changed since it was read, because the job has run elsewhere
     */
    boolean replace(LockHandle handle, LockConfiguration job) {
        Instant until = job.getLockAtLeastUntil();
        Commit commit = values.commit().whileHeld(handle)
                .when(Condition.modRevision(key, Condition.Is.EQUAL, revision));
        if (!job.getLockAtLeastFor().isZero() || isAfter(until)) {
            commit.then(Operation.put(key, Value.of(until.toString())));
        }
        return commit.run().succeeded();
    }
}
