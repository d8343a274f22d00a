package dev.synod.floods;

/**
 * One way to overload members.
 *
 * @param name the name for the command line
 * @param sent a short description of its requests
 * @param endsMembers whether it kills and restarts the members itself, so that they are not checked meanwhile
 * @param run sends all requests
 */
record Flood(String name, String sent, boolean endsMembers, Run run) {
    /** A flood that the members must withstand without an interruption. */
    Flood(String name, String sent, Run run) {
        this(name, sent, false, run);
    }

    /** Sends the requests of a flood. */
    interface Run {
        /**
         * Sends everything.
         *
         * @param tally counts the results
         */
        void to(Members members, Tally tally) throws Exception;
    }
}
