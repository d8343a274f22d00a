package dev.synod.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.bytes.Bytes;
import dev.synod.state.GroupNames;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

final class ReplicaRecordTest {
    private static final ReplicaRecord SMALL = new ReplicaRecord(
            new GroupSettings(64, 3, Bytes.of(new byte[] {'v'}), BitSet.valueOf(new long[] {1})),
            ReplicaState.SETTLED, BitSet.valueOf(new long[] {2}), "e", BitSet.valueOf(new long[] {4}));

    @Test
    void theFormatStaysTheSameForReplicasOfOtherReleases() {
        assertThat(HexFormat.of().formatHex(SMALL.encode().array()))
                .isEqualTo("010240000000030000000100000076010000000101000000020100650100000004");
    }

    @Test
    void fieldsOfALaterReleaseAreIgnored() {
        byte[] bytes = SMALL.encode().array();

        assertThat(ReplicaRecord.decode(Bytes.of(Arrays.copyOf(bytes, bytes.length + 9)))).isEqualTo(SMALL);
    }

    @Test
    void aValueThatIsCutOffIsNoRecord() {
        byte[] bytes = SMALL.encode().array();

        for (int length = 0; length < bytes.length; length++) {
            assertThat(ReplicaRecord.decode(Bytes.of(Arrays.copyOf(bytes, length)))).isNull();
        }
    }

    @Test
    void theLargestRecordMayUseTheReserveOfAFullState() {
        var all = new BitSet();
        all.set(0, GroupSettings.SHARDS_MAX);
        var settings = new GroupSettings(GroupSettings.SHARDS_MAX, GroupSettings.SHARDS_MAX,
                Bytes.of(new byte[GroupSettings.VALUE_BYTES_MAX]), all);

        var largest =
                new ReplicaRecord(settings, ReplicaState.NEW, all, "shard 1023: " + "x".repeat(200), all);

        assertThat(largest.encode().length()).isLessThanOrEqualTo(GroupNames.RECORD_BYTES_MAX);
    }
}
