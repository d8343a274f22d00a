package dev.synod.simulation.port;

import org.jspecify.annotations.Nullable;

/**
 * One event of a run.
 *
 * @param step number of the event
 * @param timeNanos true time
 * @param kind what happened
 * @param machine the machine that it concerns; -1 for none
 * @param peer the other machine; -1 for none
 * @param value depends on the kind; 0 for none
 * @param frame the bytes of a frame for {@link TraceKind#SENT}, {@code LOST} and {@code DELIVERED}, and of
 *     requests and replies of clients; otherwise null. Must not be changed
 * @param detail a text for people; may be empty
 * @param view the current state of the process on the machine, valid until {@link TraceSink#record} returns;
 *     null if no process runs
 */
public record TraceEvent(
        long step,
        long timeNanos,
        TraceKind kind,
        int machine,
        int peer,
        long value,
        byte @Nullable [] frame,
        String detail,
        @Nullable ProgramView view) {}
