package dev.synod.cli.dev;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.admin.v1.MemberStatus;
import dev.synod.cli.dev.LocalCluster.LocalMember;
import dev.synod.client.Coordination;
import dev.synod.client.LockHandle;
import dev.synod.client.SessionState;
import dev.synod.client.Value;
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
 * client. They are killed, paused, disconnected and restarted. The checkers of the simulation then verify the
 * answers that the applications received. In CI, {@code tests/faults/run} covers the faults of the long
 * tests.
 */
@Tag("whole")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class RealProcessesTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int SOME = 150;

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

    /** Runs a load through a fault: something before it, something after it, and all of it checked. */
    private void through(String name, Fault fault) throws InterruptedException {
        AppLoad load = new AppLoad(name, cluster.endpoints());
        try {
            await("operations before", () -> load.acknowledged() >= SOME);
            fault.strike();
            int before = load.acknowledged();
            await("operations after", () -> load.acknowledged() >= before + SOME);
            fault.repair();
            int repaired = load.acknowledged();
            await("operations in the end",
                    () -> load.acknowledged() >= repaired + SOME && load.granted() > 0);
        } finally {
            fault.repair();
            load.end();
        }
        check(load);
    }

    private void check(AppLoad load) throws InterruptedException {
        try (Coordination coordination = cluster.connect()) {
            load.check(coordination);
        }
        awaitSameState();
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

    /** A fault that is repaired later. */
    private interface Fault {
        void strike() throws InterruptedException;

        void repair() throws InterruptedException;
    }

    @Test
    @Tag("long")
    void theLeaderIsKilledUnderLoadAndStartedAgain() throws InterruptedException {
        LocalMember leader = cluster.leader();
        through("kill", new Fault() {
            @Override
            public void strike() {
                leader.process().kill();
            }

            @Override
            public void repair() {
                leader.process().startAgain();
            }
        });
    }

    @Test
    @Tag("long")
    void theLeaderIsPausedUnderLoad() throws InterruptedException {
        LocalMember leader = cluster.leader();
        through("pause", new Fault() {
            @Override
            public void strike() throws InterruptedException {
                cluster.signal(leader, "STOP");
            }

            @Override
            public void repair() throws InterruptedException {
                cluster.signal(leader, "CONT");
            }
        });
    }

    @Test
    @Tag("long")
    void theLeaderIsCutOffFromItsPeersUnderLoad() throws InterruptedException {
        LocalMember leader = cluster.leader();
        through("cut", new Fault() {
            @Override
            public void strike() {
                cluster.cut(leader);
            }

            @Override
            public void repair() {
                cluster.heal();
            }
        });
    }

    @Test
    @Tag("long")
    void allMembersAreKilledAtOnceAndNothingAcknowledgedIsMissing() throws InterruptedException {
        AppLoad load = new AppLoad("all", cluster.endpoints());
        try {
            await("operations before", () -> load.acknowledged() >= SOME);
            cluster.local().members().forEach(member -> member.process().kill());
            await("all to be gone", () -> cluster.local().members().stream()
                    .noneMatch(member -> member.process().isAlive()));
            cluster.local().members().forEach(member -> member.process().startAgain());
            int before = load.acknowledged();
            await("operations after", () -> load.acknowledged() >= before + SOME);
        } finally {
            load.end();
        }
        check(load);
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
