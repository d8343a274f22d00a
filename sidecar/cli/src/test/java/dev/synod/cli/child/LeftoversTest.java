package dev.synod.cli.child;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.synod.admin.failure.CommandException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The processes and zombies that remain when a program with a guarded command ends. */
@Timeout(120)
@EnabledOnOs(value = OS.LINUX, disabledReason = "only Linux has a watchdog, and lets a process adopt orphans")
final class LeftoversTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    /** A worker that has lost its parent and both marks. */
    private static final String STRAY =
            "(ulimit -x unlimited; env -i /bin/sh -c 'echo $$ >pid; : >up; exec sleep 600' &)";

    @TempDir private Path folder = Path.of("");

    private final List<ProcessHandle> started = new ArrayList<>();

    /** Runs a command until the file {@code lost} exists. */
    static final class Guard {
        private Guard() {}

        public static void main(String[] command) throws InterruptedException {
            Children.allowAdoption();
            Duration ttl = Duration.ofHours(1);
            try (ReleaseOnExit exit = new ReleaseOnExit()) {
                var _ = new GuardedChild(List.of(command), Map.of(), ttl,
                        () -> Files.exists(Path.of("lost")) ? Duration.ZERO : ttl, System.out::println)
                        .run(exit);
            } catch (CommandException e) {
                System.out.println("not started");
            }
        }
    }

    /** Like the first process of many containers, it inherits orphans, and waits only for its own child. */
    static final class FirstProcess {
        private FirstProcess() {}

        public static void main(String[] command) throws Exception {
            System.out.println("adopts: " + Kernel.adoptOrphans());
            java(Guard.class, command).inheritIO().start().waitFor();
            System.out.println("remaining: " + ProcessHandle.current().children().count());
        }
    }

    @AfterEach
    void killWhatAFailedTestLeaves() {
        started.forEach(ProcessHandle::destroyForcibly);
    }

    private static ProcessBuilder java(Class<?> main, String... arguments) {
        List<String> words = new ArrayList<>(List.of(System.getProperty("java.home") + "/bin/java",
                "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "--enable-native-access=ALL-UNNAMED", "-cp",
                System.getProperty("java.class.path"), main.getName()));
        words.addAll(List.of(arguments));
        return new ProcessBuilder(words).redirectErrorStream(true);
    }

    private Process start(Class<?> main, String... arguments) throws IOException {
        Process process = java(main, arguments).directory(folder.toFile()).start();
        started.add(process.toHandle());
        return process;
    }

    private ProcessHandle awaitWorker() throws IOException {
        await().atMost(PATIENCE).until(() -> Files.exists(folder.resolve("up")));
        long pid = Long.parseLong(Files.readString(folder.resolve("pid")).strip());
        started.add(ProcessHandle.of(pid).orElseThrow());
        return started.getLast();
    }

    @ParameterizedTest
    @ValueSource(strings = {"exit 0", "touch lost; wait", "kill -TERM $PPID; wait"})
    void noZombieRemainsAfterACommand(String end) throws Exception {
        String worker = end.equals("exit 0") ? "sleep 0.1 & " : "(sleep 600 &); sleep 600 & ";
        assertThat(start(FirstProcess.class, "sh", "-c", worker + end).inputReader().lines())
                .containsSubsequence("adopts: true", "remaining: 0");
    }

    @Test
    void noZombieRemainsAfterACommandThatCannotStart() throws Exception {
        assertThat(start(FirstProcess.class, "/no/such/command").inputReader().lines())
                .containsSubsequence("adopts: true", "not started", "remaining: 0");
    }

    @Test
    void anOrphanIsAdoptedAndRemovedWhileTheCommandRuns() throws Exception {
        Process guard = start(Guard.class, "sh", "-c", "(sleep 600 & echo $! >pid); touch up; sleep 600");
        ProcessHandle orphan = awaitWorker();
        assertThat(orphan.parent()).hasValue(guard.toHandle());

        orphan.destroyForcibly();

        await().atMost(PATIENCE).until(() -> !orphan.isAlive());
        assertThat(guard.isAlive()).isTrue();
    }

    @Test
    void anAdoptedWorkerWithoutAnyMarkEndsAfterItsCommand() throws Exception {
        Process guard = start(Guard.class, "bash", "-c", STRAY + "; until [ -e end ]; do sleep 0.02; done");
        ProcessHandle worker = awaitWorker();

        Files.createFile(folder.resolve("end"));

        assertThat(guard.inputReader().lines().filter(line -> line.contains("asked to end")).findFirst())
                .get().asString().contains("process " + worker.pid());
        guard.waitFor();
        assertThat(ProcessFiles.isRunning(worker)).isFalse();
    }

    @Test
    void aChildFromBeforeTheCommandIsNotWaitedFor() throws Exception {
        List<String> words = new ArrayList<>(
                List.of("sh", "-c", "sleep 600 >&- 2>&- & echo $! >pid; : >up; exec \"$@\"", "-"));
        words.addAll(java(Guard.class, "true").command());
        Process guard = new ProcessBuilder(words).directory(folder.toFile()).start();
        started.add(guard.toHandle());
        ProcessHandle earlier = awaitWorker();

        assertThat(guard.waitFor()).isZero();
        assertThat(ProcessFiles.isRunning(earlier)).isTrue();
    }

    @Test
    void anAdoptedWorkerWithoutAnyMarkDoesNotOutliveAKilledGuard() throws Exception {
        // The guard names its strays after it has removed zombies, so the second removal follows that.
        Process guard = start(Guard.class, "bash", "-c", STRAY + """
                ; until [ -e up ]; do sleep 0.02; done
                for round in 1 2; do
                    orphan=$(sleep 0.1 >&- & echo $!)
                    while [ -e /proc/$orphan ]; do sleep 0.02; done
                done
                kill -KILL $PPID; sleep 600""");
        ProcessHandle worker = awaitWorker();

        guard.waitFor();

        await().atMost(PATIENCE).until(() -> !ProcessFiles.isRunning(worker));
    }

    /** Only its parent leads to the first worker, and only its limit for file locks to the others. */
    @ParameterizedTest
    @ValueSource(strings = {
        "env -i /bin/bash -c 'ulimit -x unlimited; sleep 600 & echo $! >pid; : >up; wait' & wait",
        "env -i /bin/sh -c 'sleep 600 & echo $! >pid'; : >up; sleep 600",
        "(setsid " + GuardedChildTest.TITLED + " &); sleep 600"})
    void aWorkerWithoutTheVariableDoesNotOutliveAKilledGuard(String script) throws Exception {
        Process guard = start(Guard.class, "sh", "-c", script);
        ProcessHandle worker = awaitWorker();
        assertThat(ProcessFiles.read(worker, "environ").orElseThrow()).doesNotContain(Mark.VARIABLE);

        guard.destroyForcibly();

        await().atMost(PATIENCE).until(() -> !ProcessFiles.isRunning(worker));
    }
}
