package dev.synod.bench.micro;

import dev.synod.bytes.Bytes;
import dev.synod.paxos.Ballot;
import dev.synod.paxos.Configuration;
import dev.synod.paxos.Entry;
import dev.synod.paxos.Payload;
import dev.synod.paxos.WalRecord;
import dev.synod.storage.DiskFullException;
import dev.synod.storage.FileDisk;
import dev.synod.storage.FolderRefusedException;
import dev.synod.storage.Volume;
import dev.synod.storage.VolumeLimits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/** The write-ahead log on the disk below the working folder. */
@State(Scope.Thread)
public class LogBenchmark {
    private static final UUID MEMBER = new UUID(2, 1);

    /** The number of entries that are written and synced together. */
    @Param({"1", "16"}) public int entries;

    private @Nullable Path folder;
    private @Nullable FileDisk disk;
    private @Nullable Volume volume;
    private long last;

    /** Creates an empty volume. */
    @Setup(Level.Trial)
    public void open() throws IOException, DiskFullException, FolderRefusedException {
        Path created = Files.createTempDirectory(Path.of(""), "volume");
        FileDisk opened = FileDisk.open(created);
        Volume formatted = Volume.open(opened, VolumeLimits.DEFAULT);
        formatted.format(new UUID(1, 1), MEMBER,
                Configuration.initial(List.of(MEMBER), List.of("localhost:7401")), true);
        formatted.recover(1);
        folder = created;
        disk = opened;
        volume = formatted;
        last = 0;
    }

    /** Writes entries of 256 bytes as one batch, and syncs it to the disk. */
    @Benchmark
    public long writeAndSync() throws DiskFullException {
        if (volume == null) {
            throw new IllegalStateException("the volume is not open");
        }
        List<WalRecord> records = new ArrayList<>();
        for (int i = 0; i < entries; i++) {
            records.add(new WalRecord.Appended(
                    new Entry(++last, Ballot.BOTTOM, new Payload.Command(Bytes.of(new byte[256])))));
        }
        volume.append(records);
        volume.sync();
        return last;
    }

    /** Deletes the volume. */
    @TearDown(Level.Trial)
    public void delete() throws IOException {
        if (volume == null || disk == null || folder == null) {
            return;
        }
        volume.close();
        disk.close();
        List<Path> files;
        try (Stream<Path> all = Files.walk(folder)) {
            files = all.sorted(Comparator.reverseOrder()).toList();
        }
        for (Path file : files) {
            Files.delete(file);
        }
    }
}
