package dev.synod.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.repository.Repository;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Allocates the memory for connection buffers, in a JVM with the options of the image. */
final class DirectMemoryTest {
    /** Allocates buffers until that fails, and prints the error. */
    static final class Greedy {
        private Greedy() {}

        public static void main(String[] none) {
            List<ByteBuf> taken = new ArrayList<>();
            try {
                while (true) {
                    taken.add(PooledByteBufAllocator.DEFAULT.directBuffer(1 << 20));
                }
            } catch (OutOfMemoryError e) {
                System.out.println(taken.size() + " MiB, then " + e.getClass().getSimpleName());
            }
        }
    }

    @Test
    void aBufferWithoutSpaceIsRefusedByNettyAndNotByTheJvmWhichWouldSleepFirst() throws Exception {
        Path options = Repository.path("sidecar/image/folder/lib/sidecar.options");
        List<String> command = new ArrayList<>(
                List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString()));
        Files.readAllLines(options).stream()
                .filter(line -> line.startsWith("-") && line.matches(".*(DirectMemory|netty).*"))
                .forEach(command::add);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), Greedy.class.getName()));

        Process process = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD).start();

        assertThat(new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .contains("32 MiB, then OutOfDirectMemoryError");
        assertThat(process.waitFor()).isZero();
    }
}
