/**
 * Code that both HTTP ports share: places for connections, and answers that are sent as fast as the client
 * reads. Also the client with which an agent calls its application.
 *
 * <p>In: channels and complete answers. Out: HTTP in pieces. May touch: Netty. Each object belongs to the
 * event loop of its port.
 */
@NullMarked
package dev.synod.node.http;

import org.jspecify.annotations.NullMarked;
