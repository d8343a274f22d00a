package dev.synod.group;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Chooses the shards that must work in a pod before it passes {@code /healthz/work}.
 *
 * <ol>
 *   <li>If the pod has shards, or shards are reserved for it, these are its share.
 *   <li>Otherwise, while pods of another version are ready, it gets the share of one of these. The next pods
 *   get other shards, and the last one also gets all that no pod of its version has tried. So Kubernetes
 *   keeps an old pod until each shard has worked in the new version.
 *   <li>Otherwise it gets an even share from those that have the most.
 *   <li>It also gets each shard that has failed in some version, and has then worked only in another one.
 *   <li>A shard that is paused or stuck is excused. So is any other that keeps failing in the other pods too.
 *   If no pod is ready, any shard will do, unless one has already failed in its probe.
 * </ol>
 */
final class Probes {
    /** A StatefulSet replaces its highest ordinal first. For other workloads, the next pod is unknown. */
    private static final Comparator<ReplicaRow> NEXT_TO_END = Comparator
            .<ReplicaRow>comparingInt(row -> row.identity.length()).thenComparing(row -> row.identity)
            .reversed();

    private final Planning round;
    private final List<ShardRow> shards;

    Probes(Planning round) {
        this.round = round;
        this.shards = round.plan.shards;
    }

    void choose() {
        round.plan.replicas.stream().filter(row -> !isProbed(row)).forEach(row -> row.probed = null);
        if (round.plan.replicas.stream().filter(row -> !row.isLeaving).mapToInt(row -> row.version).distinct()
                .count() == 1) {
            round.takers.forEach(row -> row.replaces = 0);
        }
        List<ReplicaRow> ready = round.takers.stream().filter(row -> row.isReady() && !row.awaitsProbe())
                .toList();
        List<ReplicaRow> pods = round.takers.stream().filter(Probes::isProbed).toList();
        if (ready.isEmpty()) {
            pods.forEach(pod -> pod.probed = stillFailing(pod));
            return;
        }
        pods.forEach(pod -> chooseShare(pod, oldFor(pod, ready)));
        pods.forEach(pod -> pod.probed = probedAt(pod, oldFor(pod, ready)));
    }

    private static boolean isProbed(ReplicaRow row) {
        return row.awaitsProbe() && !row.is(ReplicaState.STARTING);
    }

    /** A version that is known to break a shard must not pass while the last old pod is being replaced. */
    private BitSet stillFailing(ReplicaRow pod) {
        var failing = new BitSet();
        pod.failed.stream().mapToObj(shards::get).filter(shard -> !shard.isPaused)
                .filter(shard -> pod.probed != null && pod.probed.get(shard.number)
                        || shard.isInQuestionFor(pod.version)
                        || pod.replaces > 0 && !keepsFailingElsewhere(shard, pod, true))
                .forEach(shard -> failing.set(shard.number));
        return failing;
    }

    private static List<ReplicaRow> oldFor(ReplicaRow pod, List<ReplicaRow> ready) {
        return ready.stream().filter(row -> row.version != pod.version).toList();
    }

    /** The pods of the same version that have passed the probe, or wait for it. */
    private List<ReplicaRow> alike(ReplicaRow pod) {
        return round.takers.stream().filter(row -> row.version == pod.version
                && (row.isReady() || row.awaitsProbe() || !row.share.isEmpty())).toList();
    }

    private static BitSet triedBy(List<ReplicaRow> pods) {
        var tried = new BitSet();
        pods.forEach(row -> row.share.stream().filter(shard -> row.awaitsProbe() || !row.failed.get(shard))
                .forEach(tried::set));
        return tried;
    }

    private void chooseShare(ReplicaRow pod, List<ReplicaRow> old) {
        if (pod.homes > 0) {
            pod.replaces = 0;
            pod.share.clear();
            shards.stream().filter(shard -> shard.goesTo(pod)).forEach(shard -> pod.share.set(shard.number));
        } else if (pod.share.isEmpty()) {
            List<ReplicaRow> alike = alike(pod);
            BitSet tried = triedBy(alike);
            int replaces = alike.stream().mapToInt(row -> row.replaces).max().orElse(0);
            // A version that already runs beside another one, or ran before it, replaces none.
            boolean isNew = alike.stream().noneMatch(Probes::runsWithoutTrial)
                    && firstJoin(alike) > firstJoin(old);
            boolean isRollout = !old.isEmpty() && (replaces > 0 || isNew);
            pod.replaces = isRollout ? Math.max(old.size(), replaces) : 0;
            List<ShardRow> healthy =
                    shards.stream().filter(shard -> !shard.hasTrouble() && !shard.isPaused).toList();
            List<ShardRow> untried = healthy.stream().filter(shard -> !tried.get(shard.number)).toList();
            List<ShardRow> ofOld = isRollout ? shareOfOld(pod, old, untried) : List.of();
            (ofOld.isEmpty() ? evenShare(pod, healthy) : ofOld).forEach(shard -> pod.share.set(shard.number));
        }
    }

