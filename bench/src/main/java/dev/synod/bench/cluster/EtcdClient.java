package dev.synod.bench.cluster;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.lite.ProtoLiteUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Uses the gRPC API of etcd without a client library. The few small messages are built from their field
 * numbers. {@code bench/load} has the client of etcd for Go.
 */
final class EtcdClient implements Client, Holder {
    private static final MethodDescriptor<UnknownFieldSet, UnknownFieldSet> PUT =
            method("etcdserverpb.KV/Put");
    private static final MethodDescriptor<UnknownFieldSet, UnknownFieldSet> RANGE =
            method("etcdserverpb.KV/Range");
    private static final MethodDescriptor<UnknownFieldSet, UnknownFieldSet> LOCK =
            method("v3lockpb.Lock/Lock");
    private static final MethodDescriptor<UnknownFieldSet, UnknownFieldSet> UNLOCK =
            method("v3lockpb.Lock/Unlock");
    private static final MethodDescriptor<UnknownFieldSet, UnknownFieldSet> CAMPAIGN =
            method("v3electionpb.Election/Campaign");
    private static final MethodDescriptor<UnknownFieldSet, UnknownFieldSet> RESIGN =
            method("v3electionpb.Election/Resign");
    private static final MethodDescriptor<UnknownFieldSet, UnknownFieldSet> WATCH =
            method("etcdserverpb.Watch/Watch").toBuilder()
                    .setType(MethodDescriptor.MethodType.BIDI_STREAMING).build();

    private static final long CALL_SECONDS = 60;

    private final List<ManagedChannel> channels;
    private final List<ManagedChannel> spares;
    private final EtcdLeases leases;
    private final long lease;

    /** @param spares the members that renew its lease if its own one fails; they connect only then */
    EtcdClient(List<ManagedChannel> channels, List<ManagedChannel> spares) {
        this.channels = channels;
        this.spares = spares;
        leases = new EtcdLeases(Stream.concat(Stream.of(channel()), spares.stream()).toList());
        lease = leases.grant();
    }

    /**
     * Spreads calls evenly over the members, as the client of etcd does. It takes turns, but with a load that
     * also repeats, each kind of call would always go to the same member.
     */
    private ManagedChannel channel() {
        return channels.get(ThreadLocalRandom.current().nextInt(channels.size()));
    }

    static MethodDescriptor<UnknownFieldSet, UnknownFieldSet> method(String name) {
        return MethodDescriptor.<UnknownFieldSet, UnknownFieldSet>newBuilder()
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName(name)
                .setRequestMarshaller(ProtoLiteUtils.marshaller(UnknownFieldSet.getDefaultInstance()))
                .setResponseMarshaller(ProtoLiteUtils.marshaller(UnknownFieldSet.getDefaultInstance()))
                .build();
    }

    /** StatusResponse: raftTerm 6. */
    static long term(ManagedChannel channel) {
        return ClientCalls.blockingUnaryCall(channel, method("etcdserverpb.Maintenance/Status"),
                CallOptions.DEFAULT.withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS),
                UnknownFieldSet.getDefaultInstance()).getField(6).getVarintList().getFirst();
    }

    static UnknownFieldSet.Builder number(int field, long value) {
        return UnknownFieldSet.newBuilder().addField(field, Field.newBuilder().addVarint(value).build());
    }

    private static UnknownFieldSet.Builder bytes(int field, ByteString value) {
        return UnknownFieldSet.newBuilder()
                .addField(field, Field.newBuilder().addLengthDelimited(value).build());
    }

    private CompletableFuture<UnknownFieldSet> call(
            MethodDescriptor<UnknownFieldSet, UnknownFieldSet> method, UnknownFieldSet.Builder request) {
        CompletableFuture<UnknownFieldSet> answer = new CompletableFuture<>();
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS)
                .withWaitForReady();
        ClientCalls.asyncUnaryCall(channel().newCall(method, options), request.build(),
                new StreamObserver<>() {
                    @Override
                    public void onNext(UnknownFieldSet value) {
                        answer.complete(value);
                    }

                    @Override
                    public void onError(Throwable failure) {
                        answer.completeExceptionally(failure);
                    }

                    @Override
                    public void onCompleted() {
                        // The only answer has arrived.
                    }
                });
        return answer;
    }

    @Override
    public CompletableFuture<?> create(String key, byte[] value) {
        return write(key, value);
    }

    /** PutRequest: key 1, value 2. */
    @Override
    public CompletableFuture<?> write(String key, byte[] value) {
        return call(PUT, bytes(1, ByteString.copyFromUtf8(key))
                .mergeFrom(bytes(2, ByteString.copyFrom(value)).build()));
    }

    /** RangeRequest: key 1; linearizable by default. */
    @Override
    public CompletableFuture<?> read(String key) {
        return call(RANGE, bytes(1, ByteString.copyFromUtf8(key)));
    }

    @Override
    public SessionHealth worstHealth() {
        return leastGuarantee().isZero() ? SessionHealth.LOST : SessionHealth.STEADY;
    }

    @Override
    public Duration leastGuarantee() {
        return leases.leastGuarantee();
    }

    /** LockRequest: name 1, lease 2; LockResponse: key 2, which UnlockRequest takes as 1. */
    @Override
    public Held lock(String name) {
        UnknownFieldSet held = call(LOCK, bytes(1, ByteString.copyFromUtf8(name))
                .mergeFrom(number(2, lease).build())).join();
        return () -> call(UNLOCK, bytes(1, held.getField(2).getLengthDelimitedList().getFirst())).join();
    }

    /** CampaignRequest: name 1, lease 2; CampaignResponse: leader 2, which ResignRequest takes as 1. */
    @Override
    public Held lead(String election) {
        UnknownFieldSet leading = call(CAMPAIGN, bytes(1, ByteString.copyFromUtf8(election))
                .mergeFrom(number(2, lease).build())).join();
        return () -> call(RESIGN, bytes(1, leading.getField(2).getLengthDelimitedList().getFirst())).join();
    }

    /** WatchRequest: create_request 1, whose key is 1; WatchResponse: created 3, events 11. */
    @Override
    public void watch(String key, Runnable changed) {
        CompletableFuture<Boolean> created = new CompletableFuture<>();
        StreamObserver<UnknownFieldSet> requests = ClientCalls.asyncBidiStreamingCall(
                channel().newCall(WATCH, CallOptions.DEFAULT), new StreamObserver<>() {
                    @Override
                    public void onNext(UnknownFieldSet answer) {
                        if (answer.hasField(3)) {
                            created.complete(true);
                        }
                        answer.getField(11).getLengthDelimitedList().forEach(event -> changed.run());
                    }

                    @Override
                    public void onError(Throwable failure) {
                        created.completeExceptionally(failure);
                    }

                    @Override
                    public void onCompleted() {
                        // The channel is closed.
                    }
                });
        requests.onNext(bytes(1, bytes(1, ByteString.copyFromUtf8(key)).build().toByteString()).build());
        created.join();
    }

    @Override
    public void close() {
        leases.close();
        channels.forEach(ManagedChannel::shutdownNow);
        spares.forEach(ManagedChannel::shutdownNow);
    }
}
