package dev.synod.cli.child;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.synod.admin.failure.CommandException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
final class GuardedChildTest {
    private static final Duration TTL = Duration.ofSeconds(3);
    private static final String NO_ORPHANS = "only Linux finds a process whose parent has ended";
    /** Writes its process id, after it has overwritten its environment with a title, as nginx does. */
    static final String TITLED = """
            perl -e '$0 = "worker"; open F, ">pid"; print F $$; close F; open F, ">up"; sleep 600'""";

    private static final String SLEEPER = "/bin/sh -c 'echo $$ > pid; : > up; exec sleep 600'";
    private static final String IN_BACKGROUND = " & until [ -e up ]; do sleep 0.02; done";

    @TempDir private Path folder = Path.of("");

    private final List<String> notices = new CopyOnWriteArrayList<>();
    private final ReleaseOnExit exit = new ReleaseOnExit();

    @AfterEach
    void close() {
        exit.close();
    }

    /**
     * A guarantee that lasts until an event, and then ends soon, or at once if {@code over}. It is not
     * renewed.
     */
    private record Ending(BooleanSupplier happened, long[] since, boolean over)
            implements Supplier<Duration> {
        Ending(BooleanSupplier happened, boolean over) {
            this(happened, new long[1], over);
        }

        @Override
        public Duration get() {
            if (!happened.getAsBoolean()) {
                return TTL;
            }
            if (since[0] == 0) {
                since[0] = System.nanoTime();
            }
            Duration left = Duration.ofMillis(900).minusNanos(System.nanoTime() - since[0]);
            return over || left.isNegative() ? Duration.ZERO : left;
        }
    }

    /** A guarantee that, after an event, is short enough for TERM, but not for KILL. */
    private static Supplier<Duration> runningOut(BooleanSupplier happened) {
        return () -> happened.getAsBoolean() ? Duration.ofMillis(900) : TTL;
    }

    private static Duration forEver() {
        return TTL;
    }

    private OptionalInt run(String script, Supplier<Duration> guaranteedFor) throws InterruptedException {
        return child(script, guaranteedFor).run(exit);
    }

    private GuardedChild child(String script, Supplier<Duration> guaranteedFor) {
        return new GuardedChild(List.of("sh", "-c", "cd \"$HERE\" || exit; " + script),
                Map.of("TOKEN", "17", "HERE", folder.toString()), TTL, guaranteedFor, notices::add);
    }

    private BooleanSupplier there(String name) {
        return () -> Files.exists(folder.resolve(name));
    }

    @Test
    void theExitStatusIsThatOfTheChild() throws Exception {
        assertThat(run("exit 7", GuardedChildTest::forEver)).hasValue(7);
    }

    @Test
    void theChildGetsItsEnvironmentVariables() throws Exception {
        assertThat(run("test \"$TOKEN\" = 17", GuardedChildTest::forEver)).hasValue(0);
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "only Linux lists the children of one process")
    void aSlowSearchForProcessesDoesNotDelayTheEndOfTheirWork() throws Exception {
        try (var family = ProcessFamily.start(List.of("sh", "-c", "cd \"$HERE\"; " + SLEEPER + " & wait"),
                Map.of("HERE", folder.toString()))) {
            await().until(there("up")::getAsBoolean);
            var processes = List.of(family.command().toHandle(), ProcessHandle
                    .of(Long.parseLong(Files.readString(folder.resolve("pid")).strip())).orElseThrow());

            synchronized (family) { // as during a search
                Thread.ofPlatform().start(() -> {
                    exit.stop(family, false);
                    exit.stop(family, true);
                });
                await().until(() -> processes.stream()
                        .allMatch(
                                each -> ProcessFiles.read(each, "status").orElse("").contains("State:\tT")));
            }

            await().until(() -> family.running().isEmpty());
        }
    }

    @Test
    void aChildDoesNotStartOnTheRestOfAGuarantee() throws Exception {
        var child = new GuardedChild(List.of("true"), Map.of(), TTL, runningOut(() -> true), notices::add);

        assertThat(child.run(exit)).isEmpty();
        assertThat(child.hasStarted()).isFalse();
    }

    @Test
    void aChildThatIsStoppedWhileItWaitsForOtherStartsDoesNotStart() throws Exception {
        var child = new GuardedChild(List.of("true"), Map.of(), TTL, GuardedChildTest::forEver, notices::add);
        var status = new FutureTask<>(() -> child.run(exit));
        synchronized (exit) {
            Thread starting = Thread.ofPlatform().start(status);
            await().atMost(Duration.ofMinutes(1)).until(() -> starting.getState() == Thread.State.BLOCKED);
            child.stop();
        }

        assertThat(status.get()).isEmpty();
        assertThat(child.hasStarted()).isFalse();
    }

    @Test
    void aChildIsAskedToEndBeforeTheGuaranteeEnds() throws Exception {
        OptionalInt status = run("trap 'touch asked; exit 0' TERM; touch up;"
                + " while true; do sleep 0.02; done", runningOut(there("up")));
        assertThat(status).isEmpty();
        assertThat(folder.resolve("asked")).exists();
    }

