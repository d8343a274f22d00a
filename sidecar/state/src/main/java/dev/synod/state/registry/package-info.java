/**
 * The registration of stores. It lies above {@code dev.synod.state} and above the package of each store, so
 * that the state machine depends on none of them.
 */
@NullMarked
package dev.synod.state.registry;

import org.jspecify.annotations.NullMarked;
