package dev.synod.member;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.bytes.Bytes;
import dev.synod.paxos.Payload;
import dev.synod.paxos.Replica;
import dev.synod.state.Command;
import dev.synod.state.Level;
import dev.synod.state.Limits;
import dev.synod.state.Operation;
import dev.synod.state.Reply;
import dev.synod.state.Request;
import dev.synod.state.StateMachine;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** How members come to a higher level of their formats, and to another size of the state. */
final class LevelsTest {
    private static final long AFTER_MILLIS = 30_000;

    private int asked;

    private static MemberOptions knowing(int levelMax, long stateBytes) {
        return MemberOptions.DEFAULT.knowing(levelMax, AFTER_MILLIS * Cluster.MILLIS, stateBytes);
    }

    private static Command put(int bytes) {
        return Command.Commit.of(Request.NONE, new Operation.Put("key", Bytes.of(new byte[bytes])));
    }

    private static boolean all(Cluster cluster, java.util.function.Predicate<StateMachine> holds) {
        return cluster.nodes.values().stream().allMatch(node -> holds.test(node.member.state()));
    }

    @Test
    void onlyAMemberThatSaysSoCountsAsTooOld() {
        Cluster cluster = new Cluster(3, number -> knowing(number == 3 ? 5 : 6, Limits.STATE_BYTES_MAX));
        cluster.pass(3_000);
        assertThat(cluster.node(1).member.hasPeerBelow(6)).isTrue();
        assertThat(cluster.node(1).member.hasPeerBelow(5)).isFalse();

        cluster.cut(cluster.node(3));
        cluster.pass(10_000);

        assertThat(cluster.node(1).member.hasPeerBelow(6)).isFalse();
    }

    @Test
    void aNewClusterStartsAtTheHighestLevelWhateverItsApplicationsWriteAtOnce() {
        for (int members : List.of(1, 3, 5)) {
            Cluster cluster = new Cluster(members, knowing(Level.KNOWN, Limits.STATE_BYTES_MAX));
            long id = cluster.node(1).submit(put(1));
            assertThat(cluster.node(1).replyOf(id)).isInstanceOf(Reply.Committed.class);
            assertThat(cluster.node(1).member.state().level()).isEqualTo(Level.KNOWN);
            Replica log = cluster.node(1).member.replica();
            assertThat(log.entry(2).payload()).isInstanceOf(Payload.Agreement.class);
        }
    }

    @Test
    void aNewClusterDoesNotWaitLongForAMemberThatIsSilent() {
        Cluster cluster = new Cluster(3, number -> knowing(
                number == 1 ? Level.FIRST : Level.KNOWN, Limits.STATE_BYTES_MAX));
        long id = cluster.node(2).submit(put(1));
        cluster.pass(5_000);
        assertThat(cluster.node(2).answers.get(id)).isInstanceOf(Answer.Replied.class);
        assertThat(all(cluster, state -> state.level() == Level.FIRST)).isTrue();
    }

    /** Its members do not know at once that what they find in their logs was decided. */
    @Test
    void anIdleClusterOfThePreviousReleaseIsNotTreatedAsNewWhenAllMembersRestart() {
        Cluster cluster = new Cluster(3, knowing(Level.FIRST, Limits.STATE_BYTES_MAX));
        cluster.leader();
        cluster.pass(1_000);

        cluster.restart(knowing(Level.KNOWN, Limits.STATE_BYTES_MAX));
        cluster.leader();
        cluster.pass(AFTER_MILLIS / 2);
        assertThat(all(cluster, state -> state.level() == Level.FIRST)).isTrue();

        cluster.pass(AFTER_MILLIS);
        assertThat(all(cluster, state -> state.level() == Level.KNOWN)).isTrue();
    }

    @Test
    void aRecoveredClusterIsNotTreatedAsANewOne() {
        Cluster cluster = new Cluster(3, knowing(Level.FIRST, Limits.STATE_BYTES_MAX));
        cluster.leader().reply(put(1));
        cluster.pass(1_000);

        cluster.restart(knowing(Level.KNOWN, Limits.STATE_BYTES_MAX), new Command.NewEra(new UUID(7, 7)));
        cluster.leader();
        cluster.pass(AFTER_MILLIS / 2);
        assertThat(all(cluster, state -> state.level() == Level.FIRST)).isTrue();
    }

