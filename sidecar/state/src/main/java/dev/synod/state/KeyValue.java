package dev.synod.state;

import dev.synod.bytes.Bytes;

/**
 * A key and its value at some revision.
 *
 * @param key the key
 * @param value the value
 * @param createRevision revision of the put that created the key, or created it again
 * @param modRevision revision of the put of this value
 * @param version number of puts since {@code createRevision}, including that one
 * @param session the session whose end deletes the key; 0 for none
 */
public record KeyValue(
        String key, Bytes value, long createRevision, long modRevision, long version, long session) {}
