package dev.synod.node.front.grpc;

import dev.synod.admin.v1.Trouble;
import dev.synod.api.ScopedNames;
import dev.synod.coordination.v1.AcquireLockRequest;
import dev.synod.coordination.v1.GetValueRequest;
import dev.synod.coordination.v1.PutValueRequest;
import dev.synod.coordination.v1.WatchGroupRequest;
import dev.synod.job.JobRecord;
import dev.synod.node.rpc.CallObserver;
import dev.synod.node.rpc.SessionKeyFilter;
import dev.synod.state.GroupNames;
import dev.synod.state.Limits;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The calls for jobs and groups that this member has recently refused, for each team. Such a job or group may
 * not exist, so no survey can find it. A refusal ends when the same call is served, or is not repeated. Runs
 * on the event loop.
 */
final class RecentRefusals implements CallObserver {
    /** Longer than the kubelet waits before it restarts an application that has ended with the refusal. */
    static final Duration KEPT = Duration.ofMinutes(6);
    /** For a client that has tried again and again, as an agent does, and has then stopped. */
    static final Duration KEPT_AFTER_RETRIES = Duration.ofMinutes(1);

    private static final long RETRY_NANOS = Duration.ofSeconds(5).toNanos();
    private static final int RETRIES_MIN = 20;
    /** The pod stays the same while it is refused this often, although other replicas are refused too. */
    private static final long POD_KEPT_NANOS = Duration.ofSeconds(30).toNanos();
    private static final Pattern STORED_NAME = Pattern.compile("[A-Za-z0-9._-]+/[A-Za-z0-9._/-]+");

    private final LongFunction<String> identities;
    private final LongSupplier nanoTime;
    private final Map<String, Map<Call, Refusal>> teams = new HashMap<>();
    /**
     * Hashes of the jobs whose records were read last. Nothing else tells the lock of a job from other locks,
     * and a client asks for it right after that read.
     */
    private final int[] readJobs = new int[4_096];

    /** @param name with its namespace; a client may be allowed one type of request for it, but not another */
    private record Call(Class<?> request, Trouble.Kind kind, String name) {}

    private static final class Refusal {
        private Trouble.Reason reason = Trouble.Reason.REASON_UNSPECIFIED;
        private String pod = "";
        private long podNanos;
        private long lastNanos;
        private int retries;

        boolean isOver(long nowNanos) {
            return nowNanos - lastNanos > (retries == RETRIES_MIN ? KEPT_AFTER_RETRIES : KEPT).toNanos();
        }
    }

    /** @param identities returns the identity of the session with a number; empty if there is none */
    RecentRefusals(LongFunction<String> identities, LongSupplier nanoTime) {
        this.identities = identities;
        this.nanoTime = nanoTime;
    }

    @Override
    public @Nullable Outcome requested(Object request, SessionKeyFilter client) {
        String team = client.connection().peer().namespace();
        Call call = call(team, request);
        return call == null ? null : outcome(team, call, client::anySession);
    }

    /** The same for a client of this team, whose session has a number, or 0. */
    @Nullable
    Outcome requested(String team, Object request, long session) {
        Call call = call(team, request);
        return call == null ? null : outcome(team, call, () -> session);
    }

    private @Nullable Call call(String team, Object request) {
        return switch (request) {
            case GetValueRequest get -> {
                Call call = ofKey(request, get.getNamespace(), get.getKey());
                if (call != null && call.kind == Trouble.Kind.KIND_JOB) {
                    int hash = hash(team, call.name);
                    readJobs[Math.floorMod(hash, readJobs.length)] = hash;
                }
                yield call;
            }
            case PutValueRequest put -> ofKey(request, put.getNamespace(), put.getKey());
            case AcquireLockRequest lock -> {
                String name = stored(lock.getNamespace(), lock.getName());
                int hash = hash(team, name);
                yield readJobs[Math.floorMod(hash, readJobs.length)] == hash
                        ? new Call(request.getClass(), Trouble.Kind.KIND_JOB, name)
                        : ofGroup(request, name);
            }
            case WatchGroupRequest watch -> new Call(request.getClass(), Trouble.Kind.KIND_GROUP,
                    stored(watch.getNamespace(), watch.getName()));
            default -> null;
        };
    }

