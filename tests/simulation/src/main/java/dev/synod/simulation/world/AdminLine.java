package dev.synod.simulation.world;

import dev.synod.simulation.port.Admin;
import dev.synod.simulation.port.AdminOutcome;
import org.jspecify.annotations.Nullable;

/**
 * The connection of the operator to the administration ports of members: one command at a time, which is
 * answered, times out, or is forgotten.
 */
final class AdminLine {
    private static final long LATENCY_NANOS = 1_000_000;
    private static final long UNREAD = -3;

    /** The maximum number of operators; each has its own connection. */
    static final int LINES_MAX = 2;

    private final World world;
    private long ids;
    private long open;
    private @Nullable Reader reader;

    /** Receives an answer. */
    interface Reader {
        /** {@code outcome} is null if there was no answer. */
        void read(@Nullable AdminOutcome outcome);
    }

    /**
     * @param number distinguishes the connections, from 0
     */
    AdminLine(World world, int number) {
        this.world = world;
        this.ids = number;
    }

    /** Whether a command is waiting for its answer. */
    boolean isBusy() {
        return open != 0;
    }

    /** Sends a command and returns its number. */
    long send(SimMachine machine, Admin command, long timeoutNanos, Reader readsAnswer) {
        ids += LINES_MAX;
        long id = ids;
        open = id;
        reader = readsAnswer;
        deliver(machine, id, command);
        world.at(world.nowNanos() + timeoutNanos, () -> close(id, null));
        return id;
    }

    /** Sends a command for which nobody waits. */
    void sendUnread(SimMachine machine, Admin command) {
        deliver(machine, UNREAD, command);
    }

    private void deliver(SimMachine machine, long id, Admin command) {
        world.at(world.nowNanos() + LATENCY_NANOS, () -> {
            SimProcess process = machine.process();
            if (process != null) {
                process.admin(id, command);
            }
        });
    }

    /** A member has answered. */
    void answered(long id, AdminOutcome outcome) {
        world.at(world.nowNanos() + LATENCY_NANOS, () -> close(id, outcome));
    }

    private void close(long id, @Nullable AdminOutcome outcome) {
        Reader waiting = reader;
        if (id == open && waiting != null) {
            forget();
            waiting.read(outcome);
        }
    }

    /** Forgets the command that waits. */
    void forget() {
        open = 0;
        reader = null;
    }
}
