package dev.synod.client;

import java.util.Map;

/**
 * The owner of a lock or the candidate of an election, with its session.
 *
 * @param sessionId the session: {@link Session#id} if it belongs to this client, or else the number of the
 *     session
 * @param owner the name of the owner or candidate within the session
 * @param identity the name of the client that has the session; empty if the sidecar does not know it
 * @param labels the labels of that client; empty if the sidecar does not know them
 */
public record Claimant(long sessionId, String owner, String identity, Map<String, String> labels) {
    static Claimant of(dev.synod.coordination.v1.Claimant proto, OwnSessions own) {
        return new Claimant(own.id(proto.getSessionId()), proto.getOwnerId(), proto.getIdentity(),
                Map.copyOf(proto.getLabelsMap()));
    }
}
