package dev.synod.node.front.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.synod.bytes.Bytes;
import dev.synod.coordination.v1.AttachSessionRequest;
import dev.synod.coordination.v1.AttachSessionResponse;
import dev.synod.coordination.v1.CloseSessionRequest;
import dev.synod.coordination.v1.CloseSessionResponse;
import dev.synod.coordination.v1.CreateSessionRequest;
import dev.synod.coordination.v1.CreateSessionResponse;
import dev.synod.coordination.v1.GetSessionRequest;
import dev.synod.coordination.v1.GetSessionResponse;
import dev.synod.coordination.v1.ListSessionsRequest;
import dev.synod.coordination.v1.ListSessionsResponse;
import dev.synod.coordination.v1.ReportStuckWorkRequest;
import dev.synod.coordination.v1.ReportStuckWorkResponse;
import dev.synod.coordination.v1.SessionServiceGrpc;
import dev.synod.coordination.v1.TrimSessionRequest;
import dev.synod.coordination.v1.TrimSessionResponse;
import dev.synod.member.Answer;
import dev.synod.member.Consistency;
import dev.synod.member.Failure;
import dev.synod.node.access.Caller;
import dev.synod.node.core.Coordinator;
import dev.synod.node.rpc.Backlog;
import dev.synod.node.rpc.Errors;
import dev.synod.node.rpc.SessionKeyFilter;
import dev.synod.node.rpc.Uncaught;
import dev.synod.state.Command;
import dev.synod.state.Label;
import dev.synod.state.Limits;
import dev.synod.state.Refusal;
import dev.synod.state.Reply;
import dev.synod.state.Session;
import dev.synod.state.SessionKey;
import dev.synod.state.StateMachine;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The service for sessions. */
final class SessionService extends SessionServiceGrpc.SessionServiceImplBase {
    private static final int TTL_MILLIS_DEFAULT = 10_000;
    private static final Duration GRACE_DEFAULT = Duration.ofMillis(500);
    /** The commands of one call of TrimSession, which must leave room for those of other clients. */
    private static final int TRIMMED_MAX = 16;

    private final Coordinator coordinator;
    private final UnaryCalls calls;
    private final AttachedSessions attachments;
    private final Backlog backlog;
    private final Secrets secrets = new Secrets();

    SessionService(Coordinator coordinator, UnaryCalls calls, AttachedSessions attachments, Backlog backlog) {
        this.coordinator = coordinator;
        this.calls = calls;
        this.attachments = attachments;
        this.backlog = backlog;
    }

    @Override
    public void createSession(CreateSessionRequest request, StreamObserver<CreateSessionResponse> out) {
        calls.answer(out, fields -> {
            fields.namespace(request.getNamespace());
            int ttlMillis = request.hasTtl() ? fields.ttlMillis(request.getTtl()) : TTL_MILLIS_DEFAULT;
            String identity = fields.text("identity", request.getIdentity());
            List<Label> labels = labels(fields, request);
            Duration grace = grace(
                    fields, request.hasOnDisconnectGrace(), request.getOnDisconnectGrace());
            if (request.hasOnDisconnectGrace() && grace.toMillis() > ttlMillis) {
                fields.invalid("on_disconnect_grace",
                        "is %s ms; allowed: 0 to the TTL of %s ms".formatted(grace.toMillis(), ttlMillis));
            }
            byte[] secret = secrets.next();
            Bytes hash = Secrets.hash(secret);
            var command = fields.checked(new Command.OpenSession(ttlMillis, identity, labels, hash));
            return open(command, grace, UnsafeByteOperations.unsafeWrap(secret), fields.keyFilter());
        });
    }

    /** Without the label of its team, a session would not count towards the team's share. */
    private List<Label> labels(RequestFields fields, CreateSessionRequest request) {
        Caller peer = fields.keyFilter().connection().peer();
        if (request.getLabelsCount() == Limits.LABELS_MAX
                && !request.containsLabels(Label.KUBERNETES_NAMESPACE) && !peer.namespace().isEmpty()) {
            fields.invalid("labels", "are %s; allowed for a team: at most %s, because Synod adds %s"
                    .formatted(Limits.LABELS_MAX, Limits.LABELS_MAX - 1, Label.KUBERNETES_NAMESPACE));
        }
        return peer.sessionLabels(fields.labels(request.getLabelsMap()));
    }

    private CompletableFuture<CreateSessionResponse> open(Command.OpenSession command, Duration grace,
            ByteString secret, SessionKeyFilter client) {
        CompletableFuture<Attachment> opened = attachments.open(command, grace, client);
        CompletableFuture<CreateSessionResponse> response = opened.thenCombine(
                calls.revision(), (attachment, revision) -> CreateSessionResponse.newBuilder()
                        .setSessionId(attachment.id())
                        .setSessionNumber(attachment.session)
                        .setSecret(secret)
                        .setGrantedTtl(Views.millis(attachment.ttlMillis))
                        .setAttachGeneration(attachment.generation)
                        .setRevision(revision)
                        .build());
        Uncaught.whenDone(opened, (attachment, error) -> {
            if (attachment != null && response.isCancelled()) {
                // No client has its secret.
                attachments.giveUp(attachment, Duration.ZERO);
            }
        });
        return response;
    }

    /** The grace time of a request. */
    static Duration grace(RequestFields fields, boolean set, com.google.protobuf.Duration grace) {
        return set ? fields.duration("on_disconnect_grace", grace) : GRACE_DEFAULT;
    }

