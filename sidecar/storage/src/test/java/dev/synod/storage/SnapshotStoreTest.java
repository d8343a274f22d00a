package dev.synod.storage;

import static dev.synod.storage.SnapshotFormat.CRC_32C;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.synod.bytes.ByteWriter;
import dev.synod.bytes.Bytes;
import dev.synod.bytes.SeededRandom;
import dev.synod.paxos.Recovered;
import dev.synod.paxos.Snapshot;
import dev.synod.paxos.SnapshotAction;
import dev.synod.paxos.SnapshotRef;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

final class SnapshotStoreTest {
    private static SnapshotStore store(MemoryDisk disk, int kept) {
        return new SnapshotStore(
                Samples.checked(disk),
                new VolumeLimits(4 << 10, 4 << 10, 1, kept, 1 << 20),
                Samples.CLUSTER);
    }

    private static boolean has(SnapshotStore store, Snapshot snapshot) {
        try {
            return store.readState(snapshot).length > 0;
        } catch (DamagedException e) {
            return false;
        }
    }

    @Test
    void theNewestTheReferencedAndAllLaterSnapshotsAreKeptInAnyOrder() throws Exception {
        SeededRandom random = new SeededRandom(6);
        for (int round = 0; round < 200; round++) {
            MemoryDisk disk = new MemoryDisk();
            int kept = 1 + random.below(3);
            SnapshotStore store = store(disk, kept);
            List<Snapshot> written = new ArrayList<>();
            for (int i = 0; i < 12; i++) {
                long index = 1 + (random.nextLong() >>> (2 + random.below(60)));
                written.add(store.write(CRC_32C, index, Samples.CONFIGURATION, Samples.SEAL,
                        new byte[] {(byte) i}));
                Snapshot referenced = written.get(random.below(i + 1));
                if (random.chance(0.3) || !has(store, referenced)) {
                    continue;
                }
                store.retire(referenced);
                Snapshot newest = written.getFirst();
                int above = 0;
                for (Snapshot snapshot : written) {
                    newest = snapshot.index() > newest.index() ? snapshot : newest;
                    boolean mayBeMarkedYet = snapshot.index() > referenced.index() && has(store, snapshot);
                    above += mayBeMarkedYet ? 1 : 0;
                }
                assertThat(has(store, newest)).isTrue();
                assertThat(has(store, referenced)).isTrue();
                assertThat(disk.list()).hasSizeLessThanOrEqualTo(Math.max(kept, above + 1));
            }
        }
    }

    @Test
    void aSnapshotAboveTheReferencedOneIsNotDeleted() throws Exception {
        SnapshotStore store = store(new MemoryDisk(), 1);
        List<Snapshot> written = new ArrayList<>();
        for (long index = 1; index <= 9; index++) {
            written.add(store.write(CRC_32C, index, Samples.CONFIGURATION, Samples.SEAL, new byte[] {1}));
        }
        store.retire(written.get(4));
        for (Snapshot snapshot : written) {
            assertThat(has(store, snapshot)).isEqualTo(snapshot.index() >= 5);
        }
    }

    @Test
    void aSnapshotCanBeReadInPiecesEvenIfItIsDeletedMeanwhile() throws Exception {
        SnapshotStore store = store(new MemoryDisk(), 1);
        byte[] state = new byte[700_000];
        Arrays.fill(state, 300_000, 500_000, (byte) 7);
        SnapshotWriter writer = store.begin(CRC_32C, 3, Samples.CONFIGURATION, Samples.SEAL, state.length);
        for (int at = 0; at < state.length; at += 100_000) {
            writer.append(Bytes.of(Arrays.copyOfRange(state, at, at + 100_000)));
        }
        Snapshot snapshot = writer.finish();
        assertThat(snapshot).isEqualTo(store.write(CRC_32C, 3, Samples.CONFIGURATION, Samples.SEAL, state));

        ByteWriter read = new ByteWriter(state.length);
        try (SnapshotReader reader = store.open(snapshot)) {
            for (Bytes piece = reader.next(); piece.length() > 0; piece = reader.next()) {
                read.writeBytes(piece);
            }
        }
        assertThat(read.toArray()).isEqualTo(state);
    }

    /** Several blocks of the digest, and a part of one. */
    private static byte[] sampleState() {
        byte[] state = new byte[200_000];
        for (int i = 0; i < state.length; i++) {
            state[i] = (byte) (i % 251);
        }
        return state;
    }

    @ParameterizedTest
    @CsvSource({"1, SHA_256", "4, SHA_256", "5, CRC_32C", "6, CRC_32C"})
    void theHeaderAndTheDigestOfEachLevelDoNotChange(int level, String golden) throws Exception {
        MemoryDisk disk = new MemoryDisk();
        Snapshot snapshot = store(disk, 1)
                .write(SnapshotFormat.ofLevel(level), 3, Samples.CONFIGURATION, Samples.SEAL, sampleState());
        byte[] file = disk.bytes(SnapshotNames.of(snapshot.ref()));
        HexFormat hex = HexFormat.of();
        try (InputStream in = getClass().getResourceAsStream("/golden/snapshot-" + golden + ".txt")) {
            assertThat(in).hasContent("header %s%ndigest %s".formatted(
                    hex.formatHex(file, 0, file.length - sampleState().length),
                    hex.formatHex(snapshot.ref().digest().array())));
        }
    }

