package dev.synod.cli.dev;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.admin.port.AdminPort;
import dev.synod.admin.v1.MemberStatus;
import dev.synod.cli.Run;
import dev.synod.cli.dev.LocalCluster.LocalMember;
import dev.synod.client.Coordination;
import dev.synod.client.CoordinationException;
import dev.synod.client.KeyRange;
import dev.synod.client.Operation;
import dev.synod.client.Value;
import dev.synod.coordination.v1.ErrorReason;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import java.util.UUID;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Fills the state of a single member with the default heap. One member is enough, because the memory that it
 * needs does not depend on the number of members.
 */
@Tag("whole")
@Tag("long")
@Timeout(300)
final class FullStateTest {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final int LARGE = 1_000_000;

    /** Bytes that do not compress, and are the same in each run. */
    private final Random random = new Random(1);

    @TempDir private Path folder = Path.of("");

    private LocalCluster cluster;

    private static ClusterFile file(int observers) {
        return ClusterFile.parse("full.yaml", """
                apiVersion: synod.dev/v1alpha1
                kind: CoordinationCluster
                metadata: {name: full}
                spec: {voters: {replicas: 1}, observers: {replicas: %d}}
                """.formatted(observers));
    }

    @BeforeEach
    void start() throws Exception {
        cluster = started(0);
    }

    private LocalCluster started(int observers) throws Exception {
        LocalCluster made =
                LocalCluster.of(StateFolder.kept(folder.resolve("state")), file(observers), console());
        made.start();
        return made;
    }

    private static Console console() {
        return new Console(new PrintWriter(Writer.nullWriter()), true, false);
    }

    @AfterEach
    void stop() throws Exception {
        cluster.close();
    }

    private Coordination connect() {
        return connect(cluster.members().getFirst().plan());
    }

    private static Coordination connect(MemberPlan member) {
        return Coordination.builder().endpoint(member.endpoint()).withoutSession().callTimeout(PATIENCE)
                .connect();
    }

    private Value value(int bytes) {
        byte[] content = new byte[bytes];
        random.nextBytes(content);
        return Value.of(content);
    }

    /** Writes until there is no space; returns how many writes there was space for. */
    private static int fill(IntConsumer write) {
        int written = 0;
        while (hasSpace(write, written)) {
            written++;
        }
        return written;
    }

    private static boolean hasSpace(IntConsumer write, int number) {
        try {
            write.accept(number);
            return true;
        } catch (CoordinationException e) {
            assertThat(e.reason()).as(e.getMessage()).isEqualTo(ErrorReason.ERROR_REASON_STATE_QUOTA);
            return false;
        }
    }

    /** Deleted and replaced values need space until the history is compacted, which begins at once. */
    private void putOnceHistoryGaveWay(Coordination at, String key) throws InterruptedException {
        Value value = value(LARGE);
        cluster.await("space for " + key, PATIENCE, () -> hasSpace(i -> at.values().put(key, value), 0));
    }

    private int fillWithLarge(Coordination at) {
        return fill(i -> at.values().put("large/" + i, value(LARGE)));
    }

    private int fillWithSmall(Coordination at) {
        return fill(i -> {
            Operation[] puts = new Operation[128];
            for (int j = 0; j < puts.length; j++) {
                puts[j] = Operation.put("small/" + i + "/" + j, value(10));
            }
            at.values().commit().then(puts).run();
        });
    }

    /** Ends all at once, as a power cut would, and starts them; none may end by itself. */
    private void killAllAndStartThem() throws InterruptedException {
        for (LocalMember member : cluster.members()) {
            member.process().kill();
        }
        cluster.await("all to be gone", PATIENCE,
                () -> cluster.members().stream().noneMatch(member -> member.process().isAlive()));
        for (LocalMember member : cluster.members()) {
            member.process().startAgain();
        }
        cluster.await("all to serve", PATIENCE, () -> cluster.statuses().values().stream()
                .allMatch(status -> status != null && status.getReady()));
    }

    private void assertStartedOnlyBy(int starts) {
        for (MemberStatus status : cluster.statuses().values()) {
            assertThat(status).isNotNull();
            assertThat(status.getIncarnation()).as("starts of " + status.getMemberName()).isEqualTo(starts);
        }
    }

    @Test
    void membersRestartWithAFullStateAndKeepServing() throws Exception {
        try (Coordination at = connect()) {
            assertThat(fillWithLarge(at)).isGreaterThanOrEqualTo(13);
            killAllAndStartThem();
            assertThat(at.values().deleteAll(KeyRange.prefix("large/"))).isGreaterThanOrEqualTo(13);

            for (int i = 0; i < 40; i++) {
                putOnceHistoryGaveWay(at, "historic");
            }
            killAllAndStartThem();
            assertThat(at.values().delete("historic")).isTrue();

            assertThat(fillWithSmall(at)).isGreaterThan(200);
            killAllAndStartThem();
            assertThat(at.values().deleteAll(KeyRange.prefix("small/"))).isGreaterThan(200 * 128);
            putOnceHistoryGaveWay(at, "after");
        }
        assertStartedOnlyBy(4);
    }

    @Test
    void aFullStateReachesANewMemberAndComesBackFromABackup() throws Exception {
        int large;
        try (Coordination at = connect()) {
            large = fillWithLarge(at);
        }
        cluster.close();
        cluster = started(1);
        LocalMember newcomer = cluster.members().getLast();
        long stateBytes = newcomer.admin().status().getStateBytes();
        assertThat(stateBytes).isGreaterThan((long) large * LARGE);

        Path backup = folder.resolve("backup");
        Run run = Run.of("backup", "-f", backup, "--admin", Ports.loopback(newcomer.plan().ports().admin()));
        assertThat(run.status()).as(run.err()).isZero();
        MemberPlan lone = new MemberPlan("lone", UUID.randomUUID(), true, Ports.any());
        try (StateFolder other = StateFolder.kept(folder.resolve("other"));
                AdminPort admin = new AdminPort(Ports.loopback(lone.ports().admin()))) {
            run = Run.of("volume", "restore", backup, "--into", other.volume(lone), "--yes", "--address",
                    lone.address());
            assertThat(run.status()).as(run.err()).isZero();
            try (Supervised process =
                    new Supervised(8, "lone", JavaProgram.member(cluster.plan(), lone, file(0),
                            other), other.log("lone"), console())) {
                process.start();
                cluster.await("the restored member", PATIENCE, () -> {
                    MemberStatus status = admin.statusIfAny();
                    return status != null && status.getReady();
                });
                try (Coordination at = connect(lone)) {
                    assertThat(at.values().deleteAll(KeyRange.prefix("large/"))).isEqualTo(large);
                    putOnceHistoryGaveWay(at, "after");
                }
            }
        }
    }
}
