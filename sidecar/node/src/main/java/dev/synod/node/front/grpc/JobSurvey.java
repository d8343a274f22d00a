package dev.synod.node.front.grpc;

import dev.synod.coordination.v1.JobState;
import dev.synod.job.JobRecord;
import dev.synod.member.ClientUsage;
import dev.synod.member.Member;
import dev.synod.node.loop.MemberHost;
import dev.synod.node.rpc.Uncaught;
import dev.synod.state.KeyRange;
import dev.synod.state.KeyValue;
import dev.synod.state.StateMachine;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads all records of jobs at the leader, for the metric {@code synod_jobs}. So that also reports jobs whose
 * clients are all gone. It has no names of jobs, because everybody can read the metrics. It also removes what
 * deleted jobs have left, when that has expired.
 *
 * <p>Clients can store any number of values under the prefix. So a pass keeps only counts, and reads a few
 * values at a time, with pauses in which the event loop does its other work. Runs on the event loop.
 */
final class JobSurvey {
    private static final int SLICE_VALUES = 64;
    /** The pause after a slice is this many times as long as the slice. */
    private static final int PAUSE_FACTOR = 4;
    private static final long PERIOD_SECONDS = 30;
    /** Further clients are counted together, which limits the number of time series. */
    private static final int CLIENTS_MAX = 50;

    private final MemberHost host;
    private final ScheduledExecutorService eventLoop;
    private @Nullable Pass pass;
    /** The commands that are under way. */
    private int removals;
    private List<Sample> counted = List.of();

    /** The number of the jobs that have one state, and were last changed by one client. */
    record Sample(Labels labels, int jobs) {}

    private static final class Pass {
        private final ArrayDeque<KeyRange> unread = new ArrayDeque<>();
        private final Map<Labels, Integer> counts = new TreeMap<>();
        private final Set<String> clients = new HashSet<>();
        private String lastTeam = "";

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
            counts.merge(labels(clients.contains(client) ? client : ClientUsage.OTHER, state), 1,
                    Integer::sum);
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
            counted = current.counts.entrySet().stream().map(it -> new Sample(it.getKey(), it.getValue()))
                    .toList();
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
        GaugeSnapshot.Builder gauge = GaugeSnapshot.builder().name("synod_jobs")
                .help("jobs, by client and state; 0 unless this member leads");
        // Release 0.4.0 has this series on every member, and queries may rely on it.
        var uncounted = new Sample(labels(ClientUsage.nameOf(""), "uncounted"), 0);
        Stream.concat(samples.stream(), Stream.of(uncounted)).forEach(sample -> gauge.dataPoint(
                GaugeDataPointSnapshot.builder().labels(sample.labels()).value(sample.jobs()).build()));
        return MetricSnapshots.of(gauge.build());
    }
}
