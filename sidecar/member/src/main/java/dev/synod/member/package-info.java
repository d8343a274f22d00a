/**
 * One member as a pure state machine: the protocol of {@code paxos} joined with the replicated {@code state}.
 *
 * <p>In: {@link dev.synod.member.MemberEvent}s (time, peer frames, completed writes, what clients ask). Out:
 * {@link dev.synod.member.MemberEffects} (records to make durable, frames to send, answers, notifications for
 * watches and sessions). Only this package is responsible for the timers of sessions and their renewals, the
 * end of sessions, forwarding to the leader, when a read may be served, the progress of watches, when a
 * snapshot is taken, and the comparison of digests.
 *
 * <p>Each further protocol is a {@link dev.synod.member.Part} in a package of its own.
 *
 * <p>It may touch {@code paxos}, {@code state}, {@code group} and values of {@code java.base}: no clock,
 * thread, disk, network, logger, or randomness of its own.
 */
@NullMarked
package dev.synod.member;

import org.jspecify.annotations.NullMarked;
