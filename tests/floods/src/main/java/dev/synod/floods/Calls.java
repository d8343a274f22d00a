package dev.synod.floods;

import com.google.protobuf.ByteString;
import dev.synod.coordination.v1.DeleteRangeRequest;
import dev.synod.coordination.v1.GetValueRequest;
import dev.synod.coordination.v1.KeyRange;
import dev.synod.coordination.v1.PutValueRequest;
import dev.synod.coordination.v1.PutValueResponse;
import dev.synod.coordination.v1.ValueServiceGrpc;
import dev.synod.launcher.SidecarProcess;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/** Connections of clients that use the native API without retries and without limiting their own requests. */
final class Calls implements AutoCloseable {
    private static final int MESSAGE_BYTES_MAX = 8 << 20;
    private static final int WINDOW_BYTES = 1 << 20;
    private static final long CALL_SECONDS = 10;

    /** On the default threads of gRPC, a flood would delay the heartbeats of {@link HeldLock} itself. */
    private static final EventLoopGroup LOOP = new MultiThreadIoEventLoopGroup(1,
            Thread.ofPlatform().name("flood").daemon().factory(), NioIoHandler.newFactory());

    private final List<ManagedChannel> channels = new ArrayList<>();

    /** Opens {@code count} connections to a member. */
    Calls(SidecarProcess member, int connections) {
        this(member, connections, WINDOW_BYTES);
    }

    /** Opens connections of clients that buffer at most {@code windowBytes} of an unread answer. */
    Calls(SidecarProcess member, int connections, int windowBytes) {
        for (int i = 0; i < connections; i++) {
            channels.add(NettyChannelBuilder
                    .forTarget(member.endpoint(), InsecureChannelCredentials.create())
                    .eventLoopGroup(LOOP).channelType(NioSocketChannel.class).directExecutor()
                    .flowControlWindow(windowBytes).maxInboundMessageSize(MESSAGE_BYTES_MAX).build());
        }
    }

    /** One of the connections, in turn. */
    ManagedChannel channel(int number) {
        return channels.get(number % channels.size());
    }

    /** The value service on one of the connections, for a few calls. */
    ValueServiceGrpc.ValueServiceStub values(int number) {
        return ValueServiceGrpc.newStub(channel(number)).withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
    }

    static ByteString random(int bytes) {
        byte[] value = new byte[bytes];
        ThreadLocalRandom.current().nextBytes(value);
        return ByteString.copyFrom(value);
    }

    static PutValueRequest put(String key, ByteString value) {
        return PutValueRequest.newBuilder().setKey(key).setValue(value).build();
    }

    static GetValueRequest get(String key) {
        return GetValueRequest.newBuilder().setKey(key).build();
    }

    private ValueServiceGrpc.ValueServiceBlockingStub blocking() {
        return ValueServiceGrpc.newBlockingStub(channel(0)).withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
    }

    /** Writes one value, and waits for the answer. */
    PutValueResponse write(String key, ByteString value) {
        return blocking().putValue(put(key, value));
    }

    /** Reads one value; it is empty if there is none. */
    ByteString read(String key) {
        return blocking().getValue(get(key)).getValue().getValue();
    }

    void deletePrefix(String prefix) {
        blocking().deleteRange(
                DeleteRangeRequest.newBuilder().setRange(KeyRange.newBuilder().setPrefix(prefix)).build());
    }

    /**
     * Keeps a number of calls open for some time, or until {@code most} calls have been made.
     *
     * @param call makes the call with this number, and reports its result to the observer
     */
    static <R> void keep(int underWay, int most, long seconds, Tally tally,
            BiConsumer<Integer, StreamObserver<R>> call) throws InterruptedException {
        Semaphore places = new Semaphore(underWay);
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        for (int i = 0; i < most && System.nanoTime() < end; i++) {
            if (places.tryAcquire(Math.max(0, end - System.nanoTime()), TimeUnit.NANOSECONDS)) {
                call.accept(i, new Counted<>(tally, places::release));
            }
        }
        places.tryAcquire(underWay, 2 * CALL_SECONDS, TimeUnit.SECONDS);
    }

    /** Counts one unary call. */
    record Counted<R>(Tally tally, Runnable done) implements StreamObserver<R> {
        @Override
        public void onNext(R response) {
            tally.took();
        }

        @Override
        public void onError(Throwable error) {
            tally.refused(error);
            done.run();
        }

        @Override
        public void onCompleted() {
            done.run();
        }
    }

    /** Waits while the open calls continue. */
    static void hold(long seconds) throws InterruptedException {
        new CountDownLatch(1).await(seconds, TimeUnit.SECONDS);
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
    }
}
