/**
 * The basic types of all commands: exit statuses, errors, durations, input files, the version, and the names
 * that commands had in earlier releases.
 *
 * <p>It may use picocli and {@code dev.synod.api}, and no other package of {@code synodctl}.
 */
@NullMarked
package dev.synod.cli.command;

import org.jspecify.annotations.NullMarked;
