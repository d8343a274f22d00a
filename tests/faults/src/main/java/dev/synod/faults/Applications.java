package dev.synod.faults;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.synod.client.Coordination;
import dev.synod.client.CoordinationException;
import dev.synod.client.KeyRange;
import dev.synod.e2e.judge.Moment;
import dev.synod.e2e.judge.Shown;
import dev.synod.e2e.judge.Stored;
import dev.synod.e2e.workload.Application;
import dev.synod.e2e.workload.ZooKeeperApi;
import dev.synod.launcher.Await;
import dev.synod.launcher.SidecarProcess;
import dev.synod.launcher.SidecarProcess.Port;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;

/**
 * The applications of one round after the other. Each round has a Synod namespace and a node of its own, so
 * that its history can be checked alone.
 */
final class Applications {
    private static final int RATE = 8;
    private static final int ZOOKEEPER_TIMEOUT_MILLIS = 30_000;

    private interface Use {
        void start(Application application, String namespace);
    }

    private interface Attempt<T> {
        T with(ZooKeeper tree) throws KeeperException, InterruptedException;
    }

    private final Cluster cluster;
    private final Map<String, Use> uses = new LinkedHashMap<>();
    private final List<Application> running = new ArrayList<>();
    private final List<Application> observers = new ArrayList<>();

    Applications(Cluster cluster) throws IOException {
        this.cluster = cluster;
        List<SidecarProcess> members = cluster.members;
        List<SidecarProcess> agents = cluster.agents;
        java("grpc-member-0", 10, at(Port.NATIVE, members.get(0)));
        java("grpc-member-1", 4, at(Port.NATIVE, members.get(1)));
        java("grpc-forwarded-member-2", 10, cluster.forwarded(members.get(2), Port.NATIVE));
        java("grpc-agent-0", 10, at(Port.NATIVE, agents.get(0)));
        java("grpc-forwarded-agent-1", 10, cluster.forwarded(agents.get(1), Port.NATIVE));
        java("grpc-agent-0-or-member-1", 20, at(Port.NATIVE, agents.get(0), members.get(1)));
        java("grpc-agent-1-or-others", 15, at(Port.NATIVE, agents.get(1), members.get(2), agents.get(0)));
        http("http-member-2", at(Port.HTTP, members.get(2)));
        http("http-agent-0", at(Port.HTTP, agents.get(0)));
        http("http-forwarded-agent-1", cluster.forwarded(agents.get(1), Port.HTTP));
        zookeeper("zookeeper-members", ofMembers(Port.ZOOKEEPER));
        zookeeper("zookeeper-agent-0", at(Port.ZOOKEEPER, agents.get(0)));
        zookeeper("zookeeper-forwarded-agent-1", cluster.forwarded(agents.get(1), Port.ZOOKEEPER));
    }

    private static String at(Port port, SidecarProcess... sidecars) {
        return String.join(",", List.of(sidecars).stream().map(each -> each.address(port)).toList());
    }

    private String ofMembers(Port port) {
        return at(port, cluster.members.toArray(SidecarProcess[]::new));
    }

    private void java(String name, int ttlSeconds, String endpoint) {
        uses.put(name, (application, namespace) -> {
            Supplier<Coordination.Builder> client = () -> Coordination.builder().endpoint(endpoint)
                    .namespace(namespace).identity(name).ttl(Duration.ofSeconds(ttlSeconds));
            application.useJavaClient(client);
            application.holdLocksAndChangeSessions(client);
        });
    }

    private void http(String name, String address) {
        uses.put(name, (application, namespace) -> application.useHttp(address, namespace));
    }

    private void zookeeper(String name, String servers) {
        uses.put(name, (application, namespace) -> application.useZooKeeper(servers, "/" + namespace));
    }

    /** Starts the applications of a round. */
    void start(String namespace, Consumer<String> lines) throws IOException {
        untilDone("the node of the round", tree -> tree.exists("/" + namespace, false) != null
                ? ""
                : tree.create("/" + namespace, null, ZooKeeperApi.OPEN, CreateMode.PERSISTENT));
        observers.add(new Application("observer", RATE, lines));
        observers.getLast().observe(List.of(ofMembers(Port.NATIVE).split(",")), namespace);
        for (Map.Entry<String, Use> use : uses.entrySet()) {
            running.add(new Application(use.getKey(), RATE, lines));
            use.getValue().start(running.getLast(), namespace);
        }
    }

    /** Waits until one more operation of each application has succeeded. */
    void awaitService() {
        Map<Application, Long> before = new LinkedHashMap<>();
        running.forEach(each -> before.put(each, each.acknowledged()));
        before.forEach((each, count) -> cluster.await("an operation of " + each.name() + " to succeed",
                () -> each.acknowledged() > count));
    }

    /** The operations of the current round that have succeeded. */
    long acknowledged() {
        return running.stream().mapToLong(Application::acknowledged).sum();
    }

    /** Stops the applications, and returns the values that they have left. */
    Shown finish(String namespace) throws InterruptedException {
        for (List<Application> group : List.of(running, observers)) {
            group.forEach(Application::stop);
            for (Application application : group) {
                application.awaitEnd(Await.TIMEOUT);
            }
            group.clear();
        }
        return untilDone("the last values", tree -> {
            try (Coordination client = connect(namespace)) {
                Shown shown = Shown.by(client);
                Map<String, Stored> values = new TreeMap<>(shown.values());
                tree.sync("/");
                for (String child : tree.getChildren("/" + namespace, false)) {
                    Stat stat = new Stat();
                    String value =
                            new String(tree.getData("/" + namespace + "/" + child, false, stat), UTF_8);
                    if (stat.getEphemeralOwner() == 0) {
                        values.put(child.replace(':', '/'), new Stored(value, stat.getMzxid()));
                    }
                }
                return new Shown(shown.boot(), shown.called(), Moment.now(), values);
            }
        });
    }

    /** Deletes the values and nodes of a round, so that the state does not grow. */
    void clear(String namespace) {
        untilDone("the values to be deleted", tree -> {
            if (tree.exists("/" + namespace, false) != null) {
                ZKUtil.deleteRecursive(tree, "/" + namespace, 100);
            }
            try (Coordination client = connect(namespace)) {
                return client.values().deleteAll(KeyRange.prefix(""));
            }
        });
    }

    private Coordination connect(String namespace) {
        return Coordination.builder().endpoint(ofMembers(Port.NATIVE)).namespace(namespace).withoutSession()
                .connect();
    }

    /** Repeats an attempt, because a busy machine can cause an election without any fault. */
    @SuppressWarnings("try") // an interrupted close is handled below
    private <T> T untilDone(String what, Attempt<T> attempt) {
        List<T> result = new ArrayList<>();
        cluster.await(what, () -> {
            try (ZooKeeper tree =
                    new ZooKeeper(ofMembers(Port.ZOOKEEPER), ZOOKEEPER_TIMEOUT_MILLIS, event -> {})) {
                return result.add(attempt.with(tree));
            } catch (KeeperException | CoordinationException e) {
                System.out.println("waiting for " + what + ": " + e.getMessage());
                return false;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            } catch (InterruptedException e) {
                throw new IllegalStateException("interrupted while waiting for " + what, e);
            }
        });
        return result.getFirst();
    }
}
