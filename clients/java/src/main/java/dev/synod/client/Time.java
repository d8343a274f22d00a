package dev.synod.client;

/** The clocks of this process. */
interface Time {
    /** The clocks of the system. */
    Time SYSTEM = new Time() {
        @Override
        public long nanos() {
            return System.nanoTime();
        }

        @Override
        public long wallMillis() {
            return System.currentTimeMillis();
        }
    };

    /**
     * Returns the monotonic time, of which only differences have a meaning. It may stop while the machine
     * sleeps.
     */
    long nanos();

    /** Returns the time of day, which only serves to notice that the machine slept. */
    long wallMillis();
}
