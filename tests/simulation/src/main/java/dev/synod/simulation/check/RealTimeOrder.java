package dev.synod.simulation.check;

import java.util.ArrayList;
import java.util.List;

/**
 * Checks that the order of a log respects real time: no operation returned before an operation with a lower
 * position was called. Operations with the same position have no order.
 */
public final class RealTimeOrder {
    /**
     * @param place position in the order of the log
     * @param calledAt time on the common clock of the clients
     * @param returnedAt {@link Operation#NEVER} if unknown
     * @param changes whether it is more than a read
     * @param what description for messages
     */
    private record Placed(long place, long calledAt, long returnedAt, boolean changes, Object what) {}

    private final List<Placed> operations = new ArrayList<>();

    /** Creates a check without any operations. */
    public RealTimeOrder() {}

    /**
     * Adds an operation, at {@code 2i} if it changed something at index i, and at {@code 2i + 1} if it read
     * the result.
     */
    public void add(long place, long calledAt, long returnedAt, boolean changes, Object what) {
        operations.add(new Placed(place, calledAt, returnedAt, changes, what));
    }

    /**
     * Checks all operations.
     *
     * @throws Violation "real-time", or "stale-read" if a read has too low a position
     */
    public void check() {
        operations.sort((a, b) -> Long.compare(a.place(), b.place()));
        int end = operations.size();
        Placed earliest = null;
        while (end > 0) {
            int start = end - 1;
            while (start > 0 && operations.get(start - 1).place() == operations.get(end - 1).place()) {
                start--;
            }
            for (Placed operation : operations.subList(start, end)) {
                if (earliest != null && earliest.returnedAt() < operation.calledAt()) {
                    throw new Violation(operation.changes() ? "real-time" : "stale-read",
                            operation.what() + " was called after the return of " + earliest.what()
                                    + ", which stands behind it in the log");
                }
            }
            for (Placed operation : operations.subList(start, end)) {
                if (earliest == null || operation.returnedAt() < earliest.returnedAt()) {
                    earliest = operation;
                }
            }
            end = start;
        }
    }
}
