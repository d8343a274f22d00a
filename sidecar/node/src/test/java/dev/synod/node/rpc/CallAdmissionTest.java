package dev.synod.node.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import dev.synod.coordination.v1.AcquireLockRequest;
import dev.synod.coordination.v1.CampaignRequest;
import dev.synod.coordination.v1.CampaignResponse;
import dev.synod.coordination.v1.CloseSessionRequest;
import dev.synod.coordination.v1.CreateSessionRequest;
import dev.synod.coordination.v1.ElectionServiceGrpc;
import dev.synod.coordination.v1.GetLockRequest;
import dev.synod.coordination.v1.GetValueRequest;
import dev.synod.coordination.v1.LockServiceGrpc;
import dev.synod.coordination.v1.PutValueRequest;
import dev.synod.coordination.v1.ReleaseLockRequest;
import dev.synod.coordination.v1.ValueServiceGrpc;
import dev.synod.coordination.v1.WatchLockRequest;
import dev.synod.coordination.v1.WatchLockResponse;
import dev.synod.coordination.v1.WatchValuesRequest;
import dev.synod.coordination.v1.WatchValuesResponse;
import dev.synod.node.Form;
import dev.synod.node.access.Access;
import dev.synod.node.front.grpc.AttachedSession;
import dev.synod.node.front.grpc.Received;
import dev.synod.node.front.grpc.ServedCoordinator;
import dev.synod.node.front.grpc.Shown;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.grpc.reflection.v1.ServiceResponse;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

@ParameterizedClass
@EnumSource(Form.class)
class CallAdmissionTest {
    private static final GetLockRequest GET = GetLockRequest.newBuilder().setName("orders").build();

    private final Form form;
    private ServedCoordinator served;

    CallAdmissionTest(Form form) {
        this.form = form;
        served = new ServedCoordinator(form);
    }

    @AfterEach
    void close() throws InterruptedException {
        served.close();
        assertThat(served.defects()).isEmpty();
    }

    private void serve(ApiSettings settings) throws InterruptedException {
        served.close();
        served = new ServedCoordinator(form, settings);
    }

    private static ApiSettings limits(int sessions, int watches) {
        return ApiSettings.of("c", "m", null).with(new CallLimits(
                1_024, 2_048, sessions, watches, 4_096, 16_384, 1_000, 1 << 20, 8 << 20, 4 << 20, 8 << 20,
                12 << 20,
                Duration.ofSeconds(5)));
    }

    private Received<WatchLockResponse> watch(ManagedChannel channel) {
        var received = new Received<WatchLockResponse>();
        LockServiceGrpc.newStub(channel).watchLock(
                WatchLockRequest.newBuilder().setName("orders").build(), received);
        return received;
    }

    private CompletableFuture<Void> drain() {
        return CompletableFuture.supplyAsync(
                () -> served.sidecar.drain(Duration.ofSeconds(20)), served.group()).join();
    }

    private ServingStatus health(String service) {
        return HealthGrpc.newBlockingStub(served.channel).check(
                HealthCheckRequest.newBuilder().setService(service).build()).getStatus();
    }

    // Limits of a connection.

