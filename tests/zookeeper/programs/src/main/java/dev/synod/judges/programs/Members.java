package dev.synod.judges.programs;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;

/** The members of the cluster that {@code synodctl dev} runs beside this program. */
final class Members {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final int ANSWER_MILLIS = 5_000;

    private final String connectionString;
    private final List<Integer> ports;

    private Members(String connectionString) {
        this.connectionString = connectionString;
        ports = Arrays.stream(connectionString.split(","))
                .map(address -> Integer.valueOf(address.substring(address.lastIndexOf(':') + 1))).toList();
    }

    /** The members that the environment names. */
    static Members ofEnvironment() {
        String addresses = System.getenv("SYNOD_ZOOKEEPER");
        if (addresses == null) {
            throw new IllegalStateException("SYNOD_ZOOKEEPER is not set: start this program with run");
        }
        return new Members(addresses);
    }

    /** The connection string for a client that may use all members. */
    String connectionString() {
        return connectionString;
    }

    /** The ports for clients of ZooKeeper, one for each member. */
    List<Integer> ports() {
        return ports;
    }

    /** Waits until all members take part, and kills the leader. It is restarted at once. */
    int killLeader() throws IOException, InterruptedException {
        await("all members to take part", () -> ports.stream().allMatch(port -> !mode(port).isEmpty()));
        await("a leader", () -> ports.stream().anyMatch(port -> mode(port).equals("leader")));
        int leader = ports.stream().filter(port -> mode(port).equals("leader")).findFirst().orElseThrow();
        process(leader).destroyForcibly();
        return leader;
    }

    /** The role of a member; empty if it does not answer or has no quorum. */
    private static String mode(int port) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress("127.0.0.1", port), ANSWER_MILLIS);
            socket.setSoTimeout(ANSWER_MILLIS);
            socket.getOutputStream().write("srvr".getBytes(US_ASCII));
            String answer = new String(socket.getInputStream().readAllBytes(), UTF_8);
            return answer.lines().filter(line -> line.startsWith("Mode: "))
                    .map(line -> line.substring("Mode: ".length())).findFirst().orElse("");
        } catch (IOException e) {
            return ""; // it is about to start
        }
    }

    private static ProcessHandle process(int port) throws IOException {
        String argument = "\0--listen-zookeeper\0localhost:" + port + "\0";
        for (ProcessHandle process : ProcessHandle.allProcesses().toList()) {
            Path commandLine = Path.of("/proc", Long.toString(process.pid()), "cmdline");
            if (Files.isReadable(commandLine) && Files.readString(commandLine).contains(argument)) {
                return process;
            }
        }
        throw new IOException("no process listens for clients of ZooKeeper on port " + port);
    }

    /** Waits for a condition; throws if it does not become true. */
    static void await(String what, BooleanSupplier condition) throws InterruptedException {
        long end = System.nanoTime() + PATIENCE.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - end > 0) {
                throw new IllegalStateException("waited " + PATIENCE.toSeconds() + " s for " + what);
            }
            Thread.sleep(20);
        }
    }
}
