/**
 * Adds agents to workloads, so that they can use a cluster.
 *
 * <p>In: Kubernetes manifests as YAML. Out: the same manifests with a native sidecar, and with SYNOD_ENDPOINT
 * in each container.
 *
 * <p>It may use the YAML library and {@code dev.synod.spec.inject}, which describes the agent, but no
 * cluster.
 */
@NullMarked
package dev.synod.cli.inject;

import org.jspecify.annotations.NullMarked;
