package dev.synod.group;

import dev.synod.bytes.SeededRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Rows in which any few dimensions have all combinations of their values. Each row starts from a combination
 * that is missing, and then takes the value of each further dimension that adds most others.
 */
final class CoveringArray {
    private static final int UNSET = -1;

    private final int[] sizes;
    private final List<Subset> subsets = new ArrayList<>();
    private final SeededRandom random;

    /** Some dimensions, and the combinations of their values that no row has yet. */
    private record Subset(List<Integer> dimensions, BitSet missing) {}

    private CoveringArray(int[] sizes, int strength, long seed) {
        this.sizes = sizes.clone();
        this.random = new SeededRandom(seed);
        for (int mask = 0; mask < 1 << sizes.length; mask++) {
            if (Integer.bitCount(mask) == strength) {
                List<Integer> dimensions = BitSet.valueOf(new long[] {mask}).stream().boxed().toList();
                var missing = new BitSet();
                missing.set(0, dimensions.stream().mapToInt(each -> sizes[each]).reduce(1, (a, b) -> a * b));
                subsets.add(new Subset(dimensions, missing));
            }
        }
    }

    /**
     * Returns the rows.
     *
     * @param sizes the number of values of each dimension
     * @param strength the number of dimensions that are combined
     */
    static List<int[]> rows(int[] sizes, int strength, long seed) {
        var array = new CoveringArray(sizes, strength, seed);
        List<int[]> rows = new ArrayList<>();
        for (Subset subset : array.subsets) {
            while (!subset.missing.isEmpty()) {
                rows.add(array.rowFor(subset));
            }
        }
        return rows;
    }

    private int[] rowFor(Subset first) {
        int[] row = new int[sizes.length];
        Arrays.fill(row, UNSET);
        int index = first.missing.nextSetBit(0);
        for (int dimension : first.dimensions.reversed()) {
            row[dimension] = index % sizes[dimension];
            index /= sizes[dimension];
        }
        IntStream.range(0, sizes.length).filter(each -> row[each] == UNSET).forEach(each -> fill(row, each));
        subsets.forEach(subset -> subset.missing.clear(indexIn(subset, row)));
        return row;
    }

    private void fill(int[] row, int dimension) {
        int offset = random.below(sizes[dimension]);
        int best = 0;
        long mostAdded = -1;
        for (int step = 0; step < sizes[dimension]; step++) {
            row[dimension] = (offset + step) % sizes[dimension];
            long added = subsets.stream().filter(subset -> {
                int index = indexIn(subset, row);
                return index != UNSET && subset.missing.get(index);
            }).count();
            if (added > mostAdded) {
                mostAdded = added;
                best = row[dimension];
            }
        }
        row[dimension] = best;
    }

    private int indexIn(Subset subset, int[] row) {
        int index = 0;
        for (int dimension : subset.dimensions) {
            if (row[dimension] == UNSET) {
                return UNSET;
            }
            index = index * sizes[dimension] + row[dimension];
        }
        return index;
    }
}
