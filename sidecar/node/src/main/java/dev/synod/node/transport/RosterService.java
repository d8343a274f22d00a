package dev.synod.node.transport;

import dev.synod.member.AgentRoom;
import dev.synod.node.core.HostPort;
import dev.synod.node.core.SharedLimit;
import dev.synod.node.rpc.Connection;
import dev.synod.transport.v1.RosterServiceGrpc;
import dev.synod.transport.v1.WatchRosterRequest;
import dev.synod.transport.v1.WatchRosterResponse;
import io.grpc.Attributes;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.netty.channel.Channel;
import java.net.SocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Reports to agents where the voters are, and whether there is room for them. It also opens their connections
 * for {@link Beats}. Used on the event loop.
 */
final class RosterService extends RosterServiceGrpc.RosterServiceImplBase {
    private static final int CROWD_MIN = 100;

    /** One for each connection, whose number the port limits. */
    private final Map<SocketAddress, Watcher> watchers = new HashMap<>();
    /** Only counts the watchers of each team. */
    private final SharedLimit teams = new SharedLimit(Integer.MAX_VALUE);
    private WatchRosterResponse roster = WatchRosterResponse.getDefaultInstance();
    private String ownName = "";
    private IntPredicate isCrowded = agents -> false;
    private Function<Attributes, Object> teamOf = connection -> "";
    private Function<SocketAddress, @Nullable Channel> connections = agent -> null;
    private AgentRoom room = new AgentRoom(Integer.MAX_VALUE);

    /** See {@link PeerLinks#limitAgents}. */
    void limit(int agentsMax) {
        room = new AgentRoom(agentsMax);
    }

    /** See {@link PeerLinks#rosterService}. */
    void judgeBy(IntPredicate crowded, Function<Attributes, Object> team) {
        isCrowded = crowded;
        teamOf = team;
    }

    /** See {@link PeerLinks#connections}. */
    void connections(Function<SocketAddress, @Nullable Channel> from) {
        connections = from;
    }

    AgentRoom room() {
        return room;
    }

    /** The number of links that agents have to this member. */
    int agents() {
        return watchers.size();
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

    /** Must be called every two seconds. */
    void review() {
        room.review(agents(), System.nanoTime());
        List.copyOf(watchers.values()).forEach(Watcher::send);
    }

    @Override
    public void watchRoster(WatchRosterRequest request, StreamObserver<WatchRosterResponse> responses) {
        var stream = (ServerCallStreamObserver<WatchRosterResponse>) responses;
        SocketAddress agent = PeerIdentity.ADDRESS.get();
        var watcher = new Watcher(stream, HostPort.text(PeerIdentity.OWN_ADDRESS.get()),
                teamOf.apply(PeerIdentity.CONNECTION.get()));
        if (watchers.putIfAbsent(agent, watcher) != null) {
            stream.onError(Status.RESOURCE_EXHAUSTED
                    .withDescription("this connection already watches the roster").asException());
            return;
        }
        SharedLimit.Use counted = teams.use(List.of(watcher.team), null);
        counted.take(1);
        stream.setOnCancelHandler(() -> {
            watchers.remove(agent);
            counted.release();
        });
        stream.setOnReadyHandler(watcher::send);
        answerBeats(connections.apply(agent), PeerIdentity.CONNECTION.get());
        watcher.send();
    }

    private void answerBeats(@Nullable Channel connection, Attributes attributes) {
        if (connection == null || connection.pipeline().get(PlainFrames.class) != null) {
            return; // it has ended, or this is not its first roster
        }
        new Beats(connection, (beats, beat) -> {
            if (beat.getSession() == 0) {
                boolean isEven = room.isEven(agents(), System.nanoTime());
                boolean _ = beats.send(beat.toBuilder().setEven(isEven).build());
                return;
            }
            Connection.Session session = Connection.session(attributes, beat.getSession());
            if (session != null) {
                session.heartbeat(beat.getGeneration(), beat.getSequence(), beat.getReceived(),
                        answer -> beats.send(beat.toBuilder().setAnswer(answer).build()));
            }
        }).announce();
    }

    /** An agent that reads slowly gets only the last roster. */
    private final class Watcher {
        private final ServerCallStreamObserver<WatchRosterResponse> stream;
        private final String ownAddress;
        private final Object team;
        private @Nullable WatchRosterResponse sent;
        /** Above this number, the agent would be too impatient for the crowd around it after a failure. */
        private int resendAbove;

        Watcher(ServerCallStreamObserver<WatchRosterResponse> stream, String ownAddress, Object team) {
            this.stream = stream;
            this.ownAddress = ownAddress;
            this.team = team;
        }

        void send() {
            if (stream.isReady() && (roster != sent || agents() > resendAbove)) {
                sent = roster;
                resendAbove = agents() * 3 / 2 + CROWD_MIN;
                var message = roster.toBuilder().setAddress(ownAddress).setAgents(watchers.size())
                        .setCrowded(isCrowded.test(watchers.size()))
                        .setFull(room.isFull(watchers.size(), System.nanoTime())
                                && !teams.isCrowdedOut(team));
                message.getVotersBuilderList().stream().filter(voter -> voter.getName().equals(ownName))
                        .forEach(voter -> voter.setAddress(ownAddress));
                stream.onNext(message.build());
            }
        }
    }
}
