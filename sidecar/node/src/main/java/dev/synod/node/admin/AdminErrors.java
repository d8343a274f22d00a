package dev.synod.node.admin;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.rpc.Code;
import com.google.rpc.ErrorInfo;
import com.google.rpc.Status;
import dev.synod.admin.v1.ErrorReason;
import dev.synod.member.Answer;
import dev.synod.member.Failure;
import dev.synod.node.loop.NodeStatus;
import dev.synod.paxos.MemberRef;
import dev.synod.paxos.Role;
import dev.synod.state.Reply;
import io.grpc.StatusException;
import io.grpc.protobuf.StatusProto;
import java.util.Map;
import java.util.UUID;

/** Creates the statuses of failed calls. Each has a reason for programs and a message for people. */
public final class AdminErrors {
    private static final String DOMAIN = "admin.synod.dev";
    private static final String PREFIX = "ERROR_REASON_";

    /** The greatest length of a value that an error repeats. */
    private static final int SHOWN_MAX = 100;

    /**
     * The greatest size of a text. It is sent twice in headers, once with three bytes for each one that is
     * not ASCII. A client that receives more than 8 KiB of headers may close the connection with all its
     * calls.
     */
    private static final int TEXT_BYTES_MAX = 1_500;

    private AdminErrors() {}

    /** The beginning of a value from a request. */
    static String shortened(String value) {
        return value.length() <= SHOWN_MAX ? value : value.substring(0, SHOWN_MAX) + "…";
    }

    private static String limited(String text) {
        ByteString bytes = ByteString.copyFromUtf8(text);
        return bytes.size() <= TEXT_BYTES_MAX
                ? text
                : bytes.substring(0, TEXT_BYTES_MAX).toStringUtf8() + "…";
    }

    public static StatusException of(Code code, ErrorReason reason, String text) {
        return of(code, reason, text, Map.of());
    }

    private static StatusException of(Code code, ErrorReason reason, String text,
            Map<String, String> metadata) {
        ErrorInfo info = ErrorInfo.newBuilder().setDomain(DOMAIN)
                .setReason(reason.name().substring(PREFIX.length())).putAllMetadata(metadata).build();
        return StatusProto.toStatusException(Status.newBuilder()
                .setCode(code.getNumber()).setMessage(limited(text)).addDetails(Any.pack(info)).build());
    }

    public static StatusException invalid(String text) {
        return of(Code.INVALID_ARGUMENT, ErrorReason.ERROR_REASON_INVALID_REQUEST, text);
    }

    static StatusException noRole(String text) {
        return of(Code.PERMISSION_DENIED, ErrorReason.ERROR_REASON_ROLE_MISSING, text);
    }

    static StatusException busy(String text) {
        return of(Code.UNAVAILABLE, ErrorReason.ERROR_REASON_BUSY, text);
    }

    /** No member runs. */
    static StatusException noMember(NodeStatus status) {
        return switch (status.phase()) {
            case EMPTY -> of(Code.FAILED_PRECONDITION, ErrorReason.ERROR_REASON_NOT_FORMATTED,
                    "the volume is empty; format it first");
            case FAULTY -> of(Code.FAILED_PRECONDITION, ErrorReason.ERROR_REASON_MEMBER_UNAVAILABLE,
                    "the member has stopped after a failure: %s; replace it by a member with a new UUID"
                            .formatted(status.fault()));
            case STARTING, RUNNING, STOPPED ->
                    of(Code.UNAVAILABLE, ErrorReason.ERROR_REASON_MEMBER_UNAVAILABLE,
                            "the member is not running: " + status.phase() + "; try again");
        };
    }

    /** The status of a change that was not made. */
    public static StatusException of(Answer answer, NodeStatus status) {
        return switch (answer) {
            case Answer.NotAllowed refused ->
                    of(Code.FAILED_PRECONDITION, ErrorReason.ERROR_REASON_NOT_ALLOWED, refused.text());
            case Answer.Failed failed -> of(failed, status);
            case Answer.Replied(long _, Reply.Refused refused) ->
                    of(Code.FAILED_PRECONDITION, ErrorReason.ERROR_REASON_NOT_ALLOWED, refused.text());
            default -> of(Code.INTERNAL, ErrorReason.ERROR_REASON_UNSPECIFIED,
                    "the member answered " + answer);
        };
    }

    /** The status of a failed read. */
    static StatusException ofRead(Answer.Failed failed, NodeStatus status) {
        return failed.reason() == Failure.NO_LEADER
                ? of(Code.UNAVAILABLE, ErrorReason.ERROR_REASON_NO_QUORUM, """
                        no leader with a quorum of voters has confirmed the status in time; GetStatus \
                        returns what this member knows""")
                : of(failed, status);
    }

    public static StatusException of(Answer.Failed failed, NodeStatus status) {
        return switch (failed.reason()) {
            case UNAVAILABLE -> noMember(status);
            case DISK_FULL -> of(Code.RESOURCE_EXHAUSTED, ErrorReason.ERROR_REASON_DISK_FULL,
                    "the disk of the leader is full; enlarge its volume");
            case BUSY -> busy("another change is in progress, or too many requests are waiting; try again");
            case NO_LEADER -> status.role() == Role.LEADER || status.leader() == null || failed.maybeApplied()
                    ? noQuorum(failed.maybeApplied())
                    : notLeader(status);
            default -> of(Code.UNAVAILABLE, ErrorReason.ERROR_REASON_NO_QUORUM,
                    "the request failed: " + failed.reason(),
                    Map.of("maybe_applied", String.valueOf(failed.maybeApplied())));
        };
    }

    private static StatusException noQuorum(boolean maybeApplied) {
        return of(Code.UNAVAILABLE, ErrorReason.ERROR_REASON_NO_QUORUM,
                "no quorum of voters has confirmed the change in time; it %s take effect"
                        .formatted(maybeApplied ? "may still" : "will not"),
                Map.of("maybe_applied", String.valueOf(maybeApplied)));
    }

    private static StatusException notLeader(NodeStatus status) {
        UUID leader = status.leader();
        MemberRef known = leader == null ? null : status.configuration().member(leader);
        return of(Code.FAILED_PRECONDITION, ErrorReason.ERROR_REASON_NOT_LEADER,
                "this member is not the leader; send the request to " + leader
                        + (known == null ? "" : ", which has the peer address " + known.address()),
                Map.of("leader", String.valueOf(leader), "leader_address",
                        known == null ? "" : known.address()));
    }
}
