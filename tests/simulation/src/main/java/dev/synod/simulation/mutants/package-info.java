/**
 * The catalogue of planted bugs, and the search for each one. It shows that the workload, the faults and the
 * checkers together find such a bug.
 *
 * <p>In: a function that runs a seed with a planted bug. Out: the number of seeds until the bug was found,
 * and the violated invariant. If no seed finds the bug, the simulator has failed.
 */
@NullMarked
package dev.synod.simulation.mutants;

import org.jspecify.annotations.NullMarked;
