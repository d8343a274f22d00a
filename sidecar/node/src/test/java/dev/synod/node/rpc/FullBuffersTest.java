package dev.synod.node.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.synod.coordination.v1.GetValueRequest;
import dev.synod.coordination.v1.KeyRange;
import dev.synod.coordination.v1.PutValueRequest;
import dev.synod.coordination.v1.ValueServiceGrpc;
import dev.synod.coordination.v1.WatchValuesRequest;
import dev.synod.coordination.v1.WatchValuesResponse;
import dev.synod.node.AgentLog;
import dev.synod.node.front.grpc.Received;
import dev.synod.node.front.grpc.ServedCoordinator;
import dev.synod.node.socket.Sockets;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyServerBuilder;
import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelOption;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Requests and answers for which the connection buffers have no space. */
@Timeout(60)
final class FullBuffersTest {
    private static final int VALUE_BYTES = 300_000;

    /** Fails to allocate large buffers. */
    private static final class Full extends AbstractByteBufAllocator {
        private volatile int bytesMax = VALUE_BYTES / 2;

        Full() {
            super(true);
        }

        @Override
        protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
            if (initialCapacity > bytesMax) {
                throw new OutOfMemoryError("failed to allocate direct memory");
            }
            return UnpooledByteBufAllocator.DEFAULT.directBuffer(initialCapacity, maxCapacity);
        }

        @Override
        protected ByteBuf newHeapBuffer(int initialCapacity, int maxCapacity) {
            return UnpooledByteBufAllocator.DEFAULT.heapBuffer(initialCapacity, maxCapacity);
        }

        @Override
        public boolean isDirectBufferPooled() {
            return false;
        }
    }

    private final ServedCoordinator served = new ServedCoordinator();
    private final Full buffers = new Full();
    private Server full;

    @BeforeEach
    void serve() throws IOException {
        var builder = NettyServerBuilder
                .forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .bossEventLoopGroup(served.group()).workerEventLoopGroup(served.group())
                .channelFactory(Sockets.of(served.group())::newServer)
                .withChildOption(ChannelOption.ALLOCATOR, buffers);
        served.api.serveBy(builder, ServedApi.Trust.TOKEN);
        full = builder.build().start();
    }

    @AfterEach
    void close() {
        full.shutdownNow();
        served.close();
    }

    private static Received<WatchValuesResponse> watch(ManagedChannel over) {
        var watch = new Received<WatchValuesResponse>();
        ValueServiceGrpc.newStub(over).watchValues(WatchValuesRequest.newBuilder()
                .setRange(KeyRange.newBuilder().setKey("large")).build(), watch);
        watch.next();
        return watch;
    }

    @Test
    void aConnectionThatIsClosedForLackOfBuffersIsLogged() {
        var log = new AgentLog();
        buffers.bytesMax = 8_192;

        assertThatThrownBy(() -> ValueServiceGrpc.newBlockingStub(served.connect(full.getPort()))
                .putValue(PutValueRequest.newBuilder().setKey("large")
                        .setValue(ByteString.copyFrom(new byte[VALUE_BYTES])).build()))
                .isInstanceOf(StatusRuntimeException.class);

        assertThat(log.messages()).anyMatch(line -> line.contains("the network buffers are full"));
    }

    @Test
    void aWatchWithoutBuffersEndsAloneAndOthersHearOfTheSameWrite() {
        ManagedChannel channel = served.connect(full.getPort());
        Received<WatchValuesResponse> unlucky = watch(channel);
        Received<WatchValuesResponse> other = watch(served.channel);

        served.values().putValue(PutValueRequest.newBuilder().setKey("large")
                .setValue(ByteString.copyFrom(new byte[VALUE_BYTES])).build());

        assertThat(other.next().getChanges().getEventsCount()).isEqualTo(1);
        assertThat(unlucky.error()).hasMessageContaining("CANCELLED");
        assertThat(ValueServiceGrpc.newBlockingStub(channel)
                .getValue(GetValueRequest.newBuilder().setKey("other").build()).hasValue()).isFalse();
    }
}
