package dev.synod.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.bytes.Bytes;
import dev.synod.claim.Standing;
import dev.synod.group.ReplicaDetails.Followed;
import dev.synod.group.ReplicaDetails.Health;
import dev.synod.group.ReplicaDetails.Obstacle;
import dev.synod.state.GroupNames;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

final class ReplicaRecordTest {
    private static final ReplicaRecord SMALL = new ReplicaRecord(
            new GroupSettings(64, 3, Bytes.of(new byte[] {'v'}), BitSet.valueOf(new long[] {1})),
            ReplicaState.SETTLED, BitSet.valueOf(new long[] {2}), "e", BitSet.valueOf(new long[] {4}), null);
    private static final ReplicaRecord DETAILED = new ReplicaRecord(SMALL.settings(), SMALL.state(),
            SMALL.failed(), SMALL.error(), SMALL.stuck(),
            new ReplicaDetails(Standing.ON_TRIAL, Health.WORKING, Obstacle.NO_WATCH, 5,
                    BitSet.valueOf(new long[] {8}), BitSet.valueOf(new long[] {16}), 6, new Followed(7, 8), 9,
                    List.of(-1), BitSet.valueOf(new long[] {32}), List.of(BitSet.valueOf(new long[] {64})),
                    BitSet.valueOf(new long[] {2}), 3, true));

    @Test
    void theFormatStaysTheSameForReplicasOfOtherReleases() {
        assertThat(HexFormat.of().formatHex(SMALL.encode().array()))
                .isEqualTo("010240000000030000000100000076010000000101000000020100650100000004");
    }

    @Test
    void theDetailsFollowTheOtherFieldsWithBothFlagsSet() {
        assertThat(HexFormat.of().formatHex(DETAILED.encode().array()))
                .isEqualTo(HexFormat.of().formatHex(SMALL.encode().array())
                        + "0102010305000000010000000801000000100600000007000000080000000900000001ffffffff"
                        + "01010000002001010000004001000000020300000001");
    }

    @Test
    void theDetailsShowTheBackoffOfTheShardsThatWait() {
        assertThat(Objects.requireNonNull(DETAILED.details()).backoffNanos())
                .isEqualTo(Crashes.backoffNanos(5, 6)).isPositive();
        assertThat(Objects.requireNonNull(DETAILED.details()).shortened().backoffNanos()).isZero();
    }

    @Test
    void fieldsOfALaterReleaseAreIgnored() {
        byte[] bytes = DETAILED.encode().array();

        assertThat(ReplicaRecord.decode(Bytes.of(Arrays.copyOf(bytes, bytes.length + 9))))
                .isEqualTo(DETAILED);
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

        var details = new ReplicaDetails(Standing.READY, Health.FAILING, Obstacle.NONE, 1, all, all, 1,
                Followed.NONE, 1, Collections.nCopies(ReplicaDetails.ABSENT_MAX, 1),
                all, Collections.nCopies(ReplicaDetails.ABSENT_MAX, all), all, 1, true);

        var largest =
                new ReplicaRecord(settings, ReplicaState.NEW, all, "shard 1023: " + "x".repeat(200), all,
                        details).fitting();

        assertThat(largest.error()).startsWith("shard 1023: xxx");
        assertThat(largest.encode().length()).isLessThanOrEqualTo(GroupNames.RECORD_BYTES_MAX);
    }

    @Test
    void aRecordThatIsTooLargeShortensItsErrorBeforeItDropsShards() {
        var all = new BitSet();
        all.set(0, GroupSettings.SHARDS_MAX);
        var settings = new GroupSettings(GroupSettings.SHARDS_MAX, 0,
                Bytes.of(new byte[GroupSettings.VALUE_BYTES_MAX]), new BitSet());
        var details = new ReplicaDetails(Standing.READY, Health.FAILING, Obstacle.NONE, 0, all,
                new BitSet(), 0, Followed.NONE, 1, List.of(1),
                all, List.of(all), new BitSet(), GroupLock.NO_SHARD, false);
        String error = "shard 1023: " + "x".repeat(240);

        var fitting = new ReplicaRecord(settings, ReplicaState.NEW, all, error, new BitSet(), details)
                .fitting();

        assertThat(fitting.details()).isEqualTo(details);
        assertThat(fitting.error()).startsWith("shard 1023: xxx");
        assertThat(fitting.encode().length()).isEqualTo(GroupNames.RECORD_BYTES_MAX);
    }
}
