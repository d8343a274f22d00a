package dev.synod.client;

import dev.synod.api.SessionClock;
import dev.synod.coordination.v1.ClientSocket;
import dev.synod.coordination.v1.CloseSessionRequest;
import dev.synod.coordination.v1.ErrorReason;
import dev.synod.coordination.v1.HoldRequest;
import dev.synod.coordination.v1.HoldResponse;
import dev.synod.coordination.v1.SessionServiceGrpc;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One stream of {@code Hold}, which is one session. When it ends, its holds are lost. A {@link Resumption}
 * then keeps their locks, and the session is closed after their work. The stream has its own connection,
 * because the {@link Link} closes a connection when its session moves. Runs on the loop.
 */
final class HoldStream extends ClientCall.Listener<HoldResponse> implements Resumption.Holder {
    /** Longer than the sidecar looks for a quorum before it reports that there is none. */
    private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(8);
    /** A new session waits for the disks of the members. */
    private static final long OPEN_NANOS = TimeUnit.SECONDS.toNanos(30);

    final long ttlNanos;
    final CompletableFuture<Void> answered = new CompletableFuture<>();
    final CompletableFuture<Void> guaranteed = new CompletableFuture<>();
    final CompletableFuture<Void> retired = new CompletableFuture<>();

    private final Client client;
    private final HoldStreams.Settings settings;
    private final int endpoint;
    private final ManagedChannel connection;
    private final ClientCall<HoldRequest, HoldResponse> call;
    private final SessionClock clock;
    private final Map<Long, StreamHold> holds = new ConcurrentHashMap<>();
    private volatile Session.StateSnapshot standing;
    private HoldResponse.@Nullable Opened opened;
    private @Nullable Resumption resumption;
    private Runnable cancelExpiry = () -> {};
    private long lastId;
    /** Counted in pings, so that a pause of this process is not mistaken for a silent sidecar. */
    private long silentNanos;
    private boolean closing;
    private boolean over;
    private boolean retiring;

    HoldStream(Client client, HoldStreams.Settings settings, int endpoint) {
        this.client = client;
        this.settings = settings;
        this.endpoint = endpoint;
        connection = settings.endpoints().get(endpoint).get();
        ttlNanos = settings.ttlNanos();
        long now = client.time().nanos();
        clock = new SessionClock(Attachment.marginNanos(ttlNanos), now, client.time().wallMillis());
        standing = new Session.StateSnapshot(SessionState.ACTIVE, now, clock.wallAheadNanos());
        call = settings.newCall(connection);
    }

    void start() {
        call.start(this, new Metadata());
        call.request(Integer.MAX_VALUE); // the sidecar only answers requests
        client.loop().later(this::tick, clock.heartbeatNanos());
    }

    boolean isOver() {
        return over;
    }

    /** Returns the remaining guarantee. Any thread may call this. */
    long leftNanos() {
        return standing.leftNanos(client.time());
    }

    /** Any thread may call this. */
    boolean isInsideWork() {
        return holds.values().stream().anyMatch(StreamHold::isInside);
    }

    /** Returns the runs and shards whose work has not ended. Any thread may call this. */
    Stream<StreamHold> withWork() {
        return holds.values().stream().filter(StreamHold::hasWork);
    }

    void add(StreamHold hold) {
        hold.id = ++lastId;
        holds.put(hold.id, hold);
        ask(hold);
    }

    private void ask(StreamHold hold) {
        HoldResponse.Opened session = opened;
        if (session == null) {
            return;
        }
        hold.session = session;
        send(HoldRequest.newBuilder()
                .setHold(hold.request.toBuilder().setId(hold.id).setJobControl(hold.isRun())));
        hold.asked.complete(null);
        sendValue(hold);
    }

    void sendValue(StreamHold hold) {
        HoldRequest.Set.Builder value = hold.unsent;
        if (value != null && opened != null) {
            hold.unsent = null;
            send(HoldRequest.newBuilder().setSet(value.setId(hold.id)));
        }
    }

    void drop(StreamHold hold) {
        if (hold.dropped) {
            return;
        }
        hold.dropped = true;
        hold.endWork();
        if (hold.ended.isDone() || !hold.asked.isDone()) {
            fail(hold, HoldStreams.clientClosed(), Loss.CLIENT_CLOSED); // nobody waits for this error
            return;
        }
        send(HoldRequest.newBuilder().setDrop(hold.report()));
        if (closing) {
            client.loop().later(() -> remove(hold), client.callNanos());
        }
    }

    /** Ends the waits of jobs, and returns what {@link StreamHold#finish} does for each run. */
    List<CompletableFuture<Void>> finish() {
        List<CompletableFuture<Void>> runs = new ArrayList<>();
        for (StreamHold hold : holds.values().stream().filter(StreamHold::isRun).toList()) {
            hold.granted.completeExceptionally(HoldStreams.clientClosed());
            if (hold.isGranted()) {
                runs.add(hold.finish(Loss.CLIENT_CLOSED));
            } else {
                drop(hold);
            }
        }
        return runs;
    }

