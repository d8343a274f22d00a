package dev.synod.cli.dev;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.admin.v1.MemberStatus;
import dev.synod.cli.dev.LocalCluster.LocalMember;
import dev.synod.client.Coordination;
import dev.synod.client.LockHandle;
import dev.synod.client.SessionState;
import dev.synod.client.Value;
import dev.synod.e2e.judge.History;
import dev.synod.e2e.judge.Judge;
import dev.synod.e2e.judge.Moment;
import dev.synod.e2e.judge.Shown;
import dev.synod.e2e.workload.Application;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three members and an agent run as separate processes with real disks and sockets, under load from the Java
 * client. They are killed, paused, disconnected and restarted. The checks of the harness then verify the
 * answers that the applications received. In CI, {@code tests/faults/run} covers the faults of the long
 * tests. This class is in the package of the local mode, because it controls the processes of that mode.
 */
@Tag("whole")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class RealProcessesTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int SOME = 150;
    private static final int RATE = 25;

    @TempDir static Path folder;

    private ProxiedCluster cluster;

    @BeforeAll
    void start() throws IOException, InterruptedException {
        cluster = new ProxiedCluster(folder);
    }

    @AfterAll
    void stop() throws IOException {
        cluster.close();
    }

    private void await(String what, BooleanSupplier condition) throws InterruptedException {
        cluster.local().await(what, PATIENCE, condition);
    }

    /** Runs applications beside all sidecars before, during and after a fault, and checks their history. */
    private void through(String name, Step fault, Step repair) throws IOException, InterruptedException {
        History history = new History();
        Moment since = Moment.now();
        List<Application> applications = new ArrayList<>();
        try {
            for (String endpoint : cluster.endpoints()) {
                applications.add(new Application(name + "-" + applications.size(), RATE, history::add));
                applications.getLast().useJavaClient(() -> Coordination.builder().endpoint(endpoint)
                        .namespace(name).ttl(Duration.ofSeconds(3)));
            }
            for (Step step : List.<Step>of(() -> {}, fault, repair)) {
                step.run();
                long before = history.acknowledged();
                await("operations", () -> history.acknowledged() >= before + SOME);
            }
        } finally {
            repair.run();
            applications.forEach(Application::stop);
            for (Application application : applications) {
                application.awaitEnd(PATIENCE);
            }
        }
        awaitSameState();
        try (Coordination client = Coordination.builder().endpoint(cluster.agentEndpoint()).namespace(name)
                .callTimeout(PATIENCE).withoutSession().connect()) {
            assertThat(Judge.judge(history, since, Shown.by(client), 0).grants()).isPositive();
        }
    }

    private void awaitSameState() throws InterruptedException {
        await("equal states", () -> {
            List<Long> digests = new ArrayList<>();
            List<Long> applied = new ArrayList<>();
            for (MemberStatus status : cluster.local().statuses().values()) {
                if (status == null || !status.getFault().isEmpty()) {
                    return false;
                }
                digests.add(status.getDigest());
                applied.add(status.getAppliedIndex());
            }
            return applied.stream().distinct().count() == 1 && digests.stream().distinct().count() == 1;
        });
    }

    private interface Step {
        void run() throws InterruptedException;
    }

    @Test
    @Tag("long")
    void theLeaderIsKilledUnderLoadAndStartedAgain() throws Exception {
        LocalMember leader = cluster.leader();
        through("kill", () -> leader.process().kill(), () -> leader.process().startAgain());
    }

    @Test
    @Tag("long")
    void theLeaderIsPausedUnderLoad() throws Exception {
        LocalMember leader = cluster.leader();
        through("pause", () -> cluster.signal(leader, "STOP"), () -> cluster.signal(leader, "CONT"));
    }

    @Test
    @Tag("long")
    void theLeaderIsCutOffFromItsPeersUnderLoad() throws Exception {
        LocalMember leader = cluster.leader();
        through("cut", () -> cluster.cut(leader), cluster::heal);
    }

    @Test
    @Tag("long")
    void allMembersAreKilledAtOnceAndNothingAcknowledgedIsMissing() throws Exception {
        List<LocalMember> members = cluster.local().members();
        through("all", () -> {
            members.forEach(member -> member.process().kill());
            await("all to be gone", () -> members.stream().noneMatch(member -> member.process().isAlive()));
            members.forEach(member -> member.process().startAgain());
        }, () -> {});
    }

    @Test
    @Tag("long")
    void anApplicationBesideAnAgentKeepsItsLockWhileItsMemberIsKilled() throws InterruptedException {
        try (Coordination app = Coordination.builder().endpoint(cluster.agentEndpoint())
                .ttl(Duration.ofSeconds(10)).connect()) {
            LockHandle lock = app.lock("agent/lock").acquire(Duration.ofSeconds(10));
            LocalMember leader = cluster.leader();
            leader.process().kill();
            app.values().put("agent/value", Value.of("written after"));
            await("the session to be active", () -> app.session().state() == SessionState.ACTIVE);
            assertThat(lock.isHeld()).isTrue();
            leader.process().startAgain();
            lock.close();
        }
        awaitSameState();
    }

    @Test
    void aSessionWithTheDefaultTtlSurvivesTheSilentFailureOfAnyMember() throws InterruptedException {
        try (Coordination app = Coordination.builder().endpoint(cluster.agentEndpoint())
                .callTimeout(PATIENCE).connect()) {
            LockHandle lock = app.lock("agent/silence").acquire(Duration.ofSeconds(10));
            // One of them is the leader, and one the agent's.
            for (LocalMember member : cluster.local().members()) {
                cluster.vanish(member);
                app.values().put("agent/silence", Value.of("while " + member.name() + " was gone"));
                await("the session to be active", () -> app.session().state() == SessionState.ACTIVE);
                assertThat(lock.isHeld()).as("the lock while %s was gone", member.name()).isTrue();
                cluster.heal();
                awaitSameState();
            }
            lock.close();
        }
    }
}
