package dev.synod.claim;

/**
 * Decides whether work may use the rest of its guarantee after the stream of its session has ended.
 *
 * <p>If a client has named its socket, its sidecar treats a broken connection as the death of the client, and
 * ends the session after the grace time. To the client, the same break looks like the death of the sidecar,
 * after which the session lasts for its TTL. After a reset both are alive. So the client needs proof:
 *
 * <ol>
 *   <li>The guarantee stays if the sidecar has ended the stream itself, but not the session.
 *   <li>It stays if the client has named no socket, or the sidecar sees another one, as behind a proxy.
 *   <li>It stays if the port of the sidecar refuses connections, or if the session is attached again.
 *   <li>Without such proof, it ends early in the grace time. The rest of that time is for stopping the work.
 * </ol>
 *
 * <p>There is one instance for each stream. All methods run on the event loop of the client.
 */
public final class Disconnect {
    /** The grace time of the stream {@code Hold}, and the default of other sessions. */
    public static final long GRACE_NANOS = 500_000_000;

    /** A process that dies may close its port a moment after its connections. */
    private static final long PROBE_NANOS = 20_000_000;

    /** The client of the stream. */
    public interface Owner {
        /** Returns the time of a monotonic clock. */
        long nowNanos();

        /** Runs {@code task} on the event loop after a delay, and returns an action that cancels it. */
        Runnable schedule(long delayNanos, Runnable task);

        /** Tries a new connection, and returns whether nothing listens at the address of the sidecar. */
        boolean isRefused();

        /** Receives the decision. Without the guarantee, all work must stop at once. */
        void decided(boolean keepsGuarantee);
    }

    private final Owner owner;
    private final boolean attachesAgain;
    private final long proofNanos;
    private boolean isDirect;
    private Runnable cancelProbe = () -> {};

    private Disconnect(Owner owner, boolean attachesAgain, long proofNanos) {
        this.owner = owner;
        this.attachesAgain = attachesAgain;
        this.proofNanos = proofNanos;
    }

    /** For a stream of {@code Hold}, whose work ends in any case. */
    public static Disconnect ofHolds(Owner owner) {
        return new Disconnect(owner, false, GRACE_NANOS / 5);
    }

    /** For a stream of {@code AttachSession}. It waits longer, because a new attachment saves the work. */
    public static Disconnect ofAttachment(long graceNanos, Owner owner) {
        return new Disconnect(owner, true, graceNanos / 2);
    }

    /** The client has named its socket. */
    public void socketNamed() {
        isDirect = true;
    }

    /** The sidecar has reported that it sees another socket. One before 0.10.0 never reports that. */
    public void socketDiffers() {
        isDirect = false;
    }

    /** The stream has ended with this error, and the client has not cancelled it. */
    public void streamEnded(CallError error) {
        if (!attachesAgain && !leavesSession(error)) {
            owner.decided(false);
        } else if (isDirect && error.reason().isEmpty()) {
            probe(owner.nowNanos());
        } else {
            owner.decided(true);
        }
    }

    /** The session is attached over another stream, or has ended. No decision follows. */
    public void cancel() {
        isDirect = false;
        cancelProbe.run();
    }

    /** After other errors of {@code Hold}, the session may have been closed. */
    private static boolean leavesSession(CallError error) {
        return switch (error.reason()) {
            case "SIDECAR_UNAVAILABLE", "DRAINING", "NO_LEADER" -> true;
            case "" -> error.code().equals("UNAVAILABLE");
            default -> false;
        };
    }

    private void probe(long brokenNanos) {
        if (owner.isRefused()) {
            owner.decided(true);
            return;
        }
        long leftNanos = proofNanos - (owner.nowNanos() - brokenNanos);
        if (leftNanos <= 0) {
            owner.decided(false);
        } else {
            cancelProbe = owner.schedule(Math.min(leftNanos, PROBE_NANOS), () -> probe(brokenNanos));
        }
    }
}
