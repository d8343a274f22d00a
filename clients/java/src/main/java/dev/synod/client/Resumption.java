package dev.synod.client;

import dev.synod.api.SessionClock;
import dev.synod.claim.Backoff;
import dev.synod.coordination.v1.ClientSocket;
import dev.synod.coordination.v1.HoldRequest;
import dev.synod.coordination.v1.HoldResponse;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Renews the session of a {@link HoldStream} that has ended, so that its work keeps its locks until it has
 * stopped. It tries the endpoints in turn, until it is closed or the session has ended. Runs on the loop.
 */
final class Resumption {
    private final Client client;
    private final HoldStreams.Settings settings;
    private final HoldRequest.Resume session;
    private final SessionClock clock;
    private final Holder holder;
    private final Backoff backoff = new Backoff();
    private final Map<Integer, ManagedChannel> connections = new HashMap<>();
    /** The endpoints with a Unix socket. It has no witness, so its end would count as that of the process. */
    private final Set<Integer> unwitnessed = new HashSet<>();
    private int endpoint;
    private @Nullable Stream stream;
    private boolean closed;

    /** The holds of the session. */
    interface Holder {
        /** Returns the tokens under which work still runs. */
        List<Long> keptTokens();

        void renewed(HoldResponse.Pong pong);

        void expired();
    }

    Resumption(Client client, HoldStreams.Settings settings, int endpoint, HoldResponse.Opened opened,
            SessionClock clock, Holder holder) {
        this.client = client;
        this.settings = settings;
        this.endpoint = endpoint;
        this.clock = clock;
        this.holder = holder;
        session = HoldRequest.Resume.newBuilder().setSessionId(opened.getSessionId())
                .setSecret(opened.getSecret()).build();
    }

    void start() {
        connect();
        client.loop().later(this::tick, clock.heartbeatNanos());
    }

    /** Renews the session, and lets the sidecar release all that no work uses. */
    void ping() {
        if (stream != null && stream.isOpen) {
            List<Long> kept = holder.keptTokens();
            stream.call.sendMessage(HoldRequest.newBuilder().setPing(HoldRequest.Ping.newBuilder()
                    .setSequence(clock.send(client.time().nanos()))
                    .addAllKeptTokens(kept.size() > Closing.KEPT_TOKENS_MAX ? List.of() : kept)).build());
        }
    }

    void close() {
        closed = true;
        cut();
        connections.values().forEach(settings::disconnect);
    }

    private void connect() {
        if (!closed) {
            ManagedChannel connection =
                    connections.computeIfAbsent(endpoint, index -> settings.endpoints().get(index).get());
            connection.resetConnectBackoff();
            var next = new Stream(settings.newCall(connection));
            stream = next;
            next.call.start(next, new Metadata());
            next.call.request(Integer.MAX_VALUE); // the sidecar only answers requests
        }
    }

    private void tick() {
        if (closed) {
            return;
        }
        Stream current = stream;
        if (current != null) {
            current.silentNanos += clock.heartbeatNanos();
            if (current.silentNanos > settings.ttlNanos() / 3) {
                connectAgain();
            } else {
                ping();
            }
        }
        client.loop().later(this::tick, clock.heartbeatNanos());
    }

    private void connectAgain() {
        cut();
        if (!unwitnessed.contains(endpoint)) {
            Optional.ofNullable(connections.remove(endpoint)).ifPresent(settings::disconnect);
        }
        endpoint = (endpoint + 1) % settings.endpoints().size();
        client.loop().later(this::connect,
                Math.min(backoff.nanos(ThreadLocalRandom.current().nextLong()), clock.heartbeatNanos()));
    }

    private void cut() {
        if (stream != null) {
            stream.call.cancel("the client ended the stream", null);
            stream = null;
        }
    }

    private final class Stream extends ClientCall.Listener<HoldResponse> {
        final ClientCall<HoldRequest, HoldResponse> call;
        boolean isOpen;
        /** Counted in pings, so that a pause of this process is not mistaken for a silent sidecar. */
        long silentNanos;

        Stream(ClientCall<HoldRequest, HoldResponse> call) {
            this.call = call;
        }

        @Override
        public void onHeaders(Metadata headers) {
            ifCurrent(() -> {
                var open = HoldRequest.Open.newBuilder().setNamespace(client.namespace()).setResume(session);
                ClientSocket named = client.link().socket(call.getAttributes());
                if (named != null && named.getWitnessPort() == 0) {
                    unwitnessed.add(endpoint);
                }
                call.sendMessage(HoldRequest.newBuilder()
                        .setOpen(named == null ? open : open.setSocket(named)).build());
                isOpen = true;
                ping();
            });
        }

        @Override
        public void onMessage(HoldResponse message) {
            ifCurrent(() -> {
                silentNanos = 0;
                if (message.hasPong()) {
                    backoff.reset();
                    holder.renewed(message.getPong());
                }
            });
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            ifCurrent(() -> {
                if (Failures.of(status.asRuntimeException(trailers), "Hold",
                        false) instanceof SessionExpiredException) {
                    close();
                    holder.expired();
                } else {
                    connectAgain();
                }
            });
        }

        private void ifCurrent(Runnable event) {
            client.loop().execute(() -> {
                if (stream == this) {
                    event.run();
                }
            });
        }
    }
}
