package dev.synod.cli.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.synod.cli.Run;
import dev.synod.node.AgentNode;
import dev.synod.node.core.Halt;
import dev.synod.node.core.StartException;
import dev.synod.node.settings.Setting;
import dev.synod.node.settings.Settings;
import dev.synod.node.testing.LoopbackMember;
import dev.synod.testkit.TestCluster;
import dev.synod.testkit.link.LinkProxy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs and shows groups, through an agent unless a test names the member. */
@Tag("whole")
@Timeout(240)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Execution(ExecutionMode.CONCURRENT)
final class GroupCommandsTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final String WORKS = "note start; exec sleep 600";
    /** After TERM, it ends only when the test allows that. */
    private static final String ENDS_SLOWLY = """
            trap 'note term; until [ -e $LOG.go ]; do sleep 0.1; done; note end; exit 0' TERM
            note start; sleep 600 & wait""";

    @TempDir static Path folder;

    private final List<String> halts = new CopyOnWriteArrayList<>();
    private final Halt halt = (code, message, cause) -> halts.add(message);
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private LoopbackMember member;
    private AgentNode agent;

    /** What a command has reported, with its environment. */
    private record Note(String what, int shard, int shards, long token, String lock, long process) {
        /** In a container without an init process, an orphan stays a zombie, which has no command. */
        boolean runs() {
            return ProcessHandle.of(process).flatMap(handle -> handle.info().command()).isPresent();
        }
    }

    @BeforeAll
    void start() throws StartException {
        member = LoopbackMember.alone(LoopbackMember.settings(folder.resolve("volume"), "member", "127.0.0.1")
                .with(Setting.NATIVE_SOCKET, folder.resolve("member").toString()), halt);
        agent = AgentNode.start(LoopbackMember.settings(folder.resolve("unused"), "agent", "127.0.0.1")
                .with(Setting.FORM, "agent").with(Setting.MEMBERS, member.address(Setting.LISTEN_PEERS))
                .with(Setting.NATIVE_SOCKET, folder.resolve("agent").toString()), halt);
    }

    @AfterAll
    void stop() {
        threads.shutdownNow();
        threads.close();
        agent.close();
        member.close();
        assertThat(halts).isEmpty();
    }

    private static String socket(String sidecar) {
        return "unix://" + folder.resolve(sidecar);
    }

    private static Run ask(String line) {
        return Run.of((Object[]) (line + " --endpoint " + socket("agent")).split(" ", -1));
    }

    /** The line for a script, in which {@code note WHAT} records a {@link Note}. */
    private static List<String> line(String endpoint, String groupAndOptions, String script) {
        List<String> words =
                new ArrayList<>(List.of("group", "run", "--timeout=60s", "--endpoint", endpoint));
        words.addAll(List.of(groupAndOptions.split(" ", -1)));
        words.addAll(List.of("--", "sh", "-c", """
                LOG=%s/$SYNOD_GROUP_NAME.log
                note() {
                    echo $1 ${SYNOD_SHARD:--1} ${SYNOD_SHARDS:-0} ${SYNOD_FENCING_TOKEN:-0} \
                        ${SYNOD_LOCK_NAME:-none} $$ >>$LOG
                }
                %s""".formatted(folder, script)));
        return words;
    }

    private Future<Run> replica(String endpoint, String groupAndOptions, String script) {
        return threads.submit(() -> Run.of(line(endpoint, groupAndOptions, script).toArray()));
    }

    private Future<Run> replica(String groupAndOptions, String script) {
        return replica(socket("agent"), groupAndOptions, script);
    }

    private static List<Note> notes(String group) throws IOException {
        Path log = folder.resolve(group + ".log");
        return !Files.exists(log)
                ? List.of()
                : Files.readAllLines(log).stream().map(line -> line.split(" ", -1))
                        .map(words -> new Note(words[0], Integer.parseInt(words[1]),
                                Integer.parseInt(words[2]),
                                Long.parseLong(words[3]), words[4], Long.parseLong(words[5])))
                        .toList();
    }

    private static List<Note> awaitNotes(String group, int count) {
        return await().atMost(PATIENCE).until(() -> notes(group), notes -> notes.size() >= count);
    }

    private static void allowEnd(String group) throws IOException {
        Files.createFile(folder.resolve(group + ".log.go"));
    }

    private static String awaitShown(String group, String pattern) {
        return await().atMost(PATIENCE).pollInterval(Duration.ofMillis(500))
                .until(() -> ask("group show " + group).out(),
                        text -> text.matches("(?s).*" + pattern + ".*"));
    }

    @Test
    void replicasShareTheShardsAndOneInheritsAllWhenTheOtherLeaves() throws IOException {
        Future<Run> first =
                replica(socket("member"), "shared --shards 6 --identity a --value http://a", WORKS);
        Future<Run> second = replica("shared --shards 6 --identity b", WORKS);

        assertThat(awaitShown("shared", "state +ok\n.*\na +\\w+ +3 .*\nb +\\w+ +3 ")).contains("http://a");
        assertThat(ask("group list shared").out()).hasLineCount(2).containsPattern("shared +2 +6 +3 +ok");
        assertThat(ask("group show shared -o json").out()).contains("\"value\": \"http://a\"");
        assertThat(ask("group list shared -o yaml").out()).contains("identity: b", "shardCount: 6");
        assertThat(ask("group show shared -n other").status()).isEqualTo(1);
        assertThat(ask("lock list").out()).doesNotContain("shared/");
        assertThat(ask("lock list _synod-group/shared/shard").out()).hasLineCount(7);

        assertThat(first.cancel(true)).isTrue();
        awaitShown("shared", "SHARDS\nb +\\w+ +6 [^\n]* 0-5\n");
        await().atMost(PATIENCE).untilAsserted(() -> assertThat(notes("shared")).filteredOn(Note::runs)
                .allMatch(note -> note.shards == 6).extracting(Note::shard)
                .containsExactlyInAnyOrder(0, 1, 2, 3, 4, 5));

        assertThat(second.cancel(true)).isTrue();
        await().atMost(PATIENCE).until(() -> ask("group show shared").status() == 1);
        assertThat(notes("shared")).noneMatch(Note::runs);
    }

    @Test
    void aMoveSendsTermButNeverKillsAndTheTokenWorksUntilTheCommandHasEnded() throws IOException {
        Future<Run> first = replica("slow --shards 2 --identity a --ttl 8s", ENDS_SLOWLY);
        awaitNotes("slow", 2);
        Future<Run> second = replica("slow --shards 2 --identity b", WORKS);
        Note asked = awaitNotes("slow", 3).getLast();

        // A shard is stuck after 10 s, which is longer than the TTL.
        assertThat(awaitShown("slow", "1 stuck")).containsPattern("\na +b +" + asked.shard + "\n");
        assertThat(asked.what).isEqualTo("term");
        assertThat(asked.runs()).isTrue();
        String put = "kv put position 17 --fence lock:%s:%s".formatted(asked.lock, asked.token);
        assertThat(ask(put).status()).isZero();

        allowEnd("slow");
        List<Note> after = awaitNotes("slow", 5).subList(3, 5);
        assertThat(after).allMatch(note -> note.shard == asked.shard).extracting(Note::what)
                .containsExactly("end", "start");
        assertThat(after.getLast().token).isGreaterThan(asked.token);
        assertThat(ask(put).status()).isEqualTo(1);
        assertThat(List.of(first, second)).allMatch(replica -> replica.cancel(true));
    }

    @Test
    void aFailingShardStartsAgainShowsItsErrorAndHarmsNoOther() throws IOException {
        Future<Run> replica =
                replica("failing --shards 2", "[ $SYNOD_SHARD = 0 ] && note fail && exit 7; " + WORKS);

        awaitNotes("failing", 4);

        assertThat(awaitShown("failing", "failing +0 [^\n]*exit status 7[^\n]*next attempt at "))
                .doesNotContain("dev.synod")
                .contains("\n  synodctl group pause failing --shard 0 --endpoint");
        await().atMost(PATIENCE).until(() -> ask("group retry failing").out(),
                "retrying shard 0 of the group failing\n"::equals);
        assertThat(notes("failing")).filteredOn(note -> note.shard == 1).singleElement().matches(Note::runs);
        assertThat(replica.cancel(true)).isTrue();
    }

    @Test
    void aPauseStopsTheCommandOfAShardAndOutlastsTheReplicas() {
        Future<Run> first = replica("paused --shards 2", WORKS);
        List<Note> starts = awaitNotes("paused", 2);

        assertThat(ask("group pause paused --shard 1").out()).contains("paused shard 1 of the group");
        await().atMost(PATIENCE).untilAsserted(
                () -> assertThat(starts).filteredOn(Note::runs).map(Note::shard).containsExactly(0));
        assertThat(ask("group pause paused --shard 2").status()).isEqualTo(64);
        assertThat(ask("group pause missing").status()).isEqualTo(1);
        assertThat(ask("group pause paused -o json").out()).contains("\"changed\": true");
        assertThat(first.cancel(true)).isTrue();

        assertThat(awaitShown("paused", "2 paused\n.*no replica")).contains("synodctl group resume paused");
        assertThat(ask("group show paused").status()).isEqualTo(1);
        assertThat(ask("group list paused").out()).containsPattern("paused +0 +2 +- +2 paused");

        Future<Run> second = replica("paused --shards 2", WORKS);
        awaitShown("paused", "REPLICA");
        assertThat(ask("group resume paused --shard 1").out()).contains("resumed shard 1 ");
        assertThat(awaitNotes("paused", 3).getLast().shard).isEqualTo(1);
        assertThat(ask("group resume paused --shard 1").out()).contains("was not paused");
        assertThat(second.cancel(true)).isTrue();
    }

    @Test
    void shardsWithoutCapacityAndAReplicaWithAnotherNumberAreExplained() {
        Future<Run> first = replica("limited --shards 4 --max-shards 1 --identity a", WORKS);
        awaitNotes("limited", 1);
        Future<Run> second = replica("limited --shards 8 --identity b", WORKS);

        awaitShown("limited", "3 no-capacity.*b: it is set to 8 shards, and gets none while the group has 4");

        assertThat(List.of(first, second)).allMatch(replica -> replica.cancel(true));
    }

    /** A process that is suspended for its kill, or is a zombie, does no work. */
    @Test
    void commandsThatIgnoreTermAreKilledBeforeAnotherReplicaStartsTheirShards() throws IOException {
        try (LinkProxy proxy = new LinkProxy(agent.ports().ofNative())) {
            Future<Run> first =
                    replica("127.0.0.1:" + proxy.port(), "cut --shards 16", "trap '' TERM; " + WORKS);
            awaitNotes("cut", 16);

            proxy.drop(LinkProxy.Ends.NONE);
            Future<Run> second = replica("cut --shards 16", """
                    before=$(grep -m1 "^start $SYNOD_SHARD " $LOG | cut -d' ' -f6)
                    ! grep -qs '^State:.[TZ]' /proc/$before/status && kill -0 $before 2>&- && note overlap
                    """ + WORKS);

            assertThat(awaitNotes("cut", 32)).extracting(Note::what).containsOnly("start");
            proxy.heal();
            assertThat(List.of(first, second)).allMatch(replica -> replica.cancel(true));
        }
    }

    @Test
    void afterAnOutageAReplicaGetsTheShardThatItHad() throws IOException {
        try (LinkProxy proxy = new LinkProxy(agent.ports().ofNative())) {
            String options = "outage --shards 2 --max-shards 1";
            Future<Run> first = replica(options, WORKS);
            awaitNotes("outage", 1);
            Future<Run> second = replica("127.0.0.1:" + proxy.port(), options, WORKS);
            awaitNotes("outage", 2);
            assertThat(first.cancel(true)).isTrue(); // a new replica would now get the shard 0

            proxy.drop(LinkProxy.Ends.NONE);
            await().atMost(PATIENCE).pollInterval(Duration.ofMillis(500))
                    .until(() -> ask("group show outage").status() == 1);
            proxy.heal();

            assertThat(awaitNotes("outage", 3)).extracting(Note::shard).containsExactly(0, 1, 1);
            assertThat(second.cancel(true)).isTrue();
        }
    }

    @Test
    void aBrokenShardIsKilledAndStartsAgainWithAGreaterToken() {
        Future<Run> replica = replica("broken --shards 1", "trap '' TERM; " + WORKS);
        Note start = awaitNotes("broken", 1).getFirst();

        assertThat(ask("lock break %s --reason hangs".formatted(start.lock)).status()).isZero();

        assertThat(awaitNotes("broken", 2).getLast().token).isGreaterThan(start.token);
        await().atMost(PATIENCE).until(() -> !start.runs());
        assertThat(replica.cancel(true)).isTrue();
    }

    @Test
    void termHandsTheShardsOverWhenTheirCommandsHaveEnded() throws Exception {
        Process first = Run.inOwnProcess(line(socket("agent"), "term --shards 2 --ttl 1m", ENDS_SLOWLY));
        try {
            awaitNotes("term", 2);
            first.destroy();
            awaitNotes("term", 4);
            Future<Run> second = replica("term --shards 2", WORKS);
            allowEnd("term");

            assertThat(first.waitFor()).isEqualTo(143);
            List<Note> notes = awaitNotes("term", 8);
            for (int shard : List.of(0, 1)) {
                assertThat(notes).filteredOn(note -> note.shard == shard).extracting(Note::what)
                        .containsExactly("start", "term", "end", "start");
            }
            assertThat(ask("group list term").out()).containsPattern("term +1 +2 ");
            assertThat(second.cancel(true)).isTrue();
        } finally {
            first.destroyForcibly();
        }
    }

    @Test
    void afterTermCommandsThatIgnoreItAreKilled() throws Exception {
        Process replica =
                Run.inOwnProcess(line(socket("agent"), "deaf --shards 2 --ttl 1h", "trap '' TERM; " + WORKS));
        try {
            List<Note> starts = awaitNotes("deaf", 2);

            replica.destroy();

            assertThat(replica.waitFor()).isEqualTo(143);
            await().atMost(PATIENCE).until(() -> starts.stream().noneMatch(Note::runs));
        } finally {
            replica.destroyForcibly();
        }
    }

    @Test
    void commandsGetTheirTimeToFinishAlthoughTheTtlIsShorter() throws Exception {
        Process replica = Run.inOwnProcess(line(socket("agent"), "finish --shards 1 --finish-within 5m",
                "trap 'sleep 15; note saved; exit 0' TERM; note start; sleep 600 & wait"));
        try {
            awaitNotes("finish", 1);

            replica.destroy();

            assertThat(replica.waitFor()).isEqualTo(143);
            assertThat(notes("finish")).extracting(Note::what).containsExactly("start", "saved");
        } finally {
            replica.destroyForcibly();
        }
    }

    @Test
    void whenTheAgentRestartsACommandGetsTermAndEndsBeforeItStartsAgain() throws Exception {
        Settings settings = LoopbackMember.settings(folder.resolve("unused"), "restarts", "127.0.0.1")
                .with(Setting.FORM, "agent").with(Setting.MEMBERS, member.address(Setting.LISTEN_PEERS))
                .with(Setting.NATIVE_SOCKET, folder.resolve("restarts").toString());
        Future<Run> replica;
        try (AgentNode _ = AgentNode.start(settings, halt)) {
            replica = replica(socket("restarts"), "restarts --shards 1 --ttl 1m", ENDS_SLOWLY);
            awaitNotes("restarts", 1);
        }

        try (AgentNode _ = AgentNode.start(settings, halt)) {
            awaitNotes("restarts", 2);
            allowEnd("restarts");

            assertThat(awaitNotes("restarts", 4)).extracting(Note::what)
                    .containsExactly("start", "term", "end", "start");
            assertThat(replica.cancel(true)).isTrue();
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void noProcessOfACommandOutlivesASynodctlThatIsKilled() throws Exception {
        Process replica = Run.inOwnProcess(line(socket("agent"), "killed --shards 2", """
                trap '' TERM
                setsid sh -c "echo child 0 0 0 none \\$\\$ >>$LOG; exec sleep 600" &
                note start; exec env -i sleep 600"""));
        try {
            List<Note> starts = awaitNotes("killed", 4);

            replica.destroyForcibly();

            await().atMost(PATIENCE).until(() -> starts.stream().noneMatch(Note::runs));
        } finally {
            replica.destroyForcibly();
        }
    }

    @Test
    void withoutShardsOneCommandRunsAndItsReplicaIsListedUntilItEnds() throws Exception {
        Future<Run> replica = replica("listed --identity a --value http://a",
                "note start; until [ -e $LOG.go ]; do sleep 0.1; done; exit 7");

        assertThat(awaitNotes("listed", 1).getFirst().shard).isEqualTo(-1);
        assertThat(ask("group show listed").out()).containsPattern("\na +\\w+ +0 +- +http://a ");
        allowEnd("listed");

        assertThat(replica.get().status()).isEqualTo(7);
        assertThat(ask("group show listed").status()).isEqualTo(1);
    }

    @Test
    void aTeamUsesOnlyTheGroupsWithItsPrefix() {
        try (TestCluster cluster = TestCluster.start(1, List.of("container:a read,write,hold default/a/"))) {
            String team = "group --endpoint %s --token-file %s ".formatted(cluster.member(0).endpoint(),
                    cluster.tokenFile("container:a"));
            for (String line : List.of("run TEAM/x -- true", "list TEAM/", "show TEAM/x")) {
                Run own = Run.of((Object[]) (team + line.replace("TEAM", "a")).split(" ", -1));
                Run other = Run.of((Object[]) (team + line.replace("TEAM", "b")).split(" ", -1));

                assertThat(own.status()).as("%s: %s", line, own.err())
                        .isEqualTo(line.contains("show") ? 1 : 0);
                assertThat(other.status()).as("%s: %s", line, other.err()).isEqualTo(77);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"a --shards 0 -- true, 1 to 1024", "a --shards 1025 -- true, 1025",
        "a:b --shards 1 -- true, a:b",
        "a --max-shards 1 -- true, no effect", "a --shards 2 --max-shards 0 -- true, 1 to 1024",
        "a --shards 2, no command", "a --shards 2 -- no-such-program, not an executable file",
        "a --value LONG -- true, 512", "a --shards 2 --max-shards 1025 -- true, 1 to 1024"})
    void anInvalidSettingIsAnErrorOfUsageAlsoWithoutASidecar(String options, String named) {
        Run run = Run.of((Object[]) "group run --timeout 200ms --endpoint %s %s"
                .formatted(socket("none"), options.replace("LONG", "v".repeat(513))).split(" ", -1));

        assertThat(run.status()).as(run.err()).isEqualTo(64);
        assertThat(run.err()).contains(named);
    }

    @Test
    void aSidecarThatHasNeverAnsweredIsReported() {
        Run run = Run.of("group", "run", "a", "--shards", "2", "--timeout", "200ms", "--endpoint",
                "127.0.0.1:" + Run.freePort(), "--", "true");

        assertThat(run.status()).isEqualTo(69);
        assertThat(run.err()).contains("does not answer", "--endpoint");
    }
}
