package dev.synod.member.tree;

import static dev.synod.member.tree.TreeClient.createNode;
import static dev.synod.member.tree.TreeClient.setData;
import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.member.Cluster;
import dev.synod.member.MemberEvent;
import dev.synod.member.MemberOptions;
import dev.synod.member.SessionStatus;
import dev.synod.member.tree.TreeOutput.Answered;
import dev.synod.member.tree.TreeOutput.Change;
import dev.synod.member.tree.TreeOutput.HungUp;
import dev.synod.member.tree.TreeOutput.Notified;
import dev.synod.state.Level;
import dev.synod.state.Limits;
import dev.synod.state.Reply;
import dev.synod.state.tree.Acls;
import dev.synod.state.tree.ErrorCode;
import dev.synod.state.tree.Lifetime;
import dev.synod.state.tree.Tree;
import dev.synod.state.tree.TreeCommand;
import dev.synod.state.tree.TreeElement;
import dev.synod.state.tree.TreeImport;
import dev.synod.state.tree.TreeLevel;
import dev.synod.state.tree.TreeOperation;
import dev.synod.state.tree.TreeOutcome;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class TreeClientsTest {
    private static final TreeOutcome REFUSED = new TreeOutcome.Failed(0, ErrorCode.SYSTEM_ERROR);

    private final Cluster cluster = new Cluster(3);

    private static int length(TreeOutput output) {
        return ((TreeAnswer.OfNode) ((Answered) output).answer()).stat().dataLength();
    }

    private static ErrorCode error(TreeOutput output) {
        return ((TreeAnswer.Nothing) ((Answered) output).answer()).error();
    }

    @Test
    void aReadBetweenTwoWritesSeesTheStateBetweenThem() {
        var client = new TreeClient(cluster, cluster.follower());
        var read = new TreeRequest.GetData("/a", false);
        client.ask(read, createNode("/a"), setData("/a", 1), read, setData("/a", 2), setData("/a", 3), read);
        List<TreeOutput> output = client.output(7);
        assertThat(error(output.getFirst())).isEqualTo(ErrorCode.NO_NODE);
        assertThat(length(output.get(3))).isEqualTo(1);
        assertThat(length(output.get(6))).isEqualTo(3);
        assertThat(output).map(each -> ((Answered) each).revision()).isSorted();
    }

    @Test
    void manyReadsOfALargeNodeInOneRequestHaveALimit() {
        int dataBytes = 1_000_000;
        int reads = 1_000;
        var client = new TreeClient(cluster, cluster.leader());
        client.ask(createNode("/a"), setData("/a", dataBytes),
                new TreeRequest.ReadAll(Collections.nCopies(reads, new TreeRequest.GetData("/a", false))));
        var answer = (TreeAnswer.OfReads) ((Answered) client.output(3).getLast()).answer();
        assertThat(answer.answers()).hasSize(reads).endsWith(new TreeAnswer.Nothing(ErrorCode.SYSTEM_ERROR));
        assertThat(answer.answers()).filteredOn(TreeAnswer.OfNode.class::isInstance).hasSizeBetween(1, 10);
    }

    @Test
    void aClientIsNotifiedBeforeTheAnswerThatConfirmsTheChange() {
        var client = new TreeClient(cluster, cluster.follower());
        client.ask(new TreeRequest.Exists("/a", true), new TreeRequest.GetChildren("/", true),
                createNode("/a"));
        List<TreeOutput> output = client.output(5);
        assertThat(output.subList(2, 4)).map(each -> ((Notified) each).change())
                .containsExactly(Change.CREATED, Change.CHILDREN);
        assertThat(output.get(4)).isInstanceOf(Answered.class);
    }

    @Test
    void aDeletedNodeIsReportedOnceThoughItsDataAndItsChildrenAreWatched() {
        var client = new TreeClient(cluster, cluster.leader());
        client.ask(createNode("/a"), new TreeRequest.GetData("/a", true),
                new TreeRequest.GetChildren("/a", true),
                TreeClient.change(new TreeOperation.Delete("/a", -1)), createNode("/a"));
        assertThat(client.output(6)).filteredOn(Notified.class::isInstance).hasSize(1);
    }

    @Test
    void watchesThatAreSetAgainReportWhatTheyMissed() {
        var other = new TreeClient(cluster, cluster.leader());
        other.ask(createNode("/gone"), createNode("/changed"), createNode("/same"));
        long seen = ((Answered) other.output(3).getLast()).revision();
        other.ask(TreeClient.change(new TreeOperation.Delete("/gone", -1)), setData("/changed", 1),
                createNode("/new"), createNode("/same/child"));
        other.output(7);
        var client = new TreeClient(cluster, cluster.leader());
        client.ask(new TreeRequest.SetWatches(seen, List.of("/gone", "/changed", "/same"), List.of("/new"),
                List.of("/same"), List.of(), List.of()));
        assertThat(client.output(5))
                .map(each -> each instanceof Notified n ? n.path() + " " + n.change() : "")
                .containsExactly("/gone DELETED", "/changed DATA", "/new CREATED", "/same CHILDREN", "");
        other.ask(setData("/same", 1));
        assertThat(client.output(6).getLast()).isInstanceOfSatisfying(Notified.class,
                notified -> assertThat(notified.path()).isEqualTo("/same"));
    }

    @Test
    void aMemberWithoutAQuorumDisconnectsInsteadOfReturningStaleData() {
        Cluster.Node away = cluster.follower();
        var client = new TreeClient(cluster, away);
        client.ask(createNode("/a"));
        client.output(1);
        cluster.cut(away);
        client.ask(createNode("/b"));
        cluster.await(client::isHungUp);
        client.ask(new TreeRequest.GetData("/a", false));
        assertThat(client.output()).filteredOn(Answered.class::isInstance).hasSize(1);

        client.moveTo(cluster.leader());
        client.ask(new TreeRequest.Exists("/a", false));
        assertThat(length(client.output(1).getFirst())).isZero();
    }

    @Test
    void aSessionThatMovesLeavesItsConnectionAndKeepsItsNodes() {
        Cluster.Node first = cluster.follower();
        var client = new TreeClient(cluster, first);
        client.ask(createNode("/mine", 1));
        client.output(1);
        client.moveTo(cluster.leader());
        cluster.await(() -> first.partOutput.getLast() instanceof HungUp);
        client.ask(new TreeRequest.GetEphemerals("/"));
        assertThat(((Answered) client.output(1).getFirst()).answer())
                .isEqualTo(new TreeAnswer.OfPaths(List.of("/mine")));
    }

    @Test
    void closingASessionIsAnsweredWhenItsNodesAreGone() {
        var client = new TreeClient(cluster, cluster.follower());
        client.ask(createNode("/mine", 1), new TreeRequest.CloseSession(), createNode("/never"));
        List<TreeOutput> output = client.output(3);
        assertThat(error(output.get(1))).isEqualTo(ErrorCode.OK);
        assertThat(output.get(2)).isInstanceOf(HungUp.class);
        assertThat(Tree.of(client.node.member.state()).find("/mine")).isNull();
        cluster.pass(1_000);
        assertThat(Tree.of(cluster.leader().member.state()).find("/never")).isNull();
    }

    @Test
    void aClientThatClosesItsSessionIsNotifiedOfTheEndOfItsNodes() {
        var client = new TreeClient(cluster, cluster.follower());
        client.ask(createNode("/mine", 1), new TreeRequest.Exists("/mine", true),
                new TreeRequest.CloseSession());
        List<TreeOutput> output = client.output(5);
        assertThat(output.get(2)).isInstanceOfSatisfying(Notified.class, notified -> {
            assertThat(notified.change()).isEqualTo(Change.DELETED);
            assertThat(notified.path()).isEqualTo("/mine");
        });
        assertThat(error(output.get(3))).isEqualTo(ErrorCode.OK);
        assertThat(output.get(4)).isInstanceOf(HungUp.class);
    }

    @Test
    void aClientThatClosesItsSessionMissesNoNotificationWhileTheSessionIsSuspended() {
        Cluster.Node follower = cluster.follower();
        var client = new TreeClient(cluster, follower);
        client.ask(createNode("/mine", 1), new TreeRequest.AddWatch("/", TreeRequest.Watch.RECURSIVE));
        client.output(2);
        cluster.cut(follower);
        client.ask(new TreeRequest.CloseSession());
        cluster.await(() -> follower.member.sessionStatus(client.session) == SessionStatus.SUSPENDED);
        var other = new TreeClient(cluster, cluster.leader());
        other.ask(createNode("/other"));
        other.output(1);
        cluster.heal(follower);
        cluster.await(client::isHungUp);
        assertThat(client.output()).filteredOn(Notified.class::isInstance)
                .extracting(output -> ((Notified) output).path())
                .containsExactly("/other", "/mine");
    }

    @Test
    void aSilentClientLosesItsSessionAndOneThatOnlyPingsKeepsIt() {
        var silent = new TreeClient(cluster, cluster.follower());
        var pinging = new TreeClient(cluster, cluster.follower());
        int pings = 8;
        for (int i = 0; i < pings; i++) {
            cluster.pass(TreeClient.TTL_MILLIS / 3);
            pinging.ask(new TreeRequest.Settled(ErrorCode.OK, false));
        }
        assertThat(silent.isHungUp()).isTrue();
        assertThat(cluster.leader().member.state().session(silent.session)).isNull();
        assertThat(pinging.output()).hasSize(pings);
    }

    @Test
    void aClientThatDisconnectsKeepsItsSessionUntilItsTimeout() {
        var client = new TreeClient(cluster, cluster.follower());
        cluster.pass(TreeClient.TTL_MILLIS / 2);
        client.hangUp(TreeClient.TTL_MILLIS);
        cluster.pass(TreeClient.TTL_MILLIS / 4);
        assertThat(cluster.leader().member.state().session(client.session)).isNotNull();
        cluster.pass(TreeClient.TTL_MILLIS);
        assertThat(cluster.leader().member.state().session(client.session)).isNull();
    }

    @Test
    void theSessionOfAClientThatLeavesEndsSoonerIfItsGraceIsShort() {
        var client = new TreeClient(cluster, cluster.follower());
        client.hangUp(500);
        cluster.pass(TreeClient.TTL_MILLIS / 4);
        assertThat(cluster.leader().member.state().session(client.session)).isNull();
    }

    @Test
    void theSessionOfAClientThatLeavesRightAfterClosingItEndsAtOnce() {
        var client = new TreeClient(cluster, cluster.follower());
        client.ask(createNode("/mine", 1), new TreeRequest.CloseSession()); // waits for the node
        client.hangUp(TreeClient.TTL_MILLIS);
        cluster.pass(TreeClient.TTL_MILLIS / 4);
        assertThat(cluster.leader().member.state().session(client.session)).isNull();
    }

    @Test
    void nothingIsKeptOfAConnectionThatHasEnded() {
        Cluster.Node node = cluster.follower();
        var client = new TreeClient(cluster, node);
        assertThat(node.member.part(TreePart.class).nextDeadlineNanos()).isLessThan(Long.MAX_VALUE);
        client.hangUp(TreeClient.TTL_MILLIS);
        assertThat(node.member.part(TreePart.class).nextDeadlineNanos()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void syncWaitsForWhatOthersHaveWritten() {
        Cluster.Node follower = cluster.follower();
        var reader = new TreeClient(cluster, follower);
        var writer = new TreeClient(cluster, cluster.leader());
        writer.ask(createNode("/a"));
        writer.output(1);
        reader.ask(new TreeRequest.Sync("/"), new TreeRequest.Exists("/a", false));
        assertThat(length(reader.output(2).getLast())).isZero();
    }

    @Test
    void nodesHaveTheTimeOfDayOfTheLeader() {
        cluster.leader().step(new MemberEvent.WallClock(1_700_000_000_000L));
        var client = new TreeClient(cluster, cluster.follower());
        cluster.pass(5_000);
        client.ask(createNode("/a"));
        var outcome = ((TreeAnswer.Changed) ((Answered) client.output(1).getFirst()).answer()).outcome();
        long millis = Objects.requireNonNull(((TreeOutcome.Done) outcome).results().getFirst().stat())
                .ctimeMillis();
        assertThat(millis).isBetween(1_700_000_005_000L, 1_700_000_006_000L);
    }

    @Test
    void theLeaderDeletesEmptyContainersAndNodesWhoseTimeIsOver() {
        cluster.nodes.values().forEach(node -> node.step(new MemberEvent.WallClock(1_700_000_000_000L)));
        var client = new TreeClient(cluster, cluster.follower());
        client.ask(createNode("/container", 4), createNode("/container/child"), createNode("/unused", 4),
                TreeClient.change(new TreeOperation.Create("/short", null, Acls.OPEN, 5, 1_000)),
                TreeClient.change(new TreeOperation.Create("/long", null, Acls.OPEN, 5, 1_000_000)),
                TreeClient.change(new TreeOperation.Delete("/container/child", -1)));
        client.output(6);
        cluster.pass(70_000);
        assertThat(Objects.requireNonNull(Tree.of(cluster.leader().member.state()).find("/")).children())
                .containsExactly("long", "unused", "zookeeper");
    }

    @Test
    void whenTheStateHasUsedUpItsMemoryNewNodesAreRefusedAndOldOnesCanBeDeleted() {
        var single = new Cluster(1);
        var client = new TreeClient(single, single.leader());
        int requests = fillMemory(client);
        client.ask(createNode("/one-more"), TreeClient.change(new TreeOperation.Delete("/0-0", -1)));
        List<TreeOutput> output = client.output(requests + 2);
        assertThat(outcome(output.get(requests))).isEqualTo(REFUSED);
        assertThat(outcome(output.getLast())).isInstanceOf(TreeOutcome.Done.class);
    }

    /** Creates nodes until one is refused; returns the number of requests. */
    private static int fillMemory(TreeClient client) {
        for (int i = 0;; i++) {
            String path = "/" + i + "-";
            String rest = "x".repeat(300);
            client.ask(TreeClient.change(IntStream.range(0, 500)
                    .mapToObj(n -> new TreeOperation.Create(path + n + (n == 0 ? "" : rest), null, Acls.OPEN,
                            1, -1))
                    .toArray(TreeOperation[]::new)));
            if (outcome(client.output(i + 1).getLast()).equals(REFUSED)) {
                return i + 1;
            }
        }
    }

    private static TreeOutcome outcome(TreeOutput output) {
        return ((TreeAnswer.Changed) ((Answered) output).answer()).outcome();
    }

    @Test
    void anImportOfANodeWithALongPathThatExistsIsRefusedWithAShortenedPath() {
        Cluster.Node follower = cluster.follower();
        String name = "x".repeat(3_000);
        var client = new TreeClient(cluster, follower);
        client.ask(createNode("/" + name));
        client.output(1);
        var node = new TreeElement.OfNode("/", name, null, Acls.OPEN, 0, 0, 0, 0, 0, 0, Lifetime.PERSISTENT,
                0);
        Reply reply = follower.reply(
                new TreeCommand.PlantTree(new TreeImport(0, List.of(), List.of(node))).asCommand());
        assertThat(reply).isInstanceOfSatisfying(Reply.Refused.class, refused -> assertThat(refused.text())
                .startsWith("the node /xxx").contains("x...x").endsWith("xxx exists already"));
    }

    @Test
    void aFullDiskRefusesNewNodesAndStillDeletesOldOnes() {
        var client = new TreeClient(cluster, cluster.follower());
        client.ask(createNode("/a"));
        client.output(1);
        cluster.nodes.values().forEach(node -> node.step(new MemberEvent.DiskFull(true, 100_000)));
        client.ask(createNode("/b"));
        assertThat(((Answered) client.output(2).getLast()).answer()).isEqualTo(
                new TreeAnswer.Changed(new TreeOutcome.Failed(0, ErrorCode.SYSTEM_ERROR)));
        client.ask(TreeClient.change(new TreeOperation.Delete("/a", -1)),
                new TreeRequest.Exists("/a", false));
        assertThat(error(client.output(4).getLast())).isEqualTo(ErrorCode.NO_NODE);
    }

    @Test
    void aFullDiskRefusesOnlyTheNewNodesAmongWritesThatGoTogether() {
        var client = new TreeClient(cluster, cluster.follower());
        client.ask(createNode("/a"));
        client.output(1);
        cluster.nodes.values().forEach(node -> node.step(new MemberEvent.DiskFull(true, 100_000)));
        client.ask(new TreeRequest.Sync("/"), createNode("/b"),
                TreeClient.change(new TreeOperation.Delete("/a", -1)), createNode("/c"));
        assertThat(client.output(5).subList(2, 5)).map(each -> ((Answered) each).answer())
                .map(answer -> ((TreeAnswer.Changed) answer).outcome() instanceof TreeOutcome.Done)
                .containsExactly(false, true, false);
    }

    @Test
    void writesBehindOneThatAFullDiskRefusesTakeEffectInOrder() {
        var client = new TreeClient(cluster, cluster.follower());
        client.ask(createNode("/a"), createNode("/b"));
        client.output(2);
        cluster.nodes.values().forEach(node -> node.step(new MemberEvent.DiskFull(true, 100_000)));
        client.ask(TreeClient.change(new TreeOperation.Delete("/a", -1)));
        client.ask(createNode("/c"));
        client.ask(TreeClient.change(new TreeOperation.Delete("/b", -1)));
        client.ask(new TreeRequest.GetChildren("/", false));
        List<TreeOutput> output = client.output(6);
        assertThat(((Answered) output.get(3)).answer()).isEqualTo(
                new TreeAnswer.Changed(new TreeOutcome.Failed(0, ErrorCode.SYSTEM_ERROR)));
        assertThat(((Answered) output.getLast()).answer()).isInstanceOfSatisfying(TreeAnswer.OfChildren.class,
                found -> assertThat(found.names()).containsExactly("zookeeper"));
    }

    @Test
    void laterWritesDoNotWaitForTheAnswersToEarlierOnes() {
        var client = new TreeClient(cluster, cluster.follower());
        int writes = 20;
        for (int i = 0; i < writes; i++) {
            client.ask(createNode("/" + i)); // each in a step of its own
        }
        client.output(writes);
        long commands = Tree.of(cluster.leader().member.state()).lastWrite(client.session, 1);
        assertThat(commands).as("16 at once, and one for all that had to wait").isEqualTo(17);
    }

    @Test
    void aClientThatWritesAtALevelWithoutATreeIsDisconnected() {
        var old = new Cluster(1,
                MemberOptions.DEFAULT.knowing(Level.FIRST, TreeLevel.NODES - 1, 0, Limits.STATE_BYTES_MAX));
        var client = new TreeClient(old, old.leader());
        client.ask(new TreeRequest.Exists("/", true), createNode("/a"));
        assertThat(client.output(2).getLast()).isInstanceOfSatisfying(HungUp.class,
                hungUp -> assertThat(hungUp.why()).contains("upgrade all members"));
    }
}
