/**
 * TLS 1.3 with mutual authentication between members, agents and operators, and the roles that calls require.
 * Without TLS, secrets in a private folder keep the other users of the machine from a local cluster.
 *
 * <p>In: three PEM files, which may change at any time. Out: TLS contexts for connections, and an interceptor
 * that checks roles. May touch: certificate files, that folder, grpc and the TLS classes of Netty.
 */
@NullMarked
package dev.synod.node.tls;

import org.jspecify.annotations.NullMarked;
