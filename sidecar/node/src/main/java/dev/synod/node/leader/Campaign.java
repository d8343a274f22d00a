package dev.synod.node.leader;

import dev.synod.agent.Candidate;
import dev.synod.agent.Candidate.Permit;
import dev.synod.agent.Candidate.Standing;
import dev.synod.member.Moment;
import dev.synod.node.rpc.LocalClient;
import dev.synod.node.rpc.OpenFiles;
import dev.synod.node.rpc.ServedApi;
import dev.synod.node.rpc.Uncaught;
import dev.synod.node.settings.Setting;
import dev.synod.node.settings.Settings;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Campaigns for the application of this pod, and opens the gate while it leads. It connects a
 * {@link Candidate} to the check, the stream and the gate. Any thread may call the public methods.
 */
public final class Campaign implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Campaign.class);
    /** How long a stopping pod waits until the cluster has confirmed its resignation. */
    private static final Duration RESIGN_TIME_MAX = Duration.ofSeconds(3);
    /** As long as Linux waits for a client after a server has closed. */
    private static final Duration HALF_CLOSED_TIME = Duration.ofMinutes(1);
    private static final long PING_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);
    private static final int PINGS_PER_TTL = 10;
    /** Each connection has two sockets, and half of the open files remain for the API. */
    private static final int OPEN_FILES_PART = 4;

    private final Settings settings;
    private final LocalClient client;
    private final ScheduledExecutorService loop;
    private final Candidate candidate;
    private final TcpGate gate;
    private final Thread gateThread;
    private final Thread checkThread;
    private final CompletableFuture<Boolean> resigned = new CompletableFuture<>();
    private volatile Permit permit = Permit.NONE;
    private volatile boolean isClosed;
    private @Nullable CampaignStream stream;
    // Only changes are logged.
    private boolean wasLeading;
    private boolean wasPassing = true;
    private String lastLoss = "";

    private Campaign(Settings settings, ServedApi api, ScheduledExecutorService loop,
            InetSocketAddress address) throws IOException {
        this.settings = settings;
        this.client = LocalClient.ofThisProcess(api);
        this.loop = loop;
        this.candidate = new Candidate(settings.duration(Setting.LEADER_TTL).toNanos());
        this.gate = new TcpGate(address, LeaderSettings.application(settings),
                OpenFiles.connections(settings.count(Setting.GATE_CONNECTIONS), OPEN_FILES_PART),
                HALF_CLOSED_TIME, () -> permit.allows(now()));
        var check = new ApplicationCheck(LeaderSettings.application(settings),
                settings.text(Setting.LEADER_CHECK));
        Thread.Builder threads = Thread.ofPlatform().daemon();
        this.gateThread = threads.name(settings.memberName() + "-gate").unstarted(gate::run);
        this.checkThread = threads.name(settings.memberName() + "-check")
                .unstarted(() -> check.repeat(problem -> after(0, () -> checked(problem))));
    }

    /**
     * Opens the gate at this address, and begins to check the application.
     *
     * @param loop the event loop of {@code api}
     * @throws IOException if the port cannot be opened
     */
    public static Campaign start(Settings settings, ServedApi api, ScheduledExecutorService loop,
            InetSocketAddress address, MeterRegistry registry) throws IOException {
        var campaign = new Campaign(settings, api, loop, address);
        campaign.gate.bindTo(registry);
        campaign.gateThread.start();
        campaign.checkThread.start();
        campaign.after(0, campaign::tick);
        return campaign;
    }

    /** The address of the gate. */
    public InetSocketAddress address() {
        return gate.address();
    }

    /**
     * Resets the connections of the gate, leaves the election, and never joins it again.
     *
     * @return whether the agent has left the election; false after a few seconds without an answer
     */
    public CompletableFuture<Boolean> resign() {
        after(0, () -> {
            candidate.resign();
            advance();
        });
        return resigned.copy().completeOnTimeout(false, RESIGN_TIME_MAX.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Closes the gate without resigning. */
    @Override
    public void close() {
        isClosed = true;
        gate.stop();
        checkThread.interrupt();
        try {
            gateThread.join(RESIGN_TIME_MAX.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    static Moment now() {
        return Moment.of(System.nanoTime(), System.currentTimeMillis());
    }

    /** Runs a task on the event loop, unless the campaign is closed before. Any thread may call it. */
    void after(long nanos, Runnable task) {
        try {
            loop.schedule(() -> {
                try {
                    if (!isClosed) {
                        task.run();
                    }
                } catch (RuntimeException e) {
                    Uncaught.report(e);
                }
            }, nanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            LOG.debug("the event loop has ended before the campaign");
        }
    }

    // ---- on the event loop --------------------------------------------------------------------------------

    Standing standing() {
        return candidate.standing(now());
    }

    private void tick() {
        if (stream != null) {
            stream.ping();
        }
        advance();
        after(Math.min(PING_NANOS_MAX, settings.duration(Setting.LEADER_TTL).toNanos() / PINGS_PER_TTL),
                this::tick);
    }

    private void checked(@Nullable String problem) {
        if (problem != null && wasPassing) {
            // The agent starts before the application, so a failure is normal at first.
            LOG.atLevel(standing() == Standing.UNHEALTHY ? Level.INFO : Level.WARN)
                    .log("the application fails its check, and cannot lead until it passes: {}", problem);
        } else if (problem == null && !wasPassing) {
            LOG.info("the application passes its check");
        }
        wasPassing = problem == null;
        candidate.checked(wasPassing);
        advance();
    }

    void lost(String reason, String message) {
        if (!reason.equals(lastLoss) && !isClosed) {
            LOG.warn("the campaign for {} has ended with {}, and will be repeated: {}",
                    settings.text(Setting.ELECTION), reason, message);
        }
        lastLoss = reason;
        candidate.lost();
    }

    void advance() {
        Candidate.Step step = candidate.advance(now());
        permit = candidate.permit();
        report(standing());
        switch (step) {
            case JOIN -> join();
            case LEAVE -> leave(Objects.requireNonNull(stream, "the candidate has joined"));
            case NONE -> {}
        }
    }

    private void report(Standing standing) {
        if (standing == Standing.LEADING && !wasLeading) {
            lastLoss = "";
            LOG.info("this pod leads {}, and its gate is open", settings.text(Setting.ELECTION));
        } else if (standing != Standing.LEADING && wasLeading) {
            LOG.info("this pod no longer leads {}, and its gate is closed: {}",
                    settings.text(Setting.ELECTION), standing.name().toLowerCase(Locale.ROOT));
        }
        wasLeading = standing == Standing.LEADING;
        if (standing == Standing.RESIGNED && candidate.isOutside()) {
            resigned.complete(true);
        }
    }

    private void join() {
        stream = new CampaignStream(this, candidate, client);
        stream.begin(settings);
    }

    private void leave(CampaignStream ending) {
        stream = null;
        Uncaught.then(gate.resetAll(), reset -> after(0, () -> ending.close(() -> {
            candidate.left();
            advance();
        })));
    }
}
