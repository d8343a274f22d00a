package dev.synod.operator.observe;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.synod.crd.Labels;
import dev.synod.spec.inject.AgentPod;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Finds labels and annotations of Synod that have no effect where they are. Kubernetes accepts any key, so
 * without a warning, a job or an election would simply not exist.
 */
public final class KeyCheck {
    /** The chart's webhook selects objects with the same expression. */
    private static final Pattern OURS = Pattern.compile("(?i)(^|[.])synod[.](dev|io)/");
    private static final String PREFIX = "synod.dev/";
    private static final int WARNINGS_MAX = 16;
    private static final int TYPOS_MAX = 2;
    private static final String CLUSTER = "CoordinationCluster";

    /** Where a key belongs, and who sets it. */
    private enum Use {
        POD_LABEL("labels", "inject backup"),
        AGENT_SETTING("annotations", """
                wait start-after agent-cpu-request agent-cpu-limit agent-memory-request agent-memory-limit \
                agent-seccomp jobs election election-namespace leader-port leader-route leader-check \
                leader-drain leader-protocol leader-ttl leader-connections handover"""),
        CLUSTER_REQUEST("annotations",
                "paused restart replace-member recover-from renew-certificates backup-now"),
        /** Synod writes these, and a copy of a pod or the output of synodctl inject contains them. */
        WRITTEN_LABEL("labels", "agent-of candidate leader cluster set recovery owner-uid own-node teams-of"),
        WRITTEN_ANNOTATION("annotations", """
                injected not-ready pod-hash pod-metadata app-images replaced-containers allowed-agents \
                token-version bound-to""");

        private final String field;
        private final String names;

        Use(String field, String names) {
            this.field = field;
            this.names = names;
        }

        boolean isWritten() {
            return this == WRITTEN_LABEL || this == WRITTEN_ANNOTATION;
        }
    }

    private static final Map<String, Use> KNOWN = known();

    private final String kind;
    /** A missing node if the object has no pods. */
    private final JsonNode pod;

    private KeyCheck(JsonNode object) {
        this.kind = object.path("kind").asText();
        this.pod = switch (kind) {
            case "Pod" -> object;
            case "CronJob" -> object.at("/spec/jobTemplate/spec/template");
            case CLUSTER -> MissingNode.getInstance(); // its pods have members, not agents
            default -> object.at("/spec/template");
        };
    }

    /** One warning for each key of this object that is misplaced or unknown, up to a limit. */
    public static List<String> warnings(JsonNode object) {
        KeyCheck check = new KeyCheck(object);
        List<String> warnings = new ArrayList<>();
        if (!check.kind.equals("Pod")) {
            check.examine(object, false, warnings);
            check.examine(object.at("/spec/jobTemplate"), false, warnings);
        }
        check.examine(check.pod, true, warnings);
        return warnings.stream().distinct().toList();
    }

    private static Map<String, Use> known() {
        Map<String, Use> known = new HashMap<>();
        for (Use use : Use.values()) {
            for (String name : use.names.split(" ", -1)) {
                known.put(PREFIX + name, use);
            }
        }
        return Map.copyOf(known);
    }

    private void examine(JsonNode part, boolean isPod, List<String> warnings) {
        for (String field : List.of("labels", "annotations")) {
            for (var entry : part.path("metadata").path(field).properties()) {
                String key = entry.getKey();
                // Helm and Kustomize often repeat the keys of the pods on the workload.
                boolean isCopy = !isPod && entry.getValue().equals(pod.path("metadata").path(field).get(key));
                if (!isCopy && warnings.size() < WARNINGS_MAX && OURS.matcher(key).find()) {
                    problem(field, key, isPod).ifPresent(problem -> warnings.add("the %s %s %s"
                            .formatted(field.equals("labels") ? "label" : "annotation", key, problem)));
                }
            }
        }
    }

    private Optional<String> problem(String field, String key, boolean isPod) {
        Use use = KNOWN.get(key);
        if (use == null) {
            return Optional.of(similar(key).map(
                    it -> "is unknown; did you mean %s in %s?".formatted(it.getKey(), place(it.getValue())))
                    .orElse("is unknown; see docs/operate/labels-and-annotations.md"));
        }
        if (!field.equals(use.field) || !(use == Use.CLUSTER_REQUEST ? kind.equals(CLUSTER) : isPod)) {
            return Optional.of(use.isWritten()
                    ? "has no effect here; only Synod sets it, so remove it"
                    : "has no effect here; move it to " + place(use));
        }
        JsonNode labels = pod.at("/metadata/labels");
        if (key.equals(Labels.CLUSTER) && !labels.has(Labels.SET)) {
            return Optional.of("is only for members; to ask for an agent, use the label synod.dev/inject");
        }
        boolean hasAgent = labels.has(AgentPod.INJECT) || pod.at("/spec/initContainers").valueStream()
                .anyMatch(container -> container.path("name").asText().equals("synod"));
        if (use == Use.AGENT_SETTING && !hasAgent) {
            return Optional.of("has no effect without synod.dev/inject in " + place(Use.POD_LABEL));
        }
        return Optional.empty();
    }

    private String place(Use use) {
        String path = switch (kind) {
            case "Pod" -> "the pod";
            case "CronJob" -> "the pod template (spec.jobTemplate.spec.template.metadata)";
            default -> "the pod template" + (pod.isMissingNode()
                    ? " of a workload"
                    : " (spec.template.metadata)");
        };
        return "the %s of %s".formatted(use.field, use == Use.CLUSTER_REQUEST ? "a " + CLUSTER : path);
    }

    /** The key for users that this one probably means. */
    private static Optional<Map.Entry<String, Use>> similar(String key) {
        String meant = PREFIX + key.substring(key.indexOf('/') + 1).toLowerCase(Locale.ROOT);
        return KNOWN.entrySet().stream()
                .filter(it -> !it.getValue().isWritten()
                        && Math.abs(it.getKey().length() - meant.length()) <= TYPOS_MAX
                        && distance(it.getKey(), meant) <= TYPOS_MAX)
                .min(Comparator.comparingInt((Map.Entry<String, Use> it) -> distance(it.getKey(), meant))
                        .thenComparing(Map.Entry::getKey));
    }

    /** The number of characters that must be added, removed or replaced to turn one text into the other. */
    private static int distance(String from, String to) {
        int[] previous = IntStream.rangeClosed(0, to.length()).toArray();
        for (int i = 0; i < from.length(); i++) {
            int[] next = new int[previous.length];
            next[0] = i + 1;
            for (int j = 0; j < to.length(); j++) {
                next[j + 1] = Math.min(previous[j] + (from.charAt(i) == to.charAt(j) ? 0 : 1),
                        Math.min(previous[j + 1], next[j]) + 1);
            }
            previous = next;
        }
        return previous[to.length()];
    }
}
