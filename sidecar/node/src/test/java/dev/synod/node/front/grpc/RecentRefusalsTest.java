package dev.synod.node.front.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.coordination.v1.AcquireLockRequest;
import dev.synod.coordination.v1.GetValueRequest;
import dev.synod.coordination.v1.PutValueRequest;
import dev.synod.coordination.v1.WatchGroupRequest;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

final class RecentRefusalsTest {
    private static final String DENIED = "PERMISSION_DENIED";

    private long nowNanos;
    private final RecentRefusals refusals =
            new RecentRefusals(session -> session == 9 ? "user:secret" : "web-" + session, () -> nowNanos);

    private static GetValueRequest read(String job) {
        return GetValueRequest.newBuilder().setKey("_synod-job/" + job).build();
    }

    private void refuse(String team, Object request, long session, String reason) {
        Objects.requireNonNull(refusals.requested(team, request, session)).refused(reason);
    }

    private void serve(String team, Object request) {
        Objects.requireNonNull(refusals.requested(team, request, 1)).served();
    }

    private void pass(Duration time) {
        nowNanos += time.toNanos();
    }

    private List<String> current() {
        return refusals.current().response().getTroublesList().stream()
                .map(it -> "%s %s %s/%s %s %s".formatted(it.getKubernetesNamespace(), it.getKind(),
                        it.getSynodNamespace(), it.getName(), it.getReason(), it.getPod()).strip())
                .toList();
    }

    @Test
    void onlyAMissingRightAndAFullStateCountAndOnlyForValidNamesOfJobsAndGroups() {
        refuse("a", read("busy"), 1, "OVERLOADED");
        refuse("a", read("no name"), 1, DENIED);
        refuse("a", read("x".repeat(300)), 1, DENIED);
        refuse("a", WatchGroupRequest.newBuilder().setName("@common/stock").build(), 9, DENIED);
        refuse("a", PutValueRequest.newBuilder().setNamespace("own").setKey("_synod-group/g/replica-1-1")
                .build(), 2, "STATE_QUOTA");

        assertThat(refusals.requested("a", GetValueRequest.newBuilder().setKey("k").build(), 1)).isNull();
        assertThat(current()).containsExactly("a KIND_GROUP common/stock REASON_MISSING_RIGHT",
                "a KIND_GROUP own/g REASON_NO_SPACE web-2");
    }

    @Test
    void theRefusedLockOfAJobLastsUntilItsTeamGetsThatLock() {
        AcquireLockRequest lock = AcquireLockRequest.newBuilder().setName("report").build();
        assertThat(refusals.requested("a", lock, 1)).isNull();
        serve("a", read("report"));
        refuse("a", lock, 1, DENIED);

        serve("a", read("report"));
        serve("b", read("report"));
        serve("b", lock);
        assertThat(current()).containsExactly("a KIND_JOB default/report REASON_MISSING_RIGHT web-1");

        serve("a", lock);
        assertThat(current()).isEmpty();
    }

    @Test
    void aRefusalEndsSoonerIfItsClientHasRetriedAndItKeepsItsPod() {
        refuse("a", read("once"), 1, DENIED);
        for (int i = 0; i < 30; i++) {
            refuse("a", read("retried"), 1 + i % 2, DENIED);
            pass(Duration.ofSeconds(1));
        }
        assertThat(current()).hasSize(2).allMatch(it -> it.endsWith("web-1"));

        pass(RecentRefusals.KEPT_AFTER_RETRIES);
        assertThat(current()).singleElement().asString().contains("once");
        pass(RecentRefusals.KEPT);
        assertThat(current()).isEmpty();
    }

    @Test
    void theRefusalsOfOneTeamHideNoneOfAnother() {
        for (int i = 0; i < 1_000; i++) {
            refuse("a", read("job-" + i), 1, DENIED);
        }
        refuse("b", read("report"), 1, DENIED);

        assertThat(current()).hasSize(TroublesOfTeams.OF_TEAM_MAX + 1).element(1).asString()
                .startsWith("b ");
    }
}
