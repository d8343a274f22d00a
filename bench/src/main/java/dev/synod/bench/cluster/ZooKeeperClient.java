package dev.synod.bench.cluster;

import dev.synod.launcher.Certificate;
import dev.synod.launcher.Credentials;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.retry.RetryNTimes;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.ClientCnxnSocketNetty;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;

/** Uses Curator for locks, and for values directly the client of ZooKeeper, which Curator would only wrap. */
final class ZooKeeperClient implements Client {
    private static final int SESSION_MILLIS = 10_000;
    private static final int CONNECT_SECONDS = 60;

    private final CuratorFramework curator;
    private final boolean syncs;
    private volatile SessionHealth worst = SessionHealth.STEADY;

    /** @param syncs whether reads include all writes that were acknowledged before */
    ZooKeeperClient(String address, Credentials credentials, boolean syncs) throws InterruptedException {
        this.syncs = syncs;
        var settings = new ZKClientConfig();
        if (credentials instanceof Certificate own) {
            settings.setProperty(ZKClientConfig.SECURE_CLIENT, "true");
            settings.setProperty(ZKClientConfig.ZOOKEEPER_CLIENT_CNXN_SOCKET,
                    ClientCnxnSocketNetty.class.getName());
            settings.setProperty("zookeeper.ssl.trustStore.location", own.certificate().toString());
            settings.setProperty("zookeeper.ssl.trustStore.type", "PEM");
        }
        curator = CuratorFrameworkFactory.newClient(address, SESSION_MILLIS,
                (int) TimeUnit.SECONDS.toMillis(CONNECT_SECONDS), new RetryNTimes(100, 100), settings);
        curator.getConnectionStateListenable().addListener((_, state) -> {
            if (!state.isConnected() && worst != SessionHealth.LOST) {
                worst = state == ConnectionState.LOST ? SessionHealth.LOST : SessionHealth.DOUBTED;
            }
        });
        curator.start();
        if (!curator.blockUntilConnected(CONNECT_SECONDS, TimeUnit.SECONDS)) {
            curator.close();
            throw new IllegalStateException("no connection to ZooKeeper at " + address + " within "
                    + CONNECT_SECONDS + " s");
        }
    }

    private ZooKeeper handle() {
        try {
            return curator.getZookeeperClient().getZooKeeper();
        } catch (Exception e) {
            throw new IllegalStateException("Curator does not return its ZooKeeper client", e);
        }
    }

    private static void settle(CompletableFuture<Boolean> answer, int code) {
        if (code == KeeperException.Code.OK.intValue()) {
            answer.complete(true);
        } else {
            answer.completeExceptionally(KeeperException.create(KeeperException.Code.get(code)));
        }
    }

    @Override
    public CompletableFuture<?> create(String key, byte[] value) {
        CompletableFuture<Boolean> answer = new CompletableFuture<>();
        try {
            curator.create().orSetData()
                    .inBackground((_, event) -> settle(answer, event.getResultCode()))
                    .forPath("/" + key, value);
        } catch (Exception e) {
            answer.completeExceptionally(e);
        }
        return answer;
    }

    @Override
    public CompletableFuture<?> write(String key, byte[] value) {
        CompletableFuture<Boolean> answer = new CompletableFuture<>();
        handle().setData("/" + key, value, -1, (code, path, context, stat) -> settle(answer, code), null);
        return answer;
    }

    /** Sends a sync before a linearizable read, because the member may be behind. Both are sent together. */
    @Override
    public CompletableFuture<?> read(String key) {
        CompletableFuture<Boolean> answer = new CompletableFuture<>();
        ZooKeeper handle = handle();
        if (syncs) {
            handle.sync("/" + key, (code, path, context) -> {}, null);
        }
        handle.getData("/" + key, false, (code, path, context, data, stat) -> settle(answer, code), null);
        return answer;
    }

    @Override
    public Held lock(String name) throws Exception {
        var lock = new InterProcessMutex(curator, "/locks/" + name);
        lock.acquire();
        return lock::release;
    }

    @Override
    public SessionHealth worstHealth() {
        return worst;
    }

    @Override
    public Held lead(String election) throws Exception {
        LeaderLatch latch = new LeaderLatch(curator, "/elections/" + election);
        latch.start();
        latch.await();
        return latch::close;
    }

    @Override
    public void watch(String key, Runnable changed) throws Exception {
        handle().addWatch("/" + key, event -> {
            if (event.getType() == Watcher.Event.EventType.NodeDataChanged) {
                changed.run();
            }
        }, AddWatchMode.PERSISTENT);
    }

    @Override
    public void close() {
        curator.close();
    }
}
