package dev.synod.node.hold;

import dev.synod.coordination.v1.SessionServiceGrpc;
import dev.synod.coordination.v1.TrimSessionRequest;
import dev.synod.node.rpc.LocalClient;
import dev.synod.node.rpc.LocalStream;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Releases all of a resumed session that no work uses. The previous stream may have left waits and grants
 * that its client has never heard of, and they would block others for as long as any work runs. A request of
 * that stream can still arrive later, so each ping starts a pass, which also repeats one that has failed.
 */
final class Trimming {
    private final LocalClient client;
    private final long session;
    /** Until then, the client can bind its keys to its next session, so that readers see no deletion. */
    private final long keysEndNanos;
    private @Nullable LocalStream<?, ?> call;
    private List<Long> keptTokens = List.of();
    private boolean isDue;

    Trimming(LocalClient client, long session, long ttlNanos) {
        this.client = client;
        this.session = session;
        this.keysEndNanos = System.nanoTime() + ttlNanos;
    }

    /** Work still runs under these tokens. Without any, nothing is released. */
    void keep(List<Long> tokens) {
        keptTokens = tokens;
        isDue = true;
        next();
    }

    void stop() {
        if (call != null) {
            call.cancel();
        }
    }

    private void next() {
        if (call != null || !isDue || keptTokens.isEmpty()) {
            return;
        }
        isDue = false;
        var started = client.unary(SessionServiceGrpc.getTrimSessionMethod(),
                response -> ended(response.getMore()), error -> ended(false));
        call = started;
        started.start(TrimSessionRequest.newBuilder().setSessionId(session).addAllKeptTokens(keptTokens)
                .setKeys(System.nanoTime() - keysEndNanos >= 0).build());
    }

    private void ended(boolean hasMore) {
        call = null;
        isDue |= hasMore;
        next();
    }
}