    private static boolean runsWithoutTrial(ReplicaRow row) {
        return row.isReady() && !row.awaitsProbe() && row.share.isEmpty() && row.homes > 0;
    }

    private static long firstJoin(List<ReplicaRow> pods) {
        return pods.stream().mapToLong(row -> row.joinRevision).min().orElse(0);
    }

    private BitSet probedAt(ReplicaRow pod, List<ReplicaRow> old) {
        List<ReplicaRow> alike = alike(pod);
        BitSet tried = triedBy(alike);
        boolean isLast = pod.replaces > 0 && (old.size() <= 1 || alike.size() >= pod.replaces)
                && alike.stream().noneMatch(row -> row.awaitsProbe() && row.joinRevision > pod.joinRevision);
        Predicate<ShardRow> isUntried = shard -> !tried.get(shard.number) && !shard.isReserved()
                && (shard.hasTrouble() || shard.home != null && shard.home.version != pod.version);
        var probed = new BitSet();
        shards.stream().filter(shard -> pod.share.get(shard.number) || pod.failed.get(shard.number)
                || mustProve(pod, shard, old) || isLast && isUntried.test(shard))
                .filter(shard -> !isExcused(shard, pod, pod.replaces > 0 || !old.isEmpty()))
                .sorted(Comparator.<ShardRow, Boolean>comparing(shard -> !shard.goesTo(pod))
                        .thenComparing(shard -> !pod.share.get(shard.number)))
                .limit(pod.capacity()).forEach(shard -> probed.set(shard.number));
        return probed;
    }

    /** A further pod of the stable version need not run a shard that only a canary has repaired. */
    private static boolean mustProve(ReplicaRow pod, ShardRow shard, List<ReplicaRow> old) {
        return shard.isInQuestionFor(pod.version) && (pod.replaces > 0
                || old.stream().noneMatch(row -> row.replaces > 0 && !shard.isInQuestionFor(row.version)));
    }

    private List<ShardRow> shareOfOld(ReplicaRow pod, List<ReplicaRow> old, List<ShardRow> untried) {
        int least = Math.max(1, shards.size() / Math.max(1, pod.replaces));
        List<ShardRow> share = new ArrayList<>();
        Map<String, List<ShardRow>> byHome = byHome(untried);
        old.stream().sorted(NEXT_TO_END).map(row -> byHome.getOrDefault(row.id, List.of()))
                .sorted(Comparator.comparingInt(ofOne -> -Math.min(ofOne.size(), least)))
                .forEach(ofOne -> ofOne.stream()
                        .limit(share.isEmpty() ? least + 1 : Math.max(0, least - share.size()))
                        .forEach(share::add));
        return share.stream().limit(pod.capacity()).toList();
    }

    private static Map<String, List<ShardRow>> byHome(List<ShardRow> among) {
        var byHome = new TreeMap<String, List<ShardRow>>();
        for (ShardRow shard : among) {
            if (shard.home != null) {
                byHome.computeIfAbsent(shard.home.id, _ -> new ArrayList<>()).add(shard);
            }
        }
        return byHome;
    }

    private List<ShardRow> evenShare(ReplicaRow pod, List<ShardRow> healthy) {
        var taken = new BitSet();
        round.takers.stream().filter(ReplicaRow::awaitsProbe).forEach(row -> taken.or(row.share));
        List<ShardRow> spare = healthy.stream().filter(shard -> shard.home != null && shard.host == null
                && !shard.isReserved() && !taken.get(shard.number)).toList();
        // The fifth shard of any replica comes before the fourth of any other.
        int[] positions = new int[shards.size()];
        for (List<ShardRow> ofOne : byHome(spare).values()) {
            for (int position = 0; position < ofOne.size(); position++) {
                positions[ofOne.get(position).number] = position;
            }
        }
        long pods = round.takers.stream().filter(row -> row.isReady() || row.awaitsProbe()).count();
        return spare.reversed().stream().sorted(Comparator.comparingInt(shard -> -positions[shard.number]))
                .limit(Math.min(shards.size() / pods, pod.capacity())).toList();
    }

    private boolean isExcused(ShardRow shard, ReplicaRow pod, boolean hasOld) {
        if (shard.isPaused || shard.isStuck()) {
            return true;
        }
        if (!shard.hasTrouble() || shard.isInQuestionFor(pod.version)) {
            return false;
        }
        boolean hasNoOtherPlace = (shard.home == null || shard.home.equals(pod)) && shard.host == null
                && round.takers.stream().noneMatch(row -> row.isReady() && row.room() > 0);
        return hasNoOtherPlace || keepsFailingElsewhere(shard, pod, hasOld);
    }

    private boolean keepsFailingElsewhere(ShardRow shard, ReplicaRow pod, boolean hasOld) {
        return shard.keepsFailing() && round.failuresOf(shard).stream()
                .anyMatch(row -> hasOld ? row.version != pod.version : !row.equals(pod));
    }
}
