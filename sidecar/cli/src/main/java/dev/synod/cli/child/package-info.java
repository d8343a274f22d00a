/**
 * Runs commands that depend on a lock or a leadership, and stops them in time if it is lost.
 *
 * <p>In: a command line, and how long the lock or leadership is guaranteed. Out: the exit status of the
 * command, or that it was stopped.
 *
 * <p>It may start, signal and end its own processes, and delete their files. Of Synod, it uses only
 * exceptions.
 */
@NullMarked
package dev.synod.cli.child;

import org.jspecify.annotations.NullMarked;
