package dev.synod.bytes;

/**
 * Bytes from a peer or a disk are malformed. It has no stack trace, because readers always catch it and a
 * peer may send many malformed frames.
 */
public final class MalformedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final boolean later;

    /**
     * @param what the problem
     */
    public MalformedException(String what) {
        this(what, false);
    }

    private MalformedException(String what, boolean later) {
        super(what, null, false, false);
        this.later = later;
    }

    /**
     * The bytes are intact, but only a later release can read them.
     *
     * @param what the message, which names the release to install
     */
    public static MalformedException ofLaterRelease(String what) {
        return new MalformedException(what, true);
    }

    /** Whether a later release can read the bytes. */
    public boolean isOfLaterRelease() {
        return later;
    }
}
