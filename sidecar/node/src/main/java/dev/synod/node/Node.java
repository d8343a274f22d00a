package dev.synod.node;

import dev.synod.member.Member;
import dev.synod.node.access.Access;
import dev.synod.node.access.Caller;
import dev.synod.node.access.Verb;
import dev.synod.node.admin.AdminIdentity;
import dev.synod.node.admin.AdminService;
import dev.synod.node.core.Coordinator;
import dev.synod.node.core.Halt;
import dev.synod.node.core.Resolver;
import dev.synod.node.core.StartException;
import dev.synod.node.core.Version;
import dev.synod.node.front.FrontEndContext;
import dev.synod.node.front.ServiceRegistry;
import dev.synod.node.front.grpc.NativeApi;
import dev.synod.node.loop.LoopMeters;
import dev.synod.node.loop.MemberHost;
import dev.synod.node.loop.NodeStatus;
import dev.synod.node.loop.NodeStatus.Phase;
import dev.synod.node.loop.ThreadPause;
import dev.synod.node.pod.WorkRoute;
import dev.synod.node.probe.Metrics;
import dev.synod.node.probe.ProbeServer;
import dev.synod.node.probe.Probes;
import dev.synod.node.registry.FrontEndRegistry;
import dev.synod.node.rpc.ApiSettings;
import dev.synod.node.settings.Setting;
import dev.synod.node.settings.Settings;
import dev.synod.node.tls.NamedMember;
import dev.synod.node.tls.PeerSecurity;
import dev.synod.node.transport.Dialer;
import dev.synod.node.transport.PeerLinks;
import dev.synod.paxos.Configuration;
import dev.synod.state.InitialState;
import dev.synod.storage.VolumeKeys;
import dev.synod.storage.VolumeLimits;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A member with all its ports. Several can run in one JVM. Any thread except the event loop may call it.
 */
public final class Node implements Running {
    private static final Logger LOG = LoggerFactory.getLogger(Node.class);
    private static final Duration REFRESH = Duration.ofSeconds(5);
    private static final Duration RULES_REFRESH = Duration.ofSeconds(1);
    private static final Duration REVIEW = Duration.ofSeconds(2);
    private static final Duration END = Duration.ofSeconds(5);

    private final Settings settings;
    private final NodeRuntime runtime;
    private final Metrics metrics;
    private final Ports ports;
    private final PeerLinks links;
    private final MemberHost host;
    private final NativeApi api;
    private final AtomicBoolean draining;
    private final AtomicBoolean ended = new AtomicBoolean();
    private volatile @Nullable ThreadPause pause;

    private Node(Settings settings, NodeRuntime runtime, Metrics metrics, Ports ports, PeerLinks links,
            MemberHost host, NativeApi api, AtomicBoolean draining) {
        this.settings = settings;
        this.runtime = runtime;
        this.metrics = metrics;
        this.ports = ports;
        this.links = links;
        this.host = host;
        this.api = api;
        this.draining = draining;
    }

    /**
     * Starts a member, and returns when its ports are open and its volume has been read. It serves clients as
     * soon as it knows a leader. An empty volume must be formatted first.
     *
     * @param halt ends the process when the member can no longer work
     * @throws StartException if it cannot start; everything that was opened is closed again
     */
    public static Node start(Settings settings, Halt halt) throws StartException {
        return start(settings, halt, Resolver.SYSTEM);
    }

    /**
     * Starts a member as {@link #start(Settings, Halt)} does.
     *
     * @param resolver looks up the addresses of peers
     */
    public static Node start(Settings settings, Halt halt, Resolver resolver) throws StartException {
        FrontEndRegistry.check(settings);
        NodeRuntime runtime = NodeRuntime.of(settings, halt);
        try {
            return start(settings, runtime, resolver);
        } catch (StartException | RuntimeException e) {
            runtime.close();
            throw e;
        }
    }

