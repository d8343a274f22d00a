package dev.synod.node.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.synod.job.HttpHeader;
import dev.synod.node.core.HostPort;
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
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.io.ByteArrayOutputStream;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One request of an agent to its application, which lasts until its response has ended. Used on one event
 * loop.
 *
 * <p>The request has no {@code Connection: close}. Some servers would then end their response by closing the
 * connection, which looks the same as a crash.
 */
public final class Exchange extends SimpleChannelInboundHandler<HttpObject> {
    /** The text of an error page follows its styles. */
    private static final int BODY_BYTES_MAX = 16 << 10;
    /** As in curl. */
    private static final int HEAD_BYTES_MAX = 300 << 10;
    private static final int CONNECT_MILLIS = 5_000;

    private final Consumer<Result> done;
    private final ByteArrayOutputStream body = new ByteArrayOutputStream();
    private @Nullable Channel channel;
    private @Nullable Future<?> timeout;
    private boolean wasSent;
    private int status;
    private HttpHeaders headers = EmptyHttpHeaders.INSTANCE;
    private boolean isOver;

    /**
     * The end of an exchange.
     *
     * @param status 0 if no response has begun
     * @param location the target of a redirect; otherwise empty
     * @param body its beginning
     * @param failure why the response is missing or incomplete; otherwise empty
     */
    public record Result(boolean wasSent, int status, String location, String body, String failure) {
        /** Whether a check with this result has passed. Only the status counts. */
        public boolean passes() {
            return status >= 200 && status < 400;
        }
    }

    private Exchange(Consumer<Result> done) {
        this.done = done;
    }

    /** A request without a body. The given headers replace the usual ones. */
    public static FullHttpRequest request(String method, HostPort host, String path, String userAgent,
            List<HttpHeader> headers) {
        var request = new DefaultFullHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.valueOf(method), path,
                Unpooled.EMPTY_BUFFER);
        request.headers().set("Host", host.toString()).set("User-Agent", userAgent).set("Accept", "*/*");
        if (!method.equals("GET")) {
            request.headers().set("Content-Length", "0");
        }
        headers.forEach(header -> request.headers().remove(header.name()));
        headers.forEach(header -> request.headers().add(header.name(), header.value().strip()));
        return request;
    }

    /**
     * Sends a request to the first of these hosts that accepts a connection. Without a request, it only
     * connects, which counts as the status 200.
     */
    public static Exchange start(EventLoopGroup loops, List<InetAddress> hosts, int port,
            @Nullable FullHttpRequest request, Consumer<Result> done) {
        var exchange = new Exchange(done);
        exchange.connect(loops, hosts, 0, port, request);
        return exchange;
    }

    private void connect(EventLoopGroup loops, List<InetAddress> hosts, int index, int port,
            @Nullable FullHttpRequest request) {
        // No other client shares the connection, so lenient parsing cannot mix up responses.
        var lenient = new HttpDecoderConfig().setStrictLineParsing(false).setValidateHeaders(false)
                .setAllowDuplicateContentLengths(true).setMaxHeaderSize(HEAD_BYTES_MAX);
        ChannelFuture connecting = new Bootstrap().group(loops)
                .channelFactory((ChannelFactory<Channel>) Sockets.of(loops)::newClient)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
                .handler(new HttpClientCodec(lenient, false, false)).connect(hosts.get(index), port);
        channel = connecting.channel();
        var _ = connecting.addListener(connected -> {
            if (!connected.isSuccess() && !isOver && index + 1 < hosts.size()) {
                connect(loops, hosts, index + 1, port, request);
            } else if (!connected.isSuccess()) {
                end("nothing listens at " + new HostPort(hosts.getFirst().getHostAddress(), port));
            } else if (request == null) {
                status = 200;
                end("");
            } else if (!isOver) {
                wasSent = true;
                var _ = connecting.channel().pipeline().addLast(this).writeAndFlush(request);
            }
        });
    }

    /** Ends the exchange after this time at the latest. */
    public void limit(EventLoopGroup loops, long nanos) {
        timeout = loops.schedule(() -> end("the request has timed out"), nanos, TimeUnit.NANOSECONDS);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, HttpObject part) {
        if (part.decoderResult().isFailure()) {
            end("the response is incomplete, or not plain HTTP/1");
            return;
        }
        if (part instanceof HttpResponse response) {
            status = response.status().code();
            headers = response.headers();
        }
        if (part instanceof HttpContent content) {
            ByteBuf bytes = content.content();
            body.writeBytes(ByteBufUtil.getBytes(bytes, bytes.readerIndex(),
                    Math.min(bytes.readableBytes(), BODY_BYTES_MAX - body.size())));
        }
        if (part instanceof LastHttpContent && status >= 200) { // a lower one is followed by the response
            end("");
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        end("the application closed the connection before the end of its response");
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        end("the connection to the application failed: " + cause.getMessage());
    }

    private void end(String failure) {
        if (!isOver) {
            close();
            String location = status / 100 == 3 ? header("Location") : "";
            done.accept(new Result(wasSent, status, location, body.toString(UTF_8), failure));
        }
    }

    /** A header of the response; empty if there is none. */
    public String header(String name) {
        return headers.get(name, "");
    }

    /** Closes the sending half of the connection. A request that is not sent yet is given up. */
    public void closeOutput() {
        if (!wasSent) {
            end("the request was given up");
        } else if (channel instanceof DuplexChannel duplex) {
            var _ = duplex.shutdownOutput();
        }
    }

    /** Closes the connection, and reports no result. */
    public void close() {
        isOver = true;
        if (timeout != null) {
            timeout.cancel(false);
        }
        if (channel != null) {
            var _ = channel.close();
        }
    }
}
