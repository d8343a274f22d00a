package dev.synod.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.synod.admin.backup.Encryption;
import dev.synod.storage.VolumeKeys;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class BackupsTest {
    private static final UUID OLD = new UUID(2, 2);
    private static final UUID NEW = new UUID(1, 1);
    private static final Instant NOON = Instant.parse("2026-11-23T12:00:00Z");

    @TempDir Path folder;

    private Backups backups(VolumeKeys keys) {
        return new Backups(new FolderStore(folder), "orders", keys);
    }

    private String add(UUID cluster, int hour) throws IOException {
        return backups(VolumeKeys.NONE).add(cluster, NOON.plus(Duration.ofHours(hour)), out -> out.write(1));
    }

    private static String newKey() {
        byte[] key = new byte[32];
        new SecureRandom().nextBytes(key);
        return Base64.getEncoder().encodeToString(key) + "\n";
    }

    private static VolumeKeys keys(String text) throws IOException {
        return VolumeKeys.parse(text, "the test", new SecureRandom()::nextBytes);
    }

    @Test
    void theBackupThatWasWrittenLastIsTheLatestEvenIfTheClockWasSetBack() throws IOException {
        List<String> written = List.of(add(OLD, 5), add(NEW, 0), add(NEW, 0));
        assertThat(backups(VolumeKeys.NONE).names()).isEqualTo(written);
        assertThat(written.getFirst()).startsWith("orders/" + OLD + "/20261123T170000Z-");
    }

    @Test
    void onlyEarlierBackupsOfTheSameClusterAreDeleted() throws IOException {
        List<String> all = List.of(add(OLD, 0), add(NEW, 1), add(NEW, 2), add(NEW, 3), add(NEW, 4));
        Path foreign = Files.createFile(folder.resolve(all.get(1)).resolveSibling("monday.backup"));
        assertThat(backups(VolumeKeys.NONE).prune(all.get(3), 2)).containsExactly(all.get(1));
        assertThat(backups(VolumeKeys.NONE).names()).containsExactly(all.get(0), all.get(2), all.get(3),
                all.get(4));
        assertThat(foreign).exists();
    }

    @Test
    void anUnfinishedFileIsNoBackupAndIsDeletedLater() throws IOException {
        String killed = add(NEW, 0);
        Files.move(folder.resolve(killed), folder.resolve(killed + ".writing"));
        assertThat(backups(VolumeKeys.NONE).names()).isEmpty();
        assertThat(backups(VolumeKeys.NONE).prune(add(NEW, 0), 9)).isEmpty();
        assertThat(backups(VolumeKeys.NONE).prune(add(NEW, 2), 9)).containsExactly(killed + ".writing");
    }

    private void leave(String name) throws IOException {
        new FolderStore(folder).write(name.replace("FILE", OLD + "/20261123T030000Z-7d4cbe29.backup"),
                out -> out.write(1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"orders/monday.backup", "monday.backup", "old/monday.backup.gz", "all.tar",
        "FILE", "production/orders/FILE", "orders/old/FILE", "orders/FILE.gz", "lost+found/17"})
    void aFileThatMayBeABackupIsNotTreatedAsAnEmptyStore(String name) throws IOException {
        leave(name);
        leave("orders/FILE.writing");
        assertThatThrownBy(backups(VolumeKeys.NONE)::names).hasMessageContaining("but other files");
    }

    @Test
    void aStoreWithOnlyTheBackupsOfOtherNamesIsEmpty() throws IOException {
        leave("orders-2/FILE");
        leave("staging/ledger/FILE.rejected");
        assertThat(backups(VolumeKeys.NONE).names()).isEmpty();
    }

    @Test
    void aLinkIsFollowedAndIsNotEmptyWithoutItsTarget(@TempDir Path disk) throws IOException {
        String name = add(OLD, 0);
        Path moved = Files.move(folder.resolve("orders"), disk.resolve("moved"));
        Files.createSymbolicLink(folder.resolve("orders"), moved);
        assertThat(backups(VolumeKeys.NONE).names()).containsExactly(name);
        Files.move(moved, disk.resolve("gone"));
        assertThatThrownBy(backups(VolumeKeys.NONE)::names).hasMessageContaining("but other files");
    }

    @Test
    void clustersThatWriteInTurnsConflictDespiteRetentionUntilAThirdFollowsThem() throws IOException {
        Backups backups = backups(VolumeKeys.NONE);
        add(OLD, 0);
        add(NEW, 0);
        assertThat(backups.conflict()).isEmpty();
        for (UUID cluster : List.of(OLD, OLD, OLD, NEW, OLD, NEW, NEW)) {
            backups.prune(add(cluster, 0), 1);
            assertThat(backups.conflict()).isPresent();
            assertThat(backups.names()).hasSizeLessThanOrEqualTo(4);
        }
        add(new UUID(3, 3), 0);
        assertThat(backups.conflict()).isEmpty();
    }

    @Test
    void aRejectedBackupDoesNotTakeThePlaceOfAGoodOne() throws IOException {
        String good = add(NEW, 0);
        leave(add(NEW, 1) + ".rejected");
        String newest = add(NEW, 2);
        backups(VolumeKeys.NONE).prune(newest, 2);
        assertThat(new FolderStore(folder).list("orders")).containsExactlyInAnyOrder(good, newest);
    }

    @Test
    void backupsThatSynodctlWroteToTheSameClaimAreNotTreatedAsAnEmptyStore() throws IOException {
        Files.createFile(folder.resolve("20261123T030000Z-7d4cbe29.backup"));
        assertThatThrownBy(backups(VolumeKeys.NONE)::names).hasMessageContaining("7d4cbe29.backup");
        String added = add(NEW, 0);
        assertThat(backups(VolumeKeys.NONE).names()).containsExactly(added);
    }

    @Test
    void anEmptyClusterMayNotHideTheBackupsOfAnEarlierOne() throws IOException {
        Backups backups = backups(VolumeKeys.NONE);
        backups.refuseToHideOthers(OLD);
        String good = add(OLD, 0);
        backups.refuseToHideOthers(OLD);
        assertThatThrownBy(() -> backups.refuseToHideOthers(NEW)).hasMessageContaining(good);
    }

    @Test
    void aBackupThatBreaksOffLeavesNothing() throws IOException {
        assertThatThrownBy(() -> backups(VolumeKeys.NONE).add(NEW, NOON, out -> {
            throw new IOException("the member has ended");
        })).hasMessage("the member has ended");
        assertThat(new FolderStore(folder).list("orders")).isEmpty();
    }

    @Test
    void aBackupThatTheStoreChangesIsDeleted() throws IOException {
        String good = add(NEW, 0);
        Store real = new FolderStore(folder);
        Store changing = new Store() {
            @Override
            public List<String> list(String below) throws IOException {
                return real.list(below);
            }

            @Override
            public Optional<String> find(Predicate<String> wanted) throws IOException {
                return real.find(wanted);
            }

            @Override
            public void write(String name, Content content) throws IOException {
                real.write(name, content);
            }

            @Override
            public InputStream read(String name) {
                return new ByteArrayInputStream(new byte[] {2});
            }

            @Override
            public void delete(String name) throws IOException {
                real.delete(name);
            }

            @Override
            public void close() {}
        };
        assertThatThrownBy(
                () -> new Backups(changing, "orders", VolumeKeys.NONE).add(NEW, NOON, out -> out.write(1)))
                .hasMessageContaining("could not be verified, and was deleted");
        assertThat(real.list("orders")).containsExactly(good);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, Encryption.SEGMENT_BYTES, Encryption.SEGMENT_BYTES + 1})
    void anEncryptedBackupCanBeReadAfterTheKeyWasReplaced(int length) throws IOException {
        byte[] plain = new byte[length];
        new Random(length).nextBytes(plain);
        String key = newKey();
        String name = backups(keys(key)).add(NEW, NOON, out -> out.write(plain));
        assertThat(backups(keys(newKey() + key)).read(name, InputStream::readAllBytes)).isEqualTo(plain);
        assertThatThrownBy(() -> backups(VolumeKeys.NONE).read(name, InputStream::readAllBytes))
                .hasMessageContaining("is encrypted with the key");
    }

    @Test
    void aValueThatLooksLikeASegmentDoesNotMakeABackupEncrypted() throws IOException {
        byte[] plain = "SYNODKEY".repeat(Encryption.SEGMENT_BYTES / 4).getBytes(StandardCharsets.US_ASCII);
        plain[0] = 0;
        String name = backups(VolumeKeys.NONE).add(NEW, NOON, out -> out.write(plain));
        assertThat(backups(keys(newKey())).read(name, InputStream::readAllBytes)).isEqualTo(plain);
    }
}
