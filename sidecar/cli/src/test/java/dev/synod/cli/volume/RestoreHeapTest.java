package dev.synod.cli.volume;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.cli.Main;
import dev.synod.spec.SidecarMemory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Restoring and recovering a state needs no larger heap than the member has. */
@Timeout(120)
@Tag("whole")
@Tag("long")
final class RestoreHeapTest {
    private static final long MIB = 1 << 20;

    @TempDir Path folder;

    @ParameterizedTest
    @ValueSource(longs = {16 * MIB, 64 * MIB})
    void aFullBackupIsRestoredAndRecoveredWithTheHeapOfAMember(long stateBytes) throws Exception {
        Path backup = folder.resolve("full.backup");
        run(stateBytes, FullBackup.class.getName(), backup, stateBytes);
        assertThat(Files.size(backup)).isGreaterThan(stateBytes * 3 / 4);

        Path restored = folder.resolve("restored");
        assertThat(run(stateBytes, Main.class.getName(), "volume", "restore", backup, "--into", restored,
                "--address", "here:1", "--yes")).contains("revision", "wrote");
        assertThat(run(stateBytes, Main.class.getName(), "volume", "recover", restored, "--into",
                folder.resolve("recovered"), "--yes")).contains("revision", "wrote");
        assertThat(run(stateBytes, Main.class.getName(), "volume", "recover", restored, "--in-place",
                "--cluster-id", "00000000-0000-0009-0000-000000000001", "--yes"))
                .contains("revision", "wrote");
    }

    /** Runs a program, checks that it exits with 0, and returns its output. */
    private String run(long stateBytes, String program, Object... arguments)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC", "-XX:+UseCompactObjectHeaders", "-XX:TieredStopAtLevel=1",
                "-Xmx" + SidecarMemory.heapBytes(stateBytes),
                "-cp", System.getProperty("java.class.path"), program));
        for (Object argument : arguments) {
            command.add(argument.toString());
        }
        Path log = folder.resolve("log");
        int status = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile())
                .start().waitFor();
        String said = Files.readString(log, StandardCharsets.UTF_8);
        assertThat(status).as(said).isZero();
        return said;
    }
}
