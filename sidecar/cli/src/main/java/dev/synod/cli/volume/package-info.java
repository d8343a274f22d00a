/**
 * The commands that inspect volumes, and start a new cluster from a surviving volume or a backup.
 *
 * <p>In: folders and backup files. Out: reports, and the volume for the only member of a new cluster.
 */
@NullMarked
package dev.synod.cli.volume;

import org.jspecify.annotations.NullMarked;
