package dev.synod.node.rpc;

import dev.synod.coordination.v1.AccessServiceGrpc;
import dev.synod.coordination.v1.ElectionServiceGrpc;
import dev.synod.coordination.v1.GroupServiceGrpc;
import dev.synod.coordination.v1.JobServiceGrpc;
import dev.synod.coordination.v1.LockServiceGrpc;
import dev.synod.coordination.v1.OverviewServiceGrpc;
import dev.synod.coordination.v1.SessionServiceGrpc;
import dev.synod.coordination.v1.ValueServiceGrpc;
import io.grpc.BindableService;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.protobuf.services.HealthStatusManager;
import java.util.List;

/**
 * The service grpc.health.v1. The service name "" reports whether the process is alive. It does not depend on
 * a quorum, because restarts of members without a quorum would make the situation worse. The name "ready" and
 * the name of each service report whether the process can serve clients.
 */
final class HealthReport {
    /** The service name for readiness. */
    static final String READY = "ready";

    private static final List<String> NAMES = List.of(READY, SessionServiceGrpc.SERVICE_NAME,
            LockServiceGrpc.SERVICE_NAME, ElectionServiceGrpc.SERVICE_NAME, ValueServiceGrpc.SERVICE_NAME,
            AccessServiceGrpc.SERVICE_NAME, OverviewServiceGrpc.SERVICE_NAME, JobServiceGrpc.SERVICE_NAME,
            GroupServiceGrpc.SERVICE_NAME);

    private final HealthStatusManager statuses = new HealthStatusManager();

    /** Creates the health of a process that is alive but not ready yet. */
    HealthReport() {
        statuses.setStatus(HealthStatusManager.SERVICE_NAME_ALL_SERVICES, ServingStatus.SERVING);
        ready(false);
    }

    /** The gRPC service. */
    BindableService service() {
        return statuses.getHealthService();
    }

    /** Reports whether the process is ready to serve. */
    void ready(boolean ready) {
        for (String name : NAMES) {
            statuses.setStatus(name, ready ? ServingStatus.SERVING : ServingStatus.NOT_SERVING);
        }
    }
}
