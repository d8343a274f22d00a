package dev.synod.e2e.judge;

import dev.synod.e2e.workload.Entry.Kind;
import dev.synod.simulation.check.TokenOrder;
import dev.synod.simulation.check.Violation;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;

/** Checks the answers that applications received against the guarantees of Synod; see {@link Check}. */
public final class Judge {
    private final List<Run> runs;
    private final Shown now;
    private final int unheard;
    private final MachineTime time;
    private final List<Asked> asked = new ArrayList<>();
    private int grants;
    private int hidden;

    /**
     * Prepares the checks of a history in which only the ends of runs may be missing. Some runs may still
     * continue.
     *
     * @param now all keys with their values, read recently
     * @param unheard the maximum number of runs without a single collected line
     * @throws Violation if other lines are missing
     */
    public Judge(History history, Shown now, int unheard) {
        runs = history.runs();
        for (Run run : runs) {
            if (!run.hole().isEmpty()) {
                throw new Violation("not-judged", "the collected history does not contain " + run.hole());
            }
        }
        this.now = now;
        this.unheard = unheard;
        time = MachineTime.of(runs, now.boot());
        runs.forEach(run -> asked.addAll(run.asked(time)));
    }

    /**
     * Runs the checks that hold in every scenario on pods, also if the cluster is deleted or restored.
     *
     * @throws Violation if a guarantee does not hold
     */
    public static Findings judge(History history, Moment since, Shown now, int unheard) {
        Judge judge = new Judge(history, now, unheard);
        EnumSet.of(Check.VALUES, Check.TOKENS, Check.HOLDERS, Check.STORES, Check.DENIED_WRITES)
                .forEach(judge::check);
        return judge.findings(since);
    }

    /**
     * Runs one check.
     *
     * @throws Violation if it fails
     */
    public void check(Check check) {
        switch (check) {
            case VALUES -> {
                ValueHistory values = new ValueHistory(runs, asked, now, time, unheard);
                hidden = values.hidden();
                values.check();
            }
            case TOKENS -> grants = checkTokens();
            case HOLDERS -> new Holders(runs, time).check();
            case STORES -> new GuardedStore(asked).check();
            case GUARANTEES -> new Guarantees(runs, time).checkClaims();
            case SESSIONS -> new Guarantees(runs, time).checkSessions();
            case DENIED_WRITES -> DeniedWrites.check(runs, asked, now);
        }
    }

    /** The numbers of the checks that have run, for the operations from a moment on. */
    public Findings findings(Moment since) {
        long from = time.at(since);
        List<Asked> counted = asked.stream().filter(each -> each.calledAt() >= from).toList();
        return Findings.of(runs, counted, from, time, grants, hidden);
    }

    private int checkTokens() {
        TokenOrder tokens = new TokenOrder();
        for (Asked each : asked) {
            boolean claim = each.kind() == Kind.ACQUIRE || each.kind() == Kind.STAND;
            if (claim && each.isAcknowledged() && each.answer() != null) {
                tokens.granted(each.call().name(), each.claimant(), true, each.answer().token(),
                        each.calledAt(), each.returnedAt());
            }
        }
        return tokens.check();
    }
}
