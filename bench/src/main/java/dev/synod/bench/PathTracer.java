package dev.synod.bench;

import dev.synod.launcher.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Observes processes with {@link dev.synod.bench.counting.Counting} and strace, from its creation on. */
final class PathTracer {
    private final Path ports;
    private final List<ProcessHandle> processes;
    private final Path summary;
    private final Process strace;
    private final long beganNanos;

    /** @param ports the folder in which the processes name their ports */
    PathTracer(Path ports, List<ProcessHandle> processes) throws IOException {
        this.ports = ports;
        this.processes = processes;
        summary = Files.createTempFile(ports, "summary", "");
        Path said = Files.createTempFile(ports, "strace", "");
        List<String> command = new ArrayList<>(List.of("strace", "--follow-forks", "--summary-only",
                "--summary-columns=calls,name", "--output=" + summary));
        processes.forEach(process -> command.add("--attach=" + process.pid()));
        strace = new ProcessBuilder(command).redirectError(said.toFile()).start();
        Await.until("strace to attach",
                () -> !strace.isAlive() || processes.stream().allMatch(this::isTraced));
        if (!strace.isAlive()) {
            throw new IOException("strace cannot observe the sidecars: " + Files.readString(said));
        }
        for (ProcessHandle process : processes) {
            takeCounts(process);
        }
        beganNanos = System.nanoTime();
    }

    private boolean isTraced(ProcessHandle process) {
        try {
            return Kernel.tracer(process) == strace.pid();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<String> takeCounts(ProcessHandle process) throws IOException {
        int port = Integer.parseInt(Files.readString(ports.resolve(String.valueOf(process.pid()))));
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8).lines()
                    .toList();
        }
    }

    /** Ends the observation. */
    PathTrace end() throws IOException, InterruptedException {
        double seconds = (System.nanoTime() - beganNanos) / 1e9;
        strace.destroy();
        Map<String, Double> runs = new HashMap<>();
        Map<String, Double> bytes = new HashMap<>();
        for (ProcessHandle process : processes) {
            for (String line : takeCounts(process)) {
                String[] words = line.split(" ", 3);
                runs.merge(words[2], Double.parseDouble(words[0]), Double::sum);
                bytes.merge(words[2], Double.parseDouble(words[1]), Double::sum);
            }
        }
        strace.waitFor();
        return new PathTrace(runs, bytes, systemCalls(Files.readAllLines(summary)), seconds);
    }

    /** Reads the summary of strace. */
    static Map<String, Double> systemCalls(List<String> summary) {
        Map<String, Double> calls = new HashMap<>();
        for (String line : summary) {
            String[] words = line.strip().split(" +", -1);
            if (words[0].matches("\\d+") && !words[1].equals("total")) {
                calls.put(words[1], Double.parseDouble(words[0]));
            }
        }
        return calls;
    }
}
