package dev.synod.operator.observe;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.operator.model.Clusters;
import dev.synod.operator.model.DesiredObjects;
import dev.synod.operator.plan.PodSet;
import dev.synod.operator.plan.Slot;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PodReadinessTest {
    private static final Instant NOON = Instant.parse("2026-11-23T12:00:00Z");
    private static final List<Slot> NONE = List.of();
    private static final List<Slot> FIRST = List.of(Slot.voter(0));
    private static final PodReadiness NOT_READY = new PodReadiness(1, FIRST, FIRST, NONE);
    private static final PodReadiness FAILING = new PodReadiness(1, FIRST, FIRST, FIRST);
    private static final String READY = "conditions: [{type: Ready, status: 'True'}], ";

    private static PodReadiness of(Pod... pods) {
        DesiredObjects desired = Clusters.desired(
                "template: {spec: {containers: [{name: app}], initContainers: [{name: migrate}]}}");
        return PodReadiness.of(desired.names(), new ObservedObjects(null,
                desired.set(PodSet.VOTERS, 1, "1Gi"), null, List.of(pods), List.of(), null, List.of(), NOON));
    }

    private static Pod pod(String status) {
        return Serialization.unmarshal(
                "apiVersion: v1\nkind: Pod\nmetadata: {name: orders-0}\nstatus: {" + status + "}", Pod.class);
    }

    private static String waiting(String name, String reason) {
        return "[{name: %s, ready: false, state: {waiting: {reason: %s}}}]".formatted(name, reason);
    }

    private static Pod restarted(int exitCode, int secondsAgo) {
        return pod(READY + """
                containerStatuses: [{name: app, ready: true, restartCount: 2,
                  state: {running: {startedAt: '%s'}}, lastState: {terminated: {exitCode: %d}}}]"""
                .formatted(NOON.minusSeconds(secondsAgo), exitCode));
    }

    @Test
    void aPodThatIsMissingStartingOrBeingDeletedIsNotReady() {
        assertThat(of()).isEqualTo(NOT_READY);
        assertThat(of(pod("containerStatuses: " + waiting("app", "PodInitializing")))).isEqualTo(NOT_READY);
        Pod deleted = restarted(0, 60);
        deleted.getMetadata().setDeletionTimestamp(NOON.toString());
        assertThat(of(deleted)).isEqualTo(NOT_READY);
    }

    @Test
    void onlyContainersOfTheTemplateMakeTheApplicationFail() {
        assertThat(of(pod("containerStatuses: " + waiting("app", "CrashLoopBackOff")))).isEqualTo(FAILING);
        assertThat(of(pod("initContainerStatuses: " + waiting("migrate", "ImagePullBackOff"))))
                .isEqualTo(FAILING);
        assertThat(of(pod("initContainerStatuses: " + waiting("synod", "CrashLoopBackOff"))))
                .isEqualTo(NOT_READY);
    }

    @Test
    void anApplicationThatRunsForAMomentAfterAFailureStillFails() {
        assertThat(of(restarted(1, 2))).isEqualTo(new PodReadiness(1, NONE, FIRST, FIRST));
        assertThat(of(restarted(1, 60))).isEqualTo(new PodReadiness(1, NONE, NONE, NONE));
        assertThat(of(restarted(143, 2))).as("stopped for a new image")
                .isEqualTo(new PodReadiness(1, NONE, NONE, NONE));
    }
}
