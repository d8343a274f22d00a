package dev.synod.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class OptionsTest {
    @TempDir private Path folder;

    @Test
    void everythingButManyObjectsIsMeasuredByDefault() {
        Options options = Options.parse(List.of());
        Set<Scenario> leftOut = EnumSet.complementOf(EnumSet.copyOf(options.scenarios()));
        leftOut.remove(Scenario.DROPPED); // without root, no packets can be dropped
        assertThat(leftOut).containsAll(Scenario.withObjects()).allMatch(Scenario::needsNewCluster);
        assertThat(options.systems()).containsExactly("synod", "etcd", "zookeeper");
        assertThat(options.rounds()).isEqualTo(3);
    }

    @Test
    void membersUseTlsUnlessItIsTurnedOff() {
        assertThat(Options.parse(List.of()).tls()).isTrue();
        assertThat(Options.parse(List.of("--tls")).tls()).isTrue();
        assertThat(Options.parse(List.of("--no-tls")).tls()).isFalse();
    }

    @Test
    void fixedRatesLastLongerUnlessTheSecondsAreGiven() {
        assertThat(Options.parse(List.of()).longSeconds()).isEqualTo(20);
        assertThat(Options.parse(List.of("--seconds", "4")).longSeconds()).isEqualTo(4);
    }

    @Test
    void scenariosAndSystemsAreGivenAsLists() {
        Options options =
                Options.parse(
                        List.of("--scenario", "killed,lock-1", "--system", "etcd", "--scenario", "start"));
        assertThat(options.scenarios())
                .containsExactly(Scenario.LOCK_1, Scenario.KILLED, Scenario.START);
        assertThat(options.systems()).containsExactly("etcd");
    }

    @Test
    void slowScenariosReplaceTheOthers() {
        Options options = Options.parse(List.of("--slow", "--scenario", "stalls,syncs-700"));
        assertThat(options.slowScenarios()).containsExactly(Slowness.SYNCS_700, Slowness.STALLS);
        assertThat(options.scenarios()).isEmpty();
        refused("--slow has no scenario 'killed'; there are hung-leader,", "--slow", "--scenario", "killed");
        refused("--slow takes only --scenario,", "--slow", "--members", "5");
    }

    @Test
    void aFleetReplacesTheScenarios() {
        assertThat(Options.parse(List.of("--fleet")).fleet()).containsExactly(0, 3_000, 6_000, 10_000);
        Options options = Options.parse(List.of("--fleet", "--agents", "500,0"));
        assertThat(options.fleet()).containsExactly(500, 0);
        assertThat(options.scenarios()).isEmpty();
        refused("--agents needs --fleet", "--agents", "500");
        refused("--fleet takes only --agents,", "--fleet", "--no-tls");
    }

    @Test
    void coldScenariosReplaceTheOthersAndLastLonger() {
        Options options = Options.parse(List.of("--cold"));
        assertThat(options.scenarios())
                .containsExactly(Scenario.COLD, Scenario.COLD_3MS, Scenario.AGENT, Scenario.AGENT_GATE);
        assertThat(options.longSeconds()).isEqualTo(45);
    }

    @Test
    void aQuickRunMayHaveMoreRounds() {
        Options options = Options.parse(List.of("--rounds", "4", "--quick"));
        assertThat(options.rounds()).isEqualTo(4);
        assertThat(options.seconds()).isEqualTo(1);
    }

    @Test
    void aQuickRunLeavesOutManySessionsAndObjects() {
        assertThat(Options.parse(List.of("--quick")).scenarios())
                .contains(Scenario.WRITE_1, Scenario.KILLED)
                .doesNotContain(Scenario.WATCH_1000, Scenario.IDLE_1000, Scenario.IDLE_10000,
                        Scenario.KEYS_10000);
    }

    @Test
    void theErrorForAnInvalidValueSaysWhatIsAllowed() {
        refused("there is no scenario 'locks'; there are lock-1, locks-64,", "--scenario", "locks");
        refused("there is no system 'consul'; there are synod, etcd, zookeeper", "--system", "consul");
        refused("--rounds takes a number from 1 to 1000, not '0'", "--rounds", "0");
        refused("--seconds takes a number from 1 to 1000, not '9999'", "--seconds", "9999");
        refused("--warm-up takes a number from 1 to 1000, not '1e3'", "--warm-up", "1e3");
        refused("--members takes 1, 3, 5 or 7, not '2'", "--members", "2");
        refused("'killed', 'stopped' and 'dropped' need at least 3 members", "--members", "1", "--scenario",
                "killed");
        refused("Missing required parameter for option '--json'", "--json");
        refused("Unknown option: '--fast'", "--fast");
    }

    @Test
    void anOutputFileThatCannotBeWrittenIsRejectedBeforeTheRun() throws Exception {
        String file = folder.resolve("figures.json").toString();
        assertThat(Options.parse(List.of("--json", file)).json()).contains(Path.of(file));
        refused("--json takes a file that can be written, not '" + folder + "'", "--json", folder.toString());
        Path elsewhere = folder.resolve("missing/page.html");
        refused("--html takes a file that can be written", "--html", elsewhere.toString());
        assertThat(Files.exists(elsewhere.getParent())).isFalse();
    }

    private static void refused(String message, String... arguments) {
        assertThatThrownBy(() -> Options.parse(List.of(arguments)))
                .isInstanceOf(UsageException.class).hasMessageStartingWith(message);
    }

    @Test
    void theCloudRefusesOptionsThatItWouldIgnore() {
        assertThat(Options.parse(List.of("--cloud", "--rounds", "1")).scenarios()).isEmpty();
        assertThatThrownBy(() -> Options.parse(List.of("--cloud", "--no-tls")))
                .hasMessageContaining("--cloud takes only --system");
    }
}
