package dev.synod.node.api;

import dev.synod.node.Coordinator;
import io.grpc.ServerServiceDefinition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BooleanSupplier;

/** The native API of a member. */
public final class NativeApi implements ServedApi {
    private final ApiSettings settings;
    private final UnaryCalls calls;
    private final AttachedSessions attachments;
    private final CommonApi entrance;
    private final List<ServerServiceDefinition> services;

    /**
     * Creates the API of a member.
     *
     * @param settings limits and access rules
     * @param ready whether the member can serve clients; called often, on the event loop
     * @param eventLoop the event loop on which the API runs
     */
    public NativeApi(Coordinator coordinator, ApiSettings settings, BooleanSupplier ready,
            ScheduledExecutorService eventLoop) {
        this.settings = settings;
        this.calls = new UnaryCalls(coordinator, settings.unaryTimeout(), this::attached, this::viewer);
        this.attachments = new AttachedSessions(coordinator, calls, eventLoop);
        this.entrance = new CommonApi(settings, ready, eventLoop, attachments::disconnected);
        Backlog backlog = entrance.backlog();
        List<ServerServiceDefinition> all = new ArrayList<>(entrance.services());
        all.add(new SessionService(coordinator, calls, attachments, backlog).bindService());
        all.add(new LockService(coordinator, calls, backlog).bindService());
        all.add(new ElectionService(coordinator, calls, backlog).bindService());
        all.add(new ValueService(coordinator, calls, backlog).bindService());
        all.add(new AccessService(settings.access(), calls).bindService());
        this.services = List.copyOf(all);
    }

    private long attached(long session) {
        return attachments.numberOf(session);
    }

    private Viewer viewer() {
        return entrance.viewer();
    }

    @Override
    public CommonApi entrance() {
        return entrance;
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
                settings.memberName(), entrance.isReady(), entrance.isDraining(), attachments.count(),
                entrance.openCalls(), revision));
    }

    /**
     * Unsent bytes of answers of all connections. Any thread may call it; the value may be slightly outdated.
     */
    public long unsentBytes() {
        return entrance.unsentBytes();
    }

    @Override
    public void readinessChanged() {
        entrance.readinessChanged();
    }

    /**
     * Prepares for the end of the process, which closes all connections. From now on, a broken connection
     * does not mean that its application has gone. Call it on the event loop.
     */
    public void ending() {
        attachments.ending();
        entrance.ending();
    }

    @Override
    public CompletableFuture<Void> drain(Duration stopsWithin) {
        boolean first = !entrance.isDraining();
        CompletableFuture<Void> empty = entrance.drain();
        if (first) {
            attachments.drain(stopsWithin);
        }
        return empty;
    }
}
