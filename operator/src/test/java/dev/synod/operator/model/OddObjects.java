package dev.synod.operator.model;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Generates what a team can write, as JSON: valid objects in which a few values are deep, long, huge, of the
 * wrong type, or odd text. The values are in places that the API server checks little or not at all, so it
 * accepts most objects. One seed always gives the same ones.
 */
public final class OddObjects {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    /** All annotations of an object may have 256 KiB together. */
    private static final int TEXT_LENGTH_MAX = 80_000;

    private static final List<String> TEXTS =
            List.of("", " ", "\0", "\n", "a\r\nb", "\"", "\\", "%s%n%", "{}",
                    "$(A)$$", "../..", "<&>", "\u202e", "😀", "ſİß", "٣", "-1", "0", "1.5", "0x10", "NaN",
                    "null", "true",
                    "2147483648", "9223372036854775808", "1e999", "1e-999", "1e5x", "1e99999999",
                    "1e2147483648", "8Ei",
                    "99999999999h", "*", "=", ",", ";", "/", ":", "#", " is ");
    private static final List<String> VALUES = List.of("null", "true", "-1", "0", "1.5", "2147483647",
            "2147483648", "-9223372036854775808", "1e308", "[]", "{}", "[null]", "[[]]", "[{}]", "[1,\"a\"]",
            "{\"\":null}", "{\"amount\":\"1e99999999\"}", "{\"kind\":\"Pod\",\"apiVersion\":\"v1\"}");

    private static final Map<String, String> OF_PODS = new TreeMap<>(Map.ofEntries(
            Map.entry("wait", "readiness"), Map.entry("start-after", "first,second"),
            Map.entry("agent-cpu-request", "20m"), Map.entry("agent-memory-limit", "512Mi"),
            Map.entry("agent-seccomp", "inherit"), Map.entry("election", "web"),
            Map.entry("election-namespace", "blue"), Map.entry("leader-port", "8080,9090"),
            Map.entry("leader-route", "true"), Map.entry("leader-check", "/ready"),
            Map.entry("leader-drain", "0m3s"), Map.entry("leader-ttl", "10s"),
            Map.entry("leader-connections", "100"), Map.entry("leader-protocol", "opaque"),
            Map.entry("jobs",
                    """
                            a/report schedule="0 3,5-7 */2 * *" port=8080 path=/jobs/a?b=c finish-within=10s
                            a/sync schedule="@every 5m" port=web path=/b time-limit=2m header='A: b'""")));
    private static final List<String> OF_CLUSTERS = List.of("paused", "restart", "replace-member",
            "recover-from", "renew-certificates", "backup-now");

    private static final String POD_SPEC = """
            terminationGracePeriodSeconds: 60
            securityContext: {runAsUser: 1000}
            nodeSelector: {disk: fast}
            tolerations: [{key: a, operator: Exists, effect: NoExecute, tolerationSeconds: 5}]
            volumes: [{name: scratch, emptyDir: {sizeLimit: 1Gi}}]
            initContainers: [{name: first, image: app}]
            containers:
            - name: app
              image: app
              args: [serve]
              env: [{name: A, value: a}]
              ports: [{name: web, containerPort: 8080}]
              volumeMounts: [{name: scratch, mountPath: /scratch}]
              readinessProbe: {httpGet: {port: web, path: /ready, httpHeaders: [{name: A, value: a}]}}
              resources: {requests: {cpu: 100m, memory: 64Mi}, limits: {memory: 64Mi}}
            """;

    private final SplittableRandom random;

    /** Starts a sequence of objects. */
    public OddObjects(long seed) {
        random = new SplittableRandom(seed);
    }

    /** A binding for this cluster. */
    public String binding(String name, Names cluster) {
        ObjectNode binding = object("synod.dev/v1alpha1", "CoordinationBinding", name, """
                cluster: {namespace: %s, name: %s}
                agent: {resources: {requests: {cpu: 20m, memory: 64Mi}, limits: {memory: 256Mi}}}
                """.formatted(cluster.namespace(), cluster.cluster()));
        spoil(binding, "/spec/agent/resources/requests", "/spec/agent/resources/limits");
        return binding.toString();
    }

    /** A cluster with a template. */
    public String cluster(String name) {
        ObjectNode cluster = object("synod.dev/v1alpha1", "CoordinationCluster", name, """
                voters: {replicas: 1}
                sidecar: {resources: {requests: {cpu: 100m, memory: 128Mi}, limits: {cpu: "1"}}}
                scheduling:
                  affinity: {nodeAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1,
                    preference: {matchExpressions: [{key: a, operator: Exists}]}}]}}
                  tolerations: [{key: b, operator: Exists}]
                  topologySpreadConstraints: [{maxSkew: 1, topologyKey: a, whenUnsatisfiable: ScheduleAnyway}]
                template:
                  spec:
                """ + POD_SPEC.indent(4));
        if (random.nextInt(6) == 0) {
            annotations(cluster).put("synod.dev/" + oneOf(OF_CLUSTERS), text(name + "-0"));
        } else {
            spoil(cluster, "/spec/template/spec", "/spec/template/spec/containers/0",
                    "/spec/scheduling/affinity",
                    "/spec/scheduling/tolerations/0", "/spec/scheduling/topologySpreadConstraints/0",
                    "/spec/sidecar/resources/requests", "/spec/sidecar/resources/limits");
        }
        return cluster.toString();
    }

