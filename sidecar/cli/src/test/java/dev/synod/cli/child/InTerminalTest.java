package dev.synod.cli.child;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A command in its own terminal, where both the command and this program receive Ctrl-C. */
@Timeout(60)
@EnabledOnOs(value = OS.LINUX, disabledReason = "only Linux shows which processes have received a Ctrl-C")
final class InTerminalTest {
    private static final Path SCRIPT = Path.of("/usr/bin/script");
    private static final String CTRL_C = "\u0003";

    @TempDir private Path folder = Path.of("");

    /** Runs a shell script under a guarantee that does not end. */
    static final class Program {
        private Program() {}

        public static void main(String[] arguments) throws InterruptedException {
            try (ReleaseOnExit exit = new ReleaseOnExit()) {
                Duration ttl = Duration.ofHours(1);
                new GuardedChild(List.of("sh", arguments[0]), Map.of(), ttl, () -> ttl, notice -> {})
                        .run(exit);
            }
        }
    }

    private void interrupt(String text) throws Exception {
        Assumptions.assumeTrue(Files.isExecutable(SCRIPT), "the program script is not installed");
        Files.writeString(folder.resolve("command"), text);
        // If a script started the tests in the background, all their processes would ignore Ctrl-C.
        ProcessBuilder builder = new ProcessBuilder("env", "--default-signal=INT", SCRIPT.toString(), "-qc",
                "exec \"$JDK/bin/java\" '" + Program.class.getName() + "' ./command",
                "/dev/null").redirectErrorStream(true).redirectOutput(folder.resolve("out").toFile());
        builder.directory(folder.toFile()).environment().putAll(Map.of("SHELL", "/bin/sh",
                "JDK", System.getProperty("java.home"), "CLASSPATH", System.getProperty("java.class.path")));
        Process terminal = builder.start();
        try (OutputStream keys = terminal.getOutputStream()) {
            await().atMost(Duration.ofSeconds(30)).until(() -> Files.exists(folder.resolve("up")));
            keys.write(CTRL_C.getBytes(StandardCharsets.US_ASCII));
            keys.flush();
            assertThat(terminal.waitFor(30, TimeUnit.SECONDS)).isTrue();
        } finally {
            terminal.destroyForcibly();
        }
    }

    @Test
    void aProgramThatCleansUpAfterCtrlCGetsNoSecondSignal() throws Exception {
        interrupt("trap 'sleep 2; touch cleaned; exit' INT; touch up;"
                + " while true; do sleep 0.02; done");
        assertThat(folder.resolve("cleaned")).exists();
    }

    /** Background processes of a shell ignore Ctrl-C. */
    @Test
    void processesThatDidNotGetTheCtrlCAreAskedToEnd() throws Exception {
        interrupt("sh -c 'trap \"touch asked; exit\" TERM; touch up;"
                + " while true; do sleep 0.02; done' & wait");
        assertThat(folder.resolve("asked")).exists();
    }
}
