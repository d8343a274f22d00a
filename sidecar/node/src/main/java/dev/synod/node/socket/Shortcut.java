package dev.synod.node.socket;

import static io.netty.channel.ChannelFutureListener.CLOSE_ON_FAILURE;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.unix.Socket;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes whole HTTP/2 frames directly on the socket and the TLS engine of a connection. For the
 * short frames between members, Netty's pipeline would take more than a sixth of the processor time of a
 * write. A handler that only bypasses HTTP/2 saves almost nothing of that.
 *
 * <p>The bytes on the wire are the same, and the pipeline still does everything else. The shortcut is taken
 * only while the pipeline holds no bytes in that direction, so the order of bytes is kept. Bytes that the
 * shortcut cannot finish enter the pipeline at the place that they have reached.
 *
 * <p>It needs epoll, and uses internals of Netty: the socket of a channel, and its buffer of unsent bytes.
 * Used on the event loop.
 */
public final class Shortcut extends ChannelInboundHandlerAdapter {
    /** The most bytes of one read or write, before encryption: one TLS record. */
    public static final int BYTES_MAX = 16_384;

    /** The connections of one event loop share them. An engine needs space for its largest record. */
    private record Buffers(ByteBuffer plain, ByteBuffer encrypted) {
        static final ThreadLocal<Buffers> OF_LOOP = ThreadLocal.withInitial(() -> new Buffers(
                ByteBuffer.allocateDirect(2 * BYTES_MAX), ByteBuffer.allocateDirect(2 * BYTES_MAX)));
    }

    private final EpollSocketChannel channel;
    private final Socket socket;
    private final Boundaries records = Boundaries.ofTls();
    private final Boundaries frames;
    /** Stands where the bytes are not encrypted. */
    private final ChannelInboundHandlerAdapter inside = new ChannelInboundHandlerAdapter() {
        @Override
        public void channelRead(ChannelHandlerContext context, Object bytes) {
            frames.pass((ByteBuf) bytes);
            context.fireChannelRead(bytes);
        }
    };
    private boolean hasRead;
    private boolean isEncrypted;
    private @Nullable Open open;

    private Shortcut(EpollSocketChannel channel) {
        this.channel = channel;
        this.socket = (Socket) channel.fd();
        this.frames = Boundaries.ofHttp2(channel.parent() != null);
    }

    /** Lets a new connection take the shortcut later. Call it before the channel is registered. */
    public static void prepare(Channel connection) {
        if (connection instanceof EpollSocketChannel epoll) {
            connection.pipeline().addFirst(new Shortcut(epoll));
        }
    }

    /**
     * Opens the shortcut of an established connection; returns null if it has none.
     *
     * @param reader consumes whole frames from the start of a buffer, and must not write meanwhile. The
     *     pipeline gets the rest
     */
    public static @Nullable Open open(Channel connection, Consumer<ByteBuffer> reader) {
        Shortcut shortcut = connection.pipeline().get(Shortcut.class);
        if (shortcut == null || !shortcut.hasRead) {
            return null;
        }
        shortcut.open = shortcut.new Open(reader);
        return shortcut.open;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
        if (!hasRead) { // only now has gRPC added its handler for TLS
            hasRead = true;
            ChannelHandlerContext tls = context.pipeline().context(SslHandler.class);
            isEncrypted = tls != null;
            context.pipeline().addAfter((tls == null ? context : tls).name(), null, inside);
            NeededFlushes.addTo(context.pipeline());
        }
        if (isEncrypted) {
            records.pass((ByteBuf) bytes);
        }
        context.fireChannelRead(bytes);
    }

    /** The socket is readable. Returns false if Netty must read, for example to notice its end. */
    boolean read() {
        return open != null && open.read();
    }

