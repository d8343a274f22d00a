package dev.synod.node.front.http;

import dev.synod.bytes.Bytes;
import dev.synod.node.core.ByteBudget;
import dev.synod.node.http.ConnectionLimit;
import dev.synod.node.http.PacedAnswer;
import dev.synod.node.rpc.Resumption;
import dev.synod.node.rpc.Uncaught;
import io.grpc.Status;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.CodecException;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.timeout.IdleStateEvent;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection to the HTTP API, which serves one request after the other. It reads nothing more while a
 * request waits, or while the client has not read the last answer.
 */
final class HttpConnection extends SimpleChannelInboundHandler<FullHttpRequest> {
    private static final Logger LOG = LoggerFactory.getLogger(HttpConnection.class);
    private static final String JSON = "application/json";

    private record Asked(CompletableFuture<HttpReply> reply, boolean keepAlive) {}

    /** A request whose body is read when there is memory for it. */
    private record Large(int bytes, Runnable readOn) {}

    private final Routes routes;
    private final StreamConnection.Api streams;
    private final ConnectionLimit.Place place;
    private final BodyMemory share;
    private final ArrayDeque<FullHttpRequest> waiting = new ArrayDeque<>();
    private @Nullable Large large;
    private boolean waitsForMemory;
    private @Nullable Asked answering;
    private @Nullable PacedAnswer sending;
    private boolean running;

    HttpConnection(Routes routes, StreamConnection.Api streams, ByteBudget bodies, long patienceMillis,
            ConnectionLimit.Place place, Channel channel) {
        super(false);
        this.routes = routes;
        this.streams = streams;
        this.place = place;
        this.share = new BodyMemory(bodies, channel.eventLoop(), patienceMillis, () -> {
            LOG.warn(
                    """
                            closing the connection of {} to the HTTP API: its client has been too slow \
                            for {} ms and has {}, while other clients wait for the memory that it uses""",
                    channel.remoteAddress(), patienceMillis,
                    sending == null && answering == null
                            ? "not sent its whole request"
                            : "not read its answer");
            channel.close();
        });
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
        waiting.add(request);
        run(context);
    }

    /** A part of a request has arrived. */
    void received() {
        if (answering == null) {
            share.clientIsNext(true);
        }
    }

    /**
     * Calls {@code readOn} when all earlier requests are answered and there is space for this number of
     * bytes. Nothing is read meanwhile.
     */
    void admit(ChannelHandlerContext context, int bytes, Runnable readOn) {
        large = new Large(bytes, readOn);
        run(context);
    }

    /** Answers waiting requests one after the other, in a loop and not by recursion. */
    private void run(ChannelHandlerContext context) {
        if (running) {
            return;
        }
        running = true;
        while (answering == null && sending == null && !waitsForMemory) {
            Large next = large;
            if (!waiting.isEmpty()) {
                begin(context, waiting.remove());
            } else if (next != null) {
                large = null;
                waitsForMemory = true;
                share.await(next.bytes, () -> {
                    waitsForMemory = false;
                    share.clientIsNext(true);
                    next.readOn.run();
                    run(context);
                });
            } else {
                break;
            }
        }
        running = false;
        if (context.channel().isActive()) {
            // During a call, one more request is read, to notice when the client disconnects.
            context.channel().config()
                    .setAutoRead(waiting.isEmpty() && large == null && sending == null && !waitsForMemory);
        }
    }

    private void begin(ChannelHandlerContext context, FullHttpRequest request) {
        place.served(true);
        share.clientIsNext(false);
        Asked asked;
        try {
            asked = new Asked(answer(context, request), HttpUtil.isKeepAlive(request));
        } finally {
            request.release();
        }
        answering = asked;
        Uncaught.whenDone(asked.reply, (done, error) -> {
            answering = null;
            if (!asked.reply.isCancelled()) {
                send(context,
                        done != null
                                ? done
                                : HttpErrors
                                        .of(error == null ? new IllegalStateException("no reply") : error),
                        asked.keepAlive);
                run(context);
            }
        });
    }

    private void send(ChannelHandlerContext context, HttpReply reply, boolean keepAlive) {
        byte[] json = reply.json().array();
        place.served(false);
        share.set(json.length);
        share.clientIsNext(true);
        PacedAnswer answer = new PacedAnswer(context, reply.status(), JSON, json, keepAlive, () -> {
            sending = null;
            share.set(0);
            if (keepAlive) {
                run(context);
            } else {
                context.close();
            }
        });
        sending = answer;
        answer.goOn();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        PacedAnswer answer = sending;
        if (answer != null) {
            share.clientIsNext(true);
            answer.goOn();
        }
    }

