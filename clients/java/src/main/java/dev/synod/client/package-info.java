/**
 * The client of Synod for Java: sessions, locks, elections, jobs and small values, through the
 * sidecar on localhost.
 *
 * <p>In: calls of the application, on any thread, and messages of its sidecar. Out: handles that know when
 * they are no longer guaranteed, callbacks on separate threads, and typed exceptions. State that several
 * events can change is changed only by the tasks of {@link dev.synod.client.Loop}, one at a time. These tasks
 * run no code of the application, and they do not block.
 *
 * <p>It may use {@code dev.synod.coordination.v1} (its messages and stubs) and the API of gRPC. The transport
 * is found at run time.
 */
@NullMarked
package dev.synod.client;

import org.jspecify.annotations.NullMarked;
