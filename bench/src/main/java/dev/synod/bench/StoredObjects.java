package dev.synod.bench;

/** Many objects of one kind, which a cluster stores while it is measured. */
record StoredObjects(Kind kind, int count) {
    /** Synod needs a larger state than its default for more objects. */
    private static final int DEFAULT_STATE_MOST = 10_000;
    private static final int LARGE_STATE_MOST = 100_000;
    private static final int LARGE_STATE_MIB = 256;
    private static final int LARGEST_STATE_MIB = 1_024;

    /** The kind of object. */
    enum Kind {
        /** Keys, each with a value of 256 bytes. */
        KEYS("keys"),
        /** Locks that are held. */
        LOCKS("locks"),
        /** Sessions without a connection. */
        SESSIONS("sessions");

        final String title;

        Kind(String title) {
            this.title = title;
        }
    }

    /** The size of Synod's state that these objects need; 0 for its default. */
    int stateMib() {
        return count > LARGE_STATE_MOST
                ? LARGEST_STATE_MIB
                : count > DEFAULT_STATE_MOST ? LARGE_STATE_MIB : 0;
    }
}
