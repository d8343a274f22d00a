package dev.synod.bench.micro;

import dev.synod.bytes.Bytes;
import dev.synod.state.Command;
import dev.synod.state.CommandCodec;
import dev.synod.state.LockMode;
import dev.synod.state.Operation;
import dev.synod.state.Reply;
import dev.synod.state.Request;
import dev.synod.state.StateMachine;
import dev.synod.state.registry.StoreRegistry;
import java.util.List;
import java.util.UUID;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/** The replicated state with 1,000 values and a session. */
@State(Scope.Thread)
public class StateBenchmark {
    private static final int VALUES = 1_000;
    private static final int TTL_MILLIS = 10_000;
    private static final int SHA_256_BYTES = 32;

    private StateMachine state = new StateMachine(new UUID(1, 1), StoreRegistry.ALL);
    private long session;
    private long request;
    private int value;

    /** Begins with the same state. */
    @Setup(Level.Iteration)
    public void begin() {
        state = new StateMachine(new UUID(1, 1), StoreRegistry.ALL);
        apply(new Command.OpenSession(TTL_MILLIS, "benchmark", List.of(), Bytes.of(new byte[SHA_256_BYTES])));
        session = state.sessions().getFirst().id();
        request = 0;
        for (int i = 0; i < VALUES; i++) {
            writeValue();
        }
    }

    private Reply apply(Command command) {
        return state.apply(state.appliedIndex() + 1, CommandCodec.encode(command)).reply();
    }

    private Request nextRequest() {
        request++;
        return new Request(session, request, request);
    }

    /** Encodes and applies a write of 256 bytes. */
    @Benchmark
    public Reply writeValue() {
        value = (value + 1) % VALUES;
        return apply(Command.Commit.of(nextRequest(),
                new Operation.Put("default/value-" + value, Bytes.of(new byte[256]))));
    }

    /** Encodes and applies the two commands that acquire and release a lock. */
    @Benchmark
    public Reply acquireAndReleaseLock() {
        apply(new Command.AcquireLock(nextRequest(), "default/lock", "owner", LockMode.EXCLUSIVE, 1, true));
        return apply(new Command.ReleaseLock(nextRequest(), "default/lock", "owner", 0));
    }
}
