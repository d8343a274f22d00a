package dev.synod.cli.values;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.synod.admin.output.Output;
import dev.synod.cli.Run;
import dev.synod.testkit.SynodExtension;
import dev.synod.testkit.link.LinkProxy;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** {@code kv get} prints what {@code kv put} has stored, and a watch outlasts an outage. */
@Tag("whole")
@Timeout(300)
final class KvRoundTripTest {
    @RegisterExtension static final SynodExtension SYNOD = SynodExtension.members(1);

    private static final byte[] NO_TEXT = {0, (byte) 0xff, '\n', (byte) 0xc3, 0x28, '\r'};

    private static String endpoint() {
        return SYNOD.cluster().member(0).endpoint();
    }

    private void put(String key, byte[] value) {
        InputStream before = System.in;
        System.setIn(new ByteArrayInputStream(value));
        try {
            Run run = Run.of("kv", "put", key, "-", "--endpoint", endpoint());
            assertThat(run.status()).as(run.err()).isZero();
        } finally {
            System.setIn(before);
        }
    }

    private byte[] got(String key, boolean terminal) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Run run = Run.to(new Output(out, StandardCharsets.US_ASCII, terminal), "kv", "get", key, "--endpoint",
                endpoint());
        assertThat(run.status()).as(run.err()).isZero();
        return out.toByteArray();
    }

    @Test
    void binaryValuesAreReturnedUnchanged() {
        put("binary", NO_TEXT);
        assertThat(got("binary", false)).isEqualTo(NO_TEXT);
    }

    @Test
    void textIsReturnedWithoutAnExtraLineBreak() {
        byte[] text = "grün".getBytes(StandardCharsets.UTF_8);
        put("text", text);
        assertThat(got("text", false)).isEqualTo(text);
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT) // the others run while it waits
    void watchesOfValuesAndElectionsOutlastABrokenConnection() throws Exception {
        outlast("broken/", LinkProxy.Ends.BOTH);
    }

    @Test
    @Tag("long")
    @Execution(ExecutionMode.CONCURRENT) // the others run while it waits
    void watchesOfValuesAndElectionsOutlastASilentSidecar() throws Exception {
        outlast("silent/", LinkProxy.Ends.NONE);
    }

    /** Two watches continue after an outage. Two with a limit end, and so show that it has been noticed. */
    private void outlast(String prefix, LinkProxy.Ends ends) throws Exception {
        try (LinkProxy proxy = new LinkProxy(port())) {
            String at = " --endpoint 127.0.0.1:" + proxy.port();
            String first = Run.put(prefix + "a", "1", endpoint());
            String values = "kv watch " + prefix + " --prefix --from " + first + at;
            CompletableFuture<Run> watch = printing(values + " --count 2 --max-outage none");
            CompletableFuture<Run> observed =
                    printing("election watch e --allow-gaps --count 2 --max-outage none" + at);
            CompletableFuture<Run> limitedWatch = printing(values + " --max-outage 2s");
            CompletableFuture<Run> limitedObserver =
                    printing("election watch e --allow-gaps --max-outage 2s" + at);

            proxy.drop(ends);
            Run ended = limitedWatch.get(90, TimeUnit.SECONDS);
            assertThat(ended.status()).isEqualTo(69);
            assertThat(ended.err()).contains("is not current", "--max-outage", "--from ").hasLineCount(2);
            ended = limitedObserver.get(90, TimeUnit.SECONDS);
            assertThat(ended.status()).isEqualTo(69);
            assertThat(ended.err()).contains("is not current", "--max-outage").hasLineCount(2);

            assertThat(Run.of("kv", "put", prefix + "b", "2", "--endpoint", endpoint()).status()).isZero();
            proxy.heal();
            ended = watch.get(90, TimeUnit.SECONDS);
            assertThat(ended.status()).as(ended.err()).isZero();
            ended = observed.get(90, TimeUnit.SECONDS);
            assertThat(ended.status()).as(ended.err()).isZero();
            assertThat(ended.err()).contains("is not current", "is current again", "may be missing")
                    .hasLineCount(3);
        }
    }

    /** Starts a command, and returns when it has printed something. */
    private static CompletableFuture<Run> printing(String line) {
        CompletableFuture<Run> run = new CompletableFuture<>();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        started(run, out, (Object[]) line.split(" ", -1));
        await().until(() -> out.size() > 0);
        return run;
    }

    /** The reader is a pager, for example, or a slow script. */
    @Test
    @Tag("long")
    @Execution(ExecutionMode.CONCURRENT) // the others run while it waits
    void aWatchWaitsForASlowReaderOfItsOutput() throws Exception {
        String first = Run.put("slow/a", "1", endpoint());
        CountDownLatch writing = new CountDownLatch(1);
        CompletableFuture<Void> read = new CompletableFuture<>();
        ByteArrayOutputStream out = new ByteArrayOutputStream() {
            @Override
            public synchronized void write(byte[] bytes, int from, int count) {
                writing.countDown();
                read.join();
                super.write(bytes, from, count);
            }
        };
        CompletableFuture<Run> watch = new CompletableFuture<>();
        started(watch, out, "kv", "watch", "slow/", "--prefix", "--from", first, "--count", "1",
                "--endpoint", endpoint(), "--max-outage", "0s");
        assertThat(writing.await(60, TimeUnit.SECONDS)).isTrue();
        assertThatThrownBy(() -> watch.get(17, TimeUnit.SECONDS)).isInstanceOf(TimeoutException.class);
        read.complete(null);
        Run ended = watch.get(60, TimeUnit.SECONDS);
        assertThat(ended.status()).as(ended.err()).isZero();
        assertThat(out.toString(StandardCharsets.UTF_8)).contains("slow/a = 1");
    }

    private int port() {
        String endpoint = endpoint();
        return Integer.parseInt(endpoint.substring(endpoint.indexOf(':') + 1));
    }

    private static void started(CompletableFuture<Run> run, ByteArrayOutputStream out, Object... words) {
        Thread.ofPlatform().daemon().start(
                () -> run.complete(Run.to(new Output(out, StandardCharsets.UTF_8, false), words)));
    }

    @Test
    void onATerminalAValueEndsWithOneLineBreak() {
        put("line", "a".getBytes(StandardCharsets.UTF_8));
        assertThat(got("line", true)).isEqualTo("a\n".getBytes(StandardCharsets.UTF_8));
        put("ended", "a\n".getBytes(StandardCharsets.UTF_8));
        assertThat(got("ended", true)).isEqualTo("a\n".getBytes(StandardCharsets.UTF_8));
    }
}
