package dev.synod.node.job;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.synod.node.socket.Sockets;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.io.ByteArrayOutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One request to the application over loopback, which lasts until its response has ended. */
final class Exchange extends SimpleChannelInboundHandler<HttpObject> {
    private static final int TEXT_BYTES_MAX = 200;
    private static final int CONNECT_MILLIS = 5_000;

    private final Consumer<Result> done;
    private final ByteArrayOutputStream body = new ByteArrayOutputStream();
    private @Nullable Channel channel;
    private int status;
    private boolean isOver;

    /**
     * The end of an exchange.
     *
     * @param status 0 without a complete response
     * @param text the status with the beginning of the body, or why there is no response
     */
    record Result(boolean wasSent, int status, String text) {}

    private Exchange(Consumer<Result> done) {
        this.done = done;
    }

    /** Sends a request; without one, it only connects, which counts as the status 200. */
    static Exchange start(EventLoopGroup loops, int port, @Nullable FullHttpRequest request,
            Consumer<Result> done) {
        var exchange = new Exchange(done);
        ChannelFuture connecting = new Bootstrap().group(loops)
                .channelFactory((ChannelFactory<Channel>) Sockets.of(loops)::newClient)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
                .handler(new HttpClientCodec())
                .connect(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), port));
        exchange.channel = connecting.channel();
        var _ = connecting.addListener(connected -> {
            if (!connected.isSuccess()) {
                exchange.end(new Result(false, 0, "nothing listens at 127.0.0.1:" + port));
            } else if (request == null) {
                exchange.end(new Result(false, 200, ""));
            } else if (!exchange.isOver) {
                request.headers().set("Host", "localhost:" + port).set("User-Agent", "synod-job")
                        .set("Content-Length", "0").set("Connection", "close");
                var _ = connecting.channel().pipeline().addLast(exchange).writeAndFlush(request);
            }
        });
        return exchange;
    }

    static FullHttpRequest request(HttpMethod method, String path) {
        return new DefaultFullHttpRequest(HttpVersion.HTTP_1_1, method, path, Unpooled.EMPTY_BUFFER);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, HttpObject part) {
        if (part.decoderResult().isFailure()) {
            end(new Result(true, 0, "the response is incomplete, or not plain HTTP/1"));
            return;
        }
        if (part instanceof HttpResponse response) {
            status = response.status().code();
        }
        if (part instanceof HttpContent content) {
            ByteBuf bytes = content.content();
            body.writeBytes(ByteBufUtil.getBytes(bytes, bytes.readerIndex(),
                    Math.min(bytes.readableBytes(), TEXT_BYTES_MAX - body.size())));
        }
        if (part instanceof LastHttpContent && status >= 200) { // a lower one is followed by the response
            String text =
                    body.toString(UTF_8).strip().lines().findFirst().map(line -> ": " + line).orElse("");
            end(new Result(true, status, "HTTP status " + status + text));
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        end(new Result(true, 0, "the application closed the connection before the end of its response"));
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        end(new Result(true, 0, "the connection to the application failed: " + cause.getMessage()));
    }

    /** Reports this result, unless there is one already. */
    void end(Result result) {
        if (!isOver) {
            close();
            done.accept(result);
        }
    }

    /** Closes the connection, and reports no result. */
    void close() {
        isOver = true;
        if (channel != null) {
            var _ = channel.close();
        }
    }
}
