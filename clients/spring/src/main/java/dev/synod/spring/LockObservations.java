package dev.synod.spring;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import java.util.Optional;
import org.springframework.beans.factory.ObjectProvider;

/** Measures how long locks are awaited and held. Names of locks are no tags, because they have no limit. */
final class LockObservations {
    private final ObservationRegistry registry;
    private final String source;

    /** A call that acquires a lock, or returns nothing if another holder has it. */
    interface Attempt<T, X extends Exception> {
        Optional<T> run() throws X;
    }

    LockObservations(ObjectProvider<ObservationRegistry> registry, String source) {
        this.registry = registry.getIfUnique(() -> ObservationRegistry.NOOP);
        this.source = source;
    }

    <T, X extends Exception> Optional<T> waiting(Attempt<T, X> attempt) throws X {
        Observation wait = start("synod.lock.wait");
        String outcome = "failed";
        try {
            Optional<T> lock = attempt.run();
            outcome = lock.isPresent() ? "acquired" : "busy";
            return lock;
        } finally {
            wait.lowCardinalityKeyValue("outcome", outcome).stop();
        }
    }

    /** The caller stops the result when it releases the lock. */
    Observation holding() {
        return start("synod.lock.hold");
    }

    private Observation start(String name) {
        return Observation.createNotStarted(name, registry).lowCardinalityKeyValue("source", source).start();
    }
}
