/**
 * Simulates the machines, disks, network and clocks of a cluster, and their faults, with one thread and one
 * queue of events in virtual time.
 *
 * <p>In: a seed, the {@link dev.synod.simulation.port.Subject} under test, and, to repeat or reduce a run,
 * its {@link dev.synod.simulation.port.Knobs} and {@link dev.synod.simulation.port.Fault}s. Out: a
 * {@link dev.synod.simulation.port.RunResult}. {@link dev.synod.simulation.world.SimulationRun} is the entry
 * point.
 *
 * <p>It may touch the ports, the simulated disk, and the few values of the protocol that an operator needs.
 * It does not depend on the programs that run on its machines.
 */
@NullMarked
package dev.synod.simulation.world;

import org.jspecify.annotations.NullMarked;
