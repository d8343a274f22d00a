package dev.synod.node;

/** The kind of sidecar that the clients of a test connect to. Most tests of the API run with both. */
public enum Form {
    MEMBER, AGENT
}
