package dev.synod.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No space: by a count in the channels, by a limit of the shell, and on a real file system that is full. */
@Timeout(60)
@Tag("slow")
final class FullDiskTest {
    @TempDir Path folder;

    /** Mounting needs a user namespace of one's own, which some machines do not give. */
    static void assumeMounts(Path folder) throws Exception {
        List<String> told = VolumeProcess.run(List.of("sh", "-c",
                "unshare -rm mount -t tmpfs tmpfs '" + folder + "' >/dev/null 2>&1 && echo yes"));
        assumeThat(told).as("unshare -rm can mount").containsExactly("yes");
    }

    @Test
    void aVolumeThatDoesNotFitIsNotFormattedAndStaysEmpty() throws IOException {
        ScriptedChannels channels = new ScriptedChannels(folder);
        try (FileDisk disk = FileDisk.open(folder, channels)) {
            for (long quota : List.of(0L, 10_000L, 70_000L, 80_000L, 100_000L)) {
                channels.quotaBytes = quota;
                try (Volume volume = Volume.open(disk, Life.LIMITS)) {
                    assertThatThrownBy(() -> volume.format(
                            Samples.CLUSTER, Samples.MEMBER, Samples.CONFIGURATION, true))
                            .isInstanceOf(DiskFullException.class);
                    assertThat(volume.state()).isEqualTo(VolumeState.EMPTY);
                }
            }
            channels.quotaBytes = Long.MAX_VALUE;
            try (Life life = Life.start(disk)) {
                life.appendEntries(1);
            }
        }
    }

    @Test
    void entriesAreRefusedPromisesGoOnAndNothingIsLost() throws Exception {
        ScriptedChannels channels = new ScriptedChannels(folder);
        try (FileDisk disk = FileDisk.open(folder, channels)) {
            long last;
            try (Life life = Life.start(disk)) {
                channels.leaveSpace(20 << 10);
                assertThatThrownBy(() -> appendWithoutEnd(life)).isInstanceOf(DiskFullException.class);
                assertThat(life.volume.isFull()).isTrue();
                for (int i = 0; i < 100; i++) {
                    life.promise();
                }
                last = life.last();
            }
            try (Life life = Life.start(disk)) {
                assertThat(life.wrong(last, 100)).isNull();
                life.promise();
                channels.quotaBytes = Long.MAX_VALUE;
                assertThat(life.volume.replenish()).isFalse();
                life.appendEntries(3);
            }
        }
    }

    @Test
    void underALoadWithoutAPauseAFullDiskIsKnownASegmentAhead() throws Exception {
        ScriptedChannels channels = new ScriptedChannels(folder);
        try (FileDisk disk = FileDisk.open(folder, channels); Life life = Life.start(disk)) {
            channels.leaveSpace(Life.LIMITS.segmentBytes() / 2);
            while (!life.volume.isFull()) {
                life.appendEntries(3); // fails here when the volume learns it by an append
            }
            long last = life.last();
            for (int i = 0; i < 5; i++) {
                life.appendEntries(3);
            }
            assertThat(life.last()).isEqualTo(last + 15);
        }
    }

    @Test
    void whereOverwritingNeedsSpaceABatchWaitsForItAndIsThenDurable() throws Exception {
        ScriptedChannels channels = new ScriptedChannels(folder);
        List<String> waits = new ArrayList<>();
        try (FileDisk disk = FileDisk.open(folder, channels)) {
            disk.whenFull(what -> {
                waits.add(what);
                channels.quotaBytes = waits.size() < 3 ? channels.quotaBytes : Long.MAX_VALUE;
                return true;
            });
            try (Life life = Life.start(disk)) {
                channels.copiesOnWrite = true;
                channels.leaveSpace(0);

                life.appendEntries(3);
            }
            assertThat(waits).hasSize(3);
            assertThat(waits.getFirst()).startsWith("write " + folder).contains("No space left on device");
            try (Life life = Life.start(disk)) {
                assertThat(life.wrong(3, 0)).isNull();
            }
        }
    }

    @Test
    void aStartWhereOverwritingNeedsSpaceWaitsForItToo() throws Exception {
        ScriptedChannels channels = new ScriptedChannels(folder);
        try (FileDisk disk = FileDisk.open(folder, channels)) {
            try (Life life = Life.start(disk)) {
                life.appendEntries(3);
            }
            channels.copiesOnWrite = true;
            channels.leaveSpace(0);
            disk.whenFull(what -> {
                channels.quotaBytes = Long.MAX_VALUE;
                return true;
            });
            try (Life life = Life.start(disk)) {
                assertThat(life.wrong(3, 0)).isNull();
            }
        }
    }

