package dev.synod.simulation.port;

import java.util.UUID;

/**
 * The program that runs on a machine: one process of a member. The simulation calls it from one thread, one
 * call at a time, and does not know how it works.
 *
 * <p>Any call may end in a crash: the simulation throws from a disk operation or from a call of
 * {@link Machine}. The program must not catch this, and is never called again, except for {@link #view()}.
 * Any other exception fails the run.
 */
public interface Program {
    /** Starts the process on the volume of its machine. Called once, before all other methods. */
    void start();

    /**
     * A frame from a peer has arrived. It may be late, duplicated or damaged.
     *
     * @param from the sender according to the connection; the frame may contain another one
     * @param frame must not be changed
     */
    void received(UUID from, byte[] frame);

    /** The peer {@code peer} has closed the connection. */
    void linkClosed(UUID peer);

    /** The time that was set with {@link Machine#wakeAt} has come. */
    void wake();

    /**
     * A client sends a request, over a connection that loses nothing but may be closed. The program answers
     * with {@link Machine#reply}. A client may send a request with the same number again, to this or another
     * member.
     */
    void request(long client, long request, byte[] body);

    /**
     * The operator sends a command. The program answers with {@link Machine#answer}, in any order, or not at
     * all.
     */
    void admin(long id, Admin command);

    /**
     * The current state for oracles, valid until the next call. After a crash, it is the last state of the
     * process.
     */
    ProgramView view();
}
