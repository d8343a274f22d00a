package dev.synod.cli.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.synod.cli.Run;
import dev.synod.testkit.SynodExtension;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs commands under locks and leaderships. */
@Tag("whole")
@Timeout(120)
final class LockRunTest {
    @RegisterExtension static final SynodExtension SYNOD = SynodExtension.members(1);

    @TempDir static Path folder;

    private static String endpoint() {
        return SYNOD.cluster().member(0).endpoint();
    }

    /** Runs a command line, with the endpoint before the dashes. */
    private Run run(String line, Object... command) {
        List<Object> words = new ArrayList<>(List.of(line.split(" ")));
        int dashes = words.indexOf("--");
        words.addAll(dashes < 0 ? words.size() : dashes,
                List.of("--endpoint", endpoint()));
        words.addAll(List.of(command));
        return Run.of(words.toArray());
    }

    /** Runs on a new thread, because the common pool may have only one. */
    private static CompletableFuture<Run> started(Supplier<Run> run) {
        CompletableFuture<Run> ended = new CompletableFuture<>();
        Thread.ofPlatform().daemon().start(() -> ended.complete(run.get()));
        return ended;
    }

    /** A script that creates one file, and ends when the other exists. */
    private static String until(Path begun, Path over) {
        return "touch " + begun + "; while ! [ -e " + over + " ]; do sleep 0.05; done";
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "lock run job --, LOCK, job",
        "lock run ls --, LOCK, ls",
        "lock run run --, LOCK, run",
        "lock run --ttl 5s list --, LOCK, list",
        "lock run -- -x, LOCK, -x",
        "election run job --, ELECTION, job",
        "election run show --, ELECTION, show"})
    void theCommandRunsUnderTheGivenName(String line, String kind, String name) {
        Run run = run(line, "sh", "-c", "test \"$SYNOD_" + kind + "_NAME\" = " + name + " && exit 7");
        assertThat(run.status()).as(run.err()).isEqualTo(7);
    }

    @Test
    void lockRunWaitsUnlessItHasALimit() throws Exception {
        Path held = folder.resolve("held");
        Path over = folder.resolve("over");
        CompletableFuture<Run> holder = started(
                () -> run("lock run busy --", "sh", "-c", until(held, over)));
        await().atMost(60, TimeUnit.SECONDS).until(() -> Files.exists(held));
        assertThat(run("lock run busy --wait 0s -- true").status()).isEqualTo(75);
        assertThat(run("lock run busy --wait 100ms -- true").status()).isEqualTo(75);
        CompletableFuture<Run> next = started(() -> run("lock run busy -- true"));
        await().atMost(60, TimeUnit.SECONDS).until(() -> run("lock show busy").out().contains("waits 1"));
        assertThat(run("lock watch busy --count 1").out()).contains("holds it, token", "1 waiting");
        assertThat(run("lock list bu").out()).contains("busy");
        Files.createFile(over);
        assertThat(holder.get(60, TimeUnit.SECONDS).status()).isZero();
        assertThat(next.get(60, TimeUnit.SECONDS).status()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"lock", "election", "group"})
    void anAllowedDaemonOutlivesItsCommand(String kind) throws Exception {
        Path pid = folder.resolve(kind + ".pid");
        Run run = run(kind + " run daemon --allow-daemons --", "sh", "-c", "sleep 600 & echo $! >" + pid);

        assertThat(run.status()).as(run.err()).isZero();
        ProcessHandle daemon = ProcessHandle.of(Long.parseLong(Files.readString(pid).strip())).orElseThrow();
        assertThat(daemon.destroyForcibly()).isTrue();
    }

    @Test
    void aCommandRunsUnderSeveralLocksUntilOneIsLost() throws Exception {
        Path held = folder.resolve("both");
        Path tokens = folder.resolve("tokens");
        CompletableFuture<Run> holder = started(() -> run("lock run to,from --", "sh", "-c",
                "echo $SYNOD_LOCK_NAME,$SYNOD_FENCING_TOKEN >%s; %s".formatted(tokens,
                        until(held, folder.resolve("never")))));
        await().atMost(60, TimeUnit.SECONDS).until(() -> Files.exists(held));
        String[] words = Files.readString(tokens).strip().split(",", -1);
        assertThat(words).hasSize(4).startsWith("to", "from");
        assertThat(Long.parseLong(words[2])).isGreaterThan(Long.parseLong(words[3]));
        assertThat(run("lock run to,free --wait 0s -- true").status()).isEqualTo(75);
        assertThat(run("lock run free --wait 0s -- true").status()).isZero();

        assertThat(run("lock break to --reason test").status()).isZero();
        Run lost = holder.get(60, TimeUnit.SECONDS);
        assertThat(lost.status()).isEqualTo(76);
        assertThat(lost.err()).contains("one of the locks to,from was lost");
        assertThat(run("lock run from,to --wait 0s -- true").status()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"a,", "a,b --permits 2", "a,b,c,d,e,f,g,h,i,j,k,l,m,n,o,p,q"})
    void anInvalidSetOfLocksIsAnErrorOfUsage(String arguments) {
        Run run = run("lock run " + arguments + " -- true");
        assertThat(run.status()).as(run.err()).isEqualTo(64);
    }

    @Test
    void anElectionIsListedWithItsLeader() throws Exception {
        Path leads = folder.resolve("leads");
        Path over = folder.resolve("resigned");
        CompletableFuture<Run> leader = started(
                () -> run("election run listed --id me --", "sh", "-c", until(leads, over)));
        await().atMost(60, TimeUnit.SECONDS).until(() -> Files.exists(leads));
        assertThat(run("election list lis").out()).containsPattern("listed +me ");
        assertThat(run("election list lis -o json").out()).contains("fencingToken").doesNotContain("value");
        assertThat(run("election run listed --id other --wait 100ms -- true").status()).isEqualTo(75);
        Files.createFile(over);
        assertThat(leader.get(60, TimeUnit.SECONDS).status()).isZero();
    }
}
