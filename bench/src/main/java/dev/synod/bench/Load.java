package dev.synod.bench;

/**
 * A load. Its clients start their next operation when the previous one has ended, or at a fixed rate.
 *
 * @param clients the number of sessions, spread over the members; a single one is connected to a follower,
 *     like most applications
 * @param underWay the number of parallel operations of all clients, unless the rate is fixed
 * @param names the number of locks or values that they share
 * @param rate how many operations start in a second; 0 if each starts when the previous one has ended
 */
record Load(Work work, int clients, int underWay, int names, int rate) {
    /** The number of values for reads and writes. */
    static final int VALUES = 1_000;

    Load(Work work, int clients, int underWay, int names) {
        this(work, clients, underWay, names, 0);
    }

    Load withNames(int count) {
        return new Load(work, clients, underWay, count, rate);
    }

    Load atRate(int perSecond) {
        return new Load(work, clients, underWay, names, perSecond);
    }

    boolean hasFixedRate() {
        return rate > 0;
    }

    /** The kind of operation. */
    enum Work {
        /** A lock is acquired and released. */
        LOCK,
        /** A leader resigns, and another candidate is notified that it leads. */
        LEAD,
        /** 256 bytes are written, and all clients, which watch this value, are notified. */
        WATCH,
        /** The clients are idle. Each second counts as an operation. */
        IDLE,
        /** 256 bytes are written. */
        WRITE,
        /** 256 bytes are read with a linearizable read. */
        READ
    }
}
