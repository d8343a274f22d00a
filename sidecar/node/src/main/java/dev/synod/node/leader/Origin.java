package dev.synod.node.leader;

import java.io.IOException;

/** Where the client of a {@link Pipe} comes from, which decides what happens to HTTP/1 in a handover. */
sealed interface Origin {
    /** The port of the gate. The client must connect again. */
    record Direct() implements Origin {}

    /** The route of another pod, which closes this connection when it moves its own client. */
    record Link() implements Origin {}

    /** The route of this pod, which takes the client back. */
    non-sealed interface Routed extends Origin {
        /** Finds the next server for the client: at once, or when the client sends something. */
        void takeBack(boolean onDemand) throws IOException;
    }
}
