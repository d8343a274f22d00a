package dev.synod.node.front.grpc;

import com.google.protobuf.Timestamp;
import com.google.protobuf.util.Timestamps;
import dev.synod.api.ScopedNames;
import dev.synod.coordination.v1.ControlJobRequest;
import dev.synod.coordination.v1.ControlJobResponse;
import dev.synod.coordination.v1.DeleteJobRequest;
import dev.synod.coordination.v1.DeleteJobResponse;
import dev.synod.coordination.v1.JobAction;
import dev.synod.coordination.v1.JobServiceGrpc;
import dev.synod.coordination.v1.ListJobsRequest;
import dev.synod.coordination.v1.ListJobsResponse;
import dev.synod.coordination.v1.PruneJobsRequest;
import dev.synod.coordination.v1.PruneJobsResponse;
import dev.synod.job.Control;
import dev.synod.job.InvalidJobException;
import dev.synod.job.JobRecord;
import dev.synod.job.Trigger;
import dev.synod.member.Consistency;
import dev.synod.node.access.Caller;
import dev.synod.node.rpc.WorkErrors;
import dev.synod.state.KeyRange;
import dev.synod.state.KeyValue;
import dev.synod.state.Reply;
import dev.synod.state.StateMachine;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The service that lists, controls and deletes jobs. The stream {@code Hold} runs them. */
final class JobService extends JobServiceGrpc.JobServiceImplBase {
    /** A change is tried again if a run has begun or ended since the record was read. */
    private static final int TRIES_MAX = 8;
    private static final int BY_LENGTH_MAX = 60;
    /** The records of a page have about 1 MiB at most, and take little time to parse. */
    static final int PAGE_VALUES_MAX = 100;

    private final UnaryCalls calls;

    JobService(UnaryCalls calls) {
        this.calls = calls;
    }

    @Override
    public void listJobs(ListJobsRequest request, StreamObserver<ListJobsResponse> out) {
        calls.answer(out, fields -> {
            Namespace namespace = fields.namespace(request.getNamespace()).resolve(request.getPrefix());
            KeyRange range = KeyRange.prefix(keyPrefix(fields, namespace, request.getPrefix()));
            int size = fields.pageSize(request.getPageSize());
            String listed = "jobs " + range;
            KeyRange rest = fields.rest(range, fields.page(request.getPageToken(), listed));
            fields.check();
            return calls.read(fields, Consistency.linearizable(),
                    state -> page(state, namespace, rest, size, listed));
        });
    }

    private static String keyPrefix(RequestFields fields, Namespace namespace, String prefix) {
        return ScopedNames.local(prefix).isEmpty()
                ? fields.storedPrefix(namespace, "prefix", prefix) + JobRecord.KEY_PREFIX
                : key(fields, namespace, "prefix", prefix);
    }

