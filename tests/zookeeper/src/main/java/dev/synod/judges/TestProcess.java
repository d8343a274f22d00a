package dev.synod.judges;

import dev.synod.judges.TestResult.Outcome;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Runs the tests of a class in a process of their own, as Curator's build does: tests set properties of the
 * JVM and leave threads behind.
 */
final class TestProcess {
    /** A test that takes longer hangs. The longest limit of the suites is 14 minutes. */
    private static final long SILENCE_SECONDS = 900;

    /** How long a process may take to end after its last test. */
    private static final long END_SECONDS = 30;

    /** Statuses of pytest. */
    private static final int FAILED = 1;
    private static final int NO_TESTS = 5;

    private static final int KAZOO_PORTS = 20_000;

    private static final Path JAVA = Path.of(System.getProperty("java.home"), "bin");
    private static final String JVM = System.getProperty("synod.judges.jvm");
    private static final String CLASS_PATH = System.getProperty("java.class.path");

    private final Path folder;
    private final Path kazoo;
    private final Path plugin;
    private final Set<Process> running = ConcurrentHashMap.newKeySet();

    /**
     * @param folder the folder for logs and volumes
     * @param kazoo the sources of kazoo, beside the folder {@code python} with its virtual environment
     * @param plugin the folder of the plugin for pytest
     */
    TestProcess(Path folder, Path kazoo, Path plugin) {
        this.folder = folder;
        this.kazoo = kazoo;
        this.plugin = plugin;
        Runtime.getRuntime().addShutdownHook(new Thread(() -> running.forEach(TestProcess::end)));
    }

    Path log(TestClass type) {
        return folder.resolve(type.simpleName() + ".log");
    }

    /**
     * Runs tests, and returns their results.
     *
     * @param methods the tests; all of the class if there are none
     * @param slot a number that no other process has at the same time, from 1
     * @param slots the highest number
     */
    List<TestResult> run(TestClass type, List<String> methods, int slot, int slots)
            throws IOException, InterruptedException {
        Path temporary = Files.createDirectories(folder.resolve("tmp").resolve(type.simpleName()));
        ProcessBuilder builder = type.judge() == Judge.KAZOO
                ? python(type, methods, slot)
                : java(type, methods, temporary, slot, slots);
        builder.environment().put("TMPDIR", temporary.toString());
        Process process = builder.redirectError(log(type).toFile()).start();
        running.add(process);
        List<TestResult> results = new ArrayList<>();
        AtomicLong heard = new AtomicLong(System.nanoTime());
        Thread guard = Thread.ofVirtual().start(() -> endWhenSilent(process, heard));
        try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                results.addAll(TestResult.parse(line));
                heard.set(System.nanoTime());
            }
            process.waitFor(END_SECONDS, TimeUnit.SECONDS); // kazoo stops its servers
        } finally {
            end(process);
            running.remove(process);
        }
        int status = process.waitFor();
        guard.interrupt();
        boolean isReported = type.judge() == Judge.KAZOO && (status == FAILED || status == NO_TESTS);
        if (status != 0 && !isReported) {
            results.add(new TestResult(Outcome.FAILED, "(process)", 0, "the process ended with status "
                    + status + " before all tests had run; a test may take " + SILENCE_SECONDS + " s"));
        }
        delete(temporary.toFile());
        for (String method : methods) {
            if (results.stream().noneMatch(result -> ("." + result.method()).endsWith("." + method))) {
                results.add(
                        new TestResult(Outcome.FAILED, method, 0, "there is no such test in " + type.name()
                                + ", or it did not run"));
            }
        }
        return results;
    }

    private static ProcessBuilder java(TestClass type, List<String> methods, Path temporary, int slot,
            int slots) {
        List<String> command = new ArrayList<>();
        command.add(JAVA.resolve("java").toString());
        command.addAll(List.of(JVM.split(" ")));
        command.addAll(List.of("-Djava.io.tmpdir=" + temporary, "-Dbuild.test.dir=" + temporary,
                "-Dzookeeper.serverCnxnFactory=" + MemberFactory.class.getName(),
                // Tests of ZooKeeper choose ports in the part of their process.
                "-Dtest.junit.threads=" + slots, "-Dzookeeper.junit.threadid=" + slot));
        if (type.judge() == Judge.ZOOKEEPER) {
            command.add("-D" + StandIn.SUPER_DIGEST + "=super:D/InIHSb7yEEbrWz8b9l71RjZJU="); // as in its pom
        }
        command.addAll(List.of("-cp", CLASS_PATH, ClassRun.class.getName(), type.name()));
        command.addAll(methods);
        return new ProcessBuilder(command).directory(temporary.toFile());
    }

    /** Tests of kazoo start servers by themselves, with the java and the class path of their environment. */
    private ProcessBuilder python(TestClass type, List<String> methods, int slot) {
        String file = type.name().replace('.', '/') + ".py";
        List<String> command = new ArrayList<>(List.of(kazoo.resolveSibling("python/bin/python").toString(),
                "-m", "pytest", "-p", "synod_results", "-p", "no:cacheprovider"));
        command.add(file);
        ProcessBuilder builder = new ProcessBuilder(command).directory(kazoo.toFile());
        builder.environment().putAll(Map.of(
                "PATH", JAVA + File.pathSeparator + System.getenv("PATH"),
                "PYTHONPATH", plugin.toString(),
                "SYNOD_TESTS", String.join(" ", methods),
                "JAVA_TOOL_OPTIONS", JVM,
                "ZOOKEEPER_CLASSPATH", CLASS_PATH,
                "ZOOKEEPER_VERSION", "3.9.5",
                "ZOOKEEPER_PORT_OFFSET", Integer.toString(KAZOO_PORTS + 100 * slot)));
        return builder;
    }

    private static void end(Process process) {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
    }

    private static void endWhenSilent(Process process, AtomicLong heard) {
        try {
            while (!process.waitFor(1, TimeUnit.SECONDS)) {
                if (System.nanoTime() - heard.get() > TimeUnit.SECONDS.toNanos(SILENCE_SECONDS)) {
                    end(process);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void delete(File file) {
        File[] children = file.listFiles();
        if (children != null) {
            for (File child : children) {
                delete(child);
            }
        }
        file.delete();
    }
}
