package dev.synod.node.rpc;

import dev.synod.node.access.Access;
import dev.synod.node.access.CallCheck;
import dev.synod.node.access.CallRule;

/**
 * An entry of {@link Methods}.
 *
 * @param name the full name of the method
 * @param kind decides about the limits of its calls
 * @param repetition whether a call may be sent again after its connection was lost
 * @param rights the rights that its calls need
 */
public record Method(String name, CallKind kind, Repetition repetition, CallRule rights) {
    /** Creates the check of its calls. */
    CallCheck check(Access access) {
        return access.checkOf(rights, repetition == Repetition.READS);
    }

    /** Whether a call whose outcome is unknown may be sent again. */
    public enum Repetition {
        /** Yes, because it only reads. */
        READS,
        /** Only if the field {@code request} has an id, by which the session recognizes the repetition. */
        BY_REQUEST_ID,
        /** No. */
        NEVER
    }
}
