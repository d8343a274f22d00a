package dev.synod.node.access;

/** What happens to a request that no rule allows. */
public enum Mode {
    /** There are no rules, so the request is served. */
    OPEN,
    /** The request is served, and the audit log says that it would be refused. */
    AUDIT,
    /** The request is refused. */
    ENFORCE
}
