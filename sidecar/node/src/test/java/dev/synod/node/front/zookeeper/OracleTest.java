package dev.synod.node.front.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import dev.synod.bytes.SeededRandom;
import dev.synod.node.Form;
import dev.synod.node.WholeMember;
import dev.synod.node.front.zookeeper.RandomSteps.Step;
import dev.synod.node.settings.Setting;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.zookeeper.server.embedded.ExitHandler;
import org.apache.zookeeper.server.embedded.ZooKeeperServerEmbedded;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Random requests to a member and to a server of ZooKeeper, which have to answer the same. These properties
 * choose others: {@code -Dsynod.seed=1}, {@code -Dsynod.seeds=1} for several in a row, and
 * {@code -Dsynod.requests=3000} for each.
 */
@Tag("whole")
final class OracleTest {
    private static final int REQUESTS = Integer.getInteger("synod.requests", 3_000);
    private static final String SUPER_DIGEST = "super:lK75jTNcA+U9vtVEw5vB51mj/w4=";

    static {
        System.setProperty("zookeeper.forceSync", "no");
        System.setProperty("zookeeper.DigestAuthenticationProvider.superDigest", SUPER_DIGEST);
        System.setProperty("znode.container.checkIntervalMs", Integer.toString(Integer.MAX_VALUE));
    }

    /** Even seeds run through an agent. */
    static IntStream seeds() {
        int first = Integer.getInteger("synod.seed", 1);
        return IntStream.range(first, first + Integer.getInteger("synod.seeds", 2));
    }

    private static ZooKeeperServerEmbedded zooKeeper(Path folder) throws Exception {
        var settings = new Properties();
        settings.putAll(Map.of("host", "127.0.0.1", "clientPort", "0", "tickTime", "2000",
                "admin.enableServer", "false", "extendedTypesEnabled", "true"));
        return ZooKeeperServerEmbedded.builder().baseDir(Files.createDirectory(folder.resolve("zookeeper")))
                .configuration(settings).exitHandler(ExitHandler.LOG_ONLY).build();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aMemberAnswersLikeZooKeeper(int seed, @TempDir Path folder) throws Exception {
        try (var member = new WholeMember(seed % 2 == 0 ? Form.AGENT : Form.MEMBER, folder.resolve("member"),
                Map.of(Setting.SNAPSHOT_ENTRIES, "5000", Setting.ZOOKEEPER_SUPER_DIGEST, SUPER_DIGEST));
                var zooKeeper = zooKeeper(folder)) {
            zooKeeper.start();
            try (var synod = new ComparedServer(member.zooKeeperPort());
                    var original = new ComparedServer(zooKeeper.getClientPort())) {
                compare(seed, synod, original);
            }
        }
    }

    /** The first difference with the lines before it. */
    private static String difference(Step step, List<String> expected, List<String> actual) {
        int same = 0;
        while (same < Math.min(expected.size(), actual.size())
                && expected.get(same).equals(actual.get(same))) {
            same++;
        }
        long answers = expected.subList(0, same).stream().filter(line -> !line.startsWith("event")).count();
        return "%s%nafter these lines: %s%nZooKeeper: %s%nSynod:     %s".formatted(
                step instanceof RandomSteps.Ask ask ? ask.requests().get((int) answers) : step,
                expected.subList(Math.max(0, same - 5), same),
                expected.subList(same, Math.min(same + 2, expected.size())),
                actual.subList(same, Math.min(same + 2, actual.size())));
    }

    private static void compare(int seed, ComparedServer synod, ComparedServer original) throws Exception {
        var random = new SeededRandom(seed);
        var requests = new RandomRequests(random);
        var steps = new RandomSteps(random, requests);
        var outcomes = new TreeMap<String, Integer>();
        int asked = 0;
        while (asked < REQUESTS) {
            Step step = steps.next(REQUESTS - asked);
            asked += step instanceof RandomSteps.Ask ask ? ask.requests().size() : 0;
            original.begin(step);
            synod.begin(step);
            List<String> expected = original.end(step);
            List<String> actual = synod.end(step);
            if (!actual.equals(expected)) {
                fail("seed %d, within request %d: %s".formatted(seed, asked,
                        difference(step, expected, actual)));
            }
            requests.learn(original.sequentials());
            for (String each : expected) {
                outcomes.merge(each.replaceAll("(?s)^(error -?\\d+|event \\d)?.*", "$1"), 1, Integer::sum);
            }
        }
        assertThat(outcomes).containsKeys("", "event 1", "event 2", "event 3", "event 4", "error -8",
                "error -101", "error -102", "error -103", "error -108", "error -110", "error -111",
                "error -114", "error -121");
    }
}
