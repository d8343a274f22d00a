/**
 * Synod's locks for ShedLock, with or without Spring.
 *
 * <p>In: ShedLock's requests for the lock of a job. Out: calls of the Java client. It may use the client, the
 * core of ShedLock, and SLF4J, which ShedLock brings.
 */
@NullMarked
package dev.synod.shedlock;

import org.jspecify.annotations.NullMarked;
