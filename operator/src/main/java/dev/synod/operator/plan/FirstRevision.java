package dev.synod.operator.plan;

import java.time.Instant;
import java.util.OptionalLong;

/**
 * The desired revision of a new cluster.
 *
 * @param number empty for the time of the creation
 */
public record FirstRevision(OptionalLong number) {
    /** For a spec without the field. */
    public static final FirstRevision DEFAULT = new FirstRevision(OptionalLong.empty());

    /**
     * The revision of a cluster that is created now. No cluster uses a million revisions in a second, so the
     * time in microseconds is above all revisions of earlier clusters.
     */
    long at(Instant now) {
        return number.orElse(now.getEpochSecond() * 1_000_000);
    }
}
