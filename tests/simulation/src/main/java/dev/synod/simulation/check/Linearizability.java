package dev.synod.simulation.check;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Searches for an order of a history that explains every answer and respects real time. It uses the algorithm
 * of Wing and Gong, and remembers pairs of completed operations and state, as Lowe proposed ("Testing for
 * linearizability", 2017). It checks each object separately, because a history is linearizable if the part of
 * each object is (Herlihy and Wing, 1990). <ol>
 * <li>A list contains all calls and returns in the order of time. The search starts at its beginning.
 * <li>A call can be next if the model accepts its answer in the current state, and if the resulting pair was
 * not seen before. Then the operation is removed from the list, and the search starts at the beginning again.
 * <li>A return means that its operation had to come earlier. First, operations with an unknown result that
 * were called by then are tried. They are in a separate list without returns, and can come anywhere or not at
 * all.
 * <li>If none fits, the last removed operation is put back, and the search continues after its call. If there
 * is none, no order exists.
 * <li>The search is complete when no return is left.
 * </ol>
 * Operations with unknown results can make the search extremely long. But few of them must follow each other
 * directly, and usually the next answer shows their effect. So the search first tries only such orders, and
 * then the order in which the history is given. An order that is found in this way is valid, but only a
 * search without these limits can show that there is none.
 */
public final class Linearizability<I, O, S> {
    /** The maximum size of the remembered pairs in 64-bit words: 256 MiB. */
    private static final int MEMORY_WORDS_MAX = 32 << 20;
    /** What a pair needs besides its set: the headers of objects, the entry of the table, and the state. */
    private static final int PAIR_WORDS = 12;

    private final Model<I, O, S> model;
    private final long stepsMax;

    /** @param stepsMax number of operations to try for one object before the search stops */
    public Linearizability(Model<I, O, S> model, long stepsMax) {
        this.model = model;
        this.stepsMax = stepsMax;
    }

    /**
     * Checks a history of many objects.
     *
     * @param keyOf returns the object that an operation concerns
     */
    public <K> Verdict check(List<Operation<I, O>> history, Function<? super I, K> keyOf) {
        Map<K, List<Operation<I, O>>> byKey = new LinkedHashMap<>();
        for (Operation<I, O> operation : history) {
            byKey.computeIfAbsent(keyOf.apply(operation.input()), key -> new ArrayList<>()).add(operation);
        }
        long steps = 0;
        for (Map.Entry<K, List<Operation<I, O>>> object : byKey.entrySet()) {
            switch (check(object.getValue())) {
                case Verdict.Accepted accepted -> steps += accepted.steps();
                case Verdict.Rejected rejected -> {
                    return new Verdict.Rejected("key " + object.getKey() + ": " + rejected.why());
                }
                case Verdict.NotChecked given -> {
                    return new Verdict.NotChecked("key " + object.getKey() + ": " + given.why());
                }
            }
        }
        return new Verdict.Accepted(steps);
    }

    /** Checks a history of one object. */
    public Verdict check(List<Operation<I, O>> history) {
        List<Operation<I, O>> telling = new ArrayList<>(history.size());
        for (Operation<I, O> operation : history) {
            if (operation.output() != null || model.changes(operation.input())) {
                telling.add(operation);
            }
        }
        for (int rowMax = 1; rowMax <= 4; rowMax <<= 1) {
            Verdict verdict = new Search(telling, rowMax, stepsMax / 100).run();
            if (verdict instanceof Verdict.Accepted) {
                return verdict;
            }
        }
        if (explainsInThisOrder(telling)) {
            return new Verdict.Accepted(telling.size());
        }
        return new Search(telling, Integer.MAX_VALUE, stepsMax).run();
    }

    /** Whether the given order of the history already explains it, because its creator may know the order. */
    private boolean explainsInThisOrder(List<Operation<I, O>> operations) {
        S state = model.initial();
        long latestCall = Long.MIN_VALUE;
        for (Operation<I, O> operation : operations) {
            latestCall = Math.max(latestCall, operation.calledAt());
            S after = model.step(state, operation.input(), operation.output());
            if (after == null || operation.returnedAt() < latestCall) {
                return false;
            }
            state = after;
        }
        return true;
    }

    /** Completed operations and the resulting state. */
    private static final class Memory {
        final long[] done;
        final Object state;

        Memory(long[] done, Object state) {
            this.done = done;
            this.state = state;
        }

        @Override
        public int hashCode() {
            return Arrays.hashCode(done) * 31 + state.hashCode();
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Memory memory && Arrays.equals(done, memory.done)
                    && state.equals(memory.state);
        }
    }

    /**
     * Positions in the lists: operation i is called at i and returns at n + i. The list ends at 2n, that of
     * unknown results at 2n + 1.
     */
    private final class Search {
        private final List<Operation<I, O>> operations;
        private final int count;
        private final int rowMax;
        private final long triesMax;
        private final int[] next;
        private final int[] previous;
        private final OperationSet done;
        private final int[] lifted;
        private final int[] rowBefore;
        private final List<S> before = new ArrayList<>();
        private final Set<Memory> seen = new HashSet<>();
        private long seenWords;
        private int depth;
        private int row;
        private int deepest = -1;
        private int returnsLeft;
        private int stuckAt = -1;
        private @Nullable S stuckState;

        Search(List<Operation<I, O>> operations, int rowMax, long triesMax) {
            this.operations = operations;
            this.rowMax = rowMax;
            this.triesMax = triesMax;
            count = operations.size();
            next = new int[2 * count + 2];
            previous = new int[2 * count + 2];
            done = new OperationSet(operations);
            lifted = new int[count];
            rowBefore = new int[count];
            List<Integer> places = new ArrayList<>(2 * count);
            List<Integer> unknown = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                if (operations.get(i).happened()) {
                    places.add(i);
                    places.add(count + i);
                    returnsLeft++;
                } else {
                    unknown.add(i);
                }
            }
            link(places, 2 * count);
            link(unknown, 2 * count + 1);
        }

        /**
         * Sorts calls and returns by time. At the same time, calls come first, so that the operations
         * overlap.
         */
        private void link(List<Integer> places, int end) {
            places.sort((a, b) -> {
                int byTime = Long.compare(timeOf(a), timeOf(b));
                return byTime != 0 ? byTime : Integer.compare(a, b);
            });
            int last = end;
            for (int place : places) {
                next[last] = place;
                previous[place] = last;
                last = place;
            }
            next[last] = end;
            previous[end] = last;
        }

        private long timeOf(int place) {
            return place < count
                    ? operations.get(place).calledAt()
                    : operations.get(place - count).returnedAt();
        }

        Verdict run() {
            S state = model.initial();
            long tries = 0;
            int place = next[2 * count];
            long openUntil = 0;
            while (returnsLeft > 0) {
                if (place >= count && place < 2 * count) {
                    noteStuck(place, state);
                    openUntil = timeOf(place);
                    place = row < rowMax ? next[2 * count + 1] : 2 * count + 1;
                }
                boolean exhausted = place == 2 * count + 1
                        || (!operations.get(place).happened()
                                && operations.get(place).calledAt() > openUntil);
                if (exhausted) {
                    if (depth == 0) {
                        return new Verdict.Rejected(explain());
                    }
                    int back = lifted[depth - 1];
                    state = before.removeLast();
                    putBack(back);
                    place = next[back];
                    openUntil = timeOf(firstReturn());
                    continue;
                }
                if (++tries > triesMax || seenWords > MEMORY_WORDS_MAX) {
                    return new Verdict.NotChecked(
                            "could not be checked: no order of " + count + " operations found in " + tries
                                    + " steps");
                }
                S after = tryNext(place, state);
                if (after == null) {
                    place = next[place];
                    continue;
                }
                before.add(state);
                lift(place);
                state = after;
                place = next[2 * count];
            }
            return new Verdict.Accepted(tries);
        }

        private int firstReturn() {
            int place = next[2 * count];
            while (place < count) {
                place = next[place];
            }
            return place;
        }

        private @Nullable S tryNext(int operation, S state) {
            Operation<I, O> tried = operations.get(operation);
            S after = model.step(state, tried.input(), tried.output());
            if (after == null || (!tried.happened() && after.equals(state))) {
                return null; // the result is unknown and there is no effect, so it can be left out
            }
            if (row > 0 && limited() && tried.happened() && fitsBeforeRow(tried)) {
                return null; // this operation did not need the row
            }
            done.add(operation);
            long[] packed = done.packed();
            done.remove(operation);
            if (!seen.add(new Memory(packed, after))) {
                return null;
            }
            seenWords += PAIR_WORDS + packed.length;
            return after;
        }

        private boolean limited() {
            return rowMax != Integer.MAX_VALUE;
        }

        private boolean fitsBeforeRow(Operation<I, O> tried) {
            return model.step(before.get(depth - row), tried.input(), tried.output()) != null;
        }

        private void lift(int operation) {
            done.add(operation);
            rowBefore[depth] = row;
            lifted[depth++] = operation;
            unlink(operation);
            if (operations.get(operation).happened()) {
                row = 0;
                unlink(count + operation);
                returnsLeft--;
            } else {
                row++;
            }
        }

        /** Operations are put back in the opposite order, so that they have their previous neighbours. */
        private void putBack(int operation) {
            done.remove(operation);
            row = rowBefore[--depth];
            if (operations.get(operation).happened()) {
                relink(count + operation);
                returnsLeft++;
            }
            relink(operation);
        }

        private void unlink(int place) {
            next[previous[place]] = next[place];
            previous[next[place]] = previous[place];
        }

        private void relink(int place) {
            next[previous[place]] = place;
            previous[next[place]] = place;
        }

        private void noteStuck(int place, S state) {
            if (depth > deepest) {
                deepest = depth;
                stuckAt = place - count;
                stuckState = state;
            }
        }

        private String explain() {
            return "no order explains " + operations.get(stuckAt) + ": the longest one found places "
                    + deepest + " of "
                    + count + " operations before it and leaves " + stuckState;
        }
    }
}
