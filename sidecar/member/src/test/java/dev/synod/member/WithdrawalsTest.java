package dev.synod.member;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.state.Command;
import dev.synod.state.LockMode;
import dev.synod.state.Reply;
import dev.synod.state.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Calls that wait for a lock end while it is granted, or while their session is being attached again. */
final class WithdrawalsTest {
    private static final long ATTACH = 1_000_001;

    private final Cluster cluster = new Cluster(3);

    private static Command.AcquireLock lock(long session, String owner) {
        return lock(session, 1, owner, LockMode.EXCLUSIVE);
    }

    private static Command.AcquireLock lock(long session, long request, String owner, LockMode mode) {
        return new Command.AcquireLock(new Request(session, request, 0), "l", owner, mode,
                mode == LockMode.SHARED ? 0 : 1, true);
    }

    @Test
    void aCallThatTimesOutBesideACancelledOneIsAnsweredOnlyWhenItHasLeftTheQueue() {
        Cluster.Node leader = cluster.leader();
        long holder = leader.open(60_000);
        long session = leader.open(60_000);
        leader.replyOf(leader.acquire(lock(holder, "holder"), Long.MAX_VALUE));
        cluster.syncNanos = 500 * Cluster.MILLIS;
        leader.step(new MemberEvent.Cancel(leader.acquire(lock(session, "waiter"), Long.MAX_VALUE)));

        long late = leader.acquire(lock(session, 2, "waiter", LockMode.EXCLUSIVE), 1);

        assertThat(leader.failureOf(late).reason()).isEqualTo(Failure.WAIT_TIMED_OUT);
        assertThat(leader.member.requestsWaiting()).isZero();
        assertThat(leader.member.state().lock("l").queue()).isEmpty();
    }

    /** The renewal that makes the session active again arrives together with the end of the call. */
    @Test
    void aGrantThatIsReportedInTheStepThatEndsItsCallIsReleased() {
        Cluster.Node leader = cluster.leader();
        Cluster.Node follower = cluster.follower();
        long holder = leader.open(60_000);
        long session = follower.open(60_000);
        leader.replyOf(leader.acquire(lock(holder, "holder"), Long.MAX_VALUE));
        Command.AcquireLock command = lock(session, "waiter");
        long waiting = follower.acquire(command, Long.MAX_VALUE);
        cluster.await(() -> !leader.member.state().lock("l").queue().isEmpty());
        cluster.lose(PeerMessage.Renewed.class);
        cluster.await(() -> follower.member.sessionStatus(session) == SessionStatus.SUSPENDED);
        leader.reply(new Command.ReleaseLock(new Request(holder, 2, 0), "l", "holder", 0));
        cluster.await(() -> follower.member.state().lock("l").queue().isEmpty());
        assertThat(follower.answers).doesNotContainKey(waiting);
        int before = follower.sentTo(leader, PeerMessage.Renew.class).size();
        cluster.await(() -> follower.sentTo(leader, PeerMessage.Renew.class).size() > before);
        long renewal = follower.sentTo(leader, PeerMessage.Renew.class).getLast().id();
        byte[] renewed = PeerCodec.encode(new PeerCodec.Framed(new UUID(7, 7), leader.uuid, follower.uuid,
                new PeerMessage.Renewed(follower.uuid.getLeastSignificantBits(), renewal, List.of())));
        follower.step(new MemberEvent.Received(renewed), new MemberEvent.GiveBack(waiting, command));
        assertThat(follower.answers).containsKey(waiting);
        cluster.await(() -> leader.member.state().lock("l").holders().isEmpty());
    }

    @Test
    void aWaiterLearnsThatItMayStillBeQueuedIfItsSessionWasAttachedElsewhere() {
        Cluster.Node leader = cluster.leader();
        Cluster.Node follower = cluster.follower();
        leader.replyOf(leader.acquire(lock(leader.open(10_000), "holder"), 0));
        long session = follower.open(10_000);
        long waiting = follower.acquire(lock(session, "waiter"), 500 * Cluster.MILLIS);
        cluster.pass(490);
        cluster.leaveBehind(follower); // it does not learn of the attachment
        leader.step(new MemberEvent.Attach(ATTACH, new Command.AttachSession(session, Cluster.SECRET),
                Cluster.TIMEOUT));
        assertThat(follower.failureOf(waiting))
                .isEqualTo(new Answer.Failed(Failure.WAIT_TIMED_OUT, true));
        assertThat(leader.member.state().lock("l").queue()).hasSize(1);
    }

