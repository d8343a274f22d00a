/**
 * Receives backups from members, encrypts them, and keeps them in folders: how the files are named, and which
 * ones are deleted.
 *
 * <p>It may touch the backup format and the keys of {@code storage}, and in a folder only the backups.
 */
@NullMarked
package dev.synod.admin.backup;

import org.jspecify.annotations.NullMarked;
