package dev.synod.group;

import java.util.BitSet;
import java.util.Map;

/**
 * The part of a plan that replicas follow.
 *
 * @param shardCount the number of shards that is in force; 0 if no replica asks for shards
 * @param hasPlan if not, nothing is assigned. Replicas then keep their shards until another one waits
 * @param assigned by the id of a replica, the shards that it should run now
 * @param probed by the id of a replica that waits for its probe, the shards that must work there
 * @param stopped the shards that are held, although nobody should run them now
 */
public record Assignment(int shardCount, boolean hasPlan, Map<String, BitSet> assigned,
        Map<String, BitSet> probed, BitSet stopped, BitSet paused) {}
