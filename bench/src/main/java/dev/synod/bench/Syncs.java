package dev.synod.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.synod.launcher.SlowDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Measures the part of a write that no system can avoid: all members sync their logs at the same time, on the
 * one disk that they share, and a majority must finish.
 */
final class Syncs {
    private static final int ROUNDS = 500;
    /** A busy disk may take much longer for all rounds. */
    private static final long NANOS_MOST = 2_000_000_000;
    private static final int BLOCK_BYTES = 4_096;

    private Syncs() {}

    /** Prints {@link #majorityMicros} of a folder and a number of members. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        System.out.print(majorityMicros(Path.of(arguments[0]), Integer.parseInt(arguments[1])));
    }

    /** Measures {@link #majorityMicros} in a process with a slow disk. */
    static double delayedMicros(SlowDisk disk, Path folder, int members) throws IOException {
        List<String> command = new ArrayList<>(disk.prefix());
        command.addAll(List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-cp",
                System.getProperty("java.class.path"), Syncs.class.getName(), folder.toString(),
                String.valueOf(members)));
        Process probe = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
        return Double.parseDouble(new String(probe.getInputStream().readAllBytes(), UTF_8));
    }

    /** The median time until a majority of {@code members} threads has written and synced a block. */
    static double majorityMicros(Path folder, int members) throws IOException, InterruptedException {
        List<FileChannel> logs = new ArrayList<>();
        try (ExecutorService threads = Executors.newFixedThreadPool(members)) {
            for (int i = 0; i < members; i++) {
                logs.add(FileChannel.open(Files.createTempFile(folder, "sync", ""), StandardOpenOption.WRITE,
                        StandardOpenOption.DELETE_ON_CLOSE));
            }
            CompletionService<Integer> writers = new ExecutorCompletionService<>(threads);
            List<Double> seen = new ArrayList<>();
            long first = System.nanoTime();
            while (seen.size() < ROUNDS && System.nanoTime() - first < NANOS_MOST) {
                seen.add(round(logs, writers));
            }
            return Ratio.median(seen);
        } catch (ExecutionException e) {
            throw new IOException("a file in " + folder + " could not be synced", e.getCause());
        } finally {
            for (FileChannel log : logs) {
                log.close();
            }
        }
    }

    private static double round(List<FileChannel> logs, CompletionService<Integer> writers)
            throws InterruptedException, ExecutionException {
        long began = System.nanoTime();
        for (FileChannel log : logs) {
            var _ = writers.submit(() -> sync(log));
        }
        int majority = logs.size() / 2 + 1;
        await(writers, majority);
        double micros = (System.nanoTime() - began) / 1e3;
        await(writers, logs.size() - majority);
        return micros;
    }

    /** Overwrites the same block, because a file that grows needs a second write for its size. */
    private static int sync(FileChannel log) throws IOException {
        int written = log.write(ByteBuffer.allocate(BLOCK_BYTES), 0);
        log.force(false);
        return written;
    }

    private static void await(CompletionService<Integer> writers, int count)
            throws InterruptedException, ExecutionException {
        for (int i = 0; i < count; i++) {
            writers.take().get();
        }
    }
}
