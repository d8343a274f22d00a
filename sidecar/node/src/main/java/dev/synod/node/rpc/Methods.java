package dev.synod.node.rpc;

import static dev.synod.node.access.Verb.ADMINISTER;
import static dev.synod.node.access.Verb.BREAK;
import static dev.synod.node.access.Verb.HOLD;
import static dev.synod.node.access.Verb.READ;
import static dev.synod.node.access.Verb.WRITE;
import static dev.synod.node.rpc.CallKind.ACQUIRE;
import static dev.synod.node.rpc.CallKind.CALLS;
import static dev.synod.node.rpc.CallKind.CAMPAIGN;
import static dev.synod.node.rpc.CallKind.COMMAND;
import static dev.synod.node.rpc.CallKind.CREATE_SESSION;
import static dev.synod.node.rpc.CallKind.IDENTITY;
import static dev.synod.node.rpc.CallKind.RELEASE;
import static dev.synod.node.rpc.CallKind.SESSION;
import static dev.synod.node.rpc.CallKind.WATCH;
import static dev.synod.node.rpc.Method.Repetition.BY_REQUEST_ID;
import static dev.synod.node.rpc.Method.Repetition.NEVER;
import static dev.synod.node.rpc.Method.Repetition.READS;

import com.google.protobuf.Message;
import dev.synod.coordination.v1.AccessServiceGrpc;
import dev.synod.coordination.v1.AcquireLockRequest;
import dev.synod.coordination.v1.AttachSessionRequest;
import dev.synod.coordination.v1.BreakLockRequest;
import dev.synod.coordination.v1.CallServiceGrpc;
import dev.synod.coordination.v1.CampaignRequest;
import dev.synod.coordination.v1.CancelAcquireRequest;
import dev.synod.coordination.v1.CheckAccessRequest;
import dev.synod.coordination.v1.CheckFencingTokenRequest;
import dev.synod.coordination.v1.CheckValuesRequest;
import dev.synod.coordination.v1.CloseSessionRequest;
import dev.synod.coordination.v1.CommitRequest;
import dev.synod.coordination.v1.CompactHistoryRequest;
import dev.synod.coordination.v1.Compare;
import dev.synod.coordination.v1.ControlGroupRequest;
import dev.synod.coordination.v1.ControlJobRequest;
import dev.synod.coordination.v1.CreateSessionRequest;
import dev.synod.coordination.v1.DeleteJobRequest;
import dev.synod.coordination.v1.DeleteRangeRequest;
import dev.synod.coordination.v1.DeleteValueRequest;
import dev.synod.coordination.v1.ElectionServiceGrpc;
import dev.synod.coordination.v1.ExchangeCallsRequest;
import dev.synod.coordination.v1.GetGroupRequest;
import dev.synod.coordination.v1.GetLeaderRequest;
import dev.synod.coordination.v1.GetLockRequest;
import dev.synod.coordination.v1.GetOverviewRequest;
import dev.synod.coordination.v1.GetSessionRequest;
import dev.synod.coordination.v1.GetValueRequest;
import dev.synod.coordination.v1.GroupServiceGrpc;
import dev.synod.coordination.v1.HoldRequest;
import dev.synod.coordination.v1.HoldServiceGrpc;
import dev.synod.coordination.v1.JobServiceGrpc;
import dev.synod.coordination.v1.KeyRange;
import dev.synod.coordination.v1.ListCandidatesRequest;
import dev.synod.coordination.v1.ListElectionsRequest;
import dev.synod.coordination.v1.ListGroupsRequest;
import dev.synod.coordination.v1.ListJobsRequest;
import dev.synod.coordination.v1.ListLocksRequest;
import dev.synod.coordination.v1.ListSessionsRequest;
import dev.synod.coordination.v1.ListStuckWorkRequest;
import dev.synod.coordination.v1.ListValuesRequest;
import dev.synod.coordination.v1.LockServiceGrpc;
import dev.synod.coordination.v1.ObserveElectionRequest;
import dev.synod.coordination.v1.Operation;
import dev.synod.coordination.v1.OverviewServiceGrpc;
import dev.synod.coordination.v1.ProclaimRequest;
import dev.synod.coordination.v1.PruneJobsRequest;
import dev.synod.coordination.v1.PutValueRequest;
import dev.synod.coordination.v1.ReleaseLockRequest;
import dev.synod.coordination.v1.ReportStuckWorkRequest;
import dev.synod.coordination.v1.ResignRequest;
import dev.synod.coordination.v1.SessionServiceGrpc;
import dev.synod.coordination.v1.TransferLeadershipRequest;
import dev.synod.coordination.v1.TrimSessionRequest;
import dev.synod.coordination.v1.ValueServiceGrpc;
import dev.synod.coordination.v1.WatchGroupRequest;
import dev.synod.coordination.v1.WatchLockRequest;
import dev.synod.coordination.v1.WatchValuesRequest;
import dev.synod.coordination.v1.WhoAmIRequest;
import dev.synod.node.access.CallRule;
import dev.synod.node.access.Needs;
import dev.synod.state.SessionKey;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Declares each method that clients can call: its kind, whether it may be repeated, and the rights that it
 * needs. A process with a method that is missing here does not start.
 */
