package dev.synod.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.synod.coordination.v1.CampaignResponse;
import dev.synod.coordination.v1.ClaimKind;
import dev.synod.coordination.v1.TransferLeadershipResponse;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A leader gets its signal without any optional callback, and leads for as long as its work runs. */
class LeaderWorkTest {
    private static final Duration LONG = Duration.ofMinutes(1);

    private final ScriptedSidecar sidecar = new ScriptedSidecar().ttl(Duration.ofMinutes(5));
    private final SkippingTime time = new SkippingTime();
    /** The sidecar still guarantees its own, long TTL. */
    private final Coordination coordination =
            sidecar.client().ttl(Duration.ofSeconds(1)).time(time).connect();
    private final Candidate candidate = coordination.election("e").candidate("me");
    private final BlockingQueue<StreamObserver<CampaignResponse>> campaigns = new LinkedBlockingQueue<>();
    private final List<String> seen = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> mayEnd = new CompletableFuture<>();

    private class RequiredMethods implements LeadershipListener {
        @Override
        public void onElected(Leadership leadership) {
            seen.add("elected");
        }

        @Override
        public void onDeposed(Leadership leadership, Loss why) {
            seen.add("deposed " + why.kind());
            mayEnd.join();
        }
    }

    @BeforeEach
    void electEachCandidate() {
        for (int i = 0; i < 20; i++) {
            sidecar.campaign.next((request, out) -> {
                out.onNext(CampaignResponse.newBuilder().setElected(CampaignResponse.Elected.newBuilder()
                        .setFencingToken(sidecar.tokens.get() + sidecar.resign.requests().size())).build());
                campaigns.add(out);
            });
        }
    }

    @AfterEach
    void stop() {
        mayEnd.complete(null);
        coordination.forceClose();
        sidecar.close();
    }

    @Test
    void aListenerThatCannotPauseIsDeposedAtTheEndOfItsGuaranteeAndCampaignsAgain() {
        lead(new RequiredMethods());

        endGuarantee();

        assertStuck();
        assertThat(seen).containsExactly("elected", "deposed GUARANTEE_ENDED");
        mayEnd.complete(null);
        await().untilAsserted(
                () -> assertThat(seen).containsExactly("elected", "deposed GUARANTEE_ENDED", "elected"));
        assertThat(sidecar.resign.requests()).hasSize(1);
    }

    @Test
    void aListenerThatFailsToPauseIsDeposed() {
        lead(new RequiredMethods() {
            @Override
            public void onJeopardy(Leadership leadership) {
                throw ListenerFailure.expected();
            }
        });

        endGuarantee();

        await().until(() -> seen.contains("deposed GUARANTEE_ENDED"));
    }

    @Test
    void workInsideOnElectedIsInterruptedAtTheEndOfItsGuarantee() {
        lead(new RequiredMethods() {
            @Override
            public void onElected(Leadership leadership) {
                super.onElected(leadership);
                try {
                    new CountDownLatch(1).await();
                } catch (InterruptedException signal) {
                    seen.add("interrupted");
                }
            }
        });

        endGuarantee();

        await().untilAsserted(
                () -> assertThat(seen).containsExactly("elected", "interrupted", "deposed GUARANTEE_ENDED"));
    }

    @Test
    void aListenerThatCannotPauseIsDeposedBeforeATransfer() throws Exception {
        mayEnd.complete(null);
        sidecar.transfer.next((request, out) -> {
            seen.add("asked");
            ScriptedSidecar.answer(out, TransferLeadershipResponse.getDefaultInstance());
        });

        lead(new RequiredMethods()).await(LONG).orElseThrow().transferTo("other").get();

        assertThat(seen).containsExactly("elected", "deposed TRANSFERRED", "asked");
    }

    @Test
    void aListenerThatCannotPauseCampaignsAgainAfterAFailedTransfer() throws Exception {
        mayEnd.complete(null);
        sidecar.transfer.nextFailure(
                ScriptedSidecar.error(Status.Code.NOT_FOUND, "CANDIDATE_NOT_FOUND", false, 0));

        assertThat(lead(new RequiredMethods()).await(LONG).orElseThrow().transferTo("other"))
                .failsWithin(LONG);

        await().untilAsserted(
                () -> assertThat(seen).containsExactly("elected", "deposed TRANSFERRED", "elected"));
    }

    @Test
    void aClosedClientKeepsTheLeadershipUntilOnDeposedHasReturned() {
        lead(new RequiredMethods());

        coordination.close();

        assertStuck();
        mayEnd.complete(null);
        await().until(() -> sidecar.closed.size() == 1);
    }

    @Test
    void aClosedClientKeepsALeadershipWithoutAListenerUntilItIsResigned() throws Exception {
        Leadership leadership = candidate.start().await(LONG).orElseThrow();

        coordination.close();

        assertThat(leadership.isHeld()).isFalse();
        assertStuck();
        leadership.resign().get();
        await().until(() -> sidecar.closed.size() == 1);
    }

    @Test
    void anIsolatedLeaderWithoutAListenerIsSignalledAndLeadsUntilItIsClosed() throws Exception {
        Candidacy candidacy = candidate.start();
        Leadership leadership = candidacy.await(LONG).orElseThrow();

        campaigns.take().onNext(CampaignResponse.newBuilder()
                .setResignRequested(CampaignResponse.ResignRequested.getDefaultInstance()).build());

        assertThatThrownBy(candidacy.ended()::get).hasCauseInstanceOf(LockLostException.class);
        assertThat(leadership.isHeld()).isFalse();
        assertStuck();
        candidacy.close();
        assertThat(sidecar.resign.requests()).hasSize(1);
    }

    private Candidacy lead(LeadershipListener listener) {
        Candidacy candidacy = candidate.start(listener);
        await().until(() -> seen.contains("elected"));
        return candidacy;
    }

    private void endGuarantee() {
        time.pauseProcess(2 * sidecar.ttl().toNanos());
    }

    private void assertStuck() {
        await().untilAsserted(() -> assertThat(sidecar.stuck).map(report -> report.getFences(0).getKind())
                .containsExactly(ClaimKind.CLAIM_KIND_ELECTION));
        assertThat(sidecar.resign.requests()).isEmpty();
        assertThat(sidecar.closed).isEmpty();
    }
}
