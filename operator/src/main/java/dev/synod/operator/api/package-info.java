/**
 * Connects to the API server, and keeps watched objects in memory.
 *
 * <p>In: the address of the API server, and what to remember of each object. Out: clients whose dead
 * connections are replaced, objects of a bounded size, and caches with a limit in bytes. May touch: the API
 * server, the file with its authorities, the monotonic clock. Writes nothing.
 */
@NullMarked
package dev.synod.operator.api;

import org.jspecify.annotations.NullMarked;
