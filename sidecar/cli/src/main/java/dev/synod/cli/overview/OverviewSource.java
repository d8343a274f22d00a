package dev.synod.cli.overview;

import dev.synod.admin.failure.CallFailure;
import dev.synod.admin.failure.CommandException;
import dev.synod.cli.sidecar.SidecarConnection;
import dev.synod.cli.sidecar.StuckViews;
import dev.synod.coordination.v1.GetOverviewRequest;
import dev.synod.coordination.v1.GetOverviewResponse;
import dev.synod.coordination.v1.OverviewSelection;
import io.grpc.StatusRuntimeException;

/** Reads overviews of one cluster, on one thread at a time. */
public interface OverviewSource {
    /**
     * Reads the current overview.
     *
     * @throws CommandException if there is none; a later call may succeed
     */
    GetOverviewResponse read(OverviewSelection selection);

    /** Reads the first items of each list. */
    default GetOverviewResponse read() {
        return read(OverviewSelection.getDefaultInstance());
    }

    /** Shows stuck work with commands that reach the same cluster. */
    default StuckViews stuckViews() {
        return new StuckViews("synodctl", "");
    }

    /** This source with other commands for stuck work. */
    default OverviewSource with(StuckViews views) {
        return new OverviewSource() {
            @Override
            public GetOverviewResponse read(OverviewSelection selection) {
                return OverviewSource.this.read(selection);
            }

            @Override
            public StuckViews stuckViews() {
                return views;
            }
        };
    }

    /** Asks a member or an agent for the names with a prefix. */
    static OverviewSource of(SidecarConnection sidecar, String prefix) {
        return selection -> {
            try {
                return sidecar.overview().getOverview(
                        GetOverviewRequest.newBuilder().setPrefix(prefix).setSelection(selection).build());
            } catch (StatusRuntimeException e) {
                sidecar.reconnect();
                CallFailure failure = CallFailure.of(e);
                throw new CommandException(failure.status(), failure.message(), e);
            }
        };
    }
}
