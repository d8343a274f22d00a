package dev.synod.node.hold;

import com.google.protobuf.Duration;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.util.Durations;
import dev.synod.api.ClaimCalls;
import dev.synod.api.ScopedNames;
import dev.synod.claim.CallError;
import dev.synod.claim.PodStanding;
import dev.synod.claim.Standing;
import dev.synod.coordination.v1.AttachSessionResponse;
import dev.synod.coordination.v1.ClaimKind;
import dev.synod.coordination.v1.ErrorReason;
import dev.synod.coordination.v1.GroupSpec;
import dev.synod.coordination.v1.HoldRequest;
import dev.synod.coordination.v1.HoldResponse;
import dev.synod.coordination.v1.JobSpec;
import dev.synod.group.GroupReader;
import dev.synod.group.GroupSettings;
import dev.synod.group.ReplicaTimes;
import dev.synod.job.InvalidJobException;
import dev.synod.job.JobRecord;
import dev.synod.job.JobSettings;
import dev.synod.node.rpc.Errors;
import dev.synod.node.rpc.LocalClient;
import dev.synod.node.rpc.NameCheck;
import dev.synod.node.rpc.Resumption;
import dev.synod.state.Limits;
import dev.synod.state.Reply;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One stream of {@code Hold}. It reads no message while its client does not read the answers, so at most five
 * answers for each hold wait in the memory.
 */
