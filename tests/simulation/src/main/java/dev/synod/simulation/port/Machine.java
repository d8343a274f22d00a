package dev.synod.simulation.port;

import dev.synod.bytes.SeededRandom;
import dev.synod.storage.Disk;
import java.util.UUID;

/**
 * The functions of a machine that its {@link Program} may use. An instance belongs to one run of the process;
 * after the process has ended, every call throws. A crash can happen in any call, as a throwable that the
 * program must not catch.
 */
public interface Machine {
    /** The monotonic clock of the machine. Its rate may be wrong, and it may jump forward. */
    long nowNanos();

    /** The volume of the machine. */
    Disk disk();

    /**
     * Sends a frame, which may get lost. Frames to one receiver over one connection stay in order unless the
     * knobs say otherwise.
     *
     * @param frame must not be changed after this call
     * @param bulk whether to use the connection for snapshots, which has its own order
     */
    void send(UUID to, byte[] frame, boolean bulk);

    /**
     * Requests a call of {@link Program#wake} at this time of {@link #nowNanos}, and cancels the previous
     * request.
     */
    void wakeAt(long localNanos);

    /**
     * Runs {@code work} on the disk thread. Work runs in the given order, each piece after a delay that the
     * disk determines.
     */
    void onDiskThread(DiskWork kind, Runnable work);

    /** Answers the request of a client. */
    void reply(long client, long request, byte[] body);

    /** Answers the command {@code id} of the operator. */
    void answer(long id, AdminOutcome outcome);

    /** The random numbers of this process. */
    SeededRandom random();

    /**
     * Ends the process at once by its own decision, for example after a disk error. It is started again
     * later. This method never returns.
     */
    void halt(String why);

    /**
     * Whether the program should do something unlikely but allowed at the place named {@code id} (BUGGIFY in
     * FoundationDB). A place is enabled in a quarter of the runs, and then returns true in a quarter of the
     * calls. In a batch of runs, each place must return true at least once.
     */
    boolean buggify(String id);

    /** Counts that {@code effect} was carried out, for the table of a batch. */
    void count(String effect);
}
