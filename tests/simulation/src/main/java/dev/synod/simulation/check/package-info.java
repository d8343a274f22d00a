/**
 * Checks the invariants of the protocol independently of the code under test.
 *
 * <p>In: what the world reports after every event (frames that leave, batches that become durable, the
 * members' state), and at the end the history of the clients' operations with the decided log. Out: nothing,
 * or a {@link dev.synod.simulation.check.Violation} that names the invariant of
 * {@code docs/internals/protocol.md}.
 *
 * <p>It may read the values of the protocol, but never changes a member. It uses no clock, thread or
 * randomness.
 */
@NullMarked
package dev.synod.simulation.check;

import org.jspecify.annotations.NullMarked;
