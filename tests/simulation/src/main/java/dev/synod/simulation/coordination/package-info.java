/**
 * The whole member in the simulator: {@code dev.synod.member.Member} over a volume, the applications of its
 * machine, and the oracles of sessions, claims, values and watches.
 *
 * <p>In: the functions of a {@link dev.synod.simulation.port.Machine}, and the requests of applications. Out:
 * frames, disk operations and replies, and the {@link dev.synod.simulation.port.Workload} that sends the
 * requests and reads the replies.
 *
 * <p>It may touch the member with the modules that it uses, and the ports of the simulation, but not the
 * world behind them.
 */
@NullMarked
package dev.synod.simulation.coordination;

import org.jspecify.annotations.NullMarked;
