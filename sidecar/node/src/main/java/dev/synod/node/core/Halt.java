package dev.synod.node.core;

import org.jspecify.annotations.Nullable;

/**
 * Ends the process immediately after a failure that forbids further messages and writes. In the real process,
 * the call does not return. In tests it returns, and the node sends and writes nothing more.
 */
public interface Halt {
    /**
     * Ends the process. Any thread may call it, also several at the same time.
     *
     * @param code the exit status
     * @param message the failure, for the log
     * @param cause the exception; null if there is none
     */
    void halt(ExitCode code, String message, @Nullable Throwable cause);
}
