/** Tests of the native API, over a real server on loopback. */
@NullUnmarked
package dev.synod.node.rpc;

import org.jspecify.annotations.NullUnmarked;
