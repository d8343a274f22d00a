package dev.synod.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A read can tell that keys are unchanged since a compacted revision, and never claims that wrongly. */
final class CompactedDeletionsTest {
    private final Machine machine = new Machine();

    private static boolean isUnchanged(StateMachine state, String prefix, long since) {
        return state.holdAll(List.of(new Compare.Unchanged(KeyRange.prefix(prefix), since)));
    }

    private void compact() {
        machine.apply(new Command.Compact(machine.state.revision()));
    }

    private void putAndDelete(String key) {
        machine.put(key, "");
        machine.delete(key);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void aPrefixIsUnchangedExactlyIfNoneOfItsKeysWasPutOrDeleted(long seed) {
        var random = new Random(seed);
        Map<String, Long> changed = new HashMap<>();
        for (int step = 0; step < 1_000; step++) {
            String key = "n%s/%s%s".formatted(random.nextInt(2), random.nextInt(4), random.nextInt(4));
            long before = machine.state.revision();
            switch (random.nextInt(5)) {
                case 0 -> compact();
                case 1, 2 -> machine.put(key, "");
                default -> machine.delete(key);
            }
            long now = machine.state.revision();
            if (now > before) {
                changed.put(key, now);
            }

            String prefix = "n%s/%s".formatted(random.nextInt(2), random.nextInt(4));
            long since = Math.max(1, now - random.nextInt(12));
            assertThat(isUnchanged(machine.state, prefix, since)).as("step %s", step).isEqualTo(changed
                    .entrySet().stream()
                    .noneMatch(it -> it.getKey().startsWith(prefix) && it.getValue() > since));
        }
    }

    @Test
    void manyDeletionsCostOnlyTheirOwnNamespaceItsDetails() {
        putAndDelete("shop/old");
        long since = machine.state.revision();
        putAndDelete("shop/carts/1");
        for (int i = 0; i < 3 * CompactedDeletions.KEYS_MAX; i++) {
            putAndDelete("noisy/" + i);
        }
        compact();

        assertThat(isUnchanged(machine.state, "shop/old", since)).isTrue();
        assertThat(isUnchanged(machine.state, "shop/carts/", since)).isFalse();
        assertThat(isUnchanged(machine.state, "noisy/0", since)).isFalse();
    }

    @Test
    void deletionsInManyNamespacesAreForgottenButNotDenied() {
        long since = machine.state.revision();
        for (int i = 0; i < 2 * CompactedDeletions.KEYS_MAX; i++) {
            putAndDelete("n" + i + "/key");
        }
        compact();

        assertThat(isUnchanged(machine.state, "n0/", since)).isFalse();
    }

    @Test
    void nothingIsKnownFromBeforeASnapshotOrAnEra() {
        long since = machine.state.revision();
        machine.put("other/key", "");
        compact();
        assertThat(isUnchanged(machine.state, "shop/", since)).isTrue();

        assertThat(isUnchanged(Machine.restored(Machine.streamOf(machine.state)), "shop/", since)).isFalse();
        machine.apply(new Command.NewEra(new UUID(7, 7)));
        assertThat(isUnchanged(machine.state, "shop/", since)).isFalse();
    }
}
