package dev.synod.state.pages;

import java.util.Arrays;

/**
 * A list of pages in an array with a gap at the place of the last change. A compaction removes many adjacent
 * pages, and each removal would otherwise move the whole array.
 */
final class PageList {
    private static final int CAPACITY_MIN = 8;

    private Page[] array = new Page[CAPACITY_MIN];
    private int size;
    private int gapAt;

    int size() {
        return size;
    }

    Page get(int index) {
        return array[placeOf(index)];
    }

    void set(int index, Page page) {
        array[placeOf(index)] = page;
    }

    private int placeOf(int index) {
        return index < gapAt ? index : index + array.length - size;
    }

    void add(int index, Page page) {
        if (size == array.length) {
            resize(2 * size);
        }
        moveGap(index);
        array[gapAt++] = page;
        size++;
    }

    Page remove(int index) {
        moveGap(index);
        int place = placeOf(index);
        Page page = array[place];
        Arrays.fill(array, place, place + 1, null);
        size--;
        if (array.length > CAPACITY_MIN && size < array.length / 4) {
            resize(array.length / 2);
        }
        return page;
    }

    /** A list with the same pages. */
    PageList copy() {
        var copy = new PageList();
        copy.array = array;
        copy.size = size;
        copy.gapAt = gapAt;
        copy.resize(size);
        return copy;
    }

    private void resize(int capacity) {
        var next = new Page[capacity];
        int after = size - gapAt;
        System.arraycopy(array, 0, next, 0, gapAt);
        System.arraycopy(array, array.length - after, next, capacity - after, after);
        array = next;
    }

    /** The gap holds no references, so that the collector can free pages that the pool drops. */
    private void moveGap(int to) {
        int gap = array.length - size;
        if (to < gapAt) {
            System.arraycopy(array, to, array, to + gap, gapAt - to);
            Arrays.fill(array, to, Math.min(gapAt, to + gap), null);
        } else if (to > gapAt) {
            System.arraycopy(array, gapAt + gap, array, gapAt, to - gapAt);
            Arrays.fill(array, Math.max(to, gapAt + gap), to + gap, null);
        }
        gapAt = to;
    }
}
