/**
 * Probes and metrics over HTTP, for kubelets and Prometheus. Names of applications need a token. Only the pod
 * itself can change something: it can let its agent resign.
 *
 * <p>In: GET requests. Out: the state of the process as short texts. May touch: Netty's HTTP, Micrometer, and
 * the status in {@code loop}. It has its own event loop, and uses that of the member only for information
 * that no other thread has.
 */
@NullMarked
package dev.synod.node.probe;

import org.jspecify.annotations.NullMarked;
