package dev.synod.node.core;

/** Exit statuses of the process, based on {@code sysexits.h}. */
public enum ExitCode {
    // spotless:off
    /** A normal end. */
    OK(0, "the process was stopped normally"),
    /** No memory. The JVM itself exits with this status when its heap is full. */
    OUT_OF_MEMORY(3, """
            out of memory: the heap, buffers outside the heap, or the stack of a thread; give the JVM a \
            larger heap (`-Xmx`), and increase the memory limit of the container by the same amount"""),
    /** Settings. */
    USAGE(64, """
            a setting is invalid; the message names the setting, its value, the allowed values and what to \
            do"""),
    /** The volume's content. */
    DAMAGED(65, "the volume is damaged and cannot be read; replace the member"),
    /** Ports. */
    UNAVAILABLE(69, "a port or socket cannot be opened because another process uses it"),
    /** A bug. */
    SOFTWARE(70, "a bug in Synod: an uncaught exception, or a violated invariant"),
    /** The volume's folder. */
    FOLDER_REFUSED(73, """
            the folder of the volume cannot be used: another process uses it, it contains other files, or \
            its files belong to another user"""),
    /** The disk. */
    DISK(74, """
            the disk failed, or was full when the process could not continue without space; a restart may \
            help"""),
    /** Another release. */
    OUTDATED(76, """
            the cluster uses data formats that this release does not support; install the release of the \
            other members"""),
    /** Files that settings name. */
    CONFIGURATION(78,
            "a file named by a setting cannot be used: certificates, keys, tokens or a file of settings");
    // spotless:on

    private final int status;
    private final String meaning;

    ExitCode(int status, String meaning) {
        this.status = status;
        this.meaning = meaning;
    }

    /** The exit status of the process. */
    public int status() {
        return status;
    }

    /** The meaning, in one line. */
    public String meaning() {
        return meaning;
    }
}