    /** Repeated, because without the protection the signal hits such a process often, but not always. */
    @RepeatedTest(3)
    void processesThatAChildStartsToCleanUpAreNotAskedToEnd() throws Exception {
        run("trap 'sleep 0.1 && touch cleaned; exit' TERM; sh -c 'touch up; exec sleep 600' & wait",
                runningOut(there("up")));
        assertThat(folder.resolve("cleaned")).exists();
    }

    @Test
    void aChildThatIgnoresAStopIsKilledAfterItsTimeAlthoughTheGuaranteeLasts() throws Exception {
        GuardedChild child =
                child("trap '' TERM; touch up; while true; do sleep 0.02; done", GuardedChildTest::forEver);
        var status = new FutureTask<>(() -> child.run(exit));
        Thread.ofPlatform().start(status);
        await().atMost(Duration.ofMinutes(1)).until(there("up")::getAsBoolean);

        child.stopWithin(Duration.ofMillis(100));

        assertThat(status.get()).isEmpty();
        assertThat(child.exitStatus()).hasValue(137);
    }

    /** As after a pause of this process, the loss is seen only when the command has ended. */
    @Test
    void aChildThatHasOutlastedItsGuaranteeHasNoStatus() throws Exception {
        BooleanSupplier hasEnded = () -> there("up").getAsBoolean() && ProcessHandle.current().children()
                .noneMatch(each -> each.info().commandLine().orElse("").contains("touch up"));
        assertThat(run("touch up", new Ending(hasEnded, true))).isEmpty();
    }

    @Test
    void aChildThatIgnoresTermIsKilled() throws Exception {
        OptionalInt status = run("trap '' TERM; touch up; while true; do sleep 0.02; done",
                new Ending(there("up"), false));
        assertThat(status).isEmpty();
    }

    @Test
    void aChildIsStoppedWhenTheGuaranteeIsTakenAway() throws Exception {
        OptionalInt status =
                run("touch up; while true; do sleep 0.02; done", new Ending(there("up"), true));
        assertThat(status).isEmpty();
    }

    @Test
    void processesThatTheChildStartedAreAlsoStopped() throws Exception {
        run("sh -c 'echo $$ > pid; touch up; while true; do sleep 0.02; done' & wait",
                new Ending(there("up"), true));
        assertEnded("pid");
    }

    @Test
    void aWorkerThatOutlivesItsShellAfterTermIsWaitedFor() throws Exception {
        OptionalInt status = run("sh -c 'trap \"sleep 0.2; touch finished; exit\" TERM;"
                + " touch up; while true; do sleep 0.02; done'; exit 1",
                runningOut(there("up")));
        assertThat(status).isEmpty();
        assertThat(folder.resolve("finished")).exists();
    }

    @Test
    void aWorkerThatOutlivesItsShellAndIgnoresTermIsKilled() throws Exception {
        OptionalInt status = run("sh -c 'trap \"\" TERM; echo $$ > pid; touch up;"
                + " while true; do sleep 0.02; done'; exit 1", new Ending(there("up"), true));
        assertThat(status).isEmpty();
        assertEnded("pid");
    }

