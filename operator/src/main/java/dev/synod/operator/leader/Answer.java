package dev.synod.operator.leader;

/** The latest answer of an agent to the question whether its pod leads. */
enum Answer {
    /** The operator has not asked yet, or cannot ask. */
    NONE,
    /** There was no valid answer in time. */
    SILENT,
    /** Another pod answered at this address. */
    STRANGER,
    /** Yes. */
    LEADING,
    /** No: the pod waits for its turn, does not campaign, or has resigned. */
    STANDBY,
    /** No: the application fails the check of the agent. */
    UNHEALTHY,
    /** No: the agent cannot campaign. */
    UNAVAILABLE;

    boolean isNo() {
        return this == STANDBY || this == UNHEALTHY || this == UNAVAILABLE;
    }
}
