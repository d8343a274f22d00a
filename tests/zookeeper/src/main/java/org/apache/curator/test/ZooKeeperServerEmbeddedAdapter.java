package org.apache.curator.test;

import dev.synod.judges.StandIn;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/** Runs a member where {@link TestingServer} and {@link TestingCluster} would run a ZooKeeper server. */
public final class ZooKeeperServerEmbeddedAdapter implements ZooKeeperMainFace {
    private volatile @Nullable StandIn member;

    /** {@link TestingZooKeeperServer} creates one for each start. */
    public ZooKeeperServerEmbeddedAdapter() {}

    @Override
    public void start(QuorumPeerConfigBuilder builder) {
        try {
            Properties wanted = builder.buildProperties();
            Path folder = Path.of(wanted.getProperty("dataDir"));
            int port = Integer.parseInt(wanted.getProperty("clientPort"));
            int sessionMin = Integer.parseInt(wanted.getProperty("minSessionTimeout"));
            int sessionMax = 20 * Integer.parseInt(wanted.getProperty("tickTime")); // as in ZooKeeper
            // Ensembles are listed as "server.1=host:peerPort:electionPort;host:clientPort".
            List<String> servers = wanted.stringPropertyNames().stream()
                    .filter(name -> name.startsWith("server.")).sorted().toList();
            if (servers.isEmpty()) {
                member = StandIn.alone(folder, port, sessionMin, sessionMax);
                return;
            }
            String own = "server." + builder.getInstanceSpec().getServerId();
            List<String> peers = servers.stream()
                    .map(name -> "127.0.0.1:" + wanted.getProperty(name).split("[:;]", 3)[1]).toList();
            member = StandIn.start(folder, port, sessionMin, sessionMax, peers, servers.indexOf(own));
        } catch (Exception e) {
            throw new FailedServerStartException(e);
        }
    }

    private StandIn running() {
        StandIn running = member;
        if (running == null) {
            throw new IllegalStateException("the member has not been started");
        }
        return running;
    }

    @Override
    public int getClientPort() {
        return running().port();
    }

    @Override
    public void kill() {
        running().kill();
    }

    @Override
    public void close() {
        StandIn running = member;
        if (running != null) {
            running.close();
        }
    }
}
