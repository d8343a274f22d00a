/**
 * What many commands need: durations, input files, notices, and the version.
 *
 * <p>It may use no other package of {@code synodctl}.
 */
@NullMarked
package dev.synod.cli.command;

import org.jspecify.annotations.NullMarked;
