/**
 * Turns what went wrong into an exit status and a message of one line.
 *
 * <p>In: exceptions of commands, calls and volumes. Out: the statuses that synodctl and synod-backup share.
 */
@NullMarked
package dev.synod.admin.failure;

import org.jspecify.annotations.NullMarked;
