package dev.synod.job;

import dev.synod.job.Run.Outcome;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the cluster stores about a job, and the rules for changing it.
 *
 * <p>A planned time starts only if it is above the mark, and its start raises the mark. The mark falls only
 * when the client of the newest run reports that it has not started. So no clock can start a time twice.
 *
 * @param settings those of the client that changed the record last
 * @param writer the identity of that client
 * @param mark all planned times up to this one have started, were missed, or came before the job
 * @param next the first planned time above the mark, so that readers need not evaluate the schedule
 * @param runs the newest first; only that one can be running
 */
public record JobRecord(JobSettings.Stored settings, String writer, long mark, long next, List<Run> runs) {
    /**
     * The key of a record is this prefix and the name of its job. The underscore keeps an access rule for a
     * prefix such as {@code s} from covering the records of all teams.
     */
    public static final String KEY_PREFIX = "_synod-job/";

    /** Stands for a key that does not exist. */
    public static final JobRecord NONE = withoutJob(0, 0);

    static final int RUNS_MAX = 10;
    /** A waiting client reads the record again after this time, and stores its own schedule. */
    static final long REFRESH_SECONDS = 60;
    /** Long enough for a client to replace the schedule of the clients that a rollout has removed. */
    static final long OVERDUE_SECONDS = 2 * REFRESH_SECONDS;
    /** Clocks that differ by less are not reported. */
    static final long AHEAD_SECONDS = 300;

    /** Whether a job needs attention. If several states apply, it has the last of them. */
    public enum State {
        OK,
        MISSED,
        FAILED,
        LOST,
        OVERDUE,
        AHEAD
    }

    /**
     * A client that considers a job.
     *
     * @param token the token of the lock of the job; 0 if the client does not hold it
     * @param nowMillis its time of day
     * @param runsPastTime whether it runs the latest past time of a job that it creates
     */
    record Client(JobSettings settings, String identity, long token, long nowMillis, boolean runsPastTime) {}

    private static JobRecord withoutJob(long catchUpSeconds, long mark) {
        return new JobRecord(new JobSettings.Stored("", "", catchUpSeconds, 0), "", mark, 0, List.of());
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

    /** The run that has not ended, if it has this token. */
    @Nullable
    Run runningWith(long token) {
        return isRunning() && runs.getFirst().token() == token ? runs.getFirst() : null;
    }

    private boolean isRunning() {
        return !runs.isEmpty() && runs.getFirst().outcome() == Outcome.RUNNING;
    }

    /** The record while the lock is held with this token, or 0. A run with another token has lost it. */
    public JobRecord heldWith(long token) {
        return isRunning() && runningWith(token) == null
                ? ended(runs.getFirst().token(), Outcome.LOST, 0)
                : this;
    }

    /** The record that a holder of the lock must store. It has a run with its token if one is due. */
    JobRecord planned(Client client) {
        if (runningWith(client.token) != null) {
            return this; // an earlier write, whose answer was lost, has started it
        }
        JobSettings.Stored own = client.settings.stored;
        Schedule schedule = client.settings.schedule;
        long now = client.nowMillis / 1_000;
        long oldest = now - own.catchUpSeconds();
        List<Run> all = new ArrayList<>(heldWith(client.token).runs);
        long latest = schedule.latest(mark, now);
        boolean isKnown = settings.schedule().equals(own.schedule()) && settings.zone().equals(own.zone());
        boolean isNew = !exists() && mark == 0; // a client may have waited for a job that was deleted
        boolean isDue = latest > mark && latest >= oldest && (!isNew || client.runsPastTime);
        long lastMissed = isDue ? schedule.latest(mark, latest - 1) : latest;
        if (isKnown && lastMissed > mark) { // the times before a schedule was set were never planned
            boolean continues = !all.isEmpty() && all.getFirst().outcome() == Outcome.MISSED;
            all.addFirst(Run.missed(continues ? all.removeFirst().planned() : schedule.next(mark),
                    lastMissed));
        }
        Run last = all.isEmpty() ? null : all.getFirst();
        if (isDue) {
            all.addFirst(started(latest, 1, client));
        } else if (last != null && last.outcome() == Outcome.LOST && last.attempt() < own.attempts()
                && last.planned() >= oldest) {
            all.addFirst(started(last.planned(), last.attempt() + 1, client));
        }
        List<Run> kept = List.copyOf(all.subList(0, Math.min(all.size(), RUNS_MAX)));
        return own.equals(settings) && latest == mark && kept.equals(runs)
                ? this
                : new JobRecord(own, client.identity, latest, schedule.next(latest), kept);
    }

    private static Run started(long planned, int attempt, Client client) {
        return new Run(Outcome.RUNNING, planned, 0, attempt, client.token, client.nowMillis, 0,
                client.identity);
    }

    /** The record after the end of the run with this token. It is unchanged if it has no such run. */
    JobRecord ended(long token, Outcome outcome, long durationMillis) {
        Run run = runningWith(token);
        if (run == null) {
            return this;
        }
        List<Run> all = new ArrayList<>(runs.subList(1, runs.size()));
        if (outcome != Outcome.NOT_STARTED) {
            all.addFirst(run.ended(outcome, durationMillis));
        } else if (run.attempt() == 1) {
            return new JobRecord(settings, writer, run.planned() - 1, run.planned(), List.copyOf(all));
        }
        return new JobRecord(settings, writer, mark, next, List.copyOf(all));
    }

    /**
     * What remains of a deleted job; null for nothing. The mark stays while a client could start its time
     * again, unless it is so far ahead that it blocks the job.
     */
    public @Nullable JobRecord deleted(long nowSeconds) {
        boolean isPast = mark < nowSeconds - settings.catchUpSeconds() - AHEAD_SECONDS;
        return isPast || isAhead(nowSeconds) ? null : withoutJob(settings.catchUpSeconds(), mark);
    }

    private boolean isAhead(long nowSeconds) {
        return mark > nowSeconds + AHEAD_SECONDS;
    }

    /** The state of a job that exists. */
    public State state(long nowSeconds) {
        if (isAhead(nowSeconds)) {
            return State.AHEAD;
        }
        if (nowSeconds > next + OVERDUE_SECONDS) {
            return State.OVERDUE;
        }
        Outcome last = runs.stream().map(Run::outcome)
                .filter(outcome -> outcome != Outcome.RUNNING && outcome != Outcome.MISSED).findFirst()
                .orElse(Outcome.SUCCEEDED);
        return switch (last) {
            case LOST -> State.LOST;
            case FAILED -> State.FAILED;
            default -> !runs.isEmpty() && runs.getFirst().outcome() == Outcome.MISSED
                    ? State.MISSED
                    : State.OK;
        };
    }
}
