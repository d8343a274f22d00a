package dev.synod.operator.tls;

import java.time.Instant;
import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The stored certificates of a cluster.
 *
 * @param authorities null if there are none
 * @param credentials the credentials of each holder whose Secret can be read
 */
public record StoredCertificates(@Nullable Authorities authorities, Map<Holder, Credentials> credentials) {
    public StoredCertificates {
        Map<Holder, Credentials> copy = new EnumMap<>(Holder.class);
        copy.putAll(credentials);
        credentials = copy;
    }

    /** Before anything was created. */
    public static StoredCertificates nothing() {
        return new StoredCertificates(null, Map.of());
    }

    /**
     * Returns the same, but with at least this time as the one at which the agents' credentials were written.
     */
    public StoredCertificates agentsWritten(Instant time) {
        Credentials agents = credentials.get(Holder.CLIENTS);
        if (agents == null || !time.isAfter(agents.written())) {
            return this;
        }
        Map<Holder, Credentials> later = new EnumMap<>(Holder.class);
        later.putAll(credentials);
        later.put(Holder.CLIENTS, new Credentials(agents.own(), agents.trusted(), time));
        return new StoredCertificates(authorities, later);
    }

    StoredCertificates with(Authorities other) {
        return new StoredCertificates(other, credentials);
    }
}