public final class Methods {
    private static final List<Method> ACCESS = List.of(
            method(AccessServiceGrpc.getWhoAmIMethod(), WhoAmIRequest.class,
                    IDENTITY, READS,
                    "a known name", (request, needs) -> {}),
            method(AccessServiceGrpc.getCheckAccessMethod(), CheckAccessRequest.class,
                    IDENTITY, READS,
                    "a known name", (request, needs) -> {}));

    private static final List<Method> OVERVIEW = List.of(
            method(OverviewServiceGrpc.getGetOverviewMethod(), GetOverviewRequest.class,
                    IDENTITY, READS,
                    "a known name; it shows only names with `read`, and sessions only with `administer`",
                    (request, needs) -> {}),
            method(OverviewServiceGrpc.getListStuckWorkMethod(), ListStuckWorkRequest.class,
                    CallKind.READ, READS,
                    "`read` for the whole prefix",
                    (request, needs) -> needs.prefix(READ, request.getNamespace(), request.getPrefix())));

    private static final List<Method> SESSIONS = List.of(
            method(SessionServiceGrpc.getCreateSessionMethod(), CreateSessionRequest.class,
                    CREATE_SESSION, NEVER,
                    "a known name", (request, needs) -> {}),
            method(SessionServiceGrpc.getAttachSessionMethod(), AttachSessionRequest.class,
                    SESSION, NEVER,
                    "a known name", (request, needs) -> {}),
            method(SessionServiceGrpc.getGetSessionMethod(), GetSessionRequest.class,
                    CallKind.READ, READS,
                    "`administer` for all names; only a known name for a session by its key",
                    (request, needs) -> {
                        if (!SessionKey.isKey(request.getSessionId())) {
                            needs.all(ADMINISTER); // or a client could list sessions by trying all numbers
                        }
                    }),
            method(SessionServiceGrpc.getListSessionsMethod(), ListSessionsRequest.class,
                    CallKind.READ, READS,
                    "`administer` for all names", (request, needs) -> needs.all(ADMINISTER)),
            method(SessionServiceGrpc.getCloseSessionMethod(), CloseSessionRequest.class,
                    RELEASE, NEVER,
                    "a known name; with `force`: `break` for all names", (request, needs) -> {
                        if (request.getForce()) {
                            needs.session(BREAK, request.getSessionId());
                        }
                    }),
            method(SessionServiceGrpc.getTrimSessionMethod(), TrimSessionRequest.class,
                    RELEASE, NEVER,
                    "a known name", (request, needs) -> {}),
            method(SessionServiceGrpc.getReportStuckWorkMethod(), ReportStuckWorkRequest.class,
                    COMMAND, NEVER,
                    "a known name; `hold` for each fence", (request, needs) -> request.getFencesList()
                            .forEach(fence -> needs.name(HOLD, request.getNamespace(), fence.getName()))));

