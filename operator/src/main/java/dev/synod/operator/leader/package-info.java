/**
 * Gives the label {@code synod.dev/leader} to the pod that leads an election, so that a Service can select
 * it.
 *
 * <p>In: the pods with the label {@code synod.dev/candidate}, and the answers of their agents. Out: labels
 * and events of these pods. May touch: the API server, the probe ports of these pods, the clock.
 * {@code LeaderRule} decides, and uses none of them.
 */
@NullMarked
package dev.synod.operator.leader;

import org.jspecify.annotations.NullMarked;
