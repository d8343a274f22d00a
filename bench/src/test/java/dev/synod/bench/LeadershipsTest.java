package dev.synod.bench;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class LeadershipsTest {
    private static final long SECOND = 1_000_000;

    private final Leaderships leaderships = new Leaderships();

    @Test
    void aGapBeginsAtTheFaultAndNotWhenTheLeaderReportsIt() {
        leaderships.add(0, true, 0);
        leaderships.add(0, false, 2 * SECOND);
        assertThat(leaderships.leader()).isEmpty();
        leaderships.add(1, true, 7 * SECOND);
        leaderships.add(0, false, 3 * SECOND); // its line arrives late
        assertThat(leaderships.leader()).hasValue(1);
        assertThat(leaderships.secondsWithoutLeader(2 * SECOND)).isEqualTo(5);
    }

    @Test
    void theEndOfAnEarlierLeaderIsNoGap() {
        leaderships.add(0, true, 0);
        leaderships.add(1, true, SECOND);
        leaderships.add(0, false, 2 * SECOND);
        assertThat(leaderships.leader()).hasValue(1);
        leaderships.add(2, true, 3 * SECOND);
        assertThat(leaderships.secondsWithoutLeader(0)).isZero();
    }

    @Test
    void aLeadershipOverlapsOnlyIfItBeginsBeforeThePreviousOneEnds() {
        leaderships.add(0, true, 0);
        leaderships.add(1, true, 2 * SECOND);
        leaderships.add(0, false, SECOND); // its line arrives late
        assertThat(leaderships.overlaps()).isZero();
        leaderships.add(2, true, 3 * SECOND);
        leaderships.add(1, false, 4 * SECOND);
        assertThat(leaderships.overlaps()).isOne();
    }

    @Test
    void allGapsSinceAGivenTimeAreAdded() {
        for (long begins = 0; begins <= 30 * SECOND; begins += 10 * SECOND) {
            leaderships.add(0, true, begins);
            leaderships.add(0, false, begins + 9 * SECOND);
        }
        assertThat(leaderships.secondsWithoutLeader(10 * SECOND)).isEqualTo(2);
        assertThat(leaderships.gaps(10 * SECOND)).containsExactly(1.0, 1.0);
    }
}
