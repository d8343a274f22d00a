package dev.synod.node.leader;

import com.google.protobuf.util.Durations;
import dev.synod.agent.CampaignRules;
import dev.synod.agent.CampaignRules.Permit;
import dev.synod.agent.CampaignRules.Status;
import dev.synod.agent.Departure;
import dev.synod.claim.PodStanding;
import dev.synod.claim.Standing;
import dev.synod.coordination.v1.HoldRequest;
import dev.synod.coordination.v1.HoldResponse;
import dev.synod.member.Moment;
import dev.synod.node.core.StartException;
import dev.synod.node.pod.PodFiles;
import dev.synod.node.pod.PodObserver;
import dev.synod.node.probe.ProbeAnswer;
import dev.synod.node.probe.Probes;
import dev.synod.node.rpc.LocalClient;
import dev.synod.node.rpc.LocalHold;
import dev.synod.node.rpc.ServedApi;
import dev.synod.node.rpc.Uncaught;
import dev.synod.node.settings.Setting;
import dev.synod.node.settings.Settings;
import dev.synod.node.tls.PeerSecurity;
import dev.synod.spec.inject.PodProbe;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.netty.channel.EventLoopGroup;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Campaigns for the application of this pod, and opens the gate while it leads. It connects a
 * {@link CampaignRules} to the check, the stream and the gate. Any thread may call the public methods.
 */
