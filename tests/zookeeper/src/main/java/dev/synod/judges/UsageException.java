package dev.synod.judges;

/** The command line or a file of the judges is invalid; the message says why and what is allowed. */
final class UsageException extends Exception {
    private static final long serialVersionUID = 1;

    UsageException(String message) {
        super(message);
    }
}
