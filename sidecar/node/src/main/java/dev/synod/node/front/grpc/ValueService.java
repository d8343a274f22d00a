package dev.synod.node.front.grpc;

import dev.synod.api.ScopedNames;
import dev.synod.bytes.Bytes;
import dev.synod.coordination.v1.CheckValuesRequest;
import dev.synod.coordination.v1.CheckValuesResponse;
import dev.synod.coordination.v1.CommitRequest;
import dev.synod.coordination.v1.CommitResponse;
import dev.synod.coordination.v1.CompactHistoryRequest;
import dev.synod.coordination.v1.CompactHistoryResponse;
import dev.synod.coordination.v1.DeleteRangeRequest;
import dev.synod.coordination.v1.DeleteRangeResponse;
import dev.synod.coordination.v1.DeleteValueRequest;
import dev.synod.coordination.v1.DeleteValueResponse;
import dev.synod.coordination.v1.GetValueRequest;
import dev.synod.coordination.v1.GetValueResponse;
import dev.synod.coordination.v1.ListValuesRequest;
import dev.synod.coordination.v1.ListValuesResponse;
import dev.synod.coordination.v1.PutValueRequest;
import dev.synod.coordination.v1.PutValueResponse;
import dev.synod.coordination.v1.ValueServiceGrpc;
import dev.synod.coordination.v1.WatchValuesRequest;
import dev.synod.coordination.v1.WatchValuesResponse;
import dev.synod.job.JobRecord;
import dev.synod.member.Consistency;
import dev.synod.member.WatchTarget;
import dev.synod.node.core.Coordinator;
import dev.synod.node.rpc.Backlog;
import dev.synod.node.rpc.Errors;
import dev.synod.node.rpc.RecordCheck;
import dev.synod.node.rpc.SessionKeyFilter;
import dev.synod.state.Command;
import dev.synod.state.Compare;
import dev.synod.state.Fence;
import dev.synod.state.InitialState;
import dev.synod.state.KeyRange;
import dev.synod.state.KeySelection;
import dev.synod.state.KeyValue;
import dev.synod.state.Operation;
import dev.synod.state.Outcome;
import dev.synod.state.Reply;
import dev.synod.state.Request;
import dev.synod.state.StateEvent;
import dev.synod.state.StateMachine;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;

/** The service for values. */
final class ValueService extends ValueServiceGrpc.ValueServiceImplBase {
    private final Coordinator coordinator;
    private final UnaryCalls calls;
    private final Backlog backlog;
    private final boolean runsEarlierTimes;

    ValueService(Coordinator coordinator, UnaryCalls calls, Backlog backlog, boolean runsEarlierTimes) {
        this.runsEarlierTimes = runsEarlierTimes;
        this.coordinator = coordinator;
        this.calls = calls;
        this.backlog = backlog;
    }

    @Override
    public void getValue(GetValueRequest request, StreamObserver<GetValueResponse> out) {
        calls.answer(out, fields -> {
            Namespace namespace = fields.namespace(request.getNamespace()).resolve(request.getKey());
            String key = fields.name(namespace, "key", request.getKey());
            long revision = fields.natural("at_revision", request.getAtRevision());
            Consistency consistency = fields.consistency(request.getRead());
            fields.check();
            var wanted = new Operation.Range(KeyRange.of(key), 1, false);
            boolean isOfJob = ScopedNames.local(request.getKey()).startsWith(JobRecord.KEY_PREFIX);
            return calls.read(fields, consistency, state -> {
                Reply.Ranged ranged = ranged(state, wanted, revision);
                var response = GetValueResponse.newBuilder().setRevision(ranged.revision());
                for (KeyValue value : ranged.found().values()) {
                    response.setFound(true).setValue(Views.value(namespace, value, fields.keyFilter()));
                }
                if (isOfJob) {
                    long now = System.currentTimeMillis();
                    response.setMemberMillis(now).setCreatedMillis(
                            runsEarlierTimes ? 0 : InitialState.createdMillis(state.revision(), now));
                }
                return response.build();
            });
        });
    }

