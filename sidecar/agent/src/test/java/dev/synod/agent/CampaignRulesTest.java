package dev.synod.agent;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.agent.CampaignRules.Status;
import dev.synod.agent.CampaignRules.Step;
import dev.synod.member.Moment;
import org.junit.jupiter.api.Test;

final class CampaignRulesTest {
    private static final long SECOND_NANOS = 1_000_000_000;

    private final CampaignRules candidate = new CampaignRules(20 * SECOND_NANOS);

    private static Moment at(long seconds) {
        return Moment.of(seconds * SECOND_NANOS, seconds * 1_000);
    }

    private Step check(boolean... results) {
        for (boolean result : results) {
            candidate.checked(result);
        }
        return candidate.advance(at(0));
    }

    /** With the margin, the guarantee ends after 9 s. */
    private void lead() {
        assertThat(check(true, true)).isEqualTo(Step.JOIN);
        candidate.guaranteed(at(0), 10 * SECOND_NANOS, at(1));
        candidate.granted();
        assertThat(candidate.advance(at(1))).isEqualTo(Step.NONE);
        assertThat(candidate.status(at(1))).isEqualTo(Status.LEADING);
    }

    @Test
    void itJoinsAfterTwoSuccessesInARowAndLeavesAfterThreeFailuresInARow() {
        assertThat(check(true, false, true)).isEqualTo(Step.NONE);
        assertThat(check(true)).isEqualTo(Step.JOIN);
        assertThat(check(false, false, true, false, false)).isEqualTo(Step.NONE);
        assertThat(check(false)).isEqualTo(Step.LEAVE);
        assertThat(candidate.status(at(0))).isEqualTo(Status.UNHEALTHY);
    }

    @Test
    void thePermitEndsByItselfAMarginBeforeTheGuaranteeAndCountsASleepOfTheMachine() {
        lead();

        assertThat(candidate.permit().allows(at(8))).isTrue();
        assertThat(candidate.permit().allows(at(9))).isFalse();
        assertThat(candidate.permit().allows(Moment.of(2 * SECOND_NANOS, 9_000))).isFalse();
        assertThat(candidate.permit().allows(Moment.of(9 * SECOND_NANOS, 2_000))).isFalse();
    }

    @Test
    void aLateGuaranteeDoesNotUndoALoss() {
        lead();

        candidate.guaranteed(at(9), 10 * SECOND_NANOS, at(9));

        assertThat(candidate.advance(at(9))).isEqualTo(Step.LEAVE);
        assertThat(candidate.permit().allows(at(9))).isFalse();
    }

    @Test
    void aGrantWaitsForAGuarantee() {
        check(true, true);
        candidate.granted();
        assertThat(candidate.advance(at(1))).isEqualTo(Step.NONE);
        assertThat(candidate.status(at(1))).isEqualTo(Status.UNAVAILABLE);

        candidate.guaranteed(at(1), 10 * SECOND_NANOS, at(1));
        candidate.advance(at(1));

        assertThat(candidate.status(at(1))).isEqualTo(Status.LEADING);
    }

    @Test
    void afterALossItJoinsAtTheNextCheckWithoutItsOldGrant() {
        lead();
        candidate.lost();
        assertThat(candidate.advance(at(1))).isEqualTo(Step.LEAVE);
        assertThat(check(true)).as("its session is still open").isEqualTo(Step.NONE);
        candidate.left();
        assertThat(candidate.advance(at(1))).isEqualTo(Step.NONE);

        assertThat(check(true)).isEqualTo(Step.JOIN);

        candidate.guaranteed(at(1), 10 * SECOND_NANOS, at(1));
        candidate.advance(at(1));
        assertThat(candidate.status(at(1))).isEqualTo(Status.STANDBY);
    }

    private void drain() {
        assertThat(candidate.advance(at(1))).isEqualTo(Step.DRAIN);
        assertThat(check(true, true)).as("a drain is not called off").isEqualTo(Step.NONE);
        assertThat(candidate.admits()).isFalse();
        assertThat(candidate.permit().allows(at(1))).isTrue();
        candidate.drained();
        assertThat(candidate.advance(at(1))).isEqualTo(Step.LEAVE);
        assertThat(candidate.permit().allows(at(1))).isFalse();
    }

    @Test
    void theEndOfTheGuaranteeEndsADrain() {
        lead();
        candidate.resign();
        assertThat(candidate.advance(at(1))).isEqualTo(Step.DRAIN);

        assertThat(candidate.advance(at(9))).isEqualTo(Step.LEAVE);
    }

    @Test
    void aRestartedServerHandsOverWithoutAFailedCheck() {
        lead();
        candidate.serverChanged();
        drain();
    }

    @Test
    void afterAHandoverItJoinsAgain() {
        lead();
        candidate.handOver();
        drain();
        candidate.left();

        assertThat(check(true)).isEqualTo(Step.JOIN);
        candidate.handOver();
        assertThat(check(true)).as("a standby has nothing to hand over").isEqualTo(Step.NONE);
    }

    @Test
    void aResignationIsFinal() {
        lead();
        candidate.resign();
        drain();
        assertThat(candidate.status(at(1))).isEqualTo(Status.RESIGNED);
        candidate.left();

        assertThat(check(true, true)).isEqualTo(Step.NONE);
    }

    @Test
    void aPodThatIsNotReadyPassesAGrantOnUnlessItHasJustDoneSo() {
        candidate.ready(false);
        assertThat(check(true, true)).isEqualTo(Step.JOIN);
        for (int round = 0; round < 2; round++) {
            candidate.guaranteed(at(0), 10 * SECOND_NANOS, at(0));
            check(true, true, true, true, true);
            candidate.granted();
            assertThat(check()).isEqualTo(Step.LEAVE);
            candidate.left();
            assertThat(check()).isEqualTo(Step.JOIN);
        }

        candidate.guaranteed(at(0), 10 * SECOND_NANOS, at(0));
        candidate.granted();

        assertThat(check()).isEqualTo(Step.NONE);
        assertThat(candidate.status(at(0))).isEqualTo(Status.LEADING);
    }
}