    @Test
    void aConnectionHasAsManyWatchesAsAreAllowedAndAnotherHasItsOwn() throws Exception {
        serve(limits(32, 2));
        var first = watch(served.channel);
        first.next();
        watch(served.channel).next();

        Shown shown = Shown.of(watch(served.channel).error());

        assertThat(shown.code()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
        assertThat(shown.reason()).isEqualTo("CONNECTION_LIMIT");
        assertThat(shown.metadata()).containsEntry("current", "2");
        watch(served.connect()).next();
        first.cancel();
        await().until(() -> served.coordinator.watches() == 2);
        watch(served.channel).next();
    }

    @Test
    void watchesOfOneKindLeaveRoomForAnotherKind() throws Exception {
        serve(limits(32, 1));
        watch(served.channel).next();
        assertThat(Shown.of(watch(served.channel).error()).text()).contains("1 open calls of WatchLock");

        var ofValues = new Received<WatchValuesResponse>();
        ValueServiceGrpc.newStub(served.channel).watchValues(WatchValuesRequest.getDefaultInstance(),
                ofValues);

        assertThat(ofValues.next().hasCreated()).isTrue();
    }

    @Test
    void aConnectionHasAsManySessionsAsAreAllowed() throws Exception {
        serve(limits(2, 256));
        AttachedSession first = served.session("a");
        first.received().next();
        served.sessions().createSession(CreateSessionRequest.getDefaultInstance());

        Shown shown = Shown.of(
                () -> served.sessions().createSession(CreateSessionRequest.getDefaultInstance()));

        assertThat(shown.reason()).isEqualTo("CONNECTION_LIMIT");
        served.coordinator.expire(first.id());
        first.received().next();
        served.sessions().createSession(CreateSessionRequest.getDefaultInstance());
    }

    @Test
    void aRequestThatIsTooLargeIsRefusedBeforeItIsRead() {
        Shown shown = Shown.of(() -> served.values().putValue(PutValueRequest.newBuilder().setKey("a")
                .setValue(ByteString.copyFrom(new byte[2 << 20])).build()));

        assertThat(shown.code()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
        assertThat(served.values().getValue(GetValueRequest.newBuilder().setKey("a").build()).getFound())
                .isFalse();
    }

    @Test
    void aCallThatIsNotAnsweredEndsAtItsDeadline() {
        served.coordinator.fallSilent();

        Shown shown = Shown.of(() -> served.values().withDeadlineAfter(100, TimeUnit.MILLISECONDS)
                .putValue(PutValueRequest.newBuilder().setKey("a").build()));

        assertThat(shown.code()).isEqualTo(Status.Code.DEADLINE_EXCEEDED);
    }

    // Drain.

    @Test
    void newCallsAreRefusedWhileTheSidecarDrains() {
        drain();

        Shown shown = Shown.of(() -> served.locks().getLock(GET));

        assertThat(shown.code()).isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(shown.reason()).isEqualTo("DRAINING");
        assertThat(shown.retryable()).isTrue();
    }

    @Test
    void aClientCanStillGiveUpItsLockAndItsSessionWhileTheSidecarDrains() {
        long session = served.session("a").id();
        long token = served.locks().acquireLock(AcquireLockRequest.newBuilder().setSessionId(session)
                .setName("orders").setOwnerId("a").build()).getFencingToken();

        drain();

        served.locks().releaseLock(ReleaseLockRequest.newBuilder().setSessionId(session).setName("orders")
                .setOwnerId("a").setFencingToken(token).build());
        assertThat(served.sessions()
                .closeSession(CloseSessionRequest.newBuilder().setSessionId(session).build()).getClosed())
                .isTrue();
    }

    @Test
    void attachedSessionsAreNotifiedThatTheSidecarDrainsAndContinue() {
        AttachedSession session = served.session("a");
        session.received().next();

        CompletableFuture<Void> drained = drain();

        assertThat(session.next().getDraining().getStopsWithin().getSeconds()).isEqualTo(20);
        session.heartbeat(1);
        assertThat(session.reply().getSequence()).isEqualTo(1);
        await().until(drained::isDone); // though the application stays attached
        session.heartbeat(2);
        assertThat(session.reply().getSequence()).isEqualTo(2);
    }

    @Test
    void watchesEndWhenTheSidecarDrains() {
        var watch = watch(served.channel);
        watch.next();

        CompletableFuture<Void> drained = drain();

        assertThat(Shown.of(watch.error()).reason()).isEqualTo("DRAINING");
        assertThat(served.coordinator.watches()).isZero();
        await().until(drained::isDone);
    }

    @Test
    void aCampaignThatEndsWhenTheSidecarDrainsMayHaveBeenApplied() {
        var campaign = new Received<CampaignResponse>();
        ElectionServiceGrpc.newStub(served.channel).campaign(CampaignRequest.newBuilder()
                .setSessionId(served.session("pod-1").id()).setName("boss").setCandidateId("one").build(),
                campaign);
        campaign.next();

        var _ = drain();

        Shown shown = Shown.of(campaign.error());
        assertThat(shown.reason()).isEqualTo("DRAINING");
        assertThat(shown.metadata()).containsEntry("maybe_applied", "true");
    }

    @Test
    void aCallUnderWayIsAnsweredWhileTheSidecarDrains() throws Exception {
        AttachedSession holder = served.session("a");
        AttachedSession waits = served.session("b");
        var ask = AcquireLockRequest.newBuilder().setName("orders").setOwnerId("worker");
        served.locks().acquireLock(ask.setSessionId(holder.id()).build());
        var waiting = new Received<dev.synod.coordination.v1.AcquireLockResponse>();
        LockServiceGrpc.newStub(served.channel).acquireLock(ask.setSessionId(waits.id())
                .setWaitForever(Empty.getDefaultInstance()).build(), waiting);
        await().until(() -> !served.coordinator.look(s -> s.lock("default/orders")).queue().isEmpty());
        drain();
        served.coordinator.expire(holder.id());

        assertThat(waiting.next().getAcquired()).isTrue();
    }

    // Health and reflection.

    @Test
    void beingAliveNeverDependsOnBeingReady() {
        assertThat(health("")).isEqualTo(ServingStatus.SERVING);
        assertThat(health("ready")).isEqualTo(ServingStatus.SERVING);

        served.ready.set(false);
        served.coordinator.play(served.api::readinessChanged);

        assertThat(health("")).isEqualTo(ServingStatus.SERVING);
        assertThat(health("ready")).isEqualTo(ServingStatus.NOT_SERVING);
        assertThat(health(LockServiceGrpc.SERVICE_NAME)).isEqualTo(ServingStatus.NOT_SERVING);
    }

    @Test
    void aSidecarThatDrainsIsAliveAndNotReady() {
        drain();

        assertThat(health("")).isEqualTo(ServingStatus.SERVING);
        assertThat(health("ready")).isEqualTo(ServingStatus.NOT_SERVING);
    }

    @Test
    void reflectionListsEveryService() {
        var received = new Received<ServerReflectionResponse>();
        var stream = ServerReflectionGrpc.newStub(served.channel).serverReflectionInfo(received);

        stream.onNext(ServerReflectionRequest.newBuilder().setListServices("").build());

        assertThat(received.next().getListServicesResponse().getServiceList())
                .extracting(ServiceResponse::getName)
                .contains("synod.coordination.v1.SessionService", "synod.coordination.v1.LockService",
                        "synod.coordination.v1.ElectionService", "synod.coordination.v1.ValueService",
                        "grpc.health.v1.Health", "grpc.reflection.v1.ServerReflection",
                        "grpc.reflection.v1alpha.ServerReflection");
        stream.onCompleted();
    }

    @Test
    void theSidecarReportsItsStatus() {
        served.session("a").received().next();

        SidecarStatus status =
                CompletableFuture.supplyAsync(served.sidecar::status, served.group()).join().join();

        assertThat(status.role()).isEqualToIgnoringCase(form.name());
        assertThat(status.cluster()).isEqualTo("orders");
        assertThat(status.ready()).isTrue();
        assertThat(status.sessions()).isEqualTo(1);
        assertThat(status.revision() > 0).as("an agent has no state").isEqualTo(form == Form.MEMBER);
    }

    // The token.

    private LockServiceGrpc.LockServiceBlockingStub bearing(String header) {
        var headers = new Metadata();
        headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), header);
        return LockServiceGrpc.newBlockingStub(served.channel)
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    @Test
    void onlyCallsWithTheTokenAreAccepted(@TempDir Path folder) throws Exception {
        Path file = Files.writeString(folder.resolve("token"), "one\n");
        serve(ApiSettings.of("c", "m", file));

        assertThat(bearing("Bearer one").getLock(GET).getRevision()).isPositive();
        for (String wrong : new String[] {"Bearer two", "Bearer ", "Basic one", "one"}) {
            Shown shown = Shown.of(() -> bearing(wrong).getLock(GET));
            assertThat(shown.code()).isEqualTo(Status.Code.UNAUTHENTICATED);
            assertThat(shown.reason()).isEqualTo("UNAUTHENTICATED");
        }
        assertThat(Shown.of(() -> served.locks().getLock(GET)).text()).contains("authorization: Bearer");
    }

    @Test
    void healthChecksNeedNoToken(@TempDir Path folder) throws Exception {
        serve(ApiSettings.of("c", "m", Files.writeString(folder.resolve("token"), "one")));

        assertThat(health("")).isEqualTo(ServingStatus.SERVING);
    }

    @Test
    void aReplacedTokenTakesEffect(@TempDir Path folder) throws Exception {
        Path file = Files.writeString(folder.resolve("token"), "one");
        serve(ApiSettings.of("c", "m", file));
        assertThat(bearing("Bearer one").getLock(GET).getRevision()).isPositive();

        Files.writeString(file, "two");

        await().ignoreExceptions().until(() -> bearing("Bearer two").getLock(GET).getRevision() > 0);
        await().until(() -> {
            try {
                bearing("Bearer one").getLock(GET);
                return false;
            } catch (io.grpc.StatusRuntimeException e) {
                return e.getStatus().getCode() == Status.Code.UNAUTHENTICATED;
            }
        });
    }

    @Test
    void anEmptyTokenFileIsRefusedAtTheStart(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("token"), " \n");

        assertThatThrownBy(
                () -> Access.toAll(file))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(file.toString());
    }
}