    private static final List<Method> LOCKS = List.of(
            method(LockServiceGrpc.getAcquireLockMethod(), AcquireLockRequest.class,
                    ACQUIRE, BY_REQUEST_ID,
                    "`hold` for the lock",
                    (request, needs) -> needs.name(HOLD, request.getNamespace(), request.getName())),
            method(LockServiceGrpc.getCancelAcquireMethod(), CancelAcquireRequest.class,
                    RELEASE, BY_REQUEST_ID,
                    "a known name", (request, needs) -> {}),
            method(LockServiceGrpc.getReleaseLockMethod(), ReleaseLockRequest.class,
                    RELEASE, BY_REQUEST_ID,
                    "a known name", (request, needs) -> {}),
            method(LockServiceGrpc.getGetLockMethod(), GetLockRequest.class,
                    CallKind.READ, READS,
                    "`read` for the lock",
                    (request, needs) -> needs.name(READ, request.getNamespace(), request.getName())),
            method(LockServiceGrpc.getListLocksMethod(), ListLocksRequest.class,
                    CallKind.READ, READS,
                    "`read` for the whole prefix",
                    (request, needs) -> needs.prefix(READ, request.getNamespace(), request.getPrefix())),
            method(LockServiceGrpc.getBreakLockMethod(), BreakLockRequest.class,
                    COMMAND, BY_REQUEST_ID,
                    "`break` for the lock",
                    (request, needs) -> needs.name(BREAK, request.getNamespace(), request.getName())),
            method(LockServiceGrpc.getCheckFencingTokenMethod(), CheckFencingTokenRequest.class,
                    CallKind.READ, READS,
                    "`read` or `hold` for the lock or election",
                    (request, needs) -> needs.fence(request.getNamespace(), request.getFence())),
            method(LockServiceGrpc.getWatchLockMethod(), WatchLockRequest.class,
                    WATCH, READS,
                    "`read` for the lock",
                    (request, needs) -> needs.name(READ, request.getNamespace(), request.getName())));

    private static final List<Method> ELECTIONS = List.of(
            method(ElectionServiceGrpc.getCampaignMethod(), CampaignRequest.class,
                    CAMPAIGN, BY_REQUEST_ID,
                    "`hold` for the election",
                    (request, needs) -> needs.name(HOLD, request.getNamespace(), request.getName())),
            method(ElectionServiceGrpc.getProclaimMethod(), ProclaimRequest.class,
                    COMMAND, BY_REQUEST_ID,
                    "`hold` for the election",
                    (request, needs) -> needs.name(HOLD, request.getNamespace(), request.getName())),
            method(ElectionServiceGrpc.getResignMethod(), ResignRequest.class,
                    RELEASE, BY_REQUEST_ID,
                    "a known name; with `force`: `break` for the election", (request, needs) -> {
                        if (request.getForce()) {
                            needs.name(BREAK, request.getNamespace(), request.getName());
                        }
                    }),
            method(ElectionServiceGrpc.getGetLeaderMethod(), GetLeaderRequest.class,
                    CallKind.READ, READS,
                    "`read` for the election",
                    (request, needs) -> needs.name(READ, request.getNamespace(), request.getName())),
            method(ElectionServiceGrpc.getListCandidatesMethod(), ListCandidatesRequest.class,
                    CallKind.READ, READS,
                    "`read` for the election",
                    (request, needs) -> needs.name(READ, request.getNamespace(), request.getName())),
            method(ElectionServiceGrpc.getListElectionsMethod(), ListElectionsRequest.class,
                    CallKind.READ, READS,
                    "`read` for the whole prefix",
                    (request, needs) -> needs.prefix(READ, request.getNamespace(), request.getPrefix())),
            method(ElectionServiceGrpc.getTransferLeadershipMethod(), TransferLeadershipRequest.class,
                    COMMAND, BY_REQUEST_ID,
                    "`break` for the election",
                    (request, needs) -> needs.name(BREAK, request.getNamespace(), request.getName())),
            method(ElectionServiceGrpc.getObserveElectionMethod(), ObserveElectionRequest.class,
                    WATCH, READS,
                    "`read` for the election",
                    (request, needs) -> needs.name(READ, request.getNamespace(), request.getName())));

    private static final List<Method> JOBS = List.of(
            method(JobServiceGrpc.getListJobsMethod(), ListJobsRequest.class,
                    CallKind.READ, READS,
                    "`read` for the whole prefix",
                    (request, needs) -> needs.prefix(READ, request.getNamespace(), request.getPrefix())),
            method(JobServiceGrpc.getControlJobMethod(), ControlJobRequest.class,
                    COMMAND, NEVER,
                    "`write` for the job",
                    (request, needs) -> needs.name(WRITE, request.getNamespace(), request.getName())),
            method(JobServiceGrpc.getDeleteJobMethod(), DeleteJobRequest.class,
                    COMMAND, NEVER,
                    "`write` for the job",
                    (request, needs) -> needs.auditedWrite(request.getNamespace(), request.getName())),
            method(JobServiceGrpc.getPruneJobsMethod(), PruneJobsRequest.class,
                    COMMAND, NEVER,
                    "`read` and `write` for the whole prefix; with `all_namespaces`, for all names",
                    (request, needs) -> needs.jobPruning(request)));

