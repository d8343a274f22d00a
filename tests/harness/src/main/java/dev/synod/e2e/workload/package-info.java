/**
 * A typical application in a container beside a sidecar: it acquires locks, leads, reads and writes.
 *
 * <p>In: SYNOD_ENDPOINT and the other environment variables of the client, and the rate of operations. Out:
 * its history on standard output as lines of JSON, and {@link dev.synod.e2e.workload.Line} to parse them. May
 * touch: the client, and the clients of HTTP and ZooKeeper.
 */
@NullMarked
package dev.synod.e2e.workload;

import org.jspecify.annotations.NullMarked;
