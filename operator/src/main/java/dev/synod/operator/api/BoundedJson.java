package dev.synod.operator.api;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reads one object of Kubernetes from a stream, with bounded stack and heap. The API server accepts 10,000
 * levels, and half a million values in one object. A value beyond a limit is left out and noted, and the
 * stream stays usable for the next object. Text needs no limit here, because the API server has one.
 */
public final class BoundedJson {
    /** The deepest objects of Kubernetes have about 20 levels. */
    static final int DEPTH_MAX = 64;
    static final int NAME_LENGTH_MAX = 1_024;
    /** In one list or map, with all that it contains. The largest valid spec.access has about 27,000. */
    static final int FIELD_VALUES_MAX = 30_000;
    /** For each of metadata, spec and status, so that a large spec cannot displace the status. */
    static final int PART_VALUES_MAX = 36_000;
    /** After this number of problems, whole fields of the parts are noted instead of single values. */
    static final int PROBLEMS_MAX = 16;

    private static final int NUMBER_LENGTH_MAX = 100;
    private static final int SHOWN_STEPS_MAX = 10;
    private static final int SHOWN_LENGTH_MAX = 100;
    /** A value in a Java type, on average. */
    private static final int VALUE_BYTES = 64;
    /** Their schemas have few fields. They are never left out as a whole, so an object keeps its name. */
    private static final Set<String> PARTS = Set.of("metadata", "spec", "status");
    private static final List<Object> MANAGED_FIELDS = List.of("metadata", "managedFields");
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    /** Its own limits would end the whole stream, and its table of names would keep those of tenants. */
    private static final JsonFactory PARSERS = JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .streamReadConstraints(StreamReadConstraints.builder().maxNestingDepth(Integer.MAX_VALUE)
                    .maxNameLength(Integer.MAX_VALUE).maxNumberLength(Integer.MAX_VALUE).build())
            .build();

    private final JsonParser parser;
    private final boolean keepsManagedFields;
    /** The names and indexes that lead to the current value. */
    private final List<Object> path = new ArrayList<>();
    private final Map<String, String> problems = new LinkedHashMap<>();
    private int partValues;
    private long bytes;

    /**
     * An object as it was read.
     *
     * @param problems for each field that was left out, the rest of a sentence that begins with its name
     * @param bytes the heap that it needs, roughly
     */
    public record Tree(ObjectNode object, Map<String, String> problems, long bytes) {}

    private BoundedJson(JsonParser parser, boolean keepsManagedFields) {
        this.parser = parser;
        this.keepsManagedFields = keepsManagedFields;
    }

    /**
     * Opens a document, and moves to its first token.
     *
     * @throws IOException if it does not begin like an object
     */
    public static JsonParser open(InputStream document) throws IOException {
        JsonParser parser = PARSERS.createParser(document);
        if (parser.nextToken() != JsonToken.START_OBJECT) {
            throw new JsonParseException(parser, "the document is not a JSON object");
        }
        return parser;
    }

    /**
     * Reads the object at which the parser is. It drops the managed fields, which are half of a usual object.
     * The API server keeps them if an update has none.
     */
    static Tree read(JsonParser parser) throws IOException {
        return new BoundedJson(parser, false).tree();
    }

    /** Reads an object that is not stored yet, with its managed fields. */
    public static Tree readWhole(JsonParser parser) throws IOException {
        return new BoundedJson(parser, true).tree();
    }

    private Tree tree() throws IOException {
        if (parser.currentToken() != JsonToken.START_OBJECT) {
            throw new JsonParseException(parser, "an object was expected");
        }
        return new Tree((ObjectNode) Objects.requireNonNull(value()), problems, bytes);
    }

    /** Reads to the end of the current value. Returns null if the value is left out. */
    private @Nullable JsonNode value() throws IOException {
        if (isPart()) {
            partValues = 0;
        }
        if (!keepsManagedFields && path.equals(MANAGED_FIELDS)) {
            parser.skipChildren();
            return null;
        }
        if (path.size() > DEPTH_MAX) {
            parser.skipChildren();
            return leftOut("is nested too deeply; allowed: " + DEPTH_MAX + " levels");
        }
        // Direct fields of metadata, spec and status are never left out. Only a forged review has this many.
        if (partValues > 2 * PART_VALUES_MAX) {
            throw new JsonParseException(parser, "the object has more fields than any schema");
        }
        partValues++;
        bytes += VALUE_BYTES;
        return parser.currentToken().isStructStart() ? container() : scalar();
    }

