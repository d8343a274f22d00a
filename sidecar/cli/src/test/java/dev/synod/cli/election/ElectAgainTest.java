package dev.synod.cli.election;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.synod.cli.Run;
import dev.synod.testkit.SynodExtension;
import dev.synod.testkit.link.LinkProxy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** What happens to a command when its candidate loses the leadership. */
@Tag("whole")
@Timeout(120)
final class ElectAgainTest {
    @RegisterExtension static final SynodExtension SYNOD = SynodExtension.members(1);

    private static final Pattern SESSION = Pattern.compile("\"sessionId\": ?\"?(\\d+)");

    @TempDir static Path folder;

    private static String endpoint() {
        return SYNOD.cluster().member(0).endpoint();
    }

    private Run asked(Object... words) {
        List<Object> all = new ArrayList<>(List.of(words));
        all.addAll(List.of("--timeout", "20s", "--endpoint", endpoint()));
        return Run.of(all.toArray());
    }

    /**
     * A command that writes its token to a file. The second run ends by itself, the first only when it is
     * stopped.
     */
    private CompletableFuture<Run> leading(String election, String... options) {
        List<Object> words = new ArrayList<>(List.of("election", "run", election, "--id", "a", "--ttl", "5s",
                "--timeout", "20s", "--endpoint", endpoint()));
        words.addAll(List.of(options));
        words.addAll(List.of("--", "sh", "-c", "echo $SYNOD_FENCING_TOKEN >> " + tokensOf(election)
                + "; [ $(wc -l < " + tokensOf(election) + ") = 2 ] && exit 7; exec sleep 600"));
        return started(() -> Run.of(words.toArray()));
    }

    private static CompletableFuture<Run> started(Supplier<Run> command) {
        return CompletableFuture.supplyAsync(command, task -> Thread.ofPlatform().daemon().start(task));
    }

    private static Path tokensOf(String election) {
        return folder.resolve(election);
    }

    private static List<Long> tokens(String election) throws IOException {
        return numbersIn(tokensOf(election));
    }

    private static List<Long> numbersIn(Path file) throws IOException {
        return Files.exists(file)
                ? Files.readAllLines(file).stream().map(Long::valueOf).toList()
                : List.of();
    }

    private void closeSessionOfLeader(String election) {
        Matcher id = SESSION.matcher(asked("election", "show", election, "-o", "json").out());
        assertThat(id.find()).isTrue();
        assertThat(asked("session", "close", id.group(1)).status()).isZero();
    }

    private static void assertRanTwice(CompletableFuture<Run> run, String election) throws Exception {
        Run ended = run.get(60, TimeUnit.SECONDS);
        assertThat(ended.status()).as(ended.err()).isEqualTo(7);
        assertThat(tokens(election)).hasSize(2).isSorted().doesNotHaveDuplicates();
    }

    @Test
    void withAgainItReturnsWithANewSession() throws Exception {
        CompletableFuture<Run> run = leading("closed", "--again");
        await().until(() -> tokens("closed").size() == 1);
        closeSessionOfLeader("closed");
        assertRanTwice(run, "closed");
    }

    /** The rest of the old guarantee must not start the command, which would be stopped at once. */
    @Test
    void theCommandIsNotRestartedWhileTheSidecarIsDown() throws Exception {
        String endpoint = endpoint();
        LinkProxy proxy = new LinkProxy(Integer.parseInt(endpoint.substring(endpoint.lastIndexOf(':') + 1)));
        Path processes = folder.resolve("processes");
        CompletableFuture<Run> run = started(() -> Run.of("election", "run", "gone", "--id", "a", "--again",
                "--ttl", "6s", "--timeout", "20s", "--endpoint", "127.0.0.1:" + proxy.port(), "--", "sh",
                "-c", "echo $$ >> " + processes + "; exec sleep 600"));
        await().atMost(Duration.ofSeconds(60)).until(() -> !numbersIn(processes).isEmpty());
        proxy.drop(LinkProxy.Ends.NONE);
        await().atMost(Duration.ofSeconds(60)).until(
                () -> numbersIn(processes).stream().allMatch(each -> ProcessHandle.of(each).isEmpty()));
        int starts = numbersIn(processes).size();
        await().during(Duration.ofSeconds(1))
                .until(() -> numbersIn(processes).size() == starts && !run.isDone());
        proxy.close();
    }

    @Test
    void withAgainItReturnsAfterItsCandidateWasRemoved() throws Exception {
        CompletableFuture<Run> run = leading("resigned", "--again");
        await().until(() -> tokens("resigned").size() == 1);
        assertThat(asked("election", "resign", "resigned").status()).isZero();
        assertRanTwice(run, "resigned");
    }

    @Test
    void withoutAgainItExitsWith76WhenItsSessionIsClosed() throws Exception {
        CompletableFuture<Run> run = leading("once");
        await().until(() -> tokens("once").size() == 1);
        closeSessionOfLeader("once");
        Run ended = run.get(60, TimeUnit.SECONDS);
        assertThat(ended.status()).isEqualTo(76);
        assertThat(ended.err()).contains("the leadership of once was lost").hasLineCount(1);
    }

    @Test
    void withoutAgainItExitsWith76WhenItsCandidateIsRemovedBeforeItLeads() throws Exception {
        CompletableFuture<Run> first = leading("queued");
        await().until(() -> tokens("queued").size() == 1);
        CompletableFuture<Run> second = started(
                () -> Run.of("election", "run", "queued", "--id", "b", "--endpoint", endpoint(), "--",
                        "false"));
        await().until(() -> asked("election", "show", "queued").out().contains("waits 1"));
        assertThat(asked("election", "resign", "queued", "--id", "b").status()).isZero();
        Run ended = second.get(60, TimeUnit.SECONDS);
        assertThat(ended.status()).as(ended.err()).isEqualTo(76);
        assertThat(ended.err()).contains("removed from queued before it became the leader").hasLineCount(1);
        assertThat(asked("election", "resign", "queued").status()).isZero();
        assertThat(first.get(60, TimeUnit.SECONDS).status()).isEqualTo(76);
    }
}
