/**
 * Runs members and agents of the folder distribution as processes, as users do. The training of the AOT
 * caches needs this, and the tools in {@code tests} and {@code bench} use it too. Not shipped.
 *
 * <p>It may touch the processes that it started, a working folder, loopback, and admin ports.
 */
@NullMarked
package dev.synod.launcher;

import org.jspecify.annotations.NullMarked;
