package dev.synod.simulation.port;

/** The kinds of {@link Fault}, and the meaning of the fields for each. */
public enum FaultKind {
    /** The process on target is killed and starts again after the duration. The page cache survives. */
    KILL(FaultFamily.CRASH),
    /** Target loses power, so unsynced data may be lost. It starts again after the duration. */
    POWER_CUT(FaultFamily.CRASH),
    /** Like a power failure, but in the middle of the amount-th disk operation from now. */
    CRASH_AT_DISK(FaultFamily.CRASH),
    /**
     * The same, but counted from the next time target creates, renames or removes a file; 0 is that operation
     * itself.
     */
    CRASH_AT_FILE(FaultFamily.CRASH),
    /**
     * Like a kill, but in the amount-th call of the program to its machine from now, so between two effects.
     */
    CRASH_AT_CALL(FaultFamily.CRASH),
    /** All machines lose power at once. Each starts again at its own time within the duration. */
    POWER_CUT_ALL(FaultFamily.CRASH),

    /** Target passes no events to its process for the duration. */
    PAUSE(FaultFamily.PAUSE),
    /** The process of target runs only every {@code amount} nanoseconds, for the duration. */
    STARVE(FaultFamily.PAUSE),
    /** All machines pass no events to their processes for the duration. */
    PAUSE_ALL(FaultFamily.PAUSE),

    /**
     * A partition with the {@code Partitioner} mode {@code amount % 8}, symmetric if {@code amount >= 8}, for
     * the duration.
     */
    PARTITION(FaultFamily.PARTITION),

    /** The link from target to other delays frames for the duration. */
    CLOG(FaultFamily.CLOG),

    /** The connection between target and other is closed, and both processes notice it. */
    CLOSE_LINK(FaultFamily.CLOSE),

    /** The clock of target runs {@code amount} parts per million fast; a negative amount means slow. */
    CLOCK_RATE(FaultFamily.CLOCK),
    /** The monotonic clock of target jumps forward by the duration. */
    CLOCK_JUMP(FaultFamily.CLOCK),

    /** The disk of target takes {@code amount} times as long for the duration. */
    DISK_SLOW(FaultFamily.SLOW_DISK),
    /** The disk of target completes no operation for the duration. */
    DISK_STUCK(FaultFamily.SLOW_DISK),
    /** Each sync on every disk takes about {@code amount} nanoseconds, for the duration. */
    ALL_DISKS_SLOW(FaultFamily.SLOW_DISK),
    /** No disk completes an operation for the duration, and for up to 300 ms longer. */
    ALL_DISKS_STUCK(FaultFamily.SLOW_DISK),

    /** The disk of target has only {@code amount} bytes of free space for the duration. */
    DISK_FULL(FaultFamily.FULL_DISK),

    /**
     * The amount-th sync on target from now fails. With a duration, a power failure follows after this time.
     */
    SYNC_ERROR(FaultFamily.DISK_ERROR),
    /** The amount-th write on target from now fails. */
    WRITE_ERROR(FaultFamily.DISK_ERROR),
    /** The amount-th read on target from now fails. */
    READ_ERROR(FaultFamily.DISK_ERROR),

    /**
     * A bit on the disk of target changes. If the amount has bit 1, target then loses power, so that the bit
     * is read; with bit 2, it is one of the bytes that were written last.
     */
    BIT_ROT(FaultFamily.ROT),
    /**
     * A sync on target writes its data over other data: the amount-th from now, or, with an amount of 0, the
     * next one that makes a promise durable. A power failure follows as soon as the damage can be detected.
     */
    MISDIRECTED_WRITE(FaultFamily.ROT),
    /** A sync on target writes nothing; otherwise the same. */
    LOST_WRITE(FaultFamily.ROT),

    /** Target starts again after the duration with an empty volume. */
    WIPE(FaultFamily.VOLUME),
    /** The volume of target is copied now, and replaced by this copy after the duration. */
    ROLLBACK(FaultFamily.VOLUME),
    /**
     * Target starts again after the duration with a volume of another cluster that has the same member
     * identity.
     */
    FOREIGN_VOLUME(FaultFamily.VOLUME),

    /**
     * Another machine starts with a copy of the volume of target, while target keeps running without a
     * connection for the duration.
     */
    FORK_LIVE(FaultFamily.IDENTITY),
    /**
     * The process of target stops. Then it and a second process start with the same copy of the volume, both
     * for the duration.
     */
    FORK_STOPPED(FaultFamily.IDENTITY),

    /** The operator stops for the duration and forgets everything that it did not write down. */
    OPERATOR_CRASH(FaultFamily.OPERATOR),
    /** The latch of the operator appears to be missing for the duration, and the operator restarts. */
    LATCH_LOST(FaultFamily.OPERATOR),

    /** The desired number of voters becomes {@code amount}. */
    WANT_VOTERS(FaultFamily.MEMBERSHIP),
    /** The desired number of observers becomes {@code amount}. */
    WANT_OBSERVERS(FaultFamily.MEMBERSHIP),
    /** The operator replaces the target, even if it is healthy. */
    WANT_REPLACED(FaultFamily.MEMBERSHIP),

    /** The operator transfers the leadership to the target. */
    TRANSFER(FaultFamily.TRANSFER),

    /** {@code amount} additional clients send requests to target, spread over the duration. */
    OVERLOAD(FaultFamily.OVERLOAD);

    private final FaultFamily family;

    FaultKind(FaultFamily family) {
        this.family = family;
    }

    /** The family that this kind belongs to. */
    public FaultFamily family() {
        return family;
    }
}
