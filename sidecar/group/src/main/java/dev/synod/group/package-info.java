/**
 * The rules of groups: how replicas share shards, with one owner for each. The stream {@code Hold} of the
 * sidecar and the simulator run them.
 *
 * <p>In: the settings of a replica, views of its group, the ends of blocks, and the results of calls. Out:
 * calls, and the starts and signals of blocks.
 *
 * <p>It is deterministic: clocks, timers and calls come through {@link dev.synod.claim.ClaimSession} and
 * {@link dev.synod.group.GroupOwner}. Nobody changes a set of shards after it has become part of a record.
 */
@NullMarked
package dev.synod.group;

import org.jspecify.annotations.NullMarked;
