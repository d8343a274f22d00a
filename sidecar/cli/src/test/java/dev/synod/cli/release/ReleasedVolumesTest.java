package dev.synod.cli.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.synod.bytes.Bytes;
import dev.synod.cli.Run;
import dev.synod.cli.release.ReleasedVolumes.Applied;
import dev.synod.member.Answer;
import dev.synod.member.Consistency;
import dev.synod.node.Node;
import dev.synod.node.core.StartException;
import dev.synod.node.settings.Setting;
import dev.synod.state.Command;
import dev.synod.state.Level;
import dev.synod.state.LockMode;
import dev.synod.state.Operation;
import dev.synod.state.Reply;
import dev.synod.state.Request;
import dev.synod.state.StateMachine;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** This build opens the volumes and backups of each release. */
@Tag("slow")
final class ReleasedVolumesTest {
    static final List<String> SAMPLES = List.of("a1d1031/volumes", "54ddacb3/volumes",
            "54ddacb3/volumes-level-3", "ac45f682/volumes", "ec92cc28e/volumes-encrypted");
    static final List<String> MORE_SAMPLES = List.of("54ddacb3/volumes-encrypted", "54ddacb3/volumes-level-2",
            "ac45f682/volumes-encrypted", "9220f511/volumes", "9220f511/volumes-encrypted",
            "53940700/volumes", "53940700/volumes-encrypted", "7e443b3d/volumes",
            "7e443b3d/volumes-encrypted", "e93c0fa3/volumes", "e93c0fa3/volumes-encrypted",
            "4c9633d1/volumes", "4c9633d1/volumes-encrypted", "355fc7c7/volumes",
            "355fc7c7/volumes-encrypted", "735b8ddfe/volumes", "735b8ddfe/volumes-encrypted",
            "ec92cc28e/volumes");
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir private Path folder = Path.of("");

    private List<Node> nodes = List.of();

    @AfterEach
    void stop() {
        nodes.forEach(Node::close);
    }

    @ParameterizedTest
    @FieldSource({"SAMPLES", "MORE_SAMPLES"})
    void everyVolumeContainsTheStateOfItsMember(String sample) throws Exception {
        ReleasedVolumes volumes = ReleasedVolumes.of(sample, folder);
        assertThat(volumes.states()).hasSize(4);
        for (Map.Entry<String, Applied> member : volumes.states().entrySet()) {
            Run verify = volumes.volumeCommand("verify", folder.resolve(member.getKey()));
            assertThat(verify.status()).as(verify.out()).isZero();
            StateMachine state = volumes.state(member.getKey(), member.getValue().index());
            assertThat(SampleCluster.contents(state)).as(member.getKey()).isEqualTo(volumes.contents());
            assertThat(state.level()).as(member.getKey()).isEqualTo(volumes.level());
            assertThat(Applied.of(state)).as(member.getKey()).isEqualTo(member.getValue());
        }
    }

    @ParameterizedTest
    @FieldSource({"SAMPLES", "MORE_SAMPLES"})
    void theBackupIsRestoredAndItsTokensAreNotIssuedAgain(String sample) throws Exception {
        ReleasedVolumes volumes = ReleasedVolumes.of(sample, folder);
        Run run = volumes.volumeCommand("restore", folder.resolve("backup"), "--into", folder.resolve("new"),
                "--yes", "--address", "here:1", "--allow-plain-text");
        assertThat(run.status()).as(run.err()).isZero();
        StateMachine state = volumes.state("new", Long.MAX_VALUE);
        String note = "(?s)value default/_synod-job/: '.*?', version 1, .*?\n"; // the time of the restore
        assertThat(withoutHistory(SampleCluster.contents(state)).replaceFirst(note, ""))
                .isEqualTo(withoutHistory(volumes.contents()));
        assertThat(state.revision()).isGreaterThan(Command.NewEra.LEAP);
    }

    /** A backup without its history: a new era compacts it. */
    private static String withoutHistory(String contents) {
        return contents.substring(0, contents.indexOf("history"));
    }

    @Tag("whole")
    @ParameterizedTest
    @FieldSource("SAMPLES")
    void theClusterKeepsRunningWithAllDataWhenItsLevelIsRaised(String sample) throws Exception {
        runAndRaise(sample);
    }

    @Tag("whole")
    @Tag("long")
    @ParameterizedTest
    @FieldSource("MORE_SAMPLES")
    void theOtherClustersAlsoKeepRunning(String sample) throws Exception {
        runAndRaise(sample);
    }

    private void runAndRaise(String sample) throws Exception {
        ReleasedVolumes volumes = ReleasedVolumes.of(sample, folder);

        start(Map.of()); // a level above the floor is raised after ten minutes
        awaitAll(node -> node.status().ready());
        assertThat(read(StateMachine::level)).isEqualTo(Math.max(volumes.level(), Level.FLOOR));
        long revision = read(StateMachine::revision);
        // The session remembers this request, so it is answered, but not executed again.
        put(new Request(1, 5, 5), "default/old/once");
        assertThat(read(StateMachine::revision)).isEqualTo(revision);
        assertThat(read(SampleCluster::contents)).isEqualTo(volumes.contents());
        Reply granted = reply(new Command.AcquireLock(Request.unremembered(1), "other/lock", "owner",
                LockMode.EXCLUSIVE, 1, false));
        assertThat(((Reply.Granted) granted).token()).isGreaterThan(revision);

        start(Map.of(Setting.UPGRADE_AFTER, "0ms", Setting.KEEP_ENTRIES, "0"));
        awaitAll(node -> node.status().level() == Level.KNOWN);
        long raised = read(StateMachine::appliedIndex);
        awaitAll(node -> {
            put(Request.NONE, "other/key");
            return node.status().base() > raised; // a snapshot with the new level exists
        });

        start(Map.of());
        awaitAll(node -> node.status().ready() && node.status().level() == Level.KNOWN);
        assertThat(read(SampleCluster::contents)).isEqualTo(volumes.contents());
    }

    private void start(Map<Setting, String> settings) throws StartException {
        nodes.forEach(Node::close);
        Map<Setting, String> all = new HashMap<>(ReleasedVolumes.settings(folder));
        all.putAll(settings);
        nodes = SampleCluster.start(folder, all);
    }

    private void awaitAll(Predicate<Node> condition) {
        await().atMost(PATIENCE).until(() -> nodes.stream().allMatch(condition));
    }

    private <T> T read(Function<StateMachine, T> query) {
        return nodes.getFirst().coordinator().read(Consistency.linearizable(), PATIENCE, query).join();
    }

    private void put(Request request, String key) {
        Bytes value = Bytes.of("1".getBytes(StandardCharsets.UTF_8));
        reply(new Command.Commit(request, List.of(), List.of(new Operation.Put(key, value)), List.of(),
                List.of()));
    }

    private Reply reply(Command command) {
        Answer answer = nodes.getFirst().coordinator().submit(command, PATIENCE).join();
        assertThat(answer).isInstanceOf(Answer.Replied.class);
        return ((Answer.Replied) answer).reply();
    }
}
