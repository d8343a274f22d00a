/**
 * {@code synodctl}, the command line of Synod for people and scripts.
 *
 * <p>In: a command line, files, and the answers of sidecars and of members' admin ports. Out: text, JSON or
 * YAML on standard output, errors of one line, and an exit status of
 * {@link dev.synod.admin.failure.ExitStatus}.
 *
 * <p>It may touch the client, the admin API and, for volumes, {@code storage}. It makes no decisions for a
 * cluster.
 */
@NullMarked
package dev.synod.cli;

import org.jspecify.annotations.NullMarked;
