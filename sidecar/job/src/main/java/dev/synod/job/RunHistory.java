package dev.synod.job;

import dev.synod.job.Run.Outcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The rules for the entries of a record, the newest first. Their order is not that of their planned times,
 * because people repeat past times. Such a run must not hide that a later time has not succeeded.
 */
final class RunHistory {
    private RunHistory() {}

    /**
     * The entries that need attention, the newest first. A failed or lost run does until a run for its time
     * or a later one has succeeded or was stopped. Missed times do until a later entry has reached them.
     */
    static List<Run> unresolved(List<Run> runs) {
        List<Run> found = new ArrayList<>();
        long resolved = -1;
        long reached = -1;
        for (Run run : runs) {
            boolean isUnresolved = switch (run.outcome()) {
                case FAILED, LOST -> run.lastTime() > resolved;
                case MISSED -> run.lastTime() > reached;
                default -> false;
            };
            if (isUnresolved) {
                found.add(run);
            }
            boolean isCancelledTrigger = run.outcome() == Outcome.STOPPED && run.attempt() == 0;
            if (isCancelledTrigger) {
                continue;
            }
            reached = Math.max(reached, run.lastTime());
            if (run.outcome() == Outcome.SUCCEEDED || run.outcome() == Outcome.STOPPED) {
                resolved = Math.max(resolved, run.lastTime());
            }
        }
        return found;
    }

    /** The reason of the newest unresolved missed entry that has one; otherwise empty. */
    static String whyMissed(List<Run> runs) {
        return unresolved(runs).stream().filter(run -> run.outcome() == Outcome.MISSED)
                .map(run -> run.details().error()).filter(why -> !why.isEmpty()).findFirst().orElse("");
    }

    /** The newest entries. The unresolved one with the latest time always stays, and so does its alert. */
    static List<Run> shortened(List<Run> runs, int count, JobSettings.Stored settings) {
        if (runs.size() <= count) {
            return List.copyOf(runs);
        }
        List<Run> kept = new ArrayList<>(runs.subList(0, count));
        unresolved(runs).stream().max(Comparator.comparingLong(Run::lastTime))
                .filter(latest -> !kept.contains(latest))
                .ifPresent(latest -> kept.set(count - 1,
                        rest(latest, runs.subList(count - 1, runs.size()), settings)));
        return List.copyOf(kept);
    }

    /** Missed times must not outlast the run that has repeated one of them, or people would run it again. */
    private static Run rest(Run entry, List<Run> removed, JobSettings.Stored settings) {
        long done = removed.stream().filter(run -> run.outcome() == Outcome.SUCCEEDED)
                .mapToLong(Run::planned).filter(time -> time >= entry.planned() && time < entry.lastMissed())
                .max().orElse(0);
        if (done == 0) {
            return entry;
        }
        long first = settings.times().between(done + 1, entry.lastMissed()).findFirst()
                .orElse(entry.lastMissed());
        return Run.times(Outcome.MISSED, first, entry.lastMissed()).ended(Outcome.MISSED, 0, entry.details());
    }
}
