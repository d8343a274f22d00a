package dev.synod.client;

/** Whether a fencing token is still valid. */
public enum TokenState {
    /** The lock or leadership with this token is still held. */
    VALID,
    /** The lock or leadership with this token has ended, or the token was never granted for this name. */
    STALE,
    /** The cluster has not reached this number yet, so the token comes from another cluster. */
    UNKNOWN
}
