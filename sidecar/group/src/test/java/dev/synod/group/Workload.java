package dev.synod.group;

import dev.synod.bytes.SeededRandom;
import dev.synod.group.Combination.Rollout;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** The controller of a Deployment or of a StatefulSet, for the versions 0 and 1 of an application. */
final class Workload {
    /** All pods that exist, the oldest first. */
    final List<KubePod> pods = new ArrayList<>();
    int replicas;
    int version;
    boolean isDeleted;

    private final Fleet fleet;
    private final Combination combination;
    private final SeededRandom random;
    /** The sizes of the ReplicaSets, by version. */
    private final int[] sizes = new int[2];
    private int created;

    Workload(Fleet fleet, Combination combination, SeededRandom random) {
        this.fleet = fleet;
        this.combination = combination;
        this.random = random;
        this.replicas = combination.replicas();
    }

    /** The pods that it counts. */
    List<KubePod> members() {
        return pods.stream().filter(pod -> pod.isInWorkload && !pod.isDeleted).toList();
    }

    private List<KubePod> members(int ofVersion) {
        return members().stream().filter(pod -> pod.version == ofVersion).toList();
    }

    /** The number of pods of a version that it has, or would create again. */
    int size(int ofVersion) {
        return combination.rollout() == Rollout.STATEFUL_SET ? members(ofVersion).size() : sizes[ofVersion];
    }

    /** As {@code kubectl rollout status} decides it. */
    boolean isComplete() {
        List<KubePod> members = members();
        return members.size() == replicas
                && members.stream().allMatch(pod -> pod.version == version && pod.isAvailable());
    }

    /** A Deployment scales its ReplicaSets in proportion. */
    void scale(int wanted) {
        sizes[1 - version] = Math.round((float) sizes[1 - version] * wanted / Math.max(1, replicas));
        sizes[version] = Math.min(sizes[version], wanted + combination.maxSurge() - sizes[1 - version]);
        replicas = wanted;
    }

    /** It is created again. It adopts no pod, because its ReplicaSets have been deleted too. */
    void createAgain() {
        isDeleted = false;
        sizes[0] = 0;
        sizes[1] = 0;
    }

    /** One second has passed. */
    void tick() {
        pods.forEach(KubePod::tick);
        pods.removeIf(KubePod::isGone);
        if (isDeleted) {
            return;
        }
        switch (combination.rollout()) {
            case DEFAULT, NO_SURGE -> roll();
            case RECREATE -> recreate();
            case STATEFUL_SET -> updateInOrder();
        }
        boolean isAnyReady = members().stream().anyMatch(pod -> pod.isReady);
        for (KubePod pod : pods) {
            pod.hasGivenWorkUp = !pod.isInWorkload && (pod.hasGivenWorkUp || isAnyReady);
            pod.standing.leftWorkload(pod.hasGivenWorkUp);
        }
    }

    private void roll() {
        int old = 1 - version;
        int room = replicas + combination.maxSurge() - sizes[old];
        sizes[version] = Math.min(replicas, Math.max(sizes[version], room));
        int leastAvailable = replicas - combination.maxUnavailable();
        int spare = sizes[old] + available(version) - leastAvailable;
        sizes[old] -= Math.clamp(spare, 0, sizes[old]);
        followSizes();
    }

    private int available(int ofVersion) {
        return (int) members(ofVersion).stream().filter(KubePod::isAvailable).count();
    }

    private void recreate() {
        sizes[1 - version] = 0;
        sizes[version] = pods.stream().anyMatch(pod -> pod.isInWorkload && pod.version != version)
                ? 0
                : replicas;
        followSizes();
    }

    /** A ReplicaSet deletes the pods that are not ready first, and then the newest ones. */
    private void followSizes() {
        for (int each = 0; each < sizes.length; each++) {
            List<KubePod> members = members(each);
            members.stream().sorted(Comparator.comparing(pod -> !pod.isReady)).skip(sizes[each])
                    .forEach(KubePod::delete);
            for (int count = members.size(); count < sizes[each]; count++) {
                create("orders-" + random.below(1_000) + "-" + created, each);
            }
        }
    }

    private void updateInOrder() {
        List<KubePod> inOrder = pods.stream().sorted(Comparator.comparing(pod -> pod.name)).toList();
        for (int ordinal = 0; ordinal < replicas; ordinal++) {
            String name = "orders-" + ordinal;
            if (ordinal == inOrder.size() || !inOrder.get(ordinal).name.equals(name)) {
                // A pod below those that were updated returns with its old version.
                boolean isBelowUpdate =
                        inOrder.stream().skip(ordinal).anyMatch(pod -> pod.version != version);
                create(name, isBelowUpdate ? 1 - version : version);
                return;
            }
            KubePod pod = inOrder.get(ordinal);
            if (!pod.isAvailable() || pod.isDeleted || !pod.isInWorkload) {
                return;
            }
        }
        inOrder.reversed().stream().filter(pod -> inOrder.size() > replicas || pod.version != version)
                .findFirst().ifPresent(KubePod::delete);
    }

    private void create(String name, int ofVersion) {
        created++;
        pods.add(new KubePod(fleet, combination, name, ofVersion, 2 + random.below(5)));
    }
}
