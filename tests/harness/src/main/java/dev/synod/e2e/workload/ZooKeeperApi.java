package dev.synod.e2e.workload;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/**
 * ZooKeeper's own client, which opens a new session when the last one has expired. A key is the name of a
 * node, and a revision is its {@code mzxid}. Not thread-safe.
 */
public final class ZooKeeperApi implements ValueApi {
    /** Allows everything. Not from {@code ZooDefs.Ids}, whose annotations javac cannot find. */
    public static final List<ACL> OPEN =
            Collections.singletonList(new ACL(ZooDefs.Perms.ALL, new Id("world", "anyone")));

    /** The beginning of the keys in the history that are nodes. */
    static final String PREFIX = "tree/";

    private static final int TIMEOUT_MILLIS = 8_000;

    /** Requests in one session. */
    interface Requests<T> {
        T send(ZooKeeper client) throws KeeperException, InterruptedException;
    }

    private final Journal journal;
    private final String servers;
    private final String top;
    private @Nullable ZooKeeper client;
    private long guaranteedUntilNanos;
    private Guarantee guarantee = new Guarantee(() -> Duration.ZERO, () -> false);
    private int versionRead;

    ZooKeeperApi(Journal journal, String servers, String top) {
        this.journal = journal;
        this.servers = servers;
        this.top = top;
    }

    String pathOf(String key) {
        return top + "/" + key.replace('/', ':');
    }

    @Override
    public Found get(String key) {
        return call(zk -> {
            zk.sync(top);
            try {
                Stat stat = new Stat();
                byte[] data = zk.getData(pathOf(key), false, stat);
                versionRead = stat.getVersion();
                return new Found(new String(data, UTF_8), stat.getMzxid());
            } catch (KeeperException.NoNodeException e) {
                return Found.NOTHING;
            }
        });
    }

    @Override
    public long put(String key, String value) {
        return write(zk -> {
            OptionalLong created = zk.exists(pathOf(key), false) == null
                    ? create(zk, key, value, CreateMode.PERSISTENT)
                    : OptionalLong.empty();
            return created.isPresent()
                    ? created.getAsLong()
                    : zk.setData(pathOf(key), value.getBytes(UTF_8), -1).getMzxid();
        });
    }

    @Override
    public OptionalLong putIf(String key, String value, long revision) {
        return write(zk -> {
            try {
                return revision == 0
                        ? create(zk, key, value, CreateMode.PERSISTENT)
                        : OptionalLong
                                .of(zk.setData(pathOf(key), value.getBytes(UTF_8), versionRead).getMzxid());
            } catch (KeeperException.BadVersionException e) {
                return OptionalLong.empty();
            }
        });
    }

    /** Returns the revision of the new node; nothing if it exists. */
    OptionalLong create(ZooKeeper zk, String key, String value, CreateMode mode)
            throws KeeperException, InterruptedException {
        try {
            Stat stat = new Stat();
            zk.create(pathOf(key), value.getBytes(UTF_8), OPEN, mode, stat);
            return OptionalLong.of(stat.getCzxid());
        } catch (KeeperException.NodeExistsException e) {
            return OptionalLong.empty();
        }
    }

    /**
     * Sends requests of which the last is a write. Its answer shows that the leader has heard from the
     * session's member. The protocol names no guarantee, but ZooKeeper's client relies on its session for two
     * thirds of the timeout after any answer. This class relies on it for half of the timeout after a write.
     */
    <T> T write(Requests<T> requests) {
        return call(zk -> {
            long sentNanos = System.nanoTime();
            T answer = requests.send(zk);
            guaranteedUntilNanos = sentNanos + Duration.ofMillis(zk.getSessionTimeout() / 2).toNanos();
            guarantee.look();
            return answer;
        });
    }

    /** A new guarantee that follows the one of the current session. */
    Guarantee guarantee() {
        ZooKeeper current = client;
        return new Guarantee(
                () -> Duration.ofNanos(client == current ? guaranteedUntilNanos - System.nanoTime() : 0),
                () -> client != current || isExpired());
    }

    private boolean isExpired() {
        return client != null && !client.getState().isAlive();
    }

    <T> T call(Requests<T> requests) {
        try {
            if (client == null) {
                client = new ZooKeeper(servers, TIMEOUT_MILLIS, event -> {});
                guaranteedUntilNanos = System.nanoTime();
                guarantee = guarantee();
            }
            return requests.send(client);
        } catch (KeeperException e) {
            if (isExpired()) {
                close();
            }
            throw new CallFailed(e.toString(), e instanceof KeeperException.ConnectionLossException
                    || e instanceof KeeperException.SessionExpiredException);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException never) {
            throw new IllegalStateException("the workload must not be interrupted", never);
        }
    }

    /** Closes the current session, and records its guarantee. */
    void close() {
        if (client == null) {
            return;
        }
        journal.write(new Entry.SessionGuaranteed(client.getSessionId(), guarantee.end()));
        if (isExpired()) {
            journal.write(new Entry.Session(client.getSessionId(), "EXPIRED"));
        }
        try {
            client.close();
        } catch (InterruptedException never) {
            throw new IllegalStateException("the workload must not be interrupted", never);
        }
        client = null;
    }
}
