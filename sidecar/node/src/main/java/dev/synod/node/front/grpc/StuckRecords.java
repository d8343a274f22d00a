package dev.synod.node.front.grpc;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.protobuf.util.Timestamps;
import dev.synod.bytes.Bytes;
import dev.synod.coordination.v1.StuckWork;
import dev.synod.group.GroupLock;
import dev.synod.job.JobRecord;
import dev.synod.job.Run;
import dev.synod.state.Claimant;
import dev.synod.state.Domain;
import dev.synod.state.Fence;
import dev.synod.state.GroupNames;
import dev.synod.state.Holder;
import dev.synod.state.KeyRange;
import dev.synod.state.KeySelection;
import dev.synod.state.KeyValue;
import dev.synod.state.Leader;
import dev.synod.state.Limits;
import dev.synod.state.Operation;
import dev.synod.state.StateMachine;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads the reports about stuck work from the state of a member, on the event loop. A report is the value
 * {@code _synod-stuck/TOKEN} in the namespace of its grant, with the text {@code DOMAIN SECONDS NAME}. It
 * counts only while it is bound to the session that has this grant. So a release ends it at once, and a
 * client that may write such keys cannot accuse another one.
 */
final class StuckRecords {
    /** The most reports of a namespace. That is enough for all shards of a group. */
    static final int NAMESPACE_MAX = 1_024;

    private static final int RECORD_BYTES_MAX = Limits.NAME_BYTES_MAX + 32;
    /** The key within its namespace, and the value. */
    private static final Pattern RECORD =
            Pattern.compile(KeySelection.STUCK_WORK + "(\\d{1,18}) (LOCK|ELECTION) (\\d{1,11}) (\\S+)");

    private final StateMachine state;

    StuckRecords(StateMachine state) {
        this.state = state;
    }

    /** The write that reports a grant of a session. */
    static Operation.Put put(Fence grant, long session, long nowSeconds) {
        String text = grant.domain().name() + ' ' + nowSeconds + ' '
                + Namespace.of(grant.name()).shown(grant.name());
        return new Operation.Put(key(grant), Bytes.of(text.getBytes(US_ASCII)), session);
    }

    private static String key(Fence grant) {
        return Namespace.of(grant.name()).stored(KeySelection.STUCK_WORK + grant.token());
    }

    /** The keys of the reports of a namespace. */
    static KeyRange keys(Namespace namespace) {
        return KeyRange.prefix(namespace.stored(KeySelection.STUCK_WORK));
    }

    /** The namespaces that may have stored names with this prefix. */
    List<Namespace> namespaces(String prefix) {
        return prefix.contains("/")
                ? List.of(Namespace.of(prefix))
                : state.namespaceNames().stream().filter(name -> name.startsWith(prefix)).map(Namespace::new)
                        .toList();
    }

    /** Reads up to {@code limit} values, which may be outdated or no reports at all. */
    List<KeyValue> values(KeyRange keys, int limit) {
        return state.firstValues(keys, limit, RECORD_BYTES_MAX);
    }

    /** Whether a session has this grant, and has not reported it yet. */
    boolean isNew(Fence grant, long session) {
        Claimant holder = holder(grant);
        return holder != null && holder.session() == session
                && values(KeyRange.of(key(grant)), 1).stream().noneMatch(value -> work(value) != null);
    }

    private @Nullable Claimant holder(Fence grant) {
        if (grant.domain() == Domain.ELECTION) {
            Leader leader = state.election(grant.name()).leader();
            return leader != null && leader.token() == grant.token() ? leader.claimant() : null;
        }
        return state.lock(grant.name()).holders().stream().filter(it -> it.token() == grant.token())
                .map(Holder::claimant).findFirst().orElse(null);
    }

    /** The stuck work of a namespace. */
    List<StuckWork> of(Namespace namespace) {
        return values(keys(namespace), NAMESPACE_MAX).stream().map(this::work).filter(Objects::nonNull)
                .toList();
    }

    /** The work of a report; null if its grant has ended, or if the value is no report. */
    @Nullable
    StuckWork work(KeyValue value) {
        Namespace namespace = Namespace.of(value.key());
        Matcher parts = RECORD
                .matcher(namespace.shown(value.key()) + ' ' + new String(value.value().array(), US_ASCII));
        if (!parts.matches()) {
            return null;
        }
        String name = parts.group(4);
        var grant = new Fence(Domain.valueOf(parts.group(2)), namespace.stored(name),
                Long.parseLong(parts.group(1)));
        Claimant holder = holder(grant);
        if (holder == null || holder.session() != value.session()) {
            return null;
        }
        var work = StuckWork.newBuilder().setNamespace(namespace.name()).setName(name)
                .setClaimant(Overview.claimant(state, holder)).setFencingToken(grant.token())
                .setSince(Timestamps.fromSeconds(Long.parseLong(parts.group(3))));
        if (grant.domain() == Domain.ELECTION) {
            return work.setKind(StuckWork.Kind.KIND_ELECTION).build();
        }
        work.setLock(name);
        String group = GroupNames.groupOf(grant.name());
        GroupLock shard = GroupLock.parse(name);
        if (group != null && shard != null && !shard.isShared()) {
            return work.setKind(StuckWork.Kind.KIND_SHARD).setName(namespace.shown(group))
                    .setShard(shard.shard()).build();
        }
        boolean isRun = hasRun(namespace.stored(JobRecord.KEY_PREFIX + name), grant.token());
        return work.setKind(isRun ? StuckWork.Kind.KIND_JOB : StuckWork.Kind.KIND_LOCK).build();
    }

    /** Without a run in the record of the job, {@code job stop} would have nothing to stop. */
    private boolean hasRun(String jobKey, long token) {
        return new StoredJobs(state).values(KeyRange.of(jobKey), 1).stream().map(StoredJobs::record)
                .filter(Objects::nonNull).flatMap(record -> record.runs().stream())
                .anyMatch(run -> run.outcome() == Run.Outcome.RUNNING && run.token() == token);
    }
}
