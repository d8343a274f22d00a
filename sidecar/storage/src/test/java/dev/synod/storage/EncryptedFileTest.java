package dev.synod.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.synod.bytes.Bytes;
import dev.synod.paxos.SnapshotRef;
import dev.synod.storage.LostCluster.Damage;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class EncryptedFileTest {
    private static final String NAME = SegmentNames.of(1);

    @TempDir private Path folder = Path.of("");
    private Path volume = Path.of("");
    private VolumeKeys keys = VolumeKeys.NONE;
    private VolumeKeys others = VolumeKeys.NONE;

    @BeforeEach
    void writeKeys() throws IOException {
        volume = folder.resolve("volume");
        keys = parse(line(1));
        others = parse(line(2));
    }

    private static Life start(Disk disk, VolumeKeys keys) throws IOException {
        return Life.start(EncryptedDisk.of(disk, keys).withoutOutdatedSpares());
    }

    private static VolumeKeys parse(String text) throws IOException {
        return VolumeKeys.parse(text, "the file", new Random(1)::nextBytes);
    }

    private static String line(int seed) {
        byte[] key = new byte[32];
        Arrays.fill(key, (byte) seed);
        return Base64.getEncoder().encodeToString(key);
    }

    /** Writes pieces of any size one after the other, and reads any part, like from an ordinary file. */
    @Test
    void readsWhatWasWrittenAtAnyPosition() throws IOException {
        MemoryDisk disk = new MemoryDisk();
        Random random = new Random(1);
        byte[] content = new byte[300_000];
        random.nextBytes(content);
        Arrays.fill(content, 70_000, 150_000, (byte) 0);
        DiskFile writing = EncryptedFile.created(disk.create(NAME), NAME, keys);
        for (int at = 0; at < content.length;) {
            int length =
                    Math.min(content.length - at, 1 + random.nextInt(random.nextBoolean() ? 40 : 90_000));
            writing.write(at, content, at, length);
            at += length;
        }
        DiskFile reading = EncryptedFile.opened(disk.open(NAME), NAME, keys);
        assertThat(reading.size()).isEqualTo(content.length);
        for (int i = 0; i < 300; i++) {
            int at = random.nextInt(content.length);
            byte[] part = new byte[1 + random.nextInt(i % 2 == 0 ? 50 : 100_000)];
            int count = reading.read(at, part, 0, part.length);
            assertThat(count).isEqualTo(Math.min(part.length, content.length - at));
            assertThat(Arrays.copyOf(part, count)).isEqualTo(Arrays.copyOfRange(content, at, at + count));
        }
    }

    @Test
    void zerosThatWereNeverOverwrittenStayZeros() throws IOException {
        MemoryDisk disk = new MemoryDisk();
        DiskFile file = EncryptedFile.created(disk.create(NAME), NAME, keys);
        file.write(0, new byte[4096], 0, 4096);
        byte[] record = "a record of sixteen bytes, and 40 altogether".getBytes(StandardCharsets.UTF_8);
        file.write(64, record, 0, 40);
        byte[] read = new byte[4096];
        assertThat(EncryptedFile.opened(disk.open(NAME), NAME, keys).read(0, read, 0, 4096)).isEqualTo(4096);
        byte[] expected = new byte[4096];
        System.arraycopy(record, 0, expected, 64, 40);
        assertThat(read).isEqualTo(expected);
    }

    @Test
    void noFileContainsWhatApplicationsWrote() throws Exception {
        try (FileDisk disk = FileDisk.open(volume); Life life = start(disk, keys)) {
            while (life.snapshotIndex() < 80) {
                life.step();
            }
        }
        byte[] entry = Life.entry(7).payload() instanceof dev.synod.paxos.Payload.Command command
                ? command.body().array()
                : new byte[0];
        assertThat(entry.length).isGreaterThan(100);
        try (var files = Files.list(volume)) {
            for (Path file : files.toList()) {
                String bytes = Files.readString(file, StandardCharsets.ISO_8859_1);
                assertThat(bytes.contains(new String(entry, StandardCharsets.ISO_8859_1))).as("%s", file)
                        .isFalse();
            }
        }
        try (FileDisk disk = FileDisk.open(volume); Life life = start(disk, keys)) {
            assertThat(life.wrong(life.last(), life.round())).isNull();
        }
    }

    @Test
    void anUnencryptedVolumeIsEncryptedStepByStepAndItsKeyCanBeReplacedAndRemoved() throws Exception {
        VolumeKeys both = parse("# new\n" + line(2) + "\n\n# old\n" + line(1));
        VolumeKeys ending = parse("none\n" + line(2));
        long last = 0;
        long round = 0;
        for (VolumeKeys each : List.of(VolumeKeys.NONE, keys, both, both, others, ending, ending,
                VolumeKeys.NONE)) {
            try (FileDisk disk = FileDisk.open(volume); Life life = start(disk, each)) {
                assertThat(life.wrong(last, round)).isNull();
                long until = life.snapshotIndex() + 200;
                while (life.snapshotIndex() < until) {
                    life.step();
                }
                last = life.last();
                round = life.round();
            }
            try (var files = Files.list(volume)) {
                for (Path file : files.filter(path -> Spares.isSpare(path.getFileName().toString()))
                        .toList()) {
                    boolean encrypted = Files.readString(file, StandardCharsets.ISO_8859_1)
                            .startsWith("SYNODENC");
                    assertThat(encrypted).as("%s", file).isEqualTo(each.encrypt());
                }
            }
        }
    }

    @Test
    void withoutItsKeyAVolumeIsRefusedAndUnchanged() throws Exception {
        try (FileDisk disk = FileDisk.open(volume); Life life = start(disk, keys)) {
            life.step();
        }
        for (VolumeKeys wrong : List.of(VolumeKeys.NONE, others)) {
            assertThatThrownBy(() -> EncryptedDisk.of(ReadOnlyFileDisk.at(volume), wrong))
                    .isInstanceOf(FolderRefusedException.class).hasMessageContaining("--volume-key");
        }
        assertThat(LostCluster.ofVolume(EncryptedDisk.of(ReadOnlyFileDisk.at(volume), keys), Damage.REFUSED)
                .last())
                .isPositive();
    }

    /** Otherwise the segment would look like one without any acknowledged batch. */
    @Test
    void aDamagedFirstPageOfTheNewestSegmentIsDamageAndNotATornTail() throws Exception {
        for (int damaged : new int[] {1, EncryptedFile.HEADER_BYTES}) {
            Path used = folder.resolve("damaged-" + damaged);
            String newest = "";
            try (FileDisk disk = FileDisk.open(used); Life life = start(disk, keys)) {
                String first = newestSegment(disk);
                while (newestSegment(disk).equals(first)) {
                    life.appendEntries(1);
                }
                life.appendEntries(1);
                life.appendEntries(1);
                newest = newestSegment(disk);
            }
            try (FileDisk disk = FileDisk.open(used)) {
                try (DiskFile file = disk.open(newest)) {
                    file.write(0, new byte[damaged], 0, damaged);
                }
                Volume volume = Volume.open(EncryptedDisk.of(disk, keys), Life.LIMITS);
                assertThat(volume.recover(1).fault()).as("%s bytes", damaged).isNotNull();
                volume.close();
            }
        }
    }

    private static String newestSegment(Disk disk) throws IOException {
        return disk.list().stream().filter(name -> SegmentNames.sequence(name) > 0)
                .reduce("", (before, name) -> name);
    }

    /** A process may end after it has created the file for a snapshot, and before the first piece. */
    @Test
    void aSnapshotWhoseTransferContinuesAfterARestartIsEncrypted() throws IOException {
        MemoryDisk disk = new MemoryDisk();
        byte[] content = new byte[1000];
        Arrays.fill(content, (byte) 7);
        SnapshotRef ref = new SnapshotRef(5, content.length, Bytes.of(new byte[32]));
        Staging before = new Staging(new CheckedDisk(EncryptedDisk.of(disk, keys)), Life.LIMITS);
        before.begin(ref, 0);
        before.close();

        Staging after = new Staging(new CheckedDisk(EncryptedDisk.of(disk, keys)), Life.LIMITS);
        after.adopt(disk.list());
        after.begin(ref, 0);
        after.store(ref, 0, Bytes.of(content));
        assertThat(after.isComplete(ref)).isTrue();
        after.close();
        byte[] start = new byte[8];
        disk.open(Staging.PART).read(0, start, 0, 8);
        assertThat(new String(start, StandardCharsets.ISO_8859_1)).isEqualTo("SYNODENC");
    }

    /** For example, a snapshot of the disk from which a second cluster is started. */
    @Test
    void aCopyOfAVolumeDoesNotEncryptOtherRecordsInTheSameWay() throws IOException {
        MemoryDisk raw = new MemoryDisk();
        EncryptedDisk disk = EncryptedDisk.of(raw, keys);
        disk.create("spare-1").write(0, new byte[4096], 0, 4096);
        byte[] before = firstPage(raw, "spare-1");
        disk.rename("spare-1", NAME);
        assertThat(firstPage(raw, NAME)).isNotEqualTo(before).startsWith(Arrays.copyOf(before, 20));
        byte[] record = "a record".getBytes(StandardCharsets.UTF_8);
        disk.open(NAME).write(0, record, 0, 8);
        byte[] read = new byte[8];
        disk.open(NAME).read(0, read, 0, 8);
        assertThat(read).isEqualTo(record);
    }

    private static byte[] firstPage(Disk disk, String name) throws IOException {
        byte[] page = new byte[EncryptedFile.HEADER_BYTES];
        try (DiskFile file = disk.open(name)) {
            file.read(0, page, 0, page.length);
        }
        return page;
    }

    @Test
    void anUnreadableSpareFileIsDeletedAndDoesNotPreventTheStart() throws IOException {
        MemoryDisk disk = new MemoryDisk();
        disk.create("spare-7").write(0, new byte[100], 0, 100);
        Disk failing = (Disk) Proxy.newProxyInstance(Disk.class.getClassLoader(), new Class<?>[] {Disk.class},
                (proxy, method, arguments) -> {
                    if (method.getName().equals("open")) {
                        throw new IOException("unreadable");
                    }
                    return method.invoke(disk, arguments);
                });
        EncryptedDisk.of(failing, VolumeKeys.NONE).withoutOutdatedSpares();
        assertThat(disk.list()).isEmpty();
    }

    @Test
    void aSmallFileIsEncryptedAsAWhole() throws IOException {
        byte[] content = "the private key of a member".getBytes(StandardCharsets.US_ASCII);
        byte[] file = keys.encrypted(content);
        assertThat(new String(file, StandardCharsets.US_ASCII)).startsWith("SYNODKEY")
                .doesNotContain("private");
        assertThat(keys.decrypted(file)).isEqualTo(content);
        assertThat(keys.decrypted(content)).isEqualTo(content);
        assertThat(VolumeKeys.NONE.encrypted(content)).isEqualTo(content);
        assertThatThrownBy(() -> others.decrypted(file)).hasMessageContaining("missing");
        file[file.length - 1] ^= 1;
        assertThatThrownBy(() -> keys.decrypted(file)).isInstanceOf(IOException.class)
                .hasMessageContaining("damaged");
    }

    @Test
    void aTextWithAnythingButKeysIsRefused() throws IOException {
        String half = line(1).substring(4);
        for (String text : List.of("", "# nothing", "secret", half, line(1) + " " + line(2))) {
            assertThatThrownBy(() -> parse(text)).isInstanceOf(IOException.class)
                    .hasMessageContainingAll("the file", "openssl rand -base64 32");
        }
        assertThat(parse(line(1) + "\r\n")).isEqualTo(keys).hasToString(keys.toString());
        assertThat(keys.toString()).doesNotContain(line(1));
    }
}
