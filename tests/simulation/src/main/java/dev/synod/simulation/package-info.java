/**
 * The command {@code tests/simulation/run}: it reads the command line, starts runs on a few threads, and
 * prints their results.
 *
 * <p>In: arguments, and a file with faults. Out: text, JSON, an HTML page, and the exit status. Only this
 * package uses threads, a real clock and files. Each run uses one thread.
 *
 * <p>It may touch every package of the simulator.
 */
@NullMarked
package dev.synod.simulation;

import org.jspecify.annotations.NullMarked;
