/**
 * The native API: {@code synod.coordination.v1} over {@link dev.synod.node.core.Coordinator}.
 *
 * <p>In: gRPC calls of applications, and notices of the member. Out: replies, streams, and statuses with a
 * reason. May touch: {@code rpc}, which every call passes first, and {@code Coordinator}. Runs only on the
 * event loop and never blocks.
 */
@NullMarked
package dev.synod.node.front.grpc;

import org.jspecify.annotations.NullMarked;
