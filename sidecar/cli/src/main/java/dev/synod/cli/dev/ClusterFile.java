package dev.synod.cli.dev;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.cli.command.Input;
import dev.synod.cli.yaml.YamlObject;
import dev.synod.spec.schema.Schema;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The part of a {@code CoordinationCluster} file that has an effect on one machine. A file is valid if
 * Kubernetes would accept it.
 *
 * @param name the name of the cluster
 * @param voters the number of voters
 * @param observers number of observers
 * @param tuning settings of the members, by field
 * @param zookeeper port on which the first member serves ZooKeeper's protocol; empty if no member does
 * @param access which client may do what
 * @param unused valid fields that have no effect without Kubernetes
 */
public record ClusterFile(
        String name, int voters, int observers, Map<String, String> tuning, OptionalInt zookeeper,
        ClusterAccess access, List<String> unused) {
    private static final String KIND = "CoordinationCluster";

    /** The fields of any object, including those that {@code kubectl get -o yaml} prints. */
    private static final String[] METADATA = {"name", "namespace", "labels", "annotations", "generateName",
        "creationTimestamp", "deletionTimestamp", "deletionGracePeriodSeconds", "finalizers", "generation",
        "managedFields", "ownerReferences", "resourceVersion", "selfLink", "uid"};

    /** The fields that have an effect on one machine. */
    private static final Set<String> USED = Set.of("spec.voters", "spec.observers", "spec.tuning",
            "spec.access", "spec.sidecar.ports.zookeeper");

    /** The fields whose parts are listed one by one if they have no effect. */
    private static final Set<String> DIVIDED = Set.of("spec.storage", "spec.sidecar", "spec.sidecar.ports");

    /** The cluster for a user who names no file. */
    static ClusterFile ofOneVoter() {
        return parse("the default cluster", """
                apiVersion: synod.dev/v1alpha1
                kind: CoordinationCluster
                spec: {voters: {replicas: 1}}
                """);
    }

    /** Reads a file. */
    public static ClusterFile read(Path file) throws IOException {
        if (!file.toString().equals("-") && !Files.isReadable(file)) {
            throw new CommandException(ExitStatus.CONFIGURATION, """
                    %s cannot be read: name a file that holds a CoordinationCluster, such as \
                    examples/minimal.yaml"""
                    .formatted(file));
        }
        String name = file.toString();
        return parse(Input.name(name), Input.text(name));
    }

    /**
     * Parses the text of a file.
     *
     * @throws CommandException naming file, line, field and value, and what is allowed
     */
    static ClusterFile parse(String file, String text) {
        YamlObject root = cluster(file, YamlObject.parse(file, text));
        root.allowing("apiVersion", "kind", "metadata", "spec", "status");
        root.require("apiVersion", "synod.dev/v1alpha1");
        root.require("kind", KIND);
        Map<String, Object> cluster = checked(root);
        Map<?, ?> spec = field(cluster, "spec", Map.class);
        YamlObject written = root.object("spec");
        ClusterAccess access = ClusterAccess.of(spec, written);
        List<String> unused = new ArrayList<>();
        if (written != null) {
            addUnused(written, "spec", access, unused);
        }
        return new ClusterFile(field(field(cluster, "metadata", Map.class), "name", String.class),
                replicas(spec, "voters"), replicas(spec, "observers"), tuning(spec), zookeeper(spec), access,
                List.copyOf(unused));
    }

    /** The cluster with its defaults, if Kubernetes would accept it. */
    private static Map<String, Object> checked(YamlObject root) {
        Map<String, @Nullable Object> written = root.tree();
        YamlObject metadata = root.object("metadata");
        if (metadata == null) {
            written.put("metadata", Map.of("name", "synod"));
        } else {
            metadata.allowing(METADATA).required("name", "a name such as orders");
        }
        Schema schema = schema();
        Map<String, Object> cluster = schema.withDefaults(written);
        List<Schema.Problem> problems = schema.problems(cluster);
        if (!problems.isEmpty()) {
            throw new CommandException(ExitStatus.CONFIGURATION, String.join("; ", problems.stream()
                    .map(problem -> root.place(problem.path()) + ": " + problem.message()).toList()));
        }
        return cluster;
    }

    /** The rules of Kubernetes for a cluster, which the build takes from the types in {@code crds}. */
    private static Schema schema() {
        String name = "coordinationclusters.yml";
        try (InputStream rules = Objects.requireNonNull(ClusterFile.class.getResourceAsStream(name))) {
            String text = new String(rules.readAllBytes(), StandardCharsets.UTF_8);
            return Schema.of(YamlObject.parse(name, text).getFirst().tree());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A field of a valid object that has a default or is required. */
    static <T> T field(Map<?, ?> object, String name, Class<T> type) {
        return type.cast(Objects.requireNonNull(object.get(name), name));
    }

    private static int replicas(Map<?, ?> spec, String members) {
        return field(field(spec, members, Map.class), "replicas", Number.class).intValue();
    }

    private static OptionalInt zookeeper(Map<?, ?> spec) {
        Map<?, ?> ports = field(field(spec, "sidecar", Map.class), "ports", Map.class);
        return ports.get("zookeeper") instanceof Number port
                ? OptionalInt.of(port.intValue())
                : OptionalInt.empty();
    }

    private static Map<String, String> tuning(Map<?, ?> spec) {
        Map<String, String> tuning = new TreeMap<>();
        Map<?, ?> fields = field(spec, "tuning", Map.class);
        fields.forEach((name, value) -> tuning.put(name.toString(), value.toString()));
        return tuning;
    }

    private static void addUnused(YamlObject object, String path, ClusterAccess access, List<String> unused) {
        for (String name : object.names()) {
            String field = path + "." + name;
            YamlObject part = DIVIDED.contains(field) ? object.object(name) : null;
            if (part != null) {
                addUnused(part, field, access, unused);
            } else if (!USED.contains(field) && object.has(name)) {
                unused.add(field + (field.equals("spec.template") && access.policy().exists()
                        ? " except for the names of its containers"
                        : ""));
            }
        }
    }

    /** The same cluster without access rules: every client may do everything. */
    public ClusterFile withoutRules() {
        return new ClusterFile(name, voters, observers, tuning, zookeeper, ClusterAccess.NONE, unused);
    }

    /** The same cluster whose first member serves ZooKeeper's protocol on this port. */
    ClusterFile withZooKeeper(int port) {
        return new ClusterFile(name, voters, observers, tuning, OptionalInt.of(port), access, unused);
    }

    /**
     * The only cluster among all objects, including those in a {@code List}, as {@code kubectl get} prints
     * it.
     */
    private static YamlObject cluster(String file, List<YamlObject> documents) {
        List<YamlObject> objects = new ArrayList<>();
        for (YamlObject document : documents) {
            objects.addAll(
                    "List".equals(document.text("kind")) ? document.objects("items") : List.of(document));
        }
        List<YamlObject> clusters = objects.stream().filter(each -> KIND.equals(each.text("kind"))).toList();
        if (clusters.isEmpty() && objects.size() == 1) {
            return objects.getFirst(); // the caller reports what is wrong with it
        }
        if (clusters.size() != 1) {
            throw new CommandException(ExitStatus.CONFIGURATION, file + " holds " + (clusters.isEmpty()
                    ? "no " + KIND + "; name a file with one, such as examples/minimal.yaml"
                    : "%s objects of kind %s, at %s; put the one to be run into a file of its own"
                            .formatted(clusters.size(), KIND,
                                    String.join(" and ",
                                            clusters.stream().map(YamlObject::place).toList()))));
        }
        return clusters.getFirst();
    }
}
