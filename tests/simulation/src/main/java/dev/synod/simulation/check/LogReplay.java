package dev.synod.simulation.check;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Compares a history with the decided log, which the simulation knows: every answer is the one that a replay
 * of the log gives at that index, and the order of the log respects real time. Except for a sort, the time is
 * linear, so that runs of any length can be checked. {@link Linearizability} needs no log and is an
 * independent check.
 */
public final class LogReplay<I, O, S, K> {
    private final ExactModel<I, O, S> model;
    private final Function<? super I, ? extends K> keyOf;

    /**
     * @param keyOf returns the object that an operation concerns
     */
    public LogReplay(ExactModel<I, O, S> model, Function<? super I, ? extends K> keyOf) {
        this.model = model;
        this.keyOf = keyOf;
    }

    private record Request(long client, long number) {}

    /**
     * An operation and its position in the order of the log: 2i for a change at index i, 2i + 1 for reads
     * that reflect it.
     */
    private record Placed<I, O>(long place, Operation<I, O> operation) {}

    /**
     * Checks that the log explains the history.
     *
     * @param log commands of the decided log in order, including repetitions
     * @param history all operations, including those without an answer
     * @return the number of checked answers
     * @throws Violation if the log does not explain the history
     */
    public int check(List<LoggedCommand<I>> log, List<LoggedOperation<I, O>> history) {
        Map<Request, Long> effectAt = new HashMap<>();
        List<LoggedCommand<I>> effective = effective(log, effectAt);
        List<Placed<I, O>> placed = place(effectAt, history);
        placed.sort((a, b) -> Long.compare(a.place(), b.place()));
        replay(effective, placed);
        checkRealTime(placed);
        return answered(placed);
    }

    /**
     * The request numbers of a client increase: only the first entry with a number counts, and none after an
     * entry with a higher number.
     */
    private List<LoggedCommand<I>> effective(List<LoggedCommand<I>> log, Map<Request, Long> effectAt) {
        Map<Long, Long> newest = new HashMap<>();
        List<LoggedCommand<I>> effective = new ArrayList<>(log.size());
        for (LoggedCommand<I> command : log) {
            if (command.request() > newest.getOrDefault(command.client(), Long.MIN_VALUE)) {
                newest.put(command.client(), command.request());
                effectAt.put(new Request(command.client(), command.request()), command.index());
                effective.add(command);
            }
        }
        return effective;
    }

    /**
     * Adds information from the log to a history. Operations with an unknown result that are not in the log
     * are removed. The others end when a client received an answer that reflects them. All are sorted in the
     * order of the log. So a search has little to guess, and an order to try first.
     *
     * @param log commands of the decided log in order, including repetitions
     */
    public List<Operation<I, O>> informed(List<LoggedCommand<I>> log, List<LoggedOperation<I, O>> history) {
        Map<Request, Long> effectAt = new HashMap<>();
        effective(log, effectAt);
        List<Placed<I, O>> placed = place(effectAt, history);
        placed.sort((a, b) -> {
            int byPlace = Long.compare(b.place(), a.place());
            return byPlace != 0 ? byPlace : Long.compare(b.operation().calledAt(), a.operation().calledAt());
        });
        List<Operation<I, O>> informed = new ArrayList<>(placed.size());
        long seenBy = Operation.NEVER;
        for (Placed<I, O> each : placed) {
            Operation<I, O> operation = each.operation();
            seenBy = Math.min(seenBy, operation.returnedAt());
            if (operation.output() == null) {
                // An answer before the call is a violation that check() reports. Here it must only be
                // preserved.
                long by = Math.max(seenBy, operation.calledAt());
                operation = new Operation<>(operation.client(), operation.input(), operation.calledAt(), by,
                        null);
            }
            informed.add(operation);
        }
        Collections.reverse(informed);
        return informed;
    }

