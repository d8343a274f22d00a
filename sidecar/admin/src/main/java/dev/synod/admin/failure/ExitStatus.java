package dev.synod.admin.failure;

/**
 * The exit statuses of {@code synodctl}, which follow {@code sysexits.h}. A command that runs a child process
 * exits with the status of the child, which can have the same values.
 */
public enum ExitStatus {
    /** Success. */
    OK(0, "done"),
    /** The requested object does not exist, or a condition does not hold. */
    NO(1, "the requested object does not exist, or a condition does not hold"),
    /** The command line is invalid. */
    USAGE(64, "the command line is invalid; the message says why"),
    /** A volume, backup or file is damaged, or has the wrong content. */
    DATA(65, "a volume, backup or file is damaged, or has the wrong content"),
    /** No sidecar answers, or the cluster has no quorum. */
    UNAVAILABLE(69, "no sidecar answers, or the cluster has no quorum"),
    /** A bug. */
    SOFTWARE(70, "a bug in Synod; please report it"),
    /** The file or folder for the output cannot be created or written. */
    CANNOT_CREATE(73, "the file or folder for the output cannot be created or written"),
    /** Reading or writing failed. */
    IO(74, "reading or writing failed"),
    /** The lock is held by another client, or the time to wait ran out. */
    BUSY(75, "the lock is held by another client, or the time to wait ran out"),
    /** The lock or leadership was lost while the child ran. */
    LOST(76, "the lock or leadership was lost while the command ran"),
    /** Permission denied. */
    DENIED(77, "permission denied"),
    /** A configuration file is invalid. */
    CONFIGURATION(78, "a configuration file is invalid; the message says where"),
    /**
     * The program that reads standard output has ended, as {@code head} does. Shells use this status for
     * SIGPIPE.
     */
    PIPE_CLOSED(141,
            "the program that reads the output has ended, as head does; no error is printed");

    private final int status;
    private final String meaning;

    ExitStatus(int status, String meaning) {
        this.status = status;
        this.meaning = meaning;
    }

    /** The exit status as a number. */
    public int status() {
        return status;
    }

    /** The meaning in one line, for the documentation. */
    public String meaning() {
        return meaning;
    }
}
