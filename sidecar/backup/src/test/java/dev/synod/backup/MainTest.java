package dev.synod.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.client.Coordination;
import dev.synod.client.Value;
import dev.synod.state.InitialState;
import dev.synod.state.Level;
import dev.synod.state.Restore;
import dev.synod.state.StateMachine;
import dev.synod.state.registry.StoreRegistry;
import dev.synod.storage.LostCluster;
import dev.synod.storage.ReadOnlyFileDisk;
import dev.synod.storage.VolumeKeys;
import dev.synod.testkit.TestCluster;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/**
 * The program with a real member and a real S3 server. Each test has a store of its own. A run that needs
 * environment variables, such as the credentials for S3, is a process. The others run in this JVM.
 */
@Tag("whole")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class MainTest {
    private static final int VALUES = 150;
    private static final String TEXT = "secret-".repeat(9_000);

    private TestCluster cluster;
    private long revision;

    /** The exit status of a run, and its report. */
    private record Ended(int status, String report) {}

    /** One folder, and the options of a store in it. */
    private static final class Site {
        final Path folder;
        final Path volume;
        final Map<String, String> options = new HashMap<>(Map.of("--name", "orders"));
        final Map<String, String> variables = new HashMap<>();
        final UUID id = UUID.randomUUID();
        String firstRevision = "Time";
        boolean reportsFields;

        Site(Path folder) {
            this.folder = folder;
            this.volume = folder.resolve("volume");
        }

        Site useBucket(String endpoint) {
            options.put("--store", "s3://" + S3Server.BUCKET + "/shop");
            options.put("--s3-endpoint", endpoint);
            variables.putAll(S3Server.CREDENTIALS);
            return this;
        }

        Site useFolder(Path store) {
            options.put("--store", store.toString());
            options.remove("--s3-endpoint");
            variables.keySet().removeAll(S3Server.CREDENTIALS.keySet());
            return this;
        }

        void newKey() throws IOException {
            byte[] key = new byte[32];
            new SecureRandom().nextBytes(key);
            options.put("--key", Files.writeString(Files.createTempFile(folder, "key", ""),
                    Base64.getEncoder().encodeToString(key)).toString());
        }

        Ended run(String... arguments) throws Exception {
            List<String> words = new ArrayList<>(List.of(arguments));
            options.forEach((name, value) -> words.add(name + "=" + value));
            return variables.isEmpty() ? inThisJvm(words) : inOwnProcess(words);
        }

        private Ended inThisJvm(List<String> words) {
            StringWriter report = new StringWriter();
            CommandLine line = new CommandLine(Main.class).setOut(new PrintWriter(new StringWriter()))
                    .setExecutionExceptionHandler((thrown, command, parsed) -> {
                        report.write(Main.failure(thrown).message());
                        return Main.failure(thrown).status().status();
                    });
            int status = line.execute(words.toArray(String[]::new));
            if (line.getParseResult().asCommandLineList().getLast()
                    .getExecutionResult() instanceof Result result) {
                report.write(reportsFields ? result.fields() : result.text());
            }
            return new Ended(status, report.toString());
        }

        private Ended inOwnProcess(List<String> words) throws Exception {
            Path report = Files.createTempFile(folder, "report", "");
            Path log = folder.resolve("log");
            List<String> command = new ArrayList<>(List.of(tool("java"), "-XX:TieredStopAtLevel=1",
                    "-XX:+UseSerialGC", "-Xmx128m", "-cp", System.getProperty("java.class.path"),
                    Main.class.getName()));
            command.addAll(words);
            command.add("--report=" + report);
            ProcessBuilder builder =
                    new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
            builder.environment().clear();
            builder.environment().putAll(variables);
            if (reportsFields) {
                builder.environment().put("SYNOD_REPORT_FORMAT", "fields");
            }
            int status = finished(builder.start());
            assertThat(report).as(Files.readString(log)).isNotEmptyFile();
            return new Ended(status, Files.readString(report));
        }

        Ended restore(String backup, String... more) throws Exception {
            return run(Stream.concat(Stream.of("restore", backup, "--into=" + volume, "--cluster-id=" + id,
                    "--first-revision=" + firstRevision,
                    "--address=127.0.0.1:7401", "--yes"), Stream.of(more))
                    .toArray(String[]::new));
        }

        /** Even with the permission to start empty. */
        void restoresNothing(String... because) throws Exception {
            Ended ended = restore("Latest", "--or-empty");
            assertThat(ended.status()).as(ended.report()).isNotZero();
            assertThat(ended.report()).contains(because);
            assertThat(volume).doesNotExist();
        }

        StateMachine state() throws Exception {
            return stateIn(volume, VolumeKeys.NONE);
        }
    }

    static StateMachine stateIn(Path volume, VolumeKeys keys) throws Exception {
        LostCluster lost =
                LostCluster.ofVolume(ReadOnlyFileDisk.at(volume), keys, LostCluster.Damage.REFUSED);
        Restore restore = new Restore(StoreRegistry.ALL);
        lost.state().forEach(piece -> restore.accept(piece.array(), 0, piece.length()));
        return restore.finish();
    }

    private static String tool(String name) {
        return Path.of(System.getProperty("java.home"), "bin", name).toString();
    }

    private static int finished(Process process) throws InterruptedException {
        try {
            assertThat(process.waitFor(3, TimeUnit.MINUTES)).as("the end of %s", process).isTrue();
            return process.exitValue();
        } finally {
            process.destroyForcibly();
        }
    }

    @BeforeAll
    void fillAStateThatNeedsTwoParts() {
        cluster = TestCluster.start(1);
        try (Coordination client = cluster.connect(0)) {
            for (int i = 0; i < VALUES; i++) {
                revision = client.values().put("key-" + i, Value.of(TEXT));
            }
        }
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    private String create(Site site, int keep) throws Exception {
        Ended ended = site.run("create", "--keep=" + keep, "--admin=" + cluster.member(0).adminEndpoint());
        assertThat(ended.status()).as(ended.report()).isZero();
        return ended.report();
    }

    @Test
    void theKeyOfTheVolumeEncryptsABackupAndOpensItBesideALaterKeyForBackups(@TempDir Path folder)
            throws Exception {
        Path store = Files.createDirectory(folder.resolve("store"));
        Site site = new Site(folder).useFolder(store);
        site.newKey();
        String volumeKey = String.valueOf(site.options.remove("--key"));
        site.variables.put("SYNOD_VOLUME_KEY", volumeKey);
        String name = create(site, 1);
        assertThat(Files.readString(store.resolve(name), StandardCharsets.ISO_8859_1).contains("secret-"))
                .isFalse();

        site.newKey();
        site.variables.remove("SYNOD_VOLUME_KEY");
        site.restoresNothing("is encrypted with the key", "encryptionKeySecret");
        site.variables.put("SYNOD_VOLUME_KEY", volumeKey);
        assertThat(site.restore("Latest")).isEqualTo(new Ended(0, "restored " + name));
    }

    @Test
    void anEncryptedBackupInABucketIsRestoredOnlyIfItIsIntactAndTheKeyFits(@TempDir Path folder)
            throws Exception {
        try (S3Server s3 = new S3Server(folder)) {
            Path files = Files.createDirectory(s3.bucket.resolve("shop"));
            Site site = new Site(folder);
            site.newKey();
            String older = create(site.useFolder(files), 2);
            String latest = create(site.useBucket(s3.endpoint), 2);
            Path object = files.resolve(latest);
            byte[] stored = Files.readAllBytes(object);
            assertThat(stored.length).isGreaterThan(S3Store.PART_BYTES);
            assertThat(new String(stored, StandardCharsets.ISO_8859_1).contains("secret-")).isFalse();

            Files.write(object, Arrays.copyOf(stored, stored.length - 1));
            site.useFolder(files).restoresNothing(latest + " cannot be restored", "damaged",
                    "the backup before it is " + older);
            Files.write(object, stored);

            Map<String, String> right = Map.copyOf(site.options);
            site.newKey();
            site.restoresNothing(latest, "is encrypted with the key");
            site.options.putAll(right);

            site.useBucket(s3.endpoint);
            assertThat(site.restore("Latest")).isEqualTo(new Ended(0, "restored " + latest));
            StateMachine state = site.state();
            assertThat(state.clusterId()).isEqualTo(site.id);
            assertThat(state.revision()).isGreaterThan(revision);
            assertThat(state.bytes()).isGreaterThan((long) VALUES * TEXT.length());
        }
    }

    @Test
    void anEmptyStoreIsNotTreatedAsTheCurrentFolder(@TempDir Path folder) throws Exception {
        Site site = new Site(folder);
        site.options.put("--store", "");
        site.variables.put("LANG", "C"); // for a process, because only Main.main adds this check

        site.restoresNothing("--store is empty");
    }

    @Test
    void onlyAStoreThatListsNoBackupAllowsAnEmptyCluster(@TempDir Path folder) throws Exception {
        Site site = new Site(folder);
        try (S3Server s3 = new S3Server(folder)) {
            site.useBucket(s3.endpoint);
            site.variables.put("AWS_SECRET_ACCESS_KEY", "another");
            site.restoresNothing("cannot list s3://backups/shop/orders/", "check the credentials");
            site.variables.putAll(S3Server.CREDENTIALS);

            assertThat(site.restore("Latest", "--or-empty")).isEqualTo(new Ended(0,
                    "there is no backup in s3://backups/shop/orders, so the cluster starts empty"));
            assertThat(site.state().revision()).isGreaterThan(revision);
        }
        Path other = Files.createDirectory(folder.resolve("other"));
        Files.writeString(other.resolve("monday.backup"), "a backup");
        site.useFolder(other);
        site.reportsFields = true;
        assertThat(site.restore("Latest", "--or-empty").report()).as("a repeated attempt")
                .contains("\nrestored=false\n");
        new Site(Files.createDirectory(folder.resolve("later"))).useFolder(other)
                .restoresNothing("such as monday.backup");
    }

    @Test
    void aStrictBucketTakesBackupsAndLatestSkipsOneThatFailedItsCheck(@TempDir Path folder)
            throws Exception {
        try (StrictBucket bucket = new StrictBucket()) {
            Site site = new Site(folder).useBucket("http://localhost:" + bucket.port());
            site.options.put("--s3-kms-key", StrictBucket.KMS_KEY);
            site.variables.put("HTTP_PROXY", "http://127.0.0.1:" + bucket.port());
            site.variables.put("HTTPS_PROXY", "http://127.0.0.1:" + bucket.port());
            site.reportsFields = true;
            create(site, 1);

            site.variables.remove("HTTP_PROXY");
            site.options.put("--s3-virtual-hosted", "true");
            site.variables.put("JAVA_TOOL_OPTIONS", "-Djdk.net.hosts.file="
                    + Files.writeString(folder.resolve("hosts"), "127.0.0.1 localhost backups.localhost\n"));
            List<String> good = create(site, 1).lines().toList();
            assertThat(good.getLast()).startsWith("warning=old backups are not deleted")
                    .contains("AccessDenied (status 403): Deletion is forbidden");

            bucket.damagesUploads = true;
            String admin = "--admin=" + cluster.member(0).adminEndpoint();
            assertThat(site.run("create", "--keep=1", admin).report()).contains("marked as rejected");
            assertThat(site.restore("Latest").report().lines())
                    .contains(good.getFirst().replace("=", "=restored "), "restored=true");
        }
    }

    @Test
    void latestIsRefusedIfTwoClustersHaveWrittenInTurns(@TempDir Path folder) throws Exception {
        Site site = new Site(folder).useFolder(folder);
        try (Backups backups = new Backups(new FolderStore(folder), "orders", VolumeKeys.NONE)) {
            for (int writer : List.of(1, 2, 1)) {
                backups.add(new UUID(1, writer), Instant.now(),
                        RestoreCommand.emptyBackup(InitialState.FROM_ONE)::transferTo);
            }
        }
        site.restoresNothing("in turns");
    }

    @Test
    void aRestoreCanBeRepeatedButOverwritesNoOtherVolume(@TempDir Path folder) throws Exception {
        Site site = new Site(folder).useFolder(Files.createDirectory(folder.resolve("claim")));
        assertThat(site.restore("Latest").report()).startsWith("there is no backup in");
        assertThat(site.volume).doesNotExist();
        String name = create(site, 1);
        assertThat(site.restore(name)).isEqualTo(new Ended(0, "restored " + name));
        long first = site.state().revision();

        assertThat(site.restore("Latest"))
                .isEqualTo(new Ended(0, "an earlier attempt has restored a backup"));
        Files.delete(site.volume.resolve(".restored-" + site.id));
        assertThat(site.restore("Latest").report()).as("a volume that may be empty")
                .contains("Delete the volume");
        site.reportsFields = true;
        assertThat(site.restore("Latest", "--or-empty").report()).as("release 0.3.0 leaves no mark")
                .contains("\nrestored=false\n");
        Site other = new Site(folder);
        other.options.putAll(site.options);
        assertThat(other.restore("Latest").report()).contains("already contains a volume");
        assertThat(site.state().clusterId()).isEqualTo(site.id);
        assertThat(site.state().revision()).isEqualTo(first);
    }

    @Test
    void aBackupAheadOfTheClockNeedsAChosenRevisionAndIsNotHiddenByAnEmptyCluster(@TempDir Path folder)
            throws Exception {
        long ahead = 8_000_000_000_000_000L;
        Site site = new Site(folder).useFolder(folder);
        try (Backups backups = new Backups(new FolderStore(folder), "orders", VolumeKeys.NONE)) {
            backups.add(UUID.randomUUID(), Instant.now(),
                    RestoreCommand.emptyBackup(new InitialState(Level.KNOWN, ahead))::transferTo);
        }
        assertThat(site.run("create", "--keep=1", "--started-empty",
                "--admin=" + cluster.member(0).adminEndpoint()).report()).contains("would hide");

        site.firstRevision = String.valueOf(ahead);
        site.restoresNothing("ahead of the clock");
        site.firstRevision = String.valueOf(ahead + 5_000_000_000L);
        assertThat(site.restore("Latest").status()).isZero();
        assertThat(site.state().revision()).isEqualTo(ahead + 5_000_000_000L);
    }

    @Test
    @Tag("long")
    void anEndpointWithAPrivateAuthorityIsTrustedOnlyWithItsCertificate(@TempDir Path folder)
            throws Exception {
        String key = folder.resolve("tls.key").toString();
        String certificate = folder.resolve("tls.crt").toString();
        assertThat(finished(new ProcessBuilder("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt",
                "ec_paramgen_curve:P-256", "-nodes", "-days", "1", "-subj", "/CN=s3", "-addext",
                "subjectAltName=IP:127.0.0.1", "-keyout", key, "-out", certificate).start())).isZero();
        try (S3Server s3 = new S3Server(folder, "--cert=" + certificate, "--key=" + key)) {
            Site site = new Site(folder).useBucket(s3.endpoint);
            site.restoresNothing("certification path");
            site.options.put("--s3-ca", certificate);
            assertThat(s3.bucket.resolve("shop").resolve(create(site, 1))).isRegularFile();
        }
    }
}
