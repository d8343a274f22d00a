package dev.synod.job;

/** A setting of a job is invalid. The message is for the user. */
public final class InvalidJobException extends Exception {
    private static final long serialVersionUID = 1;

    /** The message says what is wrong, and what to do. */
    public InvalidJobException(String message) {
        super(message);
    }

    InvalidJobException(String message, InvalidJobException cause) {
        super(message, cause);
    }
}
