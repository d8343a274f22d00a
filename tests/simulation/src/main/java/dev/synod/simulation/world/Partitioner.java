package dev.synod.simulation.world;

import dev.synod.bytes.SeededRandom;
import java.util.ArrayList;
import java.util.List;

/** The kinds of network partitions. */
final class Partitioner {
    /** Which directed links are cut. */
    enum Mode {
        /** Two groups of random sizes. */
        UNIFORM_SIZE,
        /** One machine alone. */
        ISOLATE_ONE,
        /**
         * A ring in which each machine reaches a majority, but no two machines reach the same one (Jepsen).
         */
        MAJORITIES_RING,
        /** Two halves, and one machine that reaches both (Jepsen). */
        BRIDGE,
        /** Each link is cut with a probability of one third. */
        RANDOM_LINKS
    }

    private static final Mode[] MODES = Mode.values();
    private static final int SYMMETRIC = 8;

    private Partitioner() {}

    /** The {@link dev.synod.simulation.port.Fault#amount} for a mode. */
    static long amountOf(Mode mode, boolean symmetric) {
        return (long) mode.ordinal() + (symmetric ? SYMMETRIC : 0);
    }

    /** The number of modes. */
    static int modes() {
        return MODES.length;
    }

    /** The name of the mode in {@code amount}. */
    static String name(long amount) {
        return "partition " + modeOf(amount) + (isSymmetric(amount) ? "" : ", one way");
    }

    /** All names that {@link #name} can return. */
    static List<String> names() {
        List<String> names = new ArrayList<>();
        for (int mode = 0; mode < MODES.length; mode++) {
            names.add(name(mode));
            names.add(name(mode | SYMMETRIC));
        }
        return names;
    }

    private static Mode modeOf(long amount) {
        return MODES[(int) ((amount & 7) % MODES.length)];
    }

    private static boolean isSymmetric(long amount) {
        return (amount & SYMMETRIC) != 0;
    }

    /**
     * The links that are cut among {@code count} machines, as {@code [from][to]}. If the partition is not
     * symmetric, only one direction of each pair is cut. It is the same for all pairs between two sides, so
     * that one side receives frames from the other.
     */
    static boolean[][] cuts(long amount, int count, SeededRandom random) {
        int[] order = shuffled(count, random);
        boolean[][] cuts = new boolean[count][count];
        switch (modeOf(amount)) {
            case UNIFORM_SIZE ->
                    split(cuts, order, count < 2 ? count : (int) random.between(1, count - 1), -1);
            case ISOLATE_ONE -> split(cuts, order, Math.min(1, count), -1);
            case MAJORITIES_RING -> ring(cuts, order);
            case BRIDGE -> split(cuts, order, count / 2, count - 1);
            case RANDOM_LINKS -> links(cuts, random);
        }
        if (!isSymmetric(amount)) {
            oneWay(cuts, order, random);
        }
        return cuts;
    }

    private static int[] shuffled(int count, SeededRandom random) {
        int[] order = new int[count];
        for (int i = 0; i < count; i++) {
            int other = random.below(i + 1);
            order[i] = order[other];
            order[other] = i;
        }
        return order;
    }

    /**
     * Separates the first {@code size} machines of the order from the others, except for the one at position
     * {@code bridge}.
     */
    private static void split(boolean[][] cuts, int[] order, int size, int bridge) {
        for (int a = 0; a < order.length; a++) {
            for (int b = 0; b < order.length; b++) {
                cuts[order[a]][order[b]] = a < size != b < size && a != bridge && b != bridge;
            }
        }
    }

    /** Each machine reaches its neighbours on the ring: on each side as many as it needs for a majority. */
    private static void ring(boolean[][] cuts, int[] order) {
        int count = order.length;
        int reach = (count / 2 + 1) / 2;
        for (int a = 0; a < count; a++) {
            for (int b = 0; b < count; b++) {
                int around = Math.floorMod(b - a, count);
                cuts[order[a]][order[b]] = Math.min(around, count - around) > reach;
            }
        }
        if (count == 3) {
            // In a ring of three, all machines are neighbours. Cut one link, so that one machine is between
            // the others.
            cuts[order[0]][order[2]] = true;
            cuts[order[2]][order[0]] = true;
        }
    }

    private static void links(boolean[][] cuts, SeededRandom random) {
        for (int a = 0; a < cuts.length; a++) {
            for (int b = 0; b < a; b++) {
                boolean cut = random.chance(1.0 / 3);
                cuts[a][b] = cut;
                cuts[b][a] = cut;
            }
        }
    }

    private static void oneWay(boolean[][] cuts, int[] order, SeededRandom random) {
        boolean forward = random.chance(0.5);
        for (int a = 0; a < order.length; a++) {
            for (int b = 0; b < a; b++) {
                int from = forward ? order[b] : order[a];
                int to = forward ? order[a] : order[b];
                cuts[from][to] = false;
            }
        }
    }
}
