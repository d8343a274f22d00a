package dev.synod.bench.cluster;

import dev.synod.coordination.v1.HoldRequest;
import dev.synod.coordination.v1.HoldResponse;
import dev.synod.coordination.v1.HoldServiceGrpc;
import io.grpc.Channel;
import io.grpc.stub.StreamObserver;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Locks in one stream {@code Hold}, as in the clients for Go, Node and Python. It ends with its channel. */
final class HoldLocks implements StreamObserver<HoldResponse> {
    private final AtomicLong numbers = new AtomicLong();
    private final Map<Long, CompletableFuture<HoldResponse>> awaited = new ConcurrentHashMap<>();
    private final StreamObserver<HoldRequest> stream;
    private volatile boolean isOver;

    HoldLocks(Channel channel) {
        stream = HoldServiceGrpc.newStub(channel).hold(this);
        send(HoldRequest.newBuilder().setOpen(HoldRequest.Open.newBuilder().setIdentity("holder")));
        ping();
    }

    private void ping() {
        if (!isOver) {
            send(HoldRequest.newBuilder()
                    .setPing(HoldRequest.Ping.newBuilder().setSequence(numbers.incrementAndGet())));
            var _ = SynodSessions.TIMER.schedule(this::ping, 1, TimeUnit.SECONDS);
        }
    }

    Client.Held lock(String name) throws Exception {
        long id = numbers.incrementAndGet();
        HoldResponse answer =
                ask(id, HoldRequest.newBuilder()
                        .setHold(HoldRequest.Hold.newBuilder().setId(id).setLock(name)));
        if (!answer.hasGranted()) {
            throw new IllegalStateException(answer.getEnded().getMessage());
        }
        return () -> ask(id, HoldRequest.newBuilder().setDrop(HoldRequest.Drop.newBuilder().setId(id)));
    }

    private HoldResponse ask(long id, HoldRequest.Builder request) throws Exception {
        var answer = new CompletableFuture<HoldResponse>();
        awaited.put(id, answer);
        send(request);
        return answer.get(1, TimeUnit.MINUTES);
    }

    private synchronized void send(HoldRequest.Builder request) {
        stream.onNext(request.build());
    }

    @Override
    public void onNext(HoldResponse response) {
        CompletableFuture<HoldResponse> answer = awaited
                .remove(response.hasGranted() ? response.getGranted().getId() : response.getEnded().getId());
        if (answer != null) {
            answer.complete(response);
        }
    }

    @Override
    public void onError(Throwable failure) {
        isOver = true;
        awaited.values().forEach(answer -> answer.completeExceptionally(failure));
    }

    @Override
    public void onCompleted() {
        onError(new IllegalStateException("the stream has ended"));
    }
}
