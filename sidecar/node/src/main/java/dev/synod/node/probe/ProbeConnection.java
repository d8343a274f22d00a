package dev.synod.node.probe;

import dev.synod.node.http.ConnectionLimit;
import dev.synod.node.http.PacedAnswer;
import dev.synod.node.rpc.Uncaught;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.util.concurrent.Future;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A connection to the probe port. It reads a request only when the previous one was answered and the client
 * has read the answer. Each step has a time limit, which single bytes do not extend.
 */
final class ProbeConnection extends SimpleChannelInboundHandler<FullHttpRequest> {
    private static final long FIRST_REQUEST_SECONDS = 5;
    private static final long NEXT_REQUEST_SECONDS = 30;
    private static final long ANSWER_SECONDS = 10;
    /** A resignation waits for a drain of up to five minutes. */
    private static final long RESIGN_SECONDS = 360;

    /** A request; null if the client did not send valid HTTP. */
    private record Asked(@Nullable String method, String uri, String authorization, boolean keepAlive) {}

    private final Probes probes;
    private final ConnectionLimit.Place place;
    private final ArrayDeque<Asked> waiting = new ArrayDeque<>();
    private @Nullable Future<?> deadline;
    private @Nullable CompletableFuture<ProbeAnswer> answering;
    private @Nullable PacedAnswer sending;
    private boolean running;

    ProbeConnection(Probes probes, ConnectionLimit.Place place) {
        this.probes = probes;
        this.place = place;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        within(context, FIRST_REQUEST_SECONDS);
        context.read();
    }

    /** Closes the connection unless this is called again within that time. */
    private void within(ChannelHandlerContext context, long seconds) {
        if (deadline != null) {
            deadline.cancel(false);
        }
        deadline = context.executor().schedule(() -> context.close(), seconds, TimeUnit.SECONDS);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
        waiting.add(request.decoderResult().isSuccess()
                ? new Asked(request.method().name(), request.uri(),
                        request.headers().get(HttpHeaderNames.AUTHORIZATION, ""),
                        HttpUtil.isKeepAlive(request))
                : new Asked(null, "", "", false));
        run(context);
    }

    /**
     * Answers the requests that were read, one after the other, before it reads more; in a loop and not by
     * recursion.
     */
    private void run(ChannelHandlerContext context) {
        if (running) {
            return;
        }
        running = true;
        while (answering == null && sending == null && !waiting.isEmpty()) {
            begin(context, waiting.remove());
        }
        running = false;
        if (answering == null && sending == null && context.channel().isActive()) {
            context.read();
        }
    }

    private void begin(ChannelHandlerContext context, Asked asked) {
        boolean isLocal =
                isLoopback(context.channel().localAddress()) && isLoopback(context.channel().remoteAddress());
        within(context, isLocal && asked.uri.equals(Probes.RESIGN) ? RESIGN_SECONDS : ANSWER_SECONDS);
        place.served(true);
        CompletableFuture<ProbeAnswer> answer = asked.method == null
                ? CompletableFuture.completedFuture(ProbeAnswer.text(400, "this is not an HTTP request"))
                : probes.answer(asked.method, asked.uri, asked.authorization, isLocal);
        answering = answer;
        Uncaught.then(answer, given -> {
            answering = null;
            place.served(false);
            PacedAnswer paced = new PacedAnswer(context, given.status(), given.type(), given.body(),
                    asked.keepAlive, () -> sent(context, asked.keepAlive));
            sending = paced;
            paced.goOn();
        });
    }

    private static boolean isLoopback(@Nullable SocketAddress address) {
        return address instanceof InetSocketAddress ip && ip.getAddress().isLoopbackAddress();
    }

    private void sent(ChannelHandlerContext context, boolean keepAlive) {
        sending = null;
        if (keepAlive) {
            within(context, NEXT_REQUEST_SECONDS);
            run(context);
        } else {
            waiting.clear();
            context.close();
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (sending != null) {
            sending.goOn();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (deadline != null) {
            deadline.cancel(false);
        }
        if (answering != null) {
            answering.cancel(false);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        context.close(); // the client disconnected or sent invalid data, so there is nobody to notify
    }
}
