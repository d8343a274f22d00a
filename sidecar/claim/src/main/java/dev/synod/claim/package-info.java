/**
 * The rules for claiming, repeating and withdrawing a lock, a set of locks, a leadership or a bound key, for
 * keeping a registration, and for the guarantee after a broken connection. The Java client, the stream
 * {@code Hold} of the sidecar, and the simulator run them. It also has the standing of a pod, which decides
 * what work the pod may claim. This is no API for applications.
 *
 * <p>In: what the owner of a claim wants, and the results of calls. Out: calls, grants and losses.
 *
 * <p>It is deterministic: time, timers, random numbers and calls come through
 * {@link dev.synod.claim.ClaimSession} and {@link dev.synod.claim.ClaimOwner}.
 */
@NullMarked
package dev.synod.claim;

import org.jspecify.annotations.NullMarked;
