/**
 * The common part of all subjects: it opens, formats, recovers, writes and seals a volume, copies snapshots
 * to and from it, and shows the replica to the oracles.
 *
 * <p>In: a {@link dev.synod.simulation.port.Machine}, and the records, frames and snapshot operations that a
 * core requests. Out: disk operations and frames, and callbacks to the subject when data is durable.
 *
 * <p>It may touch the consensus core, storage, and the ports of the simulation, but not the world behind
 * them.
 */
@NullMarked
package dev.synod.simulation.driver;

import org.jspecify.annotations.NullMarked;
