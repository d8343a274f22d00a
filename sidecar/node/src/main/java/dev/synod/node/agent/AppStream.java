package dev.synod.node.agent;

import com.google.protobuf.util.Durations;
import dev.synod.agent.AgentEffect;
import dev.synod.agent.AgentEvent;
import dev.synod.agent.SessionMessage;
import dev.synod.bytes.Bytes;
import dev.synod.coordination.v1.AttachSessionRequest;
import dev.synod.coordination.v1.AttachSessionResponse;
import dev.synod.node.rpc.Backlog;
import dev.synod.node.rpc.Connection;
import dev.synod.node.rpc.Errors;
import dev.synod.node.rpc.Feed;
import dev.synod.node.rpc.Linger;
import dev.synod.node.rpc.Presence;
import dev.synod.node.rpc.SessionKeyFilter;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** The stream of a session between an application and its agent. */
final class AppStream implements StreamObserver<AttachSessionRequest>, Connection.Session {
    private static final Duration GRACE_DEFAULT = Duration.ofMillis(500);
    private static final long GRACE_SECONDS_MAX = 3_600;

    private final CoreDriver driver;
    private final SessionKeyFilter application;
    private final Presence presence;
    private final Linger linger;
    private final ServerCallStreamObserver<AttachSessionResponse> out;
    private final Feed<AttachSessionResponse> feed;
    /** 0 before the first message. */
    private long number;
    /** The number of the session, once it is attached. */
    private long session;
    /** The key of the session, or its number. */
    private long sessionId;
    private long revision;
    private Duration grace = Duration.ZERO;
    private boolean attached;
    private boolean gone;

    AppStream(ServerCallStreamObserver<AttachSessionResponse> out, Backlog backlog, CoreDriver driver,
            SessionKeyFilter application, Linger linger) {
        this.out = out;
        this.driver = driver;
        this.application = application;
        this.linger = linger;
        this.presence = new Presence(application);
        this.feed = new Feed<>(out, backlog, this::leave);
        out.disableAutoRequest();
        out.request(1);
    }

    // From the application.

    @Override
    public void onNext(AttachSessionRequest request) {
        if (gone) {
            return;
        }
        switch (request.getMessageCase()) {
            case ATTACH -> attach(request.getAttach());
            case HEARTBEAT -> heartbeat(request.getHeartbeat());
            case MESSAGE_NOT_SET -> fail(Errors.malformed("""
                    a message of AttachSession is empty; set attach in the first message, and heartbeat in \
                    later ones"""));
        }
    }

    private void attach(AttachSessionRequest.Attach attach) {
        if (number != 0) {
            fail(Errors.malformed("the stream has a second attach; open a separate stream for each session"));
            return;
        }
        grace = attach.hasOnDisconnectGrace()
                ? Duration.ofSeconds(
                        Math.clamp(attach.getOnDisconnectGrace().getSeconds(), 0, GRACE_SECONDS_MAX),
                        Math.max(0, attach.getOnDisconnectGrace().getNanos()))
                : GRACE_DEFAULT;
        number = driver.add(this);
        sessionId = application.shown(attach.getSessionId());
        driver.happened(new AgentEvent.Attach(number, attach.getSessionId(),
                Bytes.of(attach.getSecret().toByteArray()), grace.toNanos(), application.name()));
    }

    private void heartbeat(AttachSessionRequest.Heartbeat heartbeat) {
        if (number == 0) {
            fail(Errors.malformed(
                    "the stream has a heartbeat before attach; set attach in the first message"));
            return;
        }
        presence.heartbeat(heartbeat);
        driver.happened(new AgentEvent.Heartbeat(number, heartbeat.getSequence()));
        out.request(1);
    }

    @Override
    public void onError(Throwable error) {
        leave();
    }

    @Override
    public void onCompleted() {
        presence.saysGoodbye();
        leave();
        feed.complete();
    }

    private void leave() {
        if (!gone) {
            gone = true;
            application.connection().remove(this);
            presence.ended(hasLeft -> {
                if (hasLeft) {
                    linger.outlast(grace);
                }
                driver.left(number, hasLeft);
            });
        }
    }

    // For the connection, which shows the key of the session in its watches.

    @Override
    public long number() {
        return session;
    }

    @Override
    public long id() {
        return sessionId;
    }

    @Override
    public long application() {
        return application.application();
    }

    /** The stream reports its own end. */
    @Override
    public void connectionEnded() {}

    // To the application.

    void tell(AgentEffect.SendToStream tell) {
        revision = tell.revision();
        AttachSessionResponse response = SessionRequests.response(tell.message(), revision);
        if (response.hasHeartbeatReply() && presence.socketDiffers()) {
            response = response.toBuilder()
                    .setHeartbeatReply(response.getHeartbeatReply().toBuilder().setSocketDiffers(true))
                    .build();
        }
        feed.add(response, 1, revision);
        if (tell.message() instanceof SessionMessage.StateChange change && change.isLast()) {
            feed.complete();
        } else if (!attached && tell.message() instanceof SessionMessage.Attached first) {
            attached = true;
            session = first.number();
            if (!gone) {
                application.connection().add(this);
            }
            application.rename(tell.application());
            out.request(1);
        }
    }

    void draining(Duration stopsWithin) {
        AttachSessionResponse.Builder response = AttachSessionResponse.newBuilder().setRevision(revision);
        response.getDrainingBuilder().setStopsWithin(Durations.fromNanos(stopsWithin.toNanos()));
        feed.add(response.build(), 1, revision);
    }

    void fail(AgentEffect.FailStream failure) {
        fail(switch (failure.problem()) {
            case SECRET_WRONG -> Errors.secretWrong(failure.number());
            case SILENT -> Errors.abandoned("""
                    no heartbeat of session %s came for its TTL of %s ms, so its sidecar ended it; send one \
                    every tenth of the TTL"""
                    .formatted(failure.number(), TimeUnit.NANOSECONDS.toMillis(failure.ttlNanos())));
            default -> driver.noMember();
        });
    }

    void fail(StatusRuntimeException why) {
        feed.fail(why);
    }
}
