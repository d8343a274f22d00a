package dev.synod.cli.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.synod.cli.Run;
import dev.synod.node.AgentNode;
import dev.synod.node.core.Halt;
import dev.synod.node.core.StartException;
import dev.synod.node.settings.Setting;
import dev.synod.node.testing.LoopbackMember;
import dev.synod.testkit.TestCluster;
import dev.synod.testkit.link.LinkProxy;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs and shows jobs, through an agent unless a test names the member. */
@Tag("whole")
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Execution(ExecutionMode.CONCURRENT)
final class JobCommandsTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    /** With {@code --once}, one time of this schedule is due, and the next one is months away. */
    private static final String RARELY = "@every 8000h";
    private static final String OFTEN = "@every 2s";

    @TempDir static Path folder;

    private final List<String> halts = new CopyOnWriteArrayList<>();
    private final Halt halt = (code, message, cause) -> halts.add(message);
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private LoopbackMember member;
    private AgentNode agent;

    /** What a command found in its environment, and the id of a process that it started. */
    private record Start(Instant planned, int attempt, long token, long process) {}

    @BeforeAll
    void start() throws StartException {
        member = LoopbackMember.alone(LoopbackMember.settings(folder.resolve("volume"), "member", "127.0.0.1")
                .with(Setting.NATIVE_SOCKET, folder.resolve("member").toString()), halt);
        agent = startAgent("agent");
    }

    private AgentNode startAgent(String name) throws StartException {
        return AgentNode.start(LoopbackMember.settings(folder.resolve("unused"), name, "127.0.0.1")
                .with(Setting.FORM, "agent").with(Setting.MEMBERS, member.address(Setting.LISTEN_PEERS))
                .with(Setting.NATIVE_SOCKET, folder.resolve(name).toString()), halt);
    }

    @AfterAll
    void stop() {
        threads.shutdownNow();
        threads.close();
        agent.close();
        member.close();
        assertThat(halts).isEmpty();
    }

    private void storeRecord(String job, String text) {
        StoredValues.put(member, List.of("default/_synod-job/" + job), text);
    }

    private static String socket(String sidecar) {
        return "unix://" + folder.resolve(sidecar);
    }

    private static Run ask(String line) {
        return Run.of((Object[]) (line + " --endpoint " + socket("agent")).split(" ", -1));
    }

    private static List<String> line(String endpoint, String job, String schedule, String options,
            String... command) {
        List<String> words = new ArrayList<>(List.of("job", "run", job, "--schedule", schedule, "--timeout",
                "60s", "--endpoint", endpoint));
        words.addAll(List.of((options + " --").split(" ", -1)));
        words.addAll(List.of(command));
        return words;
    }

    /** Runs a script, in which {@code note PROCESS} records a {@link Start}. */
    private static List<String> script(String endpoint, String job, String schedule, String options,
            String script) {
        return line(endpoint, job, schedule, options, "sh", "-c", """
                note() {
                    echo $SYNOD_PLANNED_TIME $SYNOD_JOB_ATTEMPT $SYNOD_FENCING_TOKEN $1 \
                        >>%s/$SYNOD_JOB_NAME.log
                }
                %s""".formatted(folder, script));
    }

    private static Run run(List<String> line) {
        return Run.of(line.toArray());
    }

    private static Run once(String job, String options, String script) {
        return run(script(socket("agent"), job, RARELY, "--once " + options, script));
    }

    private static List<Start> starts(String job) throws IOException {
        Path log = folder.resolve(job + ".log");
        return !Files.exists(log)
                ? List.of()
                : Files.readAllLines(log).stream().map(line -> line.split(" ", -1))
                        .map(words -> new Start(Instant.parse(words[0]), Integer.parseInt(words[1]),
                                Long.parseLong(words[2]), Long.parseLong(words[3])))
                        .toList();
    }

    private static List<Start> awaitStarts(String job, int count) {
        return await().atMost(PATIENCE).until(() -> starts(job), starts -> starts.size() >= count);
    }

    /** In a container without an init process, an orphan stays a zombie, which has no command. */
    private static boolean runs(Start start) {
        return ProcessHandle.of(start.process).flatMap(process -> process.info().command()).isPresent();
    }

    @Test
    void replicasStartEachTimeOnceAndContinueAfterFailures() throws IOException {
        List<Future<Run>> replicas = List.of("member", "agent").stream()
                .map(sidecar -> threads.submit(() -> run(script(socket(sidecar), "shared", OFTEN,
                        "--identity pod-" + sidecar, "note $$; exit 3"))))
                .toList();

        List<Start> starts = awaitStarts("shared", 3);

        assertThat(replicas).noneMatch(Future::isDone);
        replicas.forEach(replica -> assertThat(replica.cancel(true)).isTrue());
        assertThat(starts).extracting(Start::planned).isSorted().doesNotHaveDuplicates()
                .allMatch(planned -> planned.getEpochSecond() % 2 == 0);
        assertThat(starts).extracting(Start::token).isSorted().doesNotHaveDuplicates();
        assertThat(ask("job show shared").out()).containsPattern(
                "(?m)^%s +failed +pod-(member|agent) .* 1 +%s$".formatted(starts.getFirst().planned,
                        starts.getFirst().token));
    }

    @Test
    void onceExitsWithTheStatusOfTheCommandAndThenReportsItsFailure() throws IOException {
        Run first = once("once", "--attempts 3", "note $$; exit 7");
        Run second = once("once", "--attempts 3", "note $$; exit 7");

        assertThat(first.status()).as(first.err()).isEqualTo(7);
        assertThat(first.err()).contains("has failed with the exit status 7");
        assertThat(second.status()).isEqualTo(1);
        assertThat(second.err()).contains("has not succeeded", "exit status 7");
        assertThat(starts("once")).hasSize(1);
    }

    /** Starts a run with --once, and returns when it has printed {@code notice}. */
    private Future<Run> onceUntil(String notice, String job, String options, String script) {
        StringWriter err = new StringWriter();
        Future<Run> run = threads.submit(() -> Run.reportingTo(err,
                script(socket("agent"), job, RARELY, "--once " + options, script).toArray()));
        await().atMost(PATIENCE).until(() -> err.toString().contains(notice));
        return run;
    }

    @ParameterizedTest
    @CsvSource({"succeeds, 1, 0", "fails, 1, 1", "breaks, 1, 76", "repeats, 2, 8"})
    void onceWaitsForTheRunOfAnotherClientAndReportsItsOutcome(String how, int attempts, int status)
            throws Exception {
        String job = "other-" + how;
        Path end = folder.resolve(job + ".end");
        Future<Run> first = threads.submit(() -> once(job, "--attempts " + attempts,
                "note $$; until [ -e %s ]; do sleep 0.1; done; [ %s = succeeds ]".formatted(end, how)));
        awaitStarts(job, 1);
        Future<Run> second = onceUntil("waiting for the run", job, "--attempts " + attempts, "exit 8");

        if (how.equals("succeeds") || how.equals("fails")) {
            Files.createFile(end);
        } else {
            assertThat(ask("lock break %s --reason test".formatted(job)).status()).isZero();
        }

        assertThat(second.get().status()).as(second.get().err()).isEqualTo(status);
        assertThat(first.get().status() == 0).isEqualTo(status == 0);
    }

    @Test
    void onceWaitsForTheLockIfItsTimeIsDue() throws Exception {
        Path end = folder.resolve("busy.end");
        Future<Run> holder = threads.submit(() -> Run.of("lock", "run", "busy", "--endpoint", socket("agent"),
                "--", "sh", "-c", "until [ -e %s ]; do sleep 0.1; done".formatted(end)));
        await().atMost(PATIENCE).until(() -> ask("lock show busy").status() == 0);
        Future<Run> due = onceUntil("waits for the lock", "busy", "--attempts 1", "exit 8");

        Files.createFile(end);

        assertThat(holder.get().status()).isZero();
        assertThat(due.get().status()).as(due.get().err()).isEqualTo(8);
    }

    @Test
    void onceReportsAMissedTime() {
        String since2020 = "synod-job 1\n0 0 29 2 *\tUTC\t10\t1\tweb\t1577836800\t1582934400"
                + "\t0\t0\t0\t\t0\t0\t0\t";
        storeRecord("missed", since2020);

        Run run = run(
                line(socket("agent"), "missed", "0 0 29 2 *", "--once --zone UTC --catch-up 10s", "true"));

        assertThat(run.status()).as(run.err()).isEqualTo(1);
        assertThat(run.err()).contains("has not succeeded", "missed: missed");
    }

    @Test
    void onceFailsForANewJobWhoseLatestTimeIsTooOld() {
        List<String> line = script(socket("agent"), "late", RARELY, "--once --catch-up 1m", "exit 8");

        Run late = run(line);

        assertThat(late.status()).as(late.err()).isEqualTo(1);
        assertThat(late.err()).contains("older than the catch-up time", "job trigger late -n default");
        assertThat(ask("job trigger late -n default").status()).isZero();
        assertThat(run(line).status()).isEqualTo(8);
    }

    @Test
    void onceAcceptsOnlyASuccessWithinTheCatchUpTime() {
        assertThat(once("old", "--attempts 1", "exit 0").status()).isZero();
        assertThat(once("old", "--catch-up 1h", "exit 8").status()).isZero();

        Run old = await().atMost(PATIENCE).pollInterval(Duration.ofSeconds(1))
                .until(() -> once("old", "--catch-up 2s", "exit 8"), run -> run.status() != 0);

        assertThat(old.status()).as(old.err()).isEqualTo(1);
        assertThat(old.err()).contains("its result for", "older than the catch-up time");
    }

    /** With the long catch-up time, the first call runs the previous time. With the short one, it waits. */
    @ParameterizedTest
    @CsvSource({"366d", "1h"})
    void onceWaitsForATimeThatIsAboutToCome(String catchUp) throws IOException {
        long soon = Instant.now().getEpochSecond() + 15;
        // An interval of some months, of which a multiple comes soon.
        long interval = LongStream.range(100, 1_000).map(count -> Math.ceilDiv(soon, count)).boxed()
                .min(Comparator.comparingLong(seconds -> Math.floorMod(-soon, seconds))).orElseThrow();
        String job = "early-" + catchUp;
        List<String> line = script(socket("agent"), job, "@every %ss".formatted(interval),
                "--once --catch-up " + catchUp, "note $$");

        for (Run pod : List.of(run(line), run(line))) {
            assertThat(pod.status()).as(pod.err()).isZero();
        }

        assertThat(starts(job)).extracting(Start::planned)
                .containsOnlyOnce(Instant.ofEpochSecond(Math.ceilDiv(soon, interval) * interval));
    }

    @Test
    void onceSucceedsWithoutARunWhileTheJobIsPaused() {
        List<String> line = line(socket("agent"), "paused", OFTEN, "--once --catch-up 1h", "true");
        assertThat(run(line).status()).isZero();
        assertThat(ask("job pause paused").status()).isZero();

        Run paused = run(line(socket("agent"), "paused", OFTEN, "--once --catch-up 1h", "false"));

        assertThat(paused.status()).as(paused.err()).isZero();
    }

    @Test
    void theCommandThatShowPrintsRepeatsAFailedTime() throws IOException {
        assertThat(once("again", "-n past", "note $$; exit 7").status()).isEqualTo(7);
        Instant failed = starts("again").getFirst().planned;
        String command = "job trigger again --for %s -n past";
        assertThat(ask("job show again -n past").out()).contains("synodctl " + command.formatted(failed));

        assertThat(ask(command.formatted("yesterday")).status()).isEqualTo(64);
        assertThat(ask(command.formatted(failed.minusSeconds(1))).err()).contains(" or " + failed);
        assertThat(ask(command.formatted(failed)).status()).isZero();
        assertThat(ask("job show again -n past").out()).contains("for %s, not started".formatted(failed));
        assertThat(once("again", "-n past", "note $$; $SYNOD_JOB_TRIGGERED").status()).isZero();

        assertThat(starts("again")).extracting(Start::planned).containsExactly(failed, failed);
        assertThat(ask("job show again -n past").out()).contains("state     ok").doesNotContain("--for");
    }

    @Test
    void aJobIsListedShownAndDeleted() {
        Run run = run(line(socket("agent"), "team/report", "0 3 1 jan *",
                "--once --zone Europe/Berlin --catch-up 366d --attempts 2 --identity web-0", "true"));
        assertThat(run.status()).as(run.err()).isZero();

        String planned = "\\d{4}-01-01T03:00:00\\+01:00";
        assertThat(ask("job list team/").out()).hasLineCount(2).containsPattern(
                "team/report +0 3 1 jan \\* \\(Europe/Berlin\\) +ok +%s +%s +succeeded +web-0 +\\S+ m?s"
                        .formatted(planned, planned));
        assertThat(ask("job show team/report").out()).contains("state     ok", "catch-up  366 d",
                "attempts  2");
        assertThat(ask("job show team/report -o json").out()).contains("\"outcome\": \"succeeded\"",
                "\"identity\": \"web-0\"", "\"lastMissed\": null");
        assertThat(ask("job list team/ -o yaml").out()).contains("zone: Europe/Berlin");
        assertThat(ask("job trigger team/report --for 2025-01-01").out())
                .contains("for 2025-01-01T03:00:00+01:00");
        assertThat(ask("job show team/rep").status()).isEqualTo(1);
        assertThat(ask("job show team/report -n other").status()).isEqualTo(1);

        assertThat(ask("job delete team/report").status()).isZero();
        assertThat(ask("job delete team/report").status()).isEqualTo(1);
        assertThat(ask("job list team/").out()).hasLineCount(1);
    }

    @Test
    void aTeamUsesOnlyTheJobsWithItsPrefix() {
        try (TestCluster cluster = TestCluster.start(1, List.of("container:a read,write,hold default/a/"))) {
            String team = "--endpoint %s --token-file %s".formatted(cluster.member(0).endpoint(),
                    cluster.tokenFile("container:a"));
            for (String line : List.of(
                    "run TEAM/x --schedule @yearly --zone UTC --catch-up 8784h --once -- true",
                    "list TEAM/", "show TEAM/x", "trigger TEAM/x", "stop TEAM/x", "pause TEAM/x",
                    "resume TEAM/x", "prune TEAM/ --idle 1h", "delete TEAM/x")) {
                Run own = run(List.of((team + " job " + line.replace("TEAM", "a")).split(" ", -1)));
                Run other = run(List.of((team + " job " + line.replace("TEAM", "b")).split(" ", -1)));

                assertThat(own.status()).as("%s: %s", line, own.err()).isZero();
                assertThat(other.status()).as("%s: %s", line, other.err()).isEqualTo(77);
            }
            assertThat(run(List.of(("job prune a/ -A --idle 1h " + team).split(" ", -1))).status())
                    .isEqualTo(77);
        }
    }

    @Test
    void aForeignValueIsShownAsInvalid() {
        storeRecord("foreign", "text");

        assertThat(ask("job list foreign").out()).containsPattern("foreign +- +invalid +-");
        assertThat(ask("job show foreign").out()).contains("delete the job");
        assertThat(once("foreign", "--attempts 1", "exit 0").status()).isEqualTo(1);
    }

    @Test
    void aBrokenRunIsKilledAndRepeatedWithAGreaterToken() throws Exception {
        Future<Run> first = threads.submit(() -> once("broken", "--attempts 2", "sleep 600 & note $!; wait"));
        Start start = awaitStarts("broken", 1).getFirst();
        assertThat(ask("job list broken").out()).contains("running");

        assertThat(ask("lock break broken --reason stuck").status()).isZero();

        assertThat(first.get().status()).isEqualTo(76);
        assertThat(first.get().err()).contains("was lost, and the command was stopped", "stuck");
        assertThat(runs(start)).isFalse();
        assertThat(once("broken", "--attempts 2", "note $$").status()).isZero();
        Start again = starts("broken").getLast();
        assertThat(again.planned).isEqualTo(start.planned);
        assertThat(again.attempt).isEqualTo(2);
        assertThat(again.token).isGreaterThan(start.token);
    }

    @Test
    void aCommandThatIgnoresTermIsKilledBeforeAnotherReplicaRepeatsItsRun() throws Exception {
        try (LinkProxy proxy = new LinkProxy(agent.ports().ofNative())) {
            Future<Run> first = threads.submit(() -> run(script("127.0.0.1:" + proxy.port(), "cut", RARELY,
                    "--once --attempts 2 --ttl 4s", "trap '' TERM; note $$; exec sleep 600")));
            Start start = awaitStarts("cut", 1).getFirst();

            proxy.drop(LinkProxy.Ends.NONE);

            Run next = once("cut", "--attempts 2", "kill -0 " + start.process + " 2>&- && exit 9; exit 8");
            assertThat(next.status()).as(next.err()).isEqualTo(8);
            proxy.heal();
            assertThat(first.get().status()).isEqualTo(76);
        }
    }

    @Test
    void theLoopStopsItsCommandAndContinuesWhenItsAgentIsRestarted() throws Exception {
        Thread loop = Thread.ofPlatform().daemon().unstarted(() -> run(
                script(socket("restarted"), "restart", OFTEN, "--ttl 10s", "sleep 600 & note $!; wait")));
        Start start;
        try (AgentNode _ = startAgent("restarted")) {
            loop.start();
            start = awaitStarts("restart", 1).getFirst();
        }
        await().atMost(PATIENCE).until(() -> !runs(start));

        try (AgentNode _ = startAgent("restarted")) {
            assertThat(awaitStarts("restart", 2).getLast().planned).isAfter(start.planned);
            assertThat(ask("job show restart").out()).containsPattern("(?m)^" + start.planned + " +lost ");
            loop.interrupt();
            loop.join();
        }
    }

    /** Starts a replica of a job that runs only when it is triggered. */
    private Future<Run> replica(String job, String options, String script) {
        Future<Run> replica =
                threads.submit(() -> run(script(socket("agent"), job, RARELY, options, script)));
        await().atMost(PATIENCE).until(() -> ask("job show " + job).status() == 0);
        return replica;
    }

    @Test
    void aTriggerWaitsForItsRetryAndAPausedJobRefusesIt() throws IOException {
        Future<Run> replica =
                replica("retried", "--retries 1", "note $$; [ $SYNOD_JOB_ATTEMPT = 2 ] || exit 17");
        assertThat(ask("job pause retried --by ann").status()).isZero();
        assertThat(ask("job show retried").out()).contains("state     paused by ann at 2");
        assertThat(ask("job trigger retried").err()).contains("ann has paused it; resume it first");
        assertThat(ask("job resume retried").status()).isZero();

        Run triggered = ask("job trigger retried --wait --by bob");

        assertThat(triggered.status()).as(triggered.err()).isZero();
        assertThat(starts("retried")).extracting(Start::attempt).containsExactly(1, 2);
        assertThat(ask("job show retried").out()).contains("triggered by bob; exit status 17");
        assertThat(ask("job trigger missing").status()).isEqualTo(1);
        assertThat(replica.cancel(true)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"stopped, --attempts 3, stopped by ann", "failed, --time-limit 2s, time limit of 2 s"})
    void aStopAndTheTimeLimitSendTermAndEndTheRun(String outcome, String options, String why)
            throws Exception {
        String job = "end-" + outcome;
        Future<Run> replica = replica(job, options, "trap 'note 0; exit 0' TERM; sleep 600 & note $!; wait");
        Future<Run> triggered = threads.submit(() -> ask("job trigger %s --wait".formatted(job)));
        Start start = awaitStarts(job, 1).getFirst();

        if (outcome.equals("stopped")) {
            assertThat(ask("job stop %s --by ann".formatted(job)).status()).isZero();
        }

        assertThat(triggered.get().status()).isEqualTo(1);
        assertThat(triggered.get().out()).contains(": " + outcome + " after", why);
        assertThat(starts(job)).extracting(Start::process).containsExactly(start.process, 0L);
        assertThat(runs(start)).isFalse();
        assertThat(ask("job stop " + job).status()).isEqualTo(1);
        assertThat(replica.cancel(true)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"finish-option, --finish-within 5m, 0", "finish-variable, --attempts 1, 300"})
    void afterTermARunFinishesAndNoOtherOneStarts(String job, String options, String seconds)
            throws Exception {
        Path end = folder.resolve(job + ".end");
        Process replica = Run.inOwnProcess(script(socket("agent"), job, OFTEN, options,
                "note $$; until [ -e %s ]; do sleep 0.1; done".formatted(end)),
                Map.of("SYNOD_FINISH_SECONDS", seconds));
        try {
            Start start = awaitStarts(job, 1).getFirst();

            replica.destroy();
            Path tasks = Path.of("/proc", Long.toString(replica.pid()), "task");
            await().atMost(PATIENCE).ignoreExceptions().until(() -> !Files.exists(tasks) || hasHook(tasks));
            Files.createFile(end);

            assertThat(replica.waitFor()).isEqualTo(143);
            assertThat(starts(job)).hasSize(1);
            assertThat(ask("job show " + job).out())
                    .containsPattern("(?m)^" + start.planned + " +succeeded ");
        } finally {
            replica.destroyForcibly();
        }
    }

    private static boolean hasHook(Path tasks) throws IOException {
        try (Stream<Path> all = Files.list(tasks)) {
            for (Path task : all.toList()) {
                if (Files.readString(task.resolve("comm")).startsWith("release-on-exit")) {
                    return true;
                }
            }
        }
        return false;
    }

    @Test
    void theLoopOutlastsAForeignValue() {
        storeRecord("repaired", "text");
        Future<Run> replica = threads.submit(
                () -> run(script(socket("agent"), "repaired", OFTEN, "--attempts 1", "note $$")));
        assertThat(once("repaired", "--attempts 1", "exit 0").status()).isEqualTo(1);

        assertThat(ask("job delete repaired").status()).isZero();

        awaitStarts("repaired", 1);
        assertThat(replica.cancel(true)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"term-early, exit 0, lost",
        "term-finished, touch $SYNOD_FINISHED_FILE; exit 0, succeeded",
        "term-finished-error, touch $SYNOD_FINISHED_FILE; exit 3, lost"})
    void termEndsTheCommandAndRecordsItsOutcome(String job, String trap, String outcome) throws Exception {
        Process replica = Run.inOwnProcess(script(socket("agent"), job, OFTEN, "--ttl 1m --finish-within 0s",
                "trap '%s' TERM; sleep 600 & note $!; wait".formatted(trap)));
        try {
            Start start = awaitStarts(job, 1).getFirst();

            replica.destroy();

            assertThat(replica.waitFor()).isEqualTo(143);
            assertThat(runs(start)).isFalse();
            assertThat(starts(job)).hasSize(1);
            await().atMost(PATIENCE).untilAsserted(() -> assertThat(ask("job show " + job).out())
                    .containsPattern("(?m)^%s +%s ".formatted(start.planned, outcome)));
        } finally {
            replica.destroyForcibly();
        }
    }

    /** Like systemd, which does not leave the time to finish to the command. */
    @Test
    void aRunIsLostIfASupervisorSignalsAllProcesses() throws Exception {
        Process replica = Run.inOwnProcess(script(socket("agent"), "all", OFTEN, "--finish-within 5m",
                "trap 'exit 0' TERM; sleep 600 & note $!; wait"));
        try {
            Start start = awaitStarts("all", 1).getFirst();
            List<ProcessHandle> all = replica.descendants().toList();

            replica.destroy();
            all.forEach(ProcessHandle::destroy);

            assertThat(replica.waitFor()).isEqualTo(143);
            await().atMost(PATIENCE).untilAsserted(() -> assertThat(ask("job show all").out())
                    .containsPattern("(?m)^%s +lost ".formatted(start.planned)));
        } finally {
            replica.destroyForcibly();
        }
    }

    @Test
    void aMissingProgramIsReportedBeforeAnyTimeIsDue() {
        for (String program : List.of("no-such-program", "./no-such-program", folder.toString())) {
            Run run = run(line(socket("agent"), "missing", RARELY, "--attempts 1", program));

            assertThat(run.status()).isEqualTo(64);
            assertThat(run.err()).contains("'" + program + "' is not an executable file");
        }
    }

    @Test
    void aCommandThatCannotStartLeavesItsTimeToAnotherReplica() throws IOException {
        Path program = Files.writeString(folder.resolve("program"), "#!/no/such/shell\n");
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));

        Run run = run(line(socket("agent"), "unstarted", RARELY, "--once", program.toString()));

        assertThat(run.status()).isEqualTo(64);
        assertThat(run.err()).contains("the command cannot be run");
        assertThat(once("unstarted", "--attempts 1", "exit 7").status()).isEqualTo(7);
    }

    @ParameterizedTest
    @CsvSource({"a, 0 0 3 * * *, --zone UTC, five", "a, @daily, --zone Mars/Olympus, Mars/Olympus",
        "a, @every 1h, --attempts 101, 101", "a, @every 1h, --catch-up 1s, catch",
        "a:b, @every 1h, --once, a:b",
        "a, @every 1h, --once --retries 1, no effect", "a, @every 1h, --finish-within 25h, 24 hours"})
    void anInvalidSettingIsAnErrorOfUsage(String job, String schedule, String options, String named) {
        Run run = run(line(socket("agent"), job, schedule, options, "true"));

        assertThat(run.status()).as(run.err()).isEqualTo(64);
        assertThat(run.err()).contains(named);
    }

    @Test
    void aSidecarThatHasNeverAnsweredIsReported() {
        Run run = Run.of("job", "run", "a", "--schedule", RARELY, "--timeout", "200ms", "--endpoint",
                "127.0.0.1:" + Run.freePort(), "--", "true");

        assertThat(run.status()).isEqualTo(69);
        assertThat(run.err()).contains("does not answer", "--endpoint");
    }
}
