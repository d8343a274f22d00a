package dev.synod.node;

import dev.synod.node.agent.Agent;
import dev.synod.node.agent.AgentSettings;
import dev.synod.node.core.Halt;
import dev.synod.node.core.HostPort;
import dev.synod.node.core.StartException;
import dev.synod.node.front.FrontEndContext;
import dev.synod.node.front.ServiceRegistry;
import dev.synod.node.job.PodJobs;
import dev.synod.node.leader.Campaign;
import dev.synod.node.leader.LeaderSettings;
import dev.synod.node.leader.LeadingRoute;
import dev.synod.node.pod.PodObserver;
import dev.synod.node.pod.WorkRoute;
import dev.synod.node.probe.Metrics;
import dev.synod.node.probe.Milestone;
import dev.synod.node.probe.ProbeServer;
import dev.synod.node.probe.Probes;
import dev.synod.node.registry.FrontEndRegistry;
import dev.synod.node.rpc.CallLimits;
import dev.synod.node.rpc.ServedApi;
import dev.synod.node.settings.Setting;
import dev.synod.node.settings.Settings;
import dev.synod.node.tls.PeerSecurity;
import io.micrometer.core.instrument.Gauge;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An agent and its ports. It has no volume, is not a member, and forwards calls of the native API to members.
 */
public final class AgentNode implements Running {
    private static final Logger LOG = LoggerFactory.getLogger(AgentNode.class);
    private static final Duration REFRESH = Duration.ofSeconds(5);
    private static final int END_SECONDS = 2;
    /** For the probes, which every pod can ask. The refusal of a member can name the team of this agent. */
    private static final String NO_MEMBER =
            "this agent reaches no member of the cluster that is ready; its log has the reason";

    private final Settings settings;
    private final NodeRuntime runtime;
    private final Metrics metrics;
    private final Ports ports;
    private final Agent agent;
    private final @Nullable Campaign campaign;
    private final @Nullable PodJobs jobs;
    private final AtomicBoolean draining;
    private final AtomicBoolean ended = new AtomicBoolean();

    private AgentNode(Settings settings, NodeRuntime runtime, Metrics metrics, Ports ports, Agent agent,
            @Nullable Campaign campaign, @Nullable PodJobs jobs, AtomicBoolean draining) {
        this.settings = settings;
        this.runtime = runtime;
        this.metrics = metrics;
        this.ports = ports;
        this.agent = agent;
        this.campaign = campaign;
        this.jobs = jobs;
        this.draining = draining;
    }

    /**
     * Starts an agent; returns when its ports are open. It serves as soon as a member answers.
     *
     * @param halt ends the process when the agent can no longer work
     * @throws StartException if it cannot start; everything that was opened is closed again
     */
    public static AgentNode start(Settings settings, Halt halt) throws StartException {
        FrontEndRegistry.check(settings);
        NodeRuntime runtime = NodeRuntime.of(settings, halt);
        Ports ports = new Ports(settings, CallLimits.DEFAULT, runtime.loops());
        try {
            return start(settings, runtime, ports);
        } catch (StartException | RuntimeException e) {
            ports.close();
            runtime.close();
            throw e;
        }
    }

