package dev.synod.simulation.register;

import dev.synod.bytes.ByteReader;
import dev.synod.bytes.ByteWriter;
import dev.synod.bytes.SeededRandom;
import dev.synod.simulation.check.RegisterModel;
import dev.synod.simulation.check.RegisterModel.Input;
import dev.synod.simulation.check.RegisterModel.Output;
import dev.synod.simulation.check.RegisterModel.State;
import dev.synod.simulation.register.RegisterCodec.Reply;
import dev.synod.simulation.register.RegisterCodec.Request;
import java.util.Map;
import java.util.TreeMap;

/**
 * The replicated state machine: registers and lists by key, and for each client the answer to its last
 * command, so that a repeated command takes effect once. A client has one command at a time, and never
 * returns to an earlier one.
 */
final class RegisterState {
    /** The last command of a client. */
    private record Answered(long request, Output output, long index) {}

    private final TreeMap<Long, State> states = new TreeMap<>();
    private final TreeMap<Long, Answered> answers = new TreeMap<>();
    private long applied;
    private long digest;

    long applied() {
        return applied;
    }

    /**
     * A running digest of all indexes and answers: equal histories have equal digests, and different ones
     * almost certainly have different digests.
     */
    long digest() {
        return digest;
    }

    /** Carries out the command at {@code index}, unless it was carried out before; returns the answer. */
    Reply apply(long index, byte[] command) {
        Request request = RegisterCodec.decodeRequest(command);
        applied = index;
        Answered before = answers.get(request.client());
        if (before != null && before.request() == request.request()) {
            roll(index, before.index());
            return Reply.ok(before.output(), before.index());
        }
        if (before != null && before.request() > request.request()) {
            roll(index, -1);
            return Reply.of(RegisterCodec.Status.FAILED); // a late copy of an old command
        }
        Input input = request.input();
        Output output = RegisterModel.INSTANCE.answer(state(input.key()), input);
        states.put(input.key(), output.state());
        answers.put(request.client(), new Answered(request.request(), output, index));
        roll(index, output.state().digest() ^ output.state().value());
        return Reply.ok(output, index);
    }

    /** Applies an entry without a command. */
    void skip(long index) {
        applied = index;
        roll(index, 0);
    }

    private void roll(long index, long what) {
        digest = SeededRandom.mix(digest * 31 + SeededRandom.mix(index) + what);
    }

    /** The state of the key at {@link #applied()}. */
    State state(long key) {
        State state = states.get(key);
        return state == null ? RegisterModel.INSTANCE.initial() : state;
    }

    /** The complete state at {@link #applied()}, for a snapshot. */
    byte[] encode() {
        ByteWriter writer = new ByteWriter(64 + 40 * states.size() + 56 * answers.size());
        writer.writeLong(applied);
        writer.writeLong(digest);
        writer.writeInt(states.size());
        for (Map.Entry<Long, State> entry : states.entrySet()) {
            writer.writeLong(entry.getKey());
            write(writer, entry.getValue());
        }
        writer.writeInt(answers.size());
        for (Map.Entry<Long, Answered> entry : answers.entrySet()) {
            Answered answered = entry.getValue();
            writer.writeLong(entry.getKey());
            writer.writeLong(answered.request());
            writer.writeBoolean(answered.output().done());
            write(writer, answered.output().state());
            writer.writeLong(answered.index());
        }
        return writer.toArray();
    }

    private static void write(ByteWriter writer, State state) {
        writer.writeLong(state.value());
        writer.writeLong(state.length());
        writer.writeLong(state.digest());
    }

    /** Replaces the state by that of a snapshot. */
    void restore(byte[] bytes) {
        ByteReader reader = new ByteReader(bytes);
        states.clear();
        answers.clear();
        applied = reader.readLong();
        digest = reader.readLong();
        int keys = reader.readInt();
        for (int i = 0; i < keys; i++) {
            long key = reader.readLong();
            states.put(key, readState(reader));
        }
        int clients = reader.readInt();
        for (int i = 0; i < clients; i++) {
            long client = reader.readLong();
            long request = reader.readLong();
            Output output = new Output(reader.readBoolean(), readState(reader));
            answers.put(client, new Answered(request, output, reader.readLong()));
        }
    }

    private static State readState(ByteReader reader) {
        return new State(reader.readLong(), reader.readLong(), reader.readLong());
    }
}
