package dev.synod.cli.inject;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.CollectionNode;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;

/**
 * Converts YAML to maps and lists, and back after they were changed. Comments remain, and so do quotes: some
 * parsers read {@code yes} as a string, others as a boolean. Each alias becomes a copy, so that a change of
 * the labels of a pod does not change the selector with the same anchor.
 */
final class EditedYaml {
    /** Strings that a parser may read as another type. */
    private static final Pattern AMBIGUOUS =
            Pattern.compile("(?i)y|n|yes|no|on|off|true|false|null|~|([-+.\\d][-+.\\w]*)?");

    private final IdentityHashMap<Object, CollectionNode<?>> origins = new IdentityHashMap<>();

    /** A value as it was written. */
    private record Scalar(ScalarNode node) {
        @Override
        public String toString() {
            return node.getValue();
        }
    }

    Object read(Node node) {
        if (node.isRecursive()) {
            throw new YamlEngineException("an alias is used inside its own anchor");
        }
        if (node instanceof MappingNode mapping) {
            Map<String, Object> map = new LinkedHashMap<>();
            mapping.getValue().forEach(field -> map.put(name(field), read(field.getValueNode())));
            origins.put(map, mapping);
            return map;
        }
        if (node instanceof SequenceNode sequence) {
            List<Object> list = new ArrayList<>();
            sequence.getValue().forEach(element -> list.add(read(element)));
            origins.put(list, sequence);
            return list;
        }
        return new Scalar((ScalarNode) node);
    }

    Node write(Object value) {
        CollectionNode<?> origin = origins.get(value);
        return switch (value) {
            case Scalar scalar -> scalar.node();
            case Map<?, ?> map -> {
                List<NodeTuple> fields = new ArrayList<>();
                map.forEach((name, field) -> fields.add(new NodeTuple(key(origin, name), write(field))));
                yield commented(new MappingNode(Tag.MAP, fields, style(origin, fields.size())), origin);
            }
            case List<?> list -> commented(new SequenceNode(Tag.SEQ, list.stream().map(this::write).toList(),
                    style(origin, list.size())), origin);
            case Boolean truth -> new ScalarNode(Tag.BOOL, truth.toString(), ScalarStyle.PLAIN);
            case Integer number -> new ScalarNode(Tag.INT, number.toString(), ScalarStyle.PLAIN);
            default -> new ScalarNode(Tag.STR, value.toString(),
                    AMBIGUOUS.matcher(value.toString()).matches()
                            ? ScalarStyle.DOUBLE_QUOTED
                            : ScalarStyle.PLAIN);
        };
    }

    private Node key(@Nullable Node origin, Object name) {
        List<NodeTuple> fields = origin instanceof MappingNode mapping ? mapping.getValue() : List.of();
        return fields.stream().filter(field -> name(field).equals(name)).map(NodeTuple::getKeyNode)
                .findFirst()
                .orElseGet(() -> write(name));
    }

    private static String name(NodeTuple field) {
        if (field.getKeyNode() instanceof ScalarNode key) {
            return key.getValue();
        }
        throw new YamlEngineException("the name of a field is a list or an object");
    }

    private static FlowStyle style(@Nullable CollectionNode<?> origin, int size) {
        return origin == null || origin.getValue().size() != size ? FlowStyle.BLOCK : origin.getFlowStyle();
    }

    private static Node commented(Node node, @Nullable Node origin) {
        if (origin != null) {
            node.setBlockComments(origin.getBlockComments());
            node.setInLineComments(origin.getInLineComments());
            node.setEndComments(origin.getEndComments());
        }
        return node;
    }
}