    private static AgentNode start(Settings settings, NodeRuntime runtime, Ports ports)
            throws StartException {
        PeerSecurity security = settings.security();
        Metrics metrics = runtime.own(new Metrics(runtime.bulk()));
        runtime.steps().bindTo(metrics.registry());
        AtomicBoolean draining = new AtomicBoolean();
        Agent agent = new Agent(settings.api(),
                new AgentSettings(settings.members().stream().map(HostPort::unresolved).toList(),
                        settings.text(Setting.DEFAULT_NAMESPACE)),
                security::client, runtime.loop());
        ServiceRegistry served = new ServiceRegistry();
        FrontEndContext sidecar = new FrontEndContext(settings, agent, runtime.loops(), metrics, served);
        FrontEndRegistry.ALL.forEach(front -> front.atAgent(sidecar, agent.upstream()));
        agent.bindTo(metrics.registry());
        metrics.ofCertificate(security::chain);
        PodObserver pod =
                PodObserver.start(settings, agent.common(), runtime.loop(), runtime.bulk()::every);
        Campaign campaign =
                LeaderSettings.hasGate(settings)
                        ? runtime.own(ports.gate(agent, pod, runtime.probes(), security, metrics))
                        : null;
        var firstStart = new Milestone(settings.path(Setting.STARTED_FILE), "for a member");
        var leading = new LeadingRoute(settings, campaign, served.probeRoutes());
        var probes = new Probes(runtime.probes().next(), runtime.loop(),
                () -> ports.areOpen() && firstStart.isOver(agent.wasAnswered()),
                () -> ports.areOpen() && agent.connected() && !draining.get(), metrics,
                campaign == null ? leading : campaign.withNotice(leading));
        probes.workBy(new WorkRoute(settings, agent.common().standing().probe(),
                () -> agent.connected() ? "" : NO_MEMBER));
        PodJobs jobs = settings.text(Setting.JOBS).isEmpty() ? null : runtime.own(ports.jobs(agent, leading));
        AtomicBoolean resigning = new AtomicBoolean();
        if (jobs != null || campaign != null) {
            Supplier<CompletableFuture<Boolean>> leave =
                    campaign == null ? () -> CompletableFuture.completedFuture(true) : campaign::resign;
            probes.resignBy(() -> {
                resigning.set(true);
                return jobs == null ? leave.get() : jobs.finish(leave);
            });
        }
        Gauge.builder("synod.agent.stopping", () -> resigning.get() || draining.get() ? 1 : 0)
                .description("agents: 1 once the agent knows that its pod is stopping")
                .register(metrics.registry());
        probes.explainBy(() -> agent.connected() ? "its ports are not open, or it is stopping" : NO_MEMBER);
        ports.probes(new ProbeServer(probes), runtime.probes());
        ports.applications(agent, served);
        ports.opened();
        security.ensureSound();
        runtime.bulk().every(REFRESH, security::refresh);
        return new AgentNode(settings, runtime, metrics, ports, agent, campaign, jobs, draining);
    }

    /** Whether the agent is connected to a member that is ready. */
    public boolean connected() {
        return agent.connected();
    }

    Executor loop() {
        return runtime.loop();
    }

    ServedApi api() {
        return agent;
    }

    @Override
    public Metrics metrics() {
        return metrics;
    }

    @Override
    public Ports ports() {
        return ports;
    }

    @Override
    public void drain() {
        if (draining.getAndSet(true)) {
            return;
        }
        Duration within = settings.duration(Setting.DRAIN_TIMEOUT);
        if (campaign != null) {
            await(campaign.stop(), within.plus(campaign.stopTimeMax()));
        }
        if (jobs != null) {
            await(jobs.drain(), within.plus(jobs.finishWithin()));
        }
        CompletableFuture<Void> told = new CompletableFuture<>();
        runtime.loop().execute(
                () -> agent.drain(within).whenComplete((done, thrown) -> told.complete(null)));
        await(told, within);
        close();
    }

    private static void await(CompletableFuture<?> done, Duration within) {
        try {
            done.get(within.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException | ExecutionException e) {
            LOG.warn("""
                    the drain timeout has passed, and applications still have open calls; they will be \
                    closed""");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        if (!ended.getAndSet(true)) {
            if (campaign != null) {
                campaign.close(); // first, because the session may end with the agent
            }
            if (jobs != null) {
                jobs.close();
            }
            CompletableFuture<Void> closed = new CompletableFuture<>();
            runtime.loop().execute(() -> {
                agent.close();
                closed.complete(null);
            });
            await(closed, Duration.ofSeconds(END_SECONDS));
            ports.close();
            runtime.close();
        }
    }
}
