package dev.synod.testkit;

import dev.synod.client.Coordination;
import dev.synod.node.Node;
import dev.synod.node.core.StartException;
import dev.synod.node.loop.NodeStatus;
import dev.synod.node.loop.ThreadPause;
import dev.synod.node.settings.ClientFolder;
import dev.synod.node.settings.Setting;
import dev.synod.node.settings.Settings;
import dev.synod.node.testing.LoopbackMember;
import dev.synod.paxos.Role;
import java.util.UUID;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One member of a {@link TestCluster}, which a test can connect to, pause, disconnect, stop and restart. It
 * keeps its ports and its volume when it restarts.
 *
 * <p>Any thread may call the methods. They have no effect if the member is already in the requested state.
 */
public final class TestMember {
    /** The state of a member's process. */
    public enum State {
        /** The member runs. It may be disconnected from the others. */
        RUNNING,
        /** The member is paused, as by SIGSTOP. */
        PAUSED,
        /** The member has ended. */
        DOWN
    }

    private final TestCluster cluster;
    private final int index;
    private final String name;
    private final LoopbackMember process;
    private final ReentrantLock lock = new ReentrantLock();
    private @Nullable ThreadPause threadPause;
    private volatile State state = State.DOWN;
    private volatile boolean cutOff;

    TestMember(TestCluster cluster, int index, Settings settings) throws StartException {
        this.cluster = cluster;
        this.index = index;
        name = settings.memberName();
        process = new LoopbackMember(settings, (code, message, cause) -> cluster.halted(this, message, cause),
                cluster.links().from(name));
        state = State.RUNNING;
    }

    // ---- state --------------------------------------------------------------------------------------------

    /** Returns the index of the member in the cluster, from 0. */
    public int index() {
        return index;
    }

    /** Returns the name of the member, such as {@code member-0}. */
    public String name() {
        return name;
    }

    UUID uuid() {
        return process.id();
    }

    /** Returns whether the member runs, is paused or is down. */
    public State state() {
        return state;
    }

    /** Returns whether the member is disconnected from the others. */
    public boolean isPartitioned() {
        return cutOff;
    }

    /**
     * Returns whether the member considers itself the leader. A disconnected leader may do so for another
     * second.
     */
    public boolean leads() {
        NodeStatus status = status();
        return status != null && status.role() == Role.LEADER;
    }

    /** Returns the status of the member; null if it does not run. */
    @Nullable
    NodeStatus status() {
        if (state != State.RUNNING) {
            return null; // without waiting for a member that is stopping
        }
        lock.lock();
        try {
            return state == State.RUNNING ? node().status() : null;
        } finally {
            lock.unlock();
        }
    }

    LoopbackMember process() {
        return process;
    }

    Node node() {
        return process.node();
    }

    // ---- for applications ---------------------------------------------------------------------------------

    /**
     * Returns the address of the native API as {@code host:port}, which an application needs in
     * {@code SYNOD_ENDPOINT}.
     */
    public String endpoint() {
        return process.address(Setting.LISTEN_NATIVE);
    }

    /** Returns the address of the HTTP API as {@code host:port}. */
    public String httpEndpoint() {
        return process.address(Setting.LISTEN_HTTP);
    }

    /**
     * Returns the address for clients of ZooKeeper as {@code host:port}, for the connect string of the
     * client.
     */
    public String zooKeeperEndpoint() {
        return process.address(Setting.LISTEN_ZOOKEEPER);
    }

    /**
     * Returns the address for administration as {@code host:port}, for the option {@code --admin} of
     * {@code synodctl}.
     */
    public String adminEndpoint() {
        return process.address(Setting.LISTEN_ADMIN);
    }

    /**
     * Returns the builder of a client for this member. If the cluster has rules, the client is
     * {@code application}.
     */
    public Coordination.Builder client() {
        return cluster.hasRules()
                ? client(ClientFolder.APPLICATION)
                : cluster.testClients().builder().endpoint(endpoint()).identity("client of " + name());
    }

