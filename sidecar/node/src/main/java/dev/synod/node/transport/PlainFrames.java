package dev.synod.node.transport;

import dev.synod.node.socket.Shortcut;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameListener;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends frames over the connection of a link, but not as messages of its gRPC stream, which cost several
 * times as much processor time. The stream still opens the link, says who is at each end, and ends it.
 *
 * <p>A frame is an extension frame of HTTP/2, or several if it is long. HTTP/2 requires that unknown types
 * are ignored, so the member that accepts a link announces that it knows them. A sender that sees no
 * announcement uses the gRPC stream: the peer is an older release, or a proxy between them drops extension
 * frames. The member that opened the connection shows that it knows them by sending one.
 *
 * <p>Everything on the event loop.
 */
final class PlainFrames extends ChannelInboundHandlerAdapter {
    /** This type is not registered, and not reserved either: RFC 9113 allows others to register it. */
    private static final byte TYPE = (byte) 0xf6;
    /** A flag: the frame continues in the next extension frame. */
    private static final short CONTINUES = 1;
    /** A flag: marks the announcement, which carries no frame. */
    private static final short ANNOUNCES = 2;
    private static final int FLAGS_AT = 4;
    private static final int HEADER_BYTES = 9;
    /** What every receiver of HTTP/2 accepts in one extension frame. */
    private static final int PART_BYTES_MAX = 16_384;
    /** Short frames are written together up to this size. */
    static final int WRITE_BYTES = 64 << 10;

    /** The content of the pings with which a server of gRPC checks a silent connection. */
    private static final long KEEP_ALIVE_PING = 0xDEAD;

    private final ChannelHandlerContext http;
    private final Http2FrameListener grpc;
    private final int bytesMax;
    private final Runnable onWritable;
    private final Consumer<byte[]> received;
    private final Shortcut.@Nullable Open shortcut;
    private boolean announced;
    /** The parts of a long frame that have arrived. */
    private @Nullable ByteArrayOutputStream begun;

    private PlainFrames(ChannelHandlerContext http, Http2FrameListener grpc, int bytesMax,
            Consumer<byte[]> received, Runnable onWritable) {
        this.http = http;
        this.grpc = grpc;
        this.bytesMax = bytesMax;
        this.received = received;
        this.onWritable = onWritable;
        this.shortcut = Shortcut.open(http.channel(), this::takeWholeFrames);
    }

    /**
     * Prepares a connection for such frames in both directions. Must be called before the peer can send any.
     *
     * @param bytesMax the longest frame that may arrive in parts
     * @param received called with each frame that arrives
     * @param onWritable called when the connection accepts frames again
     */
    static @Nullable PlainFrames on(Channel connection, int bytesMax, Consumer<byte[]> received,
            Runnable onWritable) {
        Http2ConnectionHandler handler = connection.pipeline().get(Http2ConnectionHandler.class);
        if (handler == null) {
            return null;
        }
        ChannelHandlerContext http = connection.pipeline().context(handler);
        var frames = new PlainFrames(http, handler.decoder().frameListener(), bytesMax, received, onWritable);
        handler.decoder().frameListener(frames.new Receiver());
        connection.pipeline().addBefore(http.name(), null, frames);
        return frames;
    }

    /** Tells the member that opened the connection that this one knows these frames. */
    void announce() {
        http.writeAndFlush(Unpooled.wrappedBuffer(header(0, ANNOUNCES)));
    }

    // ---- sending ------------------------------------------------------------------------------------------

    /** Whether the peer has shown that it knows these frames, by an announcement or by sending one. */
    boolean announced() {
        return announced;
    }

    /** Sends what the connection accepts, many frames in one write. {@code sent} gets their sizes. */
    void send(FrameQueue queue, IntConsumer sent) {
        if (queue.isEmpty() || sendByShortcut(queue, sent)) {
            return;
        }
        while (!queue.isEmpty() && http.channel().isWritable()) {
            http.write(next(queue, sent)); // past the handler of gRPC, to TLS or the socket
        }
        http.flush();
    }

