package dev.synod.node.front.http;

import io.grpc.Status;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Collects whole requests. A request with a larger body is read only when there is space for it, and when the
 * earlier requests on its connection are answered. A request that is too large is answered with an error, and
 * its connection is closed.
 */
final class Bodies extends HttpObjectAggregator {
    private static final int LINGER_SECONDS = 5;

    private final HttpConnection connection;
    /** The part of a waiting request that has been read; null if none waits. */
    private @Nullable ArrayDeque<Object> held;

    Bodies(HttpConnection connection) {
        super(HttpApi.BODY_BYTES_MAX);
        this.connection = connection;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) throws Exception {
        if (held != null) {
            held.add(message);
            return;
        }
        connection.received();
        int bytes = message instanceof HttpRequest request ? bytes(request) : 0;
        if (bytes <= BodyMemory.SMALL_BYTES) {
            super.channelRead(context, message);
            return;
        }
        held = new ArrayDeque<>();
        held.add(message);
        connection.admit(context, bytes > HttpApi.BODY_BYTES_MAX ? 0 : bytes, () -> readOn(context));
    }

    /** The maximum size of the body. */
    private static int bytes(HttpRequest request) {
        if (request.decoderResult().isFailure()) {
            return 0; // it is answered with 400, whatever its headers contain
        }
        if (HttpUtil.isTransferEncodingChunked(request)) {
            return HttpApi.BODY_BYTES_MAX;
        }
        return (int) Math.min(HttpUtil.getContentLength(request, 0L), Integer.MAX_VALUE);
    }

    private void readOn(ChannelHandlerContext context) {
        ArrayDeque<Object> messages = held;
        held = null;
        if (messages == null) {
            return;
        }
        try {
            super.channelRead(context, messages.remove());
            while (!messages.isEmpty()) {
                channelRead(context, messages.remove());
            }
        } catch (Exception e) {
            context.fireExceptionCaught(e);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) throws Exception {
        if (held != null) {
            held.forEach(ReferenceCountUtil::release);
            held = null;
        }
        super.channelInactive(context);
    }

    private static FullHttpResponse tooLarge() {
        return response(HttpErrors.of(413, Status.Code.INVALID_ARGUMENT, "REQUEST_TOO_LARGE",
                "the body is longer than the limit of " + HttpApi.BODY_BYTES_MAX + " bytes"));
    }

    private static FullHttpResponse response(HttpReply reply) {
        FullHttpResponse response = HttpConnection.response(reply);
        response.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
        return response;
    }

    /** A client that asks first (Expect: 100-continue) gets the same error as others. */
    @Override
    protected @Nullable Object newContinueResponse(HttpMessage start, int most, ChannelPipeline pipeline) {
        Object usual = super.newContinueResponse(start, most, pipeline);
        if (!(usual instanceof FullHttpResponse refused) || refused.status().code() < 400) {
            return usual;
        }
        refused.release();
        return refused.status().code() == 413
                ? tooLarge()
                : response(HttpErrors.of(refused.status().code(), Status.Code.INVALID_ARGUMENT,
                        "MALFORMED", "the header Expect supports only 100-continue"));
    }

    @Override
    protected boolean closeAfterContinueResponse(Object response) {
        return ignoreContentAfterContinueResponse(response);
    }

    @Override
    protected void handleOversizedMessage(ChannelHandlerContext context, HttpMessage oversized) {
        context.writeAndFlush(tooLarge());
        // The client must be able to read the answer while it is still sending, so the rest of the body is
        // read and discarded.
        context.channel().config().setAutoRead(true);
        context.executor().schedule(() -> context.close(), LINGER_SECONDS, TimeUnit.SECONDS);
    }
}