    private CompletableFuture<HttpReply> answer(ChannelHandlerContext context, FullHttpRequest request) {
        if (request.decoderResult().isFailure()) {
            return Routes.now(HttpErrors.of(400, Status.Code.INVALID_ARGUMENT, "MALFORMED",
                    "this is not an HTTP/1.1 request: " + request.decoderResult().cause().getMessage()));
        }
        HttpReply foreign = foreign(request);
        if (foreign != null) {
            return Routes.now(foreign);
        }
        // Only the client libraries send this header.
        boolean resumes = request.headers().contains(Resumption.HEADER, "true", true);
        HttpCall asked;
        try {
            asked = HttpCall.of(request.method().name(), request.uri(),
                    request.headers().get(HttpHeaderNames.AUTHORIZATION), resumes,
                    Bytes.of(ByteBufUtil.getBytes(request.content())), share);
        } catch (IllegalArgumentException e) {
            return Routes.now(HttpErrors.of(400, Status.Code.INVALID_ARGUMENT, "MALFORMED",
                    "the path or query has an invalid encoding: " + e.getMessage()));
        }
        String mistake = Mistakes.inHeaders(request.headers());
        mistake = mistake == null ? Mistakes.inCall(asked) : mistake;
        if (mistake != null) {
            return Routes.badRequest(mistake);
        }
        Route route = Route.of(asked);
        if (asked.method().equals("GET") && waiting.isEmpty() && large == null) {
            if (route != null && route.isWatch()) {
                return handOver(context,
                        new WatchConnection(streams, context.channel(), asked, resumes, share));
            }
            if (route == Route.HOLD
                    && request.headers().contains(HttpHeaderNames.UPGRADE, HoldConnection.PROTOCOL, true)) {
                return handOver(context, new HoldConnection(streams, context.channel(), asked, share));
            }
            if (route == Route.WATCHES && request.headers().contains(HttpHeaderNames.UPGRADE,
                    SharedWatchConnection.PROTOCOL, true)) {
                HttpReply refusal = routes.refusal(asked, "GET /v1/watches");
                return refusal != null
                        ? Routes.now(refusal)
                        : handOver(context, new SharedWatchConnection(streams, context.channel(), asked,
                                resumes, share, place));
            }
        }
        return routes.answer(asked);
    }

    /** Gives the connection to a stream. The result never completes, so no further request is served. */
    private CompletableFuture<HttpReply> handOver(ChannelHandlerContext context, StreamConnection stream) {
        place.leave();
        share.set(0);
        context.pipeline().replace(this, null, stream);
        context.pipeline().remove(Bodies.class);
        stream.begin();
        return new CompletableFuture<>();
    }

    /**
     * A web page in a browser on this machine must not use the API. Its requests have an Origin header, or a
     * host name of its own that resolves to this machine.
     */
    private static @Nullable HttpReply foreign(FullHttpRequest request) {
        String origin = request.headers().get(HttpHeaderNames.ORIGIN);
        String host = request.headers().get(HttpHeaderNames.HOST, "localhost").toLowerCase(Locale.ROOT);
        String name = host.startsWith("[")
                ? host.substring(0, host.indexOf(']') + 1)
                : host.replaceFirst(":[0-9]*$", "");
        boolean here = name.equals("localhost") || name.equals("[::1]")
                || name.matches("127\\.\\d{1,3}\\.\\d{1,3}\\.\\d{1,3}");
        return origin == null && here
                ? null
                : HttpErrors.of(403, Status.Code.PERMISSION_DENIED, "FOREIGN_ORIGIN", """
                        this port is only for programs of this pod: send no Origin header, and localhost or \
                        127.0.0.1 as Host""");
    }

    /** A small answer in one piece. The connection stays open unless the caller sets another header. */
    static FullHttpResponse response(HttpReply reply) {
        byte[] json = reply.json().array();
        FullHttpResponse response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1,
                HttpResponseStatus.valueOf(reply.status()), Unpooled.wrappedBuffer(json));
        response.headers()
                .set(HttpHeaderNames.CONTENT_TYPE, JSON)
                .set(HttpHeaderNames.CACHE_CONTROL, "no-store")
                .setInt(HttpHeaderNames.CONTENT_LENGTH, json.length);
        return response;
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        while (!waiting.isEmpty()) {
            waiting.remove().release();
        }
        Asked asked = answering;
        if (asked != null) {
            asked.reply.cancel(false);
        }
        share.leave();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof IdleStateEvent && answering == null && !waitsForMemory) {
            if (sending != null) {
                LOG.warn("closing the connection of {} to the HTTP API: its client has not read for {} s",
                        context.channel().remoteAddress(), HttpApi.IDLE_SECONDS);
            }
            context.close();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        closeAfter(context, cause);
    }

    /**
     * A client that disconnects in the middle of a request, or does not send HTTP, must not end the sidecar.
     * A bug in the sidecar must.
     */
    static void closeAfter(ChannelHandlerContext context, Throwable cause) {
        context.close();
        if (!(cause instanceof IOException || cause instanceof CodecException
                || cause instanceof ChannelException)) {
            Uncaught.report(cause);
        }
    }
}