    /**
     * Returns the builder of a client for this member, with a name that the rules contain.
     *
     * @param name the name, as for {@link TestCluster#tokenFile}
     * @throws IllegalArgumentException if there is no such client, or the cluster has no rules
     */
    public Coordination.Builder client(String name) {
        return cluster.testClients().builder().endpoint(endpoint()).identity(name)
                .tokenFile(cluster.tokenFile(name));
    }

    /** Connects a client with a session to this member. The cluster closes it by force at its end. */
    public Coordination connect() {
        return client().connect();
    }

    // ---- changes to the member ----------------------------------------------------------------------------

    /**
     * Pauses the member, as SIGSTOP pauses a process, until {@link #resume}. It does not read, write or run
     * timers, but its connections stay open. Returns when the member is paused.
     *
     * @throws IllegalStateException if the member is down
     */
    public void pause() {
        lock.lock();
        try {
            requireUp("pause");
            if (state == State.RUNNING) {
                threadPause = node().standStill();
                state = State.PAUSED;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted before " + name() + " stood still", e);
        } finally {
            lock.unlock();
        }
    }

    /**
     * Resumes the member after {@link #pause}, as SIGCONT does.
     *
     * @throws IllegalStateException if the member is down
     */
    public void resume() {
        lock.lock();
        try {
            requireUp("resume");
            ThreadPause over = threadPause;
            if (over != null) {
                threadPause = null;
                over.end();
                state = State.RUNNING;
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Disconnects the member from all others, in both directions, until {@link TestCluster#heal}. The
     * connections stay open but transfer nothing, as in a network that loses packets. Applications can still
     * reach the member.
     *
     * @throws IllegalStateException if the cluster has only this member
     */
    public void partition() {
        cluster.requireOthers(this);
        cutOff = true;
        cluster.links().cut(name());
    }

    void healed() {
        cutOff = false;
    }

    /**
     * Ends the member as SIGKILL ends a process: it writes and sends nothing more, and its connections break.
     * Everything that it has acknowledged is on its volume.
     */
    public void kill() {
        end(Node::abandon);
    }

    /**
     * Stops the member as SIGTERM does: it transfers the leadership, notifies its applications, gives them a
     * second to end their calls, and closes its ports. A slow transfer or call can extend that to 10 s.
     *
     * @throws IllegalStateException if the member is paused, because a paused process does not react to the
     *     signal
     */
    public void stop() {
        if (state == State.PAUSED) {
            throw new IllegalStateException(name() + " is paused and cannot be stopped: resume() it first");
        }
        end(Node::drain);
    }

    private void end(Consumer<Node> way) {
        lock.lock();
        try {
            if (state != State.DOWN) {
                state = State.DOWN;
                threadPause = null;
                way.accept(node());
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Starts the member again after {@link #kill} or {@link #stop}, with the same volume and ports. Returns
     * when the member has read its volume; {@link TestCluster#awaitReady} waits until it is ready.
     *
     * @throws IllegalStateException if the member is not down, or cannot start
     */
    public void restart() {
        lock.lock();
        try {
            cluster.requireOpen();
            if (state != State.DOWN) {
                throw new IllegalStateException(name() + " is " + state + ": kill() or stop() it first");
            }
            process.restart();
            state = State.RUNNING;
        } catch (StartException e) {
            throw new IllegalStateException(name() + " cannot start again: " + e.getMessage(), e);
        } finally {
            lock.unlock();
        }
    }

    private void requireUp(String what) {
        cluster.requireOpen();
        if (state == State.DOWN) {
            throw new IllegalStateException(
                    "there is nothing to " + what + ": " + name() + " is down; restart() it first");
        }
    }

    @Override
    public String toString() {
        NodeStatus status = status();
        return name() + " " + state + (cutOff ? ", cut off" : "")
                + (status == null
                        ? ""
                        : ", " + status.phase() + " as " + status.role()
                                + (status.ready() ? ", ready" : ", not ready"))
                + (status == null || status.fault() == null ? "" : ", FAULTY: " + status.fault());
    }
}
