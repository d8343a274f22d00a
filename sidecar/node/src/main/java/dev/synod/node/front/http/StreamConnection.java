package dev.synod.node.front.http;

import dev.synod.node.rpc.ApplicationSocket;
import dev.synod.node.rpc.LocalClient;
import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.ServerTransportFilter;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.util.ReferenceCountUtil;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP connection that one request has turned into a stream. It counts as a connection of the native API,
 * with limits of its own, and is closed when the stream ends.
 */
abstract sealed class StreamConnection extends ChannelInboundHandlerAdapter
        permits HoldConnection, WatchConnection, SharedWatchConnection {
    final Channel channel;
    final LocalClient client;

    /** The native API for streams. */
    record Api(LocalClient.Factory clients, ServerTransportFilter connections, SharedJson json) {}

    StreamConnection(Api api, Channel channel, Metadata headers, @Nullable String authorization) {
        Attributes attributes = api.connections().transportReady(ApplicationSocket.on(channel));
        channel.closeFuture().addListener(closed -> api.connections().transportTerminated(attributes));
        this.channel = channel;
        this.client = api.clients().client(attributes, headers, authorization);
    }

    /** Starts the stream, after this handler has replaced that of the requests. */
    abstract void begin();

    /** Answers the request with an upgrade. From then on, the connection carries plain bytes. */
    void upgrade(String protocol) {
        var response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1,
                HttpResponseStatus.SWITCHING_PROTOCOLS);
        response.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.UPGRADE)
                .set(HttpHeaderNames.UPGRADE, protocol);
        channel.writeAndFlush(response);
        channel.pipeline().remove(HttpServerCodec.class);
    }

    /** Answers the request with an error instead of a stream. */
    void refuse(HttpReply error) {
        FullHttpResponse response = HttpConnection.response(error);
        HttpUtil.setKeepAlive(response, false);
        finish(response);
    }

    /** Closes the connection at once: the client loses the last message only if it has stopped reading. */
    void finish(Object last) {
        channel.writeAndFlush(last);
        channel.close();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ReferenceCountUtil.release(message);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof IdleStateEvent) {
            context.close();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        HttpConnection.closeAfter(context, cause);
    }
}
