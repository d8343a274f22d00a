package dev.synod.node.hold;

import dev.synod.api.ClaimCalls;
import dev.synod.claim.CallError;
import dev.synod.claim.PodStanding;
import dev.synod.claim.Standing;
import dev.synod.coordination.v1.AttachSessionResponse;
import dev.synod.coordination.v1.ClaimKind;
import dev.synod.coordination.v1.ErrorReason;
import dev.synod.coordination.v1.HoldRequest;
import dev.synod.coordination.v1.HoldResponse;
import dev.synod.job.InvalidJobException;
import dev.synod.job.JobSettings;
import dev.synod.node.rpc.Errors;
import dev.synod.node.rpc.LocalClient;
import dev.synod.node.rpc.Resumption;
import dev.synod.state.Limits;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One stream of {@code Hold}. It reads no message while its client does not read the answers, so at most five
 * answers for each hold wait in the memory.
 */
final class HoldStream extends ServerCall.Listener<HoldRequest> {
    /** Leaves space for a suffix in the name of a candidate. */
    private static final int IDENTITY_LENGTH_MAX = 200;
    /** Clients ping at least every second. */
    private static final long AWAKE_NANOS = TimeUnit.SECONDS.toNanos(2);
    /** Each ping visits all holds, so a flood of pings is not passed on. */
    private static final long PING_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(20);
    private static final int WARNINGS_MAX = 16;

    private final HoldService service;
    private final ServerCall<HoldRequest, HoldResponse> call;
    private final Metadata headers;
    private final HoldMemory memory;
    /** The holds that have not ended for the client. */
    private final Map<Long, Hold> byId = new HashMap<>();
    /** The holds of which something may be left in the cluster. */
    private final Map<Owner, Hold> byOwner = new HashMap<>();
    /** The hash codes of the last warnings. A job has a new hold for each run, but is warned only once. */
    private final ArrayDeque<Integer> warnings = new ArrayDeque<>(0);
    private final StreamGroups groups = new StreamGroups();
    /** The jobs that wait for the answer to a wake. */
    private final Set<JobHold> waking = new LinkedHashSet<>(0);
    /** The latest state of each registration that is not sent yet, because the client does not read. */
    private final SequencedMap<Long, HoldResponse.Registered> unsentStates = new LinkedHashMap<>(0);
    private @Nullable HoldSession session;
    private long owners;
    private long heardNanos;
    private long pingedNanos = System.nanoTime();
    private boolean hasJobs;
    private boolean hasRegistrations;
    private boolean isWakeUnanswered;
    private boolean reading;
    private boolean halfClosed;
    private boolean over;

    /**
     * An owner within the session.
     *
     * @param election the election of a candidate, with its namespace; null for the owner of a lock
     */
    record Owner(@Nullable String election, String id) {}

    HoldStream(HoldService service, ServerCall<HoldRequest, HoldResponse> call, Metadata headers) {
        this.service = service;
        this.call = call;
        this.headers = Resumption.state(headers);
        this.memory = service.memory().get();
        call.sendHeaders(new Metadata());
        reading = true;
        call.request(1);
    }

    HoldService service() {
        return service;
    }

    HoldSession session() {
        return Objects.requireNonNull(session, "open is the first message");
    }

    HoldMemory memory() {
        return memory;
    }

    StreamGroups groups() {
        return groups;
    }

    /** Whether the client has sent a message recently. */
    boolean isAwake() {
        return System.nanoTime() - heardNanos < AWAKE_NANOS;
    }

    /** Whether the agent itself is the client, and the end of the stream would cost it a run. */
    boolean outlastsOutage() {
        return LocalClient.isThisProcess(call.getAttributes())
                && byOwner.values().stream()
                        .anyMatch(hold -> hold instanceof JobHold job && job.mayHaveRun());
    }

    // From the client.

    /** Continues with the next message of the client, if it can be handled now. */
    void readOn() {
        if (over || session == null || !session.isOpen()) {
            return;
        }
        if (halfClosed) {
            close();
        } else if (!reading && call.isReady()) {
            reading = true;
            call.request(1);
        }
    }

    @Override
    public void onMessage(HoldRequest request) {
        reading = false;
        heardNanos = System.nanoTime();
        if (over) {
            return;
        }
        if (request.hasOpen() != (session == null)) {
            fail(Errors.malformed("set open in the first message of Hold, and in no other"));
            return;
        }
        switch (request.getMessageCase()) {
            case OPEN -> open(request.getOpen());
            case PING -> ping(request.getPing());
            case HOLD -> hold(request.getHold());
            case SET -> set(request.getSet());
            case DROP -> drop(request.getDrop());
            case CLOSE -> close();
            case AWAKE -> awake();
            case MESSAGE_NOT_SET ->
                    fail(Errors.malformed("a message of Hold is empty; set ping, hold, drop or close"));
        }
        readOn();
    }

