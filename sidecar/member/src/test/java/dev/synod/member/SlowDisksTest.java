package dev.synod.member;

import static dev.synod.member.Cluster.MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.paxos.Ballot;
import dev.synod.paxos.Options;
import dev.synod.state.Command;
import dev.synod.state.LockMode;
import dev.synod.state.Reply;
import dev.synod.state.Request;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that slow disks cost the clients of a follower time, but no write and no session. */
final class SlowDisksTest {
    private final Cluster cluster = new Cluster(3);
    private final Cluster.Node leader = cluster.leader();
    private final Cluster.Node follower = cluster.follower();

    /** Without a request id, so that it is never repeated. */
    private static Command once() {
        return new Command.BreakLock(Request.NONE, "l", 0, "a test");
    }

    @Test
    void aForwardedWriteWaitsForSlowDisks() {
        cluster.syncNanos = 4_000 * MILLIS;
        long write = follower.submit(once());

        follower.awaitAnswer(write);

        assertThat(follower.answers.get(write)).isInstanceOf(Answer.Replied.class);
        assertThat(follower.sentTo(leader, PeerMessage.Forward.class)).hasSize(1);
    }

    @Test
    void aForwardedWriteWhoseFrameWasLostFailsBeforeItsDeadline() {
        long deadline = cluster.now + Cluster.TIMEOUT;
        cluster.lose(PeerMessage.Forward.class);

        assertThat(follower.failureOf(follower.submit(once())).maybeApplied()).isTrue();
        assertThat(cluster.now).isLessThan(deadline);
    }

    @Test
    void aSessionMovesOnceAlthoughTheWindowOfTheLeaderIsFull() {
        long session = leader.open(10_000);
        cluster.syncNanos = 4_000 * MILLIS;
        fillWindows(4);
        long move = cluster.nextId();

        follower.step(new MemberEvent.Attach(move, new Command.AttachSession(session, Cluster.SECRET),
                Cluster.TIMEOUT, Long.MAX_VALUE));
        cluster.pass(30_000);

        assertThat(follower.sentTo(leader, PeerMessage.Forward.class)).hasSize(1);
        assertThat(follower.statuses(session)).endsWith(SessionStatus.ACTIVE);
    }

    @Test
    void aBacklogDelaysAForwardedWriteButDoesNotHideTheLossOfAnEarlierOne() {
        cluster.syncNanos = 4_000 * MILLIS;
        fillWindows(4);
        cluster.lose(PeerMessage.Forward.class);
        long lost = submitWithoutLimit(follower);
        cluster.pass(10);
        cluster.lose(null);
        long delayed = submitWithoutLimit(follower);

        assertThat(follower.failureOf(lost).maybeApplied()).isTrue();
        assertThat(follower.answers).doesNotContainKey(delayed);
        follower.awaitAnswer(delayed);
        assertThat(follower.answers.get(delayed)).isInstanceOf(Answer.Replied.class);
    }

    @Test
    void aLateReportOfABacklogEndsTheDoubtAboutAWrite() {
        cluster.syncNanos = 4_000 * MILLIS;
        fillWindows(4);
        cluster.lose(PeerMessage.Backlog.class);
        long write = submitWithoutLimit(follower);
        cluster.pass(1_500);

        cluster.lose(null);
        follower.awaitAnswer(write);

        assertThat(follower.answers.get(write)).isInstanceOf(Answer.Replied.class);
    }

    @Test
    void aMemberWhoseCommandsAreAnsweredGetsNoReportOfABacklog() {
        follower.reply(once());
        cluster.syncNanos = 4_000 * MILLIS;

        fillWindows(2);
        cluster.pass(1_000);

        assertThat(leader.sentTo(follower, PeerMessage.Backlog.class)).isEmpty();
    }

    private void fillWindows(int count) {
        for (int i = 0; i < count * Options.DEFAULT.windowEntries(); i++) {
            submitWithoutLimit(leader);
        }
    }

