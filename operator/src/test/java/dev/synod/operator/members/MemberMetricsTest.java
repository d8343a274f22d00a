package dev.synod.operator.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.synod.operator.members.MemberAdmin.Target;
import dev.synod.operator.model.Names;
import dev.synod.operator.plan.Slot;
import java.io.IOException;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The operator reads the metrics with names from real members. */
@Tag("whole")
@Timeout(180)
final class MemberMetricsTest {
    private static final String SERIES = """
            synod_jobs{namespace="shop",pod="orders-0",synod_dev_cluster="orders",synod_dev_set="voter",""";

    private static RealMembers members;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        members = RealMembers.running(folder, 1);
    }

    @AfterAll
    static void stop() {
        members.close();
    }

    private static String scrape(MemberAdmin admin) throws IOException {
        var out = new StringWriter();
        admin.writeMetrics(out);
        return out.toString();
    }

    @Test
    void theSeriesOfAClusterArePassedOnUntilItIsDeleted() throws IOException {
        try (var admin = new MemberAdmin()) {
            admin.look(members.target());
            await().atMost(RealMembers.PATIENCE).untilAsserted(
                    () -> assertThat(scrape(admin)).contains(SERIES).doesNotContain("synod_member_"));

            admin.forget(members.names);

            assertThat(scrape(admin)).isEmpty();
        }
    }

    @Test
    void manyMembersThatNeverAnswerHideNoOtherOne() throws IOException {
        Target good = members.target();
        var hosts = new TreeMap<Slot, String>();
        for (int i = 0; i < 5 * MemberMetrics.READS_MAX; i++) {
            hosts.put(Slot.observer(i), "127.0.0.1");
        }
        try (var admin = new MemberAdmin();
                var silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            admin.look(new Target(new Names("lost", "away"), null, silent.getLocalPort(), 1, good.operator(),
                    good.trusted(), hosts));
            admin.look(good);

            await().atMost(RealMembers.PATIENCE).untilAsserted(() -> assertThat(scrape(admin))
                    .contains(SERIES, "# missing away/lost-").doesNotContain("time of the scrape is over"));
        }
    }
}
