package dev.synod.state;

import dev.synod.bytes.Bytes;
import java.util.List;

/**
 * A session of an application. The leader decides by its clock whether the application is alive, and ends the
 * session with {@link Command.ExpireSession}.
 *
 * @param id its number, which is not secret and is never used again, not even after a {@link Command.NewEra}
 * @param ttlMillis how long the session lives after its last renewal
 * @param identity a description of the application, free text
 * @param labels its labels, ascending by key
 * @param secretHash SHA-256 of the secret that is needed to attach
 * @param attachGeneration the number of times that the session was attached
 * @param ackedBelow the client has the replies of all requests below this id
 */
public record Session(
        long id, int ttlMillis, String identity, List<Label> labels, Bytes secretHash, long attachGeneration,
        long ackedBelow) {

    /**
     * The Kubernetes namespace of its client; empty if it has none. A client that uses all labels leaves no
     * space for that one, so all such clients count as one team.
     */
    String team() {
        for (Label label : labels) {
            if (label.key().equals(Label.KUBERNETES_NAMESPACE)) {
                return label.value();
            }
        }
        return labels.size() < Limits.LABELS_MAX ? "" : "(unknown)";
    }

    Session attached() {
        return new Session(id, ttlMillis, identity, labels, secretHash, attachGeneration + 1, ackedBelow);
    }

    Session acknowledgedBelow(long request) {
        return new Session(id, ttlMillis, identity, labels, secretHash, attachGeneration, request);
    }
}
