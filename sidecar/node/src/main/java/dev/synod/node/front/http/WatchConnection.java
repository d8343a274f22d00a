package dev.synod.node.front.http;

import dev.synod.node.rpc.Resumption;
import io.grpc.Metadata;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import org.jspecify.annotations.Nullable;

/** A connection with one {@link HttpWatch}, whose lines are the body of the response. */
final class WatchConnection extends StreamConnection implements HttpWatch.Output {
    private final String namespace;
    private final HttpWatch watch;
    private final LineWriter writer;
    private boolean hasHead;

    WatchConnection(Api api, Channel channel, HttpCall request, boolean resumes, BodyMemory memory) {
        super(api, channel, resumes ? Resumption.state(new Metadata()) : new Metadata(),
                request.authorization());
        this.namespace = request.parameter("namespace");
        this.watch = new HttpWatch(client, request, this);
        this.writer = new LineWriter(channel, client, memory, api.json(), DefaultHttpContent::new);
    }

    @Override
    void begin() {
        watch.begin();
    }

    @Override
    public void send(LineWriter.Line line, Runnable sent) {
        if (!hasHead) {
            hasHead = true;
            var head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
            head.headers().set(HttpHeaderNames.CONTENT_TYPE, "application/x-ndjson")
                    .set(HttpHeaderNames.CACHE_CONTROL, "no-store");
            HttpUtil.setTransferEncodingChunked(head, true);
            HttpUtil.setKeepAlive(head, false);
            channel.write(head);
        }
        writer.send("", line, namespace, sent);
    }

    @Override
    public void end(@Nullable HttpReply error) {
        if (hasHead) {
            finish(error == null
                    ? new DefaultLastHttpContent()
                    : new DefaultLastHttpContent(Unpooled.wrappedBuffer(error.json().array())));
        } else if (error != null) {
            refuse(error);
        } else {
            channel.close();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        watch.cancel();
        writer.stop();
    }
}
