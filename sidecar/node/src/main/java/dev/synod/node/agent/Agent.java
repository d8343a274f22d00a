package dev.synod.node.agent;

import dev.synod.agent.AgentEvent;
import dev.synod.coordination.v1.AccessServiceGrpc;
import dev.synod.coordination.v1.AttachSessionRequest;
import dev.synod.coordination.v1.AttachSessionResponse;
import dev.synod.coordination.v1.ElectionServiceGrpc;
import dev.synod.coordination.v1.GroupServiceGrpc;
import dev.synod.coordination.v1.JobServiceGrpc;
import dev.synod.coordination.v1.LockServiceGrpc;
import dev.synod.coordination.v1.OverviewServiceGrpc;
import dev.synod.coordination.v1.SessionServiceGrpc;
import dev.synod.coordination.v1.ValueServiceGrpc;
import dev.synod.node.agent.LinkFailure.Reason;
import dev.synod.node.hold.HoldService;
import dev.synod.node.rpc.ApiSettings;
import dev.synod.node.rpc.Backlog;
import dev.synod.node.rpc.CommonApi;
import dev.synod.node.rpc.LocalSessions;
import dev.synod.node.rpc.Methods;
import dev.synod.node.rpc.RecordCheck;
import dev.synod.node.rpc.ServedApi;
import dev.synod.node.rpc.SidecarStatus;
import io.grpc.ServerInterceptors;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.netty.channel.EventLoop;
import io.netty.handler.ssl.SslContext;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The native API of an agent: every call goes to one member at a time. */
public final class Agent implements ServedApi, AutoCloseable {
    private final ApiSettings settings;
    private final Upstream upstream;
    private final CoreDriver driver;
    private final CommonApi common;
    private final Backlog backlog;
    private final List<ServerServiceDefinition> services;

    /**
     * Creates an agent, which looks for a member at once.
     *
     * @param settings the settings of the API on loopback
     * @param agent the addresses of the members
     * @param tls settings of a client with ALPN for HTTP/2, requested for each new connection; if null is
     *     returned, connections are not encrypted, which is for tests and the local mode
     * @param eventLoop the event loop for everything in the agent
     */
    public Agent(ApiSettings settings, AgentSettings agent, Supplier<@Nullable SslContext> tls,
            EventLoop eventLoop) {
        this(settings, agent, InetAddress::getAllByName, tls, eventLoop);
    }

    Agent(ApiSettings settings, AgentSettings agent, Upstream.Names names, Supplier<@Nullable SslContext> tls,
            EventLoop eventLoop) {
        this.settings = settings;
        this.upstream = new Upstream(names, tls, eventLoop, this::happened, this::readinessChanged);
        this.driver = new CoreDriver(agent, upstream, eventLoop, settings.unaryTimeout());
        this.common = new CommonApi(settings, this::connected, eventLoop);
        this.backlog = common.backlog();
        var namespace = new DefaultNamespace(agent.defaultNamespace());
        var forwarding = new Forwarding(driver, common::keyFilter, backlog, namespace);
        List<ServerServiceDefinition> all = new ArrayList<>(common.services());
        all.add(forwarding.service(SessionServiceGrpc.getServiceDescriptor(), attachSession()));
        all.add(forwarding.service(LockServiceGrpc.getServiceDescriptor()));
        all.add(common.withoutCopies(forwarding.service(ElectionServiceGrpc.getServiceDescriptor())));
        all.add(RecordCheck.around(forwarding.service(ValueServiceGrpc.getServiceDescriptor())));
        all.add(forwarding.service(JobServiceGrpc.getServiceDescriptor()));
        all.add(forwarding.service(GroupServiceGrpc.getServiceDescriptor()));
        all.add(forwarding.service(AccessServiceGrpc.getServiceDescriptor()));
        all.add(forwarding.service(OverviewServiceGrpc.getServiceDescriptor()));
        all.add(ServerInterceptors.intercept(HoldService.of(all, common, settings, eventLoop), namespace));
        this.services = Methods.declared(all);
        eventLoop.execute(() -> happened(new AgentEvent.Tick()));
    }

    private ServerMethodDefinition<AttachSessionRequest, AttachSessionResponse> attachSession() {
        return ServerMethodDefinition.create(SessionServiceGrpc.getAttachSessionMethod(),
                ServerCalls.asyncBidiStreamingCall(this::attach));
    }

    private StreamObserver<AttachSessionRequest> attach(StreamObserver<AttachSessionResponse> out) {
        return new AppStream((ServerCallStreamObserver<AttachSessionResponse>) out, backlog, driver,
                common.keyFilter(), common.linger());
    }

    private void happened(AgentEvent event) {
        driver.happened(event);
    }

    /** The links to the members. */
    public Upstream upstream() {
        return upstream;
    }

    /** Whether the agent is connected to a member that is ready. */
    public boolean connected() {
        return upstream.current() != null;
    }

    /**
     * Whether a member has ever accepted this agent, which proves its addresses and its certificate, and that
     * there is room for it. Any thread may call it.
     */
    public boolean wasAnswered() {
        return upstream.wasAnswered();
    }

    /** Adds the metrics of an agent. */
    public void bindTo(MeterRegistry registry) {
        Gauge.builder("synod.agent.connected", this, agent -> agent.connected() ? 1 : 0)
                .description("agents: 1 while the agent is connected to a member that is ready")
                .register(registry);
        for (Reason reason : Reason.values()) {
            FunctionCounter.builder("synod.agent.failures", upstream.outage(), outage -> outage.count(reason))
                    .tag("reason", reason.label())
                    .description("agents: times that a member could not be used, by reason")
                    .register(registry);
        }
    }

    @Override
    public CommonApi common() {
        return common;
    }

    @Override
    public List<ServerServiceDefinition> services() {
        return services;
    }

    @Override
    public LocalSessions sessions() {
        return driver;
    }

    @Override
    public CompletableFuture<SidecarStatus> status() {
        return CompletableFuture.completedFuture(new SidecarStatus("agent", settings.clusterName(),
                settings.memberName(), common.isReady(), common.isDraining(), driver.sessionCount(),
                common.openCalls(), 0));
    }

    @Override
    public void readinessChanged() {
        common.readinessChanged();
    }

    @Override
    public CompletableFuture<Void> drain(Duration stopsWithin) {
        boolean first = !common.isDraining();
        CompletableFuture<Void> empty = common.drain(driver::isBusy);
        if (first) {
            driver.drain(stopsWithin);
        }
        return empty;
    }

    /** Closes all connections to members, and ends all calls that need one. Call on the event loop. */
    @Override
    public void close() {
        common.ending();
        driver.happened(new AgentEvent.Stop());
        upstream.close();
    }
}
