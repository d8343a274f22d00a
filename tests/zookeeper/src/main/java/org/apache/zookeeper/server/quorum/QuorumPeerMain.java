package org.apache.zookeeper.server.quorum;

import dev.synod.judges.StandIn;
import dev.synod.log.LogBackend;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;

/**
 * Runs a member with the configuration of a ZooKeeper server, until the process is ended.
 *
 * <p>Tests that restart a server wait 5 s for it, but a JVM on a busy machine can take longer to start. So
 * the member can be stopped and started within the process: by the line {@code stop} or {@code start} on the
 * port that ZooKeeper uses for administration. The answer is {@code done}.
 */
public final class QuorumPeerMain {
    private static final int TICK_MILLIS = 2_000;

    private QuorumPeerMain() {}

    /**
     * Starts the member.
     *
     * @param arguments the file {@code zoo.cfg}
     */
    public static void main(String[] arguments) throws IOException {
        LogBackend.install();
        Properties wanted = new Properties();
        try (InputStream file = Files.newInputStream(Path.of(arguments[0]))) {
            wanted.load(file);
        }
        StandIn member = start(wanted);
        int port = Integer.parseInt(wanted.getProperty("admin.serverPort"));
        try (ServerSocket control = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            while (true) {
                try (Socket caller = control.accept()) {
                    var lines = new InputStreamReader(caller.getInputStream(), StandardCharsets.UTF_8);
                    String word = new BufferedReader(lines).readLine();
                    if ("stop".equals(word)) {
                        member.close();
                    } else if ("start".equals(word)) {
                        member = start(wanted);
                        member.awaitReady();
                    } else {
                        throw new IOException("'" + word + "' is neither stop nor start");
                    }
                    caller.getOutputStream().write("done\n".getBytes(StandardCharsets.UTF_8));
                }
            }
        }
    }

    private static StandIn start(Properties wanted) throws IOException {
        Path folder = Path.of(wanted.getProperty("dataDir"));
        int port = Integer.parseInt(wanted.getProperty("clientPort"));
        // Lines such as "server.1=localhost:20001:20002:participant".
        List<String> servers = wanted.stringPropertyNames().stream()
                .filter(name -> name.startsWith("server.")).sorted().toList();
        String own = "server." + Files.readString(folder.resolve("myid")).strip();
        List<String> peers = servers.stream()
                .map(name -> "127.0.0.1:" + wanted.getProperty(name).split(":", 3)[1]).toList();
        return StandIn.start(folder, port, 2 * TICK_MILLIS, 20 * TICK_MILLIS, peers, servers.indexOf(own));
    }
}
