/**
 * The subject {@code agents}: the production {@link dev.synod.agent.AgentCore} and
 * {@link dev.synod.claim.Claim} between applications and whole members, with connections that break, hang,
 * and close at one end. The other subjects with agents add jobs and groups: see {@code Theme}.
 *
 * <p>In: the knobs of a run, and its {@link dev.synod.simulation.port.Outside}. Out: violations of what was
 * promised to applications. The applications, and the code of {@code sidecar/node} that uses gRPC, are
 * models. It may touch {@code agent}, {@code claim}, {@code job}, {@code group}, {@code member},
 * {@code state}, and the packages {@code port}, {@code check} and {@code coordination} of the simulator.
 */
@NullMarked
package dev.synod.simulation.agents;

import org.jspecify.annotations.NullMarked;
