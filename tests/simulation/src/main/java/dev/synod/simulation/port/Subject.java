package dev.synod.simulation.port;

import dev.synod.bytes.SeededRandom;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a run tests. All methods except for {@link #program} are called once per run, and share nothing. */
public interface Subject {
    /** The knobs of a seed. */
    default Knobs draw(long seed) {
        return Knobs.draw(seed);
    }

    /** Starts the processes that the subject has outside the machines. Called before {@link #program}. */
    default void begin(Outside outside) {}

    /**
     * What the processes outside the machines have not finished in the second phase. They stop when this
     * returns null.
     */
    default @Nullable String unfinished() {
        return null;
    }

    /** How much longer than the members these processes may take in the second phase. */
    default long finishNanos() {
        return 0;
    }

    /** Creates a new process for {@code machine}. {@link Program#start} is called next. */
    Program program(Machine machine, Knobs knobs);

    /** Creates the workload of the clients. {@code random} is for choices that concern the whole run. */
    Workload workload(Knobs knobs, SeededRandom random);

    /** Creates the oracles of the run. */
    List<Oracle> oracles(Knobs knobs);

    /** The message type of a frame, for the counts; a constant such as {@code "ACCEPT"}. */
    String frameType(byte[] frame);

    /** All names that {@link #frameType} can return, so that types that were never sent are reported. */
    List<String> frameTypes();

    /** The names that must be passed to {@link Machine#count} in any large batch. */
    List<String> effects();

    /** The names that are passed to {@link Machine#buggify}. */
    List<String> failpoints();

    /**
     * Whether the receiver of such a frame learns which process of the sender sent it, so that it can
     * recognise an older process.
     */
    default boolean introduces(byte[] frame) {
        return true;
    }

    /**
     * Whether such a frame reports durable data that the sender must never forget, and that the receiver
     * remembers: Promise and Accepted.
     */
    boolean vouches(byte[] frame);
}
