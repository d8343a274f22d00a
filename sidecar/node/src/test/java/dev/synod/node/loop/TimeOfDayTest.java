package dev.synod.node.loop;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class TimeOfDayTest {
    private static final long MS = 1_000_000;

    private final TimeOfDay time = new TimeOfDay();

    @Test
    void theMemberReceivesTheTimeAtTheStartAndEverySecond() {
        assertThat(time.isDue(0, 5_000)).isTrue();
        time.told(0, 5_000);

        assertThat(time.isDue(999 * MS, 5_999)).isFalse();
        assertThat(time.isDue(1_000 * MS, 6_000)).isTrue();
    }

    @Test
    void theMemberReceivesTheTimeAtOnceAfterTheMachineSlept() {
        time.told(0, 5_000);

        assertThat(time.hasSlept(10 * MS, 5_010)).isFalse();
        assertThat(time.hasSlept(10 * MS, 65_010)).isTrue();
        assertThat(time.isDue(10 * MS, 65_010)).isTrue();
        time.told(10 * MS, 65_010);
        assertThat(time.hasSlept(11 * MS, 65_011)).isFalse();
    }
}
