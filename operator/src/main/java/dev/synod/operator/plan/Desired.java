package dev.synod.operator.plan;

import dev.synod.spec.SidecarMemory;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The parts of the spec on which steps depend.
 *
 * @param voters 1, 3, 5 or 7
 * @param observers 0 to 64
 * @param volumeBytes size of each volume
 * @param stateBytes size of the replicated state
 * @param adopt whether volumes of an earlier cluster are adopted
 * @param voterHash hash of the desired pods of voters, without the application's images
 * @param observerHash the same for observers
 * @param appImages images of the application's containers, as one text
 * @param image the image of the sidecar
 * @param paused whether the operator must not change anything
 * @param replace a member to replace by one with an empty volume and a new identity; done when the
 *     configuration no longer contains it
 * @param recoverFrom a member from whose volume to create a new cluster after the quorum was permanently lost
 * @param firstRevision the revision at which a new cluster starts
 * @param restore the generation of the spec if a new cluster starts from a backup, and else empty
 * @param hibernate whether all pods are to be stopped
 * @param replaceLostAfter how long the node of a local volume may be gone; null for no limit
 * @param memberAgentsMax the most agents of each member
 */
public record Desired(
        int voters, int observers, long volumeBytes, long stateBytes, boolean adopt, String voterHash,
        String observerHash, String appImages, String image, boolean paused, @Nullable UUID replace,
        @Nullable UUID recoverFrom, FirstRevision firstRevision, OptionalLong restore, boolean hibernate,
        @Nullable Duration replaceLostAfter, int memberAgentsMax) {
    /**
     * Space for the log, for its preallocated files and for the file system itself, independent of the state.
     */
    private static final long LOG_BYTES = 64 << 20;

    /** A volume keeps two snapshots while a third one is written or received. */
    private static final int SNAPSHOTS = 3;

    /** Without a restore and without a hibernation. */
    public Desired(int voters, int observers, long volumeBytes, long stateBytes, boolean adopt,
            String voterHash, String observerHash, String appImages, String image, boolean paused,
            @Nullable UUID replace, @Nullable UUID recoverFrom, FirstRevision firstRevision) {
        this(voters, observers, volumeBytes, stateBytes, adopt, voterHash, observerHash, appImages, image,
                paused, replace, recoverFrom, firstRevision, OptionalLong.empty(), false, null,
                SidecarMemory.AGENTS_DEFAULT);
    }

    /**
     * The minimum size of a volume for a state of this size. docs/internals/storage.md explains what needs
     * the space.
     */
    public static long volumeBytesFor(long stateBytes) {
        return SNAPSHOTS * stateBytes + LOG_BYTES;
    }

    /** Returns the same with volumes that keep their size. */
    public Desired withoutGrowth() {
        return new Desired(voters, observers, 0, stateBytes, adopt, voterHash, observerHash, appImages, image,
                paused, replace, recoverFrom, firstRevision, restore, hibernate, replaceLostAfter,
                memberAgentsMax);
    }

    /** Returns the same without the pause. */
    public Desired resumed() {
        return new Desired(voters, observers, volumeBytes, stateBytes, adopt, voterHash, observerHash,
                appImages, image, false, replace, recoverFrom, firstRevision, restore, hibernate,
                replaceLostAfter, memberAgentsMax);
    }

    /** Hash of the desired pods of a set. */
    String hash(PodSet set) {
        return set == PodSet.VOTERS ? voterHash : observerHash;
    }
}
