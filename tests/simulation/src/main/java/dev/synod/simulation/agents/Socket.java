package dev.synod.simulation.agents;

import dev.synod.simulation.port.Knob;
import dev.synod.simulation.port.Outside;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/** One end of a connection. Frames arrive in order, until the connection is cut. */
final class Socket {
    private static final long MILLISECOND_NANOS = 1_000_000;

    private record Arrival(long atNanos, Frame frame) {}

    private final Outside outside;
    private final Host host;
    private final long number;
    private final ArrayDeque<Arrival> inbound = new ArrayDeque<>();
    private Socket peer = this;
    private Consumer<Frame> receiver = frame -> {};
    private Consumer<Frame> observer = frame -> {};
    private long hangsUntilNanos;
    private long distanceNanos;
    private boolean open = true;
    private boolean cut;
    private boolean scheduled;

    private Socket(Outside outside, Host host, long number) {
        this.outside = outside;
        this.host = host;
        this.number = number;
    }

    /** Returns the client's end of a new connection. */
    static Socket connect(Outside outside, long number, Host client, Sidecar sidecar, boolean direct) {
        Socket near = new Socket(outside, client, number);
        Socket far = new Socket(outside, sidecar.host(), number);
        near.peer = far;
        far.peer = near;
        far.receiver = sidecar.accept(far, direct);
        return near;
    }

    void receiveBy(Consumer<Frame> frames) {
        receiver = frames;
    }

    /** Shows each frame that this end sends. */
    void onSend(Consumer<Frame> frames) {
        observer = frames;
    }

    /** Sets how long probes take in each direction. Other frames take so long that many orders occur. */
    void setDistance(long nanos) {
        distanceNanos = nanos;
        peer.distanceNanos = nanos;
    }

    Host host() {
        return host;
    }

    Socket peer() {
        return peer;
    }

    boolean isOpen() {
        return open;
    }

    void send(Frame frame) {
        observer.accept(frame);
        if (open) {
            peer.add(frame);
        }
    }

    /** The other end learns of it after all frames that were sent before. */
    void close() {
        send(new Frame.Closed(true));
        open = false;
    }

    /** Nothing arrives at this end for some time. */
    void hang(long nanos) {
        hangsUntilNanos = Math.max(hangsUntilNanos, outside.facts().nowNanos() + nanos);
    }

    /** Nothing arrives at this end any more, except for the end if it is {@code noticed}. */
    void cut(boolean noticed) {
        if (!cut) {
            inbound.clear();
            if (noticed) {
                add(new Frame.Closed(false));
            }
            cut = true;
        }
    }

    /** Resets the connection of this client. Its witness shows the sidecar that the client still lives. */
    void reset() {
        cut(true);
        peer.cut(true);
    }

    private void add(Frame frame) {
        if (!cut && open) {
            long delayNanos = frame instanceof Frame.Echo
                    ? distanceNanos
                    : outside.random().below(outside.facts().knobs().get(Knob.DELAY) + MILLISECOND_NANOS);
            var arrival = new Arrival(outside.facts().nowNanos() + delayNanos, frame);
            if (passesLast(frame)) {
                Arrival last = inbound.removeLast();
                inbound.add(arrival);
                arrival = last;
            }
            inbound.add(arrival);
            schedule();
        }
    }

    /** A beat and a message of a stream may change places. */
    private boolean passesLast(Frame frame) {
        Frame last = inbound.isEmpty() ? null : inbound.getLast().frame();
        return (frame instanceof Frame.Beat && last instanceof Frame.Message
                || frame instanceof Frame.Message && last instanceof Frame.Beat)
                && outside.random().chance(0.5);
    }

    private long nextNanos() {
        return Math.max(inbound.element().atNanos(), Math.max(hangsUntilNanos, host.pausedUntilNanos()));
    }

    /** After a pause, a process reads its connections and timers in any order. */
    private void schedule() {
        if (!scheduled && !inbound.isEmpty()) {
            scheduled = true;
            long noiseNanos = MILLISECOND_NANOS / (inbound.element().frame() instanceof Frame.Echo ? 10 : 1);
            outside.at(nextNanos() + outside.random().below(noiseNanos), this::read);
        }
    }

    private void read() {
        scheduled = false;
        while (!inbound.isEmpty() && nextNanos() <= outside.facts().nowNanos()) {
            Frame frame = inbound.remove().frame();
            if (host.isAlive()) {
                host.run(() -> deliver(frame));
            } else {
                close();
            }
        }
        schedule();
    }

    private void deliver(Frame frame) {
        if (open) {
            outside.note(number, () -> host + " <- " + peer.host + " #" + number + "  " + frame);
            open = !(frame instanceof Frame.Closed);
            receiver.accept(frame);
        }
    }
}
