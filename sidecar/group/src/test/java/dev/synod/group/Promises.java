package dev.synod.group;

import dev.synod.group.Combination.Event;
import dev.synod.group.Combination.Option;
import dev.synod.group.Combination.Probe;
import dev.synod.group.Combination.Rollout;
import dev.synod.group.Combination.Work;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Judges a {@link Story} by the five promises of docs/use/groups.md. It sees the pods, their blocks, and what
 * people see of the group. It has its own copy of the times that the manual states.
 */
final class Promises {
    enum Promise {
        HEALTHY_WORK_RUNS,
        BROKEN_VERSION_STOPS,
        HEALTHY_VERSION_ROLLS_OUT,
        NOTHING_MOVES_WITHOUT_NEED,
        NO_WORK_STOPS_IN_SILENCE
    }

    /** The limits that the manual names, with the words by which it does so. */
    enum Limit {
        RECREATE("`Recreate`"),
        NO_GOOD_SHARD("no shard works in any pod"),
        TOO_FEW_SHARDS("more pods than working shards"),
        WAITS_FOR_BROKEN_POD("Kubernetes waits for a broken pod"),
        RESTARTS("a shard keeps crashing its process"),
        LOAN("a shard has moved because it failed"),
        TRIAL("a pod needs a trial");

        final String words;

        Limit(String words) {
            this.words = words;
        }
    }

    private static final int RECOVERY_SECONDS = 120;
    private static final int RECOVERY_FROM_CRASHES_SECONDS = 300;
    /** A block has done work when it has run for this time. */
    private static final int WORK_SECONDS = 5;
    /** A frozen owner looks alive for its TTL. */
    private static final int SILENCE_SECONDS = 15;

    /** The first breach of each promise. */
    final Map<Promise, String> breaches = new EnumMap<>(Promise.class);
    /** The limits that have excused a breach. */
    final Set<Limit> excuses = EnumSet.noneOf(Limit.class);

    private final Story story;
    private final Combination combination;
    /** For each shard, the seconds since its last work in which a replica could have run it. */
    private final int[] starved;
    /** For each shard, the seconds of the calm in which it did not run, although it could. */
    private final int[] missed;
    private final int[] silent;
    /** The pods that have started a shard, also those that are gone. */
    private final Set<KubePod> everStarted = new HashSet<>();
    private final List<Presence> present = new ArrayList<>();
    private final List<Absence> absences = new ArrayList<>();
    /** The starts of good shards since the event, and since the beginning of the calm. */
    private int moves;
    private int calmMoves;
    private int calmStartsOfBadShard;
    private boolean hadEvent;

    /** A process that has been ready, and its good shards when it last stayed. */
    private record Presence(KubePod pod, Fleet.Pod process, Set<Integer> shards) {}

    private static final class Absence {
        final Presence of;
        final int since;
        int secondsBack;

        Absence(Presence of, int since) {
            this.of = of;
            this.since = since;
        }
    }

    Promises(Story story) {
        this.story = story;
        this.combination = story.combination;
        this.starved = new int[combination.shards()];
        this.missed = new int[combination.shards()];
        this.silent = new int[combination.shards()];
    }

    /** The time of promise 1. */
    static int recoverySeconds(Combination combination) {
        // No shard waits for a pod that has left its workload, unless crashes or a rollout end others too.
        boolean mayWait = combination.event() != Event.ISOLATION || combination.work().crashes()
                || combination.work().hasBadVersion();
        return (combination.work().crashes() ? RECOVERY_FROM_CRASHES_SECONDS : RECOVERY_SECONDS)
                + (mayWait && combination.has(Option.RETURN_WITHIN) ? Combination.RETURN_SECONDS : 0);
    }

    private void breach(Promise promise, String what) {
        breaches.computeIfAbsent(promise, _ -> "at %s s, %s: %s".formatted(story.now, what, pods()));
    }

    private List<KubePod> pods() {
        return story.workload.pods;
    }

    private boolean isGood(int shard) {
        return !combination.work().hasBadShard() || shard != story.badShard;
    }

    /** One second has passed. */
    void tick() {
        List<KubePod> live = pods().stream().filter(this::isLive).toList();
        for (int shard = 0; shard < combination.shards(); shard++) {
            followShard(shard, live);
        }
        checkProbes();
        followAbsences(live);
        if (story.now % 5 == 0) {
            checkSilence();
        }
    }

    private boolean isLive(KubePod pod) {
        return pod.process != null && !pod.isFrozen && !pod.process.claim.isLeaving()
                && !pod.hasGivenWorkUp;
    }

