package dev.synod.simulation.agents;

import java.util.function.Consumer;

/** A member or an agent, as its clients see it. */
interface Sidecar {
    Host host();

    /**
     * Accepts a connection, and returns the receiver of its frames.
     *
     * @param direct whether the sidecar can know that the client has closed it, once it has a heartbeat
     */
    Consumer<Frame> accept(Socket socket, boolean direct);
}
