package dev.synod.operator.api;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Status;
import io.fabric8.kubernetes.api.model.StatusBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import org.jspecify.annotations.Nullable;

/**
 * One object from the API server, which may be unreadable.
 *
 * @param version its resource version
 * @param object null if it cannot be used. A cluster or a binding is usable without its unreadable values
 * @param problem what cannot be read; empty if everything can
 * @param bytes the heap that it needs, roughly
 */
record Received<R extends HasMetadata>(String kind, Key key, String uid, String version, @Nullable R object,
        String problem, long bytes) {
    /**
     * The object, for a caller that must not skip it.
     *
     * @throws KubernetesClientException if it cannot be used
     */
    R require() {
        if (object == null) {
            throw unreadable("the operator cannot read the %s %s: %s. Correct this value"
                    .formatted(kind, key.name(), problem));
        }
        return object;
    }

    /** The reason is in a status, because the library replaces an exception with a copy of its own type. */
    static KubernetesClientException unreadable(String message) {
        Status status = new StatusBuilder().withCode(ApiFailures.UNPROCESSABLE)
                .withReason(UnreadableObjects.REASON).withMessage(message).build();
        return new KubernetesClientException(status);
    }
}
