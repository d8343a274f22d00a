package dev.synod.job;

/** A setting of a job is invalid. The message is for the user. */
public final class InvalidJobException extends Exception {
    private static final long serialVersionUID = 1;

    InvalidJobException(String message) {
        super(message);
    }
}
