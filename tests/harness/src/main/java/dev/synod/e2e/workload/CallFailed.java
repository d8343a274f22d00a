package dev.synod.e2e.workload;

/** A call over HTTP or ZooKeeper's protocol has failed. */
final class CallFailed extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final boolean maybeApplied;

    CallFailed(String message, boolean maybeApplied) {
        super(message);
        this.maybeApplied = maybeApplied;
    }

    /** Whether the call may have taken effect. */
    boolean maybeApplied() {
        return maybeApplied;
    }
}
