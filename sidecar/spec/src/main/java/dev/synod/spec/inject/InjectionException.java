package dev.synod.spec.inject;

import java.io.Serial;

/** A pod cannot get an agent. The message is for the user, and says what to do. */
public final class InjectionException extends Exception {
    @Serial private static final long serialVersionUID = 1L;

    /** Creates the exception with its message. */
    public InjectionException(String message) {
        super(message);
    }
}
