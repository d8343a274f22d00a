package dev.synod.member;

import static dev.synod.member.Cluster.MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.bytes.Bytes;
import dev.synod.paxos.Options;
import dev.synod.state.Command;
import dev.synod.state.LockMode;
import dev.synod.state.Request;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** What the times of docs/internals/timers.md do at a member, in virtual time and with their defaults. */
final class MemberTimersTest {
    private static final Command WRITE = new Command.BreakLock(Request.NONE, "l", 0, "a test");

    private final Cluster cluster = new Cluster(3);
    private final Cluster.Node leader = cluster.leader();
    private final Cluster.Node follower = cluster.follower();

    @Test
    void aRefusedCommandIsRepeatedAfterAQuarterOfAHeartbeat() {
        cluster.lose(PeerMessage.Forward.class);
        follower.submit(WRITE);

        assertThat(millisUntilRepeatedAfter(Failure.BUSY)).isEqualTo(25);
    }

    @Test
    void aFailedWithdrawalIsRepeatedAfterAHeartbeat() {
        leader.replyOf(leader.acquire(lock(leader.open(60_000)), 0));
        long waiting = follower.acquire(lock(follower.open(60_000)), Long.MAX_VALUE);
        cluster.pass(100);
        cluster.lose(PeerMessage.Forward.class);
        follower.step(new MemberEvent.Cancel(waiting));

        assertThat(millisUntilRepeatedAfter(Failure.DIVERGED)).isEqualTo(100);
    }

    @Test
    void aClaimWhoseConnectionHasBrokenIsWithdrawnAfterThreeElectionTimeouts() {
        leader.replyOf(leader.acquire(lock(leader.open(60_000)), 0));
        Command.AcquireLock command = lock(follower.open(60_000));
        long waiting = follower.acquire(command, Long.MAX_VALUE);
        cluster.pass(100);
        long brokenNanos = cluster.now;

        follower.step(new MemberEvent.CutOff(waiting, command));
        cluster.await(() -> leader.member.state().lock("l").queue().isEmpty());

        assertThat((cluster.now - brokenNanos) / MILLIS).isBetween(3_000L, 3_100L);
    }

    private static Command.AcquireLock lock(long session) {
        return new Command.AcquireLock(new Request(session, 1, 0), "l", "o", LockMode.EXCLUSIVE, 1, true);
    }

    /** Answers the last forwarded command in the name of the leader. */
    private long millisUntilRepeatedAfter(Failure failure) {
        List<PeerMessage.Forward> sent = follower.sentTo(leader, PeerMessage.Forward.class);
        var outcome = new PeerMessage.Outcome(sent.getLast().firstId(), 0, 0, Bytes.EMPTY, failure, false);
        var answer = new PeerMessage.Forwarded(sent.getLast().nonce(), List.of(outcome));
        long answeredNanos = cluster.now;

        follower.step(new MemberEvent.Received(
                PeerCodec.encode(new PeerCodec.Framed(new UUID(7, 7), leader.uuid, follower.uuid, answer))));
        cluster.await(() -> follower.sentTo(leader, PeerMessage.Forward.class).size() > sent.size());

        return (cluster.now - answeredNanos) / MILLIS;
    }

    @Test
    void aLeaderWithAFullWindowReportsItsBacklogOnceInAHeartbeat() {
        cluster.syncNanos = 4_000 * MILLIS;
        for (int i = 0; i < 2 * Options.DEFAULT.windowEntries(); i++) {
            leader.submit(WRITE);
        }
        follower.submit(WRITE);

        cluster.pass(2_000);

        assertThat(leader.sentTo(follower, PeerMessage.Backlog.class)).hasSizeBetween(15, 21);
    }

    @Test
    void aCommandWithoutAnAnswerIsLostAfterOneAndAHalfElectionTimeouts() {
        cluster.lose(PeerMessage.Forward.class);
        long sentNanos = cluster.now;

        Answer.Failed failed = follower.failureOf(follower.submit(WRITE));

        assertThat(failed.maybeApplied()).isTrue();
        assertThat((cluster.now - sentNanos) / MILLIS).isBetween(1_500L, 1_700L);
    }

    @Test
    void onlyAPauseOfTheLeaderOfMoreThanTwoHeartbeatsExtendsSessions() {
        long withoutPause = millisUntilASessionEnds(0);

        assertThat(millisUntilASessionEnds(150) - withoutPause).isLessThan(100);
        assertThat(millisUntilASessionEnds(250) - withoutPause).isGreaterThan(200);
    }

    private static long millisUntilASessionEnds(long pauseMillis) {
        var cluster = new Cluster(3);
        Cluster.Node leader = cluster.leader();
        Cluster.Node follower = cluster.follower();
        long session = follower.open(2_000);
        cluster.cut(follower);
        cluster.pass(100);
        long sinceNanos = cluster.now;
        pause(cluster, leader, pauseMillis);
        cluster.await(() -> leader.member.state().session(session) == null);
        return (cluster.now - sinceNanos) / MILLIS;
    }

    @Test
    void aMemberThatIsBehindLagsAfterFiveElectionTimeoutsAlthoughItHardlyRuns() {
        assertThat(lagsAfterAPause(4_000)).isFalse();
        assertThat(lagsAfterAPause(5_000)).isTrue();
    }

    private static boolean lagsAfterAPause(long pauseMillis) {
        var cluster = new Cluster(3);
        Cluster.Node behind = cluster.follower();
        cluster.pass(10);
        behind.fillDisk();
        cluster.leader().open(60_000);
        cluster.pass(200); // a heartbeat reports the entry
        pause(cluster, behind, pauseMillis);
        cluster.pass(100);
        return behind.member.lags();
    }

    @Test
    void aMemberThatHardlyRunsForgetsASilentLeaderAfterFiveElectionTimeouts() {
        Cluster.Node starved = cluster.follower();
        cluster.cut(starved);
        for (int pauses = 1; pauses <= 6; pauses++) {
            pause(cluster, starved, 900);
            cluster.pass(1);
            assertThat(starved.member.ready()).as("after %d pauses", pauses).isEqualTo(pauses < 6);
        }
    }

    @Test
    void aMemberKeepsItsLeaderThroughOneLongPause() {
        Cluster.Node paused = cluster.follower();
        cluster.cut(paused); // so that it runs before it reads the next heartbeat
        pause(cluster, paused, 60_000);
        cluster.pass(600);
        assertThat(paused.member.ready()).isTrue();
    }

    private static void pause(Cluster cluster, Cluster.Node node, long millis) {
        node.step();
        node.paused = true;
        cluster.pass(millis);
        node.paused = false;
    }
}
