package dev.synod.e2e.workload;

import dev.synod.client.Coordination;
import dev.synod.client.CoordinationException;
import dev.synod.client.Value;
import java.util.OptionalLong;

/**
 * The operations on values of one protocol. They throw {@link CoordinationException} or {@link CallFailed}.
 */
interface ValueApi {
    /** A value and the revision of its last change. */
    record Found(String value, long revision) {
        static final Found NOTHING = new Found("", 0);
    }

    /** Reads linearizably. */
    Found get(String key);

    /** Returns the revision of the change. */
    long put(String key, String value);

    /** Writes if the key is at the revision that the last {@link #get} returned. */
    OptionalLong putIf(String key, String value, long revision);

    /** The operations of the Java client. */
    static ValueApi of(Coordination coordination) {
        return new ValueApi() {
            @Override
            public Found get(String key) {
                return coordination.values().get(key)
                        .map(found -> new Found(found.value().text(), found.modRevision()))
                        .orElse(Found.NOTHING);
            }

            @Override
            public long put(String key, String value) {
                return coordination.values().put(key, Value.of(value));
            }

            @Override
            public OptionalLong putIf(String key, String value, long revision) {
                return coordination.values().putIf(key, Value.of(value), revision);
            }
        };
    }
}
