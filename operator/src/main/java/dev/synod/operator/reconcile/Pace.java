package dev.synod.operator.reconcile;

import dev.synod.crd.BackupStatus;
import dev.synod.crd.CoordinationCluster;
import dev.synod.crd.CoordinationClusterStatus;
import dev.synod.operator.model.Names;
import dev.synod.operator.observe.ObservedObjects;
import dev.synod.operator.plan.Decision;
import dev.synod.operator.plan.Latch;
import dev.synod.operator.plan.Observed;
import dev.synod.operator.plan.Reason;
import dev.synod.operator.status.PassResult;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the next pass runs. Changes of pods trigger a pass too, but members do not notify the
 * operator. A cluster that was never created, and in which nothing changes, gets a growing pause: each pass
 * costs about ten requests, and a team may have many such clusters. Thread-safe.
 */
final class Pace {
    /** The check whether this operator is active needs no request. */
    static final Duration STANDING_BY = Duration.ofSeconds(2);
    /** For a pass whose namespace already has its share of the threads. */
    static final Duration CROWDED = Duration.ofMillis(500);
    static final Duration WAITING = Duration.ofSeconds(5);
    static final Duration SETTLED = Duration.ofSeconds(10);
    static final Duration STUCK_MAX = Duration.ofMinutes(1);

    private static final Duration AT_ONCE = Duration.ofMillis(200);
    private static final Duration BEGINNING = Duration.ofSeconds(1);
    private static final Duration MOVING = Duration.ofSeconds(2);
    /** The pause is a quarter of the time without a change. */
    private static final int STUCK_PER_PAUSE = 4;

    private final InstantSource clock;
    private final Map<Names, Unchanged> unstarted = new ConcurrentHashMap<>();

    /** @param versions a hash of the cluster's generation and the resource versions of its pods */
    private record Unchanged(int versions, Instant since) {}

    Pace(InstantSource clock) {
        this.clock = clock;
    }

    /** The pause after a pass. */
    Duration after(CoordinationCluster cluster, Pass.Result result, CoordinationClusterStatus status) {
        Names names = Names.of(cluster);
        Duration usual = after(result.outcome(), status);
        // The end of a restore triggers no pass, and a person waits for it.
        boolean mayBeStuck = !(result.outcome() instanceof PassResult.Decided(Decision it)
                && (it instanceof Decision.Act || it.reason() == Reason.Restoring));
        if (!mayBeStuck || isCreated(result, status)) {
            forget(names);
            return usual;
        }
        Instant now = clock.instant();
        int versions = versions(cluster, result.objects());
        Instant since = unstarted.merge(names, new Unchanged(versions, now),
                (before, fresh) -> before.versions() == versions ? before : fresh).since();
        Duration grown = Duration.between(since, now).dividedBy(STUCK_PER_PAUSE);
        return Collections.max(List.of(usual, Collections.min(List.of(grown, STUCK_MAX))));
    }

    /** The id is chosen before the members start, but they have an epoch only afterwards. */
    private static boolean isCreated(Pass.Result result, CoordinationClusterStatus status) {
        return status.epoch() != null
                || result.observed().map(Observed::latch).filter(Latch::initialised).isPresent();
    }

    private static int versions(CoordinationCluster cluster, @Nullable ObservedObjects objects) {
        List<Pod> pods = objects == null ? List.of() : objects.pods();
        return Objects.hash(cluster.getMetadata().getUid(), cluster.getMetadata().getGeneration(),
                pods.stream().map(pod -> pod.getMetadata().getResourceVersion()).toList());
    }

    void forget(Names names) {
        unstarted.remove(names);
    }

    /** Jobs trigger no pass, and a person waits for the backup that they requested. */
    private static Duration after(PassResult outcome, CoordinationClusterStatus status) {
        BackupStatus.Request request = status.backup() == null ? null : status.backup().request();
        boolean isAwaited = request != null && request.state() == BackupStatus.State.Running
                && outcome instanceof PassResult.Decided(Decision it) && it.reason() == Reason.AsDesired;
        return isAwaited ? MOVING : after(outcome);
    }

    private static Duration after(PassResult outcome) {
        return switch (outcome) {
            case PassResult.Failed failed -> WAITING;
            case PassResult.Paused paused -> SETTLED;
            case PassResult.Decided(Decision decision) -> switch (decision) {
                case Decision.Act act -> AT_ONCE;
                case Decision.Await await -> after(await.reason());
                case Decision.Blocked blocked -> SETTLED;
                case Decision.Settled settled -> SETTLED;
            };
        };
    }

    private static Duration after(Reason awaited) {
        return switch (awaited) {
            case Bootstrapping -> BEGINNING;
            case MemberDown, QuorumLost, MembersUnreachable -> WAITING;
            default -> MOVING;
        };
    }
}
