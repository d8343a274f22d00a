/**
 * Adds an agent to a pod, for {@code synodctl inject} and for the webhook of the operator.
 *
 * <p>In: the settings of the agent, and a pod or a workload as maps and lists. Out: the same maps and lists,
 * with the agent. They keep all fields that this release does not know.
 *
 * <p>It may use only {@code java.base}, the quantities of the schema, and the oldest accepted release.
 */
@NullMarked
package dev.synod.spec.inject;

import org.jspecify.annotations.NullMarked;
