package dev.synod.node.front.grpc;

import dev.synod.coordination.v1.JobState;
import dev.synod.job.JobRecord;
import dev.synod.member.ClientUsage;
import dev.synod.member.Member;
import dev.synod.node.front.grpc.JobGauge.Sample;
import dev.synod.node.loop.MemberHost;
import dev.synod.node.rpc.Uncaught;
import dev.synod.state.KeyRange;
import dev.synod.state.KeyValue;
import dev.synod.state.StateMachine;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads all records of jobs at the leader, for {@link JobGauge}. So the metrics also report jobs whose
 * clients are all gone. It also removes what deleted jobs have left, when that has expired.
 *
 * <p>Clients can store any number of values under the prefix. So a pass keeps only counts and the most urgent
 * jobs, and reads a few values at a time, with pauses in which the event loop does its other work. Runs on
 * the event loop.
 */
final class JobSurvey {
    private static final int SLICE_VALUES = 64;
    /** The pause after a slice is this many times as long as the slice. */
    private static final int PAUSE_FACTOR = 4;
    private static final long PERIOD_SECONDS = 30;
    /** Further clients are counted together, which limits the number of time series. */
    private static final int CLIENTS_MAX = 50;
    /** Further jobs are only counted. */
    private static final int NAMED_MAX = 500;
    /** Teams take turns with this many jobs, so that one team cannot use up the names. */
    private static final int JOBS_IN_A_TURN = 20;
    private static final Comparator<Named> URGENT_FIRST = Comparator.comparing(Named::isWell)
            .thenComparingInt(Named::turn).thenComparingLong(job -> -job.next).thenComparing(Named::name);

    private final MemberHost host;
    private final ScheduledExecutorService eventLoop;
    private @Nullable Pass pass;
    /** The commands that are under way. */
    private int removals;
    private List<Sample> counted = List.of();

    /** @param next its next time if it is not well, so that abandoned jobs come after those in use */
    private record Named(String name, boolean isWell, int turn, long next, List<Sample> samples) {}

    private static final class Pass {
        private final ArrayDeque<KeyRange> unread = new ArrayDeque<>();
        private final Map<Labels, Integer> counts = new TreeMap<>();
        private final Set<String> clients = new HashSet<>();
        private String lastTeam = "";
        private final TreeSet<Named> named = new TreeSet<>(URGENT_FIRST);
        private String currentTeam = "";
        private int wellOfTeam;
        private int unwellOfTeam;

        void count(StoredJobs.Entry job) {
            JobRecord record = job.record();
            String client = ClientUsage.nameOf(record == null ? "" : record.writer());
            // One team may have used up the names, so each other one gets a name for its first problem.
            String team = job.name().substring(0,
                    job.name().indexOf('/', job.name().indexOf('/') + 1) + 1);
            boolean isFirstProblem = job.state() != JobState.JOB_STATE_OK && !team.equals(lastTeam);
            if (clients.size() < (isFirstProblem ? 2 : 1) * CLIENTS_MAX && clients.add(client)
                    && clients.size() > CLIENTS_MAX) {
                lastTeam = team;
            }
            String state = job.state().name().substring("JOB_STATE_".length()).toLowerCase(Locale.ROOT);
            Labels labels = labels(clients.contains(client) ? client : ClientUsage.OTHER, state);
            counts.merge(labels, 1, Integer::sum);
            name(job, team.isEmpty() ? job.name().substring(0, job.name().indexOf('/')) : team, labels);
        }

