package dev.synod.e2e.judge;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.e2e.judge.Owners.Moves;
import dev.synod.e2e.workload.Entry;
import dev.synod.e2e.workload.Line;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** At first, the pod {@code a} has two shards. */
final class OwnersTest {
    private final History history = new History();
    private long sequence;

    @BeforeEach
    void grantTwoShards() {
        report("a", "shard/0", 1, 0, 10, false);
        report("a", "shard/1", 2, 0, 10, false);
    }

    private void report(String pod, String shard, long token, long from, long until, boolean over) {
        history.add(new Line(pod, pod, sequence++, until, 0,
                new Entry.Held(token, shard, token, from, until, over)).encode());
    }

    @Test
    void aShardBetweenTwoOwnersIsInNoShare() {
        report("a", "shard/1", 2, 0, 20, true);

        assertThat(new Owners(history).shares()).isEqualTo(Map.of("a", 1));
    }

    @Test
    void theGapOfALostPodBeginsAtItsLastReport() {
        Owners before = new Owners(history);
        report("a", "shard/0", 1, 0, 30, false);
        report("b", "shard/0", 3, 100, 100, false);

        assertThat(new Owners(history).shares()).isEqualTo(Map.of("a", 1, "b", 1));
        assertThat(new Owners(history).movesSince(before)).isEqualTo(new Moves(1, Duration.ofNanos(70)));
    }

    @Test
    void eachLaterGrantOfAShardIsOneMove() {
        report("b", "shard/0", 3, 100, 110, true);
        Owners before = new Owners(history);
        report("c", "shard/0", 4, 115, 120, true);
        report("b", "shard/0", 5, 122, 130, false);
        report("c", "shard/2", 6, 500, 500, false);

        assertThat(new Owners(history).movesSince(before)).isEqualTo(new Moves(2, Duration.ofNanos(5)));
    }
}
