package dev.synod.node.rpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.synod.node.access.Access;
import dev.synod.node.access.AuditLog;
import dev.synod.node.access.CallCheck;
import dev.synod.node.access.Caller;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import org.jspecify.annotations.Nullable;

/** Identifies the client of a call, checks its rights, and records how the call ends. */
final class Authorization {
    private final Caller caller;
    private final CallCheck check;
    private final AuditLog audit;
    private final RefusedCalls refused;
    /** The subject of the call until its outcome is logged; null for a call that is not logged. */
    private @Nullable String auditedNames;
    /** Whether the call was accepted here. A later refusal must then still be logged. */
    private boolean isLetIn;
    /** The request, while the call can be checked again. */
    private @Nullable Message kept;

    Authorization(Caller caller, CallCheck check, AuditLog audit, RefusedCalls refused) {
        this.caller = caller;
        this.check = check;
        this.audit = audit;
        this.refused = refused;
    }

    Caller caller() {
        return caller;
    }

    /**
     * The reason why the call is refused; null if it is accepted. An agent forwards encoded messages, which
     * are checked by members. An unreadable message is refused by its handler.
     */
    @Nullable
    StatusRuntimeException denial(Object message) {
        if (!(message instanceof Message request)) {
            return null;
        }
        String why = check.denial(caller, request);
        isLetIn = why == null || check.onlyAudits();
        if (why != null && !isLetIn) {
            audit.refused(caller.shownName(), check.method(), check.deniedNames(),
                    Status.Code.PERMISSION_DENIED.name());
            return Errors.permissionDenied(why);
        }
        if (why != null) {
            audit.wouldBeRefused(caller.shownName(), check.method(), check.deniedNames(),
                    Status.Code.PERMISSION_DENIED.name());
        }
        if (check.isAudited()) {
            auditedNames = check.names(request);
        }
        return null;
    }

    /** Whether {@link #denial} would accept this request. It logs nothing. */
    boolean accepts(Message request) {
        return check.denial(caller, request) == null || check.onlyAudits();
    }

    /** Keeps an accepted request for {@link #revocation}, until the call ends. */
    void keep(Object message, CallKind kind) {
        if (message instanceof Message request && kind.endsWithItsRight()) {
            // The request of a stream counts against no limit after the first answer.
            kept = kind.isWatch() ? namesOf(request) : request;
        }
    }

    /** The request without values and unknown fields. Its handler limits the length of the other fields. */
    private static Message namesOf(Message request) {
        Message.Builder names = request.newBuilderForType();
        request.getAllFields().forEach((field, value) -> {
            if (value instanceof Message part) {
                names.setField(field, namesOf(part));
            } else if (!(value instanceof ByteString)) {
                names.setField(field, value);
            }
        });
        return names.build();
    }

    /**
     * The reason why the call may not continue; null if it may.
     *
     * @param logsAudit whether to log a call that continues only because the rules are not enforced
     */
    @Nullable
    StatusRuntimeException revocation(Access access, boolean logsAudit) {
        if (access.isRemoved(caller)) {
            return Errors.permissionDenied(
                    "the token of the client %s was removed".formatted(caller.shownName()));
        }
        return kept == null || !logsAudit && accepts(kept) ? null : denial(kept);
    }

    /**
     * Logs the end of a call; only the first end counts. An accepted call can still be refused, for example
     * because its client has not proved that the session is its own.
     */
    void ended(Status status) {
        refused.ended(caller, status.getCode());
        if (auditedNames != null) {
            audit.done(caller.shownName(), check.method(), auditedNames, status.getCode().name());
        } else if (isLetIn && status.getCode() == Status.Code.PERMISSION_DENIED) {
            audit.refused(caller.shownName(), check.method(), "", status.getCode().name());
        }
        auditedNames = null;
        kept = null;
        isLetIn = false;
    }
}
