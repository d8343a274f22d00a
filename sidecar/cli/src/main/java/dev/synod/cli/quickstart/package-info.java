/**
 * The quickstart: it puts load on a cluster, kills the leader, and reports what the clients saw.
 *
 * <p>In: a local cluster of {@code dev.synod.cli.dev}, or pods. Out: the progress and the figures of the run.
 * It may use the client, and start and stop the members of its own cluster.
 */
@NullMarked
package dev.synod.cli.quickstart;

import org.jspecify.annotations.NullMarked;