    private void open(HoldRequest.Open open) {
        if (open.getSerializedSize() > HoldRequests.REQUEST_BYTES_MAX) {
            fail(HoldRequests.tooLarge("open", open.getSerializedSize(), HoldRequests.REQUEST_BYTES_MAX));
            return;
        }
        session = new HoldSession(this, client(""), open, service.patienceNanos());
        session.begin();
    }

    private void ping(HoldRequest.Ping ping) {
        if (ping.getKeptTokensCount() > (session().isResumed() ? Limits.KEPT_TOKENS_MAX : 0)) {
            fail(Errors.malformed("a ping has %s kept tokens; allowed: at most %s, and only after resume"
                    .formatted(ping.getKeptTokensCount(), Limits.KEPT_TOKENS_MAX)));
            return;
        }
        session().ping(ping);
        if (heardNanos - pingedNanos < PING_NANOS_MIN) {
            return;
        }
        pingedNanos = heardNanos;
        groups.pinged();
        if (hasJobs || hasRegistrations) {
            for (Hold hold : List.copyOf(byOwner.values())) {
                if (hold instanceof JobHold job) {
                    job.pinged(byOwner.size());
                } else if (hold instanceof RegistrationHold registration) {
                    registration.pinged();
                }
            }
        }
    }

    private void awake() {
        List<JobHold> jobs = List.copyOf(waking);
        waking.clear();
        isWakeUnanswered = false;
        jobs.forEach(job -> job.pinged(byOwner.size()));
    }

    private LocalClient client(String token) {
        return service.clients().client(call.getAttributes(), headers,
                token.isEmpty() ? null : "Bearer " + token);
    }

    private void hold(HoldRequest.Hold received) {
        long id = received.getId();
        if (session().isResumed()) {
            fail(Errors.malformed("a resumed session accepts no hold; open a new session for it"));
            return;
        }
        if (id <= 0 || byId.containsKey(id)) {
            fail(Errors.malformed(
                    "the id of a hold is %s; use a number above 0 that no other hold has".formatted(id)));
            return;
        }
        HoldRequest.Hold request = HoldRequests.stored(received);
        String token = received.getBearerToken();
        StatusRuntimeException refusal = refusal(request, token);
        JobSettings job = null;
        try {
            job = refusal == null && request.hasJob() ? JobHold.settings(request) : null;
        } catch (InvalidJobException e) {
            refusal = Errors.invalid(ErrorReason.ERROR_REASON_ARGUMENT_INVALID,
                    List.of(Errors.violation("job", String.valueOf(e.getMessage()))));
        }
        LocalClient client = refusal == null ? memory.take(request, client(token), token.length()) : null;
        if (client == null) {
            refusal = Objects.requireNonNullElseGet(refusal, Errors::tooManyHolds);
            ended(id, refusal.getStatus(), Hold.reason(refusal));
            return;
        }
        Owner owner =
                request.hasElection()
                        ? candidate(session().stored(request.getElection()))
                        : new Owner(null, "hold-" + ++owners);
        Hold hold = switch (request.getTargetCase()) {
            case JOB -> new JobHold(this, client, request, owner, Objects.requireNonNull(job));
            case GROUP -> new GroupHold(this, client, request, owner);
            case SHARD_OF -> new ShardHold(this, client, request, owner);
            case LOCKS -> new LockSetHold(this, client, request, owner);
            case KEY -> new KeyHold(this, client, request, owner);
            case REGISTRATION -> new RegistrationHold(this, client, request, owner);
            case LOCK, ELECTION, TARGET_NOT_SET -> new ClaimHold(this, client, request, owner);
        };
        if (job != null && !hasJobs) {
            hasJobs = true;
            service.standing().clientStarted();
        }
        hasRegistrations |= request.hasRegistration();
        byId.put(id, hold);
        byOwner.put(hold.owner, hold);
        if ((request.hasElection() || request.getJobControl())
                && service.standing().current() == Standing.COPY) {
            warn(PodStanding.OF_COPY);
        }
        hold.begin();
    }

    /**
     * Administrators transfer a leadership by the name of the candidate, so it is the identity if possible.
     */
    private Owner candidate(String election) {
        String identity = session().identity().replaceAll("[^A-Za-z0-9._/-]", "-");
        String name = identity.isEmpty()
                ? "candidate"
                : identity.substring(0, Math.min(identity.length(), IDENTITY_LENGTH_MAX));
        var owner = new Owner(election, name);
        while (byOwner.containsKey(owner)) {
            owner = new Owner(election, name + "-" + ++owners);
        }
        return owner;
    }

