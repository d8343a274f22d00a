package dev.synod.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class SnapshotTest {
    @Test
    void snapshotsFollowAMapAndNeverChange() {
        var random = new SplittableRandom(1);
        var model = new TreeMap<String, KeyValue>();
        List<Map.Entry<Snapshot, Map<String, KeyValue>>> kept = new ArrayList<>();
        Snapshot snapshot = Snapshot.of(List.of());
        for (int revision = 0; revision < 30_000; revision++) {
            String key = Integer.toString(random.nextInt(1_000));
            model.remove(key);
            if (revision / 10_000 % 2 == 0 && random.nextInt(4) > 0) { // it grows, empties, and grows again
                model.put(key, new KeyValue(key, Value.EMPTY, revision, revision, 1, 7));
            }
            snapshot = snapshot
                    .after(List.of(new ValueChange(key, revision, Optional.ofNullable(model.get(key)))));
            if (revision % 500 == 0) {
                kept.add(Map.entry(snapshot, new TreeMap<>(model)));
            }
        }

        for (var each : kept) {
            assertThat(each.getValue()).isEqualTo(each.getKey());
            assertThat(List.copyOf(each.getKey().values())).isEqualTo(List.copyOf(each.getValue().values()));
            assertThat(each.getKey().boundKeys()).isEqualTo(each.getValue().size());
        }
    }
}
