package dev.synod.cli.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.synod.cli.Run;
import dev.synod.testkit.SynodExtension;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(60)
final class DemoCommandTest {
    @RegisterExtension static final SynodExtension SYNOD = SynodExtension.members(1);

    private static final Pattern STORED = Pattern.compile("token ([0-9]+): stored ([0-9]+)");

    private static String endpoint() {
        return SYNOD.cluster().member(0).endpoint();
    }

    private Run demo(String name, int rounds) {
        return Run.of("demo", name, "--every", "1ms", "--rounds", rounds, "--identity", "test", "--endpoint",
                endpoint());
    }

    private static List<List<Long>> stored(Run run) {
        List<List<Long>> all = new ArrayList<>();
        for (String line : run.out().lines().toList()) {
            Matcher stored = STORED.matcher(line);
            assertThat(stored.lookingAt()).as(line).isTrue();
            all.add(List.of(Long.parseLong(stored.group(1)), Long.parseLong(stored.group(2))));
        }
        return all;
    }

    @Test
    void theNumberIncreasesAndThePreviousTokenIsRejected() {
        Run run = demo("alone", 3);
        assertThat(run.status()).as(run.err()).isZero();
        assertThat(stored(run)).extracting(List::getLast).containsExactly(1L, 2L, 3L);
        assertThat(run.out().lines().skip(1)).hasSize(2).allMatch(line -> line.endsWith(": refused"));
    }

    @Test
    void twoClientsLoseNoIncrementAndTokensIncreaseWithTheNumber() {
        CompletableFuture<Run> other = CompletableFuture.supplyAsync(() -> demo("shared", 10));
        Run run = demo("shared", 10);
        List<List<Long>> all = new ArrayList<>(stored(run));
        all.addAll(stored(other.join()));
        all.sort((a, b) -> Long.compare(a.getLast(), b.getLast()));
        assertThat(all).extracting(List::getLast).doesNotHaveDuplicates().hasSize(20).endsWith(20L);
        assertThat(all).extracting(List::getFirst).isSorted();
    }

    @Test
    void theLockIsHeldDuringTheWork() throws InterruptedException {
        Thread demo = Thread.ofPlatform()
                .start(() -> Run.of("demo", "slow", "--work", "1h", "--endpoint", endpoint()));
        try {
            await().until(() -> Run.of("lock", "show", "slow", "--endpoint", endpoint()).status() == 0);
            assertThat(Run.of("kv", "get", "slow", "--endpoint", endpoint()).status()).isOne();
        } finally {
            demo.interrupt();
            demo.join();
        }
    }

    @Test
    void aValueThatIsNotANumberIsNotChanged() {
        String here = endpoint();
        Run.of("kv", "put", "greeting", "hello", "--endpoint", here);
        Run run = demo("greeting", 1);
        assertThat(run.status()).isEqualTo(65);
        assertThat(Run.of("kv", "get", "greeting", "--endpoint", here).out()).isEqualTo("hello");
    }
}
