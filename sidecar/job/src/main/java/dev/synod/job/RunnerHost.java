package dev.synod.job;

import java.util.function.Consumer;

/** The pod of an {@link HttpRunner}. No method may call the runner, or give its result, before it returns. */
public interface RunnerHost {
    /** How far the pod has stopped. It passes the stages in this order. */
    enum Stage {
        SERVING,
        /** The current run may still end. */
        FINISHING,
        /** The time of {@code finish-within} is over. */
        OUT_OF_TIME,
        /** The agent is about to end too. */
        ENDING
    }

    /** The part of the pod in its election. */
    enum Role {
        LEADER,
        /** It still leads, while it drains its connections. */
        LEAVING,
        STANDBY,
        UNKNOWN
    }

    /** Returns the identity of its session. */
    String identity();

    /** Returns the time of a monotonic clock. */
    long nowNanos();

    /** Returns the time of day. */
    long nowSeconds();

    /** Returns the rest of the session's guarantee; 0 or less if there is none. */
    long guaranteedNanos();

    /** Returns the stage. The runner must advance after a change. */
    Stage stage();

    /** Starts a hold, with a new session if the previous stream has ended. */
    void hold();

    /** Drops the current hold. */
    void drop(Report report);

    /** Closes the session. The runner starts nothing after that. */
    void retire();

    /** Reads the record of the job; {@link JobRecord#NONE} if that fails. */
    void read(Consumer<JobRecord> found);

    /** Finds the role of the pod. */
    void role(Consumer<Role> found);

    /** Checks the application. The result is why it can take no run, or empty. */
    void check(Consumer<String> checked);

    /**
     * Sends the request of the granted run. The outcome is NOT_STARTED if nothing was sent, and LOST if the
     * connection broke. Returns an action that closes the connection.
     */
    Runnable send(Consumer<Report> answered);

    /** Closes the sending half of the connection of the open request. The server can still answer. */
    void signal();

    /** Returns whether the last answer has said that the work is complete, although it had its signal. */
    boolean isMarkedFinished();

    /** Reports to the cluster that the run with this token does not stop. That may fail unnoticed. */
    void reportStuck(long token);

    /** Logs a warning. */
    void warn(String message);
}