    private boolean isPart() {
        return path.size() == 1 && PARTS.contains(path.getFirst());
    }

    private @Nullable JsonNode container() throws IOException {
        boolean mustStay = path.isEmpty() || isPart();
        int valuesBefore = partValues;
        long bytesBefore = bytes;
        JsonNode container = parser.isExpectedStartObjectToken() ? NODES.objectNode() : NODES.arrayNode();
        for (int index = 0; !parser.nextToken().isStructEnd(); index++) {
            readInto(container, index);
            boolean isTooLarge = partValues - valuesBefore > FIELD_VALUES_MAX;
            if (!mustStay && (isTooLarge || partValues > PART_VALUES_MAX)) {
                while (!parser.nextToken().isStructEnd()) {
                    parser.skipChildren();
                }
                partValues = valuesBefore;
                bytes = bytesBefore;
                return leftOut(isTooLarge
                        ? "has too many values; allowed: " + FIELD_VALUES_MAX
                        : "is beyond the %d values that are allowed in %s".formatted(PART_VALUES_MAX,
                                path.getFirst()));
            }
        }
        return container;
    }

    private void readInto(JsonNode container, int index) throws IOException {
        String name = container.isObject() ? parser.currentName() : "";
        if (container.isObject()) {
            parser.nextToken();
        }
        if (name.length() > NAME_LENGTH_MAX) {
            parser.skipChildren();
            leftOut("has a key that is too long; allowed: " + NAME_LENGTH_MAX + " characters");
            return;
        }
        bytes += (long) Character.BYTES * name.length();
        path.add(container.isObject() ? name : index);
        JsonNode value = value();
        path.removeLast();
        if (value != null && container instanceof ObjectNode object) {
            object.set(name, value);
        } else if (value != null) {
            ((ArrayNode) container).add(value);
        }
    }

    private @Nullable JsonNode scalar() throws IOException {
        JsonToken token = parser.currentToken();
        if (token.isNumeric() && parser.getTextLength() > NUMBER_LENGTH_MAX) {
            return leftOut("has too many digits; allowed: " + NUMBER_LENGTH_MAX);
        }
        bytes += (long) Character.BYTES * parser.getTextLength();
        return switch (token) {
            case VALUE_STRING -> NODES.textNode(parser.getText());
            case VALUE_TRUE, VALUE_FALSE -> NODES.booleanNode(parser.getBooleanValue());
            case VALUE_NUMBER_FLOAT -> NODES.numberNode(parser.getDoubleValue());
            case VALUE_NUMBER_INT -> switch (parser.getNumberType()) {
                case INT -> NODES.numberNode(parser.getIntValue());
                case LONG -> NODES.numberNode(parser.getLongValue());
                default -> NODES.numberNode(parser.getBigIntegerValue());
            };
            default -> NODES.nullNode();
        };
    }

    private @Nullable JsonNode leftOut(String problem) {
        int steps = Math.min(path.size(), problems.size() < PROBLEMS_MAX ? SHOWN_STEPS_MAX : 2);
        while (steps > 1 && path.get(steps - 1) instanceof Integer) {
            steps--;
        }
        problems.putIfAbsent(field(path.subList(0, steps)), problem);
        return null;
    }

    /** The name of a field, such as {@code spec.containers[0].ports}, from its names and indexes. */
    static String field(List<Object> steps) {
        StringBuilder field = new StringBuilder();
        for (Object step : steps) {
            field.append(step instanceof String name
                    ? (field.isEmpty() ? "" : ".") + shortened(name, SHOWN_LENGTH_MAX)
                    : "[" + step + "]");
        }
        return field.toString();
    }

    /** The beginning of a text that a tenant has chosen, for a message. It never splits a character. */
    public static String shortened(String text, int lengthMax) {
        if (text.length() <= lengthMax) {
            return text;
        }
        boolean splits = Character.isHighSurrogate(text.charAt(lengthMax - 2));
        return text.substring(0, lengthMax - (splits ? 2 : 1)) + "…";
    }
}
