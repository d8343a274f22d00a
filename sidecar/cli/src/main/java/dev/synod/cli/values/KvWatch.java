package dev.synod.cli.values;

import com.google.protobuf.ByteString;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.output.OutputOption;
import dev.synod.admin.output.Tree;
import dev.synod.cli.sidecar.Outages;
import dev.synod.cli.sidecar.SidecarConnection;
import dev.synod.cli.sidecar.SidecarOptions;
import dev.synod.client.Coordination;
import dev.synod.client.KeyRange;
import dev.synod.client.KeyValue;
import dev.synod.client.ValueChange;
import dev.synod.client.ValueListener;
import dev.synod.client.Watch;
import dev.synod.coordination.v1.ListValuesRequest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Watches values. */
@Command(name = "watch",
        description = {"Print the changes of a key, or of all keys with a prefix, until interrupted.",
            "",
            "A stream that breaks is resumed where it stopped. With -o json, each change is one line.",
            ""},
        exitCodeListHeading = "Exit status:%n",
        exitCodeList = {"0:as many changes as --count asks for were printed",
            "1:the next change is no longer in the history, or the cluster was created again",
            "69:no sidecar answered at the start, or for --max-outage; the message says where to continue"},
        footer = {"", "Examples:",
            "  synodctl kv watch config/ --prefix",
            "  synodctl kv watch config/level --from 1200 --count 1 -o json"})
final class KvWatch implements Callable<Integer> {
    /** A watch that is silent for this time before it is current has met an outage. */
    private static final Duration START_MAX = Duration.ofSeconds(15);
    private static final long POLL_MILLIS = 250;

    @Mixin private SidecarOptions options = new SidecarOptions();

    @Mixin private OutputOption output = new OutputOption();

    @Mixin private Outages outages = new Outages();

    // spotless:off
    @Parameters(paramLabel = "KEY", description = "The key, or with --prefix the beginning of the keys.")
    private String key = "";

    @Option(names = "--prefix", description = "Watch every key that begins with KEY.")
    private boolean prefix;

    @Option(names = "--from", paramLabel = "REVISION", defaultValue = "0",
            description = "Print changes from this revision on; by default, only new changes.")
    private long from;

    @Option(names = "--count", paramLabel = "N", defaultValue = "0",
            description = "End after N changes; 0 for no limit.")
    private int count;
    // spotless:on

    private final CompletableFuture<Void> enough = new CompletableFuture<>();
    private volatile long heardAt = System.nanoTime();
    /** Whether a change is being printed, which takes as long as the reader of the output wants. */
    private volatile boolean printing;
    private volatile long heardUpTo;
    private int printed;
    private boolean wasCurrent;

    @Override
    public Integer call() throws InterruptedException {
        // Without a sidecar, this fails, but the client would wait.
        long now;
        try (SidecarConnection sidecar = options.open()) {
            now = sidecar.values().listValues(ListValuesRequest.newBuilder().setNamespace(options.namespace())
                    .setRange(Values.range(key, prefix)).setKeysOnly(true).setPageSize(1).build())
                    .getRevision();
        }
        KeyRange range = prefix ? KeyRange.prefix(key) : KeyRange.key(key);
        try (Coordination coordination = options.client().withoutSession().connect();
                Watch watch =
                        coordination.values().watch(range, from == 0 ? now + 1 : from, new Listener())) {
            heardAt = System.nanoTime();
            CompletableFuture<Object> over = CompletableFuture.anyOf(enough, watch.ended());
            while (!isOver(over)) {
                check(watch);
            }
        }
        return ExitStatus.OK.status();
    }

    private static boolean isOver(CompletableFuture<Object> over) throws InterruptedException {
        try {
            over.get(POLL_MILLIS, TimeUnit.MILLISECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException refused) {
                throw refused;
            }
            throw new IllegalStateException("the watch ended with an unexpected exception", e.getCause());
        }
    }

    private void check(Watch watch) {
        if (watch.isCurrent()) {
            wasCurrent = true;
            outages.over();
        } else if (!printing && (wasCurrent || System.nanoTime() - heardAt > START_MAX.toNanos())) {
            outages.lasts("the sidecar at " + options.endpoint() + " does not answer, or has no quorum"
                    + (heardUpTo == 0
                            ? ""
                            : "; the output is complete up to revision %s, and a new watch needs --from %s"
                                    .formatted(heardUpTo, heardUpTo + 1)));
        }
    }

    private boolean isEnough() {
        return count > 0 && printed >= count;
    }

    private final class Listener implements ValueListener {
        @Override
        public void onChanges(List<ValueChange> changes, long revision) {
            printing = true;
            try {
                changes.forEach(KvWatch.this::print);
                onProgress(revision);
            } catch (RuntimeException e) {
                enough.completeExceptionally(e); // for example, the output cannot be written
            }
            printing = false;
        }

        @Override
        public void onProgress(long revision) {
            heardAt = System.nanoTime();
            heardUpTo = revision;
        }

        @Override
        public void onCompacted(long lowestRevision) {
            // the watch then ends with an exception
        }
    }

    private void print(ValueChange change) {
        if (enough.isDone()) { // also after a failure, so that the output has no gap
            return;
        }
        printed++;
        change.now().ifPresentOrElse(this::printPut, () -> output.printOne(
                new Tree().with("event", "delete").with("key", change.key())
                        .with("revision", change.revision()),
                () -> change.revision() + "  delete  " + change.key()));
        if (isEnough()) {
            enough.complete(null);
        }
    }

    private void printPut(KeyValue now) {
        ByteString value = ByteString.copyFrom(now.value().toByteArray());
        Tree tree = Values.tree(dev.synod.coordination.v1.KeyValue.newBuilder().setKey(now.key())
                .setValue(value).setCreateRevision(now.createRevision()).setModRevision(now.modRevision())
                .setVersion(now.version()).setBoundSessionId(now.boundSessionId()).build(), false);
        output.printOne(new Tree().with("event", "put").with("put", tree.fields()),
                () -> now.modRevision() + "  put     " + now.key() + " = " + Values.text(value));
    }
}
