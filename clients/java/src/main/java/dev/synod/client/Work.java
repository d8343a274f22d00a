package dev.synod.client;

import dev.synod.coordination.v1.ClaimKind;
import dev.synod.coordination.v1.Fence;
import dev.synod.coordination.v1.ReportStuckWorkRequest;
import dev.synod.coordination.v1.SessionServiceGrpc;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The work of the application under one grant. No timer takes the grant from it, so work that ignores its
 * signal blocks others. This class logs such work, and reports it to the sidecar. Any thread may use it.
 */
final class Work {
    private static final long REPORT_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** Completed when the work was told to stop. */
    final CompletableFuture<Void> signalled = new CompletableFuture<>();
    /** Completed when nothing waits for the work any more. */
    final CompletableFuture<Void> over = new CompletableFuture<>();
    final long token;
    /** The thread that will probably end the work, and so must not wait for that. */
    volatile @Nullable Thread thread;
    /** Whether the work is known to run. Otherwise the application may have forgotten to release it. */
    volatile boolean isBlock;

    private final Client client;
    private final long sessionKey;
    private final long patienceNanos;
    private final Kind kind;
    private final String name;
    private volatile @Nullable Future<?> timer;
    private volatile boolean isFreed;

    /** The kinds of grants, with the commands that take them away. */
    enum Kind {
        LOCK(ClaimKind.CLAIM_KIND_LOCK, "lock", "lock break %s"),
        LEADERSHIP(ClaimKind.CLAIM_KIND_ELECTION, "leadership", "election resign %s"),
        RUN(ClaimKind.CLAIM_KIND_LOCK, "job", "job stop %s --force");

        private final ClaimKind claim;
        private final String noun;
        private final String command;

        Kind(ClaimKind claim, String noun, String command) {
            this.claim = claim;
            this.noun = noun;
            this.command = command;
        }
    }

    /** {@code patienceNanos} is the time after the signal from which the work counts as stuck. */
    Work(Client client, long sessionKey, long patienceNanos, Kind kind, String name, long token) {
        this.client = client;
        this.sessionKey = sessionKey;
        this.patienceNanos = patienceNanos;
        this.kind = kind;
        this.name = name;
        this.token = token;
    }

    /** The namespace of its client. */
    String namespace() {
        return client.namespace();
    }

    /** Notes that the work was told to stop. */
    void signal() {
        if (!over.isDone() && signalled.complete(null)) {
            unlessOver(patienceNanos, () -> {
                warn();
                report();
            });
        }
    }

    /** Notes that the cluster no longer has the grant. The work still delays the next one in this client. */
    void noteFreed() {
        isFreed = true;
    }

    boolean isFreed() {
        return isFreed;
    }

    void end() {
        over.complete(null);
        Future<?> last = timer;
        if (last != null) {
            last.cancel(false);
        }
    }

    private void unlessOver(long delayNanos, Runnable task) {
        timer = client.loop().schedule(() -> {
            if (!over.isDone()) {
                task.run();
            }
        }, delayNanos);
    }

    private void warn() {
        String option = client.namespace().equals("default") ? "" : " -n " + client.namespace();
        String advice = isFreed
                ? "its lock is free, so it may run beside the next holder"
                : "it keeps others waiting. End it, or use force: synodctl %s%s"
                        .formatted(kind.command.formatted(name), option);
        client.warn("the work of the %s %s has not ended %s s after it was told to stop; %s"
                .formatted(kind.noun, name, TimeUnit.NANOSECONDS.toSeconds(patienceNanos), advice));
    }

    /** An error does not matter, because the log has the warning, and the next report follows. */
    private void report() {
        if (isFreed) {
            return;
        }
        var request = ReportStuckWorkRequest.newBuilder()
                .setNamespace(client.namespace()).setSessionId(sessionKey)
                .addFences(Fence.newBuilder().setKind(kind.claim).setName(name).setFencingToken(token));
        var _ =
                Attempts.read(client, SessionServiceGrpc.getReportStuckWorkMethod(), request.build());
        unlessOver(REPORT_NANOS, this::report);
    }
}
