package dev.synod.client;

import java.util.List;

/**
 * The keys and values of a range at one revision.
 *
 * @param values the keys and values, ordered by key
 * @param revision the revision of the list; to continue with a watch, begin at the next one
 */
public record Listing(List<KeyValue> values, long revision) {}
