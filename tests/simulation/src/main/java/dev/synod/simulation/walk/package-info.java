/**
 * The exhaustive search: it tries every order of events in a small group of real members, breadth first, and
 * skips states that it has already seen.
 *
 * <p>In: {@link dev.synod.simulation.walk.WalkOptions}, the bounds of a walk. Out: a
 * {@link dev.synod.simulation.walk.WalkReport}: the number of states, and whether all were visited, or the
 * shortest sequence of events that violates an invariant. {@link dev.synod.simulation.walk.WalkSuite}
 * contains the walks that a build runs.
 *
 * <p>It may touch {@code paxos} and {@code bytes} only. Threads and the clock are in {@code ParallelRunner}
 * alone.
 */
@NullMarked
package dev.synod.simulation.walk;

import org.jspecify.annotations.NullMarked;
