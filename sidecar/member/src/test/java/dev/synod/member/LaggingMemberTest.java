package dev.synod.member;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.bytes.Bytes;
import dev.synod.member.MemberEffects.WatchNotice;
import dev.synod.state.Command;
import dev.synod.state.KeyRange;
import dev.synod.state.LockMode;
import dev.synod.state.Operation;
import dev.synod.state.Reply;
import dev.synod.state.Request;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks what happens to a holder beside a follower that hears its leader, but learns no entries. */
final class LaggingMemberTest {
    private static final int TTL_MILLIS = 10_000;

    private final Cluster cluster = new Cluster(3);
    private final Cluster.Node leader = cluster.leader();
    private final Cluster.Node behind = cluster.follower();
    private final long session = behind.open(TTL_MILLIS);
    private final long token = ((Reply.Granted) behind.replyOf(acquire("held"))).token();
    private final long watch = behind.watch(new WatchTarget.Values(KeyRange.ALL, 0));

    @BeforeEach
    void fallBehind() {
        cluster.pass(10);
        behind.fillDisk();
        leader.open(TTL_MILLIS);
        cluster.await(behind.member::lags);
    }

    private long acquire(String name) {
        return behind.acquire(new Command.AcquireLock(request(), name, "o", LockMode.EXCLUSIVE, 1, true),
                Long.MAX_VALUE);
    }

    private Request request() {
        return new Request(session, cluster.nextId(), 0);
    }

    private void breakLock() {
        leader.reply(new Command.BreakLock(Request.NONE, "held", 0, "a test"));
    }

    private void assertStaysActive() {
        cluster.pass(3 * TTL_MILLIS);
        assertThat(behind.statuses(session)).containsExactly(SessionStatus.ACTIVE);
    }

    @Test
    void theMemberIsNotReadyUntilItHasCaughtUp() {
        assertThat(behind.member.ready()).isFalse();

        behind.step(new MemberEvent.DiskFull(false, 0));

        cluster.await(behind.member::ready);
    }

    @Test
    void aSessionWithoutAChangeStaysActive() {
        assertStaysActive();
    }

    @Test
    void aReleaseFreesTheLockAndKeepsTheSession() {
        behind.reply(new Command.ReleaseLock(request(), "held", "o", token));

        assertThat(leader.member.state().lock("held").holders()).isEmpty();
        assertStaysActive();
    }

    @Test
    void aNewClaimIsRefusedAndKeepsTheSession() {
        assertThat(behind.failureOf(acquire("other")))
                .isEqualTo(new Answer.Failed(Failure.UNAVAILABLE, false));
        assertStaysActive();
    }

    @Test
    void aBrokenLockEndsTheGuaranteeAndTheSession() {
        breakLock();

        cluster.pass(2 * TTL_MILLIS);

        assertThat(behind.statuses(session)).endsWith(SessionStatus.JEOPARDY);
        assertThat(leader.member.state().session(session)).isNull();
    }

    @Test
    void attachingAgainGivesNoGuaranteeAfterALossThatTheMemberHasMissed() {
        breakLock();

        long id = cluster.nextId();
        behind.step(new MemberEvent.Attach(id, new Command.AttachSession(session, Cluster.SECRET),
                Cluster.TIMEOUT));
        behind.awaitAnswer(id);
        cluster.pass(TTL_MILLIS / 2);

        assertThat(behind.member.sessionStatus(session)).isEqualTo(SessionStatus.JEOPARDY);
    }

    @Test
    void aWatchEnds() {
        cluster.pass(TTL_MILLIS);

        assertThat(behind.watched).endsWith(new WatchNotice.Ended(watch, Failure.UNAVAILABLE, 0));
    }

    @Test
    void aMemberThatMissedTheHeartbeatsOfANewBallotForwardsToItAsSoonAsItHasItsEntries() {
        var four = new Cluster(4);
        Cluster.Node leader = four.leader();
        Cluster.Node follower = four.follower();
        List<UUID> voters = Stream.of(leader, follower, four.node(1), four.node(2), four.node(3))
                .map(node -> node.uuid).distinct().limit(3).toList();
        four.cut(follower);
        leader.step(new MemberEvent.Reconfigure(four.nextId(), 0, voters));
        four.await(() -> leader.member.state().term().epoch() == 1);
        four.heal(follower);
        four.await(() -> follower.member.state().term().epoch() == 1);

        Command put = Command.Commit.of(Request.NONE, new Operation.Put("k", Bytes.EMPTY));
        assertThat(follower.reply(put)).isInstanceOf(Reply.Committed.class);
    }
}
