/**
 * Runs real members in the JVM of an application's tests, which can pause, disconnect, kill and restart them.
 * Contains a JUnit extension.
 *
 * <p>In: calls of a test, on any thread. Out: clusters to which an application connects as in production, and
 * errors if a member has halted. This package makes no decisions of a member. It may use {@code node},
 * {@code client} and the types in their APIs; only the extension uses JUnit.
 */
@NullMarked
package dev.synod.testkit;

import org.jspecify.annotations.NullMarked;
