package dev.synod.e2e.judge;

/** What the {@link Judge} checks in a history. */
public enum Check {
    /** One order explains every answer about values, and respects real time. */
    VALUES("values are linearizable"),
    /** The tokens of a lock or an election increase with each grant, and are never used twice. */
    TOKENS("fencing tokens increase"),
    /** No two clients believe at the same time that they hold a lock or lead; a token has one leader. */
    HOLDERS("no two holders at once"),
    /** Each holder finds the writes of the previous one. This needs no clock. */
    STORES("holders find earlier writes"),
    /** Nobody is granted a claim while it is guaranteed to another client. */
    GUARANTEES("no two guarantees overlap"),
    /** A session ends only after its guarantee, or when its client closes it. */
    SESSIONS("no session ends within its guarantee"),
    /** Nobody sees the value of a write that failed without {@code maybe_applied}. */
    DENIED_WRITES("a denied write has no effect");

    private final String claim;

    Check(String claim) {
        this.claim = claim;
    }

    /** What holds if the check passes. */
    public String claim() {
        return claim;
    }
}
