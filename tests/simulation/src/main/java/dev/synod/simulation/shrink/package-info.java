/**
 * Reduces a failed run to the faults and settings that cause the failure.
 *
 * <p>In: a failed run, and a function that repeats it with other knobs and faults. Out: the smallest run
 * found that still violates the same invariant. It does not depend on the subject. The caller passes the
 * clock that limits the search.
 */
@NullMarked
package dev.synod.simulation.shrink;

import org.jspecify.annotations.NullMarked;
