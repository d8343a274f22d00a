package dev.synod.cli.inject;

import dev.synod.cli.output.Format;
import dev.synod.cli.yaml.NotYaml;
import java.util.ArrayList;
import java.util.List;
import java.util.ListIterator;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.api.lowlevel.Present;
import org.snakeyaml.engine.v2.api.lowlevel.Serialize;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.constructor.StandardConstructor;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.schema.CoreSchema;
import org.snakeyaml.engine.v2.schema.Schema;

/**
 * Adds the agent to one manifest, which can have several documents. It edits the nodes of the YAML text and
 * does not convert their values, so that quotes remain: some parsers read {@code yes} as a string, others as
 * a boolean.
 */
final class Injection {
    /** The path of the pod specification in each kind of object. */
    private static final Map<String, List<String>> PODS = Map.of(
            "Pod", List.of("spec"),
            "Deployment", List.of("spec", "template", "spec"),
            "StatefulSet", List.of("spec", "template", "spec"),
            "DaemonSet", List.of("spec", "template", "spec"),
            "ReplicaSet", List.of("spec", "template", "spec"),
            "Job", List.of("spec", "template", "spec"),
            "CronJob", List.of("spec", "jobTemplate", "spec", "template", "spec"));

    /**
     * Supports merge keys: an object that inherits a list through one must not lose it when it gets its own
     * list.
     */
    private static final Schema SCHEMA = new CoreSchema();

    private final String file;
    private final Agent agent;
    private final SynodNamespace namespace;
    private final List<String> withoutNamespace = new ArrayList<>();
    private int workloads;

    Injection(String file, Agent agent, SynodNamespace namespace) {
        this.file = file;
        this.agent = agent;
        this.namespace = namespace;
    }

    /** The number of workloads, including those that already had an agent. */
    int workloads() {
        return workloads;
    }

    /** The workloads that already had an agent, and have a container without a Synod namespace. */
    List<String> withoutNamespace() {
        return withoutNamespace;
    }

    /** Returns the manifest with agents. Documents without workloads keep every byte. */
    String of(String manifest) {
        StringBuilder result = new StringBuilder();
        boolean first = true;
        int linesBefore = 0;
        for (String document : manifest.split("(?m)^---(?=\\s|$)", -1)) {
            String changed = changed(document, linesBefore);
            result.append(first ? "" : "---")
                    .append(changed == null ? document : (first ? "" : "\n") + changed);
            first = false;
            linesBefore += (int) document.chars().filter(each -> each == '\n').count();
        }
        return result.toString();
    }

    private @Nullable String changed(String document, int linesBefore) {
        Optional<Node> root;
        try {
            root = composed(document);
        } catch (YamlEngineException e) {
            throw NotYaml.of(file, document, linesBefore, e);
        }
        if (root.isEmpty() || !(root.get() instanceof MappingNode object) || !addTo(object)) {
            return null;
        }
        if (document.stripLeading().startsWith("{")) {
            // kubectl reads this document as JSON, which needs quotes everywhere
            Object tree = new StandardConstructor(LoadSettings.builder().setSchema(SCHEMA).build())
                    .constructSingleDocument(root);
            return Format.JSON.of(tree, () -> "");
        }
        DumpSettings settings = DumpSettings.builder().setSchema(SCHEMA).setDefaultFlowStyle(FlowStyle.AUTO)
                .setIndicatorIndent(0).setWidth(500).setDumpComments(true).setDereferenceAliases(true)
                .build();
        String text =
                new Present(settings).emitToString(new Serialize(settings).serializeOne(object).iterator());
        return text.replaceFirst("^\\n+", ""); // the YAML library treats empty lines as comments
    }

    private Optional<Node> composed(String text) {
        LoadSettings settings = LoadSettings.builder().setLabel(file).setSchema(SCHEMA).setParseComments(true)
                .build();
        return new Compose(settings).composeString(text);
    }

    private boolean addTo(MappingNode object) {
        String kind = text(object, "kind");
        if (kind.equals("List") && field(object, "items") instanceof SequenceNode items) {
            boolean changed = false;
            for (Node item : items.getValue()) {
                changed |= item instanceof MappingNode each && addTo(each);
            }
            return changed;
        }
        Node pod = object;
        for (String field : PODS.getOrDefault(kind, List.of("", ""))) {
            pod = pod instanceof MappingNode parent ? field(parent, field) : null;
        }
        if (!(pod instanceof MappingNode found)) {
            return false;
        }
        workloads++;
        boolean added = addToPod(found);
        if (!added && !elements(found, "containers").allMatch(this::hasNamespace)) {
            withoutNamespace.add(field(object, "metadata") instanceof MappingNode metadata
                    ? kind + " " + text(metadata, "name")
                    : kind);
        }
        return added;
    }

