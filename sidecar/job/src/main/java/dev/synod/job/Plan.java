package dev.synod.job;

import dev.synod.job.JobRecord.Client;
import dev.synod.job.JobRecord.Requests;
import dev.synod.job.Run.Details;
import dev.synod.job.Run.Outcome;
import java.util.ArrayList;
import java.util.List;

/**
 * One decision of a client with the lock of a job: which times are over, and which run starts.
 *
 * <ol>
 *   <li>While the job is paused, nothing starts. After that, the times of the pause are skipped.
 *   <li>If a planned time and a trigger are both due, the earlier one starts. So neither waits forever. A
 *   client with its own scheduler takes only one run, which then counts for both. A trigger for a past time
 *   needs a run of its own, so such a client takes it only if nothing else is due.
 *   <li>Otherwise the newest run is repeated if that is due, or else a trigger starts.
 * </ol>
 */
final class Plan {
    /** In a rollout, a client with the stored schedule gets this long to start its time. */
    private static final long OTHER_CLIENT_SECONDS = 30;

    private final JobRecord before;
    private final Client client;
    private final Schedule schedule;
    private final long now;
    private final List<Run> runs;
    private long mark;
    private Requests requests;
    /** A time of the stored schedule that stays the next one, with the stored settings; otherwise 0. */
    private long keptNext;

    Plan(JobRecord before, Client client) {
        this.before = before;
        this.client = client;
        this.schedule = client.settings().schedule;
        this.now = client.nowMillis() / 1_000;
        this.runs = new ArrayList<>(before.heldWith(client.token()).runs());
        this.mark = before.mark();
        this.requests = before.requests();
    }

    JobRecord record(String writer) {
        if (!requests.isPaused()) {
            if (before.exists()) {
                skipPause();
            } else {
                skipTimesBeforeRestore();
            }
            decide();
        }
        return keptNext == 0
                ? new JobRecord(client.settings().stored, writer, mark, schedule.next(mark), runs, requests,
                        before.refusal())
                : new JobRecord(before.settings(), writer, mark, keptNext, runs, requests, before.refusal());
    }

    private void skipPause() {
        long last = schedule.latest(mark, requests.resumed());
        if (last > mark) {
            runs.addFirst(Run.times(Outcome.SKIPPED, schedule.next(mark), last));
            mark = last;
        }
        requests = Requests.NONE.with(requests.trigger());
    }

    /** The old cluster may have had this job. Of its times, only the one that would run now is reported. */
    private void skipTimesBeforeRestore() {
        long restored = requests.resumed();
        long latest = schedule.latest(mark, now);
        if (latest > mark && latest <= restored
                && latest >= now - client.settings().stored.catchUpSeconds()) {
            runs.addFirst(RestoredJobs.unknown(latest, latest));
        }
        mark = Math.max(mark, restored);
        requests = Requests.NONE;
    }

    private void decide() {
        JobSettings.Stored own = client.settings().stored;
        long latest = schedule.latest(mark, now);
        boolean isNew = !before.exists() && mark == 0; // a client may have waited for a job that was deleted
        boolean isDue = latest > mark && latest >= now - own.catchUpSeconds()
                && (!isNew || client.hasOwnScheduler());
        Trigger trigger = requests.trigger();
        if (trigger != null && isDue && trigger.seconds() < latest && !client.hasOwnScheduler()) {
            start(trigger);
            return;
        }
        if (before.settings().hasScheduleOf(own)) {
            miss(schedule.next(mark), isDue ? schedule.latest(mark, latest - 1) : latest);
        } else if (before.exists() && before.requests().resumed() == 0) {
            missTimesOfStoredSchedule(latest, isDue); // the times before a schedule was set were not planned
        }
        mark = Math.max(mark, latest);
        long repeatMillis = runs.isEmpty() ? 0 : repeatMillis(runs.getFirst(), own, now);
        if (isDue && trigger != null && !trigger.isForPastTime() && client.hasOwnScheduler()) {
            start(new Trigger(trigger.id(), latest, trigger.by()));
            runs.addFirst(runs.removeFirst().alsoPlanned());
        } else if (isDue) {
            start(latest, 1, Details.of(null, 0, 0));
        } else if (repeatMillis != 0 && repeatMillis <= client.nowMillis()) {
            Run last = runs.getFirst();
            Details so = last.details();
            start(last.planned(), last.attempt() + 1, Details.of(so.trigger(), so.losses(), so.failures()));
        } else if (trigger != null && !waitsForRetry(trigger, runs, repeatMillis)) {
            start(trigger);
        }
    }

    /** Only the newest run is repeated, so a run for another past time would cancel that. */
    static boolean waitsForRetry(Trigger trigger, List<Run> runs, long repeatMillis) {
        return trigger.isForPastTime() && repeatMillis != 0
                && runs.getFirst().planned() != trigger.pastTime();
    }

    /** They count only if they passed before this client came. After that, its schedule has replaced them. */
    private void missTimesOfStoredSchedule(long latest, boolean isDue) {
        Schedule stored = before.settings().parsed();
        long first = isDue && before.next() == latest && stored != null ? stored.next(latest) : before.next();
        long until = Math.min(now, client.sinceMillis() / 1_000);
        if (first <= mark || first > until || isDue && first == latest) {
            return;
        }
        if (first > latest && now <= first + OTHER_CLIENT_SECONDS) {
            keptNext = first;
            return;
        }
        long end = isDue && latest > first ? Math.min(until, latest - 1) : until;
        miss(first, stored == null ? first : stored.latest(first, end));
    }

    private void miss(long first, long last) {
        if (last > mark) {
            boolean continues = !runs.isEmpty() && runs.getFirst().outcome() == Outcome.MISSED
                    && runs.getFirst().details().equals(Details.of(null, 0, 0)); // no trigger, and no reason
            runs.addFirst(Run.times(Outcome.MISSED, continues ? runs.removeFirst().planned() : first, last));
            mark = last;
        }
    }

    private void start(Trigger trigger) {
        requests = requests.with(null);
        start(trigger.planned(), 1, Details.of(trigger.inRun(), 0, 0));
    }

    private void start(long planned, int attempt, Details details) {
        runs.addFirst(new Run(Outcome.RUNNING, planned, 0, attempt, client.token(), client.nowMillis(), 0,
                client.identity(), details));
    }

    /** When a run that has ended is repeated, if it stays the newest one; 0 for never, and 1 for at once. */
    static long repeatMillis(Run run, JobSettings.Stored settings, long now) {
        Details details = run.details();
        long oldest = now - settings.catchUpSeconds();
        if (details.isStopped() || run.attempt() >= JobSettings.ATTEMPTS_MAX) {
            return 0;
        }
        if (run.outcome() == Outcome.FAILED) {
            return details.retryMillis() / 1_000 >= oldest ? details.retryMillis() : 0;
        }
        // With one attempt, not even a graceful stop may start a time twice.
        boolean hasAttempts = settings.attempts() > Math.max(1, details.losses());
        long due = details.trigger() != null || details.failures() > 0
                ? run.startedMillis() / 1_000
                : run.planned();
        return run.outcome() == Outcome.LOST && hasAttempts && due >= oldest ? 1 : 0;
    }
}