final class HoldStream extends ServerCall.Listener<HoldRequest> {
    /** Each hold keeps its request in the memory, without the token. */
    private static final int REQUEST_BYTES_MAX = 8_192;
    /** As much as a token file may have. */
    private static final int TOKEN_BYTES_MAX = 16 << 10;
    private static final int VALUE_BYTES_MAX = 4_096;
    /** Leaves space for a suffix in the name of a candidate. */
    private static final int IDENTITY_LENGTH_MAX = 200;
    /** Clients ping at least every second. */
    private static final long AWAKE_NANOS = TimeUnit.SECONDS.toNanos(2);
    /** Each ping visits all jobs, so a flood of pings is not passed on. */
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
    private @Nullable HoldSession session;
    private long owners;
    private long heardNanos;
    private long pingedNanos = System.nanoTime();
    private boolean hasJobs;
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
            case DROP -> drop(request.getDrop());
            case CLOSE -> close();
            case AWAKE -> awake();
            case MESSAGE_NOT_SET ->
                    fail(Errors.malformed("a message of Hold is empty; set ping, hold, drop or close"));
        }
        readOn();
    }

    private void open(HoldRequest.Open open) {
        if (open.getSerializedSize() > REQUEST_BYTES_MAX) {
            fail(tooLarge("open", open.getSerializedSize(), REQUEST_BYTES_MAX));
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
        if (hasJobs) {
            for (Hold hold : List.copyOf(byOwner.values())) {
                if (hold instanceof JobHold job) {
                    job.pinged(byOwner.size());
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
        HoldRequest.Hold request = stored(received);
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
            case LOCK, ELECTION, TARGET_NOT_SET -> new ClaimHold(this, client, request, owner);
        };
        if (job != null && !hasJobs) {
            hasJobs = true;
            service.standing().clientStarted();
        }
        byId.put(id, hold);
        byOwner.put(hold.owner, hold);
        if ((request.hasElection() || request.getJobControl())
                && service.standing().current() == Standing.COPY) {
            warn(PodStanding.OF_COPY);
        }
        hold.begin();
    }

    /** The request without its token, and without unknown fields, which need far more than their bytes. */
    private static HoldRequest.Hold stored(HoldRequest.Hold received) {
        UnknownFieldSet none = UnknownFieldSet.getDefaultInstance();
        HoldRequest.Hold.Builder request = received.toBuilder().clearBearerToken().setUnknownFields(none);
        if (received.hasWait()) {
            request.setWait(received.getWait().toBuilder().setUnknownFields(none));
        }
        if (received.hasJob()) {
            JobSpec.Builder job = request.getJobBuilder().clearFinishWithin().setUnknownFields(none);
            if (job.hasCatchUp()) {
                job.getCatchUpBuilder().setUnknownFields(none);
            }
            if (job.hasTimeLimit()) {
                job.getTimeLimitBuilder().setUnknownFields(none);
            }
        }
        if (received.hasLocks()) {
            request.getLocksBuilder().setUnknownFields(none);
        }
        if (received.hasGroup()) {
            GroupSpec.Builder group = request.getGroupBuilder().setUnknownFields(none);
            group.getFinishWithinBuilder().setUnknownFields(none);
            group.getReturnWithinBuilder().setUnknownFields(none);
            if (group.hasSettleAfter()) {
                group.getSettleAfterBuilder().setUnknownFields(none);
            }
        }
        return request.build();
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

    /** The services check the names of locks and elections. */
    private @Nullable StatusRuntimeException refusal(HoldRequest.Hold request, String token) {
        int holdsMax = service.settings().limits().waitsMax();
        if (memory.holdsLike(request) >= holdsMax) {
            return Errors.connectionLimit("holds of this kind", holdsMax);
        }
        if (request.getValue().size() > VALUE_BYTES_MAX) {
            return invalid(ErrorReason.ERROR_REASON_VALUE_TOO_LARGE, "value",
                    "has %s bytes; allowed: at most %s".formatted(request.getValue().size(),
                            VALUE_BYTES_MAX));
        }
        if (request.getSerializedSize() > REQUEST_BYTES_MAX) {
            return tooLarge("hold", request.getSerializedSize(), REQUEST_BYTES_MAX);
        }
        if (token.length() > TOKEN_BYTES_MAX) {
            return tooLarge("bearer_token", token.length(), TOKEN_BYTES_MAX);
        }
        Duration wait = request.getWait();
        if (wait.getSeconds() < 0 || wait.getNanos() < 0) {
            return invalid("wait", "is negative; use 0 to try once, or leave it out to wait without a limit");
        }
        if (request.getPermits() < 0 || request.getPermits() > Limits.HOLDERS_MAX) {
            return invalid("permits",
                    "is %s; allowed: 1 to %s".formatted(request.getPermits(), Limits.HOLDERS_MAX));
        }
        boolean hasPermits = request.getPermits() > 0;
        return switch (request.getTargetCase()) {
            case LOCK -> request.getShared() && hasPermits || !request.getValue().isEmpty()
                    ? invalid("lock", "can have shared or permits, but not both, and no value")
                    : null;
            case LOCKS -> LockSetHold.refusal(request, session());
            case KEY -> request.getShared() || hasPermits
                    ? invalid("key", "is no lock; remove shared and permits")
                    : null;
            case ELECTION -> request.getShared() || hasPermits
                    ? invalid("election", "has one leader; remove shared and permits")
                    : null;
            case JOB -> request.getShared() || hasPermits || !request.getValue().isEmpty()
                    ? invalid("job", "has one run at a time; remove shared, permits and value")
                    : refusalOfName("job", request.getJob().getName(), JobRecord.KEY_PREFIX.length());
            case GROUP -> refusalOfGroup(request);
            case SHARD_OF -> request.getShared() || hasPermits || request.hasWait()
                    || !request.getValue().isEmpty()
                            ? invalid("shard_of", "waits for a shard; remove shared, permits, wait and value")
                            : refusalOfName("group", request.getShardOf(), GroupHold.NAME_ADDITION_MAX);
            case TARGET_NOT_SET ->
                    invalid("hold", "has no name; set lock, locks, election, job, group, shard_of or key");
        };
    }

    private @Nullable StatusRuntimeException refusalOfGroup(HoldRequest.Hold request) {
        GroupSpec group = request.getGroup();
        int shardsMax = GroupSettings.SHARDS_MAX;
        if (request.getShared() || request.getPermits() > 0 || request.hasWait()) {
            return invalid("group", "is joined without a limit in time; remove shared, permits and wait");
        }
        if (group.getShards() < 0 || group.getShards() > shardsMax) {
            return invalid("shards", "is %s; allowed: 0 to %s".formatted(group.getShards(), shardsMax));
        }
        if (group.getMaxShards() < 0 || group.getMaxShards() > shardsMax) {
            return invalid("max_shards",
                    "is %s; allowed: 0 to %s".formatted(group.getMaxShards(), shardsMax));
        }
        if (group.getMaxShards() > 0 && group.getShards() == 0) {
            return invalid("max_shards", "has no effect in a group without shards; set shards too");
        }
        if (group.getPreviousShardsList().stream()
                .anyMatch(shard -> shard < 0 || shard >= group.getShards())) {
            return invalid("previous_shards",
                    "has a number outside the %s shards".formatted(group.getShards()));
        }
        if (!isAtMost(group.getFinishWithin(), ReplicaTimes.FINISH_SECONDS_MAX)) {
            return invalid("finish_within", "is negative or too long; allowed: 0 to 24h");
        }
        if (!isAtMost(group.getSettleAfter(), ReplicaTimes.WAIT_SECONDS_MAX)) {
            return invalid("settle_after", "is negative or too long; allowed: 0 to 1h");
        }
        if (!isAtMost(group.getReturnWithin(), ReplicaTimes.WAIT_SECONDS_MAX)) {
            return invalid("return_within", "is negative or too long; allowed: 0 to 1h");
        }
        if (request.getValue().size() > GroupSettings.VALUE_BYTES_MAX) {
            return invalid(ErrorReason.ERROR_REASON_VALUE_TOO_LARGE, "value",
                    "has %s bytes; allowed for a replica: at most %s".formatted(request.getValue().size(),
                            GroupSettings.VALUE_BYTES_MAX));
        }
        if (GroupReader.collides(ScopedNames.local(group.getName()))) {
            return invalid(ErrorReason.ERROR_REASON_NAME_INVALID, "group", """
                    has a slash before "replica-", "shard-" or "count-" and a digit, as the keys and locks \
                    of groups have; choose another name""");
        }
        return refusalOfName("group", group.getName(), GroupHold.NAME_ADDITION_MAX);
    }

    private static boolean isAtMost(Duration time, long seconds) {
        return Durations.isValid(time) && !Durations.isNegative(time)
                && Durations.compare(time, Durations.fromSeconds(seconds)) <= 0;
    }

    /** The services would name a longer key or lock, which the client does not know. */
    private @Nullable StatusRuntimeException refusalOfName(String field, String name, int addedLength) {
        Reply.Refused refused = NameCheck.refusal(field, name);
        if (refused != null) {
            return Errors.refused(refused);
        }
        String namespace = ScopedNames.namespace(session().namespace(), name);
        int lengthMax = Limits.NAME_BYTES_MAX - namespace.length() - 1 - addedLength;
        int length = ScopedNames.local(name).length();
        return length > lengthMax
                ? invalid(ErrorReason.ERROR_REASON_NAME_INVALID, field,
                        "has a name of %s characters; allowed in this namespace: at most %s"
                                .formatted(length, lengthMax))
                : null;
    }

    private static StatusRuntimeException tooLarge(String field, int bytes, int bytesMax) {
        return invalid(ErrorReason.ERROR_REASON_REQUEST_TOO_LARGE, field,
                "has %s bytes; allowed: at most %s".formatted(bytes, bytesMax));
    }

    static StatusRuntimeException invalid(String field, String text) {
        return invalid(ErrorReason.ERROR_REASON_ARGUMENT_INVALID, field, text);
    }

    private static StatusRuntimeException invalid(ErrorReason reason, String field, String text) {
        return Errors.invalid(reason, List.of(Errors.violation(field, field + " " + text)));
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
        HoldResponse.Builder response = HoldResponse.newBuilder();
        response.getEndedBuilder().setId(id).setReason(reason).setCode(status.getCode().name())
                .setMessage(Objects.requireNonNullElse(status.getDescription(), ""));
        send(response);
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
