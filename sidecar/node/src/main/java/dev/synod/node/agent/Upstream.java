package dev.synod.node.agent;

import dev.synod.node.agent.Link.LinkState;
import dev.synod.node.socket.Sockets;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.handler.ssl.SslContext;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Selects the member that an agent uses. Everything runs on the event loop. <ol>
 * <li>A round: the agent looks up all names, shuffles the addresses, and tries one after the other, each for
 * up to 2 s. It uses the first member that is ready. If there is none, another round follows after a random
 * delay that grows from 50 ms to 2 s.
 * <li>A link that is slow or not ready stays open while the agent tries others, and is used if it becomes
 * ready first. When a member fails, all its agents connect at once. If they gave up and began again, the
 * other members would spend their time on handshakes for which nobody waits.
 * <li>The agent uses this member while it is ready. When it is no longer ready, its link stays open, and a
 * new round begins after a moment. After an election, all members are not ready for a short time. Then the
 * agent uses the first one that is ready, which may be the previous one, so that its sessions need not be
 * attached again.
 * <li>If a link breaks, or its member does not answer, a new round begins at once. It tries that member last,
 * because an attempt takes 2 s if the member has disappeared. A silent link stays open meanwhile, and is used
 * again if its member answers first: a starved member needs seconds for a new connection.
 * </ol>
 */
public final class Upstream {
    private static final Logger LOG = LoggerFactory.getLogger(Upstream.class);
    private static final int TURN_MILLIS = 2_000;
    private static final long DELAY_MILLIS_MIN = 50;
    private static final long DELAY_MILLIS_MAX = 2_000;
    private static final long REST_MILLIS = 300;
    // Tunnels to a member that has disappeared end after both times, when their clients have given up.
    private static final int KEEP_ALIVE_SECONDS = 10;
    private static final int KEEP_ALIVE_ANSWER_SECONDS = 30;
    private static final int MESSAGE_BYTES_MAX = 20 << 20;

    private final List<InetSocketAddress> members;
    private final Names names;
    private final Supplier<@Nullable SslContext> tls;
    private final EventLoop eventLoop;
    private final Runnable changed;
    private final Outage outage;
    private final Set<CompletableFuture<@Nullable Link>> waiting =
            Collections.newSetFromMap(new IdentityHashMap<>());
    private final ArrayDeque<Target> targets = new ArrayDeque<>();
    /** The open links that are not ready, at most one for each target. */
    private final Map<Target, Link> candidates = new HashMap<>();
    private volatile @Nullable Link current;
    /** The candidate that was in use, and may still have calls. */
    private @Nullable Link resting;
    /** The link that was in use until its member stopped answering. It is not a candidate. */
    private @Nullable Link silent;
    /** The candidate whose turn it is. */
    private @Nullable Link trying;
    private @Nullable Target lost;
    private @Nullable Future<?> timer;
    private long delayMillis = DELAY_MILLIS_MIN;
    /** The number of the current look-up. Results of earlier ones, which took too long, are ignored. */
    private long lookUp;
    private boolean closed;
    private volatile boolean wasAnswered;

    /** An address of a member's name. */
    record Target(String authority, InetSocketAddress address) {
        @Override
        public String toString() {
            return authority;
        }
    }

    /** Returns the addresses of names; may block. */
    interface Names {
        InetAddress[] addresses(String name) throws UnknownHostException;
    }

    Upstream(List<InetSocketAddress> members, Names names, Supplier<@Nullable SslContext> tls,
            EventLoop eventLoop, Runnable changed) {
        this(members, names, tls, eventLoop, changed, LOG::warn);
    }

    Upstream(List<InetSocketAddress> members, Names names, Supplier<@Nullable SslContext> tls,
            EventLoop eventLoop, Runnable changed, Consumer<String> warnings) {
        this.members = members;
        this.names = names;
        this.tls = tls;
        this.eventLoop = eventLoop;
        this.changed = changed;
        this.outage = new Outage(warnings);
    }

    void begin() {
        lookUp();
    }

    @Nullable
    Link current() {
        return current;
    }

    /** How many short calls the current member may have at once. */
    int callsMax() {
        Link link = current;
        return link == null ? CallWindow.CALLS_MAX : link.callsMax();
    }

    /** Whether a member has ever accepted a connection of this agent, even if it was not ready. */
    boolean wasAnswered() {
        return wasAnswered;
    }

    Outage outage() {
        return outage;
    }

    /** The error for a call that found no member. */
    StatusRuntimeException unreachable() {
        return outage.error();
    }

    /**
     * Returns a link to a member that is ready, at once or as soon as there is one; null if there is none in
     * time.
     */
    public CompletableFuture<@Nullable Link> ready(Duration within) {
        if (current != null) {
            return CompletableFuture.completedFuture(current);
        }
        if (closed) {
            return CompletableFuture.completedFuture(null);
        }
        var ready = new CompletableFuture<@Nullable Link>();
        waiting.add(ready);
        Future<?> late =
                eventLoop.schedule(() -> ready.complete(null), within.toNanos(), TimeUnit.NANOSECONDS);
        ready.whenComplete((link, error) -> {
            forget(ready);
            late.cancel(false);
        });
        return ready;
    }

    @SuppressWarnings("UndefinedEquals") // identity matters, not equality
    private void forget(CompletableFuture<@Nullable Link> ready) {
        waiting.remove(ready);
    }

    // Rounds.

