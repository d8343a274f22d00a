package dev.synod.job;

import dev.synod.job.Run.Details;
import dev.synod.job.Run.Outcome;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the cluster stores about a job, and the rules for changing it. {@link Plan} decides what starts.
 *
 * <p>A planned time starts only if it is above the mark, and its start raises the mark. The mark falls only
 * when the client of the newest run reports that it has not started. So no clock can start a time twice. In
 * the same way, the write that starts a trigger removes it.
 *
 * @param settings those of the client that changed the record last
 * @param writer the identity of that client
 * @param mark all planned times up to this one have started, were missed, or came before the job
 * @param next the first planned time above the mark, so that readers need not evaluate the schedule. For a
 *     deleted job, the time until which the record stays at least
 * @param runs the newest first; only that one can be running
 * @param refusal the last one, until a later run has ended
 */
public record JobRecord(JobSettings.Stored settings, String writer, long mark, long next, List<Run> runs,
        Requests requests, Refusal refusal) {
    /**
     * The key of a record is this prefix and the name of its job. The underscore keeps an access rule for a
     * prefix such as {@code s} from covering the records of all teams.
     */
    public static final String KEY_PREFIX = "_synod-job/";

    /** Stands for a key that does not exist. */
    public static final JobRecord NONE = withoutJob(0, 0, 0);

    static final int RUNS_MAX = 10;
    /** A waiting client stores its own settings after this time, if the record has others. */
    static final long REFRESH_SECONDS = 60;
    /** Long enough for a client to replace the schedule of the clients that a rollout has removed. */
    static final long OVERDUE_SECONDS = 2 * REFRESH_SECONDS;
    /** Clocks that differ by less are not reported. */
    static final long AHEAD_SECONDS = 300;
    /** A pod that refuses its runs renews its refusal after this time. */
    static final long RENEWAL_SECONDS = 3_600;
    /** A client that works starts a run within this time. */
    private static final long START_SECONDS = 3;
    /** The largest record must stay readable for earlier releases. */
    private static final int REFUSAL_BYTES_MAX = 300;

    /** Removes the oldest runs. */
    public JobRecord {
        runs = RunHistory.shortened(runs, RUNS_MAX, settings);
    }

    /** Whether a job needs attention. If several states apply, it has the last of them. */
    public enum State {
        OK,
        MISSED,
        FAILED,
        LOST,
        OVERDUE,
        AHEAD,
        PAUSED
    }

    /**
     * What people have asked for with {@link Control}.
     *
     * @param paused when the job was paused; 0 if it is not
     * @param resumed the next holder of the lock skips the planned times up to this one; 0 for none. For a
     *     deleted job, the time of a restore ({@link RestoredJobs})
     * @param trigger one that has not started
     */
    public record Requests(long paused, String pausedBy, long resumed, @Nullable Trigger trigger) {
        static final Requests NONE = new Requests(0, "", 0, null);

        /** Whether no run may start. */
        public boolean isPaused() {
            return paused != 0;
        }

        Requests with(@Nullable Trigger other) {
            return new Requests(paused, pausedBy, resumed, other);
        }
    }

    /**
     * A client has given a run back, although it wants the job.
     *
     * @param text which client, when and why; empty if there is no refusal
     * @param seconds when a client has refused last; 0 if a sidecar before release 0.8.0 has written it
     */
    public record Refusal(String text, long seconds) {
        static final Refusal NONE = new Refusal("", 0);

        /** False for a record without a refusal. */
        public boolean exists() {
            return !text.isEmpty();
        }

        boolean isOf(String identity) {
            return text.startsWith(beginning(identity));
        }

        private static String beginning(String identity) {
            return RecordText.firstLine("%.63s refused a run".formatted(identity), REFUSAL_BYTES_MAX);
        }
    }

    /**
     * A client that considers a job.
     *
     * @param token the token of the lock of the job; 0 if the client does not hold it
     * @param nowMillis its time of day
     * @param sinceMillis its time of day when it began to wait
     * @param hasOwnScheduler whether it has come for a planned time, and does not wait for later ones
     */
    record Client(JobSettings settings, String identity, long token, long nowMillis, long sinceMillis,
            boolean hasOwnScheduler) {}

    static JobRecord withoutJob(long catchUpSeconds, long mark, long until) {
        return new JobRecord(new JobSettings.Stored("", "", catchUpSeconds, 0, 0, 0), "", mark, until,
                List.of(), Requests.NONE, Refusal.NONE);
    }

    /** Reads a stored record; null if the text is none. */
    public static @Nullable JobRecord parse(String text) {
        return RecordText.parse(text);
    }

    /** The stored form. */
    public String text() {
        return RecordText.of(this);
    }

    /** False if the job was deleted, or never created. */
    public boolean exists() {
        return !settings.schedule().isEmpty();
    }

    JobRecord with(Requests asked, List<Run> all) {
        return new JobRecord(settings, writer, mark, next, all, asked, refusal);
    }

    private JobRecord with(Refusal other) {
        return new JobRecord(settings, writer, mark, next, runs, requests, other);
    }

    /** The run that has not ended, if it has this token. */
    @Nullable
    Run runningWith(long token) {
        return isRunning() && runs.getFirst().token() == token ? runs.getFirst() : null;
    }

    /** Whether the last run of this identity that the record still has was lost or has failed. */
    boolean hasFailedAt(String identity) {
        return runs.stream().filter(run -> run.attempt() > 0 && run.identity().equals(identity)).limit(1)
                .anyMatch(run -> run.outcome() == Outcome.FAILED || run.outcome() == Outcome.LOST);
    }

    boolean isRunning() {
        return !runs.isEmpty() && runs.getFirst().outcome() == Outcome.RUNNING;
    }

    /** The record while the lock is held with this token, or 0. A run with another token has lost it. */
    public JobRecord heldWith(long token) {
        if (!isRunning() || runningWith(token) != null) {
            return this;
        }
        Run run = runs.getFirst();
        Details before = run.details();
        return withNewest(before.isStopped()
                ? run.ended(Outcome.STOPPED, 0, before)
                : run.ended(Outcome.LOST, 0,
                        Details.of(before.trigger(), before.losses() + 1, before.failures())));
    }

    /** Whether somebody has forced a stop since the run with this token began. */
    boolean wasForcedSince(long token) {
        for (Run run : runs) {
            if (run.details().stop() == Run.Stop.FORCED || run.token() == token) {
                return run.details().stop() == Run.Stop.FORCED;
            }
        }
        return false;
    }

    /** Whether a pod may still wait for the answer to a run that has lost its lock. */
    boolean mayHaveLostRequest() {
        return !runs.isEmpty() && refusal.exists() || runs.stream()
                .anyMatch(run -> run.token() != 0 && run.durationMillis() == 0 && !wasForcedSince(run.token())
                        && (run.outcome() == Outcome.LOST || run.outcome() == Outcome.STOPPED));
    }

    private JobRecord withNewest(Run run) {
        List<Run> all = new ArrayList<>(runs);
        all.set(0, run);
        return with(requests, all);
    }

    /** The record that a holder of the lock must store. It has a run with its token if one is due. */
    JobRecord planned(Client client) {
        if (runningWith(client.token) != null) {
            return this; // an earlier write, whose answer was lost, has started it
        }
        JobRecord wanted = new Plan(this, client).record(writer);
        return wanted.equals(this)
                ? this
                : new JobRecord(wanted.settings, client.identity, wanted.mark, wanted.next, wanted.runs,
                        wanted.requests, refusal);
    }

    /** When the newest run is repeated, by the stored settings. It is 0 if that will not happen. */
    public long repeatMillis(long nowSeconds) {
        return runs.isEmpty() ? 0 : Plan.repeatMillis(runs.getFirst(), settings, nowSeconds);
    }

    /**
     * The record after the end of the run of this client. It is unchanged if it has no such run.
     *
     * @param signal why the work was asked to end; null if it was not
     */
    JobRecord ended(Client client, Report report, JobOwner.@Nullable Signal signal, long durationMillis) {
        Run run = runningWith(client.token);
        if (run == null) {
            return this;
        }
        Details before = run.details();
        boolean hasSucceeded = report.outcome() == Outcome.SUCCEEDED;
        boolean isNotStarted = report.outcome() == Outcome.NOT_STARTED;
        if (before.isStopped() && (signal != null || !hasSucceeded)) {
            return with(isNotStarted ? refusalAfter(client, report) : refusal)
                    .withNewest(run.ended(Outcome.STOPPED, durationMillis, before));
        }
        if (isNotStarted) {
            return givenBack(run, refusalAfter(client, report));
        }
        Outcome outcome = signal == null ? report.outcome() : Outcome.FAILED;
        String error = signal != null
                ? client.settings.stored.timeLimitError()
                : report.isGraceful() ? "its process was asked to stop" : report.error();
        int losses = before.losses() + (outcome == Outcome.LOST && !report.isGraceful() ? 1 : 0);
        int failures = before.failures() + (outcome == Outcome.FAILED ? 1 : 0);
        // Work that has succeeded after its time limit counts as failed, but must not be done again.
        boolean isRetried =
                outcome == Outcome.FAILED && !hasSucceeded && failures <= client.settings.stored.retries();
        long retryMillis =
                isRetried ? client.nowMillis + client.settings.retryDelayMillis(failures, mark) : 0;
        return with(Refusal.NONE)
                .withNewest(run.ended(outcome, durationMillis, new Details(before.trigger(), losses, failures,
                        retryMillis, Run.Stop.NONE, outcome == Outcome.SUCCEEDED ? "" : error)));
    }

    private Refusal refusalAfter(Client client, Report report) {
        if (report.error().isEmpty()) {
            return refusal;
        }
        long now = client.nowMillis / 1_000;
        String own = "%s at %s: %s".formatted(Refusal.beginning(client.identity), settings.times().text(now),
                report.error());
        boolean isLessImportant = report.isGraceful() && refusal.exists();
        return new Refusal(isLessImportant ? refusal.text : RecordText.firstLine(own, REFUSAL_BYTES_MAX),
                now);
    }

    private JobRecord givenBack(Run run, Refusal why) {
        List<Run> rest = new ArrayList<>(runs.subList(1, runs.size()));
        Trigger trigger = run.attempt() == 1 ? run.details().trigger() : null;
        Requests asked = requests;
        if (trigger != null && asked.trigger() == null) {
            asked = asked.with(trigger);
        } else if (trigger != null) {
            rest.addFirst(Run.unstarted(Outcome.MISSED, trigger, "a later trigger has replaced it"));
        }
        boolean hasRaisedMark = run.attempt() == 1 && (trigger == null || run.lastMissed() != 0);
        return hasRaisedMark
                ? new JobRecord(settings, writer, run.planned() - 1, run.planned(), rest, asked, why)
                : new JobRecord(settings, writer, mark, next, rest, asked, why);
    }

    /** This record, in which a trigger that was given back asks for its past time again. */
    JobRecord restoring(@Nullable Trigger taken) {
        return taken != null && taken.inRun().equals(requests.trigger())
                ? with(requests.with(taken), runs)
                : this;
    }

    /**
     * What remains of a deleted job; null for nothing. The mark stays while a client could start its time
     * again, and until waiting clients have read it: for them, a job without a record would be new, and its
     * latest time would vanish. A mark so far ahead that it blocks the job is set back.
     */
    public @Nullable JobRecord deleted(long nowSeconds) {
        if (!exists()) {
            boolean isPast = Math.max(next, mark + settings.catchUpSeconds() + AHEAD_SECONDS) < nowSeconds;
            return isPast ? null : this;
        }
        long until = nowSeconds + AHEAD_SECONDS;
        return withoutJob(settings.catchUpSeconds(), isAhead(nowSeconds) ? nowSeconds : mark, until);
    }

    /**
     * Whether no replica has run or wanted this job for {@code idleSeconds}, although it was due. Its record
     * can then be removed with the mark, because a client that returns considers only a later time.
     *
     * @param isLocked whether its lock has a holder, which runs the job or waits for space in the state
     */
    public boolean isIdle(long idleSeconds, long nowSeconds, boolean isLocked) {
        Trigger trigger = requests.trigger();
        long active = Math.max(Math.max(mark, requests.resumed()), trigger == null ? 0 : trigger.seconds());
        for (Run run : runs) {
            active = Math.max(active, (run.startedMillis() + run.durationMillis()) / 1_000);
        }
        // A monthly job has not run for weeks when its time comes, and its replica may be late.
        long lateSeconds = Math.clamp(idleSeconds, START_SECONDS, settings.catchUpSeconds() + AHEAD_SECONDS);
        boolean isRefused = refusal.exists()
                && nowSeconds - Math.max(refusal.seconds, next) <= Math.max(idleSeconds, 2 * RENEWAL_SECONDS);
        boolean isWanted = isLocked || isRefused;
        return !isWanted && !requests.isPaused() && !isRunning() && nowSeconds - active > idleSeconds
                && nowSeconds - next > lateSeconds;
    }

    /**
     * Whether a pod that takes no run must ask for one, so that the job exists and shows that it is wanted.
     *
     * @param isStandby such a pod leaves the job to the leader, unless no pod takes it
     */
    boolean needsRefusal(long nowSeconds, boolean isStandby) {
        if (refusal.exists()) {
            return nowSeconds - refusal.seconds > RENEWAL_SECONDS;
        }
        return !exists() || !isStandby || nowSeconds > next + OVERDUE_SECONDS;
    }

    private boolean isAhead(long nowSeconds) {
        return mark > nowSeconds + AHEAD_SECONDS;
    }

    private boolean isOverLimit(long nowSeconds) {
        return isRunning() && settings.timeLimitMillis() != 0
                && nowSeconds * 1_000 > runs.getFirst().startedMillis() + settings.timeLimitMillis();
    }

    private long dueSeconds(long nowSeconds) {
        Trigger trigger = requests.trigger();
        long due = trigger == null || isRunning() ? next : Math.min(next, trigger.seconds());
        long repeatMillis = repeatMillis(nowSeconds);
        if (trigger != null && Plan.waitsForRetry(trigger, runs, repeatMillis)) {
            due = Math.clamp(repeatMillis / 1_000, due, next);
        }
        return Math.max(due, requests.resumed());
    }

    /** Why a run has not started, or that the current one takes too long; otherwise empty. */
    public String problem(long nowSeconds) {
        if (isRunning()) {
            return isOverLimit(nowSeconds) ? settings.timeLimitError() + ", and has not ended" : "";
        }
        long repeatMillis = repeatMillis(nowSeconds);
        long due =
                Math.min(dueSeconds(nowSeconds), repeatMillis == 0 ? Long.MAX_VALUE : repeatMillis / 1_000);
        if (requests.isPaused() || nowSeconds <= due + START_SECONDS) {
            return requests.trigger() == null && repeatMillis == 0 ? RunHistory.whyMissed(runs) : "";
        }
        Trigger trigger = requests.trigger();
        if (trigger != null && trigger.isForPastTime() && !refusal.exists()) {
            return """
                    no replica has taken the trigger for a past time; with --once, start a pod while nothing \
                    else is due, for example with kubectl create job --from=cronjob/NAME""";
        }
        return "no replica has taken the run that is due" + (refusal.exists() ? "; " + refusal.text : "");
    }

    /** The state of a job that exists. */
    public State state(long nowSeconds) {
        if (requests.isPaused()) {
            return State.PAUSED;
        }
        if (isAhead(nowSeconds)) {
            return State.AHEAD;
        }
        List<Run> unresolved = RunHistory.unresolved(runs);
        if (isOverdue(nowSeconds, unresolved)) {
            return State.OVERDUE;
        }
        return unresolved.stream().map(Run::outcome).filter(outcome -> outcome != Outcome.MISSED).findFirst()
                .map(outcome -> outcome == Outcome.LOST ? State.LOST : State.FAILED)
                .orElse(unresolved.isEmpty() ? State.OK : State.MISSED);
    }

    private boolean isOverdue(long nowSeconds, List<Run> unresolved) {
        long due = dueSeconds(nowSeconds);
        // Each renewal of a refusal records missed times, which moves the next time to the present.
        boolean isRefusedForLong = refusal.exists() && nowSeconds >= due && unresolved.stream().anyMatch(
                run -> run.outcome() == Outcome.MISSED && nowSeconds > run.planned() + OVERDUE_SECONDS);
        return nowSeconds > due + OVERDUE_SECONDS || isRefusedForLong || isOverLimit(nowSeconds);
    }
}
