package dev.synod.bench;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The machine of the measurement, with the two costs that no system can avoid.
 *
 * @param syncMicros the median time until a majority of the members could have synced a write
 * @param roundTripMicros the median time to send a byte and its answer over loopback
 */
record Machine(
        String processor, int processors, long memoryGib, String kernel, String fileSystem, double syncMicros,
        double roundTripMicros) {
    private static final int ROUND_TRIPS = 1_000;

    /** Measures this machine. The disk is that of an existing folder. */
    static Machine look(Path folder, int members) throws IOException, InterruptedException {
        return new Machine(line("/proc/cpuinfo", "model name"), Runtime.getRuntime().availableProcessors(),
                Long.parseLong(line("/proc/meminfo", "MemTotal").replaceAll("\\D", "")) >> 20,
                System.getProperty("os.name") + " " + System.getProperty("os.version"),
                Files.getFileStore(folder).type(), Syncs.majorityMicros(folder, members),
                measureRoundTrip(InetAddress.getLoopbackAddress()));
    }

    private static String line(String file, String name) throws IOException {
        return Files.readAllLines(Path.of(file)).stream().filter(line -> line.startsWith(name))
                .map(line -> line.substring(line.indexOf(':') + 1).strip()).findFirst().orElse("unknown");
    }

    /** The median time in microseconds, to an address that leads back to this network namespace. */
    static double measureRoundTrip(InetAddress host) throws IOException, InterruptedException {
        List<Double> seen = new ArrayList<>();
        try (ServerSocket server = new ServerSocket(0);
                Socket near = new Socket(host, server.getLocalPort());
                Socket far = server.accept()) {
            near.setTcpNoDelay(true);
            far.setTcpNoDelay(true);
            Thread echo = Thread.ofPlatform().start(() -> {
                try {
                    far.getInputStream().transferTo(far.getOutputStream());
                } catch (IOException e) {
                    // The other end is closed, and the measurement is complete.
                }
            });
            OutputStream out = near.getOutputStream();
            InputStream in = near.getInputStream();
            for (int i = 0; i < ROUND_TRIPS; i++) {
                long began = System.nanoTime();
                out.write(1);
                if (in.read() < 0) {
                    throw new IOException("a connection on loopback ended by itself");
                }
                seen.add((System.nanoTime() - began) / 1e3);
            }
            near.shutdownOutput();
            echo.join();
        }
        return Ratio.median(seen);
    }

    @Override
    public String toString() {
        return """
                %d processors (%s), %d GiB, %s, %s; the syncs of a majority take %.0f µs, a round trip on \
                loopback %.0f µs"""
                .formatted(processors, processor, memoryGib, kernel, fileSystem, syncMicros, roundTripMicros);
    }
}
