/**
 * Sorted byte strings in pages that are reused, so that a large state consists of few objects and a write
 * leaves no garbage in the old generation.
 *
 * <p>In: the bytes of elements, and their order as a {@link dev.synod.state.pages.Probe}. Out: cursors, and
 * captures that another thread can read while the elements change. The layout of pages depends on the history
 * of a member, so nothing that members share may depend on it.
 *
 * <p>It may use {@code java.base} and {@code bytes}.
 */
@NullMarked
package dev.synod.state.pages;

import org.jspecify.annotations.NullMarked;