    /** The withdrawal of another claim of the session acknowledges all earlier requests. */
    @Test
    void aRepeatedClaimThatWasAcknowledgedMeanwhileDoesNotReportTheEndOfItsSession() {
        Cluster.Node leader = cluster.leader();
        Cluster.Node follower = cluster.follower();
        long session = follower.open(10_000);
        follower.reply(new Command.CancelLock(new Request(session, 2, 2), "l", "other"));

        long waiting = follower.acquire(lock(session, "waiter"), Long.MAX_VALUE);
        cluster.cut(leader);
        follower.step(new MemberEvent.LinkClosed(leader.uuid));

        assertThat(follower.failureOf(waiting)).isEqualTo(new Answer.Failed(Failure.NO_LEADER, true));
    }

    @ParameterizedTest(name = "queued before the break: {0}, released before the repetition: {1}")
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void aCallThatIsRepeatedAfterABrokenConnectionKeepsItsPlace(boolean isQueued, boolean isReleased) {
        Cluster.Node node = cluster.follower();
        long holder = node.open(60_000);
        long first = node.open(60_000);
        long second = node.open(60_000);
        node.replyOf(node.acquire(lock(holder, "holder"), Long.MAX_VALUE));
        long broken = node.acquire(lock(first, "first"), Long.MAX_VALUE);
        cluster.pass(isQueued ? 100 : 0);
        node.step(new MemberEvent.CutOff(broken, lock(first, "first")));
        long behind = node.acquire(lock(second, "second"), Long.MAX_VALUE);
        Command release = new Command.ReleaseLock(new Request(holder, 2, 0), "l", "holder", 0);
        if (isReleased) {
            node.reply(release);
        }
        cluster.pass(1_000);

        long repeated = node.acquire(lock(first, "first"), Long.MAX_VALUE);
        cluster.pass(10_000);
        node.reply(release);

        assertThat(node.replyOf(repeated)).isInstanceOf(Reply.Granted.class);
        cluster.pass(10_000);
        assertThat(node.answers).doesNotContainKey(behind);
    }

    @Test
    void aGrantForABrokenCallPassesToTheNextWaiterIfTheCallIsNotRepeated() {
        Cluster.Node node = cluster.follower();
        Command.AcquireLock command = lock(node.open(60_000), "first");
        long broken = node.acquire(command, Long.MAX_VALUE);
        node.replyOf(broken);
        long next = node.acquire(lock(node.open(60_000), "second"), Long.MAX_VALUE);

        node.step(new MemberEvent.CutOff(broken, command));

        assertThat(node.replyOf(next)).isInstanceOf(Reply.Granted.class);
        assertThat(node.member.state().session(command.request().session())).isNotNull();
    }

    @Test
    void aGrantThatTwoCallsReceivedIsReleasedOnlyWhenBothAreGone() {
        Cluster.Node node = cluster.follower();
        long session = node.open(10_000);
        Command.AcquireLock command = lock(session, "owner");
        long first = node.acquire(command, Long.MAX_VALUE);
        long second = node.acquire(lock(session, 2, "owner", LockMode.EXCLUSIVE), Long.MAX_VALUE);
        node.replyOf(first);
        node.replyOf(second);
        node.step(new MemberEvent.GiveBack(first, command));
        cluster.pass(1_000);
        assertThat(cluster.leader().member.state().lock("l").holders()).hasSize(1);
        node.step(new MemberEvent.GiveBack(second, command));
        cluster.await(() -> cluster.leader().member.state().lock("l").holders().isEmpty());
    }

    /** More calls than the member remembers. */
    @Test
    void aGrantThatManyCallsReceivedStaysWithTheLastOne() {
        Cluster.Node node = cluster.follower();
        long session = node.open(10_000);
        List<Long> calls = new ArrayList<>();
        for (int request = 1; request <= 20; request++) {
            calls.add(node.acquire(lock(session, request, "owner", LockMode.EXCLUSIVE), Long.MAX_VALUE));
        }
        calls.forEach(node::replyOf);
        for (long gone : calls.subList(0, calls.size() - 1)) {
            node.step(new MemberEvent.GiveBack(gone, lock(session, "owner")));
        }
        cluster.pass(1_000);
        assertThat(cluster.leader().member.state().lock("l").holders()).hasSize(1);
    }

