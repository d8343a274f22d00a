/**
 * What a sidecar knows about its own pod.
 *
 * <p>In: the files of the downward API, and requests of the readiness probe for work. Out: the
 * {@link dev.synod.claim.PodStanding} that all kinds of work ask, and the answers of that probe.
 *
 * <p>It decides nothing itself. It may use {@code core}, {@code probe}, {@code rpc} and {@code settings}.
 */
@NullMarked
package dev.synod.node.pod;

import org.jspecify.annotations.NullMarked;
