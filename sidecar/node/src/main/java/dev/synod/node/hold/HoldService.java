package dev.synod.node.hold;

import dev.synod.claim.PodStanding;
import dev.synod.coordination.v1.HoldServiceGrpc;
import dev.synod.job.SteadyClock;
import dev.synod.node.rpc.ApiSettings;
import dev.synod.node.rpc.CommonApi;
import dev.synod.node.rpc.LocalClient;
import io.grpc.ServerServiceDefinition;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;

/**
 * What all streams of {@code Hold} share.
 *
 * @param clients calls the other services
 * @param settings the limits, and how long a call may wait for a leader
 * @param eventLoop the event loop of the API
 * @param memory returns the memory for the holds of the stream that begins
 * @param clock the time of day for jobs
 * @param standing decides which work the pod gets
 */
public record HoldService(LocalClient.Factory clients, ApiSettings settings,
        ScheduledExecutorService eventLoop, Supplier<HoldMemory> memory, SteadyClock clock,
        PodStanding standing) {
    /** Returns the service, which works by calls to {@code services}. */
    public static ServerServiceDefinition of(List<ServerServiceDefinition> services, CommonApi api,
            ApiSettings settings, ScheduledExecutorService eventLoop) {
        var service = new HoldService(new LocalClient.Factory(services, api), settings, eventLoop,
                () -> new HoldMemory(api.backlog().holds()), new SteadyClock(), api.standing());
        return ServerServiceDefinition.builder(HoldServiceGrpc.getServiceDescriptor())
                .addMethod(HoldServiceGrpc.getHoldMethod(),
                        (call, headers) -> new HoldStream(service, call, headers))
                .build();
    }

    /** How long the cluster may be without a leader before a client gets an error. */
    long patienceNanos() {
        return settings.unaryTimeout().toNanos();
    }
}
