/**
 * The client of the admin API, which manages one member and, through it, the cluster.
 *
 * <p>In: addresses of admin ports, and changes. Out: statuses.
 *
 * <p>It may touch the admin API's stubs and gRPC.
 */
@NullMarked
package dev.synod.admin.port;

import org.jspecify.annotations.NullMarked;