    // ---- 1. Healthy work runs -----------------------------------------------------------------------------

    private void followShard(int shard, List<KubePod> live) {
        double age = -1;
        boolean hasWorked = false;
        for (KubePod pod : pods()) {
            if (!pod.isFrozen && pod.shards().contains(shard) && story.canRun(pod, shard)) {
                age = pod.age(shard);
                // A pod that is deleted can end its work sooner, and starts a further wait for its identity.
                hasWorked = age >= WORK_SECONDS || pod.isDeleted;
            }
        }
        int room = 0;
        for (KubePod pod : live) {
            room += story.canRun(pod, shard) ? combination.capacity() : 0;
        }
        boolean couldRun = room >= combination.shards();
        silent[shard] = age >= 0 ? 0 : silent[shard] + 1;
        missed[shard] += couldRun && age < 0 ? 1 : 0;
        starved[shard] = hasWorked ? 0 : starved[shard] + (couldRun ? 1 : 0);
        if (starved[shard] > recoverySeconds(combination)) {
            breach(Promise.HEALTHY_WORK_RUNS, "shard " + shard + " has not worked for too long");
        }
    }

    // ---- 2. A broken version stops its rollout ------------------------------------------------------------

    private void checkProbes() {
        if (combination.probe() != Probe.WORK) {
            return;
        }
        for (KubePod pod : pods()) {
            if (pod.isReady && pod.longestWork < WORK_SECONDS && pod.isInWorkload && !pod.isDeleted) {
                breach(Promise.BROKEN_VERSION_STOPS, pod.name + " has passed its probe without work");
            }
        }
        // A pod that has lost its label is no cost of the rollout.
        int least = combination.replicas() - combination.maxUnavailable()
                - (combination.event() == Event.ISOLATION ? 1 : 0);
        if (combination.work().hasPartlyBadVersion()) {
            least = Math.min(least, combination.maxUnavailable() == 0 ? 1 : 0);
        }
        boolean replacesPods = combination.event() != Event.SHUTDOWN
                && (combination.event() != Event.REPLACEMENT
                        || combination.rollout() == Rollout.STATEFUL_SET);
        if (combination.work().hasBadVersion() && hadEvent && story.workload.version == 1 && replacesPods
                && !story.workload.isDeleted && story.workload.size(0) < least) {
            if (combination.rollout() == Rollout.RECREATE) {
                excuses.add(Limit.RECREATE);
            } else {
                breach(Promise.BROKEN_VERSION_STOPS, "the broken version has replaced too many pods");
            }
        }
    }

    // ---- 3. A healthy version rolls out -------------------------------------------------------------------

    void afterRollout(boolean isComplete) {
        List<KubePod> members = story.workload.members();
        if (isComplete || combination.work().hasBadVersion() && story.workload.version == 1) {
            return;
        }
        if (combination.goodShards() == 0) {
            excuses.add(Limit.NO_GOOD_SHARD);
        } else if (hasTooFewShards()) {
            excuses.add(Limit.TOO_FEW_SHARDS);
        } else if (members.stream().anyMatch(pod -> story.isBroken(pod) && !pod.isAvailable())
                && members.stream().allMatch(pod -> story.isBroken(pod) || pod.isReady)) {
            excuses.add(Limit.WAITS_FOR_BROKEN_POD);
        } else if (combination.work() == Work.SHARD_CRASHES && story.secondsBetweenCrashes >= 150
                && members.stream().allMatch(pod -> pod.isReady || pod.hasLongBackoff())) {
            excuses.add(Limit.RESTARTS);
        } else {
            breach(Promise.HEALTHY_VERSION_ROLLS_OUT, "the workload is not complete");
        }
    }

    private boolean hasTooFewShards() {
        // A StatefulSet that has been scaled up does not scale down while a pod is unready.
        // A pod of a rollout can become ready with a shard that fails slowly, and then lose it.
        boolean keepsExtraPods = combination.rollout() == Rollout.STATEFUL_SET || combination.work().isSlow();
        int pods = keepsExtraPods ? pods().size() : 0;
        return combination.probe() == Probe.READINESS
                && Math.max(combination.replicas(), pods) > combination.goodShards();
    }

    // ---- 4. Nothing moves without need --------------------------------------------------------------------

    void beforeEvent() {
        hadEvent = true;
        moves = 0;
    }

