package dev.synod.member;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.bytes.Bytes;
import dev.synod.paxos.Payload;
import dev.synod.paxos.Replica;
import dev.synod.state.Command;
import dev.synod.state.KeyRange;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How members come to a higher level of their formats, and to another size of the state. */
final class LevelsTest {
    private static final long AFTER_MILLIS = 30_000;
    private static final long NEVER = Long.MAX_VALUE;
    private static final int NEXT = Level.FLOOR + 1;
    /** Writes volumes at old levels, as earlier releases have. */
    private static final MemberOptions HELD_BACK =
            MemberOptions.DEFAULT.knowing(Level.FIRST, Level.FLOOR, NEVER, Limits.STATE_BYTES_MAX);
    private static final MemberOptions TOO_OLD =
            MemberOptions.DEFAULT.knowing(Level.FIRST, Level.FLOOR - 1, NEVER, Limits.STATE_BYTES_MAX);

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

    /** A cluster that has stored a value at this level. */
    private Cluster heldAt(int level) {
        Cluster cluster = new Cluster(3, HELD_BACK);
        cluster.leader();
        cluster.pass(2_000);
        assertThat(raise(cluster.leader(), level)).isInstanceOf(Answer.Changed.class);
        cluster.leader().reply(put(1));
        cluster.pass(1_000);
        assertThat(all(cluster, state -> state.level() == level)).isTrue();
        return cluster;
    }

    private static void assertEqualStatesAt(int level, Cluster cluster) {
        cluster.pass(2_000);
        long digest = cluster.node(1).member.state().digest();
        assertThat(all(cluster, state -> state.level() == level && state.digest() == digest)).isTrue();
        assertThat(cluster.nodes.values())
                .allMatch(node -> node.member.ready() && node.member.refusalOfPeers() == null);
    }