public final class Campaign implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Campaign.class);
    /** How long a stopping pod waits until the cluster has confirmed its resignation. */
    private static final Duration RESIGN_TIME_MAX = Duration.ofSeconds(3);
    /** What the agent needs of the grace period after its route has drained. */
    private static final Duration EXIT_TIME = Duration.ofSeconds(2);
    private static final long PING_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);
    private static final int PINGS_PER_TTL = 10;

    private final Settings settings;
    private final LocalClient client;
    private final PodObserver pod;
    private final PodStanding standing;
    private final ScheduledExecutorService loop;
    private final EventLoopGroup checks;
    private final CampaignRules candidate;
    private final Departure departure;
    private final ServerSockets sockets;
    private final GatePorts ports;
    private final @Nullable LeaderWatch watch;
    private final Thread gateThread;
    private final Thread checkThread;
    private final CompletableFuture<Boolean> resigned = new CompletableFuture<>();
    /** Completes when no new clients are expected. */
    private final CompletableFuture<Boolean> unlisted = new CompletableFuture<>();
    private final Set<PodProbe> failingProbes = new HashSet<>();
    private volatile Permit permit = Permit.NONE;
    /** The fencing token while the gate takes new connections, otherwise 0. */
    private volatile long admittingToken;
    /** The generation of the application's sockets that the candidate knows. */
    private volatile long server;
    private volatile boolean isClosed;
    private @Nullable LocalHold stream;
    /** The fencing token of the stream; 0 until it is elected. */
    private long grantedToken;
    /** The last value of the annotation that asks for a handover. */
    private String handover;
    // Only changes are logged.
    private boolean wasLeading;
    private boolean wasPassing = true;
    private String lastLoss = "";

    private Campaign(Settings settings, ServedApi api, PodObserver pod, ScheduledExecutorService loop,
            EventLoopGroup checks, PeerSecurity security, GatePorts.Addresses addresses,
            MeterRegistry registry) throws StartException {
        this.settings = settings;
        this.client = LocalClient.ofThisProcess(api);
        this.pod = pod;
        this.standing = api.common().standing();
        this.handover = pod.files().handover();
        this.loop = loop;
        this.checks = checks;
        this.candidate = new CampaignRules(settings.duration(Setting.LEADER_TTL).toNanos());
        this.departure = new Departure(settings.duration(Setting.POD_GRACE)
                .minus(LeaderSettings.drain(settings).multipliedBy(2)).minus(EXIT_TIME).toNanos());
        this.sockets = new ServerSockets(ListeningSockets::read, LeaderSettings.application(settings));
        this.ports = new GatePorts(settings, addresses, new ForGate(), registry);
        this.watch = settings.flag(Setting.LEADER_ROUTE)
                ? new LeaderWatch(this, client, ports, security, settings)
                : null;
        Thread.Builder threads = Thread.ofPlatform().daemon();
        this.gateThread = threads.name(settings.memberName() + "-gate").unstarted(ports.loop()::run);
        this.checkThread = threads.name(settings.memberName() + "-check").unstarted(this::check);
    }

    /**
     * Opens the ports, and begins to check the application.
     *
     * @param loop the event loop of {@code api}
     * @param checks another one, so that a flood of calls does not fail the checks
     * @throws StartException if a port cannot be opened
     */
    public static Campaign start(Settings settings, ServedApi api, PodObserver pod,
            ScheduledExecutorService loop, EventLoopGroup checks, PeerSecurity security,
            GatePorts.Addresses addresses, MeterRegistry registry) throws StartException {
        var campaign = new Campaign(settings, api, pod, loop, checks, security, addresses, registry);
        Gauge.builder("synod.gate.leading", campaign, it -> it.permit.allows(now()) ? 1 : 0)
                .description("agents with a gate: 1 while the gate forwards").register(registry);
        campaign.gateThread.start();
        campaign.checkThread.start();
        campaign.after(0, campaign::tick);
        PodProbe.parseAll(settings.text(Setting.POD_PROBES)).stream().filter(PodProbe::isLiveness)
                .forEach(probe -> new LivenessCheck(checks, probe, settings.text(Setting.POD_ADDRESS),
                        hangs -> campaign.after(0, () -> campaign.probed(probe, hangs))).repeat());
        if (campaign.watch != null) {
            campaign.after(0, campaign.watch::start);
        }
        return campaign;
    }

    /** For each setting of the gate and the route, the address of its first port. */
    public Map<Setting, InetSocketAddress> addresses() {
        return ports.bound();
    }

    /**
     * Drains the gate, leaves the election, and never joins it again. The route continues.
     *
     * @return whether the agent has left the election; false a few seconds after the time for the drain
     */
    public CompletableFuture<Boolean> resign() {
        after(0, () -> {
            candidate.resign();
            departure.begin(System.nanoTime());
            advance();
        });
        return resigned.copy().completeOnTimeout(false,
                LeaderSettings.drain(settings).plus(RESIGN_TIME_MAX).toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Resigns, and then drains the route. It completes within {@link #stopTimeMax}. */
    public CompletableFuture<Void> stop() {
        return resign().thenCompose(left -> unlisted)
                .thenCompose(ready -> ports.drainRoute());
    }

    /** The longest time of {@link #stop}. */
    public Duration stopTimeMax() {
        return LeaderSettings.drain(settings).multipliedBy(3).plus(RESIGN_TIME_MAX)
                .plus(settings.duration(Setting.POD_GRACE));
    }

    /** Adds the operator's notice that the Service no longer needs this pod to the probe port. */
    public Probes.Routes withNotice(Probes.Routes others) {
        String notice = "/v1/unlisted/" + settings.text(Setting.POD_UID);
        return (method, uri) -> {
            if (!method.equals("POST") || !uri.equals(notice)) {
                return others.answer(method, uri);
            }
            after(0, () -> departure.unlisted(System.nanoTime()));
            return CompletableFuture.completedFuture(new ProbeAnswer(200, "text/plain", new byte[0]));
        };
    }

    /** Closes the gate and the route without resigning. */
    @Override
    public void close() {
        isClosed = true;
        ports.loop().stop();
        checkThread.interrupt();
        try {
            gateThread.join(RESIGN_TIME_MAX.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private final class ForGate implements TcpGate.Leadership {
        @Override
        public boolean mayForward() {
            return permit.allows(now());
        }

        @Override
        public long token() {
            long token = admittingToken;
            return mayForward() ? token : 0;
        }

        @Override
        public boolean isSameServer() {
            long generation = sockets.look().generation();
            if (generation == server) {
                return true;
            }
            after(0, () -> sawServer(generation));
            return false;
        }
    }

    /** Runs on the thread of the check. */
    private void check() {
        new ApplicationCheck(checks, LeaderSettings.application(settings), sockets,
                settings.text(Setting.LEADER_CHECK)).repeat(problem -> {
                    long generation = sockets.look().generation();
                    after(0, () -> {
                        sawPod(pod.files());
                        sawServer(generation);
                        checked(problem);
                    });
                });
    }

    static Moment now() {
        return Moment.of(System.nanoTime(), System.currentTimeMillis());
    }

    /** Runs a task on the event loop, unless the campaign is closed before. Any thread may call it. */
    void after(long nanos, Runnable task) {
        var _ = Uncaught.after(loop, nanos, () -> {
            if (!isClosed) {
                task.run();
            }
        });
    }

    // ---- on the event loop --------------------------------------------------------------------------------

    Status status() {
        return candidate.status(now());
    }

    boolean admits() {
        return candidate.admits();
    }

    private void tick() {
        if (stream != null) {
            stream.ping();
        }
        advance();
        after(Math.min(PING_NANOS_MAX, settings.duration(Setting.LEADER_TTL).toNanos() / PINGS_PER_TTL),
                this::tick);
    }

    private void sawServer(long generation) {
        if (generation <= server) {
            return;
        }
        if (wasLeading) {
            LOG.warn("the server of this pod has stopped or restarted, so the pod hands over");
        }
        candidate.serverChanged();
        advance();
        server = generation; // only now, when the gate takes no more connections
    }

    private void probed(PodProbe probe, boolean hangs) {
        if (!hangs) {
            failingProbes.remove(probe);
        } else if (failingProbes.add(probe)) {
            LOG.warn("the liveness probe of port {} fails, so this pod lets others lead", probe.port());
            candidate.handOver();
            advance();
        }
    }

    private void sawPod(PodFiles files) {
        if (!files.handover().equals(handover) && !files.handover().isEmpty()) {
            LOG.info("the annotation synod.dev/handover has changed, so this pod hands over if it leads");
            candidate.handOver();
        }
        departure.labelled(files.isLeader(), System.nanoTime());
        handover = files.handover();
    }

    private void checked(@Nullable String problem) {
        if (problem != null && wasPassing) {
            // The agent starts before the application, so a failure is normal at first.
            LOG.atLevel(status() == Status.UNHEALTHY ? Level.INFO : Level.WARN)
                    .log("the application fails its check, and cannot lead until it passes: {}", problem);
        } else if (problem == null && !wasPassing) {
            LOG.info("the application passes its check");
        }
        wasPassing = problem == null;
        candidate.checked(wasPassing);
        advance();
    }

    private void heard(HoldResponse message) {
        if (stream == null) {
            return; // it is being closed
        }
        switch (message.getMessageCase()) {
            // The time is read first, so that a pause between the two only shortens the guarantee.
            case PONG -> candidate.guaranteed(now(), stream.leftNanos(), now());
            case GRANTED -> {
                grantedToken = message.getGranted().getFencingToken();
                candidate.granted();
            }
            case ENDED -> lost(message.getEnded().getReason(), message.getEnded().getMessage());
            default -> {} // about other kinds of holds
        }
    }

    private void lost(String reason, String message) {
        if (!reason.equals(lastLoss) && !isClosed) {
            LOG.warn("the campaign for {} has ended with {}, and will be repeated: {}",
                    settings.text(Setting.ELECTION), reason, message);
        }
        lastLoss = reason;
        candidate.lost();
    }

    void advance() {
        // A leader whose route cannot observe the election could not announce itself to the others.
        candidate.eligible(standing.current() != Standing.COPY && (watch == null || watch.wasAnswered()));
        candidate.ready(standing.current() == Standing.READY && failingProbes.isEmpty());
        CampaignRules.Step step = candidate.advance(now());
        permit = candidate.permit();
        admittingToken = candidate.admits() ? grantedToken : 0;
        report(status());
        switch (step) {
            case JOIN -> join();
            case DRAIN -> Uncaught.then(ports.gate().drain(LeaderSettings.drain(settings)),
                    done -> after(0, () -> {
                        candidate.drained();
                        advance();
                    }));
            case LEAVE -> leave(Objects.requireNonNull(stream, "the candidate has joined"));
            case NONE -> {}
        }
        if (watch != null) {
            watch.advance(stream == null ? 0 : stream.session(), grantedToken, candidate.isDraining());
        }
        if (watch == null || departure.advance(watch.hasLeader(), ports.routeClients(), System.nanoTime())) {
            unlisted.complete(true);
        }
    }

    private void report(Status status) {
        if (status == Status.LEADING && !wasLeading) {
            lastLoss = "";
            departure.elected(System.nanoTime());
            LOG.info("this pod leads {}, and its gate is open", settings.text(Setting.ELECTION));
            ports.loop().execute(ports.loop()::lookSoon); // clients of the route may be waiting
        } else if (status != Status.LEADING && wasLeading) {
            LOG.info("this pod no longer leads {}, and its gate is closed: {}",
                    settings.text(Setting.ELECTION), status.name().toLowerCase(Locale.ROOT));
        }
        wasLeading = status == Status.LEADING;
        if (status == Status.RESIGNED && candidate.isOutside()) {
            resigned.complete(true);
        }
    }

    private void join() {
        HoldRequest.Open open = HoldRequest.Open.newBuilder()
                .setTtl(Durations.fromNanos(settings.duration(Setting.LEADER_TTL).toNanos()))
                .setIdentity(settings.memberName()).setNamespace(LeaderSettings.namespace(settings)).build();
        stream = new LocalHold(client, open, new LocalHold.Holder(this::after, this::advance, this::heard));
        stream.send(HoldRequest.newBuilder().setHold(
                HoldRequest.Hold.newBuilder().setId(1).setElection(settings.text(Setting.ELECTION))));
    }

    private void leave(LocalHold ending) {
        stream = null;
        grantedToken = 0;
        Uncaught.then(ports.gate().reset(), reset -> after(0, () -> ending.close(() -> {
            candidate.left();
            advance();
        })));
    }
}
