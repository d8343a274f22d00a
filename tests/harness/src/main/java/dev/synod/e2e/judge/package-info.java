/**
 * Checks the answers that applications received against the guarantees of Synod.
 *
 * <p>In: lines of the workload from any source, and the current values. Out: numbers, or a violation. May
 * touch: the checkers of the simulation, but nothing of Kubernetes.
 */
@NullMarked
package dev.synod.e2e.judge;

import org.jspecify.annotations.NullMarked;
