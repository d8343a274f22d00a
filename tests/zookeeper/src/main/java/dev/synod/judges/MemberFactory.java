package dev.synod.judges;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.zookeeper.server.ServerCnxn;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.jspecify.annotations.Nullable;

/**
 * Runs a member where ZooKeeper's tests start a server. The property {@code zookeeper.serverCnxnFactory}
 * names this class. The server that the tests create never runs: only its folder is used.
 */
public final class MemberFactory extends ServerCnxnFactory {
    private InetSocketAddress address = new InetSocketAddress(0);
    private int connectionsMax;
    private @Nullable StandIn member;

    /** ZooKeeper creates it by its name. */
    public MemberFactory() {}

    @Override
    public void configure(InetSocketAddress wanted, int connectionsOfOneAddress, int backlog, boolean tls)
            throws IOException {
        if (tls) {
            throw new IOException("members have no TLS for clients of ZooKeeper");
        }
        address = wanted;
        connectionsMax = connectionsOfOneAddress;
    }

    @Override
    public void reconfigure(InetSocketAddress wanted) {
        throw new UnsupportedOperationException("a member keeps its address");
    }

    @Override
    public void startup(ZooKeeperServer server, boolean startServer) {
        Path folder = server.getTxnLogFactory().getSnapDir().toPath();
        member = StandIn.alone(folder, address.getPort(), server.getMinSessionTimeout(),
                server.getMaxSessionTimeout());
    }

    @Override
    public void shutdown() {
        StandIn running = member;
        if (running != null) {
            member = null;
            running.close();
        }
    }

    @Override
    public void start() {}

    @Override
    public void join() {}

    @Override
    public int getLocalPort() {
        StandIn running = member;
        return running == null ? address.getPort() : running.port();
    }

    @Override
    public InetSocketAddress getLocalAddress() {
        return new InetSocketAddress(address.getAddress(), getLocalPort());
    }

    @Override
    public Iterable<ServerCnxn> getConnections() {
        return List.of();
    }

    @Override
    public int getMaxClientCnxnsPerHost() {
        return connectionsMax;
    }

    @Override
    public void setMaxClientCnxnsPerHost(int wanted) {
        connectionsMax = wanted;
    }

    @Override
    public int getSocketListenBacklog() {
        return -1;
    }

    @Override
    public void closeAll(ServerCnxn.DisconnectReason reason) {
        throw new UnsupportedOperationException("the connections belong to the member");
    }

    @Override
    public void resetAllConnectionStats() {}

    @Override
    public Iterable<Map<String, Object>> getAllConnectionInfo(boolean brief) {
        return List.of();
    }
}
