package dev.synod.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import com.google.protobuf.util.JsonFormat;
import dev.synod.coordination.v1.BreakLockRequest;
import dev.synod.coordination.v1.CheckFencingTokenRequest;
import dev.synod.coordination.v1.ClaimKind;
import dev.synod.coordination.v1.CommitRequest;
import dev.synod.coordination.v1.ControlGroupRequest;
import dev.synod.coordination.v1.FencingTokenState;
import dev.synod.coordination.v1.GetGroupRequest;
import dev.synod.coordination.v1.GetOverviewRequest;
import dev.synod.coordination.v1.Group;
import dev.synod.coordination.v1.GroupAction;
import dev.synod.coordination.v1.GroupReplica;
import dev.synod.coordination.v1.GroupServiceGrpc;
import dev.synod.coordination.v1.ListGroupsRequest;
import dev.synod.coordination.v1.ListGroupsResponse;
import dev.synod.coordination.v1.ListLocksRequest;
import dev.synod.coordination.v1.LockServiceGrpc;
import dev.synod.coordination.v1.OverviewServiceGrpc;
import dev.synod.coordination.v1.PutValueRequest;
import dev.synod.coordination.v1.ShardState;
import dev.synod.coordination.v1.ValueServiceGrpc;
import dev.synod.coordination.v1.WatchGroupRequest;
import dev.synod.coordination.v1.WatchGroupResponse;
import dev.synod.node.core.StartException;
import dev.synod.node.settings.Setting;
import io.grpc.StatusRuntimeException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Groups at a real member, and through an agent. Cases that do not depend on the path of the calls run in one
 * form. {@code GroupClaimTest} has the cases that need a clock.
 */
@Tag("whole")
@Timeout(180)
@Execution(ExecutionMode.CONCURRENT)
final class GroupTest {
    private static final int REPLICA = 1;
    private static final int SHARD = 2;

    @TempDir Path folder;

    private final List<AutoCloseable> connections = new ArrayList<>();
    @SuppressWarnings("NullAway.Init") // each test starts it
    private WholeMember sidecar;

