package dev.synod.node.hold;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.Durations;
import dev.synod.api.ScopedNames;
import dev.synod.claim.CallError;
import dev.synod.claim.ClaimSession;
import dev.synod.claim.KeyWatches;
import dev.synod.claim.RequestWindow;
import dev.synod.claim.SetQueue;
import dev.synod.coordination.v1.AttachSessionRequest;
import dev.synod.coordination.v1.AttachSessionResponse;
import dev.synod.coordination.v1.CloseSessionRequest;
import dev.synod.coordination.v1.CreateSessionRequest;
import dev.synod.coordination.v1.HoldRequest;
import dev.synod.coordination.v1.HoldResponse;
import dev.synod.coordination.v1.SessionServiceGrpc;
import dev.synod.coordination.v1.SessionState;
import dev.synod.job.JobQueue;
import dev.synod.node.rpc.Errors;
import dev.synod.node.rpc.LocalClient;
import dev.synod.node.rpc.LocalStream;
import dev.synod.node.rpc.Uncaught;
import io.grpc.StatusRuntimeException;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * The session of a {@link HoldStream}. Each ping becomes a heartbeat of {@code AttachSession} on the
 * connection of the client, and only the reply becomes a pong. So the session has the guarantee of any other
 * session, and ends by the same rules.
 */
final class HoldSession implements LocalStream.Receiver<AttachSessionResponse>, ClaimSession {
    /** The cluster remembers at most this many replies. Further requests wait. */
    private static final int REPLIES_MAX = 128;

    private final HoldStream stream;
    private final LocalClient client;
    private final HoldRequest.Open open;
    private final long patienceNanos;
    private final RequestWindow window = new RequestWindow(REPLIES_MAX);
    private final SetQueue sets = new SetQueue(this);
    private final KeyWatches jobWatches = new KeyWatches(this);
    private final KeyWatches registrationWatches = new KeyWatches(this);
    private final JobQueue jobQueue = new JobQueue(this, JobQueue.ACTIVE_MAX);
    private final LocalStream<AttachSessionRequest, AttachSessionResponse> attachment;
    /** The call that creates or closes the session. */
    private @Nullable LocalStream<?, ?> command;
    private HoldRequest.@Nullable Ping waitingPing;
    /** Only in a resumed session. */
    private @Nullable Trimming trimming;
    private long id;
    private ByteString secret = ByteString.EMPTY;
    private long number;
    private long ttlNanos;
    private boolean isOpen;
    private boolean isClosing;
    private boolean isGuaranteed = true;
    private long unguaranteedSinceNanos;

    HoldSession(HoldStream stream, LocalClient client, HoldRequest.Open open, long patienceNanos) {
        this.stream = stream;
        this.client = client;
        this.open = open;
        this.patienceNanos = patienceNanos;
        this.attachment = client.stream(SessionServiceGrpc.getAttachSessionMethod(), this);
    }

    void begin() {
        if (isResumed()) {
            attach(open.getResume().getSessionId(), open.getResume().getSecret());
            return;
        }
        var request = CreateSessionRequest.newBuilder().setNamespace(namespace()).setIdentity(identity());
        if (open.hasTtl()) {
            request.setTtl(open.getTtl());
        }
        var call = client.unary(SessionServiceGrpc.getCreateSessionMethod(),
                created -> attach(created.getSessionId(), created.getSecret()), stream::fail);
        command = call;
        call.start(request.build());
    }

    private void attach(long key, ByteString proof) {
        id = key;
        secret = proof;
        AttachSessionRequest.Builder request = AttachSessionRequest.newBuilder();
        request.getAttachBuilder().setSessionId(id).setSecret(secret);
        attachment.start();
        attachment.send(request.build());
    }

    /** The key of the session. */
    long id() {
        return id;
    }

    long number() {
        return number;
    }

    String namespace() {
        return open.getNamespace();
    }

    /** A name of the client with its namespace. */
    String stored(String name) {
        return ScopedNames.stored(namespace(), name);
    }

    String identity() {
        return open.getIdentity();
    }

    /** Whether the session is that of an earlier stream, and only keeps the locks of work that still runs. */
    boolean isResumed() {
        return open.hasResume();
    }

    /** Whether the session accepts pings and holds. */
    boolean isOpen() {
        return isOpen && !isClosing;
    }

    boolean answersWake() {
        return open.getAnswersWake();
    }

    KeyWatches jobWatches() {
        return jobWatches;
    }

    KeyWatches registrationWatches() {
        return registrationWatches;
    }

    JobQueue jobQueue() {
        return jobQueue;
    }

    SetQueue sets() {
        return sets;
    }

    @Override
    public RequestWindow window() {
        return window;
    }

    @Override
    public long callNanos() {
        return patienceNanos;
    }

