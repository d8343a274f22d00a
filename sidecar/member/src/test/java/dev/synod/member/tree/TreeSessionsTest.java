package dev.synod.member.tree;

import static dev.synod.member.tree.TreeClient.TTL_MILLIS;
import static dev.synod.member.tree.TreeClient.createNode;
import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.member.Cluster;
import dev.synod.member.tree.TreeOutput.Answered;
import dev.synod.member.tree.TreeOutput.Held;
import dev.synod.member.tree.TreeOutput.HungUp;
import dev.synod.state.tree.ErrorCode;
import dev.synod.state.tree.Tree;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A client is served as long as it may trust its session, and its session ends only after that. */
final class TreeSessionsTest {
    private static final TreeRequest PING = new TreeRequest.Settled(ErrorCode.OK, false);
    private static final long TRUST_NANOS = TTL_MILLIS * Cluster.MILLIS * 2 / 3;

    private final Cluster cluster = new Cluster(3);
    private final Cluster.Node node = cluster.follower();
    private final TreeClient client = new TreeClient(cluster, node);

    /** Cuts the member off, and pings until the output is held. */
    private void cutUntilHeld() {
        cluster.cut(node);
        while (client.output().stream().noneMatch(Held.class::isInstance)) {
            assertThat(node.member.guaranteedForNanos(client.session, cluster.now))
                    .isGreaterThan(TRUST_NANOS);
            cluster.pass(100);
            client.ask(PING);
        }
    }

    @Test
    void aClientKeepsItsConnectionIfTheLeaderConfirmsItsSessionLate() {
        cutUntilHeld();
        cluster.heal(node);
        cluster.pass(TTL_MILLIS / 2);
        assertThat(client.output()).filteredOn(Held.class::isInstance).map(each -> ((Held) each).isHeld())
                .containsExactly(true, false);
        assertThat(client.isHungUp()).isFalse();
    }

    @Test
    void aClientOfAMemberThatIsCutOffHasTimeToContinueElsewhere() {
        cutUntilHeld();
        cluster.await(client::isHungUp);
        assertThat(node.member.guaranteedForNanos(client.session, cluster.now))
                .isGreaterThan(TTL_MILLIS * Cluster.MILLIS / 2);
    }

    @Test
    void aPauseOfTheMemberDoesNotCountAgainstTheLeader() {
        var single = new Cluster(1);
        var paused = new TreeClient(single, single.leader());
        single.now += TTL_MILLIS * Cluster.MILLIS * 6 / 10;
        paused.ask(PING);
        single.pass(TTL_MILLIS / 2);
        assertThat(paused.output()).map(Object::getClass)
                .containsExactly(Held.class, Answered.class, Held.class);
    }

    private void setTooManyWatches() {
        client.ask(createNode("/lock", 1));
        client.output(1);
        List<String> paths = IntStream.range(0, 50_000).mapToObj(i -> "/" + i).toList();
        client.ask(new TreeRequest.SetWatches(0, List.of(), List.of(), List.of(), paths, paths), PING);
        assertThat(client.output()).map(Object::getClass).containsExactly(Answered.class,
                TreeOutput.Limited.class, Answered.class, TreeOutput.Muted.class);
    }

    @Test
    void aSessionWhoseWatchesCannotBeSetAgainEndsAfterItsClientHasStoppedTrustingIt() {
        setTooManyWatches();
        long answeredNanos = cluster.now;
        while (Tree.of(node.member.state()).find("/lock") != null) {
            cluster.pass(500);
            client.ask(PING);
        }
        assertThat(cluster.now - answeredNanos).isGreaterThan(TRUST_NANOS);
        assertThat(client.output().subList(4, client.output().size())).singleElement()
                .isInstanceOf(HungUp.class);
    }

    private void awaitEndOfLock() {
        while (Tree.of(node.member.state()).find("/lock") != null) {
            cluster.pass(100);
        }
    }

    /** A proxy may have closed it. */
    @Test
    void aSessionWhoseWatchesCannotBeSetAgainDoesNotEndEarlierIfItsConnectionIsClosed() {
        setTooManyWatches();
        long answeredNanos = cluster.now;
        client.hangUp(TTL_MILLIS);
        awaitEndOfLock();
        assertThat(cluster.now - answeredNanos).isBetween(TRUST_NANOS, TRUST_NANOS * 5 / 4);
    }

    @Test
    void aSessionOutlastsTheTrustOfAClientThatIsNotifiedWhileItsPingsAreLost() {
        client.ask(createNode("/lock", 1), new TreeRequest.Exists("/a", true));
        client.output(2);
        cluster.pass(TTL_MILLIS * 8 / 10);
        new TreeClient(cluster, node).ask(createNode("/a"));
        assertThat(client.output(3).getLast()).isInstanceOf(TreeOutput.Notified.class);
        long notifiedNanos = cluster.now;
        awaitEndOfLock();
        assertThat(cluster.now - notifiedNanos).isGreaterThan(TRUST_NANOS);
    }

    @Test
    void aClientThatReadsItsAnswersSlowlyKeepsItsConnection() {
        for (int i = 0; i < 6; i++) {
            cluster.pass(TTL_MILLIS / 2);
            client.reads();
        }
        assertThat(client.isHungUp()).isFalse();
        cluster.pass(TTL_MILLIS + 100);
        assertThat(client.isHungUp()).isTrue();
    }

    @Test
    void aClientWhoseWatchesCannotBeSetAgainLeavesThoseOfOthersAlone() {
        var modest = new TreeClient(cluster, node);
        modest.ask(new TreeRequest.Exists("/a", true));
        setTooManyWatches();
        assertThat(node.member.part(TreePart.class).watches()).isEqualTo(1);
        modest.ask(createNode("/a"));
        assertThat(modest.output(3).get(1)).isInstanceOf(TreeOutput.Notified.class);
    }

    @Test
    void aWatchBeyondTheLimitFailsAndTheConnectionStays() {
        String path = "/" + "x".repeat(1_000_000);
        for (int i = 0; i < 4; i++) {
            client.ask(new TreeRequest.Exists(path + i, true));
        }
        client.ask(new TreeRequest.Exists(path + 0, true));
        assertThat(client.output()).filteredOn(Answered.class::isInstance)
                .map(each -> ((TreeAnswer.Nothing) ((Answered) each).answer()).error())
                .containsExactly(ErrorCode.NO_NODE, ErrorCode.NO_NODE, ErrorCode.NO_NODE,
                        ErrorCode.SYSTEM_ERROR, ErrorCode.NO_NODE);
        assertThat(client.output()).filteredOn(TreeOutput.Limited.class::isInstance).singleElement()
                .asString().contains(" 4194304 bytes", "--state-size");
    }

    @Test
    void aMemberThatStaysBehindClosesTheConnectionWithinTheTimeout() {
        node.fillDisk();
        new TreeClient(cluster, cluster.leader()).ask(createNode("/unseen"));

        for (int i = 0; i < 10; i++) {
            cluster.pass(TTL_MILLIS / 10);
            client.ask(PING);
        }

        assertThat(client.isHungUp()).isTrue();
        assertThat(node.member.guaranteedForNanos(client.session, cluster.now)).isPositive();
    }
}
