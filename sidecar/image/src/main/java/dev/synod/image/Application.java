package dev.synod.image;

import dev.synod.client.Candidacy;
import dev.synod.client.Condition;
import dev.synod.client.Coordination;
import dev.synod.client.KeyRange;
import dev.synod.client.LockHandle;
import dev.synod.client.LockMode;
import dev.synod.client.Operation;
import dev.synod.client.Value;
import dev.synod.client.ValueChange;
import dev.synod.client.ValueListener;
import dev.synod.client.Watch;
import dev.synod.launcher.SidecarProcess;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** An application that uses a sidecar. Not thread-safe. */
final class Application implements AutoCloseable {
    private static final Duration WAIT = Duration.ofSeconds(60);
    private static final int UNDER_WAY = 64;
    private static final int KEYS = 1_000;
    private static final byte[] VALUE = new byte[256];

    private final SidecarProcess sidecar;
    private final Coordination coordination;

    Application(SidecarProcess sidecar) {
        this.sidecar = sidecar;
        coordination = Coordination.builder().endpoint(sidecar.endpoint()).connectTimeout(WAIT)
                .callTimeout(WAIT).ttl(WAIT).connect();
    }

    /** Uses sessions, locks, elections and values, with gRPC and HTTP. */
    void useEverything() throws IOException, InterruptedException {
        try (LockHandle lock = coordination.lock("training/lock").acquire(WAIT)) {
            coordination.values().commit()
                    .when(Condition.missing("training/guarded"))
                    .then(Operation.put("training/guarded", Value.of("written under a lock")))
                    .otherwise(Operation.read(KeyRange.key("training/guarded")))
                    .whileHeld(lock)
                    .run();
            coordination.lock("training/lock").view();
            coordination.lock("training/lock").check(lock.fencingToken());
        }
        try (LockHandle first =
                coordination.lock("training/shared").mode(LockMode.SHARED).owner("a").acquire(WAIT);
                LockHandle second =
                        coordination.lock("training/shared").mode(LockMode.SHARED).owner("b").acquire(WAIT)) {
            first.ensureHeld();
            second.ensureHeld();
        }
        try (Candidacy candidacy = coordination.election("training/election").candidate("it").start()) {
            candidacy.await(WAIT).orElseThrow().proclaim(Value.of("leading"));
            coordination.election("training/election").current();
            coordination.election("training/election").view();
        }
        watch();
        HoldApplication.run(sidecar.endpoint());
        callHttp("GET", "elections/training/election", "");
        callHttp("PUT", "values/training/http", "written with HTTP");
        callHttp("POST", "SessionService/CreateSession", "{\"ttl\":\"10s\"}");
        coordination.values().list(KeyRange.prefix("training/"));
        coordination.values().deleteAll(KeyRange.prefix("training/"));
    }

    private void callHttp(String method, String route, String body) throws IOException, InterruptedException {
        URI uri = URI.create("http://%s/v1/%s".formatted(sidecar.address(SidecarProcess.Port.HTTP), route));
        HttpRequest request = HttpRequest.newBuilder(uri).timeout(WAIT).version(HttpClient.Version.HTTP_1_1)
                .method(method, HttpRequest.BodyPublishers.ofString(body)).build();
        try (HttpClient http = HttpClient.newBuilder().proxy(HttpClient.Builder.NO_PROXY).build()) {
            HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
            if (response.statusCode() != HttpURLConnection.HTTP_OK) {
                throw new IllegalStateException("%s failed: %s".formatted(request, response.body()));
            }
        }
    }

    private void watch() throws InterruptedException {
        CountDownLatch seen = new CountDownLatch(1);
        ValueListener listener = new ValueListener() {
            @Override
            public void onChanges(List<ValueChange> changes, long revision) {
                seen.countDown();
            }

            @Override
            public void onCompacted(long lowestRevision) {
                seen.countDown();
            }
        };
        long revision = coordination.values().put("training/watched", Value.of("changed"));
        try (Watch watch = coordination.values().watch(KeyRange.prefix("training/"), revision, listener)) {
            if (!seen.await(WAIT.toSeconds(), TimeUnit.SECONDS) || watch.ended().isCompletedExceptionally()) {
                throw new IllegalStateException("a watch did not report a change within " + WAIT);
            }
        }
    }

    /** Writes values of 256 bytes to 1,000 keys, 64 at once, and reads every tenth value. */
    void write(int count) {
        CompletableFuture<?>[] running = new CompletableFuture<?>[UNDER_WAY];
        for (int i = 0; i < count; i++) {
            CompletableFuture<?> before = running[i % UNDER_WAY];
            if (before != null) {
                before.join();
            }
            String key = "load/" + i % KEYS;
            running[i % UNDER_WAY] = i % 10 == 0
                    ? coordination.values().getAsync(key)
                    : coordination.values().putAsync(key, Value.of(VALUE));
        }
        for (CompletableFuture<?> last : running) {
            if (last != null) {
                last.join();
            }
        }
    }

    @Override
    public void close() {
        coordination.close();
    }
}
