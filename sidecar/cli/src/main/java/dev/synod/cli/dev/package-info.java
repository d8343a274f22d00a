/**
 * Clusters on this machine. Each member is a process with its own volume and connections.
 *
 * <p>In: a {@code CoordinationCluster} file. Out: processes, their logs, a status line, and a folder with the
 * data of the cluster.
 *
 * <p>This package may start processes, write to the folder of the cluster, call the admin ports of its
 * members, and pass connections on to them. It does what the operator does on Kubernetes, by the same rules.
 */
@NullMarked
package dev.synod.cli.dev;

import org.jspecify.annotations.NullMarked;
