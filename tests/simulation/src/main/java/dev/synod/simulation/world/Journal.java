package dev.synod.simulation.world;

import dev.synod.bytes.SeededRandom;
import dev.synod.simulation.port.Counters;
import dev.synod.simulation.port.ProgramView;
import dev.synod.simulation.port.TraceEvent;
import dev.synod.simulation.port.TraceKind;
import dev.synod.simulation.port.TraceSink;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/**
 * Records all events: in a running hash, so that two runs can be compared, in the counters, and in the trace,
 * if there is one. It also has the true time and the number of the current event, which are part of every
 * record.
 */
final class Journal {
    private static final VarHandle LONGS =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long FACTOR = 0x9E3779B97F4A7C15L;

    private final Counters counters = new Counters();
    private final @Nullable TraceSink sink;
    private long hash;
    private long step;
    private long nowNanos;

    Journal(@Nullable TraceSink sink) {
        this.sink = sink;
    }

    /** The next event happens at {@code timeNanos}. */
    void step(long timeNanos) {
        step++;
        nowNanos = timeNanos;
    }

    /** The number of the current event. */
    long step() {
        return step;
    }

    /** True time. */
    long nowNanos() {
        return nowNanos;
    }

    /** The running hash of all records. */
    long hash() {
        return hash;
    }

    /** The counts. */
    Counters counters() {
        return counters;
    }

    /** Whether there is a trace, so that texts for it are needed. */
    boolean isTraced() {
        return sink != null;
    }

    /** Records an event without bytes. */
    void note(TraceKind kind, int machine, int peer, long value, String detail, @Nullable ProgramView view) {
        mix(kind, machine, peer, value);
        if (sink != null) {
            sink.record(new TraceEvent(step, nowNanos, kind, machine, peer, value, null, detail, view));
        }
    }

    /** Records an event with the bytes of a frame, a request or a reply. */
    void note(
            TraceKind kind,
            int machine,
            int peer,
            long value,
            byte[] frame,
            String detail,
            @Nullable ProgramView view) {
        mix(kind, machine, peer, value ^ hashOf(frame));
        if (sink != null) {
            sink.record(new TraceEvent(step, nowNanos, kind, machine, peer, value, frame, detail, view));
        }
    }

    private void mix(TraceKind kind, int machine, int peer, long value) {
        long places = (long) kind.ordinal() << 40 ^ (long) (machine + 1) << 20 ^ (peer + 1);
        hash = SeededRandom.mix(hash ^ nowNanos * FACTOR ^ value) + places * FACTOR;
    }

    static long hashOf(byte[] bytes) {
        long sum = bytes.length;
        int at = 0;
        for (; at <= bytes.length - Long.BYTES; at += Long.BYTES) {
            sum = (sum ^ (long) LONGS.get(bytes, at)) * FACTOR;
            sum ^= sum >>> 32;
        }
        for (; at < bytes.length; at++) {
            sum = (sum ^ bytes[at]) * FACTOR;
        }
        return sum ^ sum >>> 29;
    }
}
