package dev.synod.spec.inject;

import java.io.Serial;

/** A pod cannot get an agent. The message is for the user, and says what to do. */
public sealed class InjectionException extends Exception {
    @Serial private static final long serialVersionUID = 1L;

    /** Creates the exception with its message. */
    public InjectionException(String message) {
        super(message);
    }

    /** The cluster or binding of the pod is missing, or cannot be used yet. */
    public static final class SourceNotReady extends InjectionException {
        @Serial private static final long serialVersionUID = 1L;

        /** Creates the exception with its message. */
        public SourceNotReady(String message) {
            super(message);
        }
    }
}