    private long submitWithoutLimit(Cluster.Node node) {
        long id = cluster.nextId();
        node.step(new MemberEvent.Submit(id, once(), Long.MAX_VALUE));
        return id;
    }

    @Test
    void sessionsStayActiveWhileAllDisksStall() {
        long here = leader.open(10_000);
        long there = follower.open(10_000);
        Ballot term = leader.member.state().term();
        cluster.holdDisks = true;
        follower.submit(once());

        cluster.pass(120_000);

        assertThat(leader.statuses(here)).containsExactly(SessionStatus.ACTIVE);
        assertThat(follower.statuses(there)).containsExactly(SessionStatus.ACTIVE);
        assertThat(leader.member.replica().leadershipBallot()).isEqualTo(term);
        assertThat(cluster.nodes.values()).allMatch(node -> node.member.ready());
    }

    @Test
    void aSessionThatWasOpenedSlowlyIsRenewedAtOnce() {
        follower.open(10_000);
        cluster.syncNanos = 4_500 * MILLIS;
        long session = follower.open(10_000);
        assertThat(follower.statuses(session)).containsExactly(SessionStatus.SUSPENDED);

        cluster.pass(10);

        assertThat(follower.statuses(session)).endsWith(SessionStatus.ACTIVE);
    }

    @Test
    void sessionsAreRenewedAsSoonAsThereIsAnotherLeader() {
        long session = follower.open(10_000);
        cluster.cut(leader);
        cluster.leader();

        cluster.pass(10);

        assertThat(follower.member.guaranteedForNanos(session, cluster.now)).isGreaterThan(9_700 * MILLIS);
    }

    @Test
    void aNewSessionAndItsLockWaitForDisksThatAreSlowerThanTheTimeout() {
        cluster.syncNanos = 3 * Cluster.TIMEOUT;

        long session = ((Reply.Attached) follower.replyOf(openWithoutLimit(follower))).session();
        var acquire =
                new Command.AcquireLock(new Request(session, 1, 0), "l", "o", LockMode.EXCLUSIVE, 1, true);

        assertThat(follower.replyOf(follower.acquire(acquire, Long.MAX_VALUE)))
                .isInstanceOf(Reply.Granted.class);
    }

    @Test
    void aCommandWithoutALimitStillFailsWithoutALeader() {
        cluster.cut(follower);

        assertThat(follower.failureOf(openWithoutLimit(follower)).reason()).isEqualTo(Failure.NO_LEADER);
    }

    @Test
    void aCommandOfAReplacedLeaderIsRepeatedAlthoughTheLogNeverReachesItsIndex() {
        cluster.cut(leader);
        for (int i = 0; i < 5; i++) {
            leader.step(new MemberEvent.Submit(cluster.nextId(), once(), MILLIS));
        }
        long open = openWithoutLimit(leader);
        cluster.leader();

        cluster.heal(leader);

        assertThat(leader.replyOf(open)).isInstanceOf(Reply.Attached.class);
    }

    /** A promise is one batch here, and two syncs on a real volume. */
    @Test
    void aNewLeaderRenewsAfterOnePromiseAndOneEntry() {
        long session = follower.open(60_000);
        cluster.pass(10);
        cluster.syncNanos = 5_000 * MILLIS;
        long diedNanos = cluster.now;

        cluster.cut(leader);
        cluster.await(() -> follower.statuses(session).contains(SessionStatus.SUSPENDED));
        cluster.await(() -> follower.statuses(session).getLast() == SessionStatus.ACTIVE);

        assertThat((cluster.now - diedNanos) / cluster.syncNanos).isEqualTo(2);
    }

    private long openWithoutLimit(Cluster.Node node) {
        long id = cluster.nextId();
        node.step(
                new MemberEvent.Attach(id, new Command.OpenSession(10_000, "app", List.of(), Cluster.SECRET),
                        Cluster.TIMEOUT, Long.MAX_VALUE));
        return id;
    }
}