    private static String key(RequestFields fields, Namespace namespace, String field, String name) {
        fields.name(namespace, field, name);
        fields.check();
        return fields.name(namespace, field, ScopedNames.prefixed(JobRecord.KEY_PREFIX, name));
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
            return change(fields, key, (jobs, value) -> {
                JobRecord record = value == null ? JobRecord.NONE : StoredJobs.record(value);
                boolean existed = record == null || record.exists();
                return new Change<>(existed, record == null ? null : record.deleted(jobs.nowSeconds()),
                        revision -> DeleteJobResponse.newBuilder().setDeleted(existed).setRevision(revision)
                                .build());
            });
        });
    }

    @Override
    public void pruneJobs(PruneJobsRequest request, StreamObserver<PruneJobsResponse> out) {
        calls.answer(out, fields -> {
            Namespace namespace = fields.namespace(request.getNamespace()).resolve(request.getPrefix());
            String prefix = keyPrefix(fields, namespace, request.getPrefix());
            if (namespace.isScoped() && request.getAllNamespaces()) {
                fields.invalid("prefix", "names a namespace, but all_namespaces is set; remove one of them");
            }
            long idleSeconds = request.getIdle().getSeconds();
            if (idleSeconds < 1) {
                fields.invalid("idle", "is %s s; allowed: 1 s and more".formatted(idleSeconds));
            }
            String listed = "idle jobs %s %s".formatted(prefix, request.getAllNamespaces());
            Page page = fields.page(request.getPageToken(), listed);
            fields.check();
            return decide(fields, TRIES_MAX, state -> {
                var jobs = new StoredJobs(state);
                List<String> prefixes = request.getAllNamespaces()
                        ? jobs.keyPrefixes("").stream().map(each -> each + request.getPrefix()).toList()
                        : List.of(prefix);
                IdleJobs idle = IdleJobs.find(jobs, prefixes, page == null ? "" : page.after(), idleSeconds,
                        listed, namespace.isScoped());
                return new Decided<>(new Change<>(!request.getDryRun(), null, _ -> idle.response()),
                        idle.values(), state.revision());
            });
        });
    }

    @Override
    public void controlJob(ControlJobRequest request, StreamObserver<ControlJobResponse> out) {
        calls.answer(out, fields -> {
            String by = by(request.getBy(), fields.keyFilter().connection().peer());
            Namespace namespace = fields.namespace(request.getNamespace());
            String name = request.getName();
            String key = key(fields, namespace, "name", name);
            if (request.getAction() == JobAction.JOB_ACTION_UNSPECIFIED
                    || request.getAction() == JobAction.UNRECOGNIZED) {
                fields.invalid("action", "is %s; allowed: 1 to 6".formatted(request.getActionValue()));
            }
            Timestamp planned = request.getPlanned();
            if (request.hasPlanned() != (request.getAction() == JobAction.JOB_ACTION_TRIGGER_FOR)) {
                fields.invalid("planned", "must be set for JOB_ACTION_TRIGGER_FOR, and for no other action");
            } else if (!Timestamps.isValid(planned.getSeconds(), 0) || planned.getNanos() != 0) {
                fields.invalid("planned", "is invalid; allowed: whole seconds in the years 1 to 9999");
            }
            fields.check();
            CompletableFuture<ControlJobResponse> changed = change(fields, key, (jobs, value) -> {
                StoredJobs.Entry entry = value == null ? null : jobs.entry(value);
                if (value == null || entry == null) {
                    throw WorkErrors.jobNotFound(name, namespace.resolve(name).name());
                }
                JobRecord record = entry.record();
                if (record == null) {
                    throw WorkErrors.jobRefuses(name, "its value is not the record of a job; delete the job");
                }
                try {
                    return controlled(record, request.hasPlanned()
                            ? Control.triggerFor(planned.getSeconds(), record,
                                    value.modRevision(), jobs.nowSeconds(), by)
                            : Control.valueOf(request.getAction().name().substring("JOB_ACTION_".length()))
                                    .apply(record, value.modRevision(), jobs.nowSeconds(), by));
                } catch (InvalidJobException e) {
                    throw WorkErrors.jobRefuses(name, String.valueOf(e.getMessage()));
                }
            });
            return request.getAction() == JobAction.JOB_ACTION_FORCE_STOP
                    ? changed.thenCompose(response -> breakForcedRun(fields, key).thenApply(_ -> response))
                    : changed;
        });
    }

    /** A client keeps the lock while its work runs. The record comes first, so the run is stopped. */
    private CompletableFuture<?> breakForcedRun(RequestFields fields, String key) {
        return calls.read(fields, Consistency.linearizable(), state -> {
            var jobs = new StoredJobs(state);
            return jobs.values(KeyRange.of(key), 1).stream()
                    .flatMap(value -> Stream.ofNullable(jobs.entry(value)))
                    .flatMap(entry -> entry.forcedRelease().stream()).findFirst();
        }).thenCompose(command -> command.isEmpty()
                ? CompletableFuture.completedFuture(true)
                : calls.submitUnlessRefused(command.get()));
    }

    /** The client can claim any name, so the one that its connection proves is added. */
    private static String by(String claimed, Caller caller) {
        var person = new StringBuilder();
        claimed.strip().codePoints().limit(BY_LENGTH_MAX)
                .forEach(point -> person.append(point < ' ' || point > '~' ? '?' : (char) point));
        if (person.isEmpty()) {
            return caller.shownName();
        }
        return caller.isNamed() ? "%s (%s)".formatted(person, caller.name()) : person.toString();
    }

    private static Change<ControlJobResponse> controlled(JobRecord before, JobRecord after) {
        Trigger trigger = after.requests().trigger();
        boolean changed = !after.equals(before);
        return new Change<>(changed, after, revision -> ControlJobResponse.newBuilder().setChanged(changed)
                .setTriggerId(trigger == null ? 0 : trigger.id()).setRevision(revision).build());
    }

    /**
     * A decision about the value of a job.
     *
     * @param record replaces the value if the change is needed; null deletes it
     * @param response gets the revision after the change
     */
    private record Change<T>(boolean isNeeded, @Nullable JobRecord record, LongFunction<T> response) {}

    private record Decided<T>(Change<T> change, List<KeyValue> values, long revision) {}

    private <T> CompletableFuture<T> change(RequestFields fields, String key,
            BiFunction<StoredJobs, @Nullable KeyValue, Change<T>> decision) {
        return decide(fields, TRIES_MAX, state -> {
            var jobs = new StoredJobs(state);
            List<KeyValue> found = jobs.values(KeyRange.of(key), 1);
            KeyValue value = found.isEmpty() ? null : found.getFirst();
            return new Decided<>(decision.apply(jobs, value), found, state.revision());
        });
    }

    /** Reads values, and changes them on the condition that nobody else has done so meanwhile. */
    private <T> CompletableFuture<T> decide(RequestFields fields, int triesLeft,
            Function<StateMachine, Decided<T>> decision) {
        return calls.read(fields, Consistency.linearizable(), decision).thenCompose(decided -> {
            Change<T> change = decided.change;
            if (!change.isNeeded || decided.values.isEmpty()) {
                return CompletableFuture.completedFuture(change.response.apply(decided.revision));
            }
            return calls.submit(fields, StoredJobs.replacement(decided.values, change.record),
                    replied -> UnaryCalls.as(Reply.Committed.class, replied)).thenCompose(committed -> {
                        if (committed.succeeded()) {
                            return CompletableFuture
                                    .completedFuture(change.response.apply(committed.revision()));
                        }
                        if (triesLeft == 1) {
                            throw WorkErrors.jobChanged();
                        }
                        return decide(fields, triesLeft - 1, decision);
                    });
        });
    }
}
