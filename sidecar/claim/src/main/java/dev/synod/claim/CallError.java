package dev.synod.claim;

import org.jspecify.annotations.Nullable;

/**
 * The error of one call, in the terms of the native API.
 *
 * @param code the name of the status code of gRPC
 * @param reason the name of the {@code ErrorReason} without its prefix; empty for an error of the transport
 * @param cause the name of the {@code Cause} of a lost claim; otherwise empty
 * @param maybeApplied whether the sidecar says that the call may have taken effect
 * @param exception the original, from which the owner makes its own error
 */
public record CallError(String code, String reason, String cause, boolean maybeApplied,
        @Nullable Throwable exception) {
    /** What an error means for a claim. */
    enum Kind {
        /** A leader, a member or a connection has changed. */
        TEMPORARY,
        /** The sidecar has too many calls. */
        OVERLOADED,
        /** The connection has too many calls of this kind. */
        CONNECTION_FULL,
        /** The cluster refuses commands until it is repaired. Sessions keep their claims. */
        NEEDS_REPAIR,
        /** The token is not accepted, perhaps only while it is being replaced. */
        UNAUTHENTICATED,
        /** Others held the lock for the whole wait. */
        TIMED_OUT,
        /** Others use the lock as another kind, or in an older cluster with another number of permits. */
        OTHER_KIND,
        /** The claim does not exist, or cannot exist. */
        ABSENT,
        /** The client does not have the right to hold. */
        DENIED,
        /** Any other refusal. */
        OTHER
    }

    Kind kind() {
        return switch (reason) {
            case "REQUEST_ACKNOWLEDGED", "SESSION_NOT_ATTACHED" -> Kind.TEMPORARY;
            case "FENCING_TOKEN_STALE" -> Kind.TEMPORARY; // the owner has a newer grant to release
            // A member withdraws the claims whose calls it has lost.
            case "CLAIM_LOST" -> cause.equals("CANCELLED") ? Kind.TEMPORARY : Kind.ABSENT;
            case "OVERLOADED", "TOO_MANY_OUTSTANDING", "SLOW_CONSUMER" -> Kind.OVERLOADED;
            case "CONNECTION_LIMIT" -> Kind.CONNECTION_FULL;
            case "STATE_DIVERGED", "DEFECT" -> Kind.NEEDS_REPAIR;
            case "LOCK_WAIT_TIMEOUT" -> Kind.TIMED_OUT;
            case "LOCK_KIND_MISMATCH" -> Kind.OTHER_KIND;
            case "LOCK_NOT_HELD", "CANDIDATE_NOT_FOUND" -> Kind.ABSENT;
            case "SESSION_EXPIRED", "SESSION_NOT_FOUND" -> Kind.ABSENT;
            default -> switch (code) {
                case "UNAVAILABLE", "CANCELLED", "UNKNOWN", "INTERNAL", "DEADLINE_EXCEEDED" -> Kind.TEMPORARY;
                case "RESOURCE_EXHAUSTED" -> Kind.NEEDS_REPAIR;
                case "UNAUTHENTICATED" -> Kind.UNAUTHENTICATED;
                case "INVALID_ARGUMENT" -> Kind.ABSENT;
                case "PERMISSION_DENIED" -> Kind.DENIED;
                default -> Kind.OTHER;
            };
        };
    }

    /** Whether the same call may succeed in a moment. */
    public boolean isTemporary() {
        return kind() == Kind.TEMPORARY || lacksRoom();
    }

    /** Whether other calls have used up a limit of the connection or the sidecar. */
    boolean lacksRoom() {
        return kind() == Kind.OVERLOADED || kind() == Kind.CONNECTION_FULL;
    }

    /** Whether the cluster refuses the call until it is repaired, for example while it is full. */
    public boolean needsRepair() {
        return kind() == Kind.NEEDS_REPAIR;
    }

    /** Whether the access rules do not allow the call. */
    public boolean isDenial() {
        return reason.equals("PERMISSION_DENIED");
    }

    /** Whether only the claim of this call has ended, so that a new one may succeed. */
    public boolean isAboutOneClaim() {
        return reason.equals("CLAIM_LOST") || kind() == Kind.OTHER_KIND;
    }

    /** Whether the call may have taken effect, or may still do so. */
    public boolean hasUnknownOutcome() {
        boolean wasTurnedAway = code.equals("UNAVAILABLE") && !reason.isEmpty(); // by a sidecar, which knows
        return maybeApplied || kind() == Kind.TEMPORARY && !wasTurnedAway || code.equals("INTERNAL");
    }
}
