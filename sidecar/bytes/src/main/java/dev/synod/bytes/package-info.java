/**
 * What all binary formats are made of: readers and writers of numbers and text, and operations on byte
 * arrays. The random numbers of deterministic code are here too.
 *
 * <p>It may touch values of {@code java.base} only: no clock, thread, disk, network or logger.
 */
@NullMarked
package dev.synod.bytes;

import org.jspecify.annotations.NullMarked;
