package dev.synod.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.synod.bytes.Bytes;
import dev.synod.job.JobRecord;
import dev.synod.member.Answer;
import dev.synod.state.Command;
import dev.synod.state.LockMode;
import dev.synod.state.Operation;
import dev.synod.state.Reply;
import dev.synod.state.Request;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The series of single jobs. */
final class JobMetricsTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final long FUTURE = 100_000_000_000L;
    private static final String SUCCEEDED = "\nSUCCEEDED\t1\t0\t1\t1\t1000\t2500\tshop-0";
    private static final String FAILED = "\nFAILED\t5\t0\t1\t2\t5000\t250\tshop-0";

    @TempDir Path folder;

    private static String record(long next, String runs) {
        return "synod-job 1\n@daily\tUTC\t3600\t1\tshop-0\t1\t" + next + runs;
    }

    private static Reply reply(Node member, Command command) {
        return ((Answer.Replied) member.coordinator().submit(command, PATIENCE).join()).reply();
    }

    /** Stores jobs whose names with their namespaces have a number in place of #. */
    private static void store(Node member, int count, String names, String record) {
        IntStream.range(0, count)
                .mapToObj(i -> new Operation.Put(
                        names.replace("#", Integer.toString(i)).replace("/", "/" + JobRecord.KEY_PREFIX),
                        Bytes.of(record.getBytes(UTF_8))))
                .gather(Gatherers.windowFixed(100)).forEach(puts -> reply(member,
                        Command.Commit.of(Request.NONE, puts.toArray(Operation[]::new))));
    }

    /** Stores a job that has all series. */
    static void storeStoppingJob(Cluster cluster, int leader) {
        Node member = cluster.nodes.get(leader);
        var session = (Reply.Attached) reply(member,
                new Command.OpenSession(600_000, "shop-0", List.of(), Bytes.of(new byte[32])));
        var grant = (Reply.Granted) reply(member, new Command.AcquireLock(
                Request.unremembered(session.session()), "shop/report", "me", LockMode.EXCLUSIVE, 1, true));
        String stopped = "\nRUNNING\t9\t0\t1\t%d\t9000\t0\tshop-0\tRUNNING\t0\t\t0\t0\t0\t1\t"
                .formatted(grant.token());
        store(member, 1, "shop/report", record(FUTURE, stopped + FAILED + SUCCEEDED));
    }

    static String metricsWith(Node member, String text) {
        try (var http = HttpClient.newHttpClient()) {
            return await().atMost(PATIENCE).until(
                    () -> MetricsDocumentTest.scrape(http, member) + MetricsDocumentTest.scrapeNames(member),
                    metrics -> metrics.contains(text));
        }
    }

    @Test
    void aJobHasItsLastSuccessItsLastDurationAndARunThatDoesNotStop() throws Exception {
        try (var cluster = new Cluster(folder, 1)) {
            Node member = cluster.nodes.get(cluster.awaitLeader());
            store(member, 1, "shop/new", record(FUTURE, ""));
            store(member, 1, "shop/broken", record(FUTURE, FAILED));
            storeStoppingJob(cluster, 0);

            assertThat(metricsWith(member, "synod_job_stopping").replaceAll("job_\\w+=|\"", "").lines())
                    .filteredOn(line -> line.matches("synod_job_(last|stopping).*")).containsOnly(
                            "synod_job_stopping{report,shop} 1.0",
                            "synod_job_last_duration_seconds{report,shop} 0.25",
                            "synod_job_last_duration_seconds{broken,shop} 0.25",
                            "synod_job_last_success_timestamp_seconds{report,shop} 3.5",
                            "synod_job_last_success_timestamp_seconds{broken,shop} 0.0");
        }
    }

    @Test
    void healthyJobsAbandonedJobsAndTheFailuresOfOneTeamHideNoFailedJob() throws Exception {
        try (var cluster = new Cluster(folder, 1)) {
            Node member = cluster.nodes.get(cluster.awaitLeader());
            store(member, 600, "healthy-#/job", record(FUTURE, SUCCEEDED));
            store(member, 600, "preview-#/job", record(2, SUCCEEDED));
            store(member, 600, "noisy/job-#", record(FUTURE + 1, FAILED));
            store(member, 2, "shop/report-#", record(FUTURE, FAILED));

            assertThat(metricsWith(member, "state=\"failed\"} 602").lines())
                    .filteredOn(line -> line.startsWith("synod_job_state")).hasSize(500)
                    .noneMatch(line -> line.contains("healthy"))
                    .filteredOn(line -> line.contains("report-")).hasSize(2);
        }
    }
}
