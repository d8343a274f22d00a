/**
 * Connects the operator to the administration port of members.
 *
 * <p>In: the addresses of pods, the operator's certificates, and commands. Out: what members report about
 * themselves, their metrics with names, what a quorum confirmed, or why a command failed. May touch: gRPC,
 * and sockets to pods; not the Kubernetes API.
 */
@NullMarked
package dev.synod.operator.members;

import org.jspecify.annotations.NullMarked;
