package dev.synod.operator.plan;

/** A pod in a {@link World}. */
final class RunningPod {
    final String uid;
    final String hash;
    String images;
    int ticksToRun = 1;
    boolean terminating;

    RunningPod(String uid, String hash, String images) {
        this.uid = uid;
        this.hash = hash;
        this.images = images;
    }

    boolean running() {
        return ticksToRun <= 0;
    }
}