    /** Keys that have not changed since a compacted revision can be read without their history. */
    private static Reply.Ranged ranged(StateMachine state, Operation.Range wanted, long revision) {
        if (revision != 0 && revision < state.compactedRevision()
                && state.holdAll(List.of(new Compare.Unchanged(wanted.range(), revision)))) {
            return new Reply.Ranged(revision, ranged(state, wanted, 0).found());
        }
        return switch (state.range(wanted, revision)) {
            case Reply.Refused refused -> throw Errors.refused(refused, "at_revision");
            case Reply.Ranged ranged -> ranged;
            case Reply reply -> throw UnaryCalls.unexpected(reply);
        };
    }

    @Override
    public void listValues(ListValuesRequest request, StreamObserver<ListValuesResponse> out) {
        calls.answer(out, fields -> {
            Namespace namespace = fields.namespace(request.getNamespace()).resolve(request.getRange());
            KeyRange range = fields.range(namespace, "range", request.getRange());
            int size = fields.pageSizeOrAll(request.getPageSize());
            long asked = fields.natural("at_revision", request.getAtRevision());
            String listed = "values " + range + asked;
            Page page = fields.page(request.getPageToken(), listed);
            KeyRange rest = fields.rest(range, page);
            Consistency consistency = fields.consistency(request.getRead());
            fields.check();
            var reads = KeySelection.of(range).from(rest.from()).reads(size, request.getKeysOnly());
            long revision = page == null ? asked : page.revision();
            return calls.read(fields, consistency, state -> values(
                    namespace, joined(state, reads, revision), listed, fields.keyFilter()));
        });
    }

    private static Reply.Ranged joined(StateMachine state, List<Operation.Range> reads, long revision) {
        List<Reply.Ranged> parts = reads.stream().map(read -> ranged(state, read, revision)).toList();
        return new Reply.Ranged(parts.getFirst().revision(),
                KeySelection.join(parts.stream().map(Reply.Ranged::found).toList(),
                        reads.getFirst().limit()));
    }

    private static ListValuesResponse values(Namespace namespace, Reply.Ranged ranged, String listed,
            SessionKeyFilter keyFilter) {
        var response = ListValuesResponse.newBuilder()
                .setRevision(ranged.revision())
                .setCount(ranged.found().count());
        List<KeyValue> values = ranged.found().values();
        for (KeyValue value : values) {
            response.addValues(Views.value(namespace, value, keyFilter));
        }
        if (ranged.found().more()) {
            response.setNextPageToken(
                    new Page(ranged.revision(), values.getLast().key()).token(listed));
        }
        return response.build();
    }

    @Override
    public void checkValues(CheckValuesRequest request, StreamObserver<CheckValuesResponse> out) {
        calls.answer(out, fields -> {
            var transactions = new Transactions(fields, fields.namespace(request.getNamespace()));
            List<Compare> compares = transactions.compares(request.getComparesList());
            Consistency consistency = fields.consistency(request.getRead());
            fields.check();
            return calls.read(fields, consistency, state -> CheckValuesResponse.newBuilder()
                    .setSucceeded(state.holdAll(compares)).setRevision(state.revision()).build());
        });
    }

    @Override
    public void putValue(PutValueRequest request, StreamObserver<PutValueResponse> out) {
        calls.answer(out, fields -> {
            Namespace namespace = fields.namespace(request.getNamespace());
            String key = fields.keyOfPut(namespace, "key", request.getKey());
            RecordCheck.refuseNote(request.getKey());
            Bytes value = fields.value("value", request.getValue());
            long bound = fields.own("bound_session_id", request.getBoundSessionId());
            var operation = new Operation.Put(key, value, bound);
            long at = fields.natural("if_mod_revision", request.getIfModRevision());
            List<Fence> fences = fields.fences(namespace, request.getFencesList());
            Request of = fields.requestOrNone(request.getSessionId(), request.getRequest());
            Command.Commit command = request.hasIfModRevision()
                    ? onlyAt(of, key, at, operation, fences)
                    : new Command.Commit(of, List.of(), List.of(operation), List.of(), fences);
            return calls.submit(fields, command, replied -> {
                Reply.Committed committed = UnaryCalls.as(Reply.Committed.class, replied);
                checkAt(committed, request.getKey(), at);
                return PutValueResponse.newBuilder().setRevision(committed.revision()).build();
            });
        });
    }

