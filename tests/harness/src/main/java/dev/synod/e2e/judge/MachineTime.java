package dev.synod.e2e.judge;

import dev.synod.e2e.workload.Line;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Converts the times of all runs to one clock. Runs on one machine share its monotonic clock, so their times
 * are exact. Runs on several machines use the clocks of these machines, which may differ by
 * {@link #MARGIN_MILLIS}. All checks that use time then allow for this difference, so that they report no
 * false errors. The checks of revisions and tokens use no time.
 */
final class MachineTime {
    /** The maximum difference between the clocks of two machines. */
    static final long MARGIN_MILLIS = 500;

    private final boolean oneMachine;

    private MachineTime(boolean oneMachine) {
        this.oneMachine = oneMachine;
    }

    /** @param boot the boot id of the machine that checks the history */
    static MachineTime of(List<Run> runs, String boot) {
        return new MachineTime(runs.stream().allMatch(run -> run.boot().equals(boot)));
    }

    boolean isExact() {
        return oneMachine;
    }

    /** The maximum error of a time, in nanoseconds. */
    long marginNanos() {
        return oneMachine ? 0 : TimeUnit.MILLISECONDS.toNanos(MARGIN_MILLIS);
    }

    /** Converts a time of the clock of the process that wrote the line. */
    long at(Line line, long nanos) {
        return oneMachine
                ? nanos
                : TimeUnit.MILLISECONDS.toNanos(line.wallMillis()) + (nanos - line.nanos());
    }

    long at(Line line) {
        return at(line, line.nanos());
    }

    /** The earliest time at which the line was written. */
    long notAfter(Line line) {
        return at(line) - marginNanos();
    }

    /** The latest time at which the line was written. */
    long notBefore(Line line) {
        return at(line) + marginNanos();
    }

    /** Converts a moment of this process. */
    long at(Moment moment) {
        return oneMachine ? moment.nanos() : TimeUnit.MILLISECONDS.toNanos(moment.wallMillis());
    }
}
