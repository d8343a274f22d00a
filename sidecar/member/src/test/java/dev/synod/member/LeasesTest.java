package dev.synod.member;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A leader whose process is short of CPU runs for a few milliseconds at a time. */
@Tag("slow")
final class LeasesTest {
    private static final int TTL_MILLIS = 2_000;
    private static final int SLICE_MILLIS = 3;

    private final Cluster cluster = new Cluster(3);
    private final Cluster.Node leader = cluster.leader();
    private final Cluster.Node other = cluster.follower();

    private void starve(int everyMillis, int forMillis) {
        for (int passed = 0; passed < forMillis; passed += everyMillis) {
            leader.paused = true;
            cluster.pass(everyMillis - SLICE_MILLIS);
            leader.paused = false;
            cluster.pass(SLICE_MILLIS);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {150, 190, 210, 250, 400})
    void aStarvedLeaderStillEndsTheSessionsOfDeadClients(int everyMillis) {
        long session = other.open(TTL_MILLIS);
        cluster.pass(500);
        cluster.cut(other);
        starve(everyMillis, 3 * TTL_MILLIS);
        assertThat(leader.member.established()).isTrue();
        assertThat(leader.member.state().session(session)).isNull();
    }

    @ParameterizedTest
    @ValueSource(ints = {150, 210, 400, 800})
    void aStarvedLeaderEndsNoSessionWhoseRenewalsAreQueued(int everyMillis) {
        long session = other.open(1_000);
        starve(everyMillis, 20_000);
        assertThat(leader.member.established()).isTrue();
        assertThat(leader.member.state().session(session)).isNotNull();
    }
}
