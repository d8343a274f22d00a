package dev.synod.node.transport;

import dev.synod.node.tls.NamedMember;
import dev.synod.transport.v1.ConnectRequest;
import dev.synod.transport.v1.ConnectResponse;
import dev.synod.transport.v1.TransportServiceGrpc;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.netty.channel.Channel;
import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;

/** Accepts the links that peers open. */
final class LinkService extends TransportServiceGrpc.TransportServiceImplBase {
    private final PeerLinks links;

    LinkService(PeerLinks links) {
        this.links = links;
    }

    @Override
    public StreamObserver<ConnectRequest> connect(StreamObserver<ConnectResponse> responses) {
        return new Accepted((ServerCallStreamObserver<ConnectResponse>) responses);
    }

    /** A link from a peer, and its messages. */
    private final class Accepted implements StreamObserver<ConnectRequest> {
        private final ServerCallStreamObserver<ConnectResponse> stream;
        private final NamedMember caller = PeerIdentity.CALLER.get();
        private final SocketAddress address = PeerIdentity.ADDRESS.get();
        private @Nullable PeerLane lane;
        private boolean over;

        Accepted(ServerCallStreamObserver<ConnectResponse> stream) {
            this.stream = stream;
            stream.setOnReadyHandler(() -> {
                if (lane != null) {
                    lane.acceptedReady(stream);
                }
            });
            stream.setOnCancelHandler(this::ended);
            stream.setOnCloseHandler(this::ended);
        }

        @Override
        public void onNext(ConnectRequest message) {
            if (over) {
                return;
            }
            PeerLane known = lane;
            if (known != null) {
                if (message.hasFrame()) {
                    known.received(message.getFrame());
                } else if (message.hasSlowness()) {
                    known.receivedSlowness(message.getSlowness());
                } else if (message.hasAgentLoad()) {
                    known.receivedAgents(message.getAgentLoad());
                }
                return;
            }
            String wrong = message.hasHello()
                    ? links.wrongCall(message.getHello())
                    : "the first message does not identify the sender";
            if (wrong != null) {
                refuse(Status.FAILED_PRECONDITION, wrong);
                return;
            }
            String wrongEnd = links.wrongEnd(Wire.member(message.getHello()), caller);
            if (wrongEnd != null) {
                refuse(Status.PERMISSION_DENIED, wrongEnd);
                return;
            }
            lane = links.accept(message.getHello());
            // Before the answer, so that the peer knows how to send when the link is open.
            Channel connection = links.connectionFrom(address);
            PlainFrames frames = connection == null ? null : lane.receivePlain(connection, stream);
            stream.onNext(ConnectResponse.newBuilder()
                    .setHello(links.hello(null, message.getHello().getLane())).build());
            lane.accepted(stream, frames, caller);
            links.announced(message.getHello());
        }

        private void refuse(Status status, String why) {
            over = true;
            stream.onError(status.withDescription(why).asException());
        }

        @Override
        public void onError(Throwable thrown) {
            ended();
        }

        @Override
        public void onCompleted() {
            ended();
            if (!over) {
                over = true;
                stream.onCompleted();
            }
        }

        private void ended() {
            if (lane != null) {
                lane.acceptedClosed(stream);
            }
        }
    }
}
