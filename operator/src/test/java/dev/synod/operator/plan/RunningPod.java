package dev.synod.operator.plan;

import dev.synod.operator.plan.Observed.SidecarState;

/** A pod in a {@link World}. */
final class RunningPod {
    /** How the image of a sidecar behaves. */
    enum Image {
        GOOD, NEWER, TOO_OLD, MISSING, CRASHING, SILENT;

        boolean works() {
            return this == GOOD || this == NEWER;
        }
    }

    final String uid;
    final String hash;
    String images;
    int ticksToRun = 1;
    boolean terminating;
    Image image = Image.GOOD;
    /** Whether it waits for a node. */
    boolean pending;
    /** Whether its node is lost, so that it neither responds nor ends. */
    boolean cutOff;

    RunningPod(String uid, String hash, String images) {
        this.uid = uid;
        this.hash = hash;
        this.images = images;
    }

    boolean running() {
        return sidecar() == SidecarState.RUNNING && !cutOff && image != Image.SILENT;
    }

    SidecarState sidecar() {
        if (ticksToRun > 0 || pending || image == Image.MISSING) {
            return SidecarState.NOT_YET;
        }
        return image == Image.CRASHING ? SidecarState.FAILING : SidecarState.RUNNING;
    }
}
