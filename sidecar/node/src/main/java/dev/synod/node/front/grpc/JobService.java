package dev.synod.node.front.grpc;

import dev.synod.coordination.v1.DeleteJobRequest;
import dev.synod.coordination.v1.DeleteJobResponse;
import dev.synod.coordination.v1.JobServiceGrpc;
import dev.synod.coordination.v1.ListJobsRequest;
import dev.synod.coordination.v1.ListJobsResponse;
import dev.synod.job.JobRecord;
import dev.synod.member.Consistency;
import dev.synod.node.rpc.Errors;
import dev.synod.paxos.Bytes;
import dev.synod.state.Command;
import dev.synod.state.Compare;
import dev.synod.state.KeyRange;
import dev.synod.state.KeyValue;
import dev.synod.state.Operation;
import dev.synod.state.Reply;
import dev.synod.state.Request;
import dev.synod.state.StateMachine;
import io.grpc.stub.StreamObserver;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The service that lists and deletes jobs. The stream {@code Hold} runs them. */
final class JobService extends JobServiceGrpc.JobServiceImplBase {
    /** A deletion is tried again if a run has begun or ended since the record was read. */
    private static final int DELETIONS_MAX = 5;
    /** The records of a page have about 1 MiB at most, and take little time to parse. */
    private static final int PAGE_VALUES_MAX = 100;

    private final UnaryCalls calls;

    JobService(UnaryCalls calls) {
        this.calls = calls;
    }

    @Override
    public void listJobs(ListJobsRequest request, StreamObserver<ListJobsResponse> out) {
        calls.answer(out, fields -> {
            Namespace namespace = fields.namespace(request.getNamespace());
            KeyRange range = request.getPrefix().isEmpty()
                    ? KeyRange.prefix(namespace.stored(JobRecord.KEY_PREFIX))
                    : KeyRange.prefix(key(fields, namespace, "prefix", request.getPrefix()));
            int size = fields.pageSize(request.getPageSize());
            String listed = "jobs " + range;
            KeyRange rest = fields.rest(range, fields.page(request.getPageToken(), listed));
            fields.check();
            return calls.read(Consistency.linearizable(),
                    state -> page(state, namespace, rest, size, listed));
        });
    }

    private static String key(RequestFields fields, Namespace namespace, String field, String name) {
        fields.name(field, name);
        fields.check();
        return fields.name(namespace, field, JobRecord.KEY_PREFIX + name);
    }

    private static ListJobsResponse page(StateMachine state, Namespace namespace, KeyRange range, int size,
            String listed) {
        var jobs = new StoredJobs(state);
        List<KeyValue> found = jobs.values(range, Math.min(size, PAGE_VALUES_MAX) + 1);
        List<KeyValue> values = found.subList(0, Math.min(found.size(), Math.min(size, PAGE_VALUES_MAX)));
        var response = ListJobsResponse.newBuilder().setRevision(state.revision());
        for (KeyValue value : values) {
            StoredJobs.Entry entry = jobs.entry(value);
            if (entry != null) {
                response.addJobs(StoredJobs.view(entry, namespace.shown(entry.name())));
            }
        }
        if (found.size() > values.size()) {
            response.setNextPageToken(new Page(0, values.getLast().key()).token(listed));
        }
        return response.build();
    }

    @Override
    public void deleteJob(DeleteJobRequest request, StreamObserver<DeleteJobResponse> out) {
        calls.answer(out, fields -> {
            String key = key(fields, fields.namespace(request.getNamespace()), "name", request.getName());
            fields.check();
            return delete(key, DELETIONS_MAX);
        });
    }

    private record Stored(List<KeyValue> values, long revision) {}

    private CompletableFuture<DeleteJobResponse> delete(String key, int triesLeft) {
        return calls.read(Consistency.linearizable(),
                state -> new Stored(new StoredJobs(state).values(KeyRange.of(key), 1), state.revision()))
                .thenCompose(stored -> stored.values.isEmpty()
                        ? CompletableFuture.completedFuture(deleted(false, stored.revision))
                        : replace(stored.values.getFirst(), triesLeft));
    }

    private CompletableFuture<DeleteJobResponse> replace(KeyValue value, int triesLeft) {
        String key = value.key();
        JobRecord record = StoredJobs.record(value);
        JobRecord rest = record == null ? null : record.deleted(System.currentTimeMillis() / 1_000);
        Operation change = rest == null
                ? new Operation.Delete(KeyRange.of(key))
                : new Operation.Put(key, Bytes.of(rest.text().getBytes(StandardCharsets.UTF_8)), 0);
        var unchanged = new Compare.OfNumber(key, Compare.Target.MOD_REVISION, Compare.Relation.EQUAL,
                value.modRevision());
        var commit = new Command.Commit(Request.NONE, List.of(unchanged), List.of(change), List.of(),
                List.of());
        return calls.submit(commit, replied -> UnaryCalls.as(Reply.Committed.class, replied))
                .thenCompose(committed -> {
                    if (committed.succeeded()) {
                        return CompletableFuture.completedFuture(
                                deleted(record == null || record.exists(), committed.revision()));
                    }
                    if (triesLeft == 1) {
                        throw Errors.jobChanged();
                    }
                    return delete(key, triesLeft - 1);
                });
    }

    private static DeleteJobResponse deleted(boolean existed, long revision) {
        return DeleteJobResponse.newBuilder().setDeleted(existed).setRevision(revision).build();
    }
}