    void started(KubePod pod, int shard) {
        everStarted.add(pod);
        if (!isGood(shard)) {
            calmStartsOfBadShard++;
            return;
        }
        moves++;
        calmMoves += story.canRun(pod, shard) ? 1 : 0;
        for (Absence absence : absences) {
            if (absence.of.shards.contains(shard) && !absence.of.pod.name.equals(pod.name)
                    && absence.secondsBack == 0) {
                if (hasFailedOutside(absence.of.pod, shard)) {
                    excuses.add(Limit.LOAN);
                } else {
                    misplaced(absence, pod.name + " has started shard " + shard, isOnTrial(pod));
                }
                absence.of.shards.remove(shard);
            }
        }
    }

    private static boolean isOnTrial(KubePod pod) {
        return !pod.isReady && pod.shards().size() == 1;
    }

    private boolean hasFailedOutside(KubePod pod, int shard) {
        return everStarted.stream().anyMatch(other -> !other.equals(pod) && other.failed.get(shard));
    }

    private void misplaced(Absence absence, String what, boolean isForTrial) {
        if (isForTrial) {
            excuses.add(Limit.TRIAL);
        } else {
            breach(Promise.NOTHING_MOVES_WITHOUT_NEED,
                    what + ", but " + absence.of.pod.name + " had " + absence.of.shards);
        }
    }

    /** Shards may leave a replica at which they fail, so only work without such faults is judged. */
    private void followAbsences(List<KubePod> live) {
        if (!combination.has(Option.RETURN_WITHIN) || combination.work().crashes()
                || combination.work().hasBadReplica() || combination.work().hasBadVersion()) {
            return;
        }
        for (Presence before : present) {
            if (!live.contains(before.pod) || !before.process.equals(before.pod.process)) {
                absences.add(new Absence(before, story.now));
                // These trials have begun in the same second.
                live.stream().filter(Promises::isOnTrial).filter(pod -> before.shards.removeAll(pod.shards()))
                        .forEach(_ -> excuses.add(Limit.TRIAL));
            }
        }
        present.clear();
        for (KubePod pod : live) {
            if (pod.isKnownAsReady() && pod.process != null
                    && absences.stream().noneMatch(absence -> absence.of.pod.name.equals(pod.name))) {
                var shards = new TreeSet<>(pod.shards());
                shards.removeIf(shard -> !isGood(shard) || isAskedFor(shard));
                present.add(new Presence(pod, pod.process, shards));
            }
        }
        absences.removeIf(absence -> !absence.of.pod.isInWorkload || hasEnded(absence, live));
    }

    private boolean isAskedFor(int shard) {
        return story.fleet.view().replicas().stream().anyMatch(replica -> replica.awaited().get(shard));
    }

    private boolean hasEnded(Absence absence, List<KubePod> live) {
        String name = absence.of.pod.name;
        for (KubePod pod : live) {
            if (pod.name.equals(name) && pod.isReady && ++absence.secondsBack == WORK_SECONDS) {
                checkReturn(absence, pod);
                return true;
            }
        }
        return story.now - absence.since >= Combination.RETURN_SECONDS - 2;
    }

    private void checkReturn(Absence absence, KubePod pod) {
        var shards = new TreeSet<>(pod.shards());
        shards.removeIf(shard -> !isGood(shard));
        // Other numbers of replicas need other shares, and in an outage no block runs.
        boolean isComparable = combination.event() != Event.SCALING && combination.work() != Work.OUTAGE
                && combination.event() != Event.ISOLATION;
        if (isComparable && !shards.equals(absence.of.shards)) {
            misplaced(absence, "it has returned to " + shards, absence.of.shards.isEmpty()
                    || pods().stream()
                            .anyMatch(other -> !other.isKnownAsReady() && !other.shards().isEmpty()));
        }
    }

    void beforeCalm() {
        calmMoves = 0;
        calmStartsOfBadShard = 0;
        Arrays.fill(missed, 0);
    }

