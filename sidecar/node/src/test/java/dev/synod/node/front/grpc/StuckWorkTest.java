package dev.synod.node.front.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.coordination.v1.AcquireLockRequest;
import dev.synod.coordination.v1.BreakLockRequest;
import dev.synod.coordination.v1.ClaimKind;
import dev.synod.coordination.v1.CreateSessionRequest;
import dev.synod.coordination.v1.Fence;
import dev.synod.coordination.v1.ListStuckWorkRequest;
import dev.synod.coordination.v1.ListValuesRequest;
import dev.synod.coordination.v1.OverviewServiceGrpc;
import dev.synod.coordination.v1.ReportStuckWorkRequest;
import dev.synod.coordination.v1.StuckWork;
import dev.synod.coordination.v1.TrimSessionRequest;
import dev.synod.node.Form;
import dev.synod.state.StateMachine;
import io.grpc.Status;
import java.util.Collections;
import java.util.List;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Reports about work that does not stop. */
@ParameterizedClass
@EnumSource(Form.class)
final class StuckWorkTest {
    private final ServedCoordinator served;
    private final long session;

    StuckWorkTest(Form form) {
        served = new ServedCoordinator(form);
        session = open("web-0");
    }

    @AfterEach
    void close() {
        served.close();
        assertThat(served.defects()).isEmpty();
    }

    private long open(String identity) {
        return served.sessions().createSession(CreateSessionRequest.newBuilder().setIdentity(identity)
                .setTtl(Views.millis(600_000)).build()).getSessionId();
    }

    private Fence lock(String name) {
        long token = served.locks().acquireLock(
                AcquireLockRequest.newBuilder().setSessionId(session).setName(name).setOwnerId("a").build())
                .getFencingToken();
        return Fence.newBuilder().setKind(ClaimKind.CLAIM_KIND_LOCK).setName(name).setFencingToken(token)
                .build();
    }

    private void report(long by, List<Fence> fences) {
        served.sessions()
                .reportStuckWork(
                        ReportStuckWorkRequest.newBuilder().setSessionId(by).addAllFences(fences).build());
    }

    private List<StuckWork> stuck(String prefix) {
        return OverviewServiceGrpc.newBlockingStub(served.channel)
                .listStuckWork(ListStuckWorkRequest.newBuilder().setPrefix(prefix).build())
                .getStuckWorkList();
    }

    private long revision() {
        return served.coordinator.look(StateMachine::revision);
    }

    @Test
    void aReportCountsUntilItsGrantEndsAndIsNoValueOfTheApplication() {
        Fence export = lock("export");
        lock("healthy");

        report(session, List.of(export, export));

        assertThat(stuck("")).singleElement().satisfies(work -> {
            assertThat(work.getKind()).isEqualTo(StuckWork.Kind.KIND_LOCK);
            assertThat(work.getName()).isEqualTo("export");
            assertThat(work.getFencingToken()).isEqualTo(export.getFencingToken());
            assertThat(work.getClaimant().getIdentity()).isEqualTo("web-0");
        });
        assertThat(served.values().listValues(ListValuesRequest.getDefaultInstance()).getCount()).isZero();

        served.locks().breakLock(BreakLockRequest.newBuilder().setName("export").setReason("stuck").build());
        lock("export");
        assertThat(stuck("")).isEmpty();
    }

    @Test
    void aRepeatedReportAndOneAboutAnotherGrantWriteNothing() {
        Fence export = lock("export");
        Fence healthy = lock("healthy");
        report(session, List.of(export));
        long other = open("web-1");
        long before = revision();

        report(session, List.of(export, healthy.toBuilder().setFencingToken(1).build()));
        report(other, List.of(healthy));

        assertThat(revision()).isEqualTo(before);
    }

    @Test
    void aReportOutlastsTheBoundKeysOfAResumedSession() {
        Fence export = lock("export");
        report(session, List.of(export));

        served.sessions().trimSession(TrimSessionRequest.newBuilder().setSessionId(session)
                .addKeptTokens(export.getFencingToken()).setKeys(true).build());

        assertThat(stuck("")).hasSize(1);
    }

    @Test
    void aValueOfAnotherClientIsNoReport() {
        Fence export = lock("export");
        for (String text : List.of("LOCK 1 export", "nonsense")) {
            served.store("_synod-stuck/" + export.getFencingToken(), text.getBytes(UTF_8));
            assertThat(stuck("")).isEmpty();
        }

        report(session, List.of(export));
        assertThat(stuck("")).hasSize(1);
    }

    @Test
    void aShardIsFoundByItsGroupAndByItsLock() {
        report(session, List.of(lock("_synod-group/orders/shard-4-3"), lock("export")));

        assertThat(stuck("orders")).isEqualTo(stuck("_synod-group/")).singleElement()
                .extracting(StuckWork::getKind, StuckWork::getName, StuckWork::getShard)
                .containsExactly(StuckWork.Kind.KIND_SHARD, "orders", 3);
    }

    @Test
    void aReportHasOneToSixteenFences() {
        for (int count : new int[] {0, 17}) {
            List<Fence> fences = Collections.nCopies(count, lock("lock-" + count));
            assertThat(Shown.of(() -> report(session, fences)).text()).contains("allowed: 1 to 16");
        }
    }

    @Test
    void aNamespaceHasALimitedNumberOfReports() {
        IntStream.range(0, StuckRecords.NAMESPACE_MAX).mapToObj(i -> lock("lock-" + i))
                .gather(Gatherers.windowFixed(16)).forEach(fences -> report(session, fences));

        assertThat(Shown.of(() -> report(session, List.of(lock("last")))).code())
                .isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
        assertThat(stuck("")).hasSize(StuckRecords.NAMESPACE_MAX);
    }
}