    private static int hash(String team, String name) {
        return 31 * team.hashCode() + name.hashCode();
    }

    private static @Nullable Call ofKey(Object request, String namespace, String key) {
        if (!key.contains(JobRecord.KEY_PREFIX) && !key.contains(GroupNames.PREFIX)) {
            return null; // most calls, which must cost no memory
        }
        String stored = stored(namespace, key);
        int start = stored.indexOf('/') + 1;
        return stored.startsWith(JobRecord.KEY_PREFIX, start)
                ? new Call(request.getClass(), Trouble.Kind.KIND_JOB,
                        stored.substring(0, start) + stored.substring(start + JobRecord.KEY_PREFIX.length()))
                : ofGroup(request, stored);
    }

    private static @Nullable Call ofGroup(Object request, String stored) {
        String group = GroupNames.groupOf(stored);
        return group == null ? null : new Call(request.getClass(), Trouble.Kind.KIND_GROUP, group);
    }

    /** The request has not been validated, and an open call must not keep a copy of a long name. */
    private static String stored(String namespace, String name) {
        if (namespace.length() + name.length() > 2 * Limits.NAME_BYTES_MAX) {
            return "";
        }
        return ScopedNames.stored(namespace, name);
    }

    private Outcome outcome(String team, Call call, LongSupplier session) {
        return new Outcome() {
            @Override
            public void served() {
                Map<Call, Refusal> ofTeam = teams.get(team);
                if (ofTeam != null) {
                    ofTeam.remove(call);
                }
            }

            @Override
            public void refused(String reason) {
                switch (reason) {
                    case "PERMISSION_DENIED" -> add(team, call, Trouble.Reason.REASON_MISSING_RIGHT, session);
                    case "STATE_QUOTA" -> add(team, call, Trouble.Reason.REASON_NO_SPACE, session);
                    default -> {}
                }
            }
        };
    }

    private void add(String team, Call call, Trouble.Reason reason, LongSupplier session) {
        if (call.name.length() > Limits.NAME_BYTES_MAX || !STORED_NAME.matcher(call.name).matches()
                || teams.size() >= TroublesOfTeams.TEAMS_MAX && !teams.containsKey(team)) {
            return;
        }
        long nowNanos = nanoTime.getAsLong();
        Map<Call, Refusal> ofTeam = teams.computeIfAbsent(team, _ -> new HashMap<>());
        ofTeam.values().removeIf(it -> it.isOver(nowNanos));
        Refusal refusal = ofTeam.get(call);
        if (refusal != null) {
            boolean isRetry = nowNanos - refusal.lastNanos < RETRY_NANOS;
            refusal.retries = isRetry ? Math.min(refusal.retries + 1, RETRIES_MIN) : 0;
        } else if (ofTeam.size() < TroublesOfTeams.OF_TEAM_MAX) {
            refusal = new Refusal();
            ofTeam.put(call, refusal);
        } else {
            return; // replacing an entry would change the status of the team at each look
        }
        refusal.reason = reason;
        refusal.lastNanos = nowNanos;
        String pod = TroublesOfTeams.pod(identities.apply(session.getAsLong()));
        boolean isOutdated = refusal.pod.isEmpty() || nowNanos - refusal.podNanos > POD_KEPT_NANOS;
        if (isOutdated || refusal.pod.equals(pod)) {
            refusal.pod = pod;
            refusal.podNanos = nowNanos;
        }
    }

    /** The refusals that have not ended. */
    TroublesOfTeams current() {
        long nowNanos = nanoTime.getAsLong();
        teams.values().forEach(ofTeam -> ofTeam.values().removeIf(it -> it.isOver(nowNanos)));
        teams.values().removeIf(Map::isEmpty);
        var troubles = new TroublesOfTeams();
        teams.forEach((team, ofTeam) -> ofTeam.forEach((call, refusal) -> troubles
                .add(TroublesOfTeams.trouble(team, call.kind, call.name, refusal.reason, refusal.pod))));
        return troubles;
    }
}
