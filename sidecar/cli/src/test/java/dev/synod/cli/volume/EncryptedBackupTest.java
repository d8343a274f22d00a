package dev.synod.cli.volume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.synod.cli.Run;
import dev.synod.node.core.KeyFile;
import dev.synod.node.settings.Setting;
import dev.synod.node.testing.LoopbackMember;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The backups of a real member whose volume is encrypted. */
@Tag("whole")
@Timeout(180)
final class EncryptedBackupTest {
    private static final String VALUE = "correct-horse";

    @TempDir private Path folder = Path.of("");

    private final List<String> halts = new CopyOnWriteArrayList<>();
    private final String key = newKey();
    private LoopbackMember member;

    private static String newKey() {
        byte[] bytes = new byte[32];
        new SecureRandom().nextBytes(bytes);
        return Base64.getEncoder().encodeToString(bytes);
    }

    private Path keys(String... lines) throws IOException {
        return Files.write(Files.createTempFile(folder, "key", ""), List.of(lines));
    }

    @BeforeEach
    void start() throws Exception {
        member = LoopbackMember.alone(LoopbackMember.settings(folder.resolve("old"), "old", "127.0.0.1")
                .with(Setting.VOLUME_KEY, keys(key).toString()), (code, why, cause) -> halts.add(why));
        await().atMost(Duration.ofMinutes(1)).until(() -> member.node().status().ready());
        Run.put("password", VALUE, member.address(Setting.LISTEN_NATIVE));
    }

    @AfterEach
    void stop() {
        member.close();
        assertThat(halts).isEmpty();
    }

    private Path file() {
        return folder.resolve("backup");
    }

    private Run backUp(Object... more) {
        return Run.of(Stream.concat(Stream.of("backup", "--admin", member.address(Setting.LISTEN_ADMIN)),
                Stream.of(more)).toArray());
    }

    private Run restore(String into, Object... more) {
        return Run.of(Stream.concat(Stream.<Object>of("volume", "restore", file(), "--into",
                folder.resolve(into), "--address", "here:1", "--yes"), Stream.of(more)).toArray());
    }

    private static boolean showsValue(Path path) throws IOException {
        try (Stream<Path> files = Files.walk(path)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(VALUE)) {
                    return true;
                }
            }
        }
        return false;
    }

    @Test
    void withoutAKeyNothingIsWrittenUnlessPlainTextIsAskedFor() throws IOException {
        for (Run refused : List.of(backUp("-f", file()), backUp("-f", "-"))) {
            assertThat(refused.status()).isEqualTo(78);
            assertThat(refused.out()).isEmpty();
            assertThat(refused.err()).contains("--volume-key", "--plain-text");
        }
        assertThat(file()).doesNotExist();

        assertThat(backUp("-f", file(), "--plain-text").status()).isZero();
        assertThat(showsValue(file())).isTrue();
        assertThat(restore("new", "--volume-key", keys(key), "--allow-plain-text").status()).isZero();
        assertThat(showsValue(folder.resolve("new"))).isFalse();
    }

    @Test
    void anUnencryptedBackupIsRefusedUnlessNoKeyEncrypts() throws IOException {
        assertThat(backUp("-f", file(), "--plain-text").status()).isZero();

        for (String option : List.of("--volume-key", "--key")) {
            Run refused = restore("new", option, keys(key));
            assertThat(refused.status()).isEqualTo(65);
            assertThat(refused.err()).contains("is not encrypted", "--allow-plain-text");
            assertThat(folder.resolve("new")).doesNotExist();
        }
        assertThat(restore("new", "--volume-key", keys("none", key)).status()).isZero();
    }

    @Test
    void theKeyOfTheVolumeEncryptsTheBackupAndOpensItAfterItWasReplaced() throws IOException {
        assertThat(backUp("-f", "-", "--volume-key", keys(key)).out()).startsWith("SYNODKEY")
                .doesNotContain(VALUE);
        String id = KeyFile.read(keys(key)).currentId();
        assertThat(backUp("-f", file(), "--volume-key", keys(key)).out()).contains("with the key " + id);
        assertThat(showsValue(file())).isFalse();

        for (Run refused : List.of(restore("new"), restore("new", "--volume-key", keys(newKey())))) {
            assertThat(refused.status()).isEqualTo(78);
            assertThat(refused.err()).contains(id, "--volume-key");
        }
        Run restored = restore("new", "--volume-key", keys(newKey(), key));
        assertThat(restored.status()).as(restored.err()).isZero();
        assertThat(showsValue(folder.resolve("new"))).isFalse();
    }

    @Test
    void theWordNoneDoesNotEndTheEncryptionBeforeTheMemberDoes() throws IOException {
        Path ending = keys("none", key);
        assertThat(backUp("-f", file(), "--volume-key", ending, "--key", keys("none", newKey())).status())
                .isZero();
        assertThat(showsValue(file())).isFalse();

        assertThat(restore("new", "--volume-key", ending).err()).contains("the new volume is not");
        assertThat(showsValue(folder.resolve("new"))).isTrue();
    }

    @Test
    void aKeyForBackupsIsPreferredAndDoesNotEncryptTheNewVolume() throws IOException {
        Path own = keys(newKey());
        assertThat(backUp("-f", file(), "--key", own, "--plain-text").status()).isEqualTo(64);
        assertThat(backUp("-f", file(), "--key", own, "--volume-key", keys(key)).status()).isZero();

        assertThat(restore("new", "--volume-key", keys(key)).status()).isEqualTo(78);
        assertThat(restore("new", "--key", own).err()).contains("the new volume is not");
        assertThat(showsValue(folder.resolve("new"))).isTrue();
    }

    @Test
    void aBackupThatWasCutOffIsDamaged() throws IOException {
        assertThat(backUp("-f", file(), "--volume-key", keys(key)).status()).isZero();
        byte[] whole = Files.readAllBytes(file());
        Files.write(file(), Arrays.copyOf(whole, whole.length - 1));

        assertThat(restore("new", "--volume-key", keys(key)).status()).isEqualTo(65);
    }
}
