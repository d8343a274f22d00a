package dev.synod.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.synod.coordination.v1.AttachSessionResponse;
import dev.synod.coordination.v1.Cause;
import io.grpc.Status;
import java.io.IOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SessionTest {
    private final ScriptedSidecar sidecar = new ScriptedSidecar();
    private final SkippingTime time = new SkippingTime();
    private final List<SessionState> seen = new CopyOnWriteArrayList<>();

    @AfterEach
    void stop() {
        sidecar.close();
    }

    @Test
    void isGuaranteedWhenConnectReturns() {
        try (Coordination coordination = connected()) {
            assertThat(coordination.session().state()).isEqualTo(SessionState.ACTIVE);
            assertThat(coordination.session().guaranteedFor()).isPositive().isLessThan(sidecar.ttl());
        }
    }

    @Test
    void heartbeatsKeepTheSessionBeyondItsTtl() {
        try (Coordination coordination = connected()) {
            Duration renewed = sidecar.ttl().multipliedBy(4).dividedBy(5);
            for (int i = 0; i < 3; i++) {
                time.pauseProcess(sidecar.ttl().toNanos() * 2 / 5);

                await().until(() -> coordination.session().guaranteedFor().compareTo(renewed) > 0);
            }

            assertThat(seen).doesNotContain(SessionState.JEOPARDY, SessionState.EXPIRED);
            assertThat(coordination.session().id()).isEqualTo(1);
        }
    }

    @Test
    void becomesSuspendedAndThenInJeopardyWhenTheSidecarStopsResponding() {
        try (Coordination coordination = connected()) {
            sidecar.fallSilent();

            time.pauseProcess(sidecar.ttl().toNanos() / 5);
            await().until(() -> seen.contains(SessionState.SUSPENDED));
            assertThat(seen).doesNotContain(SessionState.JEOPARDY);
            time.pauseProcess(sidecar.ttl().toNanos());
            await().until(() -> seen.contains(SessionState.JEOPARDY));
            assertThat(coordination.session().state()).isEqualTo(SessionState.JEOPARDY);
            assertThat(coordination.session().guaranteedFor()).isZero();
        }
    }

    @Test
    void keepsItsGuaranteeAfterAReset() {
        sidecar.ttl(Duration.ofHours(1));
        try (Coordination coordination = connected()) {
            await().until(() -> !sidecar.sockets.isEmpty());
            sidecar.refuseAttach(ScriptedSidecar.error(Status.Code.UNAVAILABLE, "NO_LEADER", false, 0));

            sidecar.resetStreams();

            await().until(() -> seen.contains(SessionState.SUSPENDED));
            time.pauseProcess(TimeUnit.MINUTES.toNanos(1));
            int attempts = sidecar.attached.size();
            await().until(() -> sidecar.attached.size() > attempts + 1);
            assertThat(coordination.session().guaranteedFor()).isPositive();
            assertThat(seen).doesNotContain(SessionState.JEOPARDY);
        }
    }

    @Test
    void itsWitnessIsBoundUntilItsLastWorkHasEnded() throws Exception {
        Coordination coordination = connected();
        LockHandle handle = coordination.lock("a").acquire();
        await().until(() -> !sidecar.sockets.isEmpty());
        int port = sidecar.sockets.get(0).getWitnessPort();

        coordination.close();

        assertThat(isBound(port)).isTrue();
        handle.close();
        await().until(() -> !isBound(port));
    }

    private static boolean isBound(int port) throws IOException {
        try {
            new DatagramSocket(port, InetAddress.getLoopbackAddress()).close();
            return false;
        } catch (BindException inUse) {
            return true;
        }
    }

    @Test
    void isActiveAgainWhenTheSidecarRespondsAgain() {
        try (Coordination coordination = connected()) {
            sidecar.fallSilent();
            time.pauseProcess(sidecar.ttl().toNanos());
            await().until(() -> seen.contains(SessionState.JEOPARDY));

            sidecar.speakAgain();
            time.pauseProcess(sidecar.ttl().toNanos()); // for the stream that had no answer

            await().until(() -> coordination.session().state() == SessionState.ACTIVE);
            assertThat(sidecar.created).hasSize(1);
        }
    }

    /**
     * The sidecar ends the session soon after its stream, so a short delay must not be a reason to end that.
     */
    @Test
    void keepsTheStreamWhileAnAnswerIsOnlyLate() {
        try (Coordination coordination = connected()) {
            await().until(() -> sidecar.heartbeats.get() > 0);
            sidecar.fallSilent();
            long before = sidecar.heartbeats.get();
            time.pauseProcess(sidecar.ttl().toNanos() * 2 / 5);
            await().until(() -> sidecar.heartbeats.get() > before);

            time.pauseProcess(sidecar.ttl().toNanos() / 5);
            long sent = sidecar.heartbeats.get();
            await().until(() -> sidecar.heartbeats.get() > sent);

            assertThat(sidecar.attached).hasSize(1);
            assertThat(coordination.session().state()).isNotEqualTo(SessionState.EXPIRED);
        }
    }

    @Test
    void isInJeopardyImmediatelyAfterThisProcessWasPaused() {
        try (Coordination coordination = connected()) {
            sidecar.fallSilent(); // what comes after the pause is another test's

            time.pauseProcess(sidecar.ttl().toNanos());

            assertThat(coordination.session().state()).isEqualTo(SessionState.JEOPARDY);
        }
    }

    @Test
    void reportsJeopardyAfterAPauseAlthoughTheSidecarStillResponds() {
        try (Coordination coordination = connected()) {
            time.pauseProcess(10 * sidecar.ttl().toNanos());

            await().until(() -> seen.contains(SessionState.JEOPARDY));
            await().until(() -> coordination.session().state() == SessionState.ACTIVE);
        }
    }

    @Test
    void isInJeopardyAfterTheMachineSleptAndTheMonotonicClockStopped() {
        try (Coordination coordination = connected()) {
            time.sleepMachine(10 * sidecar.ttl().toNanos());

            await().until(() -> seen.contains(SessionState.JEOPARDY));
            await().until(() -> coordination.session().state() == SessionState.ACTIVE);
        }
    }

    @Test
    void isInJeopardyBeforeAnyTimerNoticesThatTheMachineSlept() {
        try (Coordination coordination = connected()) {
            CompletableFuture<SessionStatus> atOnce = new CompletableFuture<>();
            coordination.client().loop().execute(() -> { // no timer of the client runs during this task
                time.sleepMachine(10 * sidecar.ttl().toNanos());
                Session session = coordination.session();
                atOnce.complete(new SessionStatus(session.state(), session.guaranteedFor()));
            });

            assertThat(atOnce.join()).isEqualTo(new SessionStatus(SessionState.JEOPARDY, Duration.ZERO));
        }
    }

    /** The next regular heartbeat is due after three intervals. These clocks never get that far. */
    @Test
    void doesNotWaitForTheNextRegularHeartbeatAfterTheMachineSlept() {
        var stopped = SkippingTime.stopped();
        try (Coordination coordination = sidecar.client().time(stopped).connect()) {
            await().until(() -> sidecar.heartbeats.get() > 0);
            coordination.values().put("key", Value.EMPTY); // gives the answer to the heartbeat time to arrive

            stopped.sleepMachine(10 * sidecar.ttl().toNanos());
            assertThat(coordination.session().state()).isEqualTo(SessionState.JEOPARDY);
            stopped.pauseProcess(TimeUnit.SECONDS.toNanos(1));

            await().until(() -> coordination.session().state() == SessionState.ACTIVE);
        }
    }

    @Test
    void usesTheNextEndpointAfterThreeUnansweredHeartbeats() {
        movesWhen(ScriptedSidecar::fallSilent);
    }

    @Test
    void usesTheNextEndpointWhenTheCurrentOneCannotBeReached() {
        movesWhen(ScriptedSidecar::stop);
    }

    @Test
    void usesTheNextEndpointWhenTheCurrentOneIsStopping() {
        movesWhen(own -> own.tell(AttachSessionResponse.newBuilder()
                .setDraining(AttachSessionResponse.Draining.getDefaultInstance()).build()));
    }

    /** A sidecar that sees the stream end would end the session, which the client still relies on. */
    @Test
    void keepsTheStreamToASilentSidecarWhileNoOtherEndpointCanBeReached() {
        ScriptedSidecar other = new ScriptedSidecar();
        other.stop();
        try (Coordination coordination = sidecar.client()
                .endpoint(sidecar.endpoint() + "," + other.endpoint()).connect()) {
            sidecar.fallSilent();

            // It comes back after trying the other one.
            await().until(() -> sidecar.attached.size() >= 2);
            assertThat(sidecar.streams()).isEqualTo(1);

            sidecar.speakAgain();
            await().until(() -> coordination.session().state() == SessionState.ACTIVE);
        }
    }

    /**
     * The first sidecar has the newest attachment, and would end the session if its connection were closed.
     */
    @Test
    void doesNotAcceptAnAttachmentThatIsOlderThanItsLastOne() {
        try (var other = new ScriptedSidecar();
                Coordination coordination = sidecar.client()
                        .endpoint(sidecar.endpoint() + "," + other.endpoint()).connect()) {
            other.generation = () -> 0;

            sidecar.tell(AttachSessionResponse.newBuilder()
                    .setDraining(AttachSessionResponse.Draining.getDefaultInstance()).build());

            await().until(() -> other.attached.size() >= 2);
            assertThat(sidecar.streams()).isEqualTo(1);
            assertThat(coordination.session().state()).isNotEqualTo(SessionState.EXPIRED);
        }
    }

    @Test
    void acceptsAnOlderAttachmentFromItsOwnSidecarAsAfterARestore() {
        try (Coordination coordination = connected()) {
            sidecar.generation = () -> 0;

            sidecar.cutStreams();

            await().until(() -> sidecar.attached.size() >= 2
                    && coordination.session().state() == SessionState.ACTIVE && sidecar.streams() == 1);
            long heartbeats = sidecar.heartbeats.get();
            await().until(() -> sidecar.heartbeats.get() > heartbeats);
            assertThat(sidecar.attached).hasSize(2);
        }
    }

    @Test
    void keepsTheConnectionOfItsSessionWhenASecondOneToThatSidecarFails() {
        try (var other = new ScriptedSidecar();
                Coordination coordination = sidecar.client()
                        .endpoint(sidecar.endpoint() + "," + other.endpoint()).connect()) {
            sidecar.refuseNewCalls();

            // An observer needs a new stream, and so a new connection.
            await().until(() -> {
                coordination.election("a").observe(state -> {});
                return !other.observe.requests().isEmpty();
            });

            long heartbeats = sidecar.heartbeats.get();
            await().until(() -> sidecar.heartbeats.get() > heartbeats);
            assertThat(other.attached).isEmpty();
        }
    }

    /** The session goes on elsewhere, without a moment in which it was not guaranteed. */
    private void movesWhen(Consumer<ScriptedSidecar> event) {
        try (var other = new ScriptedSidecar();
                Coordination coordination = sidecar.client()
                        .endpoint(sidecar.endpoint() + "," + other.endpoint()).connect()) {
            coordination.session().onState(status -> seen.add(status.state()));

            event.accept(sidecar);

            await().until(() -> !other.attached.isEmpty());
            await().until(() -> coordination.session().state() == SessionState.ACTIVE);
            coordination.values().put("key", Value.of("value"));
            assertThat(other.attached.get(0)).isEqualTo(sidecar.attached.get(0));
            assertThat(other.created).isEmpty();
            assertThat(seen).doesNotContain(SessionState.JEOPARDY, SessionState.EXPIRED);
        }
    }

    @Test
    void attachesAgainWithTheSecretWhenTheStreamBreaks() {
        try (Coordination coordination = connected()) {
            sidecar.cutStreams();

            await().until(() -> sidecar.attached.size() >= 2);
            assertThat(sidecar.attached.get(1)).isEqualTo(sidecar.attached.get(0));
            await().until(() -> coordination.session().state() == SessionState.ACTIVE);
            assertThat(sidecar.created).hasSize(1);
        }
    }

    @Test
    void attachesAgainAfterARestartOfTheSidecar() {
        try (Coordination coordination = connected()) {
            sidecar.stop();
            await().until(() -> coordination.session().state() != SessionState.ACTIVE);

            sidecar.startAgain();

            await().until(() -> coordination.session().state() == SessionState.ACTIVE);
            assertThat(sidecar.created).hasSize(1);
        }
    }

    @Test
    void staysExpired() {
        try (Coordination coordination = connected()) {
            sidecar.tell(expired());

            await().until(() -> seen.contains(SessionState.EXPIRED));
            assertThatThrownBy(() -> coordination.values().put("k", Value.EMPTY))
                    .isInstanceOf(SessionExpiredException.class);
            assertThat(sidecar.put.requests()).isEmpty();
            assertThat(sidecar.created).hasSize(1);
        }
    }

    @Test
    void isExpiredWhenTheSidecarDoesNotKnowTheSession() {
        try (Coordination coordination = connected()) {
            sidecar.refuseAttach(ScriptedSidecar.error(
                    Status.Code.FAILED_PRECONDITION, "SESSION_EXPIRED", false, 0));

            sidecar.cutStreams();

            await().until(() -> coordination.session().state() == SessionState.EXPIRED);
        }
    }

    @Test
    void runningCallsFailWhenTheSessionExpires() {
        try (Coordination coordination = connected()) {
            sidecar.put.nextSilence();
            var pending = coordination.values().putAsync("k", Value.EMPTY);
            await().until(() -> !sidecar.put.requests().isEmpty());

            sidecar.tell(expired());

            assertThatThrownBy(pending::join).hasCauseInstanceOf(SessionExpiredException.class);
        }
    }

    @Test
    void onlyRenewReplacesAnExpiredSession() {
        try (Coordination coordination = connected()) {
            Session old = coordination.session();
            assertThatThrownBy(coordination::renew).isInstanceOf(IllegalStateException.class);
            sidecar.tell(expired());
            await().until(() -> old.state() == SessionState.EXPIRED);

            Session fresh = coordination.renew();

            assertThat(fresh.id()).isNotEqualTo(old.id());
            assertThat(coordination.session()).isSameAs(fresh);
            assertThat(fresh.state()).isEqualTo(SessionState.ACTIVE);
        }
    }

    @Test
    void closingTheClientEndsTheSessionInTheCluster() {
        connected().close();

        assertThat(sidecar.closed).hasSize(1);
    }

    @Test
    void reportsThatTheSidecarIsStopping() {
        try (Coordination coordination = connected()) {
            List<Duration> within = new CopyOnWriteArrayList<>();
            coordination.session().onDraining(within::add);

            sidecar.tell(
                    AttachSessionResponse.newBuilder().setDraining(AttachSessionResponse.Draining.newBuilder()
                            .setStopsWithin(Times.proto(3_000_000_000L))).build());

            await().until(() -> within.contains(Duration.ofSeconds(3)));
        }
    }

    private Coordination connected() {
        Coordination coordination = sidecar.client().time(time).connect();
        coordination.session().onState(status -> seen.add(status.state()));
        return coordination;
    }

    static AttachSessionResponse expired() {
        return AttachSessionResponse.newBuilder()
                .setStateChange(AttachSessionResponse.StateChange.newBuilder()
                        .setState(dev.synod.coordination.v1.SessionState.SESSION_STATE_EXPIRED)
                        .setCause(Cause.CAUSE_SESSION_EXPIRED))
                .build();
    }
}
