package dev.synod.node.transport;

import dev.synod.node.core.HostPort;
import dev.synod.transport.v1.RosterServiceGrpc;
import dev.synod.transport.v1.WatchRosterRequest;
import dev.synod.transport.v1.WatchRosterResponse;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.net.SocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** Reports to agents where the voters are. Used on the event loop. */
final class RosterService extends RosterServiceGrpc.RosterServiceImplBase {
    /** One for each connection, whose number the port limits. */
    private final Map<SocketAddress, Watcher> watchers = new HashMap<>();
    private WatchRosterResponse roster = WatchRosterResponse.getDefaultInstance();
    private String ownName = "";
    private IntPredicate isCrowded = agents -> false;

    void crowdedWhen(IntPredicate withAgents) {
        isCrowded = withAgents;
    }

    /**
     * Sends the roster if it has changed.
     *
     * @param name the name of this member, whose address depends on the connection
     */
    void publish(WatchRosterResponse now, String name) {
        if (!now.equals(roster)) {
            roster = now;
            ownName = name;
            List.copyOf(watchers.values()).forEach(Watcher::send);
        }
    }

    @Override
    public void watchRoster(WatchRosterRequest request, StreamObserver<WatchRosterResponse> responses) {
        var stream = (ServerCallStreamObserver<WatchRosterResponse>) responses;
        SocketAddress agent = PeerIdentity.ADDRESS.get();
        var watcher = new Watcher(stream, HostPort.text(PeerIdentity.OWN_ADDRESS.get()));
        if (watchers.putIfAbsent(agent, watcher) != null) {
            stream.onError(Status.RESOURCE_EXHAUSTED
                    .withDescription("this connection already watches the roster").asException());
            return;
        }
        stream.setOnCancelHandler(() -> watchers.remove(agent));
        stream.setOnReadyHandler(watcher::send);
        watcher.send();
    }

    /** An agent that reads slowly gets only the last roster. */
    private final class Watcher {
        private final ServerCallStreamObserver<WatchRosterResponse> stream;
        private final String ownAddress;
        private @Nullable WatchRosterResponse sent;

        Watcher(ServerCallStreamObserver<WatchRosterResponse> stream, String ownAddress) {
            this.stream = stream;
            this.ownAddress = ownAddress;
        }

        void send() {
            if (stream.isReady() && roster != sent) {
                sent = roster;
                var message = roster.toBuilder().setAddress(ownAddress).setAgents(watchers.size())
                        .setCrowded(isCrowded.test(watchers.size()));
                message.getVotersBuilderList().stream().filter(voter -> voter.getName().equals(ownName))
                        .forEach(voter -> voter.setAddress(ownAddress));
                stream.onNext(message.build());
            }
        }
    }
}
