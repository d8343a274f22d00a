/**
 * Receives backups from members, and keeps them in folders: how the files are named, and which ones are
 * deleted.
 *
 * <p>It may touch the backup format of {@code storage}, and in a folder only the backups.
 */
@NullMarked
package dev.synod.admin.backup;

import org.jspecify.annotations.NullMarked;
