package dev.synod.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

final class IdleCollectionTest {
    @Test
    void theHeapIsCollectedOnceWhenALoadHasEndedAndTheProcessIsNotStarved() throws Exception {
        Process process = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-XX:+UseSerialGC",
                "-Xms120m", "-Xmx120m", "-Xmn4m", "-cp", System.getProperty("java.class.path", ""),
                Load.class.getName()).redirectError(ProcessBuilder.Redirect.INHERIT).start();
        assertThat(new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).lines())
                .containsExactly("under load: 0", "starved: 0", "idle: 1", "still idle: 1");
    }

    /** Keeps 20 MiB, replaces them once, and prints the number of full collections after each check. */
    static final class Load {
        private static final byte[][] KEPT = new byte[20_000][];

        private Load() {}

        public static void main(String[] arguments) {
            var isStarved = new AtomicBoolean();
            IdleCollection collection = IdleCollection
                    .ofThisJvm(() -> isStarved.get() ? 0 : System.nanoTime()).orElseThrow();
            for (int i = 0; i < 2 * KEPT.length; i++) {
                KEPT[i % KEPT.length] = new byte[1_024];
            }
            for (String phase : new String[] {"under load", "starved", "idle", "still idle"}) {
                isStarved.set(phase.equals("starved"));
                collection.check();
                System.out.println(phase + ": " + ManagementFactory.getGarbageCollectorMXBeans().stream()
                        .filter(collector -> collector.getName().equals("MarkSweepCompact")).findFirst()
                        .orElseThrow().getCollectionCount());
            }
        }
    }
}
