package dev.synod.agent;

import static dev.synod.agent.ScriptedAgent.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.bytes.SeededRandom;
import dev.synod.member.Moment;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class SlotsTest {
    private static final long MILLISECOND = SECOND / 1_000;

    private final SeededRandom random = new SeededRandom(1);

    private Moment anyMoment() {
        return new Moment(random.below(100 * SECOND), random.below(1_000 * SECOND) - 500 * SECOND);
    }

    @Test
    void aMessageIsNeverLaterThanItsIntervalAndOnlyALittleEarlier() {
        for (int i = 0; i < 1_000; i++) {
            Moment now = anyMoment();
            assertThat(Slots.nextNanos(now, SECOND) - now.nanos()).isBetween(950 * MILLISECOND, SECOND);
        }
    }

    @Test
    void agentsThatStartedAtAnyTimeSoonShareTwentyMomentsOfEachSecond() {
        Set<Long> moments = new HashSet<>();
        for (int i = 0; i < 1_000; i++) {
            Moment now = anyMoment();
            long due = now.nanos();
            for (int beat = 0; beat < 10; beat++) { // each timer is a millisecond late
                due = Slots.nextNanos(new Moment(due + MILLISECOND, now.aheadNanos()), SECOND);
            }
            moments.add(Math.floorMod(due + now.aheadNanos(), SECOND));
        }
        assertThat(moments).hasSize(20);
    }

    @Test
    void anInexactTimeOfDayDoesNotShortenTheInterval() {
        assertThat(Slots.nextNanos(new Moment(SECOND, -MILLISECOND), SECOND)).isEqualTo(2 * SECOND);
    }

    @Test
    void withoutTheTimeOfDayTheIntervalIsExact() {
        assertThat(Slots.nextNanos(new Moment(7, Moment.UNKNOWN), SECOND)).isEqualTo(SECOND + 7);
    }
}
