package dev.synod.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.crd.Labels;
import dev.synod.e2e.kubernetes.Examples;
import dev.synod.e2e.kubernetes.ObjectStore;
import dev.synod.e2e.kubernetes.Scenario;
import dev.synod.e2e.kubernetes.Terminal;
import dev.synod.e2e.kubernetes.Waiting;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Deletes the namespace of a cluster, and applies the same manifest again. The manifest allows an empty
 * cluster if there is no backup, so a failure that is mistaken for that would show.
 */
@Order(2)
final class RestoreScenario extends Scenario {
    static final String EXAMPLE = "backup-and-restore.yaml";

    private static final String NAME = "ledger";
    private static final Map<String, String> VALUES = Map.of("a", "1", "b/c", "2", "long", "x".repeat(3_000));

    private final String key = newKey();
    private @Nullable ObjectStore started;
    private String backup = "";
    private long lastToken;

    private ObjectStore store() {
        return Objects.requireNonNull(started);
    }

    private Examples examples() {
        return new Examples(stage());
    }

    @BeforeAll
    void writeAndBackUp() throws IOException {
        started = new ObjectStore(stage());
        apply(key);
        examples().awaitReady(NAME);
        if (FULL) { // an older backup, which lacks the values
            backUp();
        }
        VALUES.forEach((name, value) -> examples().synodctl(NAME + "-0", "kv", "put", name, value));
        backup = backUp();
        assertThat(examples().status(NAME).conditions()).anyMatch(it -> it.isTrue("BackupFresh"));
        lastToken = token();
    }

    @AfterAll
    void stopTheStore() {
        if (started != null) {
            started.close();
        }
    }

    @Test
    void theSameManifestBringsBackEveryValueWithGreaterTokens() {
        stage().recreateNamespace();
        apply(key);
        figure("to ready from a backup", examples().awaitReady(NAME));
        assertRestored();
    }

    /** The operator is killed before each repair. No repair needs a change of the manifest. */
    @Test
    @Tag(LONG)
    void aStoppedServerAWrongKeyAndATruncatedObjectCreateNoClusterUntilTheyAreRepaired() throws IOException {
        stage().recreateNamespace();
        store().close();
        apply(newKey());
        assertRefused("cannot list s3://backups/production/ledger/");

        store().start();
        assertRefused(backup + " cannot be restored: it is encrypted with the key");

        Path object = store().object("production/" + backup);
        byte[] whole = Files.readAllBytes(object);
        Files.write(object, Arrays.copyOf(whole, whole.length / 2));
        secret("ledger-backup-key", Map.of("key", key));
        tryAgainNow();
        assertRefused(backup + " cannot be restored: it is damaged; the backup before it is ledger/");

        Files.write(object, whole);
        tryAgainNow();
        figure("to ready after the repair", examples().awaitReady(NAME));
        assertRestored();
    }

    /** Returns the name of the backup. */
    private String backUp() {
        try (Terminal terminal = new Terminal(stage().namespace())) {
            return terminal.type("kubectl synod backup --timeout 3m").lines().toList().getLast();
        }
    }

    private void apply(String backupKey) {
        secret("ledger-s3", store().credentials());
        secret("ledger-backup-key", Map.of("key", backupKey));
        // With a schedule that hardly ever adds a backup of its own.
        examples().apply(EXAMPLE, text -> text.replace("https://s3.example.com", store().endpoint())
                .replace("15 * * * *", "0 0 29 2 *"));
    }

    private void secret(String name, Map<String, String> content) {
        stage().client().resource(new SecretBuilder().withNewMetadata().withName(name).endMetadata()
                .withStringData(content).build()).inNamespace(stage().namespace()).serverSideApply();
    }

    /** Ends the pause of the kubelet, as the documentation describes. */
    private void tryAgainNow() {
        examples().deleteJob(NAME + "-recovery");
    }

    private void assertRefused(String because) {
        Waiting.until("the status to say: " + because, Duration.ofMinutes(3),
                () -> degraded().startsWith("RestoreFailed") && degraded().contains(because), this::degraded);
        figure("the status", degraded());
        assertThat(stage().client().pods().inNamespace(stage().namespace()).withLabel(Labels.CLUSTER, NAME)
                .list().getItems()).as("members").isEmpty();
        stage().operator().kill();
        stage().operator().start();
    }

    private String degraded() {
        return examples().status(NAME).conditions().stream().filter(it -> it.isTrue("Degraded"))
                .map(it -> it.reason() + ": " + it.message()).findAny().orElse("not degraded");
    }

    private void assertRestored() {
        assertThat(examples().status(NAME).voters()).isEqualTo("3/3");
        assertThat(backup).doesNotContain(examples().status(NAME).clusterId());
        VALUES.forEach((name, value) -> assertThat(examples().synodctl(NAME + "-2", "kv", "get", name))
                .isEqualTo(value));
        long token = token();
        assertThat(token).isGreaterThan(lastToken);
        lastToken = token;
    }

    /** Acquires a lock, and returns its fencing token. */
    private long token() {
        String held = examples().synodctl(NAME + "-1", "lock", "run", "fence", "--", "synodctl", "lock",
                "show", "fence", "-o", "json");
        return Examples.largest("fencingToken", held);
    }

    private static String newKey() {
        byte[] key = new byte[32];
        new SecureRandom().nextBytes(key);
        return Base64.getEncoder().encodeToString(key);
    }
}
