package dev.synod.spring;

import io.micrometer.observation.Observation;
import java.time.Duration;
import java.util.Optional;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;

/** Adds observations to a provider of ShedLock. */
final class ObservedLockProvider implements ExtensibleLockProvider {
    private final ExtensibleLockProvider provider;
    private final LockObservations observations;

    ObservedLockProvider(ExtensibleLockProvider provider, LockObservations observations) {
        this.provider = provider;
        this.observations = observations;
    }

    @Override
    public Optional<SimpleLock> lock(LockConfiguration job) {
        return observations.waiting(() -> provider.lock(job))
                .map(lock -> new Observed(lock, observations.holding()));
    }

    private record Observed(SimpleLock lock, Observation holding) implements SimpleLock {
        @Override
        public void unlock() {
            lock.unlock();
            holding.stop();
        }

        @Override
        public Optional<SimpleLock> extend(Duration atMost, Duration atLeast) {
            Optional<SimpleLock> extended = lock.extend(atMost, atLeast);
            if (extended.isEmpty()) {
                holding.stop();
            }
            return extended.map(next -> new Observed(next, holding));
        }
    }
}