    private @Nullable StatusRuntimeException refusal(HoldRequest.Hold request, String token) {
        int holdsMax = service.settings().limits().waitsMax();
        return memory.holdsLike(request) >= holdsMax
                ? Errors.connectionLimit("holds of this kind", holdsMax)
                : HoldRequests.refusal(request, token, session());
    }

    private void set(HoldRequest.Set set) {
        if (byId.get(set.getId()) instanceof RegistrationHold registration) {
            registration.set(set);
        }
    }

    private void drop(HoldRequest.Drop drop) {
        Hold hold = byId.get(drop.getId());
        if (hold != null) {
            hold.drop(drop);
        }
    }

    private void close() {
        stopHolds();
        session().close();
    }

    @Override
    public void onHalfClose() {
        halfClosed = true;
        if (session == null) {
            complete();
        }
        readOn();
    }

    @Override
    public void onReady() {
        sendStates();
        readOn();
    }

    @Override
    public void onCancel() {
        end();
    }

    @Override
    public void onComplete() {
        end();
    }

    // From the session and the holds.

    void lost(AttachSessionResponse.ClaimLost notice) {
        if (notice.getKind() == ClaimKind.CLAIM_KIND_LOCK) {
            Hold hold = byOwner.get(new Owner(null, notice.getOwnerId()));
            if (hold != null) {
                hold.noticed(notice);
            }
        }
    }

    void revoked(Set<Long> tokens) {
        CallError denial = ClaimCalls.error(Errors.permissionDenied(
                "the access rules no longer allow this hold; synodctl whoami shows what they allow"));
        List.copyOf(byOwner.values()).forEach(hold -> hold.revoked(tokens, denial));
    }

    void reattached() {
        List.copyOf(byOwner.values()).forEach(Hold::reattached);
    }

    void send(HoldResponse.Builder response) {
        if (!over) {
            call.sendMessage(response.build());
        }
    }

    /** Other clients can change a key again and again, so only the latest state waits for a slow client. */
    void report(HoldResponse.Registered state) {
        unsentStates.put(state.getId(), state);
        sendStates();
    }

    private void sendStates() {
        while (!unsentStates.isEmpty() && call.isReady()) {
            send(HoldResponse.newBuilder().setRegistered(unsentStates.pollFirstEntry().getValue()));
        }
    }

    /** Asks the client for a sign of life. All jobs that ask until its answer share one message. */
    void wake(JobHold job) {
        waking.add(job);
        if (!isWakeUnanswered) {
            isWakeUnanswered = true;
            send(HoldResponse.newBuilder().setWake(HoldResponse.Wake.getDefaultInstance()));
        }
    }

    /** Sends a warning about its work, unless the client has got it recently. */
    void warn(String message) {
        if (!warnings.contains(message.hashCode())) {
            warnings.addFirst(message.hashCode());
            if (warnings.size() > WARNINGS_MAX) {
                warnings.removeLast();
            }
            send(HoldResponse.newBuilder().setWarning(HoldResponse.Warning.newBuilder().setMessage(message)));
        }
    }

    /** Sends the last message about a hold. */
    void ended(long id, Status status, String reason) {
        byId.remove(id);
        unsentStates.remove(id);
        send(HoldResponse.newBuilder().setEnded(Hold.end(id, status, reason)));
    }

    /** Nothing of a hold is left in the cluster. */
    void forget(Hold hold) {
        if (byOwner.remove(hold.owner, hold)) {
            memory.giveBack(hold);
            waking.remove(hold);
        }
    }

    void fail(StatusRuntimeException why) {
        finish(why.getStatus(), Objects.requireNonNullElseGet(why.getTrailers(), Metadata::new));
    }

    void complete() {
        finish(Status.OK, new Metadata());
    }

    private void finish(Status status, Metadata trailers) {
        if (!over) {
            end();
            call.close(status, trailers);
        }
    }

    /** Releases nothing: the client may live and rely on its guarantee. The end of the session does that. */
    private void end() {
        if (!over) {
            over = true;
            stopHolds();
            if (session != null) {
                session.end();
            }
        }
    }

    private void stopHolds() {
        List.copyOf(byOwner.values()).forEach(Hold::stop);
        byOwner.values().forEach(memory::giveBack);
        byOwner.clear();
        byId.clear();
        waking.clear();
    }
}
