package dev.synod.cli.volume;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.synod.admin.volume.NewEra;
import dev.synod.admin.volume.RevisionOptions;
import dev.synod.cli.Run;
import dev.synod.job.JobRecord;
import dev.synod.state.Command;
import dev.synod.state.CommandCodec;
import dev.synod.state.KeyRange;
import dev.synod.state.StateMachine;
import dev.synod.storage.FileDisk;
import dev.synod.storage.FileDiskRenewal;
import dev.synod.storage.LostCluster;
import dev.synod.storage.VolumeKeys;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

@Timeout(60)
@Tag("slow")
final class VolumeCommandTest {
    @TempDir private Path folder = Path.of("");

    private Path old() {
        return folder.resolve("old");
    }

    private Path fresh() {
        return folder.resolve("new");
    }

    private static Map<String, String> content(Path folder) throws IOException {
        Map<String, String> content = new TreeMap<>();
        try (Stream<Path> files = Files.list(folder)) {
            for (Path file : files.toList()) {
                content.put(file.toString(), HexFormat.of().formatHex(Files.readAllBytes(file)));
            }
        }
        return content;
    }

    private static JsonObject json(Run run) {
        return JsonParser.parseString(run.out()).getAsJsonObject();
    }

    private static void damage(Path folder, String suffix, int at) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            Path file =
                    files.filter(name -> name.toString().endsWith(suffix)).sorted().findFirst().orElseThrow();
            byte[] bytes = Files.readAllBytes(file);
            bytes[at] ^= 1;
            Files.write(file, bytes);
        }
    }

    @Test
    void anIntactVolumeIsReportedAsTextJsonAndYaml() throws Exception {
        new OldCluster().grant(20).writeTo(old(), 10);
        Run text = Run.of("volume", "verify", old());
        assertThat(text.status()).isZero();
        assertThat(text.out()).contains("SOUND").contains(OldCluster.MEMBER.toString()).contains("11 to 21");
        Run json = Run.of("volume", "inspect", old(), "-o", "json");
        assertThat(json(json).get("verdict").getAsString()).isEqualTo("SOUND");
        assertThat(json(json).getAsJsonObject("log").get("last").getAsLong()).isEqualTo(21);
        Run yaml = Run.of("volume", "inspect", old(), "-o", "yaml");
        Object tree = new Load(LoadSettings.builder().build()).loadFromString(yaml.out());
        assertThat(tree.toString()).contains("verdict=SOUND").contains("last=21");
    }

    @Test
    void aDamagedVolumeExitsWith65AndSaysWhatToDo() throws Exception {
        new OldCluster().grant(20).writeTo(old(), 0);
        damage(old(), ".wal", 900);
        Run run = Run.of("volume", "verify", old());
        assertThat(run.status()).isEqualTo(65);
        assertThat(run.out()).contains("DAMAGED").contains("->");
    }

    @Test
    void aMissingFolderExitsWith74() {
        assertThat(Run.of("volume", "inspect", folder.resolve("nowhere")).status()).isEqualTo(74);
    }

    @Test
    void anEncryptedVolumeIsReadWithItsKeyOnly() throws Exception {
        new OldCluster().grant(20).writeTo(old(), 10);
        Path key = Files.writeString(folder.resolve("key"), "A".repeat(42) + "E=\n");
        Run recovered = Run.of("volume", "recover", old(), "--into", fresh(), "--volume-key", key, "--yes");
        assertThat(recovered.status()).as(recovered.err()).isZero();
        Run without = Run.of("volume", "verify", fresh());
        assertThat(without.status()).isEqualTo(78);
        assertThat(without.err()).contains("encrypted", "--volume-key");
        Run with = Run.of("volume", "verify", fresh(), "--volume-key", key);
        assertThat(with.status()).as(with.out()).isZero();
        assertThat(with.out()).contains("SOUND");
        assertThat(Run.of("volume", "recover", fresh(), "--into", folder.resolve("next")).status())
                .isEqualTo(78);
        assertThat(
                Run.of("volume", "recover", fresh(), "--in-place", "--cluster-id", new UUID(3, 3)).status())
                .isEqualTo(78);
        Run renewed = Run.of("volume", "recover", fresh(), "--in-place", "--cluster-id", new UUID(3, 3),
                "--volume-key", key, "--yes");
        assertThat(renewed.status()).as(renewed.err()).isZero();
        assertThat(Run.of("volume", "inspect", fresh()).status()).isEqualTo(78);
        assertThat(Run.of("volume", "inspect", fresh(), "--volume-key", key).status()).isZero();
        assertThat(Run.of("volume", "inspect", fresh(), "--volume-key", old()).err()).contains("old");
    }

    @Test
    void withoutYesThePlanIsPrintedAndNothingWritten() throws Exception {
        new OldCluster().grant(20).writeTo(old(), 10);
        Run run = Run.of("volume", "recover", old(), "--into", fresh());
        assertThat(run.status()).isEqualTo(64);
        assertThat(run.out()).contains("revision");
        assertThat(run.err()).contains("--yes");
        assertThat(fresh()).doesNotExist();
    }

    @Test
    void everyTokenAfterARecoveryIsGreaterThanAllEarlierTokens() throws Exception {
        for (int snapshotAt : new int[] {0, 10, 21}) {
            OldCluster cluster = new OldCluster().grant(20);
            Path from = folder.resolve("old-" + snapshotAt);
            Path into = folder.resolve("new-" + snapshotAt);
            cluster.writeTo(from, snapshotAt);
            Run run = Run.of("volume", "recover", from, "--into", into, "--yes", "-o", "json");
            assertThat(run.status()).as(run.err()).isZero();
            StateMachine state = OldCluster.start(into);
            assertThat(state.clusterId()).hasToString(json(run).get("cluster").getAsString());
            assertThat(state.revision()).isEqualTo(json(run).get("revisionAfter").getAsLong());
            assertThat(OldCluster.nextToken(state, cluster.session()))
                    .isGreaterThanOrEqualTo(cluster.tokens().getLast() + Command.NewEra.LEAP);
        }
    }

    @Test
    void theOldVolumeIsNotChanged() throws Exception {
        new OldCluster().grant(20).writeTo(old(), 10);
        Map<String, String> before = content(old());
        assertThat(Run.of("volume", "recover", old(), "--into", fresh(), "--yes").status()).isZero();
        assertThat(content(old())).isEqualTo(before);
    }

    @Test
    void theNewVolumeIsIntactAndHasOneMember() throws Exception {
        new OldCluster().grant(20).writeTo(old(), 10);
        Run.of("volume", "recover", old(), "--into", fresh(), "--yes", "--address", "here:9");
        JsonObject report = json(Run.of("volume", "verify", fresh(), "-o", "json"));
        assertThat(report.get("verdict").getAsString()).isEqualTo("SOUND");
        assertThat(report.getAsJsonObject("log").getAsJsonArray("voters")).hasSize(1);
        assertThat(report.toString()).contains("here:9");
    }

    @Test
    void aRecoveryInPlaceCanBeRepeatedAndHappensOnce() throws Exception {
        OldCluster cluster = new OldCluster().grant(20);
        cluster.writeTo(old(), 10);
        String id = "00000000-0000-0009-0000-000000000001";
        String[] command = {"volume", "recover", old().toString(), "--in-place", "--cluster-id", id,
            "--member-id", "00000000-0000-0009-0000-000000000002", "--address", "here:9", "--yes"};
        assertThat(Run.of((Object[]) command).status()).isZero();
        StateMachine state = OldCluster.start(old());
        assertThat(state.clusterId()).hasToString(id);
        long revision = state.revision();
        assertThat(OldCluster.nextToken(state, cluster.session()))
                .isGreaterThanOrEqualTo(cluster.tokens().getLast() + Command.NewEra.LEAP);
        Run again = Run.of((Object[]) command);
        assertThat(again.status()).as(again.err()).isZero();
        assertThat(again.out()).contains("already belongs to the new cluster " + id);
        assertThat(OldCluster.start(old()).revision()).isEqualTo(revision);
    }

    @Test
    void aRecoveryInPlacePrintsItsPlanFirstAndNeedsTheNewIds() throws Exception {
        new OldCluster().grant(20).writeTo(old(), 10);
        Map<String, String> before = content(old());
        Run nameless = Run.of("volume", "recover", old(), "--in-place", "--yes");
        assertThat(nameless.status()).isEqualTo(64);
        assertThat(nameless.err()).contains("--cluster-id");
        Run plan = Run.of("volume", "recover", old(), "--in-place", "--cluster-id",
                "00000000-0000-0009-0000-000000000001");
        assertThat(plan.status()).isEqualTo(64);
        assertThat(plan.out()).contains("revision");
        assertThat(content(old())).isEqualTo(before);
    }

    @Test
    void anInterruptedRecoveryInPlaceIsNotReportedAsDoneWithoutYes() throws Exception {
        new OldCluster().grant(20).writeTo(old(), 10);
        UUID id = new UUID(9, 1);
        try (FileDiskRenewal renewal = FileDiskRenewal.open(old(), VolumeKeys.NONE, id)) {
            LostCluster lost = renewal.lostCluster(LostCluster.Damage.REFUSED);
            renewal.write(lost, new UUID(9, 2), "here:9",
                    NewEra.of(lost, id, new RevisionOptions()).content());
        }
        Run unconfirmed = Run.of("volume", "recover", old(), "--in-place", "--cluster-id", id);
        assertThat(unconfirmed.status()).isEqualTo(64);
        assertThat(unconfirmed.err()).contains("was interrupted", "--yes");
        assertThat(Run.of("volume", "recover", old(), "--in-place", "--cluster-id", id, "--yes").status())
                .isZero();
        assertThat(OldCluster.start(old()).clusterId()).isEqualTo(id);
    }

    @Test
    void restoreRefusesInPlaceAndDoesNotOfferIt() throws Exception {
        assertThat(Run.of("volume", "restore", "--help").out()).contains("--into")
                .doesNotContain("--in-place");
        Path backup = folder.resolve("backup");
        new OldCluster().grant(20).backUpTo(backup);
        Run refused = Run.of("volume", "restore", backup, "--in-place");
        assertThat(refused.status()).isEqualTo(64);
        assertThat(refused.err()).contains("--in-place cannot be used with a backup");
    }

    @Test
    void theHelpOfEraNamesTheDistanceToEarlierClusters() {
        assertThat(Run.of("volume", "recover", "--help").out().replaceAll("\\s", ""))
                .contains(String.format(Locale.ROOT, "%,d", Command.NewEra.LEAP));
    }

    @Test
    void aVolumeInUseIsNotRecovered() throws Exception {
        new OldCluster().grant(20).writeTo(old(), 10);
        try (FileDisk held = FileDisk.open(old())) {
            Run run = Run.of("volume", "recover", old(), "--into", fresh(), "--yes");
            assertThat(held).isNotNull();
            assertThat(run.status()).isEqualTo(65);
            assertThat(run.err()).contains("holds the volume");
        }
    }

    @Test
    void aTargetFolderWithAVolumeIsRejected() throws Exception {
        new OldCluster().grant(20).writeTo(old(), 10);
        new OldCluster().grant(5).writeTo(fresh(), 0);
        Map<String, String> before = content(fresh());
        Run run = Run.of("volume", "recover", old(), "--into", fresh(), "--yes");
        assertThat(run.status()).isEqualTo(73);
        assertThat(content(fresh())).isEqualTo(before);
    }

    @Test
    void aTargetFolderWithOtherFilesIsRejected() throws Exception {
        new OldCluster().grant(20).writeTo(old(), 10);
        Files.createDirectories(fresh());
        Files.writeString(fresh().resolve("holiday.jpg"), "x");
        Run run = Run.of("volume", "recover", old(), "--into", fresh(), "--yes");
        assertThat(run.status()).isEqualTo(73);
        assertThat(run.err()).contains("holiday.jpg");
    }

    @Test
    void theLossesOfADamagedVolumeAreShownBeforeItIsSalvaged() throws Exception {
        new OldCluster().grant(20).writeTo(old(), 10);
        damage(old(), ".wal", 900);
        Run refused = Run.of("volume", "recover", old(), "--into", fresh(), "--yes");
        assertThat(refused.status()).isEqualTo(65);
        Run salvaged = Run.of("volume", "recover", old(), "--into", fresh(), "--yes", "--salvage");
        assertThat(salvaged.status()).as(salvaged.err()).isZero();
        assertThat(salvaged.out()).contains("LOST").contains("every entry after 10");
    }

    @Test
    void aBackupIsRestoredWithGreaterTokens() throws Exception {
        OldCluster cluster = new OldCluster().grant(20);
        Path backup = folder.resolve("backup");
        cluster.backUpTo(backup);
        Run run = Run.of("volume", "restore", backup, "--into", fresh(), "--yes", "--address", "here:1");
        assertThat(run.status()).as(run.err()).isZero();
        StateMachine state = OldCluster.start(fresh());
        assertThat(OldCluster.nextToken(state, cluster.session()))
                .isGreaterThanOrEqualTo(cluster.tokens().getLast() + Command.NewEra.LEAP);
    }

    @Test
    void aRestoredGroupEndsWithTheSessionsOfItsReplicas() throws Exception {
        OldCluster cluster = new OldCluster().grant(1).join();
        Path backup = folder.resolve("backup");
        cluster.backUpTo(backup);
        Run.of("volume", "restore", backup, "--into", fresh(), "--yes", "--address", "here:1");
        StateMachine state = OldCluster.start(fresh());
        KeyRange group = KeyRange.prefix("default/_synod-group/");
        assertThat(state.firstValues(group, 9, 0)).hasSize(1);
        assertThat(state.locks(group, 9)).hasSize(1);

        state.apply(state.appliedIndex() + 1,
                CommandCodec.encode(new Command.CloseSession(cluster.session())));

        assertThat(state.firstValues(group, 9, 0)).isEmpty();
        assertThat(state.locks(group, 9)).isEmpty();
    }

    @Test
    void aSecondClusterFromASourceAheadOfTheClockHasGreaterTokensWithAnotherEra() throws Exception {
        new OldCluster().grant(20).writeTo(old(), 0);
        recovered(old(), "future", "8000000000000000");
        long first = recovered(folder.resolve("future"), "first", "Time");
        Run run = Run.of("volume", "recover", folder.resolve("future"), "--into", fresh(), "--yes", "--era",
                "2");
        assertThat(run.status()).as(run.err()).isZero();
        assertThat(OldCluster.start(fresh()).revision()).isGreaterThanOrEqualTo(first + Command.NewEra.LEAP);
    }

    @Test
    void theJobsOfAllNamespacesAreRewrittenAlsoInAFullState() throws Exception {
        String overdue = "synod-job 1\n@hourly\tUTC\t3600\t1\tweb\t3600\t7200";
        OldCluster cluster = new OldCluster().grant(1).put("shop/_synod-job/other", "no record");
        for (int i = 0; i < 600; i++) {
            cluster.put((i % 2 == 0 ? "billing" : "shop") + "/_synod-job/report-" + i, overdue);
        }
        Path backup = folder.resolve("backup");
        cluster.fill().backUpTo(backup);
        long began = Instant.now().getEpochSecond();

        Run run = Run.of("volume", "restore", backup, "--into", fresh(), "--yes", "--address", "here:1");

        assertThat(run.status()).as(run.err()).isZero();
        assertThat(run.out()).contains("billing/report-0, ", "and 580 more");
        StateMachine state = OldCluster.start(fresh());
        assertThat(state.compactedRevision()).isEqualTo(state.revision());
        assertThat(state.firstValues(KeyRange.ALL, key -> key.contains("/report-"), 1_000, 8_192))
                .map(value -> JobRecord.parse(new String(value.value().array(), UTF_8))).hasSize(600)
                .allMatch(record -> record != null && record.mark() >= began
                        && record.state(began) == JobRecord.State.MISSED);
    }

    /** Each cluster comes from the first one, or from the one before it, within much less than one leap. */
    @Test
    void eachClusterHasGreaterTokensThanAllEarlierOnes() throws Exception {
        OldCluster cluster = new OldCluster().grant(20);
        cluster.writeTo(old(), 0);
        Path backup = folder.resolve("backup");
        cluster.backUpTo(backup);
        long last = cluster.tokens().getLast();
        int step = 0;
        for (List<Object> command : List.<List<Object>>of(
                List.of("restore", backup),
                List.of("recover", folder.resolve("new-0")),
                List.of("restore", backup),
                List.of("recover", old()),
                List.of("restore", backup, "--first-revision=5"),
                List.of("restore", backup, "--era=2"),
                List.of("recover", old(), "--first-revision=Time"))) {
            Path into = folder.resolve("new-" + step++);
            Run run = Run.of(Stream.of(List.of("volume"), command,
                    List.of("--into", into, "--yes", "--address", "here:1", "-o", "json"))
                    .flatMap(List::stream).toArray());
            assertThat(run.status()).as(run.err()).isZero();
            StateMachine state = OldCluster.start(into);
            assertThat(state.clusterId()).hasToString(json(run).get("cluster").getAsString());
            assertThat(state.revision()).isEqualTo(json(run).get("revisionAfter").getAsLong());
            assertThat(state.lock("lock-19")).isEqualTo(cluster.state().lock("lock-19"));
            long token = OldCluster.nextToken(state, cluster.session());
            assertThat(token).as("%s", command).isGreaterThan(Math.max(last, 1_000_000_000_000_000L));
            last = token;
        }
    }

    @Test
    void aClockThatIsBehindDoesNotLowerTheRevision() throws Exception {
        new OldCluster().grant(20).writeTo(old(), 10);
        long future = 8_000_000_000_000_000L;
        assertThat(recovered(old(), "future", String.valueOf(future))).isEqualTo(future);
        assertThat(recovered(folder.resolve("future"), "behind", "Time"))
                .isEqualTo(future + Command.NewEra.LEAP);
        assertThat(Run.of("volume", "recover", folder.resolve("future"), "--into", fresh()).out())
                .contains("ahead of the clock", "--era 2");
    }

    private long recovered(Path from, String name, String firstRevision) throws Exception {
        Path into = folder.resolve(name);
        Run run =
                Run.of("volume", "recover", from, "--into", into, "--yes", "--first-revision", firstRevision);
        assertThat(run.status()).as(run.err()).isZero();
        return OldCluster.start(into).revision();
    }

    @Test
    void anInvalidFirstRevisionIsRejectedBeforeAnythingIsWritten() throws Exception {
        new OldCluster().grant(3).writeTo(old(), 0);
        for (String first : List.of("now", "0", "9000000000000000", "99999999999999999999")) {
            Run run =
                    Run.of("volume", "recover", old(), "--into", fresh(), "--yes", "--first-revision", first);
            assertThat(run.status()).as(first).isEqualTo(64);
            assertThat(run.err()).contains("--first-revision is '" + first + "'; allowed: Time, or a number");
            assertThat(fresh()).doesNotExist();
        }
    }

    @Test
    void anAddressWithoutAPortIsRejectedBeforeAnythingIsWritten() throws Exception {
        Path backup = folder.resolve("backup");
        new OldCluster().grant(3).backUpTo(backup);
        for (String address : new String[] {"db-0", "db-0:0", "http://db-0:7401"}) {
            Run run = Run.of("volume", "restore", backup, "--into", fresh(), "--yes", "--address", address);
            assertThat(run.status()).as(address).isEqualTo(64);
            assertThat(run.err()).contains("--address is '" + address + "'; allowed:");
        }
        assertThat(Run.of("volume", "restore", backup, "--into", fresh(), "--yes", "--address", "").err())
                .contains("--address is empty");
        assertThat(fresh()).doesNotExist();
    }

    @Test
    void theNewestBackupInAFolderIsRestoredAndItsNameIsPrinted() throws Exception {
        Path backups = Files.createDirectory(folder.resolve("backups"));
        new OldCluster().grant(3).backUpTo(backups.resolve("20261122T030000Z-7d4cbe29.backup"));
        OldCluster later = new OldCluster().grant(20);
        later.backUpTo(backups.resolve("20261123T030000Z-7d4cbe29.backup"));
        Run run = Run.of("volume", "restore", backups, "--into", fresh(), "--yes", "--address", "here:1");
        assertThat(run.status()).as(run.err()).isZero();
        assertThat(run.err()).contains("20261123T030000Z-7d4cbe29.backup");
        assertThat(OldCluster.nextToken(OldCluster.start(fresh()), later.session()))
                .isGreaterThanOrEqualTo(later.tokens().getLast() + Command.NewEra.LEAP);
    }

    @Test
    void aFolderWithBackupsOfTwoClustersIsRejected() throws Exception {
        Path backups = Files.createDirectory(folder.resolve("backups"));
        new OldCluster().grant(3).backUpTo(backups.resolve("20261122T030000Z-7d4cbe29.backup"));
        new OldCluster().backUpTo(backups.resolve("20261123T030000Z-1f00aa29.backup"));
        Run run = Run.of("volume", "restore", backups, "--into", fresh(), "--yes", "--address", "here:1");
        assertThat(run.status()).isEqualTo(65);
        assertThat(run.err()).contains("20261122T030000Z-7d4cbe29.backup",
                "20261123T030000Z-1f00aa29.backup");
        assertThat(fresh()).doesNotExist();
    }

    @Test
    void theErrorForAFolderWithoutBackupsSaysHowTheyAreNamed() throws Exception {
        Path backups = Files.createDirectory(folder.resolve("backups"));
        Run run = Run.of("volume", "restore", backups, "--into", fresh(), "--yes", "--address", "here:1");
        assertThat(run.status()).isEqualTo(65);
        assertThat(run.err()).contains("TIME-CLUSTER.backup");
    }

    @Test
    void aFileThatIsNotABackupIsRejectedInOneLine() throws Exception {
        Path file = Files.writeString(folder.resolve("note"), "hello");
        Run run = Run.of("volume", "restore", file, "--into", fresh(), "--yes");
        assertThat(run.status()).isEqualTo(65);
        assertThat(run.err().strip().lines()).hasSize(1);
    }

    @Test
    void anInvalidCommandLineExitsWith64AndOneLine() {
        Run run = Run.of("volume", "recover");
        assertThat(run.status()).isEqualTo(64);
        assertThat(run.err().strip().lines()).hasSize(1);
    }

    @Test
    void theErrorForABackupThatPowerShellConvertedNamesTheCause() throws Exception {
        Path file = Files.writeString(folder.resolve("text.backup"), "\uFEFFSYNB", StandardCharsets.UTF_16LE);
        Run run = Run.of("volume", "restore", file, "--into", fresh(), "--yes");
        assertThat(run.status()).isEqualTo(65);
        assertThat(run.err()).contains(file.toString(), "PowerShell", "synodctl backup -f FILE");
    }
}
