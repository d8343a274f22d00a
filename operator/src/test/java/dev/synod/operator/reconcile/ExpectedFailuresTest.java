package dev.synod.operator.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.operator.act.Obstacle;
import dev.synod.operator.status.PassResult;
import io.fabric8.kubernetes.api.model.StatusBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** The texts of failures in conditions. */
final class ExpectedFailuresTest {
    @Test
    void aRefusalOfTheApiServerIsReported() {
        KubernetesClientException refused = new KubernetesClientException(new StatusBuilder().withCode(403)
                .withReason("Forbidden").withMessage("services is forbidden").build());
        assertThat(ExpectedFailures.of(refused)).hasValueSatisfying(failed -> {
            assertThat(failed.reason()).isEqualTo("Forbidden");
            assertThat(failed.message()).contains("services is forbidden");
        });
        assertThat(ExpectedFailures.isConflict(refused)).isFalse();
        assertThat(ExpectedFailures.isRefusal(refused)).isTrue();
        assertThat(ExpectedFailures.isRefusal(new KubernetesClientException("sending failed"))).isFalse();
    }

    @Test
    void aSilentApiServerIsReported() {
        assertThat(ExpectedFailures
                .of(new KubernetesClientException("sending failed", new IOException("connection reset"))))
                .map(PassResult.Failed::message).hasValueSatisfying(
                        message -> assertThat(message).contains("connection reset"));
    }

    @Test
    void anObstacleIsReportedWithItsOwnMessage() {
        assertThat(ExpectedFailures.of(
                new Obstacle("NameTaken", "Service orders-peers belongs to somebody else")))
                .contains(
                        new PassResult.Failed("NameTaken", "Service orders-peers belongs to somebody else"));
        assertThat(ExpectedFailures.of(new IllegalArgumentException("the annotation is wrong")))
                .contains(new PassResult.Failed("InvalidRequest", "the annotation is wrong"));
    }

    @Test
    void aDefectIsNotTreatedAsAnExpectedFailure() {
        assertThat(ExpectedFailures.of(new NullPointerException())).isEmpty();
    }
}
