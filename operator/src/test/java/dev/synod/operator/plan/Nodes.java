package dev.synod.operator.plan;

import dev.synod.operator.model.Clusters;
import dev.synod.operator.model.DesiredObjects;
import dev.synod.operator.observe.ObservedObjects;
import dev.synod.operator.plan.RunningPod.Image;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The nodes of a {@link World}, with local volumes. Pods are placed by the rules in the operator's real
 * templates, and the operator's own code explains why they do not work.
 */
final class Nodes {
    private static final DesiredObjects PREFERRED = Clusters.desired("voters: {}");
    private static final PodTemplateSpec OBSERVER = template(PREFERRED, PodSet.OBSERVERS);
    private static final PodTemplateSpec VOTER = template(PREFERRED, PodSet.VOTERS);
    private static final PodTemplateSpec SPREAD =
            template(Clusters.desired("scheduling: {spread: {nodes: Required}}"), PodSet.VOTERS);
    private static final Map<String, PodStatus> STATUSES = new ConcurrentHashMap<>();

    private final World world;
    private final List<Integer> alive = new ArrayList<>(List.of(0, 1, 2));
    private final Map<String, PodTemplateSpec> templates = new HashMap<>();
    private int next = 3;

    Nodes(World world) {
        this.world = world;
    }

    private static PodTemplateSpec template(DesiredObjects desired, PodSet set) {
        return desired.set(set, 1, "1Gi").getSpec().getTemplate();
    }

    private PodTemplateSpec template(RunningPod pod) {
        return Objects.requireNonNull(templates.get(pod.uid));
    }

    private StoredClaim claim(Slot slot) {
        return Objects.requireNonNull(world.claims.get(slot));
    }

    /** Gives new pods the current template, and places those that wait. */
    void schedule(Image image, boolean spread) {
        world.pods.forEach((slot, pod) -> {
            PodTemplateSpec current = slot.set() == PodSet.OBSERVERS ? OBSERVER : spread ? SPREAD : VOTER;
            if (templates.putIfAbsent(pod.uid, current) == null) {
                pod.image = image;
                pod.pending = true;
            }
        });
        world.pods.forEach((slot, pod) -> {
            if (pod.pending) {
                place(pod, claim(slot));
            }
        });
    }

    private void place(RunningPod pod, StoredClaim claim) {
        alive.stream().filter(node -> claim.node == null || claim.node.equals(node))
                .filter(node -> on(node).stream().noneMatch(it -> repels(it, pod) || repels(pod, it)))
                .min(Comparator.comparingInt(node -> on(node).size())).ifPresent(node -> {
                    claim.node = node;
                    pod.pending = false;
                });
    }

    private List<RunningPod> on(Integer node) {
        return world.pods.entrySet().stream()
                .filter(it -> !it.getValue().pending && node.equals(claim(it.getKey()).node))
                .map(Map.Entry::getValue).toList();
    }

    private boolean repels(RunningPod one, RunningPod other) {
        return template(one).getSpec().getAffinity().getPodAntiAffinity()
                .getRequiredDuringSchedulingIgnoredDuringExecution().stream()
                .anyMatch(rule -> template(other).getMetadata().getLabels().entrySet()
                        .containsAll(rule.getLabelSelector().getMatchLabels().entrySet()));
    }

    void add() {
        alive.add(next++);
    }

    /** A node and its volumes are permanently lost, unless it is the last one. */
    void lose() {
        if (alive.size() > 1) {
            on(alive.remove(/* index */ world.random.nextInt(alive.size())))
                    .forEach(pod -> pod.cutOff = true);
        }
    }

    boolean isLost(StoredClaim claim) {
        return claim.node != null && !alive.contains(claim.node);
    }

    /** What the operator says about the pods when they have been in their state for long. */
    SortedMap<Slot, String> problems(Instant now) {
        List<Pod> pods = new ArrayList<>();
        SortedMap<Slot, String> silent = new TreeMap<>();
        world.pods.forEach((slot, pod) -> {
            pods.add(stored(slot, pod));
            if (!pod.running()) {
                silent.put(slot, "no response");
            }
        });
        return new ObservedObjects(null, set(PodSet.VOTERS), set(PodSet.OBSERVERS), pods, List.of(), null,
                List.of(), now).observed(PREFERRED.names(), new TreeMap<>(), null, silent).problems();
    }

    private StatefulSet set(PodSet set) {
        return new StatefulSetBuilder().withNewMetadata().endMetadata().withNewSpec()
                .withReplicas(world.sets.getOrDefault(set, new Observed.Replicas(0, 0)).count())
                .withNewTemplate().withNewSpec().endSpec().endTemplate().endSpec().build();
    }

    private Pod stored(Slot slot, RunningPod pod) {
        Pod stored = new PodBuilder().withNewMetadata().withName(PREFERRED.names().pod(slot)).withUid(pod.uid)
                .withLabels(template(pod).getMetadata().getLabels())
                .withDeletionTimestamp(pod.terminating ? Instant.EPOCH.toString() : null).endMetadata()
                .withNewSpec().withNodeName(pod.pending ? null : "node-" + claim(slot).node).endSpec()
                .build();
        stored.getSpec().setAffinity(template(pod).getSpec().getAffinity());
        stored.setStatus(STATUSES.computeIfAbsent(status(slot, pod),
                text -> Serialization.unmarshal(text, PodStatus.class)));
        return stored;
    }

    private String status(Slot slot, RunningPod pod) {
        if (pod.pending) {
            return "conditions: [{type: PodScheduled, message: %s}]"
                    .formatted(claim(slot).node == null ? "anti-affinity" : "volume node affinity conflict");
        }
        if (pod.cutOff) {
            return "conditions: [{type: Ready, status: 'False'}, {type: ContainersReady, status: 'True'}]";
        }
        return "containerStatuses: [{name: synod, state: {%s}}]".formatted(switch (pod.image) {
            case MISSING -> "waiting: {reason: ErrImageNeverPull}";
            case CRASHING -> "terminated: {exitCode: 1}";
            default -> "running: {}";
        });
    }
}
