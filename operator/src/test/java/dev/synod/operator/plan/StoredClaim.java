package dev.synod.operator.plan;

import org.jspecify.annotations.Nullable;

/** A claim in a {@link World}. */
final class StoredClaim {
    final String uid;
    long bytes;
    boolean terminating;
    /** The pod that must restart for its file system to grow; null if there is none. */
    @Nullable String growsAfter;
    int ticksToGrow;
    /** The node that has its volume; null until a pod has used it. */
    @Nullable Integer node;
    Volume volume = new Volume();

    StoredClaim(String uid, long bytes) {
        this.uid = uid;
        this.bytes = bytes;
    }
}
