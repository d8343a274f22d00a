package dev.synod.member;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.state.Command;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** A renewal names all sessions of a member, so one session that comes or goes must not cause one. */
final class ManySessionsTest {
    private static final int TTL_MILLIS = 10_000;

    private final Cluster cluster = new Cluster(3);
    private final Cluster.Node leader = cluster.leader();
    private final Cluster.Node follower = cluster.follower();

    private int renewals() {
        return follower.sentTo(leader, PeerMessage.Renew.class).size();
    }

    private List<Long> open(int count) {
        return LongStream.range(0, count).map(_ -> follower.open(TTL_MILLIS)).boxed().toList();
    }

    @Test
    void sessionsThatArriveLateShareTheirFirstRenewal() {
        open(1_000);
        cluster.syncNanos = 1_100 * Cluster.MILLIS;
        int before = renewals();

        for (int i = 0; i < 200; i++) {
            follower.step(new MemberEvent.Attach(cluster.nextId(),
                    new Command.OpenSession(TTL_MILLIS, "late", List.of(), Cluster.SECRET),
                    TTL_MILLIS * Cluster.MILLIS));
            cluster.pass(1);
        }
        cluster.await(() -> follower.member.sessionsAttached() == 1_200);

        assertThat(renewals() - before).isBetween(3, 30);
    }

    @Test
    void aDepartureReachesTheLeaderWithoutARenewal() {
        List<Long> sessions = open(50);
        int before = renewals();

        for (long session : sessions) {
            follower.step(new MemberEvent.Detach(session, 1, 0));
            cluster.await(() -> leader.member.state().session(session) == null);
        }

        assertThat(renewals() - before).isLessThan(5);
    }

    @Test
    void theShortestTtlSetsThePaceOnlyWhileItsSessionLasts() {
        open(2);
        long hurried = follower.open(1_000);
        int before = renewals();
        cluster.pass(2_000);
        assertThat(renewals() - before).isBetween(19, 21);

        leader.reply(new Command.CloseSession(hurried));
        cluster.pass(200);
        before = renewals();
        cluster.pass(3_000);
        assertThat(renewals() - before).isEqualTo(3);
    }
}
