/**
 * Disks in memory that fail like real disks, for the simulator and the tests of storage.
 *
 * <p>In: the calls of the {@link dev.synod.storage.Disk} port, and faults: crashes, bit rot, lost or
 * misdirected writes, and a full disk. Out: the bytes that a process would read, and the number of faults
 * that took effect.
 *
 * <p>It may touch only memory and the seeded generator that the caller passes.
 */
@NullMarked
package dev.synod.simulation.disk;

import org.jspecify.annotations.NullMarked;
