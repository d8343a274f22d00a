package dev.synod.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.bytes.Bytes;
import dev.synod.claim.Standing;
import dev.synod.group.ReplicaFacts.Failure;
import dev.synod.group.ReplicaFacts.Obstacle;
import dev.synod.group.ReplicaFacts.Report;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ReplicaRecordTest {
    private static final ReplicaRecord SMALL =
            new ReplicaRecord(new GroupSettings(64, 3, Bytes.of(new byte[] {'v'}), bits(1)),
                    ReplicaState.SETTLED, bits(2), "e", bits(4), Bytes.EMPTY);
    private static final ReplicaFacts FACTS = new ReplicaFacts(Standing.ON_TRIAL, Obstacle.NO_WATCH, 5, 9,
            new Report(-2, 40, true, false, bits(8), List.of(new Failure(bits(2), "e"))));

    private static BitSet bits(long mask) {
        return BitSet.valueOf(new long[] {mask});
    }

    @Test
    void theFormatStaysTheSameForReplicasOfOtherReleases() {
        assertThat(HexFormat.of().formatHex(SMALL.encode().array()))
                .isEqualTo("010240000000030000000100000076010000000101000000020100650100000004");
    }

    @Test
    void theReportFollowsTheDetailsThatTheLastReleaseReads() {
        assertThat(HexFormat.of().formatHex(FACTS.encode().array()))
                .isEqualTo("010201030500000000000000000000000000000000000000000000000900000000"
                        + "01000000000000000000ffffffff00"
                        + "feffffff2800000001000100000008010100000002010065");
    }

    @Test
    void fieldsOfALaterReleaseAreIgnored() {
        byte[] bytes = FACTS.encode().array();

        assertThat(ReplicaFacts.decode(Bytes.of(Arrays.copyOf(bytes, bytes.length + 9)), 64))
                .isEqualTo(FACTS);
    }

    @Test
    void aValueThatIsCutOffIsNoRecord() {
        byte[] bytes = SMALL.encode().array();

        for (int length = 0; length < bytes.length; length++) {
            assertThat(ReplicaRecord.decode(Bytes.of(Arrays.copyOf(bytes, length)))).isNull();
        }
    }

    @Test
    void theLargestRecordWithoutErrorsMayUseTheReserveOfAFullState() {
        var all = new BitSet();
        all.set(0, GroupSettings.SHARDS_MAX);
        var settings = new GroupSettings(GroupSettings.SHARDS_MAX, 1,
                Bytes.of(new byte[GroupSettings.VALUE_BYTES_MAX]), all);
        var facts = new ReplicaFacts(Standing.READY, Obstacle.NONE, 0, 0,
                new Report(1, 1, false, false, all, List.of()));

        assertThat(new ReplicaRecord(settings, ReplicaState.NEW, all, "", all, facts.encode()).fits())
                .isTrue();
    }
}