    private void start(Form form) throws StartException {
        sidecar = new WholeMember(form, folder, Map.of());
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable connection : connections) {
            connection.close();
        }
        sidecar.close();
    }

    private HoldLines connect(String identity, String... headers) throws Exception {
        var client = new HoldLines(sidecar.ports().ofHttp(), headers);
        connections.add(client);
        return client.open(identity);
    }

    /** Joins a group with one shard. A replica that had it before does not wait for others. */
    private static HoldLines join(HoldLines client, String name, String previous) throws IOException {
        client.hold(REPLICA, "'group':{'name':'%s','shards':1,'previousShards':[%s]},'value':'aGk='"
                .formatted(name, previous));
        client.granted(REPLICA);
        client.hold(SHARD, "'shardOf':'%s'".formatted(name));
        return client;
    }

    private Group group(String name) {
        return GroupServiceGrpc.newBlockingStub(sidecar.channel)
                .getGroup(GetGroupRequest.newBuilder().setName(name).build()).getGroup();
    }

    /** Reads the lines of a new watch until the group meets a condition. */
    private Group watchUntil(String name, Predicate<Group> condition) throws IOException {
        URLConnection watch = URI.create("http://127.0.0.1:%s/v1/observe-group/%s"
                .formatted(sidecar.ports().ofHttp(), name)).toURL().openConnection();
        try (var in =
                new BufferedReader(new InputStreamReader(watch.getInputStream(), StandardCharsets.UTF_8))) {
            while (true) {
                WatchGroupResponse.Builder message = WatchGroupResponse.newBuilder();
                JsonFormat.parser().merge(in.readLine(), message);
                if (message.hasGroup() && condition.test(message.getGroup())) {
                    return message.getGroup();
                }
            }
        }
    }

    private FencingTokenState check(JsonObject granted) {
        var request = CheckFencingTokenRequest.newBuilder();
        request.getFenceBuilder().setKind(ClaimKind.CLAIM_KIND_LOCK)
                .setName(granted.get("lock").getAsString())
                .setFencingToken(granted.get("fencingToken").getAsLong());
        return LockServiceGrpc.newBlockingStub(sidecar.channel).checkFencingToken(request.build()).getState();
    }

    private void put(String key, int bytes) {
        ValueServiceGrpc.newBlockingStub(sidecar.channel).putValue(
                PutValueRequest.newBuilder().setKey(key).setValue(ByteString.copyFrom(new byte[bytes]))
                        .build());
    }

    @ParameterizedTest
    @EnumSource
    void aReplicaThatLeavesKeepsItsShardUntilItsWorkHasEnded(Form form) throws Exception {
        start(form);
        HoldLines old = join(connect("old"), "orders", "0");
        JsonObject first = old.next("granted");
        HoldLines next = join(connect("new"), "orders", "");

        old.drop(REPLICA);
        assertThat(old.next("stop").get("reason").getAsString()).isEqualTo("MOVED");
        Group moving = watchUntil("orders", group -> group.getExceptionsCount() > 0);
        assertThat(moving.getExceptions(0).getState()).isEqualTo(ShardState.SHARD_STATE_MOVING);
        assertThat(moving.getReplicas(0).getAwaitedShardsList()).containsExactly(0);
        assertThat(check(first)).isEqualTo(FencingTokenState.FENCING_TOKEN_STATE_VALID);
        old.drop(SHARD);

        assertThat(old.ended(SHARD)).startsWith("DROPPED");
        assertThat(old.ended(REPLICA)).startsWith("DROPPED");
        assertThat(next.granted(SHARD)).isGreaterThan(first.get("fencingToken").getAsLong());
        assertThat(group("orders").getReplicasList()).singleElement().satisfies(replica -> {
            assertThat(replica.getIdentity()).isEqualTo("new");
            assertThat(replica.getValue().toStringUtf8()).isEqualTo("hi");
            assertThat(replica.getShardsList()).containsExactly(0);
        });
    }

    @Test
    void aFailureIsShownAndTheWorkStartsAgain() throws Exception {
        start(Form.AGENT);
        HoldLines client = join(connect("web"), "orders", "0");
        long token = client.granted(SHARD);

        client.send("{'drop':{'id':2,'outcome':'JOB_OUTCOME_FAILED','error':'no table\\nat line 1'}}");
        client.ended(SHARD);
        client.hold(SHARD, "'shardOf':'orders'");

        assertThat(client.granted(SHARD)).isGreaterThan(token);
        Group group = watchUntil("orders", shown -> shown.getExceptionsCount() > 0);
        assertThat(group.getExceptions(0).getState()).isEqualTo(ShardState.SHARD_STATE_FAILING);
        assertThat(group.getReplicas(0).getError()).isEqualTo("shard 0: no table");
    }

    private List<Integer> control(String name, GroupAction action, int shard) {
        return GroupServiceGrpc.newBlockingStub(sidecar.channel)
                .controlGroup(ControlGroupRequest.newBuilder().setName(name).setAction(action).setShard(shard)
                        .build())
                .getShardsList();
    }

    @ParameterizedTest
    @EnumSource
    void aPausedShardStopsAndStartsOnlyWhenItIsResumed(Form form) throws Exception {
        start(form);
        HoldLines client = join(connect("web"), "orders", "0");
        long token = client.granted(SHARD);

        assertThat(control("orders", GroupAction.GROUP_ACTION_PAUSE, 0)).containsExactly(0);

        assertThat(client.next("stop").toString()).contains("paused");
        client.drop(SHARD);
        client.ended(SHARD);
        client.hold(SHARD, "'shardOf':'orders'");
        Group paused = watchUntil("orders", group -> group.getReplicas(0).getShardsCount() == 0);
        assertThat(paused.getExceptions(0).getState()).isEqualTo(ShardState.SHARD_STATE_PAUSED);
        assertThat(control("orders", GroupAction.GROUP_ACTION_PAUSE, 0)).isEmpty();
        assertThat(control("orders", GroupAction.GROUP_ACTION_RETRY, 0)).isEmpty();
        client.ping();

        assertThat(control("orders", GroupAction.GROUP_ACTION_RESUME, 0)).containsExactly(0);
        assertThat(client.granted(SHARD)).isGreaterThan(token);
    }

    @Test
    void retriesEndBackoffsThatTogetherWouldOutlastTheTest() throws Exception {
        start(Form.AGENT);
        HoldLines client = join(connect("web"), "orders", "0");
        for (int round = 1; round <= 12; round++) {
            int failures = round;
            client.granted(SHARD);
            client.send("{'drop':{'id':2,'outcome':'JOB_OUTCOME_FAILED','error':'no table'}}");
            client.ended(SHARD);
            client.hold(SHARD, "'shardOf':'orders'");
            watchUntil("orders", group -> group.getShardDetailsCount() > 0
                    && group.getShardDetails(0).getFailures() == failures);

            control("orders", GroupAction.GROUP_ACTION_RETRY, 0);
        }
    }

    @Test
    void aGroupWhoseReplicasHaveDiedIsStillShown() throws Exception {
        start(Form.AGENT);
        HoldLines client = join(connect("web"), "orders", "0");
        client.granted(SHARD);

        client.send("{'close':{}}");

        Group group = watchUntil("orders", shown -> shown.getReplicasCount() == 0);
        assertThat(group.getHasPlan()).isTrue();
        watchUntil("orders", shown -> shown.getExceptions(0).getState() == ShardState.SHARD_STATE_UNCLAIMED);
        assertThat(pages("", 100)).flatMap(ListGroupsResponse::getGroupsList).map(Group::getName)
                .containsExactly("orders");
        assertThat(OverviewServiceGrpc.newBlockingStub(sidecar.channel)
                .getOverview(GetOverviewRequest.getDefaultInstance()).getGroupsList()).map(Group::getName)
                .containsExactly("default/orders");
    }

    @ParameterizedTest
    @EnumSource
    void aReplicaThatLeavesAtOnceIsNotTakenForDead(Form form) throws Exception {
        start(form);
        HoldLines client = connect("web");
        client.hold(REPLICA, "'group':{'name':'orders','shards':1024,'maxShards':1,'previousShards':[0]}");
        client.granted(REPLICA);
        client.hold(SHARD, "'shardOf':'orders'");
        client.granted(SHARD);

        client.drop(REPLICA);
        client.drop(SHARD);

        await().atMost(Cluster.PATIENCE).until(() -> !group("orders").getHasPlan());
    }

    @Test
    void replicasWithTheSameIdentityAndValueAreMarked() throws Exception {
        start(Form.MEMBER);
        for (String identity : List.of("other", "web", "web")) {
            join(connect(identity), "orders", "");
        }

        assertThat(group("orders").getReplicasList()).map(GroupReplica::getHasTwin).containsExactly(false,
                true, true);
    }

    @Test
    void anActionThatIsImpossibleAndAWriteToAPlanAreRefused() throws Exception {
        start(Form.MEMBER);
        HoldLines client = join(connect("web"), "orders", "0");
        client.granted(SHARD);
        client.hold(3, "'group':{'name':'listed'}");
        client.granted(3);
        GroupAction pause = GroupAction.GROUP_ACTION_PAUSE;
        var commit = CommitRequest.newBuilder();
        commit.addSuccessBuilder().getPutBuilder().setKey("_synod-group/a/b/plan");

        assertThatThrownBy(() -> control("missing", pause, 0)).hasMessageStartingWith("NOT_FOUND");
        assertThatThrownBy(() -> control("listed", pause, 0)).hasMessageContaining("it has no shards");
        assertThatThrownBy(() -> control("orders", pause, 1)).hasMessageContaining("allowed: 0 to 0");
        assertThatThrownBy(() -> control("orders", GroupAction.GROUP_ACTION_UNSPECIFIED, 0))
                .hasMessageContaining("allowed: 1 to 3");
        assertThatThrownBy(() -> put("_synod-group/orders/plan", 1)).hasMessageContaining("records of");
        assertThatThrownBy(() -> ValueServiceGrpc.newBlockingStub(sidecar.channel).commit(commit.build()))
                .hasMessageContaining("records of");
    }

    @ParameterizedTest
    @EnumSource
    void aBrokenLockEndsTheHoldOfItsShardOnly(Form form) throws Exception {
        start(form);
        HoldLines client = join(connect("web"), "orders", "0");
        String lock = client.next("granted").get("lock").getAsString();

        LockServiceGrpc.newBlockingStub(sidecar.channel)
                .breakLock(BreakLockRequest.newBuilder().setName(lock).setReason("it hangs").build());

        assertThat(client.ended(SHARD)).startsWith("BROKEN: shard 0 of the group orders")
                .contains("it hangs");
        client.hold(SHARD, "'shardOf':'orders'");
        assertThat(client.granted(SHARD)).isPositive();
    }

    @Test
    void aReplicaJoinsAndTakesOverWhenValuesAreRefused() throws Exception {
        start(Form.MEMBER);
        HoldLines old = join(connect("old"), "orders", "0");
        old.granted(SHARD);
        int key = 0;
        for (int bytes = 1 << 20; bytes > 1;) {
            try {
                put("fill/" + key++, bytes);
            } catch (StatusRuntimeException full) {
                bytes /= 2;
            }
        }

        HoldLines next = join(connect("new"), "orders", "");
        old.send("{'close':{}}");

        assertThat(next.granted(SHARD)).isPositive();
    }

    @Test
    void oneReplicaHoldsAllShardsAndLeavesNothingBehind() throws Exception {
        start(Form.AGENT);
        HoldLines client = connect("web");
        client.hold(REPLICA, "'group':{'name':'orders','shards':1024}");
        client.granted(REPLICA);
        for (int id = 2; id < 1_026; id++) {
            client.hold(id, "'shardOf':'orders'");
            client.granted(id);
        }
        assertThat(group("orders").getReplicas(0).getShardsCount()).isEqualTo(1_024);

        client.drop(REPLICA);
        for (JsonObject line = client.next(); !isEndOfReplica(line); line = client.next()) {
            if (line.has("stop")) {
                client.drop(line.getAsJsonObject("stop").get("id").getAsInt());
            }
        }

        assertThat(group("orders").getReplicasList()).isEmpty();
        watchUntil("orders", group -> !group.getHasPlan());
        assertThat(LockServiceGrpc.newBlockingStub(sidecar.channel)
                .listLocks(ListLocksRequest.getDefaultInstance()).getLocksList()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void allWatchesOfTwoGroupsSeeTheEndOfAReplica(Form form) throws Exception {
        start(form);
        HoldLines client = connect("web");
        List<String> names = List.of("a", "b");
        for (int i = 0; i < names.size(); i++) {
            client.hold(1 + i, "'group':{'name':'%s','shards':1024}".formatted(names.get(i)));
            client.granted(1 + i);
        }
        List<Iterator<WatchGroupResponse>> watches = IntStream.range(0, 100)
                .mapToObj(i -> GroupServiceGrpc.newBlockingStub(sidecar.channel)
                        .watchGroup(WatchGroupRequest.newBuilder().setName(names.get(i % 2)).build()))
                .toList();
        assertThat(watches).map(watch -> watch.next().getGroup().getReplicasCount()).containsOnly(1);

        client.send("{'close':{}}");

        assertThat(watches).allMatch(watch -> Stream.generate(watch::next)
                .anyMatch(message -> message.hasGroup() && message.getGroup().getReplicasCount() == 0));
    }

    private static boolean isEndOfReplica(JsonObject line) {
        return line.has("ended") && line.getAsJsonObject("ended").get("id").getAsInt() == REPLICA;
    }

    @Test
    void groupsAreListedInPagesWithoutOtherValuesUnderTheirPrefix() throws Exception {
        start(Form.AGENT);
        HoldLines client = connect("web");
        int id = 0;
        for (String name : List.of("a", "a/replica-x", "b", "c")) {
            client.hold(++id, "'group':{'name':'%s'}".formatted(name));
            client.granted(id);
        }
        sidecar.store("_synod-group/a/replica-1-forged", new byte[1]);
        sidecar.store("_synod-group/bb/replica-1-forged", new byte[1]);
        sidecar.store("_synod-group/x", new byte[1]);

        assertThat(pages("", 1)).flatMap(ListGroupsResponse::getGroupsList)
                .allMatch(group -> group.getReplicasCount() == 1).map(Group::getName)
                .containsExactly("a", "a/replica-x", "b", "c");
        assertThat(pages("a/", 100)).flatMap(ListGroupsResponse::getGroupsList).map(Group::getName)
                .containsExactly("a/replica-x");
    }

    @Test
    void manyOtherValuesEndAPageInsteadOfStallingTheMember() throws Exception {
        start(Form.MEMBER);
        join(connect("web"), "b", "0");
        for (int i = 0; i < 300; i++) {
            sidecar.store("_synod-group/a/other-" + i, new byte[1]);
        }

        assertThat(pages("", 100)).map(ListGroupsResponse::getGroupsCount).containsExactly(0, 1);
    }

    private List<ListGroupsResponse> pages(String prefix, int size) {
        List<ListGroupsResponse> pages = new ArrayList<>();
        var request = ListGroupsRequest.newBuilder().setPrefix(prefix).setPageSize(size);
        do {
            pages.add(GroupServiceGrpc.newBlockingStub(sidecar.channel).listGroups(request.build()));
            request.setPageToken(pages.getLast().getNextPageToken());
        } while (!request.getPageToken().isEmpty());
        return pages;
    }

    @Test
    void aClientThatJoinsManyLargeGroupsIsLimitedByTheMemoryForHolds() throws Exception {
        start(Form.MEMBER);
        HoldLines client = connect("web");
        String name = "g".repeat(180);
        for (int id = 1; id <= 4; id++) {
            client.hold(id, "'group':{'name':'%s%s','shards':1024}".formatted(name, id));
        }

        JsonObject line = client.next();
        while (!line.has("warning")) {
            if (line.has("granted")) { // a client that stops asking for shards gets another warning
                int id = line.getAsJsonObject("granted").get("id").getAsInt();
                client.hold(id + 4, "'shardOf':'%s%s'".formatted(name, (id - 1) % 4 + 1));
            }
            line = client.next();
        }

        assertThat(line.toString()).contains("takes no further shard: its sidecar has no memory");
    }

    @Test
    void badSettingsAreRefusedWithTheirLimits() throws Exception {
        start(Form.MEMBER);
        HoldLines client = join(connect("web"), "joined", "0");
        client.granted(SHARD);
        Map<String, String> refusals = Map.of(
                "'group':{'name':'g','shards':1025}", "shards is 1025; allowed: 0 to 1024",
                "'group':{'name':'g','maxShards':1}", "set shards too",
                "'group':{'name':'g','shards':4,'previousShards':[4]}", "outside the 4 shards",
                "'group':{'name':'g'},'value':'%s'".formatted("A".repeat(700)), "at most 512",
                "'group':{'name':'g'},'wait':'1s'", "remove shared, permits and wait",
                "'group':{'name':'%s'}".formatted("g".repeat(185)), "at most 184",
                "'group':{'name':'joined/shard-1'}", "choose another name",
                "'shardOf':'a b'", "NAME_INVALID",
                "'group':{'name':'joined'}", "GROUP_ALREADY_JOINED");

        for (var refusal : refusals.entrySet()) {
            client.hold(3, refusal.getKey());
            assertThat(client.ended(3)).contains(refusal.getValue());
        }
    }

    @ParameterizedTest
    @EnumSource
    void aReplicaNeedsTheRightsToReadWriteAndHoldItsGroup(Form form) throws Exception {
        Path tokens = Files.createDirectory(folder.resolve("clients"));
        Files.writeString(tokens.resolve("billing"), "of-billing");
        Path rules = Files.writeString(folder.resolve("rules"), """
                container:billing read,write,hold default/billing/
                container:billing read,write      default/unheld/
                agent:default     read,write,hold default/billing/
                agent:default     read,write      default/unheld/
                """);
        sidecar = new WholeMember(form, folder,
                Map.of(Setting.CLIENT_TOKENS, tokens.toString(), Setting.ACCESS_FILE, rules.toString()));
        HoldLines client =
                join(connect("billing", "Authorization: Bearer of-billing"), "billing/orders", "0");
        assertThat(client.granted(SHARD)).isPositive();

        for (String name : List.of("sales/orders", "unheld/orders")) {
            client.hold(3, "'group':{'name':'%s','shards':1}".formatted(name));
            assertThat(client.ended(3)).startsWith("PERMISSION_DENIED");
        }
        assertThatThrownBy(() -> group("billing/orders")).isInstanceOf(StatusRuntimeException.class);
        assertThatThrownBy(() -> control("billing/orders", GroupAction.GROUP_ACTION_PAUSE, 0))
                .isInstanceOf(StatusRuntimeException.class);

        client.hold(3, "'lock':'_synod-group/billing/count-1'");
        assertThat(client.ended(3)).as("a lock of the group billing").startsWith("PERMISSION_DENIED");
    }
}