    private static Node start(Settings settings, NodeRuntime runtime, Resolver resolver)
            throws StartException {
        ApiSettings forApplications = settings.api().with(MemoryBudget.callLimits(settings));
        VolumeKeys keys = settings.volumeKeys();
        PeerSecurity security = settings.memberSecurity(keys);
        forApplications.access().admit(security.teams());
        EventLoop loop = runtime.loop();
        Dialer dialer =
                runtime.own(new Dialer(runtime.name(), runtime.loops(), security::client, resolver));
        if (settings.isOwnerOnly()) {
            dialer.onlyToOwner();
        }
        Metrics metrics = runtime.own(new Metrics(runtime.bulk()));
        runtime.steps().bindTo(metrics.registry());
        PeerLinks links = new PeerLinks(loop, dialer, metrics.registry(),
                settings.count(Setting.PEER_QUEUE_BYTES));
        links.limitAgents(forApplications.limits().agentsMax());
        LoopMeters meters = new LoopMeters(metrics.registry());
        MemberHost host = MemberHost.open(runtime.name(), settings.volume(), keys,
                MemoryBudget.memberOptions(settings),
                VolumeLimits.withSegments(settings.count(Setting.SEGMENT_BYTES)), loop, links,
                runtime.halt(), meters);
        Ports ports = new Ports(settings, forApplications.limits(), runtime.loops());
        try {
            AtomicBoolean draining = new AtomicBoolean();
            BooleanSupplier ready = () -> host.loop().ready() && !draining.get();
            links.tell(host.loop()::received, host.loop()::linkClosed);
            links.secure(security, host.loop()::led);
            if (resolver == Resolver.SYSTEM) { // peers must not bypass the proxies of another resolver
                links.listensAt(ports.address(Setting.LISTEN_PEERS));
            }
            host.start();
            NativeApi api = new NativeApi(host.coordinator(), forApplications, ready, links::connected,
                    links::slowness, loop);
            ServiceRegistry served = new ServiceRegistry();
            FrontEndContext sidecar = new FrontEndContext(settings, api, runtime.loops(), metrics, served);
            FrontEndRegistry.ALL.forEach(front -> front.atMember(sidecar, host));
            loop.execute(() -> {
                host.loop().onReadiness(api::readinessChanged);
                api.readinessChanged(); // the volume may have been read already
            });
            metrics.ofMember(host.loop()::status);
            metrics.ofCertificate(security::chain);
            AdminIdentity identity = new AdminIdentity(settings.text(Setting.CLUSTER_NAME),
                    settings.memberName(), Version.current(), System.nanoTime(), keys.currentId());
            var probes = new Probes(runtime.probes().next(), loop,
                    () -> ports.areOpen() && host.loop().phase() != Phase.STARTING,
                    () -> ports.areOpen() && ready.getAsBoolean(), metrics, served.probeRoutes());
            probes.workBy(new WorkRoute(settings, api.common().standing().probe(),
                    () -> ready.getAsBoolean()
                            ? ""
                            : "this member has no leader, is behind, or is stopping"));
            probes.showNamesTo(token -> mayAdminister(forApplications.access(), token));
            ports.probes(new ProbeServer(probes), runtime.probes());
            ports.admin(new AdminService(host, links::connected, links::agents, runtime.bulk(), loop,
                    identity, security), served, security);
            ports.peers(links, api, served, security);
            ports.applications(api, served);
            ports.opened();
            runtime.bulk().execute(security::refresh);
            runtime.bulk().every(REFRESH, security::refresh);
            runtime.bulk().every(REFRESH, ports::refreshSecrets);
            runtime.bulk().every(RULES_REFRESH, forApplications.access()::refresh);
            meters.delays().watch(loop);
            loop.scheduleWithFixedDelay(() -> {
                links.reportSlowness(meters.delays().finding(System.nanoTime()).message());
                links.reportAgents();
                links.review();
                ports.review(security.reviewAgents().or(end -> links.refuses(NamedMember.of(end))));
                forApplications.access().admit(security.teams());
                Member member = host.coordinator().member();
                if (member != null) {
                    member.separateTeams(security.teams().separate());
                }
            }, REVIEW.toNanos(), REVIEW.toNanos(), TimeUnit.NANOSECONDS);
            host.started().join();
            security.ensureSound();
            return new Node(settings, runtime, metrics, ports, links, host, api, draining);
        } catch (StartException | RuntimeException e) {
            ports.close();
            host.stop().join();
            throw e;
        }
    }

    private static boolean mayAdminister(Access access, String token) {
        Caller caller = access.callerOf(token);
        return caller != null && access.rightsOf(caller).prefixes(Verb.ADMINISTER).contains("");
    }

    // ---- parts --------------------------------------------------------------------------------------------

    /** The interface of the member for services. */
    public Coordinator coordinator() {
        return host.coordinator();
    }

    /** Passes a frame to the member as if a peer had sent it. */
    void received(byte[] frame) {
        runtime.loop().execute(() -> host.loop().received(frame));
    }

    @Override
    public Metrics metrics() {
        return metrics;
    }

    @Override
    public Ports ports() {
        return ports;
    }

    /** The status of the member. */
    public NodeStatus status() {
        return onLoop(host.loop()::status);
    }

    /** The API for applications. */
    NativeApi api() {
        return api;
    }

    /** Links to other members. */
    PeerLinks links() {
        return links;
    }

    /**
     * Formats the empty volume for a new member, and returns when that is durable.
     *
     * @param initial the initial voters; {@link Configuration#NONE} for a new member of an existing cluster
     */
    public MemberHost.Formatted format(UUID cluster, UUID member, Configuration initial) {
        return format(cluster, member, initial, null);
    }

