package dev.synod.admin.failure;

/** Ends a command with an exit status and a one-line message, which says what was wrong and what to do. */
public final class CommandException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final ExitStatus status;

    /** Creates it without a cause. */
    public CommandException(ExitStatus status, String message) {
        super(message);
        this.status = status;
    }

    /** Creates it with a cause, which only the debug output shows. */
    public CommandException(ExitStatus status, String message, Throwable cause) {
        super(message, cause);
        this.status = status;
    }

    /** The exit status of the process. */
    public ExitStatus status() {
        return status;
    }
}
