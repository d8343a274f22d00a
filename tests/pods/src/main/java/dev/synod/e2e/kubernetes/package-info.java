/**
 * The environment of the scenarios: a namespace, an operator, and clusters with the workload in their pods.
 *
 * <p>In: KUBECONFIG, and system properties that begin with synod.e2e. Out: pods, histories, measured values,
 * and traces of failures. May touch: the API server, its own namespace there, and the processes of its own
 * pods.
 */
@NullMarked
package dev.synod.e2e.kubernetes;

import org.jspecify.annotations.NullMarked;
