package dev.synod.cli.yaml;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.ConstructNode;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.schema.CoreSchema;

/**
 * An object in a YAML text. Every method throws {@link CommandException} that names file, line, field and
 * value, and what is allowed.
 */
public final class YamlObject {
    private static final Map<Tag, ConstructNode> SCALARS = new CoreSchema().getSchemaTagConstructors();

    private final String file;
    private final String path;
    private final int line;
    private final Map<String, Node> fields;

    private YamlObject(String file, String path, int line, Map<String, Node> fields) {
        this.file = file;
        this.path = path;
        this.line = line;
        this.fields = fields;
    }

    /**
     * The documents of a text, without empty ones; merge keys are followed, as kubectl follows them.
     *
     * @param file what the text is called in complaints
     */
    public static List<YamlObject> parse(String file, String text) {
        LoadSettings settings = LoadSettings.builder().setLabel(file).setSchema(new CoreSchema()).build();
        List<YamlObject> documents = new ArrayList<>();
        try {
            for (Node document : new Compose(settings).composeAllFromString(text)) {
                if (!document.getTag().equals(Tag.NULL)) {
                    documents.add(of(file, "", document));
                }
            }
        } catch (YamlEngineException e) {
            throw NotYaml.of(file, text, 0, e);
        }
        return documents;
    }

    private static YamlObject of(String file, String path, Node node) {
        if (!(node instanceof MappingNode mapping)) {
            throw complaint(file, line(node), (path.isEmpty() ? "the document" : path)
                    + " must be an object with fields of its own");
        }
        Map<String, Node> fields = new LinkedHashMap<>();
        for (NodeTuple tuple : mapping.getValue()) {
            if (!(tuple.getKeyNode() instanceof ScalarNode key)) {
                throw complaint(file, line(tuple.getKeyNode()), "a name of a field must be a text");
            }
            if (fields.put(key.getValue(), tuple.getValueNode()) != null) {
                throw complaint(file, line(key), join(path, key.getValue()) + " is given twice");
            }
        }
        return new YamlObject(file, path, line(node), fields);
    }

    private static String join(String path, String field) {
        return path.isEmpty() ? field : path + "." + field;
    }

    private static int line(Node node) {
        Optional<Mark> mark = node.getStartMark();
        return mark.map(Mark::getLine).orElse(0) + 1;
    }

    private static CommandException complaint(String file, int line, String what) {
        return new CommandException(ExitStatus.CONFIGURATION, file + ":" + line + ": " + what);
    }

    /** All of it as maps, lists, text, numbers and booleans. */
    public Map<String, @Nullable Object> tree() {
        Map<String, @Nullable Object> tree = new LinkedHashMap<>();
        fields.forEach((name, node) -> tree.put(name, value(join(path, name), node)));
        return tree;
    }

    private @Nullable Object value(String at, Node node) {
        if (node.isRecursive()) {
            throw complaint(file, line(node), at + " contains itself");
        }
        if (node instanceof SequenceNode list) {
            List<@Nullable Object> values = new ArrayList<>();
            list.getValue().forEach(each -> values.add(value(at + "[" + values.size() + "]", each)));
            return values;
        }
        if (node instanceof ScalarNode scalar) {
            ConstructNode type = SCALARS.get(scalar.getTag());
            return type == null ? scalar.getValue() : type.construct(scalar);
        }
        return of(file, at, node).tree();
    }

    /**
     * Where a field begins, as FILE:LINE.
     *
     * @param field as a path from here, such as {@code spec.rules[0].name}; if it is not given, the place is
     *     that of the object around it
     */
    public String place(String field) {
        int found = line;
        YamlObject object = this;
        Node node = null;
        for (String step : field.split("[.\\[\\]]+", -1)) {
            if (node instanceof SequenceNode list && step.matches("[0-9]+")) {
                node = list.getValue().get(Integer.parseInt(step));
            } else {
                object = node instanceof MappingNode ? of(file, "", node) : object;
                node = object.fields.get(step);
            }
            if (node == null) {
                break;
            }
            found = line(node);
        }
        return file + ":" + found;
    }

    /** Refuses fields of other names. */
    public YamlObject allowing(String... names) {
        Set<String> allowed = new TreeSet<>(List.of(names));
        for (Map.Entry<String, Node> field : fields.entrySet()) {
            if (!allowed.contains(field.getKey())) {
                throw complaint(file, line(field.getValue()),
                        "there is no field %s; allowed: %s"
                                .formatted(join(path, field.getKey()), String.join(", ", allowed)));
            }
        }
        return this;
    }

    /** Whether a field is given, and not as null. */
    public boolean has(String name) {
        Node node = fields.get(name);
        return node != null && !node.getTag().equals(Tag.NULL);
    }

    /** Names of the fields given, in order. */
    public List<String> names() {
        return List.copyOf(fields.keySet());
    }

    /** An object in a field; null when it is not given. */
    public @Nullable YamlObject object(String name) {
        Node node = fields.get(name);
        return node == null || !has(name) ? null : of(file, join(path, name), node);
    }

    /** The objects of a list in a field; none when it is not given. */
    public List<YamlObject> objects(String name) {
        if (!has(name)) {
            return List.of();
        }
        if (!(fields.get(name) instanceof SequenceNode list)) {
            throw wrong(name, "no list", "a list of objects");
        }
        return list.getValue().stream().map(each -> of(file, join(path, name), each)).toList();
    }

    /** The texts of a list in a field; none when it is not given. */
    public List<String> texts(String name) {
        if (!has(name)) {
            return List.of();
        }
        List<String> texts = new ArrayList<>();
        if (fields.get(name) instanceof SequenceNode list) {
            for (Node each : list.getValue()) {
                if (!(each instanceof ScalarNode scalar)) {
                    throw complaint(file, line(each), join(path, name) + " must have single values");
                }
                texts.add(scalar.getValue());
            }
            return List.copyOf(texts);
        }
        throw wrong(name, "no list", "a list such as [a, b]");
    }

    /** Where it begins, as FILE:LINE. */
    public String place() {
        return file + ":" + line;
    }

    /** A text; null when it is not given. */
    public @Nullable String text(String name) {
        Node node = fields.get(name);
        if (node == null || !has(name)) {
            return null;
        }
        if (!(node instanceof ScalarNode scalar)) {
            throw wrong(name, "an object or a list", "a single value");
        }
        return scalar.getValue();
    }

    /** A text that must be given, and be this. */
    public void require(String name, String value) {
        String given = text(name);
        if (given == null) {
            throw complaint(file, line, join(path, name) + " is missing; it must be " + value);
        }
        if (!given.equals(value)) {
            throw wrong(name, given, value);
        }
    }

    /** A text that must be given. */
    public String required(String name, String allowed) {
        String given = text(name);
        if (given == null || given.isBlank()) {
            throw complaint(file, line, join(path, name) + " is missing; it must be " + allowed);
        }
        return given;
    }

    /** A complaint about a field's value. */
    public CommandException wrong(String name, String given, String allowed) {
        Node node = fields.get(name);
        return complaint(file, node == null ? line : line(node),
                join(path, name) + " is " + given + "; allowed: " + allowed);
    }
}
