package dev.synod.client;

/**
 * A key with its value at one revision.
 *
 * @param key the key
 * @param value the value; empty if only keys were read
 * @param createRevision the revision that created the key, or created it again after it was deleted
 * @param modRevision the revision that set this value
 * @param version the number of puts since the key was created, including the first one
 * @param boundSessionId the session whose end deletes the key, as in {@link Claimant#sessionId}; 0 for none
 */
public record KeyValue(
        String key, Value value, long createRevision, long modRevision, long version, long boundSessionId) {
    static KeyValue of(dev.synod.coordination.v1.KeyValue proto, OwnSessions own) {
        return new KeyValue(proto.getKey(), new Value(proto.getValue()), proto.getCreateRevision(),
                proto.getModRevision(), proto.getVersion(), own.id(proto.getBoundSessionId()));
    }
}
