package dev.synod.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.synod.member.MemberOptions;
import dev.synod.node.core.ExitCode;
import dev.synod.node.core.KeyFile;
import dev.synod.node.core.StartException;
import dev.synod.node.registry.FrontEndRegistry;
import dev.synod.node.settings.Setting;
import dev.synod.node.settings.Settings;
import dev.synod.repository.Repository;
import dev.synod.state.Level;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SettingsTest {
    private static final String INSECURE = "--insecure-peers";
    private static final String PEERS = "--listen-peers=127.0.0.1:7401";
    private static final String ADMIN = "--listen-admin=127.0.0.1:7402";

    private static Settings of(String... more) throws StartException {
        List<String> flags = new java.util.ArrayList<>(List.of(INSECURE, PEERS, ADMIN));
        flags.addAll(List.of(more));
        Settings settings = Settings.of(flags, Map.of());
        FrontEndRegistry.check(settings);
        return settings;
    }

    private static AbstractThrowableAssert<?, ?> refused(String... more) {
        return assertThatThrownBy(() -> of(more)).isInstanceOf(StartException.class)
                .extracting(thrown -> (StartException) thrown)
                .satisfies(thrown -> assertThat(thrown.code()).isEqualTo(ExitCode.USAGE))
                .asInstanceOf(org.assertj.core.api.InstanceOfAssertFactories.THROWABLE);
    }

    @Test
    void everyDefaultIsAllowed() {
        for (Setting setting : Setting.values()) {
            String fallback = setting.fallback();
            if (fallback != null && !fallback.isEmpty()) {
                assertThat(setting.kind().wrong(fallback)).as(setting.key()).isNull();
            }
        }
    }

    @Test
    void aNamespaceThatKubernetesCouldNotExpandIsTheDefaultOne() throws StartException {
        Settings settings =
                of("--jobs-namespace=$(SYNOD_NAMESPACE)", "--election-namespace=$(SYNOD_NAMESPACE)");
        assertThat(settings.text(Setting.JOBS_NAMESPACE)).isEmpty();
        assertThat(settings.text(Setting.ELECTION_NAMESPACE)).isEmpty();
    }

    @Test
    void theSecretOfJobsIsNoArgumentAndNoErrorRepeatsIt() {
        refused("--job-secret=sesame").hasMessageContaining("set SYNOD_JOB_SECRET")
                .hasMessageNotContaining("sesame");
        assertThatThrownBy(() -> Settings.of(List.of(), Map.of("SYNOD_JOB_SECRET", "sesame\n")))
                .hasMessageContaining("the end of a line").hasMessageNotContaining("sesame");
    }

    @Test
    void trailingSpacesAreNotPartOfAValue(@TempDir Path folder) throws Exception {
        Path file =
                Files.writeString(folder.resolve("synod.properties"), "heartbeat = 50ms \r\nvolume=/data \t");
        Settings settings = of("--config", file.toString());
        assertThat(settings.duration(Setting.HEARTBEAT)).isEqualTo(Duration.ofMillis(50));
        assertThat(settings.volume()).isEqualTo(Path.of("/data"));
    }

    /** PowerShell's {@code >} writes UTF-16. */
    @Test
    void theKeyOfAVolumeMayBeInUtf16(@TempDir Path folder) throws Exception {
        String key = "AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=\r\n";
        Path file = Files.writeString(folder.resolve("key"), key);
        Path saved = Files.writeString(folder.resolve("saved"), '\uFEFF' + key, StandardCharsets.UTF_16LE);
        assertThat(KeyFile.read(saved)).isEqualTo(KeyFile.read(file));
    }

    @Test
    void aFlagOverridesTheEnvironmentWhichOverridesTheFile(@TempDir Path folder) throws Exception {
        Path file = Files.writeString(folder.resolve("synod.properties"), """
                heartbeat = 50ms
                election-timeout = 2s
                snapshot-entries = 500
                """);
        Settings settings = Settings.of(
                List.of(INSECURE, PEERS, ADMIN, "--config", file.toString(), "--election-timeout", "4s"),
                Map.of("SYNOD_ELECTION_TIMEOUT", "3s", "SYNOD_SNAPSHOT_ENTRIES", "700"));
        assertThat(settings.duration(Setting.ELECTION_TIMEOUT)).isEqualTo(Duration.ofSeconds(4));
        assertThat(settings.count(Setting.SNAPSHOT_ENTRIES)).isEqualTo(700);
        assertThat(settings.duration(Setting.HEARTBEAT)).isEqualTo(Duration.ofMillis(50));
        assertThat(settings.count(Setting.KEEP_ENTRIES)).isEqualTo(5_000);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void aFileOfSettingsMayHaveAByteOrderMark(String encoding, @TempDir Path folder) throws Exception {
        Path file = Files.write(folder.resolve("synod.properties"),
                "\uFEFFheartbeat = 50ms\r\n".getBytes(Charset.forName(encoding)));
        assertThat(of("--config", file.toString()).duration(Setting.HEARTBEAT))
                .isEqualTo(Duration.ofMillis(50));
    }

    @Test
    void aFileOfSettingsInAnotherEncodingIsRefusedWithItsLine(@TempDir Path folder) throws Exception {
        Path file = Files.write(folder.resolve("synod.properties"),
                "heartbeat = 50ms\n# für Tests\n".getBytes(StandardCharsets.ISO_8859_1));
        assertThatThrownBy(() -> of("--config", file.toString()))
                .hasMessageContainingAll("--config", file + ":2", "save the file as UTF-8");
    }

    @Test
    void aValueOutOfBoundsIsRefusedWithItsNameTheValueAndWhatIsAllowed() {
        refused("--heartbeat", "1ms").hasMessageContainingAll("--heartbeat", "\"1ms\"", "10ms to 10000ms");
        refused("--segment-bytes", "9999GiB").hasMessageContainingAll("--segment-bytes", "9999GiB", "256MiB");
        refused("--log-level", "loud").hasMessageContainingAll("--log-level", "loud", "error or warn");
        refused("--keep-entries", "-1").hasMessageContainingAll("--keep-entries", "-1", "0 to");
    }

    @Test
    void aDurationMayHaveFractionsAndHours() throws Exception {
        Settings settings = of("--election-timeout", "1.5s", "--zookeeper-session-max", "1h");
        assertThat(settings.duration(Setting.ELECTION_TIMEOUT)).isEqualTo(Duration.ofMillis(1_500));
        assertThat(settings.duration(Setting.ZOOKEEPER_SESSION_MAX)).isEqualTo(Duration.ofHours(1));
    }

    @Test
    void aMisspeltFlagIsRefused() {
        refused("--elction-timeout", "1s").hasMessageContainingAll("--elction-timeout", "--help");
    }

    @Test
    void aFlagWithoutAValueIsRefusedWithTheAllowedValues() {
        refused("--volume").hasMessageContainingAll("--volume", "no value", "a path");
    }

    @Test
    void aWrongVariableIsNamedAsTheVariable() {
        assertThatThrownBy(() -> Settings.of(List.of(), Map.of("SYNOD_HEARTBEAT", "soon")))
                .hasMessageContainingAll("SYNOD_HEARTBEAT", "soon");
    }

    @Test
    void anElectionTimeoutTooCloseToTheHeartbeatIsRefused() {
        refused("--heartbeat", "500ms").hasMessageContainingAll("election-timeout", "1s", "500ms", "5");
    }

    @Test
    void theNativeApiListensOnLoopbackOnly() {
        refused("--listen-native", "0.0.0.0:7400").hasMessageContainingAll("--listen-native", "0.0.0.0:7400",
                "not on loopback");
    }

    @Test
    void withoutTlsPeersAreOnLoopbackOnly() {
        refused("--listen-peers", "0.0.0.0:7401").hasMessageContainingAll("--listen-peers", "0.0.0.0:7401",
                "--insecure-peers", "loopback");
    }

    @Test
    void tlsIsRequiredUnlessItIsExplicitlyDisabled() {
        assertThatThrownBy(() -> Settings.of(List.of(), Map.of()))
                .hasMessageContainingAll("--tls-cert", "--insecure-peers");
    }

    @Test
    void anAgentNeedsMembers() {
        refused("--form", "agent").hasMessageContainingAll("--members", "agent");
        refused("--form", "agent", "--members", "nonsense").hasMessageContainingAll("nonsense", "host:port");
    }

    @Test
    void aPasswordInPlaceOfADigestIsRefusedAndNotShown() {
        assertThatThrownBy(
                () -> FrontEndRegistry.check(of().with(Setting.ZOOKEEPER_SUPER_DIGEST, "super:secret")))
                .hasMessageContainingAll("openssl", "base64").hasMessageNotContaining("secret");
    }

    @Test
    void theDigestOfTheSuperuserIsAcceptedInAVariableButNotInTheArguments() throws StartException {
        String digest = "super:" + "A".repeat(27) + "=";
        refused("--zookeeper-super-digest=" + digest).hasMessageContaining("SYNOD_ZOOKEEPER_SUPER_DIGEST")
                .hasMessageNotContaining(digest);
        assertThat(
                Settings.of(List.of(INSECURE, PEERS, ADMIN), Map.of("SYNOD_ZOOKEEPER_SUPER_DIGEST", digest))
                        .text(Setting.ZOOKEEPER_SUPER_DIGEST))
                .isEqualTo(digest);
    }

    @Test
    void theLongestSessionOfZooKeeperIsNotShorterThanTheShortest() {
        refused("--zookeeper-session-min", "50s").hasMessageContainingAll("50s", "40s");
    }

    @Test
    void aFileThatCannotBeReadIsNamed() {
        assertThatThrownBy(() -> of("--config", "/nowhere/at-all"))
                .hasMessageContainingAll("--config", "/nowhere/at-all")
                .extracting(thrown -> ((StartException) thrown).code()).isEqualTo(ExitCode.CONFIGURATION);
    }

    @Test
    void helpNamesEverySetting() {
        for (Setting setting : Setting.values()) {
            assertThat(HelpText.of()).contains(setting.flag(), setting.variable(), setting.description());
        }
    }

    /** Run with {@code -Dsynod.golden=write} to write the table again. */
    @Test
    void thePageOnConfigurationHoldsTheTable() throws Exception {
        Path page = Repository.path("docs", "operate", "configuration.md");
        String text = Files.readString(page);
        String begin = "<!-- table -->\n";
        String end = "<!-- end of table -->";
        int from = text.indexOf(begin) + begin.length();
        int to = text.indexOf(end);
        if ("write".equals(System.getProperty("synod.golden"))) {
            Files.writeString(page, text.substring(0, from) + HelpText.markdown() + text.substring(to));
            return;
        }
        assertThat(text.substring(from, to)).isEqualTo(HelpText.markdown());
    }

    @Test
    void theStateSizeAndTheUpgradeDelayReachTheMember() throws Exception {
        MemberOptions options = Settings.defaults().with(Setting.STATE_SIZE, "64MiB")
                .with(Setting.UPGRADE_AFTER, "3s").memberOptions(1);
        assertThat(options.stateBytes()).isEqualTo(64L << 20);
        assertThat(options.levelAfterNanos()).isEqualTo(3_000_000_000L);
        assertThat(
                Settings.defaults().with(Setting.UPGRADE_AFTER, "never").memberOptions(1).levelAfterNanos())
                .isEqualTo(Long.MAX_VALUE);
        assertThat(options.levelMax()).isEqualTo(Level.KNOWN);
    }
}