    private static final List<Method> GROUPS = List.of(
            method(GroupServiceGrpc.getGetGroupMethod(), GetGroupRequest.class,
                    CallKind.READ, READS,
                    "`read` for the group",
                    (request, needs) -> needs.name(READ, request.getNamespace(), request.getName())),
            method(GroupServiceGrpc.getListGroupsMethod(), ListGroupsRequest.class,
                    CallKind.READ, READS,
                    "`read` for the whole prefix",
                    (request, needs) -> needs.prefix(READ, request.getNamespace(), request.getPrefix())),
            method(GroupServiceGrpc.getWatchGroupMethod(), WatchGroupRequest.class,
                    WATCH, READS,
                    "`read` for the group",
                    (request, needs) -> needs.name(READ, request.getNamespace(), request.getName())),
            method(GroupServiceGrpc.getControlGroupMethod(), ControlGroupRequest.class,
                    COMMAND, NEVER,
                    "`write` for the group",
                    (request, needs) -> needs.auditedWrite(request.getNamespace(), request.getName())));

    private static final List<Method> VALUES = List.of(
            method(ValueServiceGrpc.getGetValueMethod(), GetValueRequest.class,
                    CallKind.READ, READS,
                    "`read` for the key",
                    (request, needs) -> needs.name(READ, request.getNamespace(), request.getKey())),
            method(ValueServiceGrpc.getListValuesMethod(), ListValuesRequest.class,
                    CallKind.READ, READS,
                    "`read` for the whole range",
                    (request, needs) -> needs.range(READ, request.getNamespace(), request.getRange())),
            method(ValueServiceGrpc.getCheckValuesMethod(), CheckValuesRequest.class,
                    CallKind.READ, READS,
                    "`read` for each compared key or prefix; without any, for the whole namespace",
                    Methods::check),
            method(ValueServiceGrpc.getPutValueMethod(), PutValueRequest.class,
                    COMMAND, BY_REQUEST_ID,
                    "`write` for the key; `read` or `hold` for each fence", (request, needs) -> {
                        needs.put(request.getNamespace(), request.getKey());
                        for (int i = 0; i < request.getFencesCount(); i++) {
                            needs.fence(request.getNamespace(), request.getFences(i));
                        }
                    }),
            method(ValueServiceGrpc.getDeleteValueMethod(), DeleteValueRequest.class,
                    COMMAND, BY_REQUEST_ID,
                    "`write` for the key; `read` or `hold` for each fence", (request, needs) -> {
                        needs.name(WRITE, request.getNamespace(), request.getKey());
                        for (int i = 0; i < request.getFencesCount(); i++) {
                            needs.fence(request.getNamespace(), request.getFences(i));
                        }
                    }),
            method(ValueServiceGrpc.getDeleteRangeMethod(), DeleteRangeRequest.class,
                    COMMAND, BY_REQUEST_ID,
                    "`write` and `break` for the whole range; `read` or `hold` for each fence",
                    (request, needs) -> {
                        needs.deletion(request.getNamespace(), request.getRange());
                        for (int i = 0; i < request.getFencesCount(); i++) {
                            needs.fence(request.getNamespace(), request.getFences(i));
                        }
                    }),
            method(ValueServiceGrpc.getCommitMethod(), CommitRequest.class, COMMAND, BY_REQUEST_ID, """
                    for each part what it needs by itself: `read` for comparisons and reads, `write` for \
                    puts and deletes, also `break` for the deletion of a range""",
                    Methods::commit),
            method(ValueServiceGrpc.getCompactHistoryMethod(), CompactHistoryRequest.class,
                    COMMAND, NEVER,
                    "`administer` for all names", (request, needs) -> needs.all(ADMINISTER)),
            method(ValueServiceGrpc.getWatchValuesMethod(), WatchValuesRequest.class,
                    WATCH, READS,
                    "`read` for the whole range",
                    (request, needs) -> needs.range(READ, request.getNamespace(), request.getRange())));

