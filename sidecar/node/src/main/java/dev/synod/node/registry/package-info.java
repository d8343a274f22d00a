/**
 * The list of all front ends. Only the wiring of the process uses it.
 */
@NullMarked
package dev.synod.node.registry;

import org.jspecify.annotations.NullMarked;