    /** The grant comes before the call that timed out has left the queue, and the next call cannot use it. */
    @Test
    void aGrantThatIsLeftForTheNextCallIsReleasedIfThatCallIsRefused() {
        Cluster.Node node = cluster.leader();
        long holder = node.open(60_000);
        long session = node.open(60_000);
        node.replyOf(node.acquire(lock(holder, "holder"), Long.MAX_VALUE));
        long late = node.acquire(lock(session, "waiter"), 1_000 * Cluster.MILLIS);
        cluster.pass(999);
        node.submit(new Command.ReleaseLock(new Request(holder, 2, 0), "l", "holder", 0));
        cluster.now += Cluster.MILLIS;
        node.step();
        node.step(new MemberEvent.Cancel(late));
        long next = node.acquire(lock(session, 2, "waiter", LockMode.SHARED), Long.MAX_VALUE);
        assertThat(node.replyOf(next)).isInstanceOf(Reply.Refused.class);
        cluster.await(() -> node.member.state().lock("l").holders().isEmpty());
    }

    @ParameterizedTest(name = "at the leader: {0}, attached first: {1}, released meanwhile: {2}")
    @CsvSource({"true, true, false", "true, false, false", "false, true, false", "false, false, false",
        "true, true, true", "true, false, true", "false, true, true", "false, false, true"})
    void nothingIsLeftOfTheCancelledCall(boolean atLeader, boolean attachedFirst, boolean releasedMeanwhile) {
        Cluster.Node node = atLeader ? cluster.leader() : cluster.follower();
        long holder = node.open(10_000);
        long session = node.open(10_000);
        node.replyOf(node.acquire(lock(holder, "holder"), Long.MAX_VALUE));
        long waiting = node.acquire(lock(session, "waiter"), Long.MAX_VALUE);
        cluster.pass(100);
        MemberEvent attach = new MemberEvent.Attach(
                ATTACH, new Command.AttachSession(session, Cluster.SECRET), Cluster.TIMEOUT);
        MemberEvent cancel = new MemberEvent.GiveBack(waiting, lock(session, "waiter"));
        Command release = new Command.ReleaseLock(new Request(holder, 2, 0), "l", "holder", 0);
        if (releasedMeanwhile) {
            node.submit(release);
        }
        if (attachedFirst) {
            node.step(attach, cancel);
        } else {
            node.step(cancel, attach);
        }
        assertThat(node.replyOf(ATTACH)).isInstanceOf(Reply.Attached.class);
        cluster.pass(1_000);
        if (!releasedMeanwhile) {
            node.reply(release);
            cluster.pass(1_000);
        }
        assertThat(node.member.state().lock("l").holders()).isEmpty();
        assertThat(node.member.state().lock("l").queue()).isEmpty();
        assertThat(node.member.state().session(session)).isNotNull();
    }

    @Test
    void aClaimBehindAWithdrawalFailsInTimeWithoutAQuorum() {
        Cluster.Node away = cluster.follower();
        long other = cluster.leader().open(60_000);
        cluster.leader().reply(new Command.AcquireLock(Request.unremembered(other), "l", "o",
                LockMode.EXCLUSIVE, 1, true));
        long session = away.open(60_000);
        long first = away.acquire(new Command.AcquireLock(Request.unremembered(session), "l", "o",
                LockMode.EXCLUSIVE, 1, true), 50_000 * Cluster.MILLIS);
        cluster.await(() -> away.member.state().lock("l").queue().size() == 1);
        cluster.pass(100); // the reply arrives, so the end of the call is followed by a withdrawal
        cluster.cut(away);
        away.step(new MemberEvent.Cancel(first));
        long second = away.acquire(new Command.AcquireLock(Request.unremembered(session), "l", "o",
                LockMode.EXCLUSIVE, 1, false), 0);
        assertThat(away.member.part(Claims.class).behindWithdrawals()).isEqualTo(1);
        assertThat(away.failureOf(second).reason()).isEqualTo(Failure.NO_LEADER);
        assertThat(away.member.part(Claims.class).behindWithdrawals()).as("calls in memory").isZero();
    }
}
