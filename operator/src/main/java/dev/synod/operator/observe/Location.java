package dev.synod.operator.observe;

import org.jspecify.annotations.Nullable;

/**
 * Where a pod was scheduled.
 *
 * @param node the name of its node
 * @param zone null if the node has none, or if it is not known
 * @param whyNoZone why the zone is not known; empty if it is, or if the node has none
 */
public record Location(String node, @Nullable String zone, String whyNoZone) {}
