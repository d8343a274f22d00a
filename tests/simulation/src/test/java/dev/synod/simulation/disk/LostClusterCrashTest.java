package dev.synod.simulation.disk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.bytes.SeededRandom;
import dev.synod.paxos.Configuration;
import dev.synod.paxos.Recovered;
import dev.synod.paxos.Seal;
import dev.synod.storage.BackupFile;
import dev.synod.storage.DiskFullException;
import dev.synod.storage.InitialContent;
import dev.synod.storage.LostCluster;
import dev.synod.storage.NotRecoverableException;
import dev.synod.storage.SnapshotFormat;
import dev.synod.storage.Volume;
import dev.synod.storage.VolumeLimits;
import dev.synod.storage.VolumeState;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The power fails while a new cluster is created from a volume of a lost one. */
@Timeout(120)
final class LostClusterCrashTest {
    private static final VolumeLimits LIMITS = VolumeLimits.withSegments(4 << 10);
    private static final UUID CLUSTER = new UUID(7, 1);
    private static final UUID MEMBER = new UUID(7, 2);
    private static final long INDEX = 100;
    private static final int STATE_BYTES = 20_000;

    private static LostCluster lostCluster() throws IOException, NotRecoverableException {
        byte[] state = new byte[STATE_BYTES];
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        BackupFile backup = new BackupFile(out);
        byte[] header = BackupFile.header(MemberHistory.CLUSTER, INDEX, state.length, Configuration.NONE,
                Seal.NONE).array();
        backup.write(header, 0, header.length);
        backup.write(state, 0, state.length);
        backup.seal();
        return LostCluster.ofBackup(new ByteArrayInputStream(out.toByteArray()));
    }

    private static void begin(SimDisk disk) throws IOException, NotRecoverableException {
        LostCluster lost = lostCluster();
        lost.begin(disk, LIMITS, CLUSTER, MEMBER, "here:1",
                new InitialContent(SnapshotFormat.CRC_32C, INDEX, lost.state(), STATE_BYTES));
    }

    private static void assertWhole(SimDisk disk, long crashPoint) throws DiskFullException {
        Volume volume = Volume.open(disk, LIMITS);
        Recovered recovered = volume.recover(1);
        assertThat(recovered.fault()).as("after a crash before operation %d", crashPoint).isNull();
        assertThat(recovered.base()).isEqualTo(INDEX);
        assertThat(recovered.decided()).isEqualTo(INDEX);
        assertThat(recovered.activated()).isTrue();
    }

    @Test
    void aCrashAtAnyPointLeavesAnEmptyVolumeOrAWholeOneAndItCanBeDoneAgain() throws Exception {
        SimDisk uncut = new SimDisk(new SeededRandom(1), 1 << 24);
        begin(uncut);
        long operations = uncut.operations();
        assertThat(operations).isGreaterThan(20);
        int whole = 0;
        for (long seed = 1; seed <= 3; seed++) {
            for (long point = 1; point <= operations; point++) {
                SimDisk disk = new SimDisk(new SeededRandom(seed * 1_000 + point), 1 << 24);
                disk.crashBefore(point);
                try {
                    begin(disk);
                } catch (SimulatedCrash e) {
                    assertThat(e).isNotNull(); // the crash that was ordered
                }
                disk.powerCut();
                VolumeState state = Volume.open(disk, LIMITS).state();
                if (state == VolumeState.EMPTY) {
                    begin(disk);
                } else {
                    whole++;
                }
                assertWhole(disk, point);
            }
        }
        assertThat(whole).as("crashes after the last step").isPositive();
    }

    @Test
    void withoutSpaceTheVolumeStaysEmpty() throws Exception {
        SimDisk uncut = new SimDisk(new SeededRandom(1), 1 << 24);
        begin(uncut);
        for (long quota = 4 << 10; quota < uncut.usedBytes(); quota += 4 << 10) {
            SimDisk disk = new SimDisk(new SeededRandom(quota), quota);
            try {
                begin(disk);
                continue; // a spare fewer will do
            } catch (DiskFullException e) {
                assertThat(Volume.open(disk, LIMITS).state()).isEqualTo(VolumeState.EMPTY);
            }
            disk.quota(1 << 24);
            begin(disk);
            assertWhole(disk, 0);
        }
    }
}