        private void name(StoredJobs.Entry job, String team, Labels labels) {
            if (!team.equals(currentTeam)) {
                currentTeam = team;
                wellOfTeam = 0;
                unwellOfTeam = 0;
            }
            JobRecord record = Objects.requireNonNullElse(job.record(), JobRecord.NONE);
            boolean isWell = !JobGauge.isStopping(record.runs())
                    && (job.state() == JobState.JOB_STATE_OK || job.state() == JobState.JOB_STATE_PAUSED);
            int turn = (isWell ? wellOfTeam++ : unwellOfTeam++) / JOBS_IN_A_TURN;
            named.add(new Named(job.name(), isWell, turn, isWell ? 0 : record.next(),
                    JobGauge.of(job.name(), labels, record.runs())));
            if (named.size() > NAMED_MAX) {
                named.removeLast();
            }
        }

        List<Sample> samples() {
            return Stream.concat(named.stream().flatMap(job -> job.samples.stream()), counts.entrySet()
                    .stream().map(it -> new Sample(JobGauge.COUNT, it.getKey(), it.getValue()))).toList();
        }
    }

    JobSurvey(MemberHost host, ScheduledExecutorService eventLoop) {
        this.host = host;
        this.eventLoop = eventLoop;
    }

    /** Makes passes also without scrapes, so that the first scrape of a new leader has counts. */
    void repeat() {
        after(TimeUnit.SECONDS.toNanos(PERIOD_SECONDS), () -> {
            begin();
            repeat();
        });
    }

    /** Begins a pass, and returns the counts of the last complete one. With few jobs, that is the new one. */
    List<Sample> sample() {
        begin();
        return counted;
    }

    private void begin() {
        StateMachine state = stateOfLeader();
        if (state == null) {
            counted = List.of();
        } else if (pass == null) {
            var begun = new Pass();
            new StoredJobs(state).keyPrefixes("")
                    .forEach(prefix -> begun.unread.add(KeyRange.prefix(prefix)));
            pass = begun;
            readSlice(begun);
        }
    }

    private @Nullable StateMachine stateOfLeader() {
        Member member = host.loop().member();
        return member == null || !member.established() ? null : member.state();
    }

    private void readSlice(Pass current) {
        StateMachine state = stateOfLeader();
        if (state == null) {
            pass = null;
            return;
        }
        long beganNanos = System.nanoTime();
        var jobs = new StoredJobs(state);
        for (int left = SLICE_VALUES; left > 0 && !current.unread.isEmpty();) {
            KeyRange keys = current.unread.remove();
            List<KeyValue> values = jobs.values(keys, left);
            if (values.size() == left) {
                current.unread.addFirst(keys.after(values.getLast().key()));
            }
            left -= Math.max(1, values.size());
            for (KeyValue value : values) {
                StoredJobs.Entry job = jobs.entry(value);
                if (job != null) {
                    current.count(job);
                } else {
                    removeIfExpired(value, jobs.nowSeconds());
                }
            }
        }
        if (current.unread.isEmpty()) {
            counted = current.samples();
            pass = null;
        } else {
            after(PAUSE_FACTOR * (System.nanoTime() - beganNanos), () -> readSlice(current));
        }
    }

    /** The next pass finds the values that this one leaves. */
    private void removeIfExpired(KeyValue value, long nowSeconds) {
        JobRecord rest = StoredJobs.record(value);
        if (rest != null && rest.deleted(nowSeconds) == null && removals < SLICE_VALUES) {
            removals++;
            Uncaught.then(host.coordinator().submit(StoredJobs.replacement(value, null),
                    Duration.ofSeconds(PERIOD_SECONDS)), answer -> removals--);
        }
    }

    private void after(long nanos, Runnable task) {
        var _ = Uncaught.after(eventLoop, nanos, task);
    }

    private static Labels labels(String client, String state) {
        return Labels.of("client", client, "state", state);
    }

    static MetricSnapshots metric(List<Sample> samples) {
        // Release 0.4.0 has this series on every member, and queries may rely on it.
        var uncounted = new Sample(JobGauge.COUNT, labels(ClientUsage.nameOf(""), "uncounted"), 0);
        return JobGauge.metrics(Stream.concat(samples.stream(), Stream.of(uncounted)).toList());
    }
}
