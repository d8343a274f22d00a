package dev.synod.faults;

import dev.synod.e2e.judge.Findings;
import java.io.PrintStream;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/** The sums of all rounds, and the result of each check. Thread-safe. */
final class Results {
    private static final int REASON_CHARS_MAX = 2_000;

    private final PrintStream out;
    private final Map<String, Boolean> checks = new LinkedHashMap<>();
    private long operations;
    private long acknowledged;
    private long unknown;
    private long grants;
    private double longestGapMillis;

    Results(PrintStream out) {
        this.out = out;
    }

    /** Records that a claim held this time. It has passed if it held every time. */
    synchronized void held(String claim) {
        checks.putIfAbsent(claim, true);
    }

    synchronized void failed(String claim, String reason) {
        checks.put(claim, false);
        out.println(
                "FAILED " + claim + ": " + reason.substring(0, Math.min(reason.length(), REASON_CHARS_MAX)));
    }

    void check(String claim, boolean holds, String reasonIfNot) {
        if (holds) {
            held(claim);
        } else {
            failed(claim, reasonIfNot);
        }
    }

    synchronized void add(Findings round) {
        operations += round.operations();
        acknowledged += round.acknowledged();
        unknown += round.unknown();
        grants += round.grants();
        longestGapMillis = Math.max(longestGapMillis, round.longestGapMillis());
    }

    /** Prints the figures, and fails a run that has not tested anything. */
    synchronized void exercised(Map<Fault, Integer> faults, long droppedPackets, long entriesInSnapshots) {
        out.println();
        for (Fault fault : Fault.values()) {
            row(fault.toString(), faults.getOrDefault(fault, 0));
        }
        out.println();
        row("packets dropped", droppedPackets);
        row("entries replaced by snapshots", entriesInSnapshots);
        row("operations checked", operations);
        row("  acknowledged", acknowledged);
        row("  with an unknown result", unknown);
        row("grants of locks and elections", grants);
        row("longest time without service", String.format(Locale.ROOT, "%.1f s", longestGapMillis / 1_000));
        String claim = "the run had faults, snapshots and grants";
        boolean cutsWork = droppedPackets > 0 || !faults.containsKey(Fault.ISOLATE_MEMBER);
        if (!faults.isEmpty() && cutsWork && entriesInSnapshots > 0 && acknowledged > 0 && grants > 0) {
            held(claim);
        } else {
            failed(claim, "a figure above is 0; let it run longer");
        }
    }

    private void row(String name, Object value) {
        out.printf("%-44s %9s%n", name, value);
    }

    /** Prints the result of each check and the last line, and returns whether all checks have passed. */
    synchronized boolean conclude() {
        out.println();
        checks.forEach((claim, passed) -> row(claim, passed ? "ok" : "FAILED"));
        long passed = checks.values().stream().filter(each -> each).count();
        out.printf("%n%s passed, %s failed%n", passed, checks.size() - passed);
        return passed > 0 && passed == checks.size();
    }
}
