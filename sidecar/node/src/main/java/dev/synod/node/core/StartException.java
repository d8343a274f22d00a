package dev.synod.node.core;

/** A member or agent cannot start. The message gives the reason, the wrong value and what to do. */
public final class StartException extends Exception {
    private static final long serialVersionUID = 1L;

    private final ExitCode code;

    /** Creates an exception for a failed start. */
    public StartException(ExitCode code, String message) {
        super(message);
        this.code = code;
    }

    /** Creates an exception for a failed start. */
    public StartException(ExitCode code, String message, Throwable cause) {
        super(message, cause);
        this.code = code;
    }

    /** The exit status of the process. */
    public ExitCode code() {
        return code;
    }
}
