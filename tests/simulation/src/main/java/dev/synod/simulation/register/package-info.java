/**
 * The subject that tests {@code paxos} and {@code storage} alone: the consensus core over a volume, with a
 * small replicated state machine of registers and lists, and its clients.
 *
 * <p>In: the functions of a {@link dev.synod.simulation.port.Machine}, and the requests of clients. Out:
 * frames, disk operations and replies, and the {@link dev.synod.simulation.port.Workload} that sends the
 * requests and reads the replies.
 *
 * <p>It may touch the consensus core, storage, and the ports of the simulation, but not the world behind
 * them.
 */
@NullMarked
package dev.synod.simulation.register;

import org.jspecify.annotations.NullMarked;