    private boolean addToPod(MappingNode pod) {
        List<Node> first = ownList(pod, "initContainers");
        for (Node container : first) {
            if (container instanceof MappingNode one && text(one, "name").equals(Agent.NAME)) {
                return false;
            }
        }
        List<Node> applications = new ArrayList<>(list(pod, "containers"));
        applications.addAll(first);
        for (Node container : applications) {
            if (container instanceof MappingNode one) {
                setEndpoint(one);
                setNamespace(one);
            }
        }
        MappingNode sidecar = (MappingNode) made(agent.container());
        setNamespace(sidecar); // for synodctl in it
        first.addFirst(sidecar); // before other init containers, which may use the agent
        ownList(pod, "volumes").add(made(agent.volume()));
        return true;
    }

    private void setEndpoint(MappingNode container) {
        List<Node> variables = list(container, "env");
        for (Node variable : variables) {
            if (variable instanceof MappingNode one && text(one, "name").equals("SYNOD_ENDPOINT")) {
                return;
            }
        }
        variables.add(made(Agent.ENDPOINT));
        if (!agent.connectionString().isEmpty()) {
            variables.add(made(agent.connectionString()));
        }
    }

    private void setNamespace(MappingNode container) {
        if (hasNamespace(container)) {
            return;
        }
        if (namespace.fixed().isEmpty()) {
            // First, because later sources win, and one of the container's own may set the variable.
            list(container, "envFrom").addFirst(made(namespace.source()));
        } else {
            list(container, "env").add(made(namespace.variable()));
        }
    }

    private boolean hasNamespace(Node container) {
        return elements(container, "env").anyMatch(it -> text(it, "name").equals(SynodNamespace.VARIABLE))
                || elements(container, "envFrom")
                        .anyMatch(it -> field(it, "configMapRef") instanceof MappingNode map
                                && text(map, "name").equals(namespace.configMap()));
    }

    /** The objects in a list, which is not created if it is missing. */
    private static Stream<MappingNode> elements(Node object, String name) {
        return object instanceof MappingNode parent && field(parent, name) instanceof SequenceNode list
                ? list.getValue().stream().filter(MappingNode.class::isInstance).map(MappingNode.class::cast)
                : Stream.empty();
    }

    private Node made(String text) {
        return composed(text).orElseThrow();
    }

    private static @Nullable Node field(MappingNode object, String name) {
        for (NodeTuple tuple : object.getValue()) {
            if (tuple.getKeyNode() instanceof ScalarNode key && key.getValue().equals(name)) {
                return tuple.getValueNode();
            }
        }
        return null;
    }

    private static String text(MappingNode object, String name) {
        return field(object, name) instanceof ScalarNode scalar ? scalar.getValue() : "";
    }

    /**
     * A copy of the list in a field, for this object alone: other objects may share the list through an
     * anchor.
     */
    private static List<Node> ownList(MappingNode object, String name) {
        List<Node> shared = List.copyOf(list(object, name));
        for (ListIterator<NodeTuple> fields = object.getValue().listIterator(); fields.hasNext();) {
            NodeTuple field = fields.next();
            if (field.getKeyNode() instanceof ScalarNode key && key.getValue().equals(name)) {
                SequenceNode own = new SequenceNode(Tag.SEQ, new ArrayList<>(shared), FlowStyle.BLOCK);
                own.setBlockComments(field.getValueNode().getBlockComments());
                own.setInLineComments(field.getValueNode().getInLineComments());
                own.setEndComments(field.getValueNode().getEndComments());
                fields.set(new NodeTuple(field.getKeyNode(), own));
                return own.getValue();
            }
        }
        throw new IllegalStateException("list() has created the field");
    }

    /** The list in a field, which is created if it does not exist. */
    private static List<Node> list(MappingNode object, String name) {
        if (field(object, name) instanceof SequenceNode there) {
            there.setFlowStyle(FlowStyle.BLOCK);
            return there.getValue();
        }
        List<NodeTuple> fields = object.getValue();
        fields.removeIf(tuple -> tuple.getKeyNode() instanceof ScalarNode key && key.getValue().equals(name));
        SequenceNode list = new SequenceNode(Tag.SEQ, new ArrayList<>(), FlowStyle.BLOCK);
        fields.add(new NodeTuple(new ScalarNode(Tag.STR, name, ScalarStyle.PLAIN), list));
        object.setFlowStyle(FlowStyle.BLOCK);
        return list.getValue();
    }
}