    @Test
    void aLeaderRaisesTheLevelToTheFloorBeforeItsFirstCommand() {
        for (int members : List.of(1, 3, 5)) {
            Cluster cluster = new Cluster(members);
            long id = cluster.node(1).submit(put(1));
            assertThat(cluster.node(1).replyOf(id)).isInstanceOf(Reply.Committed.class);
            assertThat(cluster.node(1).member.state().level()).isEqualTo(Level.FLOOR);
            Replica log = cluster.node(1).member.replica();
            assertThat(log.entry(2).payload()).isInstanceOf(Payload.Agreement.class);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void oldVolumesStartTogetherAlthoughOneIsAway(int level) {
        Cluster cluster = heldAt(level);
        cluster.restart(MemberOptions.DEFAULT);
        cluster.cut(cluster.node(3));

        assertThat(cluster.leader().member.state().level()).isEqualTo(Level.FLOOR);
        assertThat(cluster.leader().reply(put(2))).isInstanceOf(Reply.Committed.class);

        cluster.heal(cluster.node(3));
        assertEqualStatesAt(Level.FLOOR, cluster);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void aClusterWhoseLevelWasHeldBackRollsToThisReleaseAndBack(int level) {
        Cluster cluster = heldAt(level);
        Cluster.Node upgraded = cluster.follower();
        cluster.restart(upgraded, MemberOptions.DEFAULT);
        assertThat(upgraded.reply(put(2))).isInstanceOf(Reply.Committed.class);
        assertEqualStatesAt(level, cluster);

        lead(cluster, upgraded);
        assertThat(cluster.follower().reply(put(3))).isInstanceOf(Reply.Committed.class);
        assertEqualStatesAt(Level.FLOOR, cluster);

        cluster.restart(HELD_BACK);
        assertThat(cluster.leader().reply(put(4))).isInstanceOf(Reply.Committed.class);
        assertEqualStatesAt(Level.FLOOR, cluster);
    }

    @Test
    void aLeaderWithAFullDiskRaisesTheLevelSoThatValuesCanBeDeleted() {
        Cluster cluster = new Cluster(1, HELD_BACK);
        cluster.leader().reply(put(1));
        cluster.restart(MemberOptions.DEFAULT);
        cluster.node(1).step(new MemberEvent.DiskFull(true, 64 << 10));

        Command delete = Command.Commit.of(Request.NONE, new Operation.Delete(KeyRange.ALL));
        assertThat(cluster.node(1).reply(delete)).isInstanceOf(Reply.Committed.class);
        assertThat(cluster.node(1).member.state().level()).isEqualTo(Level.FLOOR);
    }

    /** Its members do not know at once that what they find in their logs was decided. */
    @Test
    void aRestartKeepsTheSizeOfTheStateAlthoughAMemberIsAway() {
        MemberOptions large = knowing(Level.FLOOR, 4 * Limits.STATE_BYTES_MAX);
        Cluster cluster = new Cluster(3, large);
        cluster.await(() -> all(cluster, state -> state.bytesMax() == large.stateBytes()));

        cluster.restart(large);
        cluster.cut(cluster.node(3));

        assertThat(cluster.leader().member.state().bytesMax()).isEqualTo(large.stateBytes());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMemberAmongPeersThatAreTooOldOrSilentServesNobodyAndKeepsTheLevel(boolean areSilent) {
        Cluster cluster = new Cluster(3, areSilent ? HELD_BACK : TOO_OLD);
        if (areSilent) {
            cluster.lose(PeerMessage.Abilities.class);
        }
        Cluster.Node leader = cluster.leader();
        Cluster.Node upgraded = cluster.follower();
        cluster.restart(upgraded, MemberOptions.DEFAULT);

        assertThat(upgraded.failureOf(upgraded.submit(put(1))).maybeApplied()).isFalse();
        cluster.await(() -> upgraded.member.refusalOfPeers() != null);
        assertThat(upgraded.member.refusalOfPeers())
                .contains("too old", "level 6", "member-" + leader.uuid.getLeastSignificantBits());
        assertThat(upgraded.member.ready()).isFalse();
        assertThat(leader.reply(put(2))).isInstanceOf(Reply.Committed.class);

        leader.step(new MemberEvent.TransferTo(9_999, upgraded.uuid));
        cluster.pass(10_000);
        assertThat(upgraded.member.leader()).isEqualTo(upgraded.uuid);
        assertThat(upgraded.member.refusalOfPeers()).contains("too old");
        assertThat(upgraded.member.ready()).isFalse();
        assertThat(all(cluster, state -> state.level() == Level.FIRST)).isTrue();
    }

    @Test
    void aMinorityThatIsTooOldStopsAndSaysWhatToInstall() {
        Cluster cluster = new Cluster(3, number -> number == 3 ? TOO_OLD : MemberOptions.DEFAULT);
        Cluster.Node old = cluster.node(3);
        cluster.cut(old);
        cluster.leader().reply(put(1));

        cluster.heal(old);
        cluster.await(() -> old.member.fault() != null);

        assertThat(old.member.fault()).contains("level 6", "install the release");
        assertThat(cluster.leader().reply(put(2))).isInstanceOf(Reply.Committed.class);
    }

    @Test
    void aLevelAboveTheFloorIsRaisedAfterAllMembersHaveSupportedItLongEnough() {
        Cluster cluster = new Cluster(3, knowing(NEXT, Limits.STATE_BYTES_MAX));
        Cluster.Node away = cluster.node(3);
        cluster.cut(away);
        cluster.leader().reply(put(1));
        cluster.pass(2 * AFTER_MILLIS);
        cluster.heal(away);
        cluster.pass(AFTER_MILLIS / 2);
        assertThat(all(cluster, state -> state.level() == Level.FLOOR)).isTrue();

        cluster.pass(AFTER_MILLIS);
        assertThat(all(cluster, state -> state.level() == NEXT)).isTrue();
    }

    @Test
    void aLeaderWhoseProposalWasLostMakesItAgainWhenItLeadsAgain() {
        Cluster cluster = new Cluster(3, number -> MemberOptions.DEFAULT.knowing(
                NEXT, number == 1 ? 0 : NEVER, Limits.STATE_BYTES_MAX));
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
        var able = new PeerMessage.Abilities(NEXT, Level.FLOOR, Limits.STATE_BYTES_MAX);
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
        cluster.await(() -> all(cluster, state -> state.level() == NEXT));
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
    void oneMemberOfThePreviousReleaseKeepsTheClusterAtItsLevel() {
        Cluster cluster = new Cluster(3, number -> knowing(
                number == 1 ? Level.FLOOR : NEXT, Limits.STATE_BYTES_MAX));
        for (int i = 0; i < 100; i++) {
            cluster.leader().reply(put(i));
        }
        cluster.pass(4 * AFTER_MILLIS);
        assertThat(all(cluster, state -> state.level() == Level.FLOOR)).isTrue();
        StateMachine one = cluster.node(1).member.state();
        assertThat(all(cluster, state -> state.digest() == one.digest())).isTrue();
        assertThat(cluster.nodes.values()).allMatch(node -> node.member.fault() == null);
    }

    @Test
    void theMemberWithTheLeastMemoryLimitsTheState() {
        long large = 4 * Limits.STATE_BYTES_MAX;
        Cluster cluster = new Cluster(3, knowing(Level.FLOOR, large));
        Cluster.Node leader = cluster.leader();
        cluster.await(() -> all(cluster, state -> state.bytesMax() == large));
        for (int i = 0; i < 20; i++) {
            Command put = Command.Commit.of(Request.NONE,
                    new Operation.Put("key" + i, Bytes.of(new byte[1_000_000])));
            assertThat(leader.reply(put)).isInstanceOf(Reply.Committed.class);
        }

        Cluster mixed = new Cluster(3, number -> knowing(
                Level.FLOOR, number == 2 ? Limits.STATE_BYTES_MAX : large));
        mixed.leader();
        mixed.pass(10_000);
        assertThat(all(mixed, state -> state.bytesMax() == Limits.STATE_BYTES_MAX)).isTrue();
    }

    @Test
    void aStateCanHaveMoreThan256MibOnlyFromLevelFiveOn() {
        Cluster cluster = new Cluster(3, MemberOptions.DEFAULT.knowing(Level.FIRST, 4, 0, 1L << 30));
        Cluster.Node leader = cluster.leader();
        cluster.await(() -> all(cluster, state -> state.level() == 4 && state.bytesMax() == 256 << 20));
        cluster.pass(2_000);
        long last = leader.member.replica().last();
        cluster.pass(5_000);
        assertThat(leader.member.replica().last()).as("the size is not proposed again").isEqualTo(last);

        cluster.restart(knowing(Level.FLOOR, 1L << 30));
        cluster.pass(2 * AFTER_MILLIS);
        assertThat(all(cluster, state -> state.level() == 6 && state.bytesMax() == 1L << 30)).isTrue();
    }

    @Test
    void aMemberThatHearsOfALevelAboveItsOwnStopsAndSaysWhatToInstall() {
        Cluster cluster = new Cluster(3, knowing(Level.FLOOR, Limits.STATE_BYTES_MAX));
        Cluster.Node old = cluster.follower();
        long applied = old.member.state().appliedIndex();
        var later = new PeerMessage.Abilities(Level.FLOOR + 1, Level.FLOOR + 1, Limits.STATE_BYTES_MAX);
        old.step(new MemberEvent.Received(PeerCodec.encode(new PeerCodec.Framed(
                new UUID(7, 7), cluster.leader().uuid, old.uuid, later))));
        assertThat(old.member.fault()).contains("level " + (Level.FLOOR + 1), "install the release");
        assertThat(old.member.state().appliedIndex()).isEqualTo(applied);
    }

    @Test
    void anOperatorRaisesTheLevelAtOnceButNotAboveWhatEveryMemberSupports() {
        Cluster cluster = new Cluster(3, number -> MemberOptions.DEFAULT.knowing(
                NEXT, NEVER, Limits.STATE_BYTES_MAX));
        Cluster.Node away = cluster.node(3);
        cluster.cut(away);
        Cluster.Node leader = cluster.leader();
        leader.reply(put(1));
        assertThat(raise(leader, NEXT)).isInstanceOfSatisfying(Answer.NotAllowed.class,
                refused -> assertThat(refused.text()).contains("level " + NEXT, away.uuid.toString()));

        cluster.heal(away);
        cluster.pass(AFTER_MILLIS);
        assertThat(leader.member.levelSupported()).isEqualTo(NEXT);
        assertThat(leader.member.raisesLevelAfterNanos()).isEqualTo(NEVER);
        assertThat(leader.member.state().level()).as("nobody asked").isEqualTo(Level.FLOOR);
        assertThat(raise(cluster.follower(), NEXT)).isInstanceOf(Answer.Failed.class);
        assertThat(raise(leader, 0)).isInstanceOf(Answer.Changed.class);
        assertThat(leader.member.state().level()).isEqualTo(NEXT);
    }

    @Test
    void finishingAnUpgradeFailsAndNamesAMemberThatIsSilent() {
        Cluster cluster = new Cluster(3, knowing(Level.FLOOR, Limits.STATE_BYTES_MAX));
        cluster.leader().reply(put(1));
        cluster.restart(MemberOptions.DEFAULT.knowing(NEXT, NEVER, Limits.STATE_BYTES_MAX));
        Cluster.Node silent = cluster.node(3);
        cluster.cut(silent);
        Cluster.Node leader = cluster.leader();

        assertThat(raise(leader, 0)).isInstanceOfSatisfying(Answer.NotAllowed.class,
                refused -> assertThat(refused.text()).contains(silent.uuid.toString()));
        assertThat(leader.member.state().level()).isEqualTo(Level.FLOOR);

        cluster.heal(silent);
        cluster.await(() -> leader.member.levelSupported() == NEXT);
        assertThat(raise(leader, 0)).isInstanceOf(Answer.Changed.class);
        cluster.cut(silent);
        cluster.await(() -> leader.member.levelSupported() < NEXT);
        assertThat(raise(leader, 0)).as("it is finished").isInstanceOf(Answer.Changed.class);
        assertThat(leader.member.state().level()).isEqualTo(NEXT);
    }

    @Test
    void aLeaderThatIsNotEstablishedRaisesNothing() {
        Cluster cluster = new Cluster(3, knowing(NEXT, Limits.STATE_BYTES_MAX));
        cluster.cut(cluster.node(1));
        cluster.await(cluster::anyLeads);
        for (Cluster.Node node : cluster.nodes.values()) {
            assertThat(node.member.established()).isFalse();
            node.step(new MemberEvent.RaiseLevel(7_000, NEXT));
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
