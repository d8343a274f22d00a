package dev.synod.spring;

import static dev.synod.spring.Applications.PATIENCE;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.synod.client.Candidacy;
import dev.synod.client.Coordination;
import dev.synod.client.FencingToken;
import dev.synod.testkit.SynodTest;
import dev.synod.testkit.TestCluster;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.dao.CannotAcquireLockException;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.event.AbstractLeaderEvent;
import org.springframework.integration.leader.event.OnGrantedEvent;

@SynodTest
@Tag("slow")
final class LeadersTest {
    private final Applications applications = new Applications();
    private final BlockingQueue<Event> events = new LinkedBlockingQueue<>();
    private final AtomicBoolean failsOnce = new AtomicBoolean();
    private volatile Runnable onGranted = () -> {};

    private record Event(String text, Context context) {}

    private ConfigurableApplicationContext start(String name, String endpoint, String... arguments) {
        ApplicationListener<?> listener = event -> {
            if (event instanceof AbstractLeaderEvent change) {
                events.add(new Event(name + (change instanceof OnGrantedEvent ? " granted" : " revoked"),
                        change.getContext()));
                if (change instanceof OnGrantedEvent) {
                    onGranted.run();
                }
                if (failsOnce.getAndSet(false)) {
                    throw new IllegalStateException("the database is not there yet");
                }
            }
        };
        return applications.at(endpoint).listeners(listener)
                .properties("synod.leader.roles=importer", "synod.identity=pod " + name).run(arguments);
    }

    private Context expect(String text) throws InterruptedException {
        Event event = Objects.requireNonNull(events.poll(PATIENCE.toSeconds(), SECONDS), text);
        assertThat(event.text).isEqualTo(text);
        return event.context;
    }

    private static FencingToken token(ConfigurableApplicationContext application) {
        return application.getBean(Coordination.class).election("importer").view().leader().orElseThrow()
                .fencingToken();
    }

    private static void awaitWaitingCandidate(ConfigurableApplicationContext application) {
        Coordination client = application.getBean(Coordination.class);
        await().atMost(PATIENCE).until(() -> client.election("importer").view().candidates().size() == 1);
    }

    @Test
    void aLeaderThatYieldsOrStopsIsRevokedBeforeTheNextIsGranted(TestCluster cluster) throws Exception {
        try (var a = start("a", cluster.member(0).endpoint())) {
            Context role = expect("a granted");
            assertThat(role.isLeader()).isTrue();
            try (var b = start("b", cluster.member(0).endpoint())) {
                awaitWaitingCandidate(b);

                role.yield();

                expect("a revoked");
                expect("b granted");
                assertThat(role.isLeader()).isFalse();
                awaitWaitingCandidate(a);
            }
            expect("b revoked");
            expect("a granted");
        }
        expect("a revoked");
    }

    @Test
    void aLeaderWhoseListenerFailsResignsAndTriesAgain(TestCluster cluster) throws Exception {
        failsOnce.set(true);
        try (var _ = start("a", cluster.member(0).endpoint())) {
            expect("a granted");
            expect("a revoked");
            expect("a granted");
        }
    }

    @Test
    void afterItsSessionHasExpiredAnApplicationLeadsAgain(TestCluster cluster) throws Exception {
        try (var a = start("a", cluster.member(0).endpoint())) {
            expect("a granted");
            FencingToken first = token(a);

            cluster.expireSession(a.getBean(Coordination.class).session());

            expect("a revoked");
            expect("a granted");
            assertThat(token(a)).isGreaterThan(first);
        }
    }

    @Test
    void aListenerThatWorksIsRevokedWhileItRunsAndAgainWhenItHasReturned() throws Exception {
        CompletableFuture<Void> work = new CompletableFuture<>();
        onGranted = work::join;
        try (TestCluster pair = TestCluster.start(2);
                var _ = start("a", pair.member(0).endpoint(), "--synod.ttl=2s", "--synod.call-timeout=1s")) {
            expect("a granted");

            pair.member(1).pause();

            expect("a revoked");
            work.complete(null);
            expect("a revoked");
            pair.member(1).resume();
            expect("a granted");
        }
    }

    @Test
    void aShutdownKeepsALeadershipForOneTtlAfterTheLastCheck(TestCluster cluster) throws Exception {
        Duration ttl = Duration.ofSeconds(3);
        try (var a = start("a", cluster.member(0).endpoint(), "--synod.ttl=" + ttl);
                Coordination other = applications.connect(cluster)) {
            Context role = expect("a granted");
            Candidacy next = other.election("importer").candidate("b").start();
            long checkedNanos = System.nanoTime();
            assertThat(role.isLeader()).isTrue();

            Thread.startVirtualThread(a::close);

            assertThat(next.await(PATIENCE)).isPresent();
            assertThat(Duration.ofNanos(System.nanoTime() - checkedNanos)).isGreaterThanOrEqualTo(ttl);
            next.close();
        }
    }

    @Test
    void aLostQuorumRevokesAndIsReportedUntilTheQuorumIsBack() throws Exception {
        try (TestCluster pair = TestCluster.start(2);
                var a = start("a", pair.member(0).endpoint(), "--synod.ttl=2s", "--synod.call-timeout=1s")) {
            HealthIndicator health = a.getBean(HealthIndicator.class);
            expect("a granted");

            pair.member(1).pause();

            expect("a revoked");
            await().atMost(PATIENCE).untilAsserted(() -> assertThat(String.valueOf(health.health()))
                    .startsWith("DOWN").contains("no quorum"));
            assertThatThrownBy(() -> a.getBean(SynodLockRegistry.class).obtain("a").tryLock(1, SECONDS))
                    .isInstanceOf(CannotAcquireLockException.class)
                    .hasMessageStartingWith("the lock a cannot be acquired: ");
            pair.member(1).resume();
            expect("a granted");
            await().atMost(PATIENCE).until(() -> String.valueOf(health.health()).startsWith("UP"));
        }
    }
}
