package dev.synod.bench.cluster;

import com.google.protobuf.ByteString;
import dev.synod.coordination.v1.GetValueRequest;
import dev.synod.coordination.v1.KeyRange;
import dev.synod.coordination.v1.PutValueRequest;
import dev.synod.coordination.v1.ValueServiceGrpc;
import dev.synod.coordination.v1.WatchValuesRequest;
import dev.synod.coordination.v1.WatchValuesResponse;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Uses gRPC alone, as {@link EtcdClient} does. Its first lock opens a stream {@code Hold}. */
final class BareSynodClient implements Client {
    private final ManagedChannel connection;
    private final Channel channel;
    private @Nullable HoldLocks locks;

    /** @param token the token of the client; empty for none */
    BareSynodClient(String endpoint, String token) {
        connection = SynodSessions.connect(endpoint);
        channel = SynodSessions.with(token, connection);
    }

    @Override
    public CompletableFuture<?> create(String key, byte[] value) {
        return write(key, value);
    }

    @Override
    public CompletableFuture<?> write(String key, byte[] value) {
        CompletableFuture<Boolean> written = new CompletableFuture<>();
        ValueServiceGrpc.newStub(channel).withDeadlineAfter(1, TimeUnit.MINUTES).putValue(
                PutValueRequest.newBuilder().setNamespace(SynodSessions.NAMESPACE).setKey(key)
                        .setValue(ByteString.copyFrom(value)).build(),
                new Answers<>(written, answer -> {}));
        return written;
    }

    @Override
    public void watch(String key, Runnable changed) throws Exception {
        CompletableFuture<Boolean> created = new CompletableFuture<>();
        ValueServiceGrpc.newStub(channel).watchValues(
                WatchValuesRequest.newBuilder().setNamespace(SynodSessions.NAMESPACE)
                        .setRange(KeyRange.newBuilder().setKey(key)).build(),
                new Answers<WatchValuesResponse>(created, answer -> {
                    if (answer.hasChanges()) {
                        changed.run();
                    }
                }));
        created.get(1, TimeUnit.MINUTES);
    }

    @Override
    public CompletableFuture<?> read(String key) {
        CompletableFuture<Boolean> read = new CompletableFuture<>();
        ValueServiceGrpc.newStub(channel).withDeadlineAfter(1, TimeUnit.MINUTES).getValue(
                GetValueRequest.newBuilder().setNamespace(SynodSessions.NAMESPACE).setKey(key).build(),
                new Answers<>(read, answer -> {}));
        return read;
    }

    @Override
    public Held lock(String name) throws Exception {
        return locks().lock(name);
    }

    private synchronized HoldLocks locks() {
        if (locks == null) {
            locks = new HoldLocks(channel);
        }
        return locks;
    }

    @Override
    public Held lead(String election) {
        throw new UnsupportedOperationException("this client joins no election");
    }

    @Override
    public void close() {
        connection.shutdownNow();
    }

    /** Passes on each answer of a call, and completes a future with the first one. */
    private record Answers<T>(CompletableFuture<Boolean> first, Consumer<T> each)
            implements StreamObserver<T> {
        @Override
        public void onNext(T answer) {
            first.complete(true);
            each.accept(answer);
        }

        @Override
        public void onError(Throwable failure) {
            first.completeExceptionally(failure);
        }

        @Override
        public void onCompleted() {
            // All answers have been passed on.
        }
    }
}
