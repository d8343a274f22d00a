package dev.synod.node.front.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

final class StatusTextsTest {
    private static final int PATHS = 40;
    private static final String LONG = "x".repeat(100_000);

    /** The paths {@code first}, {@code first + step} and so on. */
    private static Set<String> paths(int first, int step) {
        Set<String> paths = new TreeSet<>();
        for (int i = first; i < PATHS; i += step) {
            paths.add("/" + (100 + i) + LONG);
        }
        return paths;
    }

    @Test
    void onlyTheFirstPathsAreListedWithAllTheirSessions() {
        Set<String> odd = paths(1, 2);
        Map<Long, Set<String>> watched =
                new TreeMap<>(Map.of(1L, paths(20, 1), 2L, odd, 3L, paths(0, 1), 4L, paths(0, 2)));
        Map<String, Set<String>> listed = StatusTexts.byPath(watched);
        assertThat(listed.keySet()).containsExactlyElementsOf(paths(0, 1).stream().limit(11).toList());
        listed.forEach((path, sessions) -> assertThat(sessions)
                .containsExactlyInAnyOrder("0x3", odd.contains(path) ? "0x2" : "0x4"));
    }
}
