package dev.synod.cli.overview;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.synod.admin.failure.CommandException;
import dev.synod.cli.sidecar.SidecarConnection;
import dev.synod.cli.sidecar.SidecarOptions;
import dev.synod.client.Coordination;
import dev.synod.client.Shard;
import dev.synod.client.Value;
import dev.synod.coordination.v1.Cause;
import dev.synod.coordination.v1.GetOverviewResponse;
import dev.synod.coordination.v1.GetOverviewResponse.Entry;
import dev.synod.coordination.v1.GetOverviewResponse.Handover;
import dev.synod.coordination.v1.GetOverviewResponse.Member;
import dev.synod.coordination.v1.Group;
import dev.synod.coordination.v1.OverviewSelection;
import dev.synod.coordination.v1.Session;
import dev.synod.node.AgentNode;
import dev.synod.node.core.Halt;
import dev.synod.node.settings.Setting;
import dev.synod.node.testing.LoopbackMember;
import dev.synod.testkit.TestCluster;
import dev.synod.testkit.TestMember;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Overviews of real members. */
@Tag("whole")
@Timeout(300)
final class OverviewTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    /** The first overview that meets a condition. */
    private static GetOverviewResponse read(String endpoint, String prefix,
            Predicate<GetOverviewResponse> condition, String... options) {
        return read(endpoint, prefix, OverviewSelection.newBuilder(), condition, options);
    }

    private static GetOverviewResponse read(String endpoint, String prefix,
            OverviewSelection.Builder selection, Predicate<GetOverviewResponse> condition,
            String... options) {
        List<String> all = new ArrayList<>(List.of("--endpoint=" + endpoint, "--timeout=60s"));
        all.addAll(List.of(options));
        try (SidecarConnection sidecar =
                CommandLine.populateCommand(new SidecarOptions(), all.toArray(String[]::new))
                        .open()) {
            return await().atMost(PATIENCE).pollDelay(Duration.ZERO)
                    .until(() -> OverviewSource.of(sidecar, prefix).read(selection.build()), condition);
        }
    }

    private static GetOverviewResponse read(TestMember member, String prefix, String... options) {
        return read(member.endpoint(), prefix, GetOverviewResponse::getConfirmed, options);
    }

    private static GetOverviewResponse readSession(TestMember member, long session, String option) {
        return read(member.endpoint(), "", OverviewSelection.newBuilder().setSessionId(session),
                GetOverviewResponse::getConfirmed, option);
    }

    @Test
    void anExpiryStaysInTheTimelineOfABusyClusterAndAMemberWithoutAQuorumSaysSo() throws Exception {
        try (ExecutorService threads = Executors.newCachedThreadPool();
                TestCluster cluster = TestCluster.start(3);
                Coordination first = cluster.member(0).client().identity("first").connect();
                Coordination second =
                        cluster.member(1).client().identity("second").label("pod", "web-1").connect()) {
            TestMember asked = cluster.member(2);
            long token = first.lock("job").acquire(PATIENCE).fencingToken().value();
            var waiting = threads.submit(() -> second.lock("job").acquire(PATIENCE));

            GetOverviewResponse queued = read(asked.endpoint(), "",
                    it -> it.getLocksCount() == 1 && it.getLocks(0).getQueueLength() == 1);
            assertThat(OverviewViews.table(queued.getLocksList(), "lock", "holder")).containsPattern(
                    "default +job +first +%s +\\S+ m?s +%s +1: web-1".formatted(first.session().number(),
                            token));
            // A member repeats an unanswered request for a session, which can leave an unused one.
            assertThat(queued.getSessionsList()).extracting(Session::getSessionId).doesNotHaveDuplicates()
                    .containsSubsequence(first.session().number(), second.session().number());
            assertThat(queued.getSessionsList()).extracting(Session::getIdentity)
                    .containsOnly("first", "second");
            assertThat(queued.getMembersList()).hasSize(3).filteredOn(Member::getAnswering).hasSize(1);

            cluster.expireSession(first.session());
            long next = waiting.get().fencingToken().value();
            for (int i = 0; i < 60; i++) {
                second.lock("busy").acquire(PATIENCE).close();
            }
            List<Handover> handovers = read(asked, "").getHandoversList();
            assertThat(handovers).hasSize(101);
            assertThat(handovers.getFirst().getCause()).isEqualTo(Cause.CAUSE_RELEASED);
            Handover expiry = handovers.getLast();
            assertThat(expiry.getCause()).isEqualTo(Cause.CAUSE_SESSION_EXPIRED);
            assertThat(expiry.getPrevious().getIdentity()).isEqualTo("first");
            assertThat(expiry.getNext().getIdentity()).isEqualTo("second");
            assertThat(expiry.getFencingToken()).isEqualTo(next);
            assertThat(expiry.getAge().getAtLeast()).isFalse();

            asked.kill();
            asked.restart();
            cluster.awaitReady();
            GetOverviewResponse restarted = read(asked.endpoint(), "default/job",
                    it -> it.getConfirmed() && it.getMembersList().stream().allMatch(Member::getConnected));
            assertThat(restarted.getLocks(0).getHolders(0).getAge().getAtLeast()).isTrue();
            assertThat(restarted.getHandoversList()).allMatch(it -> it.getAge().getAtLeast());

            asked.partition();
            GetOverviewResponse alone = read(asked.endpoint(), "", it -> !it.getConfirmed());
            assertThat(alone.getLocksList()).extracting(Entry::getName).containsExactly("default/job");
            cluster.heal();
            cluster.member(0).kill();
            read(asked.endpoint(), "",
                    it -> !it.getMembers(0).getConnected() && it.getMembers(1).getConnected());
        }
    }

    @Test
    void aClientSeesOnlyWhatItMayRead() throws Exception {
        try (TestCluster cluster = TestCluster.start(1,
                List.of("container:admin read,write,hold,administer *",
                        "container:team read default/team/", "container:blind hold *"));
                Coordination admin = cluster.member(0).client("container:admin").connect();
                Coordination other =
                        cluster.member(0).client("container:admin").namespace("other").connect()) {
            TestMember member = cluster.member(0);
            var _ = admin.lock("team/a").acquire(PATIENCE);
            var _ = admin.lock("private").acquire(PATIENCE);
            var _ = other.lock("team/a").acquire(PATIENCE);
            for (String group : List.of("team/a", "team", "private")) {
                var _ = admin.group(group).join();
            }
            var _ = other.group("team/a").join();
            String all = "--token-file=" + cluster.tokenFile("container:admin");
            String team = "--token-file=" + cluster.tokenFile("container:team");

            assertThat(read(member, "", all).getLocksList()).extracting(Entry::getName)
                    .containsExactly("default/private", "default/team/a", "other/team/a");
            assertThat(read(member, "", all).getGroupsList()).extracting(Group::getName)
                    .containsExactly("default/private", "default/team", "default/team/a", "other/team/a");
            assertThat(read(member, "other/", all).getLocksList()).hasSize(1);
            for (String prefix : List.of("", "default/", "default/team/a")) {
                GetOverviewResponse seen = read(member, prefix, team);
                assertThat(seen.getLocksList()).extracting(Entry::getName).containsExactly("default/team/a");
                assertThat(seen.getHandoversList()).extracting(Handover::getName)
                        .containsExactly("default/team/a");
                assertThat(seen.getGroupsList()).extracting(Group::getName).containsExactly("default/team/a");
                assertThat(seen.getSessionsList()).isEmpty();
                assertThat(seen.getSessionsDenied()).isTrue();
            }
            for (var selection : List.of(OverviewSelection.newBuilder().setFilter("a"),
                    OverviewSelection.newBuilder().setName("default/team/a"))) {
                GetOverviewResponse seen =
                        read(member.endpoint(), "", selection, GetOverviewResponse::getConfirmed, team);
                assertThat(seen.getLocksList()).extracting(Entry::getName).containsExactly("default/team/a");
                assertThat(seen.getGroupsList()).extracting(Group::getName).containsExactly("default/team/a");
                assertThat(seen.getSessionsList()).isEmpty();
                assertThat(seen.toString()).doesNotContain("private", "other");
            }
            // A replica has a session of its own, whose number is the beginning of its id.
            String replica = read(member, "", team).getGroups(0).getReplicas(0).getId();
            assertThat(readSession(member, Long.parseLong(replica.split("-", -1)[0]), team).getGroupsList())
                    .extracting(Group::getName).containsExactly("default/team/a");
            GetOverviewResponse ofSession = readSession(member, admin.session().number(), team);
            assertThat(ofSession.getLocksList()).extracting(Entry::getName).containsExactly("default/team/a");
            assertThat(ofSession.getSessionsList()).isEmpty();
            var inEachNamespace = OverviewSelection.newBuilder().setPrefixMayOmitNamespace(true);
            assertThat(read(member.endpoint(), "team/", inEachNamespace, _ -> true, all).getScopeList())
                    .containsExactly("default/team/", "other/team/", "team/");
            assertThat(read(member.endpoint(), "team/", inEachNamespace, _ -> true, team).getScopeList())
                    .containsExactly("default/team/");
            assertThat(read(member.endpoint(), "other/", inEachNamespace, _ -> true, all).getScopeList())
                    .containsExactly("other/");
            assertThat(read(member, "default/private", team).toString()).doesNotContain("private");
            assertThat(read(member, "", "--token-file=" + cluster.tokenFile("container:blind")).toString())
                    .doesNotContain("team", "private");
            assertThatThrownBy(() -> read(member, "a b", all)).isInstanceOf(CommandException.class)
                    .hasMessageContaining("NAME_INVALID");
        }
    }

    @Test
    void anAgentAnswersLikeItsMember(@TempDir Path folder) throws Exception {
        List<String> halts = new CopyOnWriteArrayList<>();
        Halt halt = (code, message, cause) -> halts.add(message);
        try (LoopbackMember member = LoopbackMember
                .alone(LoopbackMember.settings(folder.resolve("volume"), "member", "127.0.0.1"), halt);
                AgentNode agent = AgentNode.start(
                        LoopbackMember.settings(folder.resolve("unused"), "agent", "127.0.0.1")
                                .with(Setting.FORM, "agent")
                                .with(Setting.MEMBERS, member.address(Setting.LISTEN_PEERS))
                                .with(Setting.NATIVE_SOCKET, folder.resolve("agent").toString()),
                        halt);
                Coordination client = Coordination.builder().endpoint("unix://" + folder.resolve("agent"))
                        .connectTimeout(PATIENCE).connect()) {
            // One name is before the locks of groups, and one after them.
            var _ = client.lock("Job").acquire(PATIENCE);
            var _ = client.lock("job").acquire(PATIENCE);
            var _ = client.group("orders").shards(120).value(Value.of("secret")).start(Shard::awaitSignal);

            GetOverviewResponse overview = read("unix://" + folder.resolve("agent"), "",
                    it -> it.getGroupsCount() == 1 && it.getGroups(0).getExceptionsCount() == 0);

            assertThat(agent.connected()).isTrue();
            assertThat(overview.getMembersList()).singleElement().matches(Member::getLeader);
            assertThat(overview.getLocksList()).as("after %s", overview.getHandoversList())
                    .extracting(Entry::getName).containsExactly("default/Job", "default/job");
            assertThat(overview.getLocks(0).getHolders(0).getClaimant().getSessionId())
                    .isEqualTo(client.session().number());
            assertThat(overview.getGroups(0).getReplicas(0).getShardsCount()).isEqualTo(120);
            assertThat(overview.toString()).doesNotContain("secret", "_synod-group");
            assertThat(overview.getHandoversList()).hasSize(2);
            assertThat(read("unix://" + folder.resolve("agent"), "",
                    OverviewSelection.newBuilder().setName("default/job"), _ -> true).getLocksList())
                    .extracting(Entry::getName).containsExactly("default/job");
        }
        assertThat(halts).isEmpty();
    }

    @Test
    void aLongListOfGroupsIsCutAndHasSomeOfEachTeam() {
        try (TestCluster cluster = TestCluster.start(1);
                Coordination client = cluster.member(0).client().connect()) {
            for (int i = 0; i < 20; i++) {
                var _ = client.group("noisy/" + i).shards(1_024).maxShards(1).start(Shard::awaitSignal);
            }
            var _ = client.group("quiet/web").join();

            GetOverviewResponse overview = read(cluster.member(0), "");

            assertThat(overview.getMoreGroups()).isTrue();
            assertThat(overview.getGroupsList()).hasSize(17).extracting(Group::getName).isSorted()
                    .contains("default/quiet/web");
            assertThat(read(cluster.member(0).endpoint(), "",
                    OverviewSelection.newBuilder().setFilter("NOISY/9"), _ -> true).getGroupsList())
                    .extracting(Group::getName).containsExactly("default/noisy/9");
        }
    }

    @Test
    void aLongListIsCutAndSaysSo() throws Exception {
        try (TestCluster cluster = TestCluster.start(1);
                Coordination client = cluster.member(0).client().identity("i".repeat(256))
                        .label("pod", "p".repeat(256)).connect()) {
            try (ExecutorService threads = Executors.newFixedThreadPool(16)) {
                for (int i = 0; i < 700; i++) {
                    String name = "n".repeat(240) + i;
                    var _ = threads.submit(() -> client.lock(name).acquire(PATIENCE));
                }
            }

            GetOverviewResponse overview = read(cluster.member(0), "");

            assertThat(overview.getMoreLocks()).isTrue();
            assertThat(overview.getLocksCount()).isBetween(500, 699);
            assertThat(overview.getSerializedSize()).isLessThan(1 << 20);
        }
    }
}
