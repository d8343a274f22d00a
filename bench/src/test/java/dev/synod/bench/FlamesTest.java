package dev.synod.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Path;
import java.time.Duration;
import jdk.jfr.Recording;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

final class FlamesTest {
    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "the JDK has this event only on Linux")
    void aMethodThatUsesProcessorTimeIsInTheGraph(@TempDir Path folder) throws Exception {
        try (Recording recording = new Recording()) {
            recording.enable(Flames.EVENT).with("throttle", "1ms").withStackTrace();
            recording.start();
            assertThat(useProcessor()).isPositive();
            recording.stop();
            recording.dump(folder.resolve("recording.jfr"));
        }

        Flames.write(folder.resolve("recording.jfr"), "a <title>", folder.resolve("page.html"));

        assertThat(folder.resolve("page.html")).content().contains("useProcessor", "a &lt;title");
    }

    private static double useProcessor() {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        long end = threads.getCurrentThreadCpuTime() + Duration.ofMillis(300).toNanos();
        double sum = 0;
        while (threads.getCurrentThreadCpuTime() < end) {
            for (int i = 0; i < 100_000; i++) {
                sum += Math.sqrt(i);
            }
        }
        return sum;
    }
}
