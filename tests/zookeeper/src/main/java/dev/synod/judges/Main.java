package dev.synod.judges;

import dev.synod.judges.TestResult.Outcome;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;

/** The command {@code tests/zookeeper/run}. */
final class Main {
    private static final int USAGE = 64;

    private final Arguments line;
    private final Differences differences;
    private final Path kazoo;
    private final TestProcess processes;
    private final Report report;
    private final List<Selection> selected;

    private Main(Arguments line, Path folder) throws IOException, UsageException {
        this.line = line;
        this.differences = Differences.read(folder.resolve("differences"));
        this.kazoo = folder.resolve("target/kazoo/sources");
        this.processes = new TestProcess(Files.createDirectories(folder.resolve("target/logs")), kazoo,
                folder.resolve("kazoo"));
        this.report = new Report(differences, processes::log);
        this.selected = line.quick() ? quick(folder.resolve("quick")) : line.selected();
    }

    /** Lines with a class, or a class and a method. */
    private static List<Selection> quick(Path file) throws IOException {
        return Files.readAllLines(file).stream().map(String::strip)
                .filter(text -> !text.isEmpty() && !text.startsWith("#")).map(Selection::of).toList();
    }

    /**
     * Runs the command, and ends the process.
     *
     * @param arguments the folder {@code tests/zookeeper}, and the command line
     */
    public static void main(String[] arguments) throws Exception {
        try {
            Arguments line = Arguments.parse(Stream.of(arguments).skip(1).toArray(String[]::new));
            System.exit(new Main(line, Path.of(arguments[0])).run() ? 0 : 1);
        } catch (UsageException e) {
            System.err.println("tests/zookeeper/run: " + e.getMessage());
            System.exit(USAGE);
        }
    }

    private boolean run() throws IOException, InterruptedException, ExecutionException, UsageException {
        Queue<TestClass> waiting = new ConcurrentLinkedQueue<>(classes());
        if (waiting.isEmpty()) {
            throw new UsageException("no test class has such a name, or 'differences' leaves it out");
        }
        report.begin(waiting.size());
        try (ExecutorService workers = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<?>> running = new ArrayList<>();
            for (int slot = 1; slot <= line.jobs(); slot++) {
                int own = slot;
                running.add(workers.submit(() -> {
                    for (TestClass next = waiting.poll(); next != null; next = waiting.poll()) {
                        judge(next, own);
                    }
                    return null;
                }));
            }
            for (Future<?> worker : running) {
                worker.get();
            }
        }
        return report.end();
    }

    private List<TestClass> classes() throws IOException {
        List<Path> classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .map(Path::of).toList();
        List<TestClass> found = new ArrayList<>();
        for (Judge judge : line.judges()) {
            found.addAll(judge == Judge.KAZOO ? TestClass.ofKazoo(kazoo) : TestClass.of(judge, classPath));
        }
        found.removeIf(type -> differences.leavesOut(type)
                || !selected.isEmpty() && selected.stream().noneMatch(each -> each.selects(type.name())));
        return found;
    }

    private void judge(TestClass type, int slot) throws IOException, InterruptedException {
        long start = System.nanoTime();
        List<TestResult> results =
                processes.run(type, Selection.methods(selected, type.name()), slot, line.jobs());
        if (results.stream().allMatch(result -> result.outcome() == Outcome.PASSED)) {
            Files.deleteIfExists(processes.log(type));
        }
        report.add(type, results, System.nanoTime() - start);
    }
}
