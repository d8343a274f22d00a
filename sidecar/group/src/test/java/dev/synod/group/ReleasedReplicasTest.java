package dev.synod.group;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.synod.bytes.Bytes;
import dev.synod.claim.Standing;
import dev.synod.group.ReplicaDetails.Followed;
import dev.synod.group.ReplicaDetails.Health;
import dev.synod.group.ReplicaDetails.Obstacle;
import java.io.IOException;
import java.io.InputStream;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** This build reads the records that any release has stored, and writes them as the last release does. */
final class ReleasedReplicasTest {
    private static final String FIRST_WITH_GROUPS = "4c9633d1";
    private static final String FIRST_WITH_DETAILS = "355fc7c7";
    private static final String LAST_RELEASE = "735b8ddfe";

    /** Each line is a record in hexadecimal digits. */
    private static List<String> lines(String commit) throws IOException {
        try (InputStream in = Objects.requireNonNull(
                ReleasedReplicasTest.class.getResourceAsStream("/released/" + commit + "/replicas.txt"))) {
            return new String(in.readAllBytes(), UTF_8).lines().toList();
        }
    }

    private static ReplicaRecord decode(String line) {
        return Objects.requireNonNull(ReplicaRecord.decode(Bytes.of(HexFormat.of().parseHex(line))), line);
    }

    private static List<Integer> shards(BitSet set) {
        return set.stream().boxed().toList();
    }

    @Test
    void aReplicaKeepsItsSettings() throws IOException {
        assertThat(lines(FIRST_WITH_GROUPS)).map(line -> decode(line).settings())
                .extracting(GroupSettings::shardCount, GroupSettings::maxShards,
                        it -> new String(it.value().array(), UTF_8), it -> shards(it.previous()))
                .containsExactly(tuple(12, 0, "", List.of(0, 11)), tuple(0, 0, "10.0.0.7:8080", List.of()),
                        tuple(1_024, 3, "10.0.0.8:8080", List.of()), tuple(12, 0, "", List.of()));
    }

    @Test
    void aReplicaKeepsItsStateAndItsFailedAndStuckShards() throws IOException {
        assertThat(lines(FIRST_WITH_GROUPS)).map(ReleasedReplicasTest::decode)
                .extracting(ReplicaRecord::state, it -> shards(it.failed()), ReplicaRecord::error,
                        it -> shards(it.stuck()))
                .containsExactly(tuple(ReplicaState.STARTING, List.of(), "", List.of()),
                        tuple(ReplicaState.NEW, List.of(), "", List.of()),
                        tuple(ReplicaState.SETTLED, List.of(5, 1_023), "shard 5: exit status 1", List.of(64)),
                        tuple(ReplicaState.LEAVING, List.of(), "", List.of(7)));
    }

    @Test
    void aReplicaKeepsItsDetails() throws IOException {
        assertThat(lines(FIRST_WITH_DETAILS)).map(line -> Objects.requireNonNull(decode(line).details()))
                .extracting(ReplicaDetails::standing, ReplicaDetails::health,
                        ReplicaDetails::obstacle, ReplicaDetails::followed)
                .containsExactly(tuple(Standing.READY, Health.WORKING, Obstacle.NONE, Followed.NONE),
                        tuple(Standing.NOT_READY, Health.PROVEN, Obstacle.NOT_ASKING,
                                new Followed(24, 3)),
                        tuple(Standing.ON_TRIAL, Health.FAILING, Obstacle.NO_MEMORY, Followed.NONE),
                        tuple(Standing.COPY, Health.WORKING, Obstacle.NO_WATCH, Followed.NONE));
    }

    @Test
    void aReplicaKeepsItsLentAndSuspectShardsAndTheIdentitiesForWhichItWaits() throws IOException {
        assertThat(Objects.requireNonNull(decode(lines(FIRST_WITH_DETAILS).get(2)).details()))
                .extracting(ReplicaDetails::limit, it -> shards(it.lent()), it -> shards(it.suspects()),
                        ReplicaDetails::crashes, ReplicaDetails::returnSeconds, ReplicaDetails::absent)
                .containsExactly(7, List.of(5, 23), List.of(1, 9), 4, 3_600, List.of(-5, 77));
    }

    @Test
    void aReplicaKeepsItsDelayedReservedAndRecoveredShardsAndItsTrial() throws IOException {
        assertThat(lines(LAST_RELEASE)).map(line -> Objects.requireNonNull(decode(line).details()))
                .extracting(it -> shards(it.delayed()),
                        it -> it.reserved().stream().map(ReleasedReplicasTest::shards).toList(),
                        it -> shards(it.recovered()), ReplicaDetails::retry, ReplicaDetails::isInCrashLoop)
                .containsExactly(tuple(List.of(), List.of(), List.of(), -1, false),
                        tuple(List.of(), List.of(List.of(0, 11), List.of(4)), List.of(), -1, false),
                        tuple(List.of(), List.of(), List.of(9), 5, false),
                        tuple(List.of(1, 23), List.of(), List.of(), -1, true));
    }

    /** During an upgrade, the replicas of one group have agents of two releases. */
    @Test
    void aRecordOfTheLastReleaseIsWrittenWithTheSameBytesAndAtMostFurtherFields() throws IOException {
        // The first record has a flag that is not set, because its member was older.
        assertThat(lines(LAST_RELEASE).subList(1, 4)).allSatisfy(
                line -> assertThat(HexFormat.of().formatHex(decode(line).encode().array())).startsWith(line));
    }
}
