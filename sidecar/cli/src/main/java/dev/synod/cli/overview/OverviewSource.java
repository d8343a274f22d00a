package dev.synod.cli.overview;

import dev.synod.admin.failure.CallFailure;
import dev.synod.admin.failure.CommandException;
import dev.synod.cli.sidecar.SidecarConnection;
import dev.synod.cli.sidecar.StuckViews;
import dev.synod.coordination.v1.GetOverviewRequest;
import dev.synod.coordination.v1.GetOverviewResponse;
import io.grpc.StatusRuntimeException;

/** Reads overviews of one cluster, on one thread at a time. */
public interface OverviewSource {
    /**
     * Reads the current overview.
     *
     * @throws CommandException if there is none; a later call may succeed
     */
    GetOverviewResponse read();

    /** Shows stuck work with commands that reach the same cluster. */
    default StuckViews stuckViews() {
        return new StuckViews("synodctl", "");
    }

    /** This source with other commands for stuck work. */
    default OverviewSource with(StuckViews views) {
        return new OverviewSource() {
            @Override
            public GetOverviewResponse read() {
                return OverviewSource.this.read();
            }

            @Override
            public StuckViews stuckViews() {
                return views;
            }
        };
    }

    /** Asks a member or an agent for the names with a prefix. */
    static OverviewSource of(SidecarConnection sidecar, String prefix) {
        GetOverviewRequest request = GetOverviewRequest.newBuilder().setPrefix(prefix).build();
        return () -> {
            try {
                return sidecar.overview().getOverview(request);
            } catch (StatusRuntimeException e) {
                sidecar.reconnect();
                CallFailure failure = CallFailure.of(e);
                throw new CommandException(failure.status(), failure.message(), e);
            }
        };
    }
}
