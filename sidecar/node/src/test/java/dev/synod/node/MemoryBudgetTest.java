package dev.synod.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.synod.member.MemberOptions;
import dev.synod.node.core.SharedLimit;
import dev.synod.node.core.StartException;
import dev.synod.node.front.HeapPart;
import dev.synod.node.rpc.CallLimits;
import dev.synod.node.settings.Setting;
import dev.synod.node.settings.Settings;
import dev.synod.repository.Repository;
import dev.synod.spec.SidecarMemory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class MemoryBudgetTest {
    private static final long MIB = 1 << 20;
    private static final Path TREE = Repository.root();

    @ParameterizedTest
    @ValueSource(ints = {16, 24, 32, 64, 100, 256, 1_024})
    void theHeapThatIsDerivedFromAStateHoldsAllParts(int stateMib) throws Exception {
        Settings settings = Settings.defaults().with(Setting.STATE_SIZE, stateMib + "MiB");
        long heap = SidecarMemory.heapBytes(stateMib * MIB);
        assertThat(MemoryBudget.of(settings).bytes()).isLessThanOrEqualTo(heap);
        Settings zooKeeper = settings.with(Setting.LISTEN_ZOOKEEPER, "localhost:2181");
        long larger = heap + SidecarMemory.zooKeeperBytes(stateMib * MIB);
        assertThat(MemoryBudget.of(zooKeeper).bytes()).isLessThanOrEqualTo(larger);
        assertThat(MemoryBudget.of(zooKeeper).parts()).extracting(HeapPart::what)
                .contains("watches of ZooKeeper clients", "requests of ZooKeeper clients",
                        "notifications that ZooKeeper clients have not read");
        assertThat(MemoryBudget.fit(zooKeeper, larger)).isSameAs(zooKeeper);
    }

    @ParameterizedTest
    @CsvSource({"16, 120, 256", "32, 172, 308", "64, 276, 412", "256, 900, 1036"})
    void theHeapAndTheContainerOfEarlierReleasesAreEnough(long state, long heap, long container)
            throws Exception {
        Settings settings = Settings.defaults().with(Setting.STATE_SIZE, state + "MiB");
        long counted = (heap - 2) * MIB; // without one space of the young generation
        assertThat(MemoryBudget.fit(settings, counted)).isSameAs(settings);
        Settings zooKeeper = settings.with(Setting.LISTEN_ZOOKEEPER, "localhost:2181");
        assertThat(MemoryBudget.fit(zooKeeper, counted).text(Setting.SNAPSHOT_BYTES))
                .isEqualTo(state < 64 ? "auto" : "4MiB");
        assertThat(SidecarMemory.containerBytes(state * MIB)).isEqualTo(container * MIB);
    }

    @Test
    void aHeapThatIsTooSmallEndsTheStartAndTheMessageSaysWhichNumberToChange() {
        assertThatThrownBy(() -> MemoryBudget.fit(Settings.defaults(), 64 * MIB))
                .isInstanceOf(StartException.class)
                .hasMessageContainingAll("the heap has 64 MiB", "-Xmx128m", "--state-size");
    }

    @Test
    void thePageShowsTheTable() throws Exception {
        Path page = TREE.resolve("docs/operate/budgets.md");
        assertThat(Files.readString(page)).contains(markdown());
    }

    @Test
    void theImagesDefaultHeapIsThatOfTheDefaultState() throws Exception {
        String options = Files.readString(TREE.resolve("sidecar/image/folder/lib/sidecar.options"));
        assertThat(options).contains("\n-Xmx" + SidecarMemory.heapBytes(16 * MIB) / MIB + "m\n");
        assertThat(SidecarMemory.containerBytes(16 * MIB)).isEqualTo(256 * MIB);
    }

    @ParameterizedTest
    @ValueSource(strings = {"16MiB", "64MiB", "256MiB", "1GiB", "65536KiB", "67108864"})
    void theLauncherDerivesTheSameHeap(String size, @TempDir Path folder) throws Exception {
        Settings settings = Settings.defaults().with(Setting.STATE_SIZE, size);
        long heap = SidecarMemory.heapBytes(settings.count(Setting.STATE_SIZE));
        assertThat(launched(size, folder)).contains(" -Xmx" + heap / 1_024 + "k ");
    }

    @Test
    void theLauncherAddsTheHeapForClientsOfZooKeeper(@TempDir Path folder) throws Exception {
        long heap = SidecarMemory.heapBytes(64 * MIB) + SidecarMemory.zooKeeperBytes(64 * MIB);
        assertThat(launched("64MiB", folder, "--listen-zookeeper=localhost:2181"))
                .contains(" -Xmx" + heap / 1_024 + "k ");
    }

    @ParameterizedTest
    @CsvSource({"--optimizing-compiler, 355", "--optimizing-compiler=true, 355",
        "--optimizing-compiler=false, 284"})
    void theLauncherAddsTheHeapForTheOptimizingCompiler(String flag, long heapMib, @TempDir Path folder)
            throws Exception {
        assertThat(launched("64MiB", folder, flag)).contains(" -Xmx" + heapMib * 1_024 + "k ");
        Settings settings = Settings.of(List.of(flag, "--state-size=64MiB", "--insecure-peers",
                "--listen-peers=127.0.0.1:0", "--listen-admin=127.0.0.1:0"), Map.of());
        assertThat(MemoryBudget.of(settings).bytes()).isEqualTo(heapMib * MIB);
    }

    @ParameterizedTest
    @CsvSource({"'', 100, false", "'', 6000, false", "64MiB, 6000, false", "64MiB, 32768, true"})
    void theLauncherAndTheBudgetAddTheSameHeapForAgents(String size, int agents, boolean optimizes,
            @TempDir Path folder) throws Exception {
        Settings settings = Settings.defaults().with(Setting.STATE_SIZE, size.isEmpty() ? "16MiB" : size)
                .with(Setting.MAX_AGENTS, Integer.toString(agents))
                .with(Setting.OPTIMIZING_COMPILER, Boolean.toString(optimizes));
        long heap = SidecarMemory.heapBytes(settings.count(Setting.STATE_SIZE), agents, optimizes);
        assertThat(MemoryBudget.of(settings).bytes()).isEqualTo(heap);
        assertThat(launched(Map.of("SYNOD_STATE_SIZE", size, "SYNOD_MAX_AGENTS", Integer.toString(agents)),
                folder, "--optimizing-compiler=" + optimizes)).contains(" -Xmx" + heap / 1_024 + "k ");
    }

    @Test
    void moreAgentsNeedALargerHeap() throws Exception {
        Settings settings = Settings.defaults().with(Setting.MAX_AGENTS, "6000");
        assertThatThrownBy(() -> MemoryBudget.fit(settings, 128 * MIB))
                .hasMessageContainingAll("6000 agents", "--max-agents");
    }

    @Test
    void theLimitsOfCallsAndTheQueuesGrowWithTheAgents() throws Exception {
        assertThat(MemoryBudget.callLimits(Settings.defaults())).isEqualTo(CallLimits.DEFAULT);
        assertThat(MemoryBudget.memberOptions(Settings.defaults()).waitingMax())
                .isEqualTo(MemberOptions.DEFAULT.waitingMax());

        Settings settings = Settings.defaults().with(Setting.MAX_AGENTS, "6000");
        CallLimits limits = MemoryBudget.callLimits(settings);
        int agents = limits.agentsMax(); // this machine may lack the files for all
        assertThat(limits.peersMax()).isGreaterThanOrEqualTo(agents + agents / 2);
        assertThat(limits.callsOfKindMax()).isGreaterThanOrEqualTo(2 * agents);
        assertThat(limits.callsMax()).isGreaterThan(4 * agents);
        MemberOptions member = MemoryBudget.memberOptions(settings);
        assertThat(member.waitingMax()).isGreaterThan(limits.callsOfKindMax());
        assertThat(member.watchesMax()).as("watches of jobs, and others")
                .isGreaterThan(2 * SharedLimit.withReserve(limits.callsOfKindMax()));
        assertThat(member.claimsMax()).isGreaterThan(SharedLimit.withReserve(limits.callsMax()));
        assertThat(member.paxos().readsMax()).isGreaterThanOrEqualTo(limits.callsOfKindMax());
    }

    @Test
    void theOptimizingCompilerNeedsTheHeapOfItsOptions() throws Exception {
        Settings settings = Settings.defaults().with(Setting.OPTIMIZING_COMPILER, "true");
        assertThatThrownBy(() -> MemoryBudget.fit(settings, 128 * MIB)).hasMessageContaining("-Xmx160m");
        assertThat(Files.readAllLines(TREE.resolve("sidecar/image/folder/lib/optimizing.options")))
                .contains("-Xmx160m");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "many", "08MiB", "1x2MiB", "99999999999MiB", "MiB"})
    void invalidSizesAreLeftToTheProgram(String size, @TempDir Path folder) throws Exception {
        assertThat(launched(size, folder)).doesNotContain("-Xmx");
    }

    private static String launched(String stateSize, Path folder, String... flags) throws Exception {
        return launched(Map.of("SYNOD_STATE_SIZE", stateSize), folder, flags);
    }

    /** The arguments that the launcher gives to java. */
    private static String launched(Map<String, String> variables, Path folder, String... flags)
            throws Exception {
        Path java = folder.resolve("runtime/bin/java");
        Files.createDirectories(java.getParent());
        Files.writeString(java, "#!/bin/sh\necho \"$@\"\n");
        assertThat(java.toFile().setExecutable(true)).isTrue();
        for (String name : new String[] {"bin/synod", "lib/launch.sh", "lib/caller.sh"}) {
            Path copy = folder.resolve(name);
            Files.createDirectories(copy.getParent());
            Files.copy(TREE.resolve("sidecar/image/folder").resolve(name), copy);
        }
        Files.createFile(folder.resolve("lib/synod-node-1.jar"));
        ProcessBuilder launcher = new ProcessBuilder("/bin/sh", folder.resolve("bin/synod").toString());
        launcher.command().addAll(List.of(flags));
        launcher.environment().putAll(variables);
        launcher.environment().put("SYNOD_AOT_CACHE", "none");
        Process process = launcher.start();
        String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).isZero();
        return out;
    }

    /** The table in the documentation: members without and with clients of ZooKeeper. */
    private static String markdown() throws StartException {
        MemoryBudget usual = MemoryBudget.of(Settings.defaults());
        MemoryBudget zooKeeper =
                MemoryBudget.of(Settings.defaults().with(Setting.LISTEN_ZOOKEEPER, "localhost:2181"));
        StringBuilder text = new StringBuilder("""
                | Part of the heap | Maximum | With clients of ZooKeeper | Enforced by |
                |---|---|---|---|
                """);
        for (int i = 0; i < zooKeeper.parts().size(); i++) {
            HeapPart part = zooKeeper.parts().get(i);
            String without = i < usual.parts().size() ? mib(usual.parts().get(i).bytes()) : "–";
            text.append("| ").append(part.what()).append(" | ").append(without).append(" | ")
                    .append(mib(part.bytes())).append(" | ").append(part.limit()).append(" |\n");
        }
        return text.append("| total | ").append(mib(usual.bytes())).append(" | ")
                .append(mib(zooKeeper.bytes())).append(" | `-Xmx` |\n").toString();
    }

    private static String mib(long bytes) {
        return (bytes >> 20) + " MiB";
    }
}
