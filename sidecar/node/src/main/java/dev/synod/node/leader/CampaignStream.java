package dev.synod.node.leader;

import com.google.protobuf.util.Durations;
import dev.synod.agent.CampaignRules;
import dev.synod.coordination.v1.CloseSessionRequest;
import dev.synod.coordination.v1.HoldRequest;
import dev.synod.coordination.v1.HoldResponse;
import dev.synod.coordination.v1.HoldServiceGrpc;
import dev.synod.coordination.v1.SessionServiceGrpc;
import dev.synod.member.Moment;
import dev.synod.node.rpc.LocalClient;
import dev.synod.node.rpc.LocalStream;
import dev.synod.node.settings.Setting;
import dev.synod.node.settings.Settings;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.ArrayDeque;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** One session of a {@link Campaign}: a local stream {@code Hold} with one hold. Used on the event loop. */
final class CampaignStream implements LocalStream.Receiver<HoldResponse> {
    private static final long RETRY_NANOS = 250_000_000;

    private final Campaign campaign;
    private final CampaignRules candidate;
    private final LocalClient client;
    private final LocalStream<HoldRequest, HoldResponse> stream;
    private final ArrayDeque<HoldRequest> unsent = new ArrayDeque<>();
    private Moment pinged = Campaign.now();
    private long sequence;
    /** The key of the session; 0 until it is open. */
    private long session;
    /** 0 until the session is elected. */
    private long token;

    CampaignStream(Campaign campaign, CampaignRules candidate, LocalClient client) {
        this.campaign = campaign;
        this.candidate = candidate;
        this.client = client;
        this.stream = client.stream(HoldServiceGrpc.getHoldMethod(), this);
    }

    void begin(Settings settings) {
        unsent.add(HoldRequest.newBuilder().setOpen(HoldRequest.Open.newBuilder()
                .setTtl(Durations.fromNanos(settings.duration(Setting.LEADER_TTL).toNanos()))
                .setIdentity(settings.memberName()).setNamespace(LeaderSettings.namespace(settings)))
                .build());
        unsent.add(nextPing());
        unsent.add(HoldRequest.newBuilder()
                .setHold(HoldRequest.Hold.newBuilder().setId(1).setElection(settings.text(Setting.ELECTION)))
                .build());
        stream.start();
    }

    long session() {
        return session;
    }

    long token() {
        return token;
    }

    void ping() {
        if (unsent.isEmpty()) {
            unsent.add(nextPing());
            send();
        }
    }

    private HoldRequest nextPing() {
        pinged = Campaign.now();
        return HoldRequest.newBuilder().setPing(HoldRequest.Ping.newBuilder().setSequence(++sequence))
                .build();
    }

    /** Sends later, because the service is still handling the previous message. */
    @Override
    public void requested() {
        campaign.after(0, this::send);
    }

    private void send() {
        if (stream.wantsRequest() && !unsent.isEmpty()) {
            stream.send(unsent.remove());
        }
    }

    @Override
    public void message(HoldResponse message) {
        switch (message.getMessageCase()) {
            case OPENED -> session = message.getOpened().getSessionId();
            case PONG -> {
                if (message.getPong().getSequence() == sequence) {
                    candidate.guaranteed(pinged, Durations.toNanos(message.getPong().getGuaranteedFor()),
                            Campaign.now());
                }
            }
            case GRANTED -> {
                token = message.getGranted().getFencingToken();
                candidate.granted();
            }
            case ENDED -> campaign.lost(message.getEnded().getReason(), message.getEnded().getMessage());
            default -> {} // about other kinds of holds
        }
        campaign.advance();
    }

    @Override
    public void closed(@Nullable StatusRuntimeException error) {
        Status status = error == null ? Status.OK : error.getStatus();
        campaign.lost(status.getCode().name(), Objects.requireNonNullElse(status.getDescription(), ""));
        campaign.advance();
    }

    /**
     * Ends the stream and closes its session, which passes the leadership on. While the cluster is
     * unavailable, it tries again, because a new leader of the members gives the session another TTL.
     */
    void close(Runnable done) {
        stream.cancel();
        if (session == 0) {
            done.run();
            return;
        }
        client.unary(SessionServiceGrpc.getCloseSessionMethod(), closed -> done.run(), error -> {
            if (error.getStatus().getCode() == Status.Code.UNAVAILABLE) {
                campaign.after(RETRY_NANOS, () -> close(done));
            } else {
                done.run(); // the session ends after its TTL
            }
        }).start(CloseSessionRequest.newBuilder().setSessionId(session).build());
    }
}
