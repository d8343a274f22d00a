package dev.synod.node.front.grpc;

import dev.synod.coordination.v1.ReportStuckWorkRequest;
import dev.synod.coordination.v1.ReportStuckWorkResponse;
import dev.synod.member.Consistency;
import dev.synod.node.core.Coordinator;
import dev.synod.node.rpc.Errors;
import dev.synod.state.Command;
import dev.synod.state.Fence;
import dev.synod.state.Operation;
import dev.synod.state.Refusal;
import dev.synod.state.Reply;
import dev.synod.state.Request;
import dev.synod.state.StateMachine;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Stores reports about stuck work as {@link StuckRecords}. A repeated report writes nothing, so it keeps the
 * time of the first one.
 */
final class StuckReports {
    private static final int FENCES_MAX = 16;

    private final Coordinator coordinator;
    private final UnaryCalls calls;

    StuckReports(Coordinator coordinator, UnaryCalls calls) {
        this.coordinator = coordinator;
        this.calls = calls;
    }

    CompletableFuture<ReportStuckWorkResponse> report(RequestFields fields, ReportStuckWorkRequest request) {
        Namespace namespace = fields.namespace(request.getNamespace());
        if (request.getFencesCount() == 0 || request.getFencesCount() > FENCES_MAX) {
            fields.invalid("fences",
                    "has %s items; allowed: 1 to %s".formatted(request.getFencesCount(), FENCES_MAX));
            fields.check();
        }
        List<Fence> grants = fields.fences(namespace, request.getFencesList());
        long session = fields.proven(request.getSessionId());
        if (session == SessionIds.ENDED) {
            throw Errors.sessionEnded();
        }
        Duration timeout = calls.timeout();
        return calls.read(fields, Consistency.linearizable(), state -> writes(state, grants, session))
                .thenCompose(commit -> commit.success().isEmpty() ? calls.revision() : store(commit, timeout))
                .thenApply(revision -> ReportStuckWorkResponse.newBuilder().setRevision(revision).build());
    }

    /** The commit needs no fence, because the report of a grant that ends meanwhile does not count. */
    private static Command.Commit writes(StateMachine state, List<Fence> grants, long session) {
        var records = new StuckRecords(state);
        List<Fence> added = grants.stream().distinct().filter(it -> records.isNew(it, session)).toList();
        added.stream().collect(Collectors.groupingBy(it -> Namespace.of(it.name())))
                .forEach((namespace, own) -> checkSpace(records, namespace, own.size()));
        long nowSeconds = Instant.now().getEpochSecond();
        return Command.Commit.of(Request.NONE,
                added.stream().map(it -> StuckRecords.put(it, session, nowSeconds))
                        .toArray(Operation[]::new));
    }

    private static void checkSpace(StuckRecords records, Namespace namespace, int added) {
        int max = StuckRecords.NAMESPACE_MAX;
        if (records.values(StuckRecords.keys(namespace), max).size() + added > max) {
            throw Errors.refused(new Reply.Refused(Refusal.STATE_QUOTA,
                    "the namespace %s has too many reports of stuck work; allowed: %s; report it again later"
                            .formatted(namespace.name(), max),
                    max));
        }
    }

    private CompletableFuture<Long> store(Command.Commit commit, Duration timeout) {
        return coordinator.submit(commit, timeout).thenApply(answer -> UnaryCalls.replied(answer).revision());
    }
}
