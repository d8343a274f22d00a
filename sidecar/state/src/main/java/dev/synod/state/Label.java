package dev.synod.state;

/**
 * A label of a session, for example its pod or container.
 *
 * @param key the key, which is unique within the session
 * @param value free text
 */
public record Label(String key, String value) {
    /** The key for the Kubernetes namespace of the client. Only members set it, from a certificate. */
    public static final String KUBERNETES_NAMESPACE = "synod.dev/namespace";
}
