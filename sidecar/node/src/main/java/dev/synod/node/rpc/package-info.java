/**
 * What every gRPC call of a client passes, at members and agents: the table of methods, the identity of the
 * client, its rights, limits, and the memory for requests and answers.
 *
 * <p>It knows no handler. Front ends and the agent give it their services.
 */
@NullMarked
package dev.synod.node.rpc;

import org.jspecify.annotations.NullMarked;
