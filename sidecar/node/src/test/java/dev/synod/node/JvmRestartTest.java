package dev.synod.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

final class JvmRestartTest {
    private Path lib;

    @BeforeEach
    void writeOptions(@TempDir Path folder) throws Exception {
        lib = Files.createDirectories(folder.resolve("with space/lib"));
        Files.writeString(lib.resolve("sidecar.options"), "-Dform=member");
        Files.writeString(lib.resolve("agent.options"), "-Dform=agent");
    }

    @Test
    void onlyFilesThatExistForAgentsAreReplaced() {
        String cache = "-XX:AOTCache=" + lib.resolve("sidecar.aot");
        assertThat(
                JvmRestart.AGENT.withOwnFiles(List.of("java", "@" + lib.resolve("sidecar.options"), cache)))
                .containsExactly("java", "@" + lib.resolve("agent.options"), cache);
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs /proc")
    void theProcessContinuesWithTheOptionsForAgentsAndTheSameArguments() throws Exception {
        Process process = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED", "@" + lib.resolve("sidecar.options"), "-cp",
                System.getProperty("java.class.path", ""), Program.class.getName(), "a b", "")
                .redirectError(ProcessBuilder.Redirect.INHERIT).start();
        assertThat(new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).lines())
                .containsExactly(process.pid() + " agent [a b, ]");
    }

    /** Prints its process id, the name of its options, and its arguments. */
    static final class Program {
        private Program() {}

        public static void main(String[] arguments) {
            JvmRestart.AGENT.enter();
            System.out.println(
                    ProcessHandle.current().pid() + " " + System.getProperty("form") + " "
                            + List.of(arguments));
        }
    }
}
