package dev.synod.state.pages;

/** A key to search for in {@link SortedPages}. */
@FunctionalInterface
public interface Probe {
    /**
     * Compares this key with the key of an element.
     *
     * @param array contains the key of the element; valid only during the call
     * @param from the position at which the element begins
     * @return a negative number, 0 or a positive number if this key is before, at or after the element
     */
    int compareTo(byte[] array, int from);
}