    @Override
    public void deleteValue(DeleteValueRequest request, StreamObserver<DeleteValueResponse> out) {
        calls.answer(out, fields -> {
            Namespace namespace = fields.namespace(request.getNamespace());
            String key = fields.name(namespace, "key", request.getKey());
            RecordCheck.refuseNote(request.getKey());
            var operation = new Operation.Delete(KeyRange.of(key));
            long at = fields.natural("if_mod_revision", request.getIfModRevision());
            List<Fence> fences = fields.fences(namespace, request.getFencesList());
            Request of = fields.requestOrNone(request.getSessionId(), request.getRequest());
            Command.Commit command = request.hasIfModRevision()
                    ? onlyAt(of, key, at, operation, fences)
                    : new Command.Commit(of, List.of(), List.of(operation), List.of(), fences);
            return calls.submit(fields, command, replied -> {
                Reply.Committed committed = UnaryCalls.as(Reply.Committed.class, replied);
                checkAt(committed, request.getKey(), at);
                return DeleteValueResponse.newBuilder()
                        .setDeleted(Transactions.deleted(committed.outcomes()) > 0)
                        .setRevision(committed.revision())
                        .build();
            });
        });
    }

    /**
     * Carries out one operation if the key has the expected revision; otherwise reads its revision for the
     * error.
     */
    private static Command.Commit onlyAt(Request of, String key, long revision, Operation operation,
            List<Fence> fences) {
        var compare = new Compare.OfNumber(
                key, Compare.Target.MOD_REVISION, Compare.Relation.EQUAL, revision);
        var look = new Operation.Range(KeyRange.of(key), 1, true);
        return new Command.Commit(of, List.of(compare), List.of(operation), List.of(look), fences);
    }

    private static void checkAt(Reply.Committed committed, String key, long wanted) {
        if (!committed.succeeded() && committed.outcomes().getFirst() instanceof Outcome.Found found) {
            long current = found.values().isEmpty() ? 0 : found.values().getFirst().modRevision();
            throw Errors.revisionMismatch(key, wanted, current);
        }
    }

    @Override
    public void deleteRange(DeleteRangeRequest request, StreamObserver<DeleteRangeResponse> out) {
        calls.answer(out, fields -> {
            Namespace namespace = fields.namespace(request.getNamespace());
            List<Operation> deletions = fields.deletions(namespace, "range", request.getRange());
            List<Fence> fences = fields.fences(namespace, request.getFencesList());
            Request of = fields.requestOrNone(request.getSessionId(), request.getRequest());
            var command = new Command.Commit(of, List.of(), deletions, List.of(), fences);
            return calls.submit(fields, command, replied -> {
                Reply.Committed committed = UnaryCalls.as(Reply.Committed.class, replied);
                return DeleteRangeResponse.newBuilder()
                        .setDeleted(Transactions.deleted(committed.outcomes()))
                        .setRevision(committed.revision())
                        .build();
            });
        });
    }

    @Override
    public void commit(CommitRequest request, StreamObserver<CommitResponse> out) {
        calls.answer(out, fields -> commit(fields, request));
    }

