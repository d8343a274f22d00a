/**
 * Reports the health of this operator to the kubelet and to Prometheus, and decides whether it is the active
 * one.
 *
 * <p>In: the threads of passes, and the Lease. Out: responses over HTTP, and renewals of the Lease. May
 * touch: the JDK's HTTP server, the Lease, the Secret and the PodMonitor for metrics, the clock.
 */
@NullMarked
package dev.synod.operator.health;

import org.jspecify.annotations.NullMarked;
