package dev.synod.operator.health;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ReadinessTest {
    private String labels = "";
    private String sources = "";
    private boolean readsWork = true;
    private final Readiness readiness = new Readiness(() -> labels, () -> sources, () -> readsWork);

    @Test
    void aNewOperatorNeedsAllItsCaches() {
        labels = "no candidates";
        sources = "no bindings";
        assertThat(readiness.problem()).isEqualTo("no bindings");
        sources = "";
        assertThat(readiness.problem()).isEqualTo("no candidates");
        labels = "";
        assertThat(readiness.problem()).isEmpty();
    }

    @Test
    void anOperatorThatWasReadyNeedsEitherItsSourcesOrReads() {
        assertThat(readiness.problem()).isEmpty();
        labels = "no candidates";
        sources = "no bindings";
        assertThat(readiness.problem()).isEmpty();
        readsWork = false;
        assertThat(readiness.problem()).isEqualTo("no bindings");
        sources = "";
        assertThat(readiness.problem()).isEmpty();
    }
}