    private CompletableFuture<CommitResponse> commit(RequestFields fields, CommitRequest request) {
        Namespace namespace = fields.namespace(request.getNamespace());
        var transactions = new Transactions(fields, namespace);
        List<Compare> compares = transactions.compares(request.getComparesList());
        Transactions.Branch success = transactions.branch("success", request.getSuccessList());
        Transactions.Branch failure = transactions.branch("failure", request.getFailureList());
        transactions.refuseKeysInBothForms();
        List<Fence> fences = fields.fences(namespace, request.getFencesList());
        Request of = fields.requestOrNone(request.getSessionId(), request.getRequest());
        var command = new Command.Commit(of, compares, success.operations(), failure.operations(), fences);
        return calls.submit(fields, command, replied -> {
            Reply.Committed committed = UnaryCalls.as(Reply.Committed.class, replied);
            var response = CommitResponse.newBuilder()
                    .setSucceeded(committed.succeeded())
                    .setRevision(committed.revision());
            Transactions.Branch branch = committed.succeeded() ? success : failure;
            List<Outcome> outcomes = branch.joined(committed.outcomes());
            for (int i = 0; i < outcomes.size(); i++) {
                response.addResults(
                        Transactions.result(branch.namespaces().get(i), outcomes.get(i), fields.keyFilter()));
            }
            return response.build();
        });
    }

    @Override
    public void compactHistory(CompactHistoryRequest request,
            StreamObserver<CompactHistoryResponse> out) {
        calls.answer(out, fields -> {
            long revision = request.getKeepFromRevision();
            if (revision <= 0) {
                fields.invalid("keep_from_revision", "is " + revision + "; allowed: 1 and more");
            }
            return calls.submit(fields, new Command.Compact(revision),
                    replied -> CompactHistoryResponse.newBuilder().setRevision(replied.revision()).build());
        });
    }

    @Override
    public void watchValues(WatchValuesRequest request, StreamObserver<WatchValuesResponse> out) {
        Watch.open((ServerCallStreamObserver<WatchValuesResponse>) out, backlog, coordinator, () -> {
            var fields = calls.fields();
            Namespace namespace = fields.namespace(request.getNamespace()).resolve(request.getRange());
            KeyRange range = fields.range(namespace, "range", request.getRange());
            long from = fields.natural("start_revision", request.getStartRevision());
            Duration bookmarks = fields.duration("bookmark_interval", request.getBookmarkInterval());
            fields.check();
            return new Watch.Plan<>(new WatchTarget.Values(range, from),
                    new ValueWords(namespace, KeySelection.hasRecords(range)), fields, bookmarks);
        });
    }

    /** The messages of a watch of values. */
    private record ValueWords(Namespace namespace, boolean hasRecords)
            implements Watch.Words<WatchValuesResponse> {
        /** The clocks of two members must not be close, or a move between them could look like a delay. */
        private static final long CLOCK_ORIGIN_MILLIS =
                ThreadLocalRandom.current().nextLong(1L << 50, 1L << 52);
        /** A little less than a millisecond, because the clock of a client may be faster. */
        private static final long CLOCK_TICK_NANOS = 999_000;

        @Override
        public boolean shows(StateEvent event) {
            return event instanceof StateEvent.OfValue change
                    && (hasRecords || !KeySelection.isRecord(change.key()));
        }

        @Override
        public WatchValuesResponse started(StateMachine state, long revision, SessionKeyFilter keyFilter) {
            var created = WatchValuesResponse.Created.newBuilder().setClusterId(state.clusterId().toString());
            return WatchValuesResponse.newBuilder().setCreated(created).setRevision(revision).build();
        }

        @Override
        public WatchValuesResponse changes(StateMachine state, long revision, Iterable<StateEvent> events,
                SessionKeyFilter keyFilter) {
            var changes = WatchValuesResponse.Changes.newBuilder();
            for (StateEvent event : events) {
                if (event instanceof StateEvent.OfValue of && shows(of)) {
                    changes.addEvents(Views.valueEvent(namespace, of, keyFilter));
                }
            }
            return WatchValuesResponse.newBuilder().setChanges(changes).setRevision(revision).build();
        }

        @Override
        public WatchValuesResponse bookmark(long revision) {
            return WatchValuesResponse.newBuilder()
                    .setBookmark(WatchValuesResponse.Bookmark.newBuilder()
                            .setClockMillis(CLOCK_ORIGIN_MILLIS + System.nanoTime() / CLOCK_TICK_NANOS))
                    .setRevision(revision)
                    .build();
        }
    }
}
