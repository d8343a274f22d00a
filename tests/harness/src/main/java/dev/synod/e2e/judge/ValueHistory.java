package dev.synod.e2e.judge;

import dev.synod.e2e.workload.Entry;
import dev.synod.simulation.check.Linearizability;
import dev.synod.simulation.check.Operation;
import dev.synod.simulation.check.ValueModel;
import dev.synod.simulation.check.ValueModel.Input;
import dev.synod.simulation.check.ValueModel.Kind;
import dev.synod.simulation.check.ValueModel.Output;
import dev.synod.simulation.check.Verdict;
import dev.synod.simulation.check.Violation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Contains all operations on values, and searches for an order that explains their answers.
 *
 * <p>A run whose end is missing may have made writes that no line contains. If a value was read but its write
 * is not recorded, it is therefore treated as a write of such a run with an unknown result. It is an error if
 * this is impossible: if the workload never writes such a value, if the run has recorded later operations, or
 * if the run is unknown, unless a pod was lost before its first line was collected. With missing lines, a
 * failed compare-and-swap proves nothing, because the other write may be one that nobody read.
 */
final class ValueHistory {
    private static final long SEARCH_STEPS = 20_000_000;
    /** The values of the workload: the run and the number of the operation, so that each value is unique. */
    private static final Pattern WRITTEN = Pattern.compile("([^.]+)\\.([0-9]{1,18})");

    private final List<Run> runs;
    private final MachineTime time;
    private final List<Operation<Input, Output>> operations = new ArrayList<>();
    private final Set<String> written = new HashSet<>();
    private final Set<String> hidden = new HashSet<>();
    private final Set<String> unknownRuns = new HashSet<>();
    private final int unheard;
    private final boolean complete;

    /** @param unheard the maximum number of runs without a single collected line */
    ValueHistory(List<Run> runs, List<Asked> asked, Shown now, MachineTime time, int unheard) {
        this.unheard = unheard;
        this.runs = runs;
        this.time = time;
        complete = runs.stream().allMatch(Run::ended);
        for (Asked each : asked) {
            if (each.isWrite()) {
                written.add(each.call().value());
            }
        }
        Map<String, Integer> numbers = new HashMap<>();
        runs.forEach(run -> numbers.put(run.id(), numbers.size()));
        Map<String, Stored> last = new TreeMap<>(now.values());
        for (Asked each : asked) {
            if (each.isOnValue()) {
                last.putIfAbsent(each.call().name(), new Stored("", 0));
                add(numbers.getOrDefault(each.run(), -1), each);
            }
        }
        long called = time.at(now.called()) - time.marginNanos();
        long returned = time.at(now.returned()) + time.marginNanos();
        last.forEach((key, there) -> read(-1, key, there, called, returned));
    }

    /** The writes whose values were read, but that no line contains. */
    int hidden() {
        return hidden.size();
    }

    private void add(int client, Asked asked) {
        Entry.Return answer = asked.answer();
        boolean isRead = asked.kind() == Entry.Kind.READ;
        if (asked.isFailed() || (isRead && !asked.isOk())) {
            return; // it had no effect, or proves nothing
        }
        if (isRead && answer != null) {
            read(client, asked.call().name(), new Stored(answer.value(), answer.revision()), asked.calledAt(),
                    asked.returnedAt());
            return;
        }
        if (asked.isOk() && !asked.isAcknowledged() && !complete) {
            return;
        }
        Kind kind = asked.kind() == Entry.Kind.SWAP ? Kind.SWAP : Kind.PUT;
        Output output = asked.isOk() && answer != null
                ? new Output(answer.done(), answer.revision(), "")
                : null;
        operations.add(new Operation<>(client,
                new Input(kind, asked.call().name(), asked.call().value(), asked.call().expected()),
                asked.calledAt(), output == null ? Operation.NEVER : asked.returnedAt(), output));
    }

    private void read(int client, String key, Stored found, long calledAt, long returnedAt) {
        if (found.revision() != 0 && !written.contains(found.value()) && hidden.add(found.value())) {
            operations.add(new Operation<>(-1, new Input(Kind.PUT, key, found.value(), 0),
                    unseen(key, found.value()), Operation.NEVER, null));
        }
        operations.add(new Operation<>(client, new Input(Kind.READ, key, "", 0), calledAt, returnedAt,
                new Output(true, found.revision(), found.value())));
    }

    /** The earliest time at which the run may have made an unrecorded write. */
    private long unseen(String key, String value) {
        Matcher parts = WRITTEN.matcher(value);
        if (!parts.matches()) {
            throw phantom(key, value, "no run writes such a value");
        }
        String id = parts.group(1);
        Run run = find(id);
        if (run == null) {
            if (unknownRuns.add(id) && unknownRuns.size() > unheard) {
                throw phantom(key, value, "no line of its run was collected. There are " + unknownRuns
                        + " such runs, but at most " + unheard + " pods were lost before their first line");
            }
            return Long.MIN_VALUE;
        }
        if (run.ended() || Long.parseLong(parts.group(2)) <= run.lastOperation()) {
            throw phantom(key, value,
                    "its run did not write it, and is recorded up to operation " + run.lastOperation()
                            + (run.ended() ? " and its end" : ""));
        }
        return time.notAfter(run.lines().getLast());
    }

    private static Violation phantom(String key, String value, String why) {
        return new Violation("phantom", "\"" + value + "\" was read from " + key + ", but " + why);
    }

    private @Nullable Run find(String id) {
        return runs.stream().filter(run -> run.id().equals(id)).findFirst().orElse(null);
    }

    void check() {
        Verdict verdict = new Linearizability<>(ValueModel.INSTANCE, SEARCH_STEPS)
                .check(operations, Input::key);
        if (!(verdict instanceof Verdict.Accepted)) {
            throw new Violation(verdict instanceof Verdict.Rejected ? "linearizable" : "not-judged",
                    verdict.toString());
        }
    }
}