    @Override
    public StreamObserver<AttachSessionRequest> attachSession(StreamObserver<AttachSessionResponse> out) {
        return new SessionStream((ServerCallStreamObserver<AttachSessionResponse>) out, backlog, coordinator,
                calls, attachments);
    }

    @Override
    public void getSession(GetSessionRequest request, StreamObserver<GetSessionResponse> out) {
        calls.answer(out, fields -> {
            fields.namespace(request.getNamespace());
            long id = fields.natural("session_id", request.getSessionId());
            Consistency consistency = fields.consistency(request.getRead());
            fields.check();
            return calls.read(fields, consistency, state -> {
                Session session = state.session(SessionKey.isKey(id) ? state.sessionWithKey(id) : id);
                if (session == null) {
                    throw Errors.sessionNotFound(id);
                }
                return GetSessionResponse.newBuilder()
                        .setSession(Views.session(session, fields.keyFilter()))
                        .setRevision(state.revision())
                        .build();
            });
        });
    }

    @Override
    public void listSessions(ListSessionsRequest request, StreamObserver<ListSessionsResponse> out) {
        calls.answer(out, fields -> {
            fields.namespace(request.getNamespace());
            int size = fields.pageSize(request.getPageSize());
            Page page = fields.page(request.getPageToken(), "sessions");
            Consistency consistency = fields.consistency(request.getRead());
            fields.check();
            long after = page == null ? 0 : Page.number(page.after());
            return calls.read(fields, consistency, state -> sessions(state, after, size, fields.keyFilter()));
        });
    }

    private static ListSessionsResponse sessions(StateMachine state, long after, int size,
            SessionKeyFilter keyFilter) {
        var response = ListSessionsResponse.newBuilder().setRevision(state.revision());
        var limit = new PageLimit(size);
        for (Session session : state.sessions()) {
            if (session.id() <= after) {
                continue;
            }
            var view = Views.session(session, keyFilter);
            if (!limit.takes(Long.toString(session.id()), view)) {
                response.setNextPageToken(new Page(0, limit.last()).token("sessions"));
                break;
            }
            response.addSessions(view);
        }
        return response.build();
    }

    @Override
    public void closeSession(CloseSessionRequest request, StreamObserver<CloseSessionResponse> out) {
        calls.answer(out, fields -> {
            fields.namespace(request.getNamespace());
            long session = request.getForce()
                    ? fields.any(request.getSessionId())
                    : fields.proven(request.getSessionId());
            if (session == SessionIds.ENDED) {
                return calls.revision()
                        .thenApply(at -> CloseSessionResponse.newBuilder().setRevision(at).build());
            }
            Command command = fields.checked(new Command.CloseSession(session));
            attachments.closing(session, true);
            return coordinator.submit(command, calls.timeout())
                    .thenApply(SessionService::closed)
                    .whenComplete((response, error) -> {
                        if (error != null) {
                            attachments.closing(session, false);
                        }
                    });
        });
    }

    @Override
    public void trimSession(TrimSessionRequest request, StreamObserver<TrimSessionResponse> out) {
        calls.answer(out, fields -> {
            fields.namespace(request.getNamespace());
            if (request.getKeptTokensCount() > Limits.KEPT_TOKENS_MAX) {
                fields.invalid("kept_tokens", "has %s tokens; allowed: at most %s"
                        .formatted(request.getKeptTokensCount(), Limits.KEPT_TOKENS_MAX));
            }
            long session = fields.proven(request.getSessionId());
            if (session == SessionIds.ENDED) {
                throw Errors.sessionEnded();
            }
            Set<Long> kept = Set.copyOf(request.getKeptTokensList());
            return calls.read(fields, Consistency.linearizable(),
                    state -> state.trimming(session, kept, request.getKeys(), TRIMMED_MAX))
                    .thenCompose(this::trim);
        });
    }

    /** A lock may be granted before its wait is cancelled, so only a read that finds nothing is the end. */
    private CompletableFuture<TrimSessionResponse> trim(List<Command> commands) {
        List<CompletableFuture<Boolean>> done = commands.stream().map(calls::submitUnlessRefused).toList();
        return CompletableFuture.allOf(done.toArray(CompletableFuture<?>[]::new))
                .thenCompose(_ -> calls.revision())
                .thenApply(revision -> TrimSessionResponse.newBuilder().setRevision(revision)
                        .setMore(done.stream().anyMatch(CompletableFuture::join)).build());
    }

    @Override
    public void reportStuckWork(ReportStuckWorkRequest request, StreamObserver<ReportStuckWorkResponse> out) {
        calls.answer(out, fields -> new StuckReports(coordinator, calls).report(fields, request));
    }

    private static CloseSessionResponse closed(Answer answer) {
        if (answer instanceof Answer.Replied(long revision, Reply.Refused refused)
                && refused.reason() == Refusal.SESSION_ENDED) {
            return CloseSessionResponse.newBuilder().setRevision(revision).build();
        }
        if (answer instanceof Answer.Failed failed && failed.reason() == Failure.SESSION_OVER) {
            return CloseSessionResponse.newBuilder().setClosed(true).build(); // by the previous attempt
        }
        Answer.Replied replied = UnaryCalls.replied(answer);
        return CloseSessionResponse.newBuilder().setClosed(true).setRevision(replied.revision()).build();
    }
}
