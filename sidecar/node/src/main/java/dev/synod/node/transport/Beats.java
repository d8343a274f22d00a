package dev.synod.node.transport;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.synod.transport.v1.Beat;
import io.netty.channel.Channel;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Carries {@link Beat}s between an agent and its member, as {@link PlainFrames}. They are most of what a
 * fleet sends, and messages of gRPC would cost a member more.
 *
 * <p>Everything on the event loop.
 */
public final class Beats {
    private static final int BEAT_BYTES_MAX = 128;
    /** The beats of further sessions use gRPC, whose queues belong to the budgets of the process. */
    private static final int UNSENT_MAX = 128;
    /** Enough for all that an agent sends in a pause of its member. Further ones are dropped. */
    private static final int ARRIVED_MAX = 4 * UNSENT_MAX;

    private final Channel connection;
    private final BiConsumer<Beats, Beat> received;
    private final FrameQueue arrived = new FrameQueue(ARRIVED_MAX * BEAT_BYTES_MAX);
    private final FrameQueue unsent = new FrameQueue(UNSENT_MAX * BEAT_BYTES_MAX);
    private final @Nullable PlainFrames frames;
    private boolean hasTurn;

    /** Create it before the other end can send a frame. */
    public Beats(Channel connection, BiConsumer<Beats, Beat> received) {
        this.connection = connection;
        this.received = received;
        this.frames = PlainFrames.on(connection, BEAT_BYTES_MAX, this::arrive, this::askForTurn);
    }

    /** Tells the agent that this member answers beats. */
    void announce() {
        if (frames != null) {
            frames.announce();
        }
    }

    /** Returns false if the caller must use gRPC: the other end knows no beats, or too many are waiting. */
    public boolean send(Beat beat) {
        if (frames == null || !frames.announced() || !connection.isWritable() || unsent.size() == UNSENT_MAX
                || !unsent.add(beat.toByteArray())) {
            return false;
        }
        askForTurn();
        return true;
    }

    /** Nothing may be written while a connection is read, so the beat waits for a task. */
    private void arrive(byte[] frame) {
        if (frame.length <= BEAT_BYTES_MAX && arrived.size() < ARRIVED_MAX && arrived.add(frame)) {
            askForTurn();
        }
    }

    private void askForTurn() {
        if (!hasTurn) {
            hasTurn = true;
            connection.eventLoop().execute(this::takeTurn);
        }
    }

    /** The beats of all sessions of an agent, and their answers, share one write. */
    private void takeTurn() {
        if (frames == null) {
            return;
        }
        try {
            while (!arrived.isEmpty()) {
                frames.showLife();
                received.accept(this, Beat.parseFrom(arrived.next()));
            }
        } catch (InvalidProtocolBufferException e) {
            connection.pipeline().fireExceptionCaught(e);
        }
        hasTurn = false;
        frames.send(unsent, _ -> {});
    }
}
