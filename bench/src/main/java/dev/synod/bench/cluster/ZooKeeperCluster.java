package dev.synod.bench.cluster;

import dev.synod.launcher.Certificate;
import dev.synod.launcher.Credentials;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.net.SocketFactory;
import org.apache.zookeeper.ZooKeeper;

/**
 * ZooKeeper with the settings of its sample configuration and the heap size of its start script, but without
 * its limits of 60 connections from one address and of 40 s for a session timeout.
 */
public final class ZooKeeperCluster extends ProcessCluster {
    private static final int CLIENT_PORT = 12_181;
    private static final int TLS_PORT = 12_781;
    private static final int PEER_PORT = 12_281;
    private static final int ELECTION_PORT = 12_681;
    private static final int SESSION_MILLIS_MOST = 3_600_000;

    private final Network network;
    private final Credentials ofClients;
    private final SocketFactory sockets;
    private final int firstPort;

    /**
     * Does not start the members yet.
     *
     * @param work an empty folder
     * @param prefixes for each member, the words before its command
     * @param credentials the credentials that members use between each other
     */
    public ZooKeeperCluster(Path work, List<List<String>> prefixes, Credentials credentials, Network network)
            throws IOException {
        this.network = network;
        ofClients = network.ofClients(credentials);
        sockets = ofClients instanceof Certificate own
                ? ((JdkSslContext) SslContextBuilder.forClient().sslProvider(SslProvider.JDK)
                        .trustManager(own.certificate().toFile()).build()).context().getSocketFactory()
                : SocketFactory.getDefault();
        firstPort = ofClients instanceof Certificate ? TLS_PORT : CLIENT_PORT;
        int members = prefixes.size();
        for (int i = 0; i < members; i++) {
            Path folder = Files.createDirectories(work.resolve("member-" + i));
            Files.writeString(Files.createDirectories(folder.resolve("data")).resolve("myid"), i + "\n");
            Files.writeString(folder.resolve("zoo.cfg"),
                    configuration(i, members) + tls(i, credentials, folder));
            servers.add(new ServerProcess(folder, prefixes.get(i), List.of(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xmx1000m",
                    "-Dslf4j.provider=dev.synod.log.LogBackend", "-Dslf4j.internal.verbosity=ERROR",
                    "-Dzookeeper.jmx.log4j.disable=true",
                    "-cp", System.getProperty("java.class.path"),
                    "org.apache.zookeeper.server.quorum.QuorumPeerMain", "zoo.cfg")));
        }
    }

    private String tls(int member, Credentials credentials, Path folder) throws IOException {
        if (!(credentials instanceof Certificate(Path certificate, Path key))) {
            return "";
        }
        Path both = folder.resolve("member.pem");
        Files.writeString(both, Files.readString(key) + Files.readString(certificate));
        String forClients = ofClients instanceof Certificate ? """
                serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory
                secureClientPort=%s
                ssl.keyStore.location=%s
                ssl.clientAuth=none
                """.formatted(TLS_PORT + member, both) : "";
        return forClients + """
                sslQuorum=true
                ssl.quorum.keyStore.location=%s
                ssl.quorum.trustStore.location=%s
                """.formatted(both, both);
    }

    private String configuration(int member, int members) {
        StringBuilder text = new StringBuilder("""
                tickTime=2000
                initLimit=10
                syncLimit=5
                dataDir=data
                admin.enableServer=false
                4lw.commands.whitelist=mntr,srvr
                maxClientCnxns=0
                maxSessionTimeout=%d
                clientPortAddress=%s
                clientPort=%s
                quorumListenOnAllIPs=%s
                """.formatted(SESSION_MILLIS_MOST, network.listened, CLIENT_PORT + member,
                network == Network.DISTANT));
        for (int i = 0; i < members; i++) {
            text.append(
                    "server.%s=%s:%s:%s\n".formatted(i, network.dialled, PEER_PORT + i, ELECTION_PORT + i));
        }
        return text.toString();
    }

    @Override
    public String name() {
        return "ZooKeeper";
    }

    @Override
    public String version() {
        return ZooKeeper.class.getPackage().getImplementationVersion();
    }

    private static Question monitor(int member) {
        return new Question(CLIENT_PORT + member, "mntr");
    }

    /** Until it is ready, the member answers that it does not serve requests. */
    @Override
    public boolean serves(int member) {
        return monitor(member).answer().contains("zk_server_state");
    }

    @Override
    public boolean leads(int member) {
        String answer = monitor(member).answer();
        return answer.contains("zk_server_state\tleader") || answer.contains("zk_server_state\tstandalone");
    }

    @Override
    public long syncs(int member) throws IOException {
        return (long) monitor(member).number("zk_cnt_fsynctime");
    }

    /** The epoch, which is the upper half of the id of the last transaction. */
    @Override
    public long term(int member) {
        String name = "Zxid: ";
        return new Question(CLIENT_PORT + member, "srvr").answer().lines()
                .filter(line -> line.startsWith(name))
                .map(line -> Long.decode(line.substring(name.length())) >> Integer.SIZE).findFirst()
                .orElse(0L); // it does not serve at the moment
    }

    @Override
    public Client connect(int member) throws Exception {
        return new ZooKeeperClient(String.join(",", network.addresses(member, members(), firstPort)),
                ofClients, true);
    }

    @Override
    public Holder openHolder(String lock) throws IOException {
        return new ZooKeeperHolder(sockets,
                shuffledMembers().stream().map(member -> firstPort + member).toList(), lock);
    }

    @Override
    public AutoCloseable openSessions(int member, int count) throws IOException {
        return new ZooKeeperSessions(CLIENT_PORT + member, count);
    }

    @Override
    public void leaveSessions(int member, int count) throws IOException {
        ZooKeeperSessions.leave(CLIENT_PORT + member, count, SESSION_MILLIS_MOST);
    }

    @Override
    public boolean servesZooKeeper() {
        return true;
    }

    @Override
    public Client connectZooKeeper(int member) throws Exception {
        return new ZooKeeperClient("127.0.0.1:" + (CLIENT_PORT + member), new Credentials.None(), false);
    }
}
