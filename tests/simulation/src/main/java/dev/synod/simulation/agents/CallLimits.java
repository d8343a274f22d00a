package dev.synod.simulation.agents;

import dev.synod.agent.AgentEvent.Ending;
import dev.synod.claim.CallError;
import dev.synod.state.Command;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * A sidecar with small limits for the calls that last. Like release 0.9.0, it also refuses a request for a
 * free lock. Unlike any release, it does not share its room fairly among connections.
 */
final class CallLimits implements Sidecar {
    static final String CONNECTION_FULL = "holds: a connection has no room for a wait";
    static final String SIDECAR_FULL = "holds: a sidecar has no room for a wait";
    static final String NO_WATCH = "holds: a connection has no room for a watch";

    /**
     * The limits of a run.
     *
     * @param waits the requests for locks of one connection
     * @param sharedWaits those of all connections
     * @param watches the watches of one connection
     */
    record Sizes(int waits, int sharedWaits, int watches) {}

    private final Pods pods;
    private final Sidecar sidecar;
    private final Sizes sizes;
    private final List<Connection> connections = new ArrayList<>();

    CallLimits(Pods pods, Sidecar sidecar, Sizes sizes) {
        this.pods = pods;
        this.sidecar = sidecar;
        this.sizes = sizes;
    }

    @Override
    public Host host() {
        return sidecar.host();
    }

    @Override
    public Consumer<Frame> accept(Socket socket, boolean direct) {
        var connection = new Connection(socket, sidecar.accept(socket, direct));
        connections.add(connection);
        socket.onSend(frame -> {
            if (frame instanceof Frame.End end) {
                connection.ended(end.id());
            }
        });
        return connection::receive;
    }

    private final class Connection {
        final Socket socket;
        final Consumer<Frame> served;
        final TreeSet<Long> waits = new TreeSet<>();
        final TreeSet<Long> watches = new TreeSet<>();

        Connection(Socket socket, Consumer<Frame> served) {
            this.socket = socket;
            this.served = served;
        }

        void receive(Frame frame) {
            boolean isAdmitted = switch (frame) {
                case Frame.Call(long id, Command.AcquireLock _, long _) -> admitsWait(id);
                case Frame.WatchKey watch -> watches.size() < sizes.watches
                        ? watches.add(watch.id())
                        : refuse(watch.id(), "CONNECTION_LIMIT", NO_WATCH);
                default -> true;
            };
            if (frame instanceof Frame.Cancel cancel) {
                ended(cancel.id());
            } else if (frame instanceof Frame.Closed) {
                connections.remove(this);
            }
            if (isAdmitted) {
                served.accept(frame);
            }
        }

        boolean admitsWait(long id) {
            if (waits.size() >= sizes.waits) {
                return refuse(id, "CONNECTION_LIMIT", CONNECTION_FULL);
            }
            if (connections.stream().mapToInt(each -> each.waits.size()).sum() >= sizes.sharedWaits) {
                return refuse(id, "OVERLOADED", SIDECAR_FULL);
            }
            return waits.add(id);
        }

        boolean refuse(long id, String reason, String effect) {
            pods.count(effect);
            socket.send(new Frame.End(id, Ending.FAILED,
                    new CallError("RESOURCE_EXHAUSTED", reason, "", false, null)));
            return false;
        }

        void ended(long id) {
            waits.remove(id);
            watches.remove(id);
        }
    }
}
