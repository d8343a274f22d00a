package dev.synod.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.synod.coordination.v1.ErrorReason;
import io.grpc.Status;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CoordinationTest {
    private final ScriptedSidecar sidecar = new ScriptedSidecar();

    @AfterEach
    void stop() {
        sidecar.close();
    }

    @Test
    void connectWaitsForASidecarThatStartsLater() {
        sidecar.stop();
        CompletableFuture<Coordination> connecting =
                CompletableFuture.supplyAsync(() -> sidecar.client().connect());

        sidecar.startAgain();

        try (Coordination coordination = connecting.join()) {
            assertThat(coordination.session().id()).isEqualTo(1);
        }
    }

    @Test
    void aLazyClientOpensItsSessionAtTheFirstUse() {
        try (Coordination coordination = sidecar.client().connectLazily()) {
            assertThat(sidecar.created).isEmpty();

            assertThat(coordination.session()).isSameAs(coordination.session());
        }
    }

    @Test
    void connectFailsWhenTheSidecarDoesNotStart() {
        sidecar.stop();

        assertThatThrownBy(() -> sidecar.client().connectTimeout(Duration.ofMillis(300)).connect())
                .hasMessageContainingAll("no sidecar answers at ", "synodctl dev", "SYNOD_ENDPOINT")
                .isInstanceOfSatisfying(CoordinationException.class, failure -> assertThat(failure.reason())
                        .isEqualTo(ErrorReason.ERROR_REASON_SIDECAR_UNAVAILABLE));
    }

    /** Repeated, because a busy machine may need all the time to create the session. */
    @Test
    void connectFailsWhenTheSidecarDoesNotRenewTheSession() {
        sidecar.refuseAttach(ScriptedSidecar.error(Status.Code.UNAVAILABLE, "NO_LEADER", false, 0));

        await().untilAsserted(() -> assertThatThrownBy(
                () -> sidecar.client().connectTimeout(Duration.ofSeconds(1)).connect())
                .isInstanceOf(CoordinationException.class)
                .hasMessageContaining("session " + sidecar.created.size()));
    }

    @Test
    @Tag("slow")
    void aWaitThatEndsWithoutALeaderSaysSoAndLeavesTheQueue() {
        for (int i = 0; i < 100; i++) {
            sidecar.acquire.nextFailure(ScriptedSidecar.error(Status.Code.UNAVAILABLE, "NO_LEADER", true, 0));
        }
        try (Coordination coordination = sidecar.client().callTimeout(Duration.ofMinutes(1)).connect()) {
            assertThatThrownBy(() -> coordination.lock("a").acquire(Duration.ofSeconds(1)))
                    .hasMessageContaining("because AcquireLock failed")
                    .isInstanceOfSatisfying(LockTimeoutException.class,
                            late -> assertThat(late.isUnconfirmed()).isTrue());
            await().until(() -> sidecar.cancel.requests().size() == 1);
        }
    }

    @Test
    void aCallbackMayCloseTheClientThatIsAlreadyClosing() throws Exception {
        Coordination coordination = sidecar.client().connect();
        CompletableFuture<Void> returned = new CompletableFuture<>();
        LockHandle handle = coordination.lock("a").acquire();
        handle.onLost(loss -> {
            coordination.close();
            handle.close();
            returned.complete(null);
        });

        coordination.close();

        assertThat(returned).isCompleted();
        assertThat(sidecar.closed).hasSize(1);
    }

    @Test
    void sendsItsIdentityAndLabels() {
        sidecar.client().identity("pod-1").label("app", "shop").connect().close();

        assertThat(sidecar.created).singleElement().satisfies(request -> {
            assertThat(request.getIdentity()).isEqualTo("pod-1");
            assertThat(request.getLabelsMap()).containsEntry("app", "shop");
        });
    }

    @Test
    void connectsThroughAUnixSocket(@TempDir Path folder) {
        assumeTrue(Epoll.isAvailable(), "no epoll here");
        EventLoopGroup group = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
        try {
            Path socket = folder.resolve("s.sock");
            sidecar.listenOn(socket, group);

            try (Coordination coordination = sidecar.client().endpoint("unix://" + socket).connect()) {
                assertThat(coordination.session().state()).isEqualTo(SessionState.ACTIVE);
            }
        } finally {
            sidecar.close();
            group.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
        }
    }

    @Test
    void rejectsANamespaceWithASlash() {
        assertThatThrownBy(() -> sidecar.client().namespace("a/b").connect())
                .isInstanceOf(IllegalArgumentException.class).hasMessageContaining("a/b");
    }

    @Test
    void rejectsAnEmptyNamespace() {
        assertThatThrownBy(() -> sidecar.client().namespace("").connect())
                .isInstanceOf(IllegalArgumentException.class).hasMessageContaining("SYNOD_NAMESPACE");
    }

    @Test
    void rejectsAnInvalidEndpointEvenIfItIsNotTheFirst() {
        assertThatThrownBy(
                () -> sidecar.client().endpoint("127.0.0.1:7400,http://127.0.0.1:7410").connect())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("is \"http://127.0.0.1:7410\"; allowed: host:port and unix:///path");
    }

    @Test
    void hasNoLocksWithoutASession() {
        try (Coordination coordination = sidecar.client().withoutSession().connect()) {
            assertThatThrownBy(() -> coordination.lock("a").tryAcquire())
                    .isInstanceOf(IllegalStateException.class).hasMessageContaining("withoutSession");
        }
        assertThat(sidecar.created).isEmpty();
    }

    @Test
    void closingTheClientFailsRunningCalls() {
        Coordination coordination = sidecar.client().withoutSession().connect();
        sidecar.get.nextSilence();
        var pending = coordination.values().getAsync("k");
        await().until(() -> !sidecar.get.requests().isEmpty());

        coordination.close();

        assertThatThrownBy(pending::join).hasCauseInstanceOf(CoordinationException.class);
    }
}
