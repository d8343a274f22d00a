package dev.synod.simulation.check;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The operations that a search has completed, by their positions in the history. The search remembers a copy
 * at each step, so a copy must be small even if the history is long.
 *
 * <p>Operations that are known to have happened get their bits in the order of their calls. Their part of the
 * set is then a long run of ones, a few mixed bits, and zeros. The other operations may never be completed,
 * so they come last. A copy needs at most two words for every 64 of them.
 */
final class OperationSet {
    private final int[] bitOf;
    private final long[] words;

    OperationSet(List<? extends Operation<?, ?>> history) {
        List<Integer> order = IntStream.range(0, history.size()).boxed()
                .sorted(Comparator.<Integer, Boolean>comparing(i -> !history.get(i).happened())
                        .thenComparingLong(i -> history.get(i).calledAt()))
                .toList();
        bitOf = new int[order.size()];
        for (int bit = 0; bit < order.size(); bit++) {
            bitOf[order.get(bit)] = bit;
        }
        words = new long[Math.ceilDiv(order.size(), Long.SIZE)];
    }

    void add(int operation) {
        words[bitOf[operation] / Long.SIZE] |= mask(operation);
    }

    void remove(int operation) {
        words[bitOf[operation] / Long.SIZE] &= ~mask(operation);
    }

    private long mask(int operation) {
        return 1L << (bitOf[operation] % Long.SIZE);
    }

    /**
     * The index and the value of each word that differs from the one before it. The word before the first
     * counts as 0. Two sets of one history are equal exactly if these arrays are equal.
     */
    long[] packed() {
        long[] packed = new long[8];
        int length = 0;
        long previous = 0;
        for (int index = 0; index < words.length; index++) {
            if (words[index] != previous) {
                if (length == packed.length) {
                    packed = Arrays.copyOf(packed, 2 * length);
                }
                previous = words[index];
                packed[length++] = index;
                packed[length++] = previous;
            }
        }
        return Arrays.copyOf(packed, length);
    }
}
