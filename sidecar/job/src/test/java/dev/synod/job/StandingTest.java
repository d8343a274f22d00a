package dev.synod.job;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.claim.Standing;
import dev.synod.job.Replicas.Replica;
import org.junit.jupiter.api.Test;

/** Runs go to the pods that can do them. */
final class StandingTest {
    private final Replicas job = new Replicas();

    private Replica add(Standing standing) {
        Replica replica = job.add("* * * * *");
        replica.standing = standing;
        return replica;
    }

    @Test
    void aCopyNeitherCreatesTheJobNorRunsItUntilThatIsAllowed() {
        Replica copy = add(Standing.COPY).loop();
        job.pass(200);
        assertThat(job.value.revision()).isZero();

        copy.standing = Standing.READY;
        job.pass(60);

        assertThat(job.starts).hasSize(1);
    }

    @Test
    void aCopyThatAsksForARunNowLearnsThatNoneIsDue() {
        Replica copy = add(Standing.COPY).hold(0);

        job.pass(1);

        assertThat(copy.endings).containsExactly(new JobOwner.Ending.NotDue());
    }

    @Test
    void aPodThatIsNotReadyLeavesAllRunsToAReadyOne() {
        add(Standing.NOT_READY).loop();
        Replica ready = add(Standing.READY).loop();

        job.pass(610);

        assertThat(job.starts).hasSize(10).allMatch(run -> run.identity().equals(ready.identity));
    }

    @Test
    void ifNoPodIsReadyEachTimeStillRunsOnce() {
        add(Standing.NOT_READY).loop();
        add(Standing.NOT_READY).loop();

        job.pass(190);

        assertThat(job.started()).containsExactly(60L, 120L, 180L);
    }

    @Test
    void aPodThatIsNotReadyStillGetsTheRunThatItAsksForNow() {
        add(Standing.NOT_READY).hold(0);

        job.pass(2);

        assertThat(job.starts).hasSize(1);
    }

    @Test
    void aPodOnTrialAsksAsSoonAsAReadyOne() {
        Replica onTrial = add(Standing.ON_TRIAL).loop();
        add(Standing.READY).loop();

        job.pass(61);

        assertThat(job.starts).singleElement().matches(run -> run.identity().equals(onTrial.identity));
    }
}
