package dev.synod.node.hold;

import com.google.protobuf.Duration;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.util.Durations;
import dev.synod.api.ScopedNames;
import dev.synod.coordination.v1.ErrorReason;
import dev.synod.coordination.v1.GroupSpec;
import dev.synod.coordination.v1.HoldRequest;
import dev.synod.coordination.v1.JobSpec;
import dev.synod.group.GroupReader;
import dev.synod.group.GroupSettings;
import dev.synod.group.ReplicaTimes;
import dev.synod.job.JobRecord;
import dev.synod.node.rpc.Errors;
import dev.synod.node.rpc.NameCheck;
import dev.synod.node.rpc.RecordCheck;
import dev.synod.state.Limits;
import dev.synod.state.Reply;
import io.grpc.StatusRuntimeException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Checks the requests for holds. */
final class HoldRequests {
    /** Each hold keeps its request in the memory, without the token. */
    static final int REQUEST_BYTES_MAX = 8_192;
    /** As much as a token file may have. */
    private static final int TOKEN_BYTES_MAX = 16 << 10;
    static final int VALUE_BYTES_MAX = 4_096;
    private static final int PREVIOUS_SESSIONS_MAX = 32;

    private HoldRequests() {}

    /** The request without its token, and without unknown fields, which need far more than their bytes. */
    static HoldRequest.Hold stored(HoldRequest.Hold received) {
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
        if (received.hasRegistration()) {
            request.getRegistrationBuilder().setUnknownFields(none);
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

    /** The services check the names of locks and elections. */
    static @Nullable StatusRuntimeException refusal(HoldRequest.Hold request, String token,
            HoldSession session) {
        if (request.getValue().size() > VALUE_BYTES_MAX) {
            return valueTooLarge(request.getValue().size());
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
            case LOCKS -> LockSetHold.refusal(request, session);
            case KEY -> request.getShared() || hasPermits
                    ? invalid("key", "is no lock; remove shared and permits")
                    : RecordCheck.refusalOfKey(request.getKey());
            case REGISTRATION -> refusalOfRegistration(request, session);
            case ELECTION -> request.getShared() || hasPermits
                    ? invalid("election", "has one leader; remove shared and permits")
                    : null;
            case JOB -> request.getShared() || hasPermits || !request.getValue().isEmpty()
                    ? invalid("job", "has one run at a time; remove shared, permits and value")
                    : refusalOfName("job", request.getJob().getName(), JobRecord.KEY_PREFIX.length(),
                            session);
            case GROUP -> refusalOfGroup(request, session);
            case SHARD_OF -> request.getShared() || hasPermits || request.hasWait()
                    || !request.getValue().isEmpty()
                            ? invalid("shard_of", "waits for a shard; remove shared, permits, wait and value")
                            : refusalOfName("group", request.getShardOf(), GroupHold.NAME_ADDITION_MAX,
                                    session);
            case TARGET_NOT_SET -> invalid("hold",
                    "has no name; set lock, locks, election, job, group, shard_of, key or registration");
        };
    }

    private static @Nullable StatusRuntimeException refusalOfRegistration(HoldRequest.Hold request,
            HoldSession session) {
        HoldRequest.Registration registration = request.getRegistration();
        if (request.getShared() || request.getPermits() > 0) {
            return invalid("registration", "is no lock; remove shared and permits");
        }
        if (registration.getVersion() <= 0) {
            return invalid("version", "is %s; allowed: 1 and more".formatted(registration.getVersion()));
        }
        if (registration.getPreviousSessionsCount() > PREVIOUS_SESSIONS_MAX) {
            return invalid("previous_sessions", "has %s items; allowed: at most %s"
                    .formatted(registration.getPreviousSessionsCount(), PREVIOUS_SESSIONS_MAX));
        }
        StatusRuntimeException ofRecord = RecordCheck.refusalOfKey(registration.getKey());
        return ofRecord != null ? ofRecord : refusalOfName("key", registration.getKey(), 0, session);
    }

    private static @Nullable StatusRuntimeException refusalOfGroup(HoldRequest.Hold request,
            HoldSession session) {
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
        return refusalOfName("group", group.getName(), GroupHold.NAME_ADDITION_MAX, session);
    }

    private static boolean isAtMost(Duration time, long seconds) {
        return Durations.isValid(time) && !Durations.isNegative(time)
                && Durations.compare(time, Durations.fromSeconds(seconds)) <= 0;
    }

    /** The services would name a longer key or lock, which the client does not know. */
    private static @Nullable StatusRuntimeException refusalOfName(String field, String name, int addedLength,
            HoldSession session) {
        Reply.Refused refused = NameCheck.refusal(field, name);
        if (refused != null) {
            return Errors.refused(refused);
        }
        String namespace = ScopedNames.namespace(session.namespace(), name);
        int lengthMax = Limits.NAME_BYTES_MAX - namespace.length() - 1 - addedLength;
        int length = ScopedNames.local(name).length();
        return length > lengthMax
                ? invalid(ErrorReason.ERROR_REASON_NAME_INVALID, field,
                        "has a name of %s characters; allowed in this namespace: at most %s"
                                .formatted(length, lengthMax))
                : null;
    }

    static StatusRuntimeException valueTooLarge(int bytes) {
        return invalid(ErrorReason.ERROR_REASON_VALUE_TOO_LARGE, "value",
                "has %s bytes; allowed: at most %s".formatted(bytes, VALUE_BYTES_MAX));
    }

    static StatusRuntimeException tooLarge(String field, int bytes, int bytesMax) {
        return invalid(ErrorReason.ERROR_REASON_REQUEST_TOO_LARGE, field,
                "has %s bytes; allowed: at most %s".formatted(bytes, bytesMax));
    }

    static StatusRuntimeException invalid(String field, String text) {
        return invalid(ErrorReason.ERROR_REASON_ARGUMENT_INVALID, field, text);
    }

    private static StatusRuntimeException invalid(ErrorReason reason, String field, String text) {
        return Errors.invalid(reason, List.of(Errors.violation(field, field + " " + text)));
    }
}
