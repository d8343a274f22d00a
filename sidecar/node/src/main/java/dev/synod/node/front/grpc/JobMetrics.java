package dev.synod.node.front.grpc;

import dev.synod.coordination.v1.JobState;
import dev.synod.job.JobRecord;
import dev.synod.member.ClientUsage;
import dev.synod.member.Member;
import dev.synod.node.loop.MemberLoop;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The metric {@code synod_jobs}. The leader reads it from the records, so it also reports jobs whose clients
 * are all gone. It has no names of jobs, because everybody can read the metrics.
 */
final class JobMetrics {
    private static final int JOBS_MAX = 5_000;
    private static final long BYTES_MAX = 8 << 20;
    /** Further clients are counted together, which limits the number of time series. */
    private static final int CLIENTS_MAX = 50;

    /** Some jobs, with the identity of the client that changed them last. */
    record Sample(String identity, String state, int jobs) {}

    private JobMetrics() {}

    /** Call on the event loop. */
    static List<Sample> sample(MemberLoop loop) {
        Member member = loop.member();
        List<Sample> samples = new ArrayList<>();
        int unread = member == null || !member.established()
                ? 0
                : new StoredJobs(member.state()).visit(List.of(""), JOBS_MAX, BYTES_MAX, job -> {
                    JobRecord record = job.record();
                    samples.add(new Sample(record == null ? "" : record.writer(), label(job.state()), 1));
                });
        samples.add(new Sample("", "uncounted", unread));
        return samples;
    }

    private static String label(JobState state) {
        return state.name().substring("JOB_STATE_".length()).toLowerCase(Locale.ROOT);
    }

    static MetricSnapshots of(List<Sample> samples) {
        Set<String> clients = new HashSet<>();
        Map<Labels, Integer> counts = new TreeMap<>();
        for (Sample sample : samples) {
            String client = ClientUsage.nameOf(sample.identity());
            if (clients.size() < CLIENTS_MAX) {
                clients.add(client);
            }
            counts.merge(Labels.of("client", clients.contains(client) ? client : ClientUsage.OTHER, "state",
                    sample.state()), sample.jobs(), Integer::sum);
        }
        GaugeSnapshot.Builder gauge = GaugeSnapshot.builder().name("synod_jobs")
                .help("jobs, by client and state; 0 unless this member leads");
        counts.forEach((labels, jobs) -> gauge
                .dataPoint(GaugeDataPointSnapshot.builder().labels(labels).value(jobs).build()));
        return MetricSnapshots.of(gauge.build());
    }
}
