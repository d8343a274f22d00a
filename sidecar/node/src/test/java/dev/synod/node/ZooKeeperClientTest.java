package dev.synod.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.synod.node.core.StartException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** ZooKeeper's own client at one whole member. */
@Tag("whole")
@ParameterizedClass
@EnumSource(Form.class)
final class ZooKeeperClientTest {
    private static final int TIMEOUT_MILLIS = 10_000;
    private static final long PATIENCE_SECONDS = 60;

    private static final List<ACL> OPEN = Collections.singletonList(new ACL(31, new Id("world", "anyone")));

    private final List<ZooKeeper> clients = new ArrayList<>();
    private final LinkedBlockingQueue<WatchedEvent> events = new LinkedBlockingQueue<>();
    private final Form form;
    private WholeMember member;

    ZooKeeperClientTest(Form form) {
        this.form = form;
    }

    @BeforeEach
    void start(@TempDir Path folder) throws StartException {
        member = new WholeMember(form, folder, 1);
    }

    @AfterEach
    void end() throws InterruptedException {
        for (ZooKeeper client : clients) {
            client.close();
        }
        member.close();
    }

    private ZooKeeper connect() throws Exception {
        var connected = new CountDownLatch(1);
        var client = new ZooKeeper("127.0.0.1:" + member.zooKeeperPort(), TIMEOUT_MILLIS, event -> {
            if (event.getState() == KeeperState.SyncConnected) {
                connected.countDown();
            }
        });
        clients.add(client);
        assertThat(connected.await(PATIENCE_SECONDS, TimeUnit.SECONDS)).isTrue();
        return client;
    }

    private WatchedEvent event() throws InterruptedException {
        WatchedEvent event = events.poll(PATIENCE_SECONDS, TimeUnit.SECONDS);
        assertThat(event).isNotNull();
        return event;
    }

    @Test
    void aClientCreatesReadsChangesAndDeletes() throws Exception {
        ZooKeeper client = connect();
        long before = System.currentTimeMillis();
        assertThat(client.create("/a", new byte[] {1}, OPEN, CreateMode.PERSISTENT))
                .isEqualTo("/a");
        assertThat(client.create("/a/item-", null, OPEN, CreateMode.EPHEMERAL_SEQUENTIAL))
                .isEqualTo("/a/item-0000000000");
        var stat = new Stat();
        assertThat(client.getData("/a", false, stat)).containsExactly(1);
        assertThat(stat.getNumChildren()).isEqualTo(1);
        assertThat(stat.getCtime()).isBetween(before - 2_000, System.currentTimeMillis() + 2_000);
        assertThat(client.setData("/a", new byte[] {2}, 0).getVersion()).isEqualTo(1);
        assertThat(client.getChildren("/a", false)).containsExactly("item-0000000000");
        assertThatThrownBy(() -> client.delete("/a", -1))
                .isInstanceOf(KeeperException.NotEmptyException.class);
        assertThatThrownBy(
                () -> client.multi(List.of(Op.delete("/a/item-0000000000", -1), Op.check("/b", 1))))
                .isInstanceOf(KeeperException.NoNodeException.class);
        client.multi(List.of(Op.delete("/a/item-0000000000", -1), Op.delete("/a", -1)));
        assertThat(client.exists("/a", false)).isNull();
    }

    @Test
    void aWatchFiresOnceAndBeforeTheChangeCanBeRead() throws Exception {
        ZooKeeper watcher = connect();
        ZooKeeper writer = connect();
        assertThat(watcher.exists("/a", events::add)).isNull();
        writer.create("/a", null, OPEN, CreateMode.PERSISTENT);
        assertThat(event().getType()).isEqualTo(EventType.NodeCreated);
        watcher.getChildren("/a", events::add);
        writer.setData("/a", new byte[1], -1);
        writer.create("/a/b", null, OPEN, CreateMode.PERSISTENT);
        assertThat(event().getType()).isEqualTo(EventType.NodeChildrenChanged);
        writer.create("/a/c", null, OPEN, CreateMode.PERSISTENT);
        watcher.getData("/a/b", events::add, null);
        writer.delete("/a/b", -1);
        assertThat(event()).extracting(WatchedEvent::getType, WatchedEvent::getPath)
                .containsExactly(EventType.NodeDeleted, "/a/b");
        assertThat(events).isEmpty();
    }

    @Test
    void theNodesOfAClientThatClosesAreGone() throws Exception {
        ZooKeeper other = connect();
        ZooKeeper client = connect();
        client.create("/mine", null, OPEN, CreateMode.EPHEMERAL);
        assertThat(other.exists("/mine", false).getEphemeralOwner()).isEqualTo(client.getSessionId());
        client.close();
        assertThat(other.exists("/mine", false)).isNull();
    }

    @Test
    void onlyAClientWithThePasswordMayReadWhatIsProtected() throws Exception {
        ZooKeeper owner = connect();
        ZooKeeper other = connect();
        owner.addAuthInfo("digest", "anna:secret".getBytes(StandardCharsets.UTF_8));
        owner.create("/secret", new byte[1], Collections.singletonList(new ACL(31, new Id("auth", ""))),
                CreateMode.PERSISTENT);
        assertThat(owner.getData("/secret", false, null)).hasSize(1);
        assertThatThrownBy(() -> other.getData("/secret", false, null))
                .isInstanceOf(KeeperException.NoAuthException.class);
    }
}
