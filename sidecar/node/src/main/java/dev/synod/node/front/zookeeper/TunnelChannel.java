package dev.synod.node.front.zookeeper;

import com.google.protobuf.ByteString;
import dev.synod.transport.v1.TunnelRequest;
import dev.synod.transport.v1.TunnelResponse;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.AbstractChannel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelMetadata;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelConfig;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.net.SocketAddress;
import java.util.concurrent.TimeUnit;

/**
 * The connection of a client behind an agent. Its bytes travel over a call on the peer port, and all else is
 * as for a connection on loopback: it reads only as much as is asked for, and what the agent does not take
 * waits in the buffer of the channel.
 */
final class TunnelChannel extends AbstractChannel {
    private static final ChannelMetadata METADATA = new ChannelMetadata(false);
    private static final long CHECK_MILLIS = 2;
    /** How long the last requests of a client that has closed its end may wait to be read. */
    private static final long PAUSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    private final ServerCall<TunnelRequest, TunnelResponse> call;
    private final SocketAddress agent;
    private final TunnelFlow flow;
    private final ChannelConfig config = new DefaultChannelConfig(this);
    private ByteString unread = ByteString.EMPTY;
    private boolean open = true;
    private boolean broken;
    /** Whether the handlers have asked for more bytes. */
    private boolean reads;
    /** Whether the next message was requested and has not arrived. */
    private boolean receives;

    TunnelChannel(ServerCall<TunnelRequest, TunnelResponse> call, SocketAddress agent, TunnelFlow flow) {
        super(null);
        this.call = call;
        this.agent = agent;
        this.flow = flow;
        receive();
    }

    /** Whether the call was broken off, so that nobody knows whether the client is still there. */
    boolean isBroken() {
        return broken;
    }

    // ---- from the agent -----------------------------------------------------------------------------------

    /** Passes the events of the call on to the handlers of the channel. */
    final class Listener extends ServerCall.Listener<TunnelRequest> {
        @Override
        public void onMessage(TunnelRequest message) {
            receives = false;
            if (!open) {
                return;
            }
            flow.received(message.getData().size(), message.getCredit(), message.getWaiting());
            unread = unread.concat(message.getData());
            if (message.getCredit() != 0) {
                unsafe().flush();
            }
            deliver();
            if (message.getEnded()) {
                closeAfterPause(System.nanoTime() + PAUSE_NANOS_MAX);
            }
        }

        @Override
        public void onReady() {
            unsafe().flush();
        }

        @Override
        public void onHalfClose() {
            close();
        }

        @Override
        public void onCancel() {
            broken = true;
            close();
        }
    }

    private void receive() {
        if (open && !receives && flow.mayReceive()) {
            receives = true;
            call.request(1);
        }
    }

    @Override
    protected void doBeginRead() {
        if (!reads && !unread.isEmpty()) {
            eventLoop().execute(this::deliver); // not now, because a decoder may be the caller
        }
        reads = true;
    }

    private void deliver() {
        if (open && reads && !unread.isEmpty()) {
            reads = false;
            int bytes = Math.min(unread.size(), TunnelFlow.MESSAGE_BYTES);
            ByteBuf data = Unpooled.wrappedBuffer(unread.substring(0, bytes).toByteArray());
            unread = unread.substring(bytes);
            int credit = flow.consumed(bytes);
            if (credit > 0) {
                call.sendMessage(TunnelResponse.newBuilder().setCredit(credit).build());
            }
            pipeline().fireChannelRead(data);
            pipeline().fireChannelReadComplete();
        }
        receive();
    }

    /** Leaves time for the answers to a client that has closed its end, as {@code EndOfInput} does. */
    private void closeAfterPause(long deadlineNanos) {
        eventLoop().schedule(() -> {
            boolean isPaused = !unread.isEmpty() || !config.isAutoRead();
            if (open && isPaused && System.nanoTime() - deadlineNanos < 0) {
                closeAfterPause(deadlineNanos);
            } else if (open) {
                unread = ByteString.EMPTY;
                ZooKeeperPort.closeAfterWriting(this);
            }
        }, CHECK_MILLIS, TimeUnit.MILLISECONDS);
    }

    // ---- to the agent -------------------------------------------------------------------------------------

    @Override
    protected void doWrite(ChannelOutboundBuffer waiting) throws Exception {
        waiting.removeBytes(0); // empty buffers need no credit
        while (open && call.isReady() && flow.sendable() > 0 && !waiting.isEmpty()) {
            var next = new NextMessage(flow.sendable());
            waiting.forEachFlushedMessage(next);
            flow.sent(next.data.size());
            call.sendMessage(TunnelResponse.newBuilder().setData(next.data.toByteString())
                    .setWaiting(next.restBytes).build());
            waiting.removeBytes(next.data.size()); // last, because a listener may close the channel
        }
    }

    /** Copies the first waiting bytes, and counts the rest. */
    private static final class NextMessage implements ChannelOutboundBuffer.MessageProcessor {
        private final ByteString.Output data = ByteString.newOutput();
        private final int bytesMax;
        private int restBytes;

        NextMessage(int bytesMax) {
            this.bytesMax = bytesMax;
        }

        @Override
        public boolean processMessage(Object message) throws IOException {
            ByteBuf next = (ByteBuf) message;
            int bytes = Math.min(next.readableBytes(), bytesMax - data.size());
            next.getBytes(next.readerIndex(), data, bytes);
            restBytes += next.readableBytes() - bytes;
            return restBytes < TunnelFlow.POOL_BYTES;
        }
    }

    @Override
    protected void doClose() {
        open = false;
        unread = ByteString.EMPTY;
        flow.close();
        if (!broken) {
            call.close(Status.OK, new io.grpc.Metadata());
        }
    }

    // ---- what every channel has ---------------------------------------------------------------------------

    @Override
    protected AbstractUnsafe newUnsafe() {
        return new AbstractUnsafe() {
            @Override
            public void connect(SocketAddress remote, SocketAddress local, ChannelPromise promise) {
                promise.setFailure(new UnsupportedOperationException("the agent connects"));
            }
        };
    }

    @Override
    protected boolean isCompatible(EventLoop loop) {
        return true;
    }

    @Override
    protected SocketAddress localAddress0() {
        return agent;
    }

    @Override
    protected SocketAddress remoteAddress0() {
        return agent;
    }

    @Override
    protected void doBind(SocketAddress address) {
        throw new UnsupportedOperationException("the agent listens");
    }

    @Override
    protected void doDisconnect() {
        doClose();
    }

    @Override
    public ChannelConfig config() {
        return config;
    }

    @Override
    public boolean isOpen() {
        return open;
    }

    @Override
    public boolean isActive() {
        return open;
    }

    @Override
    public ChannelMetadata metadata() {
        return METADATA;
    }
}