    private void lookUp() {
        long mine = ++lookUp;
        // A look-up may block for a long time.
        Thread.ofPlatform().name("agent-names").daemon(true).start(() -> {
            List<Target> found = new ArrayList<>();
            members.forEach(member -> resolve(member, found));
            Collections.shuffle(found, ThreadLocalRandom.current());
            eventLoop.execute(() -> {
                if (mine == lookUp) {
                    round(found);
                }
            });
        });
    }

    private void resolve(InetSocketAddress member, List<Target> found) {
        String authority = authority(member);
        try {
            for (InetAddress address : names.addresses(member.getHostString())) {
                found.add(new Target(authority, new InetSocketAddress(address, member.getPort())));
            }
        } catch (UnknownHostException e) {
            // A pod that does not exist has no name. The next round looks it up again.
            found.removeIf(target -> target.authority.equals(authority));
        }
    }

    private static String authority(InetSocketAddress member) {
        return member.getHostString() + ":" + member.getPort();
    }

    private void round(List<Target> found) {
        targets.clear();
        targets.addAll(found);
        for (InetSocketAddress member : members) {
            String name = authority(member);
            if (found.stream().noneMatch(target -> target.authority.equals(name))) {
                outage.failed(name, LinkFailure.NO_ADDRESS);
            }
        }
        if (lost != null && targets.remove(lost)) {
            targets.add(lost);
        }
        tryNext();
    }

    private void tryNext() {
        cancelTimer();
        if (closed || current != null) {
            return;
        }
        Target target = targets.poll();
        if (target == null) {
            outage.roundFailed(delayMillis == DELAY_MILLIS_MAX);
            delayMillis = Math.min(2 * delayMillis, DELAY_MILLIS_MAX);
            after(jittered(delayMillis), this::lookUp);
            return;
        }
        Link earlier = candidates.get(target);
        if (earlier != null) {
            endTurn(earlier);
            return;
        }
        var link = new Link(target, () -> channel(target), eventLoop);
        candidates.put(target, link);
        trying = link;
        after(TURN_MILLIS, () -> endTurn(link));
        link.open(this::hear);
    }

    private void endTurn(Link link) {
        trying = null;
        outage.failed(link.address().authority, link.failure());
        tryNext();
    }

    private ManagedChannel channel(Target target) {
        NettyChannelBuilder builder = NettyChannelBuilder.forAddress(target.address)
                .overrideAuthority(target.authority)
                .eventLoopGroup(eventLoop)
                .channelFactory(Sockets.of(eventLoop)::newClient, InetSocketAddress.class)
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, Link.OPEN_MILLIS)
                .executor(eventLoop)
                .offloadExecutor(Runnable::run)
                .maxInboundMessageSize(MESSAGE_BYTES_MAX)
                .keepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(KEEP_ALIVE_ANSWER_SECONDS, TimeUnit.SECONDS)
                .disableRetry();
        SslContext security = tls.get();
        return (security == null ? builder.usePlaintext() : builder.sslContext(security)).build();
    }

    // Reports of links.

    private void hear(Link link, LinkState standing) {
        if (closed) {
            return;
        }
        wasAnswered = wasAnswered || standing != LinkState.BROKEN;
        if (link == current) {
            if (standing != LinkState.READY) {
                lose(link, standing);
            }
        } else if (standing == LinkState.READY) {
            take(link);
        } else {
            if (standing != LinkState.NOT_READY) {
                candidates.remove(link.address(), link);
                if (link == resting && standing == LinkState.SILENT) {
                    link.retire();
                } else {
                    link.close();
                }
            }
            if (link == trying) {
                endTurn(link);
            }
        }
    }

    private void take(Link link) {
        cancelTimer();
        candidates.remove(link.address(), link);
        if (silent != null && link != silent) {
            silent.retire();
        }
        silent = null;
        for (Link other : candidates.values()) {
            if (other == resting) {
                other.retire();
            } else {
                other.close();
            }
        }
        candidates.clear();
        trying = null;
        resting = null;
        lost = null;
        current = link;
        lookUp++; // the current round began earlier
        delayMillis = DELAY_MILLIS_MIN;
        if (outage.end()) {
            LOG.info("this agent has a member again: {}", link.address());
        }
        release(link);
        changed.run();
    }

    private void lose(Link link, LinkState standing) {
        current = null;
        outage.failed(link.address().authority, link.failure());
        if (standing != LinkState.NOT_READY) {
            lost = link.address();
            if (standing == LinkState.SILENT) {
                silent = link;
            } else {
                link.close();
            }
            after(jittered(DELAY_MILLIS_MIN), this::lookUp);
        } else {
            resting = link;
            candidates.put(link.address(), link);
            after(jittered(REST_MILLIS), this::lookUp);
        }
        changed.run();
    }

    private void after(long millis, Runnable step) {
        timer = eventLoop.schedule(step, millis, TimeUnit.MILLISECONDS);
    }

    private void cancelTimer() {
        if (timer != null) {
            timer.cancel(false);
        }
    }

    /**
     * Between half and one and a half of the delay, so that agents that lose a member do not all connect to
     * the next one together.
     */
    private static long jittered(long millis) {
        return millis / 2 + ThreadLocalRandom.current().nextLong(millis);
    }

    void close() {
        closed = true;
        cancelTimer();
        candidates.values().forEach(Link::close);
        if (silent != null) {
            silent.close();
        }
        Link last = current;
        if (last != null) {
            last.close();
        }
        current = null;
        release(null);
    }

    private void release(@Nullable Link link) {
        List<CompletableFuture<@Nullable Link>> released = List.copyOf(waiting);
        waiting.clear();
        released.forEach(ready -> ready.complete(link));
    }
}
