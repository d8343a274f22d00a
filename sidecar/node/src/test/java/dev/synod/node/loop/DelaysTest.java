package dev.synod.node.loop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.node.loop.Delays.Finding;
import org.junit.jupiter.api.Test;

final class DelaysTest {
    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000 * MILLI;

    private final Delays delays = new Delays();

    private String messageAt(long seconds) {
        return delays.finding(seconds * SECOND).message();
    }

    private void late(long millis, int samples) {
        for (int i = 0; i < samples; i++) {
            delays.late(millis * MILLI);
        }
    }

    private void threeSyncsOf(long millis) {
        for (int i = 0; i < 3; i++) {
            delays.synced(0, millis * MILLI);
        }
    }

    @Test
    void aDiskHangsFromTenSecondsOfOneSyncUntilItEnds() {
        delays.diskBegins(0);
        assertThat(delays.finding(9 * SECOND)).isEqualTo(Finding.NONE);
        assertThat(delays.finding(10 * SECOND).diskHangs()).isTrue();
        assertThat(messageAt(10)).startsWith("the disk hangs").contains(" 10 s");
        delays.diskRests();
        assertThat(delays.finding(11 * SECOND)).isEqualTo(Finding.NONE);
    }

    @Test
    void aDiskIsSlowForAMinuteAfterThreeSlowSyncs() {
        threeSyncsOf(499);
        delays.synced(0, 1_500 * MILLI);
        delays.synced(0, 1_500 * MILLI);
        assertThat(messageAt(1)).isEmpty();
        delays.synced(0, 1_500 * MILLI);
        assertThat(messageAt(59)).startsWith("the disk is slow").contains(" 1.5 s");
        assertThat(delays.finding(SECOND).diskHangs()).isFalse();
        assertThat(messageAt(60)).isEmpty();
    }

    @Test
    void aMemberIsStarvedIfMostOfItsTimersAreLate() {
        late(3_000, Delays.SAMPLES / 2);
        assertThat(messageAt(0)).isEmpty();
        late(80, 1);
        assertThat(messageAt(0)).startsWith("the member lacks processor time").contains(" 80 ms");
        late(1, Delays.SAMPLES);
        assertThat(messageAt(0)).isEmpty();
    }

    @Test
    void aMessageChangesOnlyWhenItsFigureHasDoubledOrHalved() {
        threeSyncsOf(1_000);
        threeSyncsOf(1_900);
        threeSyncsOf(600);
        assertThat(messageAt(0)).contains(" 1.0 s");
        threeSyncsOf(2_000);
        assertThat(messageAt(0)).contains(" 2.0 s");

        late(51, Delays.SAMPLES);
        late(30, Delays.SAMPLES);
        assertThat(messageAt(0)).contains(" 51 ms");

        delays.diskBegins(0);
        assertThat(messageAt(40)).contains(" 40 s").isEqualTo(messageAt(79)).isNotEqualTo(messageAt(80));
    }

    @Test
    void onlyRepeatedSyncsOfASecondHoldRestartsBack() {
        delays.synced(SECOND, SECOND / 2);
        delays.synced(2 * SECOND, SECOND);
        delays.synced(3 * SECOND, SECOND);
        assertThat(delays.finding(3 * SECOND).diskSlow()).isFalse();

        delays.synced(4 * SECOND, SECOND);

        assertThat(delays.finding(4 * SECOND).diskSlow()).isTrue();
        assertThat(delays.finding(70 * SECOND).diskSlow()).isFalse();
    }
}
