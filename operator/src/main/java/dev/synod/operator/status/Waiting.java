package dev.synod.operator.status;

import dev.synod.crd.CoordinationClusterStatus;
import dev.synod.operator.plan.Decision;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Measures how long the operator has only waited for one cluster. Conditions cannot show that, because they
 * are the same during a long change and during one that is stuck. One pass at a time may use it.
 */
public final class Waiting {
    /** The limit if the cause is unknown. A large state is copied or restored sooner. */
    static final Duration UNEXPLAINED_MAX = Duration.ofMinutes(30);

    private @Nullable Long generation;
    private Instant since;

    /** Starts to measure. A cluster that another operator found stalled remains so. */
    public Waiting(Optional<CoordinationClusterStatus> stored, Instant now) {
        generation = stored.map(CoordinationClusterStatus::observedGeneration).orElse(null);
        boolean isStalled = stored.stream().flatMap(status -> status.conditions().stream())
                .anyMatch(it -> it.isTrue("Stalled"));
        since = isStalled ? now.minus(UNEXPLAINED_MAX) : now;
    }

    /** The time for which all passes up to this one have waited, with this generation of the spec. */
    public Duration after(PassResult outcome, @Nullable Long current, Instant now) {
        if (!(outcome instanceof PassResult.Decided(Decision.Await _))
                || !Objects.equals(current, generation)) {
            generation = current;
            since = now;
        }
        return Duration.between(since, now);
    }
}
