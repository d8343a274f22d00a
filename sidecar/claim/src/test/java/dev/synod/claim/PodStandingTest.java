package dev.synod.claim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class PodStandingTest {
    private long nowNanos = -5;
    private final PodStanding pod = new PodStanding(() -> nowNanos);

    @Test
    void aPodThatHasNeverBeenReadyGetsOneRunOfEachJobOnTrial() {
        nowNanos += 1_000_000_000; // the report of the operator is late
        pod.observe(false, false);
        assertThat(pod.forSingleWork("a")).isEqualTo(Standing.NOT_READY);

        nowNanos += PodStanding.TRIAL_AFTER_NANOS;
        assertThat(pod.forSingleWork("a")).isEqualTo(Standing.ON_TRIAL);
        pod.started("a");

        assertThat(pod.forSingleWork("a")).isEqualTo(Standing.NOT_READY);
        assertThat(pod.forSingleWork("b")).isEqualTo(Standing.ON_TRIAL);
        assertThat(pod.current()).isEqualTo(Standing.NOT_READY);
    }

    @Test
    void aPodThatHasBeenReadyGetsAShardOnTrialButNoRun() {
        nowNanos += PodStanding.TRIAL_AFTER_NANOS;
        pod.observe(false, false);

        nowNanos += PodStanding.TRIAL_AFTER_NANOS;

        assertThat(pod.forSingleWork("a")).isEqualTo(Standing.NOT_READY);
        assertThat(pod.forLastingWork()).isEqualTo(Standing.ON_TRIAL);
    }

    @Test
    void anApplicationThatHasRestartedGetsANewTrialIfItLivesLongEnough() {
        nowNanos += PodStanding.TRIAL_AFTER_NANOS;
        pod.observe(false, false);
        nowNanos += PodStanding.TRIAL_AFTER_NANOS;

        pod.clientStarted();

        assertThat(pod.forLastingWork()).isEqualTo(Standing.NOT_READY);
        nowNanos += PodStanding.TRIAL_AFTER_NANOS;
        assertThat(pod.forLastingWork()).isEqualTo(Standing.ON_TRIAL);
        assertThat(pod.forSingleWork("a")).isEqualTo(Standing.ON_TRIAL);
    }

    @Test
    void restartsDoNotPostponeTheFirstTrial() {
        pod.observe(false, false);

        for (int restart = 0; restart < 3; restart++) {
            pod.clientStarted();
            nowNanos += PodStanding.TRIAL_AFTER_NANOS / 3;
        }

        assertThat(pod.forLastingWork()).isEqualTo(Standing.ON_TRIAL);
    }

    @Test
    void theProbeStartsOnlyTheTrialOfLastingWork() {
        pod.observe(false, false);

        assertThat(pod.probe().ask(1)).contains("has not joined a group");

        assertThat(pod.forLastingWork()).isEqualTo(Standing.ON_TRIAL);
        assertThat(pod.forSingleWork("a")).isEqualTo(Standing.NOT_READY);
    }

    @Test
    void theProbeWaitsForAllWork() {
        pod.probe().add(() -> "");
        Runnable leave = pod.probe().add(() -> "it fails");
        assertThat(pod.probe().ask(1)).isEqualTo("it fails");

        leave.run();

        assertThat(pod.probe().ask(1)).isEmpty();
    }

    @Test
    void aPodGetsNoWorkWhileItHasLeftItsWorkload() {
        pod.leftWorkload(true);
        pod.observe(false, true);
        assertThat(pod.current()).isEqualTo(Standing.COPY);

        pod.leftWorkload(false);

        assertThat(pod.current()).isEqualTo(Standing.READY);
    }

    @Test
    void aCopyGetsNoTrial() {
        pod.observe(true, false);

        nowNanos += PodStanding.TRIAL_AFTER_NANOS;

        assertThat(pod.forLastingWork()).isEqualTo(Standing.COPY);
        assertThat(pod.forSingleWork("a")).isEqualTo(Standing.COPY);
    }
}
