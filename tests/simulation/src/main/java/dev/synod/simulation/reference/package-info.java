/**
 * A second state machine, written only from {@code docs/internals/state.md}: small, simple and slow. It
 * replays the decided log, and every reply, event and state must equal that of the product. Only this finds
 * bugs that have the same effect on all members.
 *
 * <p>In: commands. Out: replies and views, in the types of the product.
 *
 * <p>It may touch the types of {@code state}, but not the code that applies commands.
 */
@NullMarked
package dev.synod.simulation.reference;

import org.jspecify.annotations.NullMarked;
