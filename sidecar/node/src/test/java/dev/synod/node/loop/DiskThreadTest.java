package dev.synod.node.loop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.synod.bytes.Bytes;
import dev.synod.member.MemberEffects.Batch;
import dev.synod.node.core.ExitCode;
import dev.synod.paxos.Ballot;
import dev.synod.paxos.Configuration;
import dev.synod.paxos.Entry;
import dev.synod.paxos.Payload;
import dev.synod.paxos.WalRecord;
import dev.synod.storage.Disk;
import dev.synod.storage.DiskFile;
import dev.synod.storage.DiskFullException;
import dev.synod.storage.FileDisk;
import dev.synod.storage.Volume;
import dev.synod.storage.VolumeLimits;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
final class DiskThreadTest {
    private static final int SEGMENT_BYTES = 64 << 10;
    private static final String STUCK = "full, 0 bytes";
    private static final String FREE = "free";

    @TempDir private Path folder = Path.of("");

    /** A new file finds no space beyond this size. */
    private final AtomicLong fileBytesMax = new AtomicLong(Long.MAX_VALUE);
    private final AtomicLong durable = new AtomicLong();
    private final List<String> reports = new CopyOnWriteArrayList<>();
    private final List<ExitCode> halts = new CopyOnWriteArrayList<>();
    private final LoopMeters meters = new LoopMeters(new SimpleMeterRegistry());
    private DiskThread disk;

    @BeforeEach
    void start() throws IOException {
        FileDisk files = FileDisk.open(folder);
        Volume volume =
                Volume.open(new LimitedDisk(files, fileBytesMax), VolumeLimits.withSegments(SEGMENT_BYTES));
        UUID member = new UUID(1, 1);
        volume.format(new UUID(7, 7), member, Configuration.initial(List.of(member), List.of("a:1")), true);
        volume.recover(1);
        volume.replenish();
        disk = new DiskThread("test", files, volume, (code, message, cause) -> halts.add(code), meters);
        disk.reportTo(new DiskThread.Listener() {
            @Override
            public void durable(long sequence) {
                durable.set(sequence);
            }

            @Override
            public void full(boolean full, long spaceBytes) {
                reports.add(full ? "full, %s bytes".formatted(spaceBytes) : FREE);
            }
        });
        disk.recovered();
        disk.start();
    }

    @AfterEach
    void stop() throws Exception {
        disk.stop().get();
    }

    private static void soon(Callable<Boolean> condition) {
        await().atMost(Duration.ofMinutes(1)).until(condition);
    }

    private void write(long index, int bytes) {
        var entry = new Entry(index, new Ballot(0, 1, 1), new Payload.Command(Bytes.of(new byte[bytes])));
        disk.write(List.of(new Batch(index, List.of(new WalRecord.Appended(entry)))));
    }

    /** Leaves no space, and writes two batches, of which the second takes the spare segment. */
    private void useUpTheSpare() {
        fileBytesMax.set(0);
        write(1, SEGMENT_BYTES / 2);
        soon(() -> durable.get() == 1);
        write(2, SEGMENT_BYTES / 2);
        soon(() -> durable.get() == 2);
    }

    private void assertThatALargeBatchWaitsForSpace(long index) {
        write(index, 3 * SEGMENT_BYTES);
        soon(() -> reports.contains(STUCK) || !halts.isEmpty());
        assertThat(halts).isEmpty();
        assertThat(durable).hasValue(index - 1);

        fileBytesMax.set(Long.MAX_VALUE);
        soon(() -> durable.get() == index);
        disk.writingSnapshot(false);

        soon(() -> reports.getLast().equals(FREE));
        assertThat(halts).isEmpty();
    }

    /** Without this the member would refuse requests until it happened to write something. */
    @Test
    void theMemberIsNotifiedOfFreeSpaceAfterWorkThatWaitedForIt() {
        disk.execute(volume -> disk.awaitSpace("a removal found no space"));

        soon(() -> reports.size() == 2);

        assertThat(reports).containsExactly(STUCK, FREE);
        assertThat(halts).isEmpty();
    }

    @Test
    void workThatDoesNotEndIsReportedUntilItEnds() {
        CompletableFuture<Void> ends = new CompletableFuture<>();
        Callable<Boolean> hangsInAMinute = () -> meters.delays()
                .finding(System.nanoTime() + Duration.ofMinutes(1).toNanos()).diskHangs();
        disk.execute(volume -> ends.join());
        try {
            soon(hangsInAMinute);
        } finally {
            ends.complete(null);
        }
        soon(() -> !hangsInAMinute.call());
    }

    @Test
    void aBatchThatAloneIsTooLargeWaitsForSpace() {
        fileBytesMax.set(SEGMENT_BYTES);

        assertThatALargeBatchWaitsForSpace(1);
    }

    @Test
    void aBatchWaitsWhileASnapshotMayHaveTakenTheSpace() {
        disk.writingSnapshot(true);
        useUpTheSpare();

        assertThatALargeBatchWaitsForSpace(3);
    }

    @Test
    void aBatchOnAFullDiskEndsTheProcessAndIsNotAcknowledged() throws Exception {
        useUpTheSpare();

        write(3, 3 * SEGMENT_BYTES);

        disk.ended().get();
        assertThat(halts).containsExactly(ExitCode.DISK);
        assertThat(durable).hasValue(2);
    }

    @Test
    void aStopEndsTheWaitForSpace() throws Exception {
        fileBytesMax.set(SEGMENT_BYTES);
        write(1, 3 * SEGMENT_BYTES);
        soon(() -> reports.contains(STUCK));

        disk.stop().get();

        assertThat(durable).hasValue(0);
    }

    private record LimitedDisk(Disk files, AtomicLong bytesMax) implements Disk {
        @Override
        public DiskFile create(String name) throws IOException {
            return new LimitedFile(files.create(name), bytesMax);
        }

        @Override
        public DiskFile open(String name) throws IOException {
            return files.open(name);
        }

        @Override
        public List<String> list() throws IOException {
            return files.list();
        }

        @Override
        public void rename(String from, String to) throws IOException {
            files.rename(from, to);
        }

        @Override
        public void delete(String name) throws IOException {
            files.delete(name);
        }

        @Override
        public void syncDirectory() throws IOException {
            files.syncDirectory();
        }
    }

    private record LimitedFile(DiskFile file, AtomicLong bytesMax) implements DiskFile {
        @Override
        public void write(long offsetBytes, byte[] source, int from, int length) throws IOException {
            if (offsetBytes + length > Math.max(file.size(), bytesMax.get())) {
                throw new DiskFullException("no space");
            }
            file.write(offsetBytes, source, from, length);
        }

        @Override
        public long size() throws IOException {
            return file.size();
        }

        @Override
        public int read(long offsetBytes, byte[] target, int from, int length) throws IOException {
            return file.read(offsetBytes, target, from, length);
        }

        @Override
        public void truncate(long sizeBytes) throws IOException {
            file.truncate(sizeBytes);
        }

        @Override
        public void sync() throws IOException {
            file.sync();
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }

    @Test
    void theSealWaitsLongerOnASlowDiskButNotWithoutALimit() {
        assertThat(DiskThread.sealAfterNanos(0)).isEqualTo(Duration.ofMillis(200).toNanos());
        assertThat(DiskThread.sealAfterNanos(Duration.ofMillis(250).toNanos()))
                .isEqualTo(Duration.ofSeconds(1).toNanos());
        assertThat(DiskThread.sealAfterNanos(Duration.ofMinutes(1).toNanos()))
                .isEqualTo(Duration.ofSeconds(2).toNanos());
    }
}
