package dev.synod.simulation.check;

import static dev.synod.simulation.check.RegisterHistories.unknown;
import static dev.synod.simulation.check.RegisterHistories.write;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class OperationSetTest {
    @Test
    void differentSetsArePackedDifferently() {
        var history = IntStream.range(0, 200).mapToObj(i -> write(1, 7, i, i)).toList();
        List<String> packed = new ArrayList<>();
        for (int first = 0; first < history.size(); first++) {
            var set = new OperationSet(history);
            for (int last = first; last < history.size(); last++) {
                set.add(last);
                packed.add(Arrays.toString(set.packed()));
            }
        }
        assertThat(packed.stream().distinct().count()).isEqualTo(packed.size());
    }

    @Test
    void theEarlierHalfOfAnUnsortedHistoryWithLostAnswersNeedsFewWords() {
        var history = IntStream.range(0, 10_000).map(i -> i * 7_919 % 10_000)
                .mapToObj(time -> time % 100 == 0 ? unknown(1, 7, time) : write(1, 7, time, time)).toList();
        var set = new OperationSet(history);

        IntStream.range(0, history.size())
                .filter(i -> history.get(i).happened() && history.get(i).calledAt() < 5_000)
                .forEach(set::add);

        assertThat(set.packed()).hasSize(6);
    }
}