    private static final List<Method> CALL_STREAMS = List.of(
            method(CallServiceGrpc.getExchangeCallsMethod(), ExchangeCallsRequest.class,
                    CALLS, NEVER,
                    "a known name; each call in the stream needs the rights of its method",
                    (request, needs) -> {}),
            method(HoldServiceGrpc.getHoldMethod(), HoldRequest.class,
                    CALLS, NEVER, """
                            a known name; each hold in the stream needs `hold` for its locks or election, \
                            `read` and `write` for its key, or \
                            `read`, `write` and `hold` for its job or group""",
                    (request, needs) -> {}));

    /** They show nothing of the state, so they need no rights. */
    private static final List<Method> PUBLIC = Stream
            .of(HealthGrpc.getServiceDescriptor(), ServerReflectionGrpc.getServiceDescriptor(),
                    io.grpc.reflection.v1alpha.ServerReflectionGrpc.getServiceDescriptor())
            .flatMap(service -> service.getMethods().stream())
            .map(method -> new Method(method.getFullMethodName(), CallKind.PUBLIC, READS,
                    new CallRule(method.getFullMethodName(), "nothing", (request, needs) -> {})))
            .toList();

    private static final List<Method> ALL = Stream
            .of(VALUES, LOCKS, ELECTIONS, JOBS, GROUPS, SESSIONS, ACCESS, OVERVIEW, CALL_STREAMS, PUBLIC)
            .flatMap(List::stream).toList();

    private static final Map<String, Method> BY_NAME =
            ALL.stream().collect(Collectors.toUnmodifiableMap(Method::name, method -> method));

    private Methods() {}

    /** All methods, in the order of the documentation. */
    static List<Method> all() {
        return ALL;
    }

    /**
     * The entry of a method.
     *
     * @throws IllegalStateException if there is none
     */
    public static Method of(MethodDescriptor<?, ?> method) {
        Method declared = BY_NAME.get(method.getFullMethodName());
        if (declared == null) {
            throw new IllegalStateException(
                    "the method %s is not declared; add its kind, repetition and rights to Methods"
                            .formatted(method.getFullMethodName()));
        }
        return declared;
    }

    /** Returns the services if all their methods are declared, and otherwise fails as {@link #of} does. */
    public static List<ServerServiceDefinition> declared(List<ServerServiceDefinition> services) {
        services.forEach(service -> service.getServiceDescriptor().getMethods().forEach(Methods::of));
        return List.copyOf(services);
    }

    private static <Q extends Message> Method method(MethodDescriptor<Q, ?> method, Class<Q> type,
            CallKind kind,
            Method.Repetition repetition, String words, BiConsumer<Q, Needs> needs) {
        String name = method.getFullMethodName();
        return new Method(name, kind, repetition,
                new CallRule(name.substring(name.lastIndexOf('.') + 1), words,
                        (request, asked) -> needs.accept(type.cast(request), asked)));
    }

    private static void commit(CommitRequest request, Needs needs) {
        String namespace = request.getNamespace();
        for (int i = 0; i < request.getComparesCount(); i++) {
            compare(request.getCompares(i), namespace, needs);
        }
        for (int i = 0; i < request.getSuccessCount(); i++) {
            operation(request.getSuccess(i), namespace, needs);
        }
        for (int i = 0; i < request.getFailureCount(); i++) {
            operation(request.getFailure(i), namespace, needs);
        }
        for (int i = 0; i < request.getFencesCount(); i++) {
            needs.fence(namespace, request.getFences(i));
        }
    }

    private static void check(CheckValuesRequest request, Needs needs) {
        if (request.getComparesCount() == 0) {
            needs.range(READ, request.getNamespace(), KeyRange.getDefaultInstance());
        }
        for (int i = 0; i < request.getComparesCount(); i++) {
            compare(request.getCompares(i), request.getNamespace(), needs);
        }
    }

    private static void compare(Compare compare, String namespace, Needs needs) {
        if (compare.hasPrefixUnchangedSince()) {
            needs.range(READ, namespace, KeyRange.newBuilder().setPrefix(compare.getKey()).build());
        } else {
            needs.name(READ, namespace, compare.getKey());
        }
    }

    private static void operation(Operation operation, String namespace, Needs needs) {
        switch (operation.getOperationCase()) {
            case PUT -> needs.put(namespace, operation.getPut().getKey());
            case DELETE -> needs.deletion(namespace, operation.getDelete().getRange());
            case READ -> needs.range(READ, namespace, operation.getRead().getRange());
            case OPERATION_NOT_SET -> {} // such a request is refused as malformed for every client
        }
    }
}