    @ParameterizedTest
    @EnumSource
    void aChangedByteIsFoundInEveryBlockAndInTheHeader(SnapshotFormat format) throws Exception {
        MemoryDisk disk = new MemoryDisk();
        SnapshotStore store = store(disk, 1);
        Snapshot snapshot = store.write(format, 3, Samples.CONFIGURATION, Samples.SEAL, sampleState());
        String name = SnapshotNames.of(snapshot.ref());
        byte[] intact = disk.bytes(name).clone();
        assertThat(store.named(name)).isEqualTo(snapshot);
        for (int at : new int[] {8, 50, 65_535, 65_536, 140_000, intact.length - 1}) {
            byte[] changed = intact.clone();
            changed[at] ^= 3; // at 8, this makes it the other format
            disk.put(name, changed);
            assertThatThrownBy(() -> store.readState(snapshot)).hasMessageContaining("is damaged");
            assertThatThrownBy(() -> store.named(name)).isInstanceOf(DamagedException.class);
        }
    }

    @Test
    void theOldestSnapshotIsDeletedBeforeTheNextIsWrittenOrReceived() throws Exception {
        for (boolean received : new boolean[] {false, true}) {
            SnapshotStore store = store(new MemoryDisk(), 2);
            Snapshot older = store.write(CRC_32C, 1, Samples.CONFIGURATION, Samples.SEAL, new byte[1]);
            Snapshot newer = store.write(CRC_32C, 2, Samples.CONFIGURATION, Samples.SEAL, new byte[1]);
            store.retire(newer);
            assertThat(has(store, older)).isTrue();
            if (received) {
                store.begin(new SnapshotAction.Begin(new SnapshotRef(3, 9, newer.ref().digest()), 0));
            } else {
                store.begin(CRC_32C, 3, Samples.CONFIGURATION, Samples.SEAL, 9);
            }
            assertThat(has(store, older)).isFalse();
            assertThat(has(store, newer)).isTrue();
        }
    }

    @Test
    void aSnapshotThatWasNotFinishedGivesWayToTheNext() throws Exception {
        MemoryDisk disk = new MemoryDisk();
        SnapshotStore store = store(disk, 1);
        SnapshotWriter left = store.begin(CRC_32C, 3, Samples.CONFIGURATION, Samples.SEAL, 9);
        assertThatThrownBy(left::finish).isInstanceOf(IllegalStateException.class);

        Snapshot next = store.write(CRC_32C, 4, Samples.CONFIGURATION, Samples.SEAL, new byte[9]);
        assertThat(has(store, next)).isTrue();
        assertThat(disk.list()).hasSize(1);
    }

    @Test
    void arbitraryBytesCauseNoUnexpectedException() throws Exception {
        SeededRandom random = new SeededRandom(7);
        byte[] header = new SnapshotHeader(
                CRC_32C, Samples.CLUSTER, 9, 1, Samples.SEAL, Samples.CONFIGURATION, 0)
                .encode();
        SnapshotHeader whole = SnapshotHeader.decode(header, header.length);
        assertThat(whole)
                .isEqualTo(new SnapshotHeader(
                        CRC_32C, Samples.CLUSTER, 9, 1, Samples.SEAL, Samples.CONFIGURATION, header.length));
        for (int i = 0; i < 20_000; i++) {
            byte[] bytes = Arrays.copyOf(header, random.below(header.length + 50));
            for (int n = random.below(5); n > 0 && bytes.length > 0; n--) {
                bytes[random.below(bytes.length)] = (byte) random.nextLong();
            }
            SnapshotHeader read = SnapshotHeader.decode(bytes, bytes.length);
            assertThat(read == null || read.bytes() <= bytes.length).isTrue();
        }
    }

    @Test
    void anArbitraryListOfAStagedTransferCausesNoUnexpectedException() throws Exception {
        SeededRandom random = new SeededRandom(8);
        for (int i = 0; i < 3_000; i++) {
            MemoryDisk disk = new MemoryDisk();
            SnapshotStore peer = store(new MemoryDisk(), 2);
            Snapshot snapshot = peer.write(CRC_32C, 5, Samples.CONFIGURATION, Samples.SEAL, new byte[400]);
            SnapshotStore store = store(disk, 2);
            store.begin(new SnapshotAction.Begin(snapshot.ref(), 0));
            for (int at = 0; at < 300; at += 100) {
                store.store(new SnapshotAction.Store(
                        snapshot.ref(), at, peer.readChunk(snapshot.ref(), at, 100)));
            }
            for (String name : List.of(Staging.LIST, Staging.PART)) {
                byte[] bytes = Arrays.copyOf(disk.bytes(name), random.below(400));
                for (int n = random.below(3); n > 0 && bytes.length > 0; n--) {
                    bytes[random.below(bytes.length)] = (byte) random.nextLong();
                }
                disk.put(name, bytes);
            }
            SnapshotStore next = store(disk, 2);
            Recovered.Staged staged = next.adopt(disk.list());
            assertThat(staged == null ? 0 : staged.receivedBytes() % 100).isZero();
            assertThat(next.finish(snapshot.ref())).isNull();
        }
    }

    @Test
    void limitsAreChecked() {
        assertThatThrownBy(() -> VolumeLimits.withSegments(100)).hasMessageContaining("4096");
        assertThatThrownBy(() -> new VolumeLimits(8 << 10, 16 << 10, 1, 1, 1))
                .hasMessageContaining("reserve");
        assertThatThrownBy(() -> new VolumeLimits(8 << 10, 8 << 10, 1, 0, 1))
                .hasMessageContaining("snapshots");
        assertThat(VolumeLimits.withSegments(4 << 10).reserveBytes()).isEqualTo(4 << 10);
    }
}
