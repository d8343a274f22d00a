package dev.synod.simulation.agents;

import dev.synod.job.HttpJob;
import dev.synod.job.JobOwner;
import dev.synod.job.JobRecord;
import dev.synod.job.Run;
import dev.synod.job.Run.Outcome;
import dev.synod.job.RunnerHost;
import dev.synod.job.RunnerHost.Role;
import dev.synod.simulation.check.Violation;
import dev.synod.state.StateEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Checks the promises of HTTP jobs, beside those of {@link JobOracle}.
 *
 * <ul>
 *   <li>job-beside: unless the job has signal=close, an agent sends no request while an earlier handler
 *   works, except if somebody has forced a stop since that began.
 *   <li>job-leaving: no run starts in a pod that stops, hands over, or must lead and does not.
 *   <li>job-outcome: a run is stored with the answer of its handler, unless it had its signal, the
 *   cluster has ended its session, or its agent has ended.
 *   <li>job-forced: a forced stop closes every request within half a minute in which nothing fails.
 *   <li>job-reason: the record has the reason of the pod that should run the job, and becomes overdue.
 *   <li>job-stuck: runs continue, although a person forces a stop only when the job is overdue.
 *   <li>job-hidden: the job is not pruned while a pod wants it, also if that refuses or the state is full.
 *   <li>job-unwanted: a job without pods and without a refusal can be pruned.
 *   <li>job-alert: the state is not ok while the last run of the latest time has failed or was lost.
 *   <li>job-end: a full state does not refuse the end of a run that has started.
 * </ul>
 */
final class HttpOracle {
    private static final int FORCED_SECONDS_MAX = 30;
    /** A job is overdue after two minutes. */
    private static final int STUCK_SECONDS_MAX = 180;

    private final HttpJob job;
    private final List<HttpStream> streams = new ArrayList<>();
    private final List<Handler> handlers = new ArrayList<>();
    /** The identities of the sessions that may lose their runs. */
    private final TreeSet<String> excused = new TreeSet<>();
    private JobRecord record = JobRecord.NONE;
    private int stuckSeconds;
    /** The last run that has ended for the latest time. It does not depend on what the record keeps. */
    private @Nullable Run latest;
    private long lastEndedToken;

    /** The work of a server for one request. */
    final class Handler {
        private final HttpAgent agent;
        private final long token;
        /** What the record must say; null while that is open. */
        private @Nullable Outcome expected;
        private boolean isWorking = true;
        private boolean isConnected = true;
        private boolean isSignalled;
        private boolean isForced;
        private int forcedSeconds;

        private Handler(HttpAgent agent, long token) {
            this.agent = agent;
            this.token = token;
        }

        /** Returns whether the agent gets the answer. */
        boolean ends(Outcome outcome) {
            boolean wasConnected = isConnected;
            expected = wasConnected && !isSignalled ? outcome : expected;
            isWorking = false;
            isConnected = false;
            return wasConnected;
        }

        /** Returns whether the server closes the connection without an answer. */
        boolean signal(boolean closes) {
            boolean wasConnected = isConnected;
            isSignalled = true;
            expected = Outcome.LOST;
            isConnected &= !closes;
            return wasConnected && closes;
        }

        void close() {
            if (isConnected && job.settings().hasSignal()) {
                expected = Outcome.LOST;
            }
            isConnected = false;
        }
    }

    HttpOracle(HttpJob job) {
        this.job = job;
    }

    /** The record after the chosen log. */
    JobRecord record() {
        return record;
    }

    void opened(HttpStream stream) {
        streams.removeIf(HttpStream::isOver);
        streams.add(stream);
    }

    void excuse(HttpStream stream) {
        excused.add(stream.application.pod().toString());
    }

    Handler starts(HttpAgent agent, Run run) {
        if (agent.stage() != RunnerHost.Stage.SERVING || job.needsLeader() && agent.role != Role.LEADER) {
            throw new Violation("job-leaving",
                    "%s starts %s as %s, %s".formatted(agent, run, agent.role, agent.stage()));
        }
        for (Handler other : handlers) {
            if (other.agent == agent && other.isWorking && !other.isForced && !job.settings().hasSignal()) {
                throw new Violation("job-beside", agent + " starts " + run + " beside token " + other.token);
            }
        }
        stuckSeconds = 0;
        handlers.add(new Handler(agent, run.token()));
        return handlers.getLast();
    }

