/** Tests of the HTTP API, over real connections on loopback. */
@NullUnmarked
package dev.synod.node.front.http;

import org.jspecify.annotations.NullUnmarked;
