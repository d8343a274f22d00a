package dev.synod.node.front.http;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import dev.synod.coordination.v1.HoldRequest;
import dev.synod.coordination.v1.HoldResponse;
import dev.synod.coordination.v1.HoldServiceGrpc;
import dev.synod.node.rpc.Errors;
import dev.synod.node.rpc.LocalStream;
import io.grpc.StatusRuntimeException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.LineBasedFrameDecoder;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpVersion;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * The stream {@code Hold} as lines of JSON, after an upgrade. The end of the input cancels the stream and
 * does not complete it, because a proxy may have closed the connection of a client that lives.
 */
final class HoldConnection extends StreamConnection implements LocalStream.Receiver<HoldResponse> {
    static final String PROTOCOL = "synod-hold";

    private static final int LINE_BYTES_MAX = 8_192;

    private final LocalStream<HoldRequest, HoldResponse> stream;
    /** Lines that the stream has not asked for yet. Nothing is read while there are any. */
    private final ArrayDeque<String> waiting = new ArrayDeque<>();
    private boolean upgraded;
    private boolean passing;

    HoldConnection(Api api, Channel channel, HttpCall request) {
        super(api, channel, request.authorization());
        stream = client.stream(HoldServiceGrpc.getHoldMethod(), this);
    }

    @Override
    void begin() {
        stream.start();
        if (!stream.wantsRequest()) {
            return; // it was refused
        }
        var response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1,
                HttpResponseStatus.SWITCHING_PROTOCOLS);
        response.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.UPGRADE)
                .set(HttpHeaderNames.UPGRADE, PROTOCOL);
        channel.writeAndFlush(response);
        upgraded = true;
        channel.pipeline().replace(HttpServerCodec.class, null,
                new LineBasedFrameDecoder(LINE_BYTES_MAX, true, true));
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof ByteBuf line) {
            waiting.add(line.toString(StandardCharsets.UTF_8));
        }
        super.channelRead(context, message);
        requested();
    }

    @Override
    public void requested() {
        if (passing) {
            return;
        }
        passing = true;
        while (stream.wantsRequest() && !waiting.isEmpty()) {
            pass(waiting.remove());
        }
        passing = false;
        if (channel.isActive()) {
            channel.config().setAutoRead(waiting.isEmpty());
        }
    }

    private void pass(String line) {
        String tooLong = Numbers.tooLong(line, HoldRequest.getDescriptor());
        if (tooLong != null) {
            fail("the number of " + tooLong + " is too long; allowed: numbers of 64 bits");
            return;
        }
        HoldRequest.Builder request = HoldRequest.newBuilder();
        try {
            JsonFormat.parser().merge(line, request);
        } catch (InvalidProtocolBufferException e) {
            fail("a line is not a valid HoldRequest in JSON: " + e.getMessage());
            return;
        }
        stream.send(request.build());
    }

    private void fail(String text) {
        stream.cancel();
        closed(Errors.malformed(text));
    }

    @Override
    public void message(HoldResponse message) {
        channel.writeAndFlush(ByteBufUtil.writeUtf8(channel.alloc(), Json.of(message) + "\n"));
    }

    @Override
    public boolean isReady() {
        return channel.isWritable();
    }

    @Override
    public void closed(@Nullable StatusRuntimeException error) {
        if (error == null) {
            channel.close();
        } else if (upgraded) {
            finish(Unpooled.wrappedBuffer(HttpErrors.of(error).json().array()));
        } else {
            refuse(HttpErrors.of(error));
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (channel.isWritable()) {
            // Later, because a write of the stream itself may have caused the change.
            context.executor().execute(stream::ready);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        stream.cancel();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (cause instanceof TooLongFrameException) {
            fail("a line is too long; allowed: at most %s bytes".formatted(LINE_BYTES_MAX));
        } else {
            super.exceptionCaught(context, cause);
        }
    }
}
