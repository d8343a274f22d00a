package dev.synod.node.agent;

import dev.synod.agent.LinkEffect;
import dev.synod.agent.LinkEvent;
import dev.synod.agent.Roster;
import dev.synod.agent.Target;
import dev.synod.node.core.HostPort;
import dev.synod.node.socket.NeededFlushes;
import dev.synod.node.tls.OwnerProof;
import dev.synod.node.transport.Beats;
import dev.synod.node.transport.Dialer;
import dev.synod.transport.v1.Beat;
import dev.synod.transport.v1.RosterServiceGrpc;
import dev.synod.transport.v1.WatchRosterRequest;
import dev.synod.transport.v1.WatchRosterResponse;
import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientTransportFilter;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.handler.ssl.SslContext;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A connection to one member. It passes what happens to the core, which judges whether it works.
 *
 * <p>Tunnels have a second connection, which outlives the link. Their clients decide by their own timeouts
 * whether a member is gone, and would lose their leaderships if a short pause of the member ended them.
 */
public final class Link {
    private static final HealthCheckRequest READY =
            HealthCheckRequest.newBuilder().setService("ready").build();
    private static final int CONNECT_MILLIS = 8_000;
    // Tunnels to a member that has disappeared end after both times, when their clients have given up.
    private static final int KEEP_ALIVE_SECONDS = 10;
    private static final int KEEP_ALIVE_ANSWER_SECONDS = 30;
    private static final int MESSAGE_BYTES_MAX = 20 << 20;

    private final long number;
    private final Target target;
    private final Supplier<@Nullable SslContext> tls;
    private final EventLoop eventLoop;
    private final Consumer<LinkEvent> events;
    private final ManagedChannel channel;
    /** The context of the reports and the probes. */
    private final Context.CancellableContext reports = Context.ROOT.withCancellation();
    private final Map<Long, Consumer<Beat>> beating = new HashMap<>();
    private @Nullable Beats beats;
    private @Nullable ManagedChannel tunnels;
    private int openTunnels;

    /** Connects, and asks for the reports of the member. */
    Link(long number, Target target, Supplier<@Nullable SslContext> tls, EventLoop eventLoop,
            Consumer<LinkEvent> events) {
        this.number = number;
        this.target = target;
        this.tls = tls;
        this.eventLoop = eventLoop;
        this.events = events;
        this.channel = connect(socket -> beats = new Beats(socket, (_, beat) -> answered(beat)));
        ask(HealthGrpc.getWatchMethod(), READY,
                health -> events
                        .accept(new LinkEvent.Reported(number, health.getStatus() == ServingStatus.SERVING)),
                this::reportsEnded);
        ask(RosterServiceGrpc.getWatchRosterMethod(), WatchRosterRequest.getDefaultInstance(),
                roster -> events.accept(new LinkEvent.Listed(number, roster(roster))),
                this::reportsEnded);
    }

    private void reportsEnded(MemberRequest.End end) {
        events.accept(LinkFailure.isFull(end.error())
                ? new LinkEvent.Refused(number, end)
                : new LinkEvent.Broke(number, end));
    }

    /** @param ready receives each connection when it speaks HTTP/2, before its first call */
    private ManagedChannel connect(Consumer<Channel> ready) {
        var latest = new AtomicReference<@Nullable Channel>();
        InetSocketAddress member = Objects.requireNonNull(HostPort.literal(target.address()));
        NettyChannelBuilder builder = Dialer.builder(member, eventLoop, socket -> {
            observe(socket);
            latest.set(socket);
        }).overrideAuthority(target.name())
                .addTransportFilter(new ClientTransportFilter() {
                    @Override
                    public Attributes transportReady(Attributes attributes) {
                        ready.accept(Objects.requireNonNull(latest.get()));
                        return attributes;
                    }
                })
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
                .executor(eventLoop)
                .maxInboundMessageSize(MESSAGE_BYTES_MAX)
                .keepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(KEEP_ALIVE_ANSWER_SECONDS, TimeUnit.SECONDS);
        SslContext security = tls.get();
        return security == null
                ? builder.usePlaintext().intercept(OwnerProof.ifKnown()).build()
                : builder.sslContext(security).build();
    }

