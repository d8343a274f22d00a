package dev.synod.e2e.judge;

/** A stored value, and the revision of its last change. */
public record Stored(String value, long revision) {}
