package dev.synod.state.tree;

/**
 * An element that is counted in the size and the digest of the state. Both are remembered, so that removing
 * an element costs nothing.
 *
 * @param hash the hash of its form
 * @param formBytes size of its form
 */
record Counted<E extends TreeElement>(E element, long hash, int formBytes) {}