    private boolean sendByShortcut(FrameQueue queue, IntConsumer sent) {
        if (shortcut == null || queue.bytes() + (long) HEADER_BYTES * queue.size() > Shortcut.BYTES_MAX) {
            return false;
        }
        ByteBuffer out = shortcut.buffer();
        if (out == null) {
            return false;
        }
        while (!queue.isEmpty()) {
            byte[] frame = queue.next();
            out.put(header(frame.length, 0)).put(frame);
            sent.accept(frame.length);
        }
        shortcut.write();
        return true;
    }

    private ByteBuf next(FrameQueue queue, IntConsumer sent) {
        ByteBuf out = http.alloc().directBuffer((int) Math.min(queue.bytes() + HEADER_BYTES, WRITE_BYTES));
        try {
            do {
                byte[] frame = queue.next();
                encode(frame, out);
                sent.accept(frame.length);
            } while (!queue.isEmpty() && out.readableBytes() < WRITE_BYTES);
            return out.retain();
        } finally {
            out.release(); // there may have been no memory for a long frame
        }
    }

    private static void encode(byte[] frame, ByteBuf out) {
        int from = 0;
        do {
            int bytes = Math.min(frame.length - from, PART_BYTES_MAX);
            int flags = from + bytes < frame.length ? CONTINUES : 0;
            out.writeBytes(header(bytes, flags)).writeBytes(frame, from, bytes);
            from += bytes;
        } while (from < frame.length);
    }

    /** The length in three bytes, the type, the flags, and the stream 0. */
    private static byte[] header(int bytes, int flags) {
        return new byte[] {0, (byte) (bytes >> Byte.SIZE), (byte) bytes, TYPE, (byte) flags, 0, 0, 0, 0};
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (announced && context.channel().isWritable()) {
            onWritable.run();
        }
        context.fireChannelWritabilityChanged();
    }

    // ---- receiving ----------------------------------------------------------------------------------------

    /**
     * Lets gRPC know that the peer lives. It does not see these frames, so it would check the connection with
     * pings, and close it if the peer is paused just then. These two calls have no other effect.
     */
    void showLife() {
        try {
            if (http.channel().parent() == null) {
                grpc.onPingRead(http, KEEP_ALIVE_PING);
            } else {
                grpc.onPingAckRead(http, KEEP_ALIVE_PING);
            }
        } catch (Http2Exception e) {
            http.pipeline().fireExceptionCaught(e);
        }
    }

    /** Takes frames that have one part and no flags, up to the first other one. */
    private void takeWholeFrames(ByteBuffer in) {
        while (begun == null && in.remaining() >= HEADER_BYTES) {
            int at = in.position();
            int lengthAndType = in.getInt(at);
            int bytes = lengthAndType >>> Byte.SIZE;
            if ((byte) lengthAndType != TYPE || in.get(at + FLAGS_AT) != 0
                    || bytes > in.remaining() - HEADER_BYTES) {
                return;
            }
            byte[] frame = new byte[bytes];
            in.position(at + HEADER_BYTES).get(frame);
            announced = true;
            received.accept(frame);
        }
    }

    private final class Receiver extends Http2FrameListenerDecorator {
        Receiver() {
            super(grpc);
        }

        @Override
        public void onUnknownFrame(ChannelHandlerContext context, byte type, int stream, Http2Flags flags,
                ByteBuf payload) throws Http2Exception {
            if (type != TYPE) {
                return;
            }
            announced = true;
            if ((flags.value() & ANNOUNCES) != 0) {
                return;
            }
            byte[] part = ByteBufUtil.getBytes(payload);
            boolean continues = (flags.value() & CONTINUES) != 0;
            ByteArrayOutputStream whole = begun;
            if (whole == null && !continues) {
                received.accept(part);
                return;
            }
            whole = whole == null ? new ByteArrayOutputStream(2 * part.length) : whole;
            if (whole.size() + part.length > bytesMax) {
                throw Http2Exception.connectionError(Http2Error.ENHANCE_YOUR_CALM,
                        "a frame is longer than %d bytes", bytesMax);
            }
            whole.writeBytes(part);
            begun = continues ? whole : null;
            if (!continues) {
                received.accept(whole.toByteArray());
            }
        }
    }
}