    /** Whether a run may continue after a close. Any thread may call this. */
    boolean hasRunToFinish() {
        return holds.values().stream()
                .anyMatch(hold -> hold.isGranted() && StreamHold.finishNanos(hold.request.getJob()) > 0);
    }

    /** Ends the waits, and signals the work. The session lasts until the sidecar has stored all outcomes. */
    Closing close() {
        closing = true;
        for (StreamHold hold : List.copyOf(holds.values())) {
            hold.granted.completeExceptionally(HoldStreams.clientClosed());
            hold.interrupt(Loss.CLIENT_CLOSED);
            if (hold.isKey()) { // the end of the session deletes all keys in one step
                hold.dropped = true;
                fail(hold, HoldStreams.clientClosed(), Loss.CLIENT_CLOSED);
            } else if (hold.dropped) {
                client.loop().later(() -> remove(hold), client.callNanos());
            } else if (!hold.isGranted()) {
                drop(hold);
            }
        }
        retireIfIdle();
        List<CompletableFuture<Void>> work = withWork().map(hold -> hold.workEnded).toList();
        return Closing.of(work, work, ttlNanos, retired);
    }

    /** Signals the work, and closes the session at once. */
    void forceClose() {
        closing = true;
        over = true;
        for (StreamHold hold : List.copyOf(holds.values())) {
            hold.dropped = true;
            hold.noteFreed();
            fail(hold, HoldStreams.clientClosed(), Loss.CLIENT_CLOSED);
            hold.endWork();
        }
        retireIfIdle();
    }

    @Override
    public void onHeaders(Metadata headers) {
        client.loop().execute(() -> {
            answered.complete(null);
            HoldRequest.Open.Builder open = HoldRequest.Open.newBuilder().setTtl(Times.proto(ttlNanos))
                    .setIdentity(settings.identity()).setNamespace(client.namespace()).setAnswersWake(true);
            ClientSocket named = client.link().socket(call.getAttributes());
            send(HoldRequest.newBuilder().setOpen(named == null ? open : open.setSocket(named)));
        });
    }

    @Override
    public void onMessage(HoldResponse message) {
        client.loop().execute(() -> heard(message));
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        client.loop().execute(() -> {
            CoordinationException why = Failures.of(status.asRuntimeException(trailers), "Hold", false);
            if (over || opened == null) {
                end(why);
                return;
            }
            if (why.status() != Status.Code.UNAVAILABLE
                    && why.reason() != ErrorReason.ERROR_REASON_UNSPECIFIED) {
                endGuarantee(); // unlike a broken connection, a refusal may have closed the session
            }
            // The error may concern one hold. The next stream shows whether it lasts.
            end(new CoordinationException(Status.Code.UNAVAILABLE, why.reason(),
                    String.valueOf(why.getMessage())));
        });
    }

    @Override
    public List<Long> keptTokens() {
        return withWork().map(hold -> hold.granted.join().getFencingToken()).toList();
    }

    @Override
    public void renewed(HoldResponse.Pong pong) {
        check(); // first, so that a late pong cannot revive a hold
        clock.answered(pong.getSequence(), dev.synod.coordination.v1.SessionState.SESSION_STATE_ACTIVE,
                pong.getGuaranteedFor());
        check();
    }

    @Override
    public void expired() {
        endGuarantee();
        holds.values().forEach(StreamHold::noteFreed);
    }

    /** Unlike {@link #check}, this leaves the signal, and its reason, to the caller. */
    private void endGuarantee() {
        clock.endBy(client.time().nanos());
        publish();
    }

    private void heard(HoldResponse message) {
        if (over) {
            return;
        }
        silentNanos = 0;
        switch (message.getMessageCase()) {
            case OPENED -> {
                opened = message.getOpened();
                clock.ttl(ttlNanos);
                ping();
                List.copyOf(holds.values()).forEach(this::ask);
            }
            case PONG -> renewed(message.getPong());
            case GRANTED -> {
                StreamHold hold = holds.get(message.getGranted().getId());
                if (hold != null) {
                    hold.grant = message.getGranted();
                    handOut(hold);
                }
            }
            case REGISTERED -> {
                StreamHold hold = holds.get(message.getRegistered().getId());
                if (hold != null) {
                    hold.state = message.getRegistered();
                    handOut(hold);
                }
            }
            case ENDED -> ended(message.getEnded());
            case STOP -> Optional.ofNullable(holds.get(message.getStop().getId()))
                    .ifPresent(hold -> hold.stop(message.getStop()));
            case WARNING -> client.warn(message.getWarning().getMessage());
            case WAKE -> send(HoldRequest.newBuilder().setAwake(HoldRequest.Awake.getDefaultInstance()));
            case MESSAGE_NOT_SET -> {} // from a newer sidecar
        }
    }

