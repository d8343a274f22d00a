package dev.synod.cli.demo;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.client.Commit.NamedLockToken;
import dev.synod.client.Coordination;
import dev.synod.client.CoordinationException;
import dev.synod.client.LockHandle;
import dev.synod.client.Operation;
import dev.synod.client.Value;
import dev.synod.coordination.v1.ErrorReason;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A number that is incremented under a lock. It is stored in Synod, which knows whether a fencing token is
 * valid. Any other store must remember the greatest token that it has seen:
 *
 * <pre>
 * UPDATE stock SET n = :n, fence = :token WHERE fence &lt;= :token     -- no row: the token is stale
 * </pre>
 *
 * <p>Not thread-safe.
 */
final class Counter {
    private final Coordination coordination;
    private final String name;
    private @Nullable NamedLockToken before;

    Counter(Coordination coordination, String name) {
        this.coordination = coordination;
        this.name = name;
    }

    /**
     * Acquires the lock, increments the number, and releases the lock.
     *
     * @param wait how long to wait for the lock
     * @param work how long to work between the read and the write
     * @return what happened, in one line
     */
    String turn(Duration wait, Duration work) throws InterruptedException {
        try (LockHandle handle = coordination.lock(name).acquire(wait)) {
            NamedLockToken now = new NamedLockToken(name, handle.fencingToken());
            // The previous token must be rejected even before this turn writes, because the new grant
            // replaced it.
            String refused = before == null ? "" : "; " + refused(before);
            before = now;
            long next = number() + 1;
            Thread.sleep(work);
            return store(next, now)
                    ? "token " + now.token() + ": stored " + next + refused
                    : "token " + now.token() + ": too late for " + next + refused;
        }
    }

    private String refused(NamedLockToken old) {
        if (store(0, old)) {
            throw new CommandException(ExitStatus.SOFTWARE,
                    "FAULT: token %s of %s was accepted, although a newer one was granted; please report it"
                            .formatted(old.token(), name));
        }
        return "token " + old.token() + ": refused";
    }

    private long number() {
        String text = coordination.values().get(name).map(found -> found.value().text()).orElse("0");
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw new CommandException(ExitStatus.DATA,
                    "the value %s is not a number, and was not changed; choose another name"
                            .formatted(name),
                    e);
        }
    }

    /** False if the token is stale. */
    private boolean store(long number, NamedLockToken token) {
        try {
            coordination.values().commit().whileValid(token)
                    .then(Operation.put(name, Value.of(Long.toString(number)))).run();
            return true;
        } catch (CoordinationException e) {
            if (e.reason() == ErrorReason.ERROR_REASON_FENCING_TOKEN_STALE) {
                return false;
            }
            throw e;
        }
    }
}
