package dev.synod.group;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.synod.bytes.Bytes;
import dev.synod.claim.Standing;
import dev.synod.group.ReplicaFacts.Obstacle;
import dev.synod.group.ReplicaFacts.Report;
import java.io.IOException;
import java.io.InputStream;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** This build reads the records that any release has stored. */
final class ReleasedReplicasTest {
    private static final String FIRST_WITH_GROUPS = "4c9633d1";
    private static final String FIRST_WITH_DETAILS = "355fc7c7";
    private static final String FIRST_WITH_APPENDIX = "735b8ddfe";
    private static final String FIRST_WITH_REPORT = "ec92cc28e";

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
    void aReplicaKeepsItsStandingAndItsObstacle() throws IOException {
        assertThat(lines(FIRST_WITH_DETAILS)).map(line -> decode(line).facts())
                .extracting(ReplicaFacts::standing, ReplicaFacts::obstacle)
                .containsExactly(tuple(Standing.READY, Obstacle.NONE),
                        tuple(Standing.NOT_READY, Obstacle.NOT_ASKING),
                        tuple(Standing.ON_TRIAL, Obstacle.NO_MEMORY),
                        tuple(Standing.COPY, Obstacle.NO_WATCH));
    }

    @Test
    void aReplicaKeepsItsLimitAndItsTimeToReturn() throws IOException {
        assertThat(decode(lines(FIRST_WITH_DETAILS).get(2)).facts())
                .extracting(ReplicaFacts::limit, ReplicaFacts::returnSeconds).containsExactly(7, 3_600);
    }

    @Test
    void aReplicaKeepsItsReport() throws IOException {
        ReplicaRecord record = decode(lines(FIRST_WITH_REPORT).getFirst());

        assertThat(record.facts().report())
                .extracting(Report::version, Report::probeSeconds, it -> shards(it.returned()),
                        it -> it.errors().getFirst().error())
                .containsExactly(-2, 40, List.of(3), "e");
        assertThat(record.facts().encode()).isEqualTo(record.details());
    }

    @ParameterizedTest
    @ValueSource(strings = {FIRST_WITH_GROUPS, FIRST_WITH_DETAILS, FIRST_WITH_APPENDIX, FIRST_WITH_REPORT})
    void aRecordIsReadWhole(String commit) throws IOException {
        assertThat(lines(commit)).allSatisfy(
                line -> assertThat(HexFormat.of().formatHex(decode(line).encode().array())).isEqualTo(line));
    }
}