    @Test
    void theLevelOfAUsedClusterIsRaisedAfterAllMembersHaveSupportedItLongEnough() {
        Cluster cluster = new Cluster(3, knowing(Level.KNOWN, Limits.STATE_BYTES_MAX));
        Cluster.Node away = cluster.node(3);
        cluster.cut(away);
        cluster.leader().reply(put(1));
        cluster.heal(away);
        cluster.pass(AFTER_MILLIS / 2);
        assertThat(all(cluster, state -> state.level() == Level.FIRST)).isTrue();

        cluster.pass(AFTER_MILLIS);
        assertThat(all(cluster, state -> state.level() == Level.KNOWN)).isTrue();
    }

    @Test
    void aLeaderWhoseProposalWasLostMakesItAgainWhenItLeadsAgain() {
        long never = Long.MAX_VALUE;
        Cluster cluster = new Cluster(3, number -> MemberOptions.DEFAULT.knowing(
                Level.KNOWN, number == 1 ? 0 : never, Limits.STATE_BYTES_MAX));
        Cluster.Node first = cluster.node(1);
        Cluster.Node away = cluster.node(3);
        cluster.cut(away);
        lead(cluster, first);
        first.reply(put(1));
        cluster.cut(first);
        for (int i = 0; i < 100; i++) {
            first.submit(put(i));
        }
        long last = first.member.replica().last();
        var able = new PeerMessage.Abilities(Level.KNOWN, Level.FIRST, Limits.STATE_BYTES_MAX);
        first.step(new MemberEvent.Received(PeerCodec.encode(new PeerCodec.Framed(
                new UUID(7, 7), away.uuid, first.uuid, able))));
        assertThat(first.member.replica().last()).isEqualTo(last + 1);

        cluster.heal(away);
        cluster.leader();
        cluster.pass(2 * Cluster.TIMEOUT / Cluster.MILLIS); // the callers have given up
        cluster.heal(first);
        cluster.pass(2_000);
        assertThat(first.member.replica().last()).isLessThan(last);
        lead(cluster, first);
        cluster.await(() -> all(cluster, state -> state.level() == Level.KNOWN));
        assertThat(first.member.replica().last()).isLessThan(last);
    }

    private static void lead(Cluster cluster, Cluster.Node node) {
        Cluster.Node leader = cluster.leader();
        if (leader != node) {
            leader.step(new MemberEvent.TransferTo(9_999, node.uuid));
            cluster.await(node.member::established);
        }
    }

    @Test
    void oneMemberOfTheFirstReleaseKeepsTheClusterAtItsLevel() {
        Cluster cluster = new Cluster(3, number -> knowing(
                number == 1 ? Level.FIRST : Level.KNOWN, Limits.STATE_BYTES_MAX));
        for (int i = 0; i < 100; i++) {
            cluster.leader().reply(put(i));
        }
        cluster.pass(4 * AFTER_MILLIS);
        assertThat(all(cluster, state -> state.level() == Level.FIRST)).isTrue();
        StateMachine one = cluster.node(1).member.state();
        assertThat(all(cluster, state -> state.digest() == one.digest())).isTrue();
        assertThat(cluster.nodes.values()).allMatch(node -> node.member.fault() == null);
    }

    @Test
    void theMemberWithTheLeastMemoryLimitsTheState() {
        long large = 4 * Limits.STATE_BYTES_MAX;
        Cluster cluster = new Cluster(3, knowing(Level.KNOWN, large));
        Cluster.Node leader = cluster.leader();
        cluster.await(() -> all(cluster, state -> state.bytesMax() == large));
        for (int i = 0; i < 20; i++) {
            Command put = Command.Commit.of(Request.NONE,
                    new Operation.Put("key" + i, Bytes.of(new byte[1_000_000])));
            assertThat(leader.reply(put)).isInstanceOf(Reply.Committed.class);
        }

        Cluster mixed = new Cluster(3, number -> knowing(
                Level.KNOWN, number == 2 ? Limits.STATE_BYTES_MAX : large));
        mixed.leader();
        mixed.pass(10_000);
        assertThat(all(mixed, state -> state.bytesMax() == Limits.STATE_BYTES_MAX)).isTrue();
    }

    @Test
    void aStateCanHaveMoreThan256MibOnlyFromLevelFiveOn() {
        Cluster cluster = new Cluster(3, knowing(4, 1L << 30));
        Cluster.Node leader = cluster.leader();
        cluster.await(() -> all(cluster, state -> state.level() == 4 && state.bytesMax() == 256 << 20));
        cluster.pass(2_000);
        long last = leader.member.replica().last();
        cluster.pass(5_000);
        assertThat(leader.member.replica().last()).as("the size is not proposed again").isEqualTo(last);

        cluster.restart(knowing(5, 1L << 30));
        cluster.pass(2 * AFTER_MILLIS);
        assertThat(all(cluster, state -> state.level() == 5 && state.bytesMax() == 1L << 30)).isTrue();
    }

