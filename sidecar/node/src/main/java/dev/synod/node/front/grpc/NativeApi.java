package dev.synod.node.front.grpc;

import dev.synod.node.core.Coordinator;
import dev.synod.node.hold.HoldService;
import dev.synod.node.rpc.ApiSettings;
import dev.synod.node.rpc.Backlog;
import dev.synod.node.rpc.CommonApi;
import dev.synod.node.rpc.LocalSessions;
import dev.synod.node.rpc.Methods;
import dev.synod.node.rpc.RecordCheck;
import dev.synod.node.rpc.ServedApi;
import dev.synod.node.rpc.SidecarStatus;
import io.grpc.ServerServiceDefinition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;

/** The native API of a member. */
public final class NativeApi implements ServedApi {
    private final ApiSettings settings;
    private final UnaryCalls calls;
    private final AttachedSessions attachments;
    private final CommonApi common;
    private final List<ServerServiceDefinition> services;

    /**
     * Creates the API of a member.
     *
     * @param settings limits and access rules
     * @param ready whether the member can serve clients; called often, on the event loop
     * @param connected whether the member has a connection with another one; called on the event loop
     * @param slowness what a member has reported as making it slow; called on the event loop
     * @param eventLoop the event loop on which the API runs
     */
    public NativeApi(Coordinator coordinator, ApiSettings settings, BooleanSupplier ready,
            Predicate<UUID> connected, Function<UUID, String> slowness, ScheduledExecutorService eventLoop) {
        this.settings = settings;
        this.common = new CommonApi(settings, ready, eventLoop);
        this.calls = new UnaryCalls(coordinator, settings.unaryTimeout(), this::attached, common::keyFilter,
                common::turn);
        this.attachments = new AttachedSessions(coordinator, calls, common, eventLoop);
        Backlog backlog = common.backlog();
        List<ServerServiceDefinition> all = new ArrayList<>(common.services());
        all.add(new SessionService(coordinator, calls, attachments, backlog).bindService());
        all.add(new LockService(coordinator, calls, backlog).bindService());
        all.add(new ElectionService(coordinator, calls, backlog).bindService());
        all.add(RecordCheck.around(
                new ValueService(coordinator, calls, backlog, settings.runsEarlierTimes()).bindService()));
        all.add(new JobService(calls).bindService());
        all.add(new GroupService(coordinator, calls, backlog).bindService());
        all.add(new AccessService(settings.access(), calls).bindService());
        all.add(new OverviewService(coordinator, calls, settings, connected, slowness).bindService());
        all.add(HoldService.of(all, common, settings, eventLoop));
        this.services = Methods.declared(all);
    }

    private long attached(long session) {
        return attachments.numberOf(session);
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
        return attachments;
    }

    @Override
    public CompletableFuture<SidecarStatus> status() {
        return calls.revision().thenApply(revision -> new SidecarStatus("member", settings.clusterName(),
                settings.memberName(), common.isReady(), common.isDraining(), attachments.count(),
                common.openCalls(), revision));
    }

    @Override
    public void readinessChanged() {
        common.readinessChanged();
    }

    /**
     * Prepares for the end of the process, which closes all connections. From now on, a broken connection
     * does not mean that its application has gone. Call it on the event loop.
     */
    public void ending() {
        attachments.ending();
        common.ending();
    }

    @Override
    public CompletableFuture<Void> drain(Duration stopsWithin) {
        boolean first = !common.isDraining();
        CompletableFuture<Void> empty = common.drain(attachments::remain);
        if (first) {
            attachments.drain(stopsWithin);
        }
        return empty;
    }
}
