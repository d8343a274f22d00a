package dev.synod.bench.micro;

import dev.synod.bytes.Bytes;
import dev.synod.paxos.Codec;
import dev.synod.paxos.Envelope;
import java.util.Objects;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/** The consensus core of three members, and its frames. */
@State(Scope.Thread)
public class CoreBenchmark {
    private final Bytes command = Bytes.of(new byte[256]);
    private final byte[] frame;
    private final Envelope envelope;
    private InstantGroup group = new InstantGroup();

    /** Records the frame that carries a command. */
    public CoreBenchmark() {
        group.takeLargestFrame();
        group.decide(command);
        frame = group.takeLargestFrame();
        envelope = Objects.requireNonNull(Codec.decode(frame));
    }

    /** Begins with an empty log. */
    @Setup(Level.Iteration)
    public void begin() {
        group = new InstantGroup();
    }

    /** All steps of three members for one command of 256 bytes, until the leader knows that it is decided. */
    @Benchmark
    public long decideCommand() {
        return group.decide(command);
    }

    /** Encodes the frame with which the leader sends one command of 256 bytes. */
    @Benchmark
    public byte[] encodeFrame() {
        return Codec.encode(envelope);
    }

    /** Decodes this frame. */
    @Benchmark
    public Object decodeFrame() {
        return Objects.requireNonNull(Codec.decode(frame));
    }
}
