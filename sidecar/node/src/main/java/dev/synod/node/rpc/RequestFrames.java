package dev.synod.node.rpc;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2LocalFlowController;
import io.netty.handler.codec.http2.Http2Stream;
import java.nio.charset.StandardCharsets;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sees the frames of one connection before gRPC does, and sets its flow control windows. A call begins with a
 * small window, and a request that is larger gets no more until it is its turn. The connection itself and
 * streams of requests always have a wide window, so nothing waits behind such a request.
 *
 * <p>Used on the event loop.
 */
final class RequestFrames extends Http2FrameListenerDecorator {
    /** The window with which each call begins. */
    static final int FIRST_WINDOW_BYTES = 16 << 10;
    /** The flag and the length before each message. */
    static final int PREFIX_BYTES = 5;

    private static final int WIDE_WINDOW_BYTES = 1 << 20;
    private static final Logger LOG = LoggerFactory.getLogger(RequestFrames.class);

    private final PartialRequests requests;
    private final Http2Connection connection;
    private final Http2LocalFlowController windows;
    private final Http2Connection.PropertyKey key;
    private long dataFrames;

    private RequestFrames(PartialRequests requests, Http2ConnectionHandler handler) {
        super(handler.decoder().frameListener());
        this.requests = requests;
        this.connection = handler.connection();
        this.windows = handler.decoder().flowController();
        this.key = connection.newKey();
    }

    /** Observes a connection that has no call yet. Its server must announce {@link #FIRST_WINDOW_BYTES}. */
    static void observe(Http2ConnectionHandler handler, PartialRequests requests) {
        handler.decoder().frameListener(new RequestFrames(requests, handler));
        handler.connection().addListener(new Http2ConnectionAdapter() {
            // gRPC reports the error that ends a connection only to the client.
            @Override
            public void onGoAwaySent(int lastStream, long code, ByteBuf text) {
                String why = text.toString(StandardCharsets.UTF_8);
                if (why.contains("direct memory")) {
                    LOG.warn("a connection was closed, because the network buffers are full: {}", why);
                }
            }
        });
    }

    @Override
    public void onHeadersRead(ChannelHandlerContext context, int id, Http2Headers headers, int dependency,
            short weight, boolean exclusive, int padding, boolean last) throws Http2Exception {
        resize(connection.connectionStream(), WIDE_WINDOW_BYTES); // gRPC gives it the size of a first window
        requests.takeBegun();
        super.onHeadersRead(context, id, headers, dependency, weight, exclusive, padding, last);
        Http2Stream stream = connection.stream(id);
        PartialRequests.Arriving request = requests.takeBegun();
        if (stream != null && request != null) {
            stream.setProperty(key, new Window(context, stream, request));
            if (request.isStream()) {
                resize(stream, WIDE_WINDOW_BYTES);
            }
        }
    }

    @Override
    public int onDataRead(ChannelHandlerContext context, int id, ByteBuf data, int padding, boolean last)
            throws Http2Exception {
        dataFrames++;
        Http2Stream stream = connection.stream(id);
        if (stream == null || !(stream.getProperty(key) instanceof Window window)) {
            return super.onDataRead(context, id, data, padding, last);
        }
        window.readPrefix(data);
        // gRPC would keep the whole buffer that contains the frame, which is often twice as large.
        ByteBuf kept = window.isLarge
                ? context.alloc().buffer(data.readableBytes(), data.readableBytes()).writeBytes(data)
                : data.retain();
        try {
            int read = super.onDataRead(context, id, kept, padding, last);
            window.request.unread((long) windows.unconsumedBytes(stream) - read);
            return read;
        } finally {
            kept.release();
        }
    }

    /** Sets the size to which Netty refills a window. What the client may already send remains allowed. */
    private void resize(Http2Stream stream, int bytes) {
        int more = bytes - windows.initialWindowSize(stream);
        if (more != 0 && stream.state() != Http2Stream.State.CLOSED) {
            try {
                windows.incrementWindowSize(stream, more);
            } catch (Http2Exception e) {
                throw new IllegalStateException("no window is large enough to overflow", e);
            }
        }
    }

    /** The window of one call. */
    final class Window {
        private final ChannelHandlerContext context;
        private final Http2Stream stream;
        private final PartialRequests.Arriving request;
        private int prefixBytes;
        /** The length of the first message, when the prefix is complete. The flag is shifted out. */
        private int length;
        private boolean isLarge;
        private long heardFrames;

        private Window(ChannelHandlerContext context, Http2Stream stream, PartialRequests.Arriving request) {
            this.context = context;
            this.stream = stream;
            this.request = request;
        }

        private void readPrefix(ByteBuf data) {
            for (int at = data.readerIndex(); at < data.writerIndex() && prefixBytes < PREFIX_BYTES; at++) {
                length = length << Byte.SIZE | data.getUnsignedByte(at);
                if (++prefixBytes == PREFIX_BYTES && length > FIRST_WINDOW_BYTES - PREFIX_BYTES
                        && request.takesTurns()) {
                    isLarge = true;
                    resize(stream, 0);
                    request.awaitTurn(length, this);
                }
            }
        }

        /** Lets the client send the rest of its request. */
        void open() {
            resize(stream, WIDE_WINDOW_BYTES);
            context.executor().execute(context::flush); // later, because a flush can end other calls
        }

        /** See {@link RequestTurns.Sender#wasHeard}. */
        boolean wasHeard() {
            boolean isNew = heardFrames != dataFrames;
            heardFrames = dataFrames;
            return isNew;
        }
    }
}