    void happened(StateEvent event) {
        if (event instanceof StateEvent.SessionEnded end) {
            streams.stream().filter(it -> !it.isOver() && it.application.session() == end.session())
                    .forEach(this::excuse);
        } else if (event instanceof StateEvent.ValuePut put && put.value().key().equals(JobOracle.KEY)) {
            record = Objects.requireNonNull(JobRecord.parse(JobOracle.text(put.value())));
            checkOutcomes();
            checkAlert();
        } else if (event instanceof StateEvent.ValueDeleted gone && gone.key().equals(JobOracle.KEY)) {
            if (streams.stream().anyMatch(HttpStream::hasAgent)) {
                throw new Violation("job-hidden", "a pod wants the job, which was pruned: " + record);
            }
            record = JobRecord.NONE;
            latest = null;
        }
    }

    private void checkAlert() {
        for (Run run : record.runs().reversed()) {
            if (run.token() > lastEndedToken && run.outcome() != Outcome.RUNNING) {
                lastEndedToken = run.token();
                latest = latest == null || run.planned() >= latest.planned() ? run : latest;
            }
        }
        if (latest != null && (latest.outcome() == Outcome.FAILED || latest.outcome() == Outcome.LOST)
                && record.state(record.mark()) == JobRecord.State.OK) {
            throw new Violation("job-alert", "the state is ok after " + latest + ": " + record);
        }
    }

    /** The state was too full for this write. */
    void wasRefused(JobOwner.Write write) {
        if (record.runs().stream()
                .anyMatch(run -> run.token() == write.token() && run.outcome() == Outcome.RUNNING)) {
            throw new Violation("job-end", "the state has no space for the end of a run: " + record);
        }
    }

    /** The job has had no pod for a minute, in which somebody has pruned it again and again. */
    void wasUnwanted() {
        if (record.exists() && !record.refusal().exists()) {
            throw new Violation("job-unwanted", "no pod wants the job, but it cannot be pruned: " + record);
        }
    }

    private void checkOutcomes() {
        boolean isForced = false;
        for (Run run : record.runs()) {
            isForced |= run.details().stop() == Run.Stop.FORCED;
            Outcome expected = null;
            for (Handler handler : handlers) {
                handler.isForced |= isForced && handler.token <= run.token();
                expected = handler.token == run.token() ? handler.expected : expected;
            }
            boolean isWrong = switch (run.outcome()) {
                case LOST -> expected != Outcome.LOST && !excused.contains(run.identity());
                case SUCCEEDED -> expected != Outcome.SUCCEEDED;
                case FAILED -> expected != Outcome.FAILED && !job.settings().hasSignal(); // the time limit
                default -> false;
            };
            if (isWrong) {
                throw new Violation("job-outcome", "the record has " + run + " instead of " + expected);
            }
        }
    }

    /** A second has passed in which the cluster, the links and the servers worked. */
    void calmSecond() {
        if (++stuckSeconds > STUCK_SECONDS_MAX) {
            throw new Violation("job-stuck", "no run has started for a long time: " + record);
        }
        for (Handler handler : handlers) {
            if (handler.isForced && handler.isConnected && handler.agent.process().host().isAlive()
                    && ++handler.forcedSeconds > FORCED_SECONDS_MAX) {
                throw new Violation("job-forced", handler.agent + " keeps the request of " + handler.token);
            }
        }
    }

    /** This pod should have taken runs for some time, and has failed its checks. */
    void hasRefused(HttpAgent agent, boolean isOverdue) {
        JobRecord.State state = record.state(agent.stream().trueMillis() / 1_000);
        if (!record.refusal().text().startsWith(agent + "/")
                || isOverdue && state != JobRecord.State.OVERDUE) {
            throw new Violation("job-reason", agent + " is not ready, but the record is " + record);
        }
    }
}
