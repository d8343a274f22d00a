package dev.synod.operator.status;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.crd.CoordinationClusterStatus;
import dev.synod.operator.model.Clusters;
import dev.synod.operator.observe.PodReadiness;
import dev.synod.operator.plan.Decision;
import dev.synod.operator.plan.Latch;
import dev.synod.operator.plan.Observed;
import dev.synod.operator.plan.Observed.Replicas;
import dev.synod.operator.plan.Reason;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class HibernationReportTest {
    static final PassResult ASLEEP =
            new PassResult.Decided(new Decision.Settled(Reason.Hibernated, "stopped"));
    private static final PassResult WAITS =
            new PassResult.Decided(new Decision.Await(Reason.MembersUnreachable, "nothing responds"));

    private Optional<CoordinationClusterStatus> status = Optional.empty();

    static Observed withoutPods(int voters) {
        return new Observed(new Latch(new UUID(7, 7), List.of(), true), null, 0, new Replicas(voters, 1),
                null,
                new TreeMap<>(), new TreeMap<>(), new TreeMap<>(), null, null, List.of(), new TreeMap<>(),
                Instant.EPOCH);
    }

    /** Returns the conditions about the members that are True. */
    private List<String> pass(int minute, boolean hibernate, Observed observed, PassResult outcome) {
        status = Optional.of(new StatusBuilder(Clusters.desired("hibernate: " + hibernate), 3L, status,
                Optional.of(false), Instant.EPOCH.plusSeconds(60L * minute))
                .build(Optional.of(observed), new PodReadiness(0, List.of(), List.of(), List.of()), outcome,
                        null));
        return status.get().conditions().stream()
                .filter(it -> it.isTrue(it.type()) && !it.reason().matches("NoBudget|NoApplication"))
                .map(it -> it.type() + " " + it.reason()).toList();
    }

    @Test
    void aClusterIsNotDegradedWhileItHibernatesOrWakesButIfItStaysWithoutAQuorum() {
        assertThat(pass(0, true, withoutPods(0), ASLEEP)).containsExactly("Hibernated Hibernated");
        assertThat(pass(60, true, withoutPods(0), ASLEEP)).containsExactly("Hibernated Hibernated");
        for (int minute : List.of(61, 65)) {
            assertThat(pass(minute, false, withoutPods(3), WAITS))
                    .containsExactly("Progressing Waking", "Reconciling Waking");
        }
        assertThat(pass(66, false, withoutPods(3), WAITS)).contains("Degraded NoMemberRuns");
    }

    @Test
    void aClusterWhosePodsFailDoesNotCountAsHibernated() {
        assertThat(pass(0, true, withoutPods(3), WAITS)).contains("Degraded NoMemberRuns")
                .noneMatch(it -> it.startsWith("Hibernated"));
    }

    @Test
    void anInvalidSpecIsReportedDuringTheHibernation() {
        assertThat(pass(0, true, withoutPods(0), new PassResult.Failed("InvalidSpec", "correct it")))
                .containsExactly("Degraded InvalidSpec", "Stalled InvalidSpec", "Hibernated Hibernated");
    }
}
