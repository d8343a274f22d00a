package dev.synod.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.UUID;
import org.junit.jupiter.api.Test;

/**
 * All times are in milliseconds, with the default options: 100 ms between heartbeats, and a timeout of 1 s.
 */
final class AdaptiveTimeoutTest {
    private long now = 5_000;
    private final AdaptiveTimeout leaderTimeout =
            new AdaptiveTimeout(new Timers(Options.DEFAULT), nanos(now));

    @Test
    void afterAStartEveryLeaderGetsTheWholeTimeout() {
        hear(90, 100);
        assertThat(silence()).isEqualTo(1_000);
        assertThat(spread()).isEqualTo(1_000);
    }

    @Test
    void aMemberThatJoinsALeaderCountsOnlyTheDelaysThatItMeasures() {
        leaderTimeout.joinsLeader();
        assertThat(silence()).isEqualTo(400);
        hear(1, 200);
        hear(100, 100);
        leaderTimeout.joinsLeader();
        assertThat(silence()).isEqualTo(1_000);
    }

    @Test
    void aPunctualLeaderIsSilentAfterFourHeartbeats() {
        hear(100, 100);
        assertThat(silence()).isEqualTo(400);
        assertThat(spread()).isEqualTo(25);
        hear(10, 149);
        assertThat(silence()).as("with small delays").isEqualTo(400);
    }

    @Test
    void afterLateSignsOfLifeALeaderGetsMoreTime() {
        hear(100, 100);
        hear(1, 175);
        assertThat(silence()).isEqualTo(700);
        assertThat(spread()).isEqualTo(512);
        hear(1, 200);
        assertThat(silence()).isEqualTo(1_000);
        assertThat(spread()).isEqualTo(1_000);
        hear(95, 100);
        assertThat(silence()).as("ten seconds later").isEqualTo(1_000);
        hear(110, 100);
        assertThat(silence()).as("twenty seconds later").isEqualTo(400);
    }

    @Test
    void afterALateLeaderWasReplacedTheNextOneGetsMoreTime() {
        replaceAfter(900);
        assertThat(silence()).isEqualTo(1_000);
    }

    @Test
    void aLeaderThatWasAwayForAWholeTimeoutWasNotLate() {
        replaceAfter(1_000);
        assertThat(silence()).isEqualTo(400);
    }

    /** The first leader is replaced after 500 ms, and is back after {@code silenceMillis}. */
    private void replaceAfter(long silenceMillis) {
        UUID first = ScriptedGroup.uuid("1");
        hear(100, 100);
        leaderTimeout.heard(first, nanos(now));
        leaderTimeout.heard(ScriptedGroup.uuid("2"), nanos(now + 500));
        assertThat(silence()).isEqualTo(400);
        leaderTimeout.heardReplaced(first, nanos(now + silenceMillis));
    }

    @Test
    void theTimeIsNeverLongerThanTheTimeout() {
        Options tight = new Options(100_000_000, 300_000_000, 1, 1, 1, 1, 1);
        assertThat(new AdaptiveTimeout(new Timers(tight), 0).silenceNanos()).isEqualTo(300_000_000);
    }

    private void hear(int times, long everyMillis) {
        for (int i = 0; i < times; i++) {
            now += everyMillis;
            leaderTimeout.heard(nanos(now), nanos(everyMillis));
        }
    }

    private long silence() {
        return leaderTimeout.silenceNanos() / 1_000_000;
    }

    private long spread() {
        return leaderTimeout.spreadNanos() / 1_000_000;
    }

    private static long nanos(long millis) {
        return millis * 1_000_000;
    }
}
