/**
 * The stream {@code Hold}, at members and agents: a client of the other services that runs in the sidecar.
 *
 * <p>In: pings, and requests to hold and drop locks, leaderships, keys and runs of jobs. Out: guarantees,
 * grants and their ends.
 *
 * <p>It only calls the services of the native API, so their limits, rights and rules for sessions apply.
 * Everything runs on the event loop.
 */
@NullMarked
package dev.synod.node.hold;

import org.jspecify.annotations.NullMarked;