    private void ended(HoldResponse.Ended last) {
        StreamHold hold = holds.get(last.getId());
        if (hold == null) {
            return;
        }
        hold.noteFreed();
        if (last.getReason().equals("DROPPED")) {
            hold.ended.complete(Optional.empty());
            remove(hold);
            return;
        }
        if (hold.isRun() && hold.dropped && hold.isGranted()) {
            client.warn("the outcome of a run of the job %s was not recorded: %s".formatted(hold.name(),
                    last.getMessage()));
        }
        fail(hold, Failures.of(last), new Loss(switch (last.getReason()) {
            case "BROKEN" -> Loss.Kind.BROKEN;
            case "PERMISSION_DENIED" -> Loss.Kind.PERMISSION_DENIED;
            case "SESSION_CLOSED" -> Loss.Kind.SESSION_CLOSED;
            case "SESSION_EXPIRED" -> Loss.Kind.SESSION_EXPIRED;
            default -> Loss.Kind.OTHER;
        }, last.getMessage()));
    }

    private void tick() {
        if (over) {
            return;
        }
        check();
        silentNanos += clock.heartbeatNanos();
        long limitNanos = opened == null && answered.isDone() ? OPEN_NANOS : SILENCE_NANOS;
        if (silentNanos > limitNanos && holds.values().stream().allMatch(hold -> hold.leftNanos() == 0)) {
            end(Failures.of(Status.DEADLINE_EXCEEDED.asRuntimeException(), "Hold", false));
            return;
        }
        if (opened != null) {
            ping();
        }
        client.loop().later(this::tick, clock.heartbeatNanos());
    }

    private void ping() {
        send(HoldRequest.newBuilder()
                .setPing(HoldRequest.Ping.newBuilder().setSequence(clock.send(client.time().nanos()))));
    }

    /** Publishes the guarantee. With one, it hands grants out; without one, all holds are lost. */
    private void check() {
        clock.compare(client.time().nanos(), client.time().wallMillis());
        publish();
        cancelExpiry.run();
        long leftNanos = leftNanos();
        if (leftNanos > 0) {
            guaranteed.complete(null);
            cancelExpiry = client.loop().cancellable(this::check, leftNanos);
            holds.values().forEach(this::handOut);
        } else {
            holds.values().forEach(hold -> hold.signal(Loss.GUARANTEE_ENDED));
        }
    }

    private void publish() {
        standing = new Session.StateSnapshot(SessionState.ACTIVE, clock.guaranteedUntilNanos(),
                clock.wallAheadNanos());
    }

    private void handOut(StreamHold hold) {
        HoldResponse.Granted grant = hold.grant;
        if (grant != null && !hold.granted.isDone() && !hold.dropped && leftNanos() > 0) {
            hold.handOut(grant);
        }
        HoldResponse.Registered state = hold.state;
        if (state != null && !over && !hold.dropped && leftNanos() > 0) {
            hold.state = null;
            hold.onState.accept(state);
        }
    }

    private void send(HoldRequest.Builder request) {
        if (!over) {
            call.sendMessage(request.build());
        }
    }

    /**
     * A granted hold stays until it is dropped, so that the session is not closed under its work. So does a
     * registration, whose key the session may have.
     */
    private void fail(StreamHold hold, CoordinationException why, Loss loss) {
        boolean mayHaveKey = hold.isKey() && over && hold.asked.isDone();
        hold.fail(why, loss);
        if (hold.dropped || !hold.isGranted() && !mayHaveKey) {
            remove(hold);
        }
    }

    private void remove(StreamHold hold) {
        holds.remove(hold.id);
        hold.removed.complete(null);
        retireIfIdle();
        if (resumption != null) {
            resumption.ping();
        }
    }

    private void end(CoordinationException why) {
        if (!over) {
            over = true;
            var loss = new Loss(Loss.Kind.GUARANTEE_ENDED, String.valueOf(why.getMessage()));
            for (StreamHold hold : List.copyOf(holds.values())) {
                fail(hold, why, loss);
            }
            retireIfIdle();
            resume();
        }
    }

    /** The connection stays open, because the sidecar would treat the end of a Unix socket as a death. */
    private void resume() {
        HoldResponse.Opened session = opened;
        if (session != null && !session.getSecret().isEmpty() && withWork().findAny().isPresent()) {
            call.cancel("the client resumes the session in another stream", null);
            resumption = new Resumption(client, settings, endpoint, session, clock, this);
            resumption.start();
        }
    }

    /** Closes the session when no work is left, so that nobody waits for its TTL. */
    private void retireIfIdle() {
        if (retiring || !holds.isEmpty() || !(over || closing)) {
            return;
        }
        retiring = true;
        over = true;
        cancelExpiry.run();
        call.cancel("the client closed the session", null);
        settings.disconnect(connection);
        if (resumption != null) {
            resumption.close();
        }
        long key = opened == null ? 0 : opened.getSessionId();
        if (key == 0) {
            retired.complete(null);
            return;
        }
        var request = CloseSessionRequest.newBuilder().setNamespace(client.namespace()).setSessionId(key);
        Futures.whenDone(Attempts.read(client, SessionServiceGrpc.getCloseSessionMethod(), request.build()),
                (answer, failure) -> retired.complete(null)); // after a failure, the TTL ends the session
    }
}
