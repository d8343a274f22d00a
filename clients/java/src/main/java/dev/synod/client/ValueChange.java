package dev.synod.client;

import java.util.Optional;

/**
 * A change of one key.
 *
 * @param key the key
 * @param revision the revision of the change; all changes of one transaction have the same
 * @param now the new value; empty if the key was deleted
 */
public record ValueChange(String key, long revision, Optional<KeyValue> now) {}