    @Override
    public long ttlNanos() {
        return ttlNanos;
    }

    boolean isGuaranteed() {
        return isGuaranteed;
    }

    /** The client counts its guarantee itself, and holds a grant back without one. */
    @Override
    public boolean acceptsGrants() {
        return true;
    }

    /** The client stops its work, and then closes the session. */
    @Override
    public void giveUp(CallError refusal) {
        stream.fail(Hold.exception(refusal));
    }

    @Override
    public long nowNanos() {
        return System.nanoTime();
    }

    @Override
    public long random() {
        return ThreadLocalRandom.current().nextLong();
    }

    @Override
    public Runnable schedule(long delayNanos, Runnable task) {
        Future<?> timer = Uncaught.after(stream.service().eventLoop(), delayNanos, task);
        return () -> timer.cancel(false);
    }

    void ping(HoldRequest.Ping ping) {
        waitingPing = ping;
        requested();
        if (trimming != null) {
            trimming.keep(ping.getKeptTokensList());
        }
    }

    @Override
    public void requested() {
        HoldRequest.Ping ping = waitingPing;
        if (ping == null || !attachment.wantsRequest()) {
            return;
        }
        waitingPing = null;
        AttachSessionRequest.Builder request = AttachSessionRequest.newBuilder();
        request.getHeartbeatBuilder().setSequence(ping.getSequence()).setSocket(open.getSocket());
        attachment.send(request.build());
    }

    @Override
    public void message(AttachSessionResponse message) {
        if (isClosing) {
            return;
        }
        switch (message.getMessageCase()) {
            case ATTACHED -> attached(message.getAttached());
            case HEARTBEAT_REPLY -> pong(message.getHeartbeatReply());
            case CLAIM_LOST -> stream.lost(message.getClaimLost());
            case REVOKED -> stream.revoked(Set.copyOf(message.getRevoked().getTokensList()));
            case DRAINING -> stream.fail(Errors.draining());
            // The client counts its guarantee itself, and the last state is followed by the end of the call.
            case STATE_CHANGE, MESSAGE_NOT_SET -> {}
        }
    }

    private void attached(AttachSessionResponse.Attached attached) {
        if (isOpen) {
            stream.reattached();
            return;
        }
        isOpen = true;
        number = attached.getSessionNumber();
        ttlNanos = Durations.toNanos(attached.getTtl());
        trimming = isResumed() ? new Trimming(client, id, ttlNanos) : null;
        HoldResponse.Builder response = HoldResponse.newBuilder();
        response.getOpenedBuilder().setSessionNumber(attached.getSessionNumber()).setTtl(attached.getTtl())
                .setSessionId(id).setSecret(secret).setJobs(true).setJobControl(true).setGroups(true)
                .setLockSets(true).setBoundKeys(true).setGroupTimes(true).setRegistrations(true);
        stream.send(response);
        stream.readOn();
    }

    private void pong(AttachSessionResponse.HeartbeatReply reply) {
        if (isGuaranteed) {
            unguaranteedSinceNanos = System.nanoTime();
        }
        isGuaranteed = reply.getState() == SessionState.SESSION_STATE_ACTIVE
                || reply.getState() == SessionState.SESSION_STATE_SUSPENDED;
        if (!isGuaranteed && System.nanoTime() - unguaranteedSinceNanos > patienceNanos
                && !isResumed() && !stream.outlastsOutage()) {
            // Without this, a client that waits for a lock would never learn that there is no quorum.
            stream.fail(Hold.noLeader());
            return;
        }
        HoldResponse.Builder response = HoldResponse.newBuilder();
        response.getPongBuilder().setSequence(reply.getSequence())
                .setSocketDiffers(open.hasSocket() && reply.getSocketDiffers())
                .setGuaranteedFor(reply.getGuaranteedFor()); // 0 in all other states
        stream.send(response);
    }

    @Override
    public void closed(@Nullable StatusRuntimeException error) {
        if (!isClosing) {
            stream.fail(error == null || Hold.reason(error).equals("SESSION_NOT_ATTACHED")
                    ? Errors.sessionEnded()
                    : error);
        }
    }

    /** Closes the session, and then the stream. */
    void close() {
        isClosing = true;
        var call = client.unary(SessionServiceGrpc.getCloseSessionMethod(), closed -> stream.complete(),
                error -> stream.complete());
        command = call;
        call.start(CloseSessionRequest.newBuilder().setSessionId(id).build());
    }

    /** The stream has ended. Only a client that has asked to close the session gives up its guarantee. */
    void end() {
        if (command != null) {
            command.cancel();
        }
        if (trimming != null) {
            trimming.stop();
        }
        if (isClosing) {
            attachment.halfClose();
        }
        attachment.cancel();
    }
}