    /**
     * Checks that operations that were reported to have no effect had none.
     *
     * @param log commands of the decided log in order, including repetitions
     * @throws Violation if the log contains one of them
     */
    public void checkHadNoEffect(List<LoggedCommand<I>> log, List<LoggedOperation<I, O>> failed) {
        if (failed.isEmpty()) {
            return;
        }
        Map<Request, Long> effectAt = new HashMap<>();
        effective(log, effectAt);
        for (LoggedOperation<I, O> logged : failed) {
            Operation<I, O> operation = logged.operation();
            Long index = effectAt.get(new Request(operation.client(), logged.request()));
            require(index == null, "reply", operation,
                    "was reported to have no effect, but took effect at " + index);
        }
    }

    private List<Placed<I, O>> place(Map<Request, Long> effectAt, List<LoggedOperation<I, O>> history) {
        List<Placed<I, O>> placed = new ArrayList<>(history.size());
        for (LoggedOperation<I, O> logged : history) {
            Operation<I, O> operation = logged.operation();
            if (!model.changes(operation.input())) {
                if (operation.output() != null) {
                    placed.add(new Placed<>(2 * logged.index() + 1, operation));
                }
                continue;
            }
            Long index = effectAt.get(new Request(operation.client(), logged.request()));
            if (index == null) {
                require(operation.output() == null, "acknowledged-lost", operation,
                        "has an answer but is not in the log");
                continue;
            }
            require(
                    operation.output() == null || logged.index() == index,
                    "reply",
                    operation,
                    "answered that it took effect at " + logged.index() + ", but the log holds it at "
                            + index);
            placed.add(new Placed<>(2 * index, operation));
        }
        return placed;
    }

    /** Compares the log and the operations. */
    private void replay(List<LoggedCommand<I>> effective, List<Placed<I, O>> placed) {
        Map<K, S> states = new HashMap<>();
        int at = 0;
        for (LoggedCommand<I> command : effective) {
            at = checkReads(placed, at, 2 * command.index() - 1, states);
            K key = keyOf.apply(command.input());
            S state = states.getOrDefault(key, model.initial());
            if (at < placed.size() && placed.get(at).place() == 2 * command.index()) {
                Operation<I, O> operation = placed.get(at).operation();
                require(
                        command.input().equals(operation.input()),
                        "reply",
                        operation,
                        "is in the log as " + command.input() + " at " + command.index());
                requireAnswer(state, operation, command.index());
                at++;
            }
            states.put(key, model.after(state, command.input()));
        }
        checkReads(placed, at, Long.MAX_VALUE, states);
    }

    /** Checks the reads up to position {@code through}; returns the next position. */
    private int checkReads(List<Placed<I, O>> placed, int from, long through, Map<K, S> states) {
        int at = from;
        while (at < placed.size() && placed.get(at).place() <= through) {
            Operation<I, O> operation = placed.get(at).operation();
            S state = states.getOrDefault(keyOf.apply(operation.input()), model.initial());
            requireAnswer(state, operation, placed.get(at).place() / 2);
            at++;
        }
        return at;
    }

    private void requireAnswer(S state, Operation<I, O> operation, long index) {
        if (operation.output() == null) {
            return;
        }
        O right = model.answer(state, operation.input());
        if (!right.equals(operation.output())) {
            throw new Violation("reply", operation + ", but the log says " + right + " at " + index);
        }
    }

    private void checkRealTime(List<Placed<I, O>> placed) {
        RealTimeOrder order = new RealTimeOrder();
        for (Placed<I, O> each : placed) {
            Operation<I, O> operation = each.operation();
            order.add(each.place(), operation.calledAt(), operation.returnedAt(),
                    model.changes(operation.input()), operation);
        }
        order.check();
    }

    private int answered(List<Placed<I, O>> placed) {
        int answered = 0;
        for (Placed<I, O> each : placed) {
            if (each.operation().output() != null) {
                answered++;
            }
        }
        return answered;
    }

    private void require(boolean holds, String invariant, Operation<I, O> operation, String what) {
        if (!holds) {
            throw new Violation(invariant, operation + " " + what);
        }
    }
}
