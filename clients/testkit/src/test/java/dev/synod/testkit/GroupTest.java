package dev.synod.testkit;

import static dev.synod.coordination.v1.ErrorReason.ERROR_REASON_PERMISSION_DENIED;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.synod.client.Coordination;
import dev.synod.client.CoordinationException;
import dev.synod.client.Group;
import dev.synod.client.GroupView;
import dev.synod.client.Loss;
import dev.synod.client.Operation;
import dev.synod.client.Replica;
import dev.synod.client.ReplicaView;
import dev.synod.client.Shard;
import dev.synod.client.ShardTask;
import dev.synod.client.Value;
import dev.synod.client.Watch;
import dev.synod.node.AgentNode;
import dev.synod.node.core.StartException;
import dev.synod.node.settings.Setting;
import dev.synod.node.testing.LoopbackMember;
import dev.synod.testkit.link.LinkProxy;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Groups of the Java client at a real member, and through an agent. */
@ParameterizedClass
@ValueSource(strings = {"member", "agent"})
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
@Timeout(300)
final class GroupTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Duration TTL = Duration.ofSeconds(10);

    private final boolean throughAgent;
    private final TestCluster cluster = TestCluster.start(1, List.of(
            "container:app  read,write,hold  default/orders",
            "container:app  read             default/payments",
            "agent:default  read,write,hold  default/orders",
            "agent:default  read             default/payments"));
    private final List<Coordination> clients = new ArrayList<>();
    /** The shards whose tasks run, with the identities of their replicas. */
    private final Map<Integer, String> running = new ConcurrentHashMap<>();
    private final List<String> problems = new CopyOnWriteArrayList<>();
    private final AtomicInteger starts = new AtomicInteger();
    private @Nullable AgentNode agent;

    GroupTest(String sidecar) {
        throughAgent = sidecar.equals("agent");
    }

    @BeforeEach
    void startAgent(@TempDir Path folder) throws StartException {
        if (throughAgent) {
            agent = AgentNode.start(LoopbackMember.settings(folder, "agent", "127.0.0.1")
                    .with(Setting.FORM, "agent").with(Setting.CLUSTER_NAME, "test")
                    .with(Setting.MEMBERS, cluster.member(0).process().address(Setting.LISTEN_PEERS)),
                    (code, message, cause) -> problems.add(message));
        }
    }

    @AfterEach
    void stop() {
        clients.forEach(Coordination::close);
        if (agent != null) {
            agent.close();
        }
        cluster.check();
        cluster.close();
        assertThat(problems).isEmpty();
    }

    @Test
    void replicasShareTheShardsEvenlyAndOthersFindTheirOwners() {
        for (String name : List.of("a", "b", "c")) {
            orders(connect(name), 9).value(Value.of(name + ":80")).start(counted(name, Shard::awaitSignal));
        }

        until(() -> shardsOf("a").size() == 3 && shardsOf("b").size() == 3 && shardsOf("c").size() == 3);

        Group router = orders(connect("router"), 9);
        assertThat(router.replicas()).extracting(ReplicaView::identity).containsExactly("a", "b", "c");
        int shard = router.shardOf("tenant-17");
        assertThat(router.owner(shard).orElseThrow().value().text()).isEqualTo(running.get(shard) + ":80");
        assertThat(router.shards(10).owner(shard)).isEmpty();
        assertThatThrownBy(() -> router.owner(9)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void aMovingShardKeepsItsTokenForLongerThanItsTtl() throws Exception {
        Coordination first = connect(builder("a").ttl(TTL));
        var moving = new CompletableFuture<Shard>();
        var finish = new CompletableFuture<Void>();
        orders(first, 2).start(counted("a", shard -> {
            shard.awaitSignal();
            if (moving.complete(shard)) {
                finish.join();
            }
        }));
        until(() -> shardsOf("a").size() == 2);
        orders(connect("b"), 2).start(counted("b", Shard::awaitSignal));
        Shard shard = moving.get(2, MINUTES);

        await().atMost(PATIENCE).during(TTL.plusSeconds(2)).until(shard::isMoving);

        first.values().commit().whileHeld(shard).then(Operation.put("orders", Value.of("42"))).run();
        assertThat(shardsOf("b")).isEmpty();
        finish.complete(null);
        until(() -> shardsOf("b").equals(Set.of(shard.number())));
        assertThat(shard.isHeld()).isFalse();
        assertThatThrownBy(first.values().commit().whileHeld(shard)::run)
                .isInstanceOf(CoordinationException.class);
    }

    @Test
    void aTaskThatFailsStartsAgainAndHarmsNoOtherShard() {
        var failures = new AtomicInteger();
        var signals = new AtomicInteger();
        orders(connect("a"), 3).start(counted("a", shard -> {
            shard.onLost(loss -> signals.incrementAndGet());
            if (shard.number() == 1 && failures.incrementAndGet() <= 2) {
                throw new IOException("a failure that the test expects");
            }
            shard.awaitSignal();
        }));

        until(() -> failures.get() == 3 && running.size() == 3);

        assertThat(starts).hasValue(5);
        assertThat(signals).hasValue(2);
    }

    @Test
    void aClosingClientLetsItsTasksStoreTheirPositions() {
        Coordination first = connect("a");
        orders(first, 4).start(counted("a", shard -> {
            if (shard.awaitSignal().kind() == Loss.Kind.MOVED) {
                first.values().commit().whileHeld(shard).then(Operation.put("orders", Value.of("42"))).run();
            }
        }));
        until(() -> shardsOf("a").size() == 4);
        Coordination second = connect("b");
        orders(second, 4).start(counted("b", Shard::awaitSignal));

        first.close();

        assertThat(shardsOf("a")).isEmpty();
        assertThat(second.values().get("orders")).isPresent();
        until(() -> shardsOf("b").size() == 4);
        assertThat(orders(second, 4).replicas()).extracting(ReplicaView::identity).containsExactly("b");
    }

    @Test
    void aTaskThatIgnoresAllSignalsKeepsItsShardAfterTheLeave() throws Exception {
        var stuck = new CompletableFuture<Shard>();
        var finish = new CompletableFuture<Void>();
        Replica first = orders(connect(builder("a").ttl(Duration.ofSeconds(3))), 1).start(shard -> {
            stuck.complete(shard);
            finish.join();
        });
        Shard shard = stuck.get(2, MINUTES);
        orders(connect("b"), 1).start(counted("b", Shard::awaitSignal));

        first.close();

        assertThat(shard.isHeld()).isFalse();
        assertThat(shard.stoppingFor()).isPositive();
        assertThat(shardsOf("b")).isEmpty();
        finish.complete(null);
        until(() -> shardsOf("b").size() == 1);
    }

    @Test
    void aTaskMayCloseItsOwnClient() {
        Coordination client = connect("a");
        orders(client, 1).start(counted("a", shard -> {
            client.close();
            shard.awaitSignal();
        }));
        Group router = orders(connect("router"), 1);

        until(() -> starts.get() == 1 && running.isEmpty() && router.replicas().isEmpty());
    }

    @Test
    void afterAnOutageEachReplicaHasItsPreviousShardsAndAWatchContinues() {
        for (String name : List.of("a", "b")) {
            orders(connect(name), 8).start(counted(name, Shard::awaitSignal));
        }
        var seen = new AtomicReference<>(new GroupView("", 0, List.of()));
        Watch watch = orders(connect("router"), 8).watch(seen::set);
        until(() -> watch.isCurrent() && shardsOf("a").size() == 4 && shardsOf("b").size() == 4);
        Map<Integer, String> before = Map.copyOf(running);

        cluster.member(0).kill();
        until(() -> running.isEmpty() && !watch.isCurrent());
        cluster.member(0).restart();

        until(() -> running.size() == 8);
        assertThat(running).isEqualTo(before);
        until(() -> watch.isCurrent() && seen.get().replicas().size() == 2 && before.entrySet().stream()
                .allMatch(shard -> seen.get().owner(shard.getKey())
                        .filter(owner -> owner.identity().equals(shard.getValue())).isPresent()));
    }

    @Test
    void workThatOutlastsItsTaskGetsTheSignal() throws InterruptedException {
        List<Shard> started = new CopyOnWriteArrayList<>();
        orders(connect("a"), 1).start(started::add);
        until(() -> !started.isEmpty());

        assertThat(started.getFirst().awaitSignal().kind()).isEqualTo(Loss.Kind.RELEASED);
    }

    @Test
    void aReplicaWithoutAConnectionStopsBeforeAnotherOneStarts() throws Exception {
        try (var proxy = new LinkProxy(Integer.parseInt(endpoint().split(":", -1)[1]))) {
            Replica first = orders(connect(builder("a").endpoint("127.0.0.1:" + proxy.port())), 4)
                    .start(counted("a", Shard::awaitSignal));
            until(() -> shardsOf("a").size() == 4);
            orders(connect("b"), 4).start(counted("b", Shard::awaitSignal));

            proxy.cut("");

            until(() -> shardsOf("b").size() == 4);
            assertThat(first.isJoined()).isFalse();
            proxy.heal();
            until(first::isJoined);
            first.close();
        }
    }

    @Test
    @Tag("long")
    void oneReplicaHoldsAllShardsWithoutALoss() {
        // From then on, a replica that leaves gives up its remaining shards.
        var overdue = new AtomicReference<>(Instant.MAX);
        Replica replica = orders(connect(builder("a").ttl(TTL)), 1024).start(counted("a", shard -> {
            Loss why = shard.awaitSignal();
            if (why.kind() != Loss.Kind.MOVED && Instant.now().isBefore(overdue.get())) {
                problems.add(why.text());
            }
        }));

        until(() -> running.size() == 1024);
        overdue.set(Instant.now().plus(TTL));
        replica.close();

        assertThat(running).isEmpty();
        assertThat(starts).hasValue(1024);
    }

    @Test
    void withALimitOfOneEachReplicaHasItsOwnNumber() {
        for (String name : List.of("a", "b")) {
            orders(connect(name), 16).maxShards(1).start(counted(name, Shard::awaitSignal));
        }

        until(() -> running.size() == 2);

        assertThat(running.values()).containsExactlyInAnyOrder("a", "b");
    }

    @Test
    void aClientHasOneReplicaInAGroupAtATime() throws Exception {
        Group group = connect("a").group("orders").value(Value.of("here"));
        for (int round = 0; round < 2; round++) {
            try (Replica replica = group.join()) {
                assertThat(replica.awaitJoined(PATIENCE)).isTrue();
                assertThat(group.replicas()).extracting(ReplicaView::value).containsExactly(Value.of("here"));
                assertThatThrownBy(group::join).isInstanceOf(IllegalStateException.class);
            }
            assertThat(group.replicas()).isEmpty();
        }
    }

    @Test
    void invalidSettingsAndMissingRightsFailTheStart() {
        Coordination client = connect("a");

        assertThatThrownBy(() -> orders(client, 1025).start(shard -> {})).hasMessageContaining("1025");
        assertThatThrownBy(() -> client.group("orders").value(Value.of(new byte[513])).join())
                .hasMessageContaining("512");
        assertThatThrownBy(client.group("payments")::join).isInstanceOfSatisfying(CoordinationException.class,
                denied -> assertThat(denied.reason()).isEqualTo(ERROR_REASON_PERMISSION_DENIED));
        assertThat(client.group("payments").replicas()).isEmpty();
        assertThatThrownBy(client.group("secrets")::replicas).hasMessageContaining("may not read");
    }

    private String endpoint() {
        return agent == null ? cluster.member(0).endpoint() : "127.0.0.1:" + agent.ports().ofNative();
    }

    private Coordination.Builder builder(String identity) {
        return (throughAgent ? Coordination.builder() : cluster.member(0).client("container:app"))
                .endpoint(endpoint()).identity(identity);
    }

    private Coordination connect(String identity) {
        return connect(builder(identity));
    }

    private Coordination connect(Coordination.Builder builder) {
        clients.add(builder.connect());
        return clients.getLast();
    }

    private static Group orders(Coordination client, int shards) {
        return client.group("orders").shards(shards);
    }

    /** Returns the task with a check that no other one runs for its shard. */
    private ShardTask counted(String replica, ShardTask task) {
        return shard -> {
            starts.incrementAndGet();
            String other = running.put(shard.number(), replica);
            if (other != null) {
                problems.add("%s runs at %s and at %s".formatted(shard, other, replica));
            }
            try {
                task.run(shard);
            } finally {
                running.remove(shard.number(), replica);
            }
        };
    }

    private Set<Integer> shardsOf(String replica) {
        Map<Integer, String> own = new HashMap<>(running);
        own.values().retainAll(Set.of(replica));
        return own.keySet();
    }

    private static void until(Callable<Boolean> condition) {
        await().atMost(PATIENCE).pollInterval(Duration.ofMillis(20)).until(condition);
    }
}
