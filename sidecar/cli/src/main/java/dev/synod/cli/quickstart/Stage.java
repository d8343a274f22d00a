package dev.synod.cli.quickstart;

import dev.synod.cli.dev.ProgressWait;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The environment of the quickstart: a cluster, and ways to stop and restart its members. For one thread. */
interface Stage {
    /**
     * Digest of a member's complete state.
     *
     * @param member its name
     * @param applied index of the last entry in it
     */
    record Digest(String member, long applied, long revision, long digest) {}

    /** Title of the first step. */
    String title();

    /** Returns when the cluster works, with the time that this took. Prints its members. */
    Duration start(Figures figures, Report report) throws IOException, InterruptedException;

    /** Three addresses of sidecars for applications, as {@code host:port}. */
    List<String> endpoints();

    /** Name of the leader; null if there is none. */
    @Nullable
    String leader();

    /** Describes for people how {@link #kill} ends a member. */
    String weapon(String member);

    /** Ends a member at once, so that it cannot transfer the leadership. */
    void kill(String member);

    /** Restarts a killed member, and returns when it has caught up. */
    void bringBack(String member) throws InterruptedException;

    /** Current memory use of the members; empty if it cannot be measured. */
    List<Figures.Footprint> footprints();

    /** Whether {@link #digests} returns any. */
    boolean comparesStates();

    /** Digests of all members, taken one after the other; empty if the quickstart may not ask for them. */
    List<Digest> digests();

    /** Where the logs are, for the message of a failure. */
    String whereLogsAre();

    /** Waits for one step, and fails after a time. */
    default void await(String what, Duration patience, BooleanSupplier condition)
            throws InterruptedException {
        new ProgressWait(what, patience).until(condition, this::whereLogsAre);
    }

    /** Prints lines for people. */
    interface Report {
        /** Prints one line, formatted as by {@link String#format}. */
        void say(String format, Object... values);
    }
}
