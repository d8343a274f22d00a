package dev.synod.node.agent;

import dev.synod.agent.LinkEffect;
import dev.synod.agent.LinkEvent;
import dev.synod.node.core.HostPort;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.netty.channel.EventLoop;
import io.netty.handler.ssl.SslContext;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out what the core decides about names and links. Everything runs on the event loop. */
public final class Upstream {
    private static final Logger LOG = LoggerFactory.getLogger(Upstream.class);

    private final Names names;
    private final Supplier<@Nullable SslContext> tls;
    private final EventLoop eventLoop;
    private final Consumer<LinkEvent> events;
    private final Runnable changed;
    private final Outage outage = new Outage(LOG::warn);
    private final Set<CompletableFuture<@Nullable Link>> waiting =
            Collections.newSetFromMap(new IdentityHashMap<>());
    private final Map<Long, Link> links = new HashMap<>();
    private volatile @Nullable Link current;
    private boolean closed;
    private volatile boolean wasAnswered;

    /** Returns the addresses of names; may block. */
    interface Names {
        InetAddress[] addresses(String name) throws UnknownHostException;
    }

    /** @param changed runs when the agent has lost or changed its member */
    Upstream(Names names, Supplier<@Nullable SslContext> tls, EventLoop eventLoop, Consumer<LinkEvent> events,
            Runnable changed) {
        this.names = names;
        this.tls = tls;
        this.eventLoop = eventLoop;
        this.events = events;
        this.changed = changed;
    }

    @Nullable
    Link current() {
        return current;
    }

    /** Whether a member has ever had room for this agent, even if it was not ready. */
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

    void carryOut(LinkEffect effect) {
        switch (effect) {
            case LinkEffect.LookUp e -> lookUp(e.name());
            case LinkEffect.Open e -> open(e);
            case LinkEffect.Probe e -> Objects.requireNonNull(links.get(e.link())).probe(e.probe());
            case LinkEffect.Echo e -> Objects.requireNonNull(links.get(e.link())).echo(e.echo());
            case LinkEffect.Use e -> use(links.get(e.link()));
            case LinkEffect.Accepted e -> wasAnswered = true;
            case LinkEffect.Retire e -> Objects.requireNonNull(links.remove(e.link())).retire();
            case LinkEffect.Close e -> Optional.ofNullable(links.remove(e.link())).ifPresent(Link::close);
            case LinkEffect.Unusable e -> outage.failed(e.name(), LinkFailure.of(e));
            case LinkEffect.RoundFailed e -> outage.roundFailed(e.lasts());
            case LinkEffect.Moved e -> LOG.info("""
                    this agent moves to a member that is nearer or has fewer agents: from {} (round trip {} \
                    us) to {} ({} us)""", e.from().name(), TimeUnit.NANOSECONDS.toMicros(e.fromTripNanos()),
                    e.to().name(), TimeUnit.NANOSECONDS.toMicros(e.toTripNanos()));
        }
    }

    private void lookUp(String name) {
        InetSocketAddress literal = HostPort.literal(name);
        if (literal != null) {
            events.accept(new LinkEvent.Resolved(name, List.of(HostPort.text(literal))));
            return;
        }
        Thread.ofPlatform().name("agent-names").daemon(true).start(() -> {
            var result =
                    new LinkEvent.Resolved(name, addresses(Objects.requireNonNull(HostPort.parse(name))));
            try {
                eventLoop.execute(() -> events.accept(result));
            } catch (RejectedExecutionException e) {
                LOG.debug("the event loop has ended");
            }
        });
    }

    private List<String> addresses(HostPort member) {
        try {
            return Arrays.stream(names.addresses(member.host()))
                    .map(address -> HostPort.text(new InetSocketAddress(address, member.port()))).toList();
        } catch (UnknownHostException e) {
            return List.of();
        }
    }

    private void open(LinkEffect.Open open) {
        try {
            links.put(open.link(), new Link(open.link(), open.target(), tls, eventLoop, events));
        } catch (IllegalArgumentException invalidName) {
            events.accept(new LinkEvent.Broke(open.link(),
                    new MemberRequest.End(Status.UNAVAILABLE.withCause(invalidName), new Metadata())));
        }
    }

    private void use(@Nullable Link link) {
        current = link;
        if (link != null) {
            if (outage.end()) {
                LOG.info("this agent has a member again: {}", link.name());
            }
            release(link);
        }
        changed.run();
    }

    /** Ends the waits for a member. The core closes the links. */
    void close() {
        closed = true;
        release(null);
    }

    private void release(@Nullable Link link) {
        List<CompletableFuture<@Nullable Link>> released = List.copyOf(waiting);
        waiting.clear();
        released.forEach(ready -> ready.complete(link));
    }
}
