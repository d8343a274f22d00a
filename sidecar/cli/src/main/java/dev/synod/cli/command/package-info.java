/**
 * What many commands need: durations, input files, notices, the version, and the names that commands had in
 * earlier releases.
 *
 * <p>It may use no other package of {@code synodctl}.
 */
@NullMarked
package dev.synod.cli.command;

import org.jspecify.annotations.NullMarked;