    /** A pod with these labels. The API server checks the types in a pod, so only text and sizes are odd. */
    public String pod(String name, Map<String, String> labels) {
        ObjectNode pod = object("v1", "Pod", name, POD_SPEC);
        labels.forEach(pod.withObject("/metadata/labels")::put);
        OF_PODS.forEach((key, value) -> annotations(pod).put("synod.dev/" + key, value));
        ObjectNode container = pod.withObject("/spec/containers/0");
        switch (random.nextInt(12)) {
            case 0 -> IntStream.range(0, oneOf(List.of(2_000, 15_000)))
                    .forEach(it -> container.withArray("/env").addObject().put("name", "V" + it));
            case 1 -> container.withObject("/resources/requests").put("cpu",
                    oneOf(List.of("1e100", "1e1000", "1n", "8Ei")));
            case 2 -> container.withObject("/readinessProbe/httpGet").put("path", text("/ready"));
            case 3 -> container.withObject("/readinessProbe/httpGet/httpHeaders/0").put("value", text("a"));
            default -> {
                String key = random.nextInt(3) == 0 ? "jobs" : oneOf(List.copyOf(OF_PODS.keySet()));
                annotations(pod).put("synod.dev/" + key, text(OF_PODS.getOrDefault(key, "")));
            }
        }
        return pod.toString();
    }

    /** A pod with values of any type, which an earlier webhook could put into a review. */
    public String reviewedPod(String name, Map<String, String> labels) {
        ObjectNode pod = Serialization.unmarshal(pod(name, labels), ObjectNode.class);
        if (random.nextInt(4) == 0) {
            spoil(pod, "/spec");
        }
        return pod.toString();
    }

    /** What a program at the address of an agent may answer instead of this text. */
    public String answer(String valid) {
        if (random.nextBoolean()) {
            return text(valid);
        }
        ObjectNode answer = Serialization.unmarshal(valid, ObjectNode.class);
        spoil(answer, "");
        return answer.toString();
    }

    private ObjectNode object(String version, String kind, String name, String spec) {
        ObjectNode object = NODES.objectNode().put("apiVersion", version).put("kind", kind);
        object.putObject("metadata").put("name", name);
        object.set("spec", Serialization.unmarshal(spec, ObjectNode.class));
        if (random.nextInt(20) == 0) {
            IntStream.range(0, 12_000).forEach(it -> annotations(object).put("a" + it, ""));
        }
        return object;
    }

    private static ObjectNode annotations(ObjectNode object) {
        return object.withObject("/metadata/annotations");
    }

    /** Replaces a value below one of these objects, or adds one. */
    private void spoil(ObjectNode object, String... places) {
        JsonPointer root = JsonPointer.compile(oneOf(List.of(places)));
        if (random.nextInt(6) == 0) {
            object.withObject(root).set(text("unknown"), value(NODES.textNode("1")));
            return;
        }
        List<JsonPointer> inside = new ArrayList<>();
        collect(object.at(root), root, inside);
        JsonPointer place = oneOf(inside);
        JsonNode odd = value(object.at(place));
        switch (object.at(place.head())) {
            case ArrayNode list -> list.set(place.last().getMatchingIndex(), odd);
            case JsonNode map -> ((ObjectNode) map).set(place.last().getMatchingProperty(), odd);
        }
    }

    private static void collect(JsonNode node, JsonPointer at, List<JsonPointer> all) {
        List<JsonPointer> steps = node.isArray()
                ? IntStream.range(0, node.size()).mapToObj(JsonPointer.empty()::appendIndex).toList()
                : node.propertyStream().map(it -> JsonPointer.empty().appendProperty(it.getKey())).toList();
        for (JsonPointer step : steps) {
            all.add(at.append(step));
            collect(node.at(step), at.append(step), all);
        }
    }

    /** Raw text, because no tree with this depth could be written. */
    private JsonNode value(JsonNode valid) {
        int depth = oneOf(List.of(50, 70, 900, 1_100, 4_000));
        int count = oneOf(List.of(3_000, 9_000, 60_000));
        return NODES.rawValueNode(new RawValue(switch (random.nextInt(10)) {
            case 0 -> "[".repeat(depth) + "]".repeat(depth);
            case 1 -> "{\"a\":".repeat(depth) + "1" + "}".repeat(depth);
            case 2 -> "[" + "{},".repeat(count) + "{}]";
            case 3 -> IntStream.range(0, count / 3).mapToObj(it -> "\"k" + it + "\":\"1\"")
                    .collect(Collectors.joining(",", "{", "}"));
            case 4, 5, 6 -> oneOf(VALUES);
            default -> new TextNode(text(valid.asText())).toString();
        }));
    }

    /** A text that is similar to a valid one, so that it passes the first checks. */
    public String text(String valid) {
        int from = random.nextInt(valid.length() + 1);
        int to = Math.min(valid.length(), from + random.nextInt(4));
        String part = random.nextBoolean() ? valid.substring(from, to) : oneOf(TEXTS);
        return switch (random.nextInt(5)) {
            case 0 -> oneOf(TEXTS);
            case 1 -> repeated(valid + oneOf(List.of("", ",", "\n", ";")));
            case 2 -> valid.substring(0, from) + repeated(part) + valid.substring(to);
            case 3 -> valid.substring(0, from) + repeated("1") + valid.substring(to);
            default -> valid.substring(0, from) + oneOf(TEXTS) + valid.substring(to);
        };
    }

    private String repeated(String part) {
        return part.repeat(oneOf(List.of(30, 300, 5_000, TEXT_LENGTH_MAX)) / Math.max(1, part.length()));
    }

    private <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
