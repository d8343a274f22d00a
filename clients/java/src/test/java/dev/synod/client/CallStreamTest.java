package dev.synod.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.synod.coordination.v1.GetValueRequest;
import dev.synod.coordination.v1.GetValueResponse;
import dev.synod.coordination.v1.PutValueRequest;
import dev.synod.coordination.v1.ValueServiceGrpc;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Context;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CallStreamTest {
    private final ScriptedSidecar sidecar = new ScriptedSidecar();

    @AfterEach
    void stop() {
        sidecar.close();
    }

    /** Connects a client, and waits until it uses the stream. */
    private Coordination connect(Coordination.Builder client) {
        sidecar.calls().allow();
        Coordination coordination = client.connect();
        awaitUse(coordination);
        return coordination;
    }

    private void awaitUse(Coordination coordination) {
        int before = sidecar.calls().methods.size();
        await().until(() -> {
            coordination.values().get("k");
            return sidecar.calls().methods.size() > before;
        });
    }

    @Test
    void locksAndValuesUseTheStream() throws Exception {
        try (Coordination coordination = connect(sidecar.client())) {
            sidecar.calls().methods.clear();

            coordination.lock("a").acquire(Duration.ofSeconds(5)).close();
            coordination.values().put("k", Value.of("v"));

            assertThat(sidecar.calls().methods).containsExactly(
                    "LockService/AcquireLock", "LockService/ReleaseLock", "ValueService/PutValue");
            assertThat(sidecar.calls().open()).isEqualTo(1);
        }
        await().until(() -> sidecar.calls().open() == 0);
    }

    @Test
    void aCallIsRepeatedWithItsRequestIdWhenTheStreamBreaks() {
        try (Coordination coordination = connect(sidecar.client())) {
            sidecar.put.nextSilence();
            CompletableFuture<?> put = coordination.values().putAsync("k", Value.of("v"));
            await().until(() -> sidecar.put.requests().size() == 1);

            sidecar.calls().cut();

            put.join();
            assertThat(sidecar.put.requests()).extracting(PutValueRequest::getRequest)
                    .extracting(request -> request.getRequestId()).hasSize(2).containsOnly(
                            sidecar.put.requests().get(0).getRequest().getRequestId());
            awaitUse(coordination);
        }
    }

    /** An error that belongs to the stream says nothing about the calls that it carried. */
    @Test
    void aCallMayHaveTakenEffectWhateverEndsTheStream() {
        try (Coordination coordination = connect(sidecar.client())) {
            sidecar.put.nextSilence();
            CompletableFuture<?> put = coordination.values().putAsync("k", Value.of("v"));
            await().until(() -> sidecar.put.requests().size() == 1);

            sidecar.calls().end(ScriptedSidecar.error(Status.Code.RESOURCE_EXHAUSTED, "SLOW", false, 0));

            put.join();
            assertThat(sidecar.put.requests()).hasSize(2);
        }
    }

    @Test
    void allCallsShareOneTimer() throws Exception {
        sidecar.calls().allow();
        var readings = new AtomicInteger();
        Time time = new Time() {
            @Override
            public long nanos() {
                readings.incrementAndGet();
                return System.nanoTime();
            }

            @Override
            public long wallMillis() {
                return System.currentTimeMillis();
            }
        };
        ManagedChannel channel =
                Grpc.newChannelBuilder(sidecar.endpoint(), InsecureChannelCredentials.create()).build();
        try (Loop loop = new Loop()) {
            var stream = new CallStream(channel, loop, time, () -> {});
            CompletableFuture<GetValueResponse> slow = new CompletableFuture<>();
            await().until(() -> get(stream, Duration.ofSeconds(1), slow));
            for (int i = 0; i < 10; i++) {
                CompletableFuture<GetValueResponse> fast = new CompletableFuture<>();
                get(stream, Duration.ofMillis(5), fast);
                assertThatThrownBy(fast::join).hasMessageContaining("DEADLINE_EXCEEDED");
            }
            readings.set(0);

            assertThatThrownBy(slow::join).hasMessageContaining("DEADLINE_EXCEEDED");

            CompletableFuture<Void> dueTimersRan = new CompletableFuture<>();
            loop.later(() -> dueTimersRan.complete(null), 0);
            dueTimersRan.join();
            assertThat(readings.get()).isLessThanOrEqualTo(1);
        } finally {
            channel.shutdownNow();
        }
    }

    /** One request for all responses would end after 2,147,483,647 of them. */
    @Test
    void theStreamAsksForAnotherResponseAfterEachOne() {
        sidecar.calls().allow();
        var asked = new AtomicInteger();
        ManagedChannel channel =
                Grpc.newChannelBuilder(sidecar.endpoint(), InsecureChannelCredentials.create())
                        .intercept(new ClientInterceptor() {
                            @Override
                            public <Q, R> ClientCall<Q, R> interceptCall(
                                    MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
                                return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
                                    @Override
                                    public void request(int messages) {
                                        asked.incrementAndGet();
                                        super.request(messages);
                                    }
                                };
                            }
                        }).build();
        try (Loop loop = new Loop()) {
            var stream = new CallStream(channel, loop, Time.SYSTEM, () -> {});
            for (int i = 1; i <= 3; i++) {
                CompletableFuture<GetValueResponse> result = new CompletableFuture<>();
                await().until(() -> stream.call(ValueServiceGrpc.getGetValueMethod(),
                        GetValueRequest.getDefaultInstance(), Long.MAX_VALUE, () -> {}, result, () -> {}));
                result.join();
                assertThat(asked).hasValue(1 + i);
            }
        } finally {
            channel.shutdownNow();
        }
    }

    /** Sends a read that gets no response, if the stream can be used. */
    private boolean get(CallStream stream, Duration timeout, CompletableFuture<GetValueResponse> result) {
        sidecar.get.nextSilence();
        return stream.call(ValueServiceGrpc.getGetValueMethod(), GetValueRequest.getDefaultInstance(),
                timeout.toNanos(), () -> {}, result, () -> {});
    }

    @Test
    void anAcquireThatIsCancelledIsCancelledAtTheSidecar() {
        try (Coordination coordination = connect(sidecar.client())) {
            sidecar.acquire.nextSilence();
            CompletableFuture<LockHandle> acquire = coordination.lock("a").acquireAsync();
            await().until(() -> sidecar.acquire.requests().size() == 1);

            acquire.cancel(false);

            await().until(() -> sidecar.acquire.cancelled().size() == 1);
        }
    }

    /** Repeated, because a busy sidecar may notice the call only after its end. */
    @Test
    void aCallWithoutAResponseFailsInTimeAndIsCancelledAtTheSidecar() {
        sidecar.calls().allow();
        ManagedChannel channel =
                Grpc.newChannelBuilder(sidecar.endpoint(), InsecureChannelCredentials.create()).build();
        try (Loop loop = new Loop()) {
            var stream = new CallStream(channel, loop, Time.SYSTEM, () -> {});
            await().until(() -> {
                CompletableFuture<GetValueResponse> late = new CompletableFuture<>();
                if (get(stream, Duration.ofMillis(300), late)) {
                    assertThatThrownBy(late::join).hasMessageContaining("DEADLINE_EXCEEDED");
                }
                return !sidecar.get.cancelled().isEmpty();
            });
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void aReplacedTokenFailsNoCall(@TempDir Path folder) throws Exception {
        Path token = Files.writeString(folder.resolve("token"), "first");
        try (Coordination coordination = connect(sidecar.client().tokenFile(token))) {
            Files.writeString(token, "second");
            sidecar.acceptOnly("Bearer second");

            coordination.lock("a").acquire(Duration.ofSeconds(5)).close();

            awaitUse(coordination);
        }
    }

    @Test
    void anotherStreamTakesOverAfterANewTokenWhileALockIsWaitedFor(@TempDir Path folder) throws Exception {
        Path token = Files.writeString(folder.resolve("token"), "first");
        try (Coordination coordination = connect(sidecar.client().tokenFile(token))) {
            sidecar.acquire.nextSilence();
            CompletableFuture<LockHandle> acquire = coordination.lock("a").acquireAsync();
            await().until(() -> sidecar.acquire.requests().size() == 1);

            Files.writeString(token, "second");
            sidecar.acceptOnly("Bearer second");

            coordination.values().get("k");

            await().until(() -> sidecar.calls().open() == 2);
            assertThat(acquire).isNotDone();
        }
        await().until(() -> sidecar.calls().open() == 0);
    }

    /** The application may serve a call itself, which must end the calls that it makes for it. */
    @Test
    void aCallWithinTheContextOfAnotherOneIsSentByItself() {
        try (Coordination coordination = connect(sidecar.client());
                Context.CancellableContext serving = Context.ROOT.withCancellation()) {
            sidecar.calls().methods.clear();

            serving.run(() -> coordination.values().get("k"));

            assertThat(sidecar.calls().methods).isEmpty();
        }
    }
}
