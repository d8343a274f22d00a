package dev.synod.member;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.state.KeyRange;
import dev.synod.state.StateEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class WatchIndexTest {
    private final WatchIndex<Integer> index = new WatchIndex<>();
    private final Random random = new Random(1);

    @Test
    void findsWhatASearchOfAllWatchesFindsWhileWatchesComeAndGo() {
        TreeMap<Integer, KeyRange> open = new TreeMap<>();
        for (int round = 0; round < 2_000; round++) {
            int watch = random.nextInt(60);
            KeyRange closed = open.remove(watch);
            if (closed == null) {
                KeyRange range = anyRange();
                open.put(watch, range);
                index.add(new WatchTarget.Values(range, 0), watch);
            } else {
                index.remove(new WatchTarget.Values(closed, 0), watch);
            }
            List<StateEvent.OfValue> events = Stream.<StateEvent.OfValue>generate(
                    () -> new StateEvent.ValueDeleted(anyKey(), 1)).limit(3).toList();

            Map<Integer, List<StateEvent>> expected = new TreeMap<>();
            open.forEach((id, range) -> events.stream().filter(event -> range.contains(event.key()))
                    .forEach(event -> expected.computeIfAbsent(id, none -> new ArrayList<>()).add(event)));
            assertThat(matched(List.copyOf(events))).isEqualTo(expected);
        }
    }

    @Test
    void watchesOfTheSameKeysShareOneListAndThoseOfLocksAndElectionsGetNoValues() {
        index.add(new WatchTarget.Values(KeyRange.of("a"), 0), 1);
        index.add(new WatchTarget.Values(KeyRange.of("a"), 7), 2);
        index.add(new WatchTarget.OfLock("a"), 3);
        index.add(new WatchTarget.OfElection("a"), 4);

        Map<Integer, List<StateEvent>> matched = matched(List.of(new StateEvent.ValueDeleted("a", 9)));

        assertThat(matched).containsOnlyKeys(1, 2);
        assertThat(matched.get(1)).isSameAs(matched.get(2));
    }

    private Map<Integer, List<StateEvent>> matched(List<StateEvent> events) {
        Map<Integer, List<StateEvent>> matched = new TreeMap<>();
        index.match(events, Long.MAX_VALUE,
                (watch, own) -> assertThat(matched.put(watch, own)).isNull());
        return matched;
    }

    private KeyRange anyRange() {
        return switch (random.nextInt(8)) {
            case 0, 1 -> KeyRange.of(anyKey());
            case 2, 3 -> KeyRange.prefix(anyKey());
            case 4 -> new KeyRange(random.nextBoolean() ? "" : anyKey(), "");
            default -> new KeyRange(anyKey(), anyKey());
        };
    }

    private String anyKey() {
        return Integer.toString(random.nextInt(60), 4);
    }
}