    @Test
    void aThinVolumeThatRunsOutOfSpaceAtTheSyncIsFullAndHasNotFailed() throws Exception {
        ScriptedChannels channels = new ScriptedChannels(folder);
        channels.isThin = true;
        try (FileDisk disk = FileDisk.open(folder, channels)) {
            long last;
            try (Life life = Life.start(disk)) {
                channels.leaveSpace(0);
                assertThatThrownBy(() -> appendWithoutEnd(life)).isInstanceOf(DiskFullException.class);
                assertThat(life.volume.isFull()).isTrue();
                assertThatThrownBy(life::snapshot).isInstanceOf(DiskFullException.class);
                life.promise();
                last = life.last();
            }
            try (Life life = Life.start(disk)) {
                assertThat(life.wrong(last, 1)).isNull();
                channels.quotaBytes = Long.MAX_VALUE;
                assertThat(life.volume.replenish()).isFalse();
                life.appendEntries(3);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void noSpaceAtAnyOneOperationNeitherFailsTheDiskNorLosesAnything(boolean encrypted) throws Exception {
        VolumeKeys keys = encrypted
                ? VolumeKeys.parse(Base64.getEncoder().encodeToString(new byte[32]), "a key",
                        new Random(1)::nextBytes)
                : VolumeKeys.NONE;
        boolean reached = true;
        for (int call = 1; reached; call++) {
            Path volume = folder.resolve("volume-" + call);
            ScriptedChannels channels = new ScriptedChannels(volume);
            channels.syncs = false;
            channels.callsUntilFull = call;
            try (FileDisk files = FileDisk.openWaiting(volume, channels, what -> true)) {
                Disk disk = EncryptedDisk.of(files, keys);
                repeatIfFull(() -> Life.start(disk).close());
                try (Life life = Life.start(disk)) {
                    life.promise();
                    life.appendEntries(6);
                    life.volume.replenish();
                    repeatIfFull(life::snapshot);
                }
                try (Life life = Life.start(disk)) {
                    assertThat(life.wrong(6, 1)).as("call %s", call).isNull();
                    assertThat(life.snapshotIndex()).isEqualTo(6);
                }
            }
            reached = channels.callsUntilFull <= 0;
        }
    }

    private static void repeatIfFull(CheckedDisk.Change change) throws IOException {
        try {
            change.run();
        } catch (DiskFullException e) {
            change.run();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aStartWithoutSpaceDeletesAnUnfinishedSnapshotOrWaits(boolean unfinished) throws Exception {
        ScriptedChannels channels = new ScriptedChannels(folder);
        try (FileDisk disk = FileDisk.open(folder, channels)) {
            try (Life life = Life.start(disk)) {
                life.appendEntries(200); // a start writes this batch again, and no spare file holds it
            }
            if (unfinished) {
                Files.write(folder.resolve(SnapshotNames.WRITING), new byte[100_000]);
            }
            channels.leaveSpace(0);
            List<String> waits = new ArrayList<>();
            disk.whenFull(what -> {
                channels.quotaBytes = Long.MAX_VALUE;
                return waits.add(what);
            });
            try (Life life = Life.start(disk)) {
                assertThat(life.wrong(200, 0)).isNull();
            }
            assertThat(waits).hasSize(unfinished ? 0 : 1);
        }
    }

    private static void appendWithoutEnd(Life life) throws DiskFullException {
        while (true) {
            life.appendEntries(3);
        }
    }

    @Test
    void onAFullDiskEntriesAreRefusedAndPromisesAcceptedUntilThereIsSpace() throws Exception {
        assumeMounts(folder);
        List<String> told = VolumeProcess.run(VolumeProcess.commandOnTmpfs("size=600k", "full", folder));
        assertThat(told).hasSize(8);
        assertThat(told.get(0)).startsWith("full: no space to ").contains("No space left on device");
        assertThat(told.subList(1, 4)).containsExactly("promised 100", "again null", "promised 200");
        assertThat(told.get(4)).startsWith("full: no space to ");
        assertThat(told.subList(5, 8)).containsExactly("is full true", "is full false", "again null");
    }

    @Test
    void aStartWaitsUntilTheLockFileCanBeCreated() throws Exception {
        assumeMounts(folder);
        List<String> told = VolumeProcess.run(VolumeProcess.commandOnTmpfs("nr_inodes=2", "crowded", folder));
        assertThat(told).hasSize(2).endsWith("opened");
        assertThat(told.getFirst()).startsWith("waits: ")
                .contains("no space to lock " + folder.resolve("lock"));
    }

    @Test
    void aStartNeedsNoSpaceForTheProcessIdInTheLockFile() throws Exception {
        assumeMounts(folder);
        assertThat(VolumeProcess.run(VolumeProcess.commandOnTmpfs("size=1", "crowded", folder)))
                .containsExactly("opened");
    }

    @Test
    void aLimitOnTheSizeOfFilesRefusesOnlyLargerWrites() throws Exception {
        List<String> told = VolumeProcess.run(
                VolumeProcess.commandIn("ulimit -f 256; exec \"$@\"", "large", folder));
        assertThat(told).hasSize(2);
        assertThat(told.get(0))
                .startsWith("full: no space to write 65536 bytes of " + folder.resolve("spare-"))
                .contains("File too large");
        String[] synced = told.get(1).split(" ", -1);
        assertThat(synced[0]).isEqualTo("synced");
        try (FileDisk disk = FileDisk.open(folder); Life life = Life.start(disk)) {
            assertThat(life.wrong(Long.parseLong(synced[1]), Long.parseLong(synced[2]))).isNull();
            assertThat(life.last()).isGreaterThan(60);
        }
    }
}
