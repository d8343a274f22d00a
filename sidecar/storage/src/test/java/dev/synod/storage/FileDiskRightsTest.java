package dev.synod.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.paxos.Seal;
import dev.synod.storage.LostCluster.Damage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
final class FileDiskRightsTest {
    private static final String FILE = "rw-------";
    private static final String FOLDER = "rwx------";

    @TempDir Path folder;

    private static String mode(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }

    private static void chmod(Path path, String mode) throws IOException {
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(mode));
    }

    /** The modes of everything in a folder, by name. */
    private static Map<String, String> modes(Path volume) throws IOException {
        Map<String, String> modes = new TreeMap<>();
        try (Stream<Path> entries = Files.list(volume)) {
            for (Path entry : entries.toList()) {
                modes.put(String.valueOf(entry.getFileName()), mode(entry));
            }
        }
        return modes;
    }

    private static void live(Path volume) throws IOException {
        try (FileDisk disk = FileDisk.open(volume); Life life = Life.start(disk)) {
            life.appendEntries(1);
            life.volume.writeSnapshot(SnapshotFormat.CRC_32C, 1, Samples.CONFIGURATION, Seal.NONE,
                    new byte[100]);
        }
    }

    @Test
    void everyFileOfANewVolumeAndItsFolderBelongToTheOwnerAlone() throws IOException {
        Path volume = folder.resolve("above/volume");
        live(volume);
        assertThat(mode(volume)).isEqualTo(FOLDER);
        assertThat(mode(folder.resolve("above"))).isEqualTo(FOLDER);
        assertThat(modes(volume)).containsKeys("lock", "identity", "promise", "0000000000000002.wal")
                .anySatisfy((name, mode) -> assertThat(name).endsWith(".snapshot"))
                .allSatisfy((name, mode) -> assertThat(mode).as(name).isEqualTo(FILE));
    }

    @Test
    void theNextStartTakesTheRightsOfOthersFromAnOlderVolume() throws IOException {
        chmod(folder, "rwxrwxr-x");
        live(folder);
        for (String name : modes(folder).keySet()) {
            chmod(folder.resolve(name), "rw-r--r--");
        }
        Path other = Files.createFile(folder.resolve("notes"));
        chmod(other, "rw-r--r--");
        FileDisk.open(folder).close();
        assertThat(mode(other)).as("no file of the volume").isEqualTo("rw-r--r--");
        assertThat(mode(folder)).as("the mount's own rights, which Kubernetes looks at")
                .isEqualTo("rwxrwxr-x");
        Files.delete(other);
        assertThat(modes(folder)).allSatisfy((name, mode) -> assertThat(mode).as(name).isEqualTo(FILE));
    }

    @Test
    void onlyTheOwnerCanReadTheOldFilesOfARecoveryInPlace() throws Exception {
        live(folder);
        UUID cluster = new UUID(9, 1);
        try (FileDiskRenewal renewal = FileDiskRenewal.open(folder, VolumeKeys.NONE, cluster)) {
            LostCluster lost = renewal.lostCluster(Damage.REFUSED);
            renewal.write(lost, new UUID(9, 2), "here:1", LostClusterTest.after(lost));
            renewal.finish();
        }
        Path before = folder.resolve(".before-" + cluster);
        assertThat(mode(before)).isEqualTo(FOLDER);
        chmod(before, "rwxr-xr-x");
        FileDisk.open(folder).close();
        assertThat(mode(before)).as("made by an earlier release").isEqualTo(FOLDER);
    }
}
