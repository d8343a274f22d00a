package dev.synod.client;

import com.google.protobuf.Empty;
import dev.synod.coordination.v1.ReadOptions;

/** How recent the result of a read must be. */
public final class ReadLevel {
    private static final ReadLevel LINEARIZABLE = new ReadLevel(ReadOptions.getDefaultInstance());
    private static final ReadLevel STALE =
            new ReadLevel(ReadOptions.newBuilder().setStale(Empty.getDefaultInstance()).build());

    private final ReadOptions proto;

    private ReadLevel(ReadOptions proto) {
        this.proto = proto;
    }

    /**
     * The result contains everything that was acknowledged before the read began. The sidecar asks a quorum.
     * This is the default.
     */
    public static ReadLevel linearizable() {
        return LINEARIZABLE;
    }

    /**
     * The result contains everything up to {@code revision}, a number that writes and lists return. The
     * sidecar asks no quorum.
     */
    public static ReadLevel atLeast(long revision) {
        return new ReadLevel(ReadOptions.newBuilder().setAtLeastRevision(revision).build());
    }

    /** The result comes from the sidecar's copy, which may be stale. */
    public static ReadLevel stale() {
        return STALE;
    }

    ReadOptions proto() {
        return proto;
    }
}