    @Test
    void aMemberThatHearsOfALevelAboveItsOwnStopsAndSaysWhatToInstall() {
        Cluster cluster = new Cluster(3, knowing(Level.KNOWN, Limits.STATE_BYTES_MAX));
        Cluster.Node old = cluster.follower();
        long applied = old.member.state().appliedIndex();
        var later = new PeerMessage.Abilities(Level.KNOWN + 1, Level.KNOWN + 1, Limits.STATE_BYTES_MAX);
        old.step(new MemberEvent.Received(PeerCodec.encode(new PeerCodec.Framed(
                new UUID(7, 7), cluster.leader().uuid, old.uuid, later))));
        assertThat(old.member.fault()).contains("level " + (Level.KNOWN + 1), "install the release");
        assertThat(old.member.state().appliedIndex()).isEqualTo(applied);
    }

    @Test
    void anOperatorRaisesTheLevelAtOnceButNotAboveWhatEveryMemberSupports() {
        long never = Long.MAX_VALUE;
        Cluster cluster = new Cluster(3, number -> MemberOptions.DEFAULT.knowing(
                Level.KNOWN, never, Limits.STATE_BYTES_MAX));
        Cluster.Node away = cluster.node(3);
        cluster.cut(away);
        Cluster.Node leader = cluster.leader();
        leader.reply(put(1));
        assertThat(raise(leader, Level.KNOWN)).isInstanceOfSatisfying(Answer.NotAllowed.class,
                refused -> assertThat(refused.text()).contains("level " + Level.KNOWN, away.uuid.toString()));

        cluster.heal(away);
        cluster.pass(AFTER_MILLIS);
        assertThat(leader.member.levelSupported()).isEqualTo(Level.KNOWN);
        assertThat(leader.member.raisesLevelAfterNanos()).isEqualTo(never);
        assertThat(leader.member.state().level()).as("nobody asked").isEqualTo(Level.FIRST);
        assertThat(raise(cluster.follower(), Level.KNOWN)).isInstanceOf(Answer.Failed.class);
        assertThat(raise(leader, 0)).isInstanceOf(Answer.Changed.class);
        assertThat(leader.member.state().level()).isEqualTo(Level.KNOWN);
    }

    @Test
    void finishingAnUpgradeFailsAndNamesAMemberThatIsSilent() {
        Cluster cluster = new Cluster(3, knowing(Level.KNOWN - 1, Limits.STATE_BYTES_MAX));
        cluster.leader().reply(put(1));
        cluster.restart(MemberOptions.DEFAULT.knowing(Level.KNOWN, Long.MAX_VALUE, Limits.STATE_BYTES_MAX));
        Cluster.Node silent = cluster.node(3);
        cluster.cut(silent);
        Cluster.Node leader = cluster.leader();

        assertThat(raise(leader, 0)).isInstanceOfSatisfying(Answer.NotAllowed.class,
                refused -> assertThat(refused.text()).contains(silent.uuid.toString()));
        assertThat(leader.member.state().level()).isEqualTo(Level.KNOWN - 1);

        cluster.heal(silent);
        cluster.await(() -> leader.member.levelSupported() == Level.KNOWN);
        assertThat(raise(leader, 0)).isInstanceOf(Answer.Changed.class);
        cluster.cut(silent);
        cluster.await(() -> leader.member.levelSupported() < Level.KNOWN);
        assertThat(raise(leader, 0)).as("it is finished").isInstanceOf(Answer.Changed.class);
        assertThat(leader.member.state().level()).isEqualTo(Level.KNOWN);
    }

    @Test
    void aLeaderThatIsNotEstablishedRaisesNothing() {
        Cluster cluster = new Cluster(3, number -> knowing(
                number == 1 ? Level.FIRST : Level.KNOWN, Limits.STATE_BYTES_MAX));
        cluster.cut(cluster.node(1));
        cluster.await(cluster::anyLeads);
        for (Cluster.Node node : cluster.nodes.values()) {
            assertThat(node.member.established()).isFalse();
            node.step(new MemberEvent.RaiseLevel(7_000, Level.KNOWN + 1));
            assertThat(node.answers.get(7_000L)).isInstanceOf(Answer.Failed.class);
        }
        cluster.leader().reply(put(1));
        assertThat(cluster.nodes.values()).allMatch(node -> node.member.fault() == null);
    }

    private Answer raise(Cluster.Node node, int level) {
        long id = 8_000L + asked++;
        node.step(new MemberEvent.RaiseLevel(id, level));
        node.awaitAnswer(id);
        return Objects.requireNonNull(node.answers.get(id));
    }
}
