/**
 * The program {@code synod-backup}, which the operator runs in Jobs: it keeps backups in a bucket or a
 * folder, and writes the first volume of a new cluster from one.
 *
 * <p>In: the admin port of a member, a store, and a key. Out: verified backups, or a volume.
 *
 * <p>It may use {@code dev.synod.admin} and the AWS SDK. No other program has this package on its class path.
 */
@NullMarked
package dev.synod.backup;

import org.jspecify.annotations.NullMarked;