    /** The shortcut of an established connection. */
    public final class Open {
        private final Consumer<ByteBuffer> reader;
        private final ChannelHandlerContext beforeTls = channel.pipeline().context(Shortcut.this);
        private final ChannelHandlerContext afterTls = channel.pipeline().context(inside);
        private final @Nullable SSLEngine engine =
                isEncrypted ? channel.pipeline().get(SslHandler.class).engine() : null;
        private final ByteBuffer plain = Buffers.OF_LOOP.get().plain;
        /** The bytes as they are on the wire. */
        private final ByteBuffer wire = engine == null ? plain : Buffers.OF_LOOP.get().encrypted;

        private Open(Consumer<ByteBuffer> reader) {
            this.reader = reader;
        }

        private boolean read() {
            if (!frames.isComplete() || !records.isComplete()) {
                return false;
            }
            int bytes;
            try {
                bytes = socket.recv(wire.clear(), 0, BYTES_MAX);
            } catch (IOException e) {
                return false;
            }
            if (bytes <= 0) {
                return false;
            }
            try {
                wire.limit(bytes);
                boolean tlsAnswers = decrypt();
                reader.accept(plain);
                passOnRest();
                if (tlsAnswers) {
                    afterTls.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(CLOSE_ON_FAILURE);
                }
            } catch (IOException | RuntimeException e) {
                fail(e);
            }
            return bytes < BYTES_MAX || !channel.isOpen();
        }

        /** Decrypts whole records. Returns whether TLS has something to send, such as an alert. */
        private boolean decrypt() throws SSLException {
            if (engine == null) {
                return false;
            }
            plain.clear();
            SSLEngineResult last;
            do {
                last = engine.unwrap(wire, plain);
            } while (wire.hasRemaining() && last.bytesConsumed() > 0);
            plain.flip();
            return last.getHandshakeStatus() == HandshakeStatus.NEED_WRAP;
        }

        /** Copies both buffers first, because the pipeline may write. */
        private void passOnRest() {
            if (!plain.hasRemaining() && !wire.hasRemaining()) {
                return;
            }
            ByteBuf decrypted = takeRest(plain);
            ByteBuf encrypted = takeRest(wire);
            if (decrypted.isReadable()) {
                frames.pass(decrypted);
                afterTls.fireChannelRead(decrypted);
            }
            if (encrypted.isReadable()) {
                channel.pipeline().fireChannelRead(encrypted);
            }
            channel.pipeline().fireChannelReadComplete();
        }

        /**
         * Returns an empty buffer for at most {@link #BYTES_MAX} bytes of whole frames, which {@link #write}
         * sends; null if the caller must use the pipeline.
         */
        public @Nullable ByteBuffer buffer() {
            // The count includes the bytes that wait in the handler for TLS.
            ChannelOutboundBuffer unsent = channel.unsafe().outboundBuffer();
            return unsent != null && unsent.totalPendingWriteBytes() == 0 && channel.isOpen()
                    ? plain.clear()
                    : null;
        }

        /** Sends the bytes in the {@link #buffer}. */
        public void write() {
            plain.flip();
            try {
                if (engine != null) {
                    engine.wrap(plain, wire.clear());
                    wire.flip();
                }
                wire.position(socket.send(wire, 0, wire.limit()));
            } catch (IOException e) {
                fail(e);
                return;
            }
            if (wire.hasRemaining() || plain.hasRemaining()) {
                ByteBuf encrypted = takeRest(wire);
                ByteBuf unencrypted = takeRest(plain);
                // A lost part of a frame would damage all later ones.
                beforeTls.write(encrypted).addListener(CLOSE_ON_FAILURE);
                afterTls.writeAndFlush(unencrypted).addListener(CLOSE_ON_FAILURE);
            }
        }

        private void fail(Exception cause) {
            afterTls.fireExceptionCaught(cause);
            beforeTls.close();
        }
    }

    /** On the heap, because an error for lack of direct memory would lose bytes of the stream. */
    private static ByteBuf takeRest(ByteBuffer bytes) {
        byte[] rest = new byte[bytes.remaining()];
        bytes.get(rest);
        return Unpooled.wrappedBuffer(rest);
    }
}