    /** Like the other method, with the state that all initial voters get; null for none. */
    public MemberHost.Formatted format(UUID cluster, UUID member, Configuration initial,
            @Nullable InitialState state) {
        CompletableFuture<MemberHost.Formatted> outcome = new CompletableFuture<>();
        runtime.loop()
                .execute(() -> host.format(cluster, member, initial, state).thenAccept(outcome::complete));
        return outcome.join();
    }

    /** Allows the member to vote, and returns when that is durable. */
    public void activate(Duration within) {
        host.activate(within).join();
    }

    private <T> T onLoop(Supplier<T> work) {
        CompletableFuture<T> result = new CompletableFuture<>();
        runtime.loop().execute(() -> {
            try {
                result.complete(work.get());
            } catch (RuntimeException e) {
                result.completeExceptionally(e);
            }
        });
        return result.join();
    }

    // ---- pause --------------------------------------------------------------------------------------------

    /**
     * Pauses all threads of the member until {@link ThreadPause#end} or until the member is closed, and
     * returns when they are paused. Callers wait during the pause. For tests; do not call it while the member
     * is being closed.
     *
     * @throws IllegalStateException if the member has been closed, or one of its threads does not pause
     */
    public ThreadPause standStill() throws InterruptedException {
        if (ended.get()) {
            throw new IllegalStateException("the member has been closed, so it cannot be paused");
        }
        ThreadPause begun = new ThreadPause(4);
        pause = begun;
        runtime.loop().execute(() -> {
            begun.stand();
            if (ended.get()) {
                host.loop().stop(); // before it processes events that have arrived in the meantime
            }
        });
        host.onVolumeThread(begun::stand);
        runtime.bulk().execute(begun::stand);
        runtime.probes().execute(begun::stand);
        boolean reached = false;
        try {
            reached = begun.reached(END);
        } finally {
            if (!reached) {
                begun.end(); // if this thread was interrupted, the caller has no object to end the pause with
            }
        }
        if (!reached) {
            throw new IllegalStateException(
                    "one of its threads did not pause within " + END.toSeconds() + " s");
        }
        return begun;
    }

    private void goOn() {
        ThreadPause begun = pause;
        if (begun != null) {
            begun.end();
        }
    }

    // ---- end ----------------------------------------------------------------------------------------------

    /**
     * Shuts the member down gracefully: it is no longer ready, transfers its leadership, notifies its
     * applications and closes its volume. This takes little longer than the drain timeout.
     */
    @Override
    public void drain() {
        if (draining.getAndSet(true)) {
            return;
        }
        Duration within = settings.duration(Setting.DRAIN_TIMEOUT);
        long deadline = System.nanoTime() + within.toNanos();
        LOG.info("draining within {} ms", within.toMillis());
        CompletableFuture<Boolean> handedOver = new CompletableFuture<>();
        runtime.loop().execute(() -> {
            api.readinessChanged();
            host.handOver(links::connected, within.dividedBy(2)).thenAccept(handedOver::complete);
        });
        await(handedOver, deadline, "no other voter has taken over leadership");
        CompletableFuture<Void> told = new CompletableFuture<>();
        runtime.loop().execute(() -> {
            Duration left = Duration.ofNanos(Math.max(0, deadline - System.nanoTime()));
            api.drain(left).whenComplete((done, thrown) -> told.complete(null));
        });
        await(told, deadline, "applications still have open calls");
        close();
    }

    private static void await(CompletableFuture<?> done, long deadlineNanos, String otherwise) {
        try {
            done.get(Math.max(0, deadlineNanos - System.nanoTime()), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            LOG.warn("shutdown continues without waiting longer: {}", otherwise);
        } catch (ExecutionException e) {
            LOG.warn("shutdown continues after a failure: {}", otherwise, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Closes the member now. Writes that were passed to the volume are completed, and links to peers are
     * closed.
     */
    @Override
    public void close() {
        if (!ended.getAndSet(true)) {
            goOn();
            CompletableFuture<Void> told = new CompletableFuture<>();
            runtime.loop().execute(() -> {
                api.ending();
                told.complete(null);
            });
            await(told, System.nanoTime() + END.toNanos(), "the event loop does not respond");
            ports.close();
            await(host.stop(), System.nanoTime() + END.toNanos(), "the volume does not respond");
            runtime.close();
        }
    }

    /** Ends the member as a crash would: nothing more is written or sent. For tests. */
    public void abandon() {
        if (!ended.getAndSet(true)) {
            CompletableFuture<Void> gone = host.abandon();
            goOn();
            await(gone, System.nanoTime() + END.toNanos(), "the volume does not respond");
            ports.close();
            runtime.close();
        }
    }
}
