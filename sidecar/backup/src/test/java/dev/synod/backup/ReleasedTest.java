package dev.synod.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.synod.node.core.KeyFile;
import dev.synod.state.KeyRange;
import dev.synod.state.Operation;
import dev.synod.state.Reply;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import picocli.CommandLine;

/** This build accepts the command lines of each release, and restores from the stores that it wrote. */
final class ReleasedTest {
    static final List<String> RELEASES = List.of("ac45f682", "9220f511", "53940700", "7e443b3d", "e93c0fa3",
            "4c9633d1", "355fc7c7", "735b8ddfe", "ec92cc28e");

    @TempDir private Path folder = Path.of("");

    @ParameterizedTest
    @FieldSource("RELEASES")
    void commandLinesOfAReleaseAreAccepted(String commit) throws IOException {
        assertThat(lines(commit + "/commands.txt")).isNotEmpty().allSatisfy(
                line -> assertThatCode(() -> new CommandLine(Main.class).parseArgs(line.split(" ")))
                        .doesNotThrowAnyException());
    }

    private void unpackStore(String commit) throws IOException {
        for (String line : lines(commit + "/store.txt")) {
            String[] words = line.split(" ", 2);
            Path file = folder.resolve(words[0]);
            Files.createDirectories(file.getParent());
            Files.write(file, Base64.getDecoder().decode(words[1]));
        }
    }

    @ParameterizedTest
    @FieldSource("RELEASES")
    void backupsInTheStoreOfAReleaseAreListedAndRestored(String commit) throws Exception {
        unpackStore(commit);
        for (List<String> options : List.of(List.of("--name=plain"),
                List.of("--name=encrypted", "--key=" + folder.resolve("key")))) {
            List<String> names = run(options, "list");
            assertThat(names).hasSize(2);
            assertThat(restoredColour(options, names.getFirst())).isEqualTo("red");
            assertThat(restoredColour(options, "Latest")).isEqualTo("green");
        }
    }

    /** Anybody who can write to the store could have put it there. */
    @ParameterizedTest
    @FieldSource("RELEASES")
    void anUnencryptedBackupIsUsedWithAKeyOnlyIfThatIsAllowed(String commit) throws Exception {
        unpackStore(commit);
        Path key = folder.resolve("key");
        Path volume = folder.resolve("refused");
        String name = run(List.of("--name=plain"), "list").getLast();
        for (String option : List.of("--key=", "--volume-key=")) {
            List<String> options = List.of("--name=plain", option + key);
            assertRefused(options, "read", name);
            for (String backup : List.of("Latest", name)) {
                assertRefused(options, "restore", backup, "--into=" + volume, "--address=here:1", "--yes");
            }
        }
        assertThat(volume).doesNotExist();

        assertThat(restoredColour(
                List.of("--name=plain", "--key=" + key, "--volume-key=" + key, "--allow-plain-text"),
                "Latest")).isEqualTo("green");
    }

    private void assertRefused(List<String> options, String... command) {
        StringWriter err = new StringWriter();
        assertThat(status(options, new StringWriter(), err, command)).isNotZero();
        assertThat(err.toString()).contains("is not encrypted", "--allow-plain-text", "allowPlainText");
    }

    private String restoredColour(List<String> options, String backup) throws Exception {
        Path volume = Files.createTempDirectory(folder, "restored").resolve("volume");
        run(options, "restore", backup, "--into=" + volume, "--address=here:1", "--yes");
        var ranged = (Reply.Ranged) MainTest.stateIn(volume, KeyFile.read(folder.resolve("key")))
                .range(new Operation.Range(KeyRange.prefix("default/colour"), 0, false), 0);
        return new String(ranged.found().values().getFirst().value().array(), StandardCharsets.UTF_8);
    }

    private int status(List<String> options, StringWriter out, StringWriter err, String... command) {
        List<String> words = new ArrayList<>(List.of(command));
        words.add("--store=" + folder);
        words.addAll(options);
        return new CommandLine(Main.class).setOut(new PrintWriter(out)).setErr(new PrintWriter(err))
                .execute(words.toArray(String[]::new));
    }

    private List<String> run(List<String> options, String... command) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int status = status(options, out, err, command);
        assertThat(status).as(err.toString()).isZero();
        return out.toString().lines().toList();
    }

    private static List<String> lines(String file) throws IOException {
        try (InputStream in =
                Objects.requireNonNull(ReleasedTest.class.getResourceAsStream("/released/" + file))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
        }
    }
}
