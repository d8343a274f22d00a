/**
 * Writes the first volume of a new cluster, from a surviving volume or a backup.
 *
 * <p>It may touch {@code storage}. Of {@code state}, it uses only what reads a state and begins a new era. Of
 * {@code job}, it uses the rules for restored records.
 */
@NullMarked
package dev.synod.admin.volume;

import org.jspecify.annotations.NullMarked;