    /** Its parents have ended long before the search, so only the inherited variable leads to it. */
    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = NO_ORPHANS)
    void backgroundProcessesMayCleanUpAndAreStoppedWithTheGuarantee() throws Exception {
        assertThat(run("(trap 'sleep 0.3; touch finished; exit' TERM; touch ready; sleep 600 & wait) &"
                + " until [ -e ready ]; do sleep 0.02; done; exit 7", GuardedChildTest::forEver)).hasValue(7);
        assertThat(folder.resolve("finished")).exists();
        OptionalInt status = run("trap '' TERM; (sh -c 'echo $$ > pid; touch up; exec sleep 600' &) ; exit 0",
                new Ending(there("up"), true));
        assertThat(status).isEmpty();
        assertEnded("pid");
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = NO_ORPHANS)
    void aLeftoverThatIgnoresTermIsKilledAndTheStatusIsThatOfTheCommand() throws Exception {
        assertThat(run("trap '' TERM; sleep 600 & echo $! > pid; exit 3", GuardedChildTest::forEver))
                .hasValue(3);
        assertThat(notices).singleElement().asString().contains("process " + pid("pid"));
        assertEnded("pid");
    }

    /** Its shell has ended, and it has no terminal or process group in common with the command. */
    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = NO_ORPHANS)
    void aWorkerWithItsOwnSessionIsStoppedWithTheGuarantee() throws Exception {
        OptionalInt status = run("trap '' TERM; setsid sh -c 'echo $$ > pid; touch up; exec sleep 600' &",
                new Ending(there("up"), true));
        assertThat(status).isEmpty();
        assertEnded("pid");
    }

    @ParameterizedTest
    @ValueSource(strings = {"env -i " + SLEEPER, "env -u SYNOD_COMMAND_ID setsid " + SLEEPER, TITLED,
        "env -i PATH=/usr/bin:/bin " + TITLED})
    @EnabledOnOs(value = OS.LINUX, disabledReason = NO_ORPHANS)
    void aLeftoverIsEndedWhateverItsEnvironmentAndTitle(String worker) throws Exception {
        assertThat(run(worker + IN_BACKGROUND, GuardedChildTest::forEver)).hasValue(0);
        assertThat(notices).singleElement().asString().contains("asked to end", "process " + pid("pid"));
        assertEnded("pid");
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = NO_ORPHANS)
    void aWorkerWithATitleAndWithoutAParentIsStoppedWithTheGuarantee() throws Exception {
        assertThat(run("(setsid " + TITLED + " &); sleep 600", new Ending(there("up"), true))).isEmpty();
        assertEnded("pid");
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = NO_ORPHANS)
    void anAllowedDaemonIsEndedIfItsCommandWasKilled() throws Exception {
        OptionalInt status = child(TITLED + IN_BACKGROUND + "; kill -KILL $$", GuardedChildTest::forEver)
                .allowingDaemons(true).run(exit);
        assertThat(status).hasValue(137);
        assertThat(notices).singleElement().asString().contains("a signal", "process " + pid("pid"));
        assertEnded("pid");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 141, 255})
    @EnabledOnOs(value = OS.LINUX, disabledReason = NO_ORPHANS)
    void anAllowedDaemonIsNotWaitedFor(int status) throws Exception {
        assertThat(child(TITLED + IN_BACKGROUND + "; exit " + status, GuardedChildTest::forEver)
                .allowingDaemons(true).run(exit)).hasValue(status);
        ProcessHandle daemon = ProcessHandle.of(pid("pid")).orElseThrow();
        boolean runs = ProcessFiles.isRunning(daemon);
        daemon.destroyForcibly();
        assertThat(runs).isTrue();
    }

    private long pid(String file) throws IOException {
        return Long.parseLong(Files.readString(folder.resolve(file)).strip());
    }

    private void assertEnded(String file) throws IOException {
        assertThat(ProcessHandle.of(pid(file)).filter(ProcessFiles::isRunning)).isEmpty();
    }

    /** A child, its guarantee, and a clock that only the test changes. */
    private static final class Scene implements GuardedChild.ToBeEnded, Supplier<Duration> {
        private final GuardedChild child;
        private final long until;
        private long now;
        private boolean over;
        private @Nullable Duration leftAtTerm;
        private @Nullable Duration leftAtKill;

        Scene(Duration ttl) {
            child = new GuardedChild(List.of("none"), Map.of(), ttl, this, notice -> {});
            child.runs(this);
            until = ttl.toNanos();
        }

        @Override
        public void end(boolean force) {
            if (force) {
                leftAtKill = leftAtKill == null ? get() : leftAtKill;
            } else {
                assertThat(leftAtTerm).as("TERM is sent once").isNull();
                leftAtTerm = get();
            }
        }

        @Override
        public Duration get() {
            return Duration.ofNanos(Math.max(0, over ? 0 : until - now));
        }

        /**
         * Checks the guarantee as often as {@link GuardedChild} does, until the child is killed or the
         * guarantee is long over.
         */
        void play() {
            while (leftAtKill == null && now <= 2 * until) {
                child.checkGuarantee();
                now += GuardedChild.POLL_MILLIS * 1_000_000;
            }
        }
    }

    @ParameterizedTest(name = "{0} ms")
    @ValueSource(longs = {1_000, 3_000, 10_000, 60_000})
    void theChildGetsTermAndKillBeforeTheGuaranteeEnds(long ttlMillis) {
        Scene scene = new Scene(Duration.ofMillis(ttlMillis));
        scene.play();
        assertThat(scene.leftAtKill).isNotNull().isPositive();
        assertThat(scene.leftAtTerm).isNotNull().isGreaterThan(scene.leftAtKill);
    }

    @Test
    void theChildGetsNoSignalWhileThereIsTime() {
        Scene scene = new Scene(Duration.ofSeconds(3));
        scene.now = Duration.ofMillis(1_900).toNanos();
        scene.child.checkGuarantee();
        assertThat(scene.leftAtTerm).isNull();
    }

    @Test
    void theChildIsKilledAtOnceWhenTheGuaranteeIsTakenAway() {
        Scene scene = new Scene(Duration.ofSeconds(3));
        scene.over = true;
        scene.child.checkGuarantee();
        assertThat(scene.leftAtKill).isNotNull();
    }

    @Test
    void theErrorForAMissingCommandNamesIt() {
        assertThatThrownBy(() -> new GuardedChild(List.of("/no/such/command"), Map.of(), TTL,
                GuardedChildTest::forEver, notices::add)
                .run(exit))
                .isInstanceOf(CommandException.class)
                .hasMessageContaining("/no/such/command");
    }
}