    private void observe(Channel socket) {
        socket.pipeline().addLast(new ChannelInboundHandlerAdapter() {
            @Override
            public void channelActive(ChannelHandlerContext context) {
                context.fireChannelActive();
                events.accept(new LinkEvent.Connected(number));
            }

            // Only now has gRPC added its handler for TLS.
            @Override
            public void channelRead(ChannelHandlerContext context, Object bytes) {
                NeededFlushes.addTo(context.pipeline().remove(this));
                context.fireChannelRead(bytes);
            }
        });
    }

    private static Roster roster(WatchRosterResponse roster) {
        return new Roster(roster.getClusterId(), roster.getMemberId(), roster.getAddress(),
                roster.getVotersList().stream()
                        .map(voter -> new Target(voter.getName(),
                                HostPort.literal(voter.getAddress()) == null ? "" : voter.getAddress()))
                        .toList(),
                roster.getHealthy(), roster.getAgents(), roster.getCrowded(), roster.getFull());
    }

    void probe(long probe) {
        check(new LinkEvent.ProbeAnswered(number, probe));
    }

    void echo(long echo) {
        if (!send(Beat.newBuilder().setSequence(echo).build())) {
            check(new LinkEvent.Echoed(number, echo, false));
        }
    }

    private void check(LinkEvent answered) {
        ask(HealthGrpc.getCheckMethod(), READY, health -> {}, end -> {
            switch (end.status().getCode()) {
                case UNAVAILABLE -> events.accept(new LinkEvent.ProbeFailed(number, end));
                case CANCELLED, INTERNAL, UNKNOWN -> {} // either end may have lacked memory for this call
                default -> events.accept(answered);
            }
        });
    }

    /** Returns false if the caller must use gRPC. */
    boolean send(Beat beat) {
        return beats != null && beats.send(beat);
    }

    /** The streams that take the answers to beats, by the numbers of their sessions. */
    Map<Long, Consumer<Beat>> beating() {
        return beating;
    }

    private void answered(Beat beat) {
        if (beat.getSession() == 0) {
            events.accept(new LinkEvent.Echoed(number, beat.getSequence(), beat.getEven()));
        } else {
            beating.getOrDefault(beat.getSession(), _ -> {}).accept(beat);
        }
    }

    private <Q, R> void ask(MethodDescriptor<Q, R> method, Q request, Consumer<R> answers,
            Consumer<MemberRequest.End> ended) {
        Context before = reports.attach();
        ClientCall<Q, R> call = newCall(method, CallOptions.DEFAULT);
        reports.detach(before);
        call.start(new ClientCall.Listener<>() {
            @Override
            public void onMessage(R answer) {
                answers.accept(answer);
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
                ended.accept(new MemberRequest.End(status, trailers));
            }
        }, new Metadata());
        call.request(Integer.MAX_VALUE);
        call.sendMessage(request);
        call.halfClose();
    }

    <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
        return channel.newCall(method, options);
    }

    /** The name of the member, for people. */
    String name() {
        return target.name();
    }

    /** The connection for the tunnel of a client. It ends after the link and the last client. */
    public ManagedChannel tunnels(Channel client) {
        openTunnels++;
        client.closeFuture().addListener(closed -> {
            openTunnels--;
            endTunnels();
        });
        if (tunnels == null) {
            tunnels = channel.isShutdown() ? channel : connect(_ -> {});
            keepBusy(tunnels, eventLoop.newSucceededFuture(true));
        }
        return tunnels;
    }

    /** The member pings only idle connections, and closes them if this agent is paused just then. */
    private void keepBusy(ManagedChannel connection, Future<?> last) {
        if (!connection.isShutdown()) {
            Future<?> check = last.isDone() ? HealthGrpc.newFutureStub(connection).check(READY) : last;
            eventLoop.schedule(() -> keepBusy(connection, check), 1, TimeUnit.SECONDS);
        }
    }

    /** See {@link LinkEffect.Retire}. */
    void retire() {
        reports.cancel(null);
        channel.shutdown();
        endTunnels();
    }

    /** Ends every call except tunnels. */
    void close() {
        channel.shutdownNow();
        endTunnels();
    }

    private void endTunnels() {
        if (tunnels != null && openTunnels == 0 && channel.isShutdown()) {
            tunnels.shutdown();
        }
    }
}
