package dev.synod.operator.api;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.type.TypeFactory;
import dev.synod.crd.CoordinationBinding;
import dev.synod.crd.CoordinationCluster;
import dev.synod.spec.schema.Quantities;
import io.fabric8.kubernetes.api.model.DefaultKubernetesResourceList;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.KubernetesResourceList;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.WatchEvent;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Turns whatever the API server sends into Java types. It does not check the fields of a pod template, and an
 * older or newer definition may have allowed values that this program does not know. Each object first passes
 * {@link BoundedJson}, so no other code meets a deep or huge one.
 *
 * <ul>
 *   <li>A cluster or a binding is read without its unreadable values, so that its status can name them; see
 *   {@link #problems}.
 *   <li>Any other object is read completely or not at all, because an update would lose what was left out.
 * </ul>
 */
public final class TolerantReading {
    /** A field of the metadata that the API server never stores, so no user can set it. */
    private static final String NOTED = "synod.dev/unreadable";
    /** Its StatefulSet and pods also get the sidecar and defaults, and must stay readable. */
    private static final int TEMPLATE_VALUES_MAX = BoundedJson.FIELD_VALUES_MAX / 3;
    private static final int VALUE_LENGTH_MAX = 100;
    private static final int PROBLEM_LENGTH_MAX = 1_000;

    private TolerantReading() {}

    /** Returns the serialization for the client, which applies these rules to every response. */
    public static KubernetesSerialization serialization() {
        return serialization(UnaryOperator.identity());
    }

    /**
     * Returns the serialization for a client that the framework uses.
     *
     * @param cached what remains of each cluster in a list or a watch of the library, which only the
     *     framework uses. A store of its own cannot do that, because the framework would share it between the
     *     informers of all namespaces, and each would delete the clusters of the others
     */
    public static KubernetesSerialization serialization(UnaryOperator<CoordinationCluster> cached) {
        return new Serialization(cached);
    }

    /**
     * What could not be read of a cluster or a binding, one sentence each; empty if there is nothing.
     * Problems in the status are not reported, because the operator builds it again.
     */
    public static List<String> problems(HasMetadata object) {
        return noted(object).entrySet().stream().map(it -> it.getKey() + " " + it.getValue()).toList();
    }

    /** What could not be read, as one short text; empty if there is nothing. */
    public static String problem(HasMetadata object) {
        return text(noted(object));
    }

    /** The problems of a {@link BoundedJson.Tree} as one short text. */
    public static String text(Map<?, ?> problems) {
        return BoundedJson.shortened(problems.entrySet().stream()
                .map(it -> it.getKey() + " " + it.getValue()).collect(Collectors.joining("; ")),
                PROBLEM_LENGTH_MAX);
    }

    /** Whether a part of the spec, such as {@code spec.tls}, could be read completely. */
    public static boolean isRead(CoordinationCluster cluster, String part) {
        return noted(cluster).keySet().stream().map(String::valueOf)
                .noneMatch(field -> field.startsWith(part) || part.startsWith(field + "."));
    }

    private static Map<?, ?> noted(HasMetadata object) {
        return object.getMetadata().getAdditionalProperties().get(NOTED) instanceof Map<?, ?> noted
                ? noted
                : Map.of();
    }

    static <R extends HasMetadata> Received<R> convert(KubernetesSerialization types, BoundedJson.Tree tree,
            Class<R> type) {
        Map<String, String> problems = new LinkedHashMap<>(tree.problems());
        R object = null;
        if (type == CoordinationCluster.class || type == CoordinationBinding.class) {
            object = readablePart(types, tree.object(), type, problems);
            problems.keySet().removeIf(field -> field.startsWith("status"));
            if (object != null && !problems.isEmpty()) {
                object.getMetadata().setAdditionalProperty(NOTED, problems);
            }
        } else if (problems.isEmpty()) {
            try {
                object = types.convertValue(tree.object(), type);
            } catch (IllegalArgumentException e) {
                var _ = note(tree.object(), e, problems);
            }
        }
        JsonNode meta = tree.object().path("metadata");
        return new Received<>(tree.object().path("kind").asText(HasMetadata.getKind(type)),
                new Key(meta.path("namespace").asText(), meta.path("name").asText()),
                meta.path("uid").asText(), meta.path("resourceVersion").asText(), object, text(problems),
                tree.bytes());
    }

    /** Removes one value after the other, until the rest can be read. Null if the name cannot be read. */
    private static <R> @Nullable R readablePart(KubernetesSerialization types, ObjectNode object,
            Class<R> type, Map<String, String> problems) {
        dropLongQuantities(object, problems);
        if (object.path("spec") instanceof ObjectNode spec
                && values(spec.path("template")) > TEMPLATE_VALUES_MAX) {
            spec.remove("template");
            problems.put("spec.template", "has too many values; allowed: " + TEMPLATE_VALUES_MAX);
        }
        for (int attempt = 0;; attempt++) {
            try {
                return types.convertValue(object, type);
            } catch (IllegalArgumentException e) {
                List<Object> path = note(object, e, problems);
                // Each attempt reads the object again. After many attempts, it removes whole fields instead.
                int steps = attempt < BoundedJson.PROBLEMS_MAX ? path.size() : Math.min(path.size(), 2);
                while (steps > 0 && path.get(steps - 1) instanceof Integer) {
                    steps--;
                }
                if (steps == 0 || (steps == 1 && path.getFirst().equals("metadata"))) {
                    return null;
                }
                ((ObjectNode) at(object, path.subList(0, steps - 1))).remove((String) path.get(steps - 1));
            }
        }
    }

    private static int values(JsonNode node) {
        return 1 + node.valueStream().mapToInt(TolerantReading::values).sum();
    }

    /** These are text in Java, so {@link CheckedQuantity} does not see them. */
    private static void dropLongQuantities(ObjectNode object, Map<String, String> problems) {
        for (String kind : List.of("requests", "limits")) {
            if (object.at("/spec/sidecar/resources/" + kind) instanceof ObjectNode amounts) {
                for (String name : amounts.propertyStream().map(Map.Entry::getKey).toList()) {
                    if (amounts.get(name).asText().length() > Quantities.LENGTH_MAX) {
                        problems.put(BoundedJson.field(List.of("spec", "sidecar", "resources", kind, name)),
                                given(amounts.remove(name)) + allowed(Quantity.class));
                    }
                }
            }
        }
    }

    /** Notes the value that could not be read, and returns the names and indexes that lead to it. */
    private static List<Object> note(ObjectNode object, IllegalArgumentException failure,
            Map<String, String> problems) {
        List<Object> path = new ArrayList<>();
        Class<?> wanted = null;
        if (failure.getCause() instanceof JsonMappingException mapping) {
            for (JsonMappingException.Reference step : mapping.getPath()) {
                path.add(step.getFieldName() == null ? step.getIndex() : step.getFieldName());
                if (at(object, path).isMissingNode()) {
                    path.removeLast();
                    break;
                }
            }
            wanted = mapping instanceof MismatchedInputException mismatch ? mismatch.getTargetType() : null;
        }
        problems.putIfAbsent(path.isEmpty() ? "the object" : BoundedJson.field(path),
                given(at(object, path)) + allowed(wanted));
        return path;
    }

    private static JsonNode at(JsonNode object, List<Object> path) {
        JsonNode at = object;
        for (Object step : path) {
            at = step instanceof Integer index ? at.path(index) : at.path((String) step);
        }
        return at;
    }

    private static String given(JsonNode value) {
        return "is " + BoundedJson.shortened(value.toString(), VALUE_LENGTH_MAX) + "; ";
    }

    private static String allowed(@Nullable Class<?> type) {
        if (type == null || type == Object.class) {
            return "the field does not allow this value";
        }
        if (type.isEnum()) {
            return "allowed: one of " + Arrays.toString(type.getEnumConstants());
        }
        if (Number.class.isAssignableFrom(type) || (type.isPrimitive() && type != boolean.class)) {
            return "allowed: a number";
        }
        if (type == Boolean.class || type == boolean.class) {
            return "allowed: true or false";
        }
        if (type == String.class) {
            return "allowed: text";
        }
        if (type == Quantity.class) {
            return "allowed: a quantity such as 500m or 1Gi";
        }
        return Collection.class.isAssignableFrom(type) ? "allowed: a list" : "allowed: an object";
    }

    /** The library accepts any quantity, but a calculation with 1e99999999 takes minutes. */
    static final class CheckedQuantity extends JsonDeserializer<Quantity> {
        @Override
        public Quantity deserialize(JsonParser parser, DeserializationContext context) throws IOException {
            String text = parser.getValueAsString("").strip();
            return Quantities.amount(text).isPresent()
                    ? new Quantity(text)
                    : context.reportInputMismatch(Quantity.class, "this is not a quantity");
        }
    }

    @JsonDeserialize(using = CheckedQuantity.class)
    private interface QuantityChecks {}

    /** The library passes each response and each message of a watch to one method. */
    private static final class Serialization extends KubernetesSerialization {
        private final UnaryOperator<CoordinationCluster> cached;

        Serialization(UnaryOperator<CoordinationCluster> cached) {
            super(new ObjectMapper().addMixIn(Quantity.class, QuantityChecks.class), true);
            this.cached = cached;
        }

        @Override
        @SuppressWarnings("unchecked") // each branch checks the type
        public <T> T unmarshal(InputStream json, TypeReference<T> reference) {
            JavaType type = TypeFactory.defaultInstance().constructType(reference.getType());
            boolean isObject = type.isTypeOrSubTypeOf(HasMetadata.class) && type.isConcrete();
            JavaType[] items = type.findTypeParameters(KubernetesResourceList.class);
            boolean areClusters = items.length == 1 && items[0].hasRawClass(CoordinationCluster.class);
            if (!isObject && !areClusters && !type.hasRawClass(WatchEvent.class)) {
                return super.unmarshal(json, reference);
            }
            try (JsonParser parser = BoundedJson.open(json)) {
                if (isObject) {
                    Class<? extends HasMetadata> kind = type.getRawClass().asSubclass(HasMetadata.class);
                    return (T) convert(this, BoundedJson.read(parser), kind).require();
                }
                return (T) (areClusters ? clusters(parser) : change(parser));
            } catch (IOException e) {
                throw KubernetesClientException.launderThrowable(e);
            }
        }

        private KubernetesResourceList<CoordinationCluster> clusters(JsonParser parser) throws IOException {
            var list = new DefaultKubernetesResourceList<CoordinationCluster>();
            list.setMetadata(Selection.readPage(parser, item -> list.getItems().add(cluster(item))));
            return list;
        }

        /** The library watches only clusters. Everything else is a {@link Selection}. */
        private WatchEvent change(JsonParser parser) throws IOException {
            Changes.Change change = Changes.Change.read(parser);
            return new WatchEvent(change.isError() ? change.status(this) : cluster(change.tree()),
                    change.type());
        }

        private CoordinationCluster cluster(BoundedJson.Tree tree) {
            return cached.apply(convert(this, tree, CoordinationCluster.class).require());
        }
    }
}
