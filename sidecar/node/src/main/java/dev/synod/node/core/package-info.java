/**
 * Basic types that all ports of the process share.
 *
 * <p>In and out: plain values. May touch: no other package of {@code node}.
 */
@NullMarked
package dev.synod.node.core;

import org.jspecify.annotations.NullMarked;
