/**
 * The rules of groups: how replicas share shards, with one owner for each. The leading member runs the
 * {@link dev.synod.group.Planner}, and the stream {@code Hold} of a sidecar runs a
 * {@link dev.synod.group.GroupClaim} for each replica. The simulator runs both.
 *
 * <p>In: the state of a member and the time of day; the settings of a replica, views of its group, the ends
 * of blocks, and the results of calls. Out: writes of plans; calls, and the starts and signals of blocks.
 *
 * <p>It is deterministic: clocks, timers and calls come through {@link dev.synod.claim.ClaimSession} and
 * {@link dev.synod.group.GroupOwner}. Nobody changes a set of shards after it has become part of a record.
 */
@NullMarked
package dev.synod.group;

import org.jspecify.annotations.NullMarked;
