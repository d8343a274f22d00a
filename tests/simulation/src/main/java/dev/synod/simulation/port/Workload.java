package dev.synod.simulation.port;

import dev.synod.bytes.SeededRandom;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Creates the requests of clients and interprets the answers. The simulation does not know the content of
 * these bytes. One instance serves one run.
 */
public interface Workload {
    /** The meaning of an answer for the client. */
    sealed interface Verdict {
        /** The operation is complete, and the history records the answer. */
        record Done() implements Verdict {}

        /** This attempt had no effect and will never have one, and another attempt would not help. */
        record Failed() implements Verdict {}

        /**
         * This attempt had no effect, and the history records the answer. An earlier attempt may still have
         * had an effect.
         */
        record Refused() implements Verdict {}

        /** This attempt may have had an effect, or may still have one. */
        record Unknown() implements Verdict {}

        /** This attempt had no effect. Ask the named member, or any member if none is named. */
        record Elsewhere(@Nullable UUID member) implements Verdict {}

        /** This attempt had no effect. Try again a little later. */
        record Later() implements Verdict {}
    }

    /**
     * The next request of a client.
     *
     * @param client number of the client, from 1
     * @param request number of the request for this client, from 1
     */
    byte[] next(long client, long request, SeededRandom random);

    /**
     * A request for the end of the run, when the core works again. It is a write, because its answer proves
     * progress.
     */
    byte[] last(long client, long request, SeededRandom random);

    /** Interprets {@code reply} as an answer to {@code request}. */
    Verdict interpret(byte[] request, byte[] reply);

    /** Whether a request with an unknown result may be sent again with the same number. */
    boolean mayRepeat(byte[] request);
}