    void afterCalm() {
        boolean isDisturbed = combination.work().crashes() && pods().stream()
                .anyMatch(pod -> story.isBroken(pod) || combination.work().hasBadShard());
        // Each crash can cost a restart, and a wait for the replica.
        int wait = combination.has(Option.RETURN_WITHIN) ? Combination.RETURN_SECONDS : 0;
        int missedMax = isDisturbed ? Story.CALM_SECONDS / 2 + wait : Story.CALM_SECONDS / 10;
        for (int shard = 0; shard < missed.length; shard++) {
            if (missed[shard] > missedMax) {
                breach(Promise.HEALTHY_WORK_RUNS, "shard %s has missed %s s".formatted(shard, missed[shard]));
            }
        }
        for (KubePod pod : pods()) {
            if (pod.hasGivenWorkUp && !pod.shards().isEmpty()) {
                breach(Promise.HEALTHY_WORK_RUNS, pod.name + " keeps shards outside its workload");
            }
        }
        if (calmStartsOfBadShard > Story.CALM_SECONDS / 3) {
            breach(Promise.NOTHING_MOVES_WITHOUT_NEED, "the bad shard starts again without a backoff");
        }
        // A broken pod tries a shard from time to time, which then returns.
        long broken = pods().stream().filter(story::isBroken).count();
        if (!isDisturbed && calmMoves > 4 * broken) {
            if (hasTooFewShards() && calmMoves <= pods().size()) {
                excuses.add(Limit.TRIAL);
            } else {
                breach(Promise.NOTHING_MOVES_WITHOUT_NEED, calmMoves + " blocks have started in the calm");
            }
        }
        boolean isWell = combination.work() == Work.WELL || combination.work() == Work.SHARD_FAILS;
        if (isWell && hadEvent && moves > movesMax()) {
            breach(Promise.NOTHING_MOVES_WITHOUT_NEED, "the event has caused " + moves + " moves");
        }
    }

    /** Each pod that goes or comes moves one share. A new pod can also move one shard for its trial. */
    private int movesMax() {
        int replicas = combination.replicas();
        int changes = switch (combination.event()) {
            case START, ORPHANS, ADOPTION -> 0;
            case DEATH, FREEZE, ISOLATION -> 2;
            case TWO_DEATHS, SCALING -> 4;
            case ROLLOUT, REPLACEMENT, SHUTDOWN -> 2 * replicas;
            case UNDO -> 4 * replicas;
        };
        int fewest = Math.max(1, replicas - (combination.event() == Event.TWO_DEATHS ? 2 : 1));
        // A pod that is ready only while it works needs a trial if its only shard is bad.
        int trials = combination.probe() == Probe.READINESS && combination.work().hasBadShard() ? 1 : 0;
        return changes * (Math.ceilDiv(combination.shards(), fewest) + 1)
                + (hasTooFewShards() ? replicas : trials);
    }

    // ---- 5. No work stops in silence ----------------------------------------------------------------------

    private void checkSilence() {
        GroupView view = story.fleet.view();
        for (int shard = 0; shard < silent.length; shard++) {
            if (silent[shard] < SILENCE_SECONDS) {
                continue;
            }
            // A group whose replicas have all left does not exist.
            if (view.assignment().shardCount() == 0 || isExplained(shard, view)) {
                silent[shard] = SILENCE_SECONDS / 2;
            } else if (silent[shard] >= 2 * SILENCE_SECONDS) {
                breach(Promise.NO_WORK_STOPS_IN_SILENCE,
                        "shard " + shard + " does not run, and is shown as " + story.fleet.stateOf(shard));
            }
        }
    }

    /** Whether the group shows a state for the shard, and its cause. */
    private boolean isExplained(int shard, GroupView view) {
        GroupStatus status = story.fleet.status();
        GroupStatus.OfShard row = status.of(shard);
        List<Replica> staying = view.replicas().stream().filter(replica -> !replica.isLeaving()).toList();
        return switch (row.state()) {
            // Nobody can know that an attempt will fail before one has failed there.
            case RUNNING, MOVING -> combination.work().isSlow() && (row.isTrial() || pods().stream()
                    .anyMatch(pod -> pod.shards().contains(shard) && !pod.failedInProcess.get(shard))
                    || staying.stream().anyMatch(replica -> replica.held().get(shard)
                            && !status.of(replica).hindrance().isEmpty()));
            case RESHARDING, WAITING, PAUSED -> false;
            case FAILING ->
                    row.error().equals("broken")
                            && (!row.isRecovered() || row.failures() == 1 || row.isTrial());
            case CRASHING -> row.crashes() > 0;
            case STUCK -> true;
            case STARTING -> row.reservedMillis() != 0
                    || staying.stream().anyMatch(replica -> replica.state() == ReplicaState.STARTING);
            case NO_CAPACITY ->
                    staying.stream().allMatch(replica -> replica.record().settings().maxShards() > 0);
            case UNCLAIMED -> staying.isEmpty()
                    || staying.stream().anyMatch(replica -> !status.of(replica).hindrance().isEmpty());
        };
    }
}
