package dev.synod.cli.inject;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.output.Format;
import dev.synod.cli.yaml.NotYaml;
import dev.synod.spec.inject.Agent;
import dev.synod.spec.inject.AgentPod;
import dev.synod.spec.inject.InjectionException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.api.lowlevel.Present;
import org.snakeyaml.engine.v2.api.lowlevel.Serialize;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.constructor.StandardConstructor;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.schema.CoreSchema;
import org.snakeyaml.engine.v2.schema.Schema;

/** Adds the agent to one manifest, which can have several documents. */
final class Injection {
    /**
     * Supports merge keys: an object that inherits a list through one must not lose it when it gets its own
     * list.
     */
    private static final Schema SCHEMA = new CoreSchema();

    private final String file;
    private final Agent agent;
    private final List<String> notes = new ArrayList<>();
    private final List<String> skipped = new ArrayList<>();
    private int workloads;

    Injection(String file, Agent agent) {
        this.file = file;
        this.agent = agent;
    }

    /** The number of workloads, including those that already had an agent. */
    int workloads() {
        return workloads;
    }

    /** Updated agents, and warnings. */
    List<String> notes() {
        return notes;
    }

    /** The objects that are not supported workloads. */
    List<String> skipped() {
        return skipped;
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
        EditedYaml yaml = new EditedYaml();
        Optional<Object> object;
        try {
            object = new Compose(
                    LoadSettings.builder().setLabel(file).setSchema(SCHEMA).setParseComments(true)
                            .build())
                    .composeString(document).filter(MappingNode.class::isInstance).map(yaml::read);
        } catch (YamlEngineException e) {
            throw NotYaml.of(file, document, linesBefore, e);
        }
        if (object.isEmpty() || !addTo(object.get())) {
            return null;
        }
        Node root = yaml.write(object.get());
        if (document.stripLeading().startsWith("{")) {
            // kubectl reads this document as JSON, which needs quotes everywhere
            Object tree = new StandardConstructor(LoadSettings.builder().setSchema(SCHEMA).build())
                    .constructSingleDocument(Optional.of(root));
            return Format.JSON.of(tree, () -> "");
        }
        DumpSettings settings = DumpSettings.builder().setSchema(SCHEMA).setDefaultFlowStyle(FlowStyle.AUTO)
                .setIndicatorIndent(0).setWidth(500).setDumpComments(true).setDereferenceAliases(true)
                .build();
        String text =
                new Present(settings).emitToString(new Serialize(settings).serializeOne(root).iterator());
        return text.replaceFirst("^\\n+", ""); // the YAML library treats empty lines as comments
    }

    /** Returns whether the object has changed. */
    private boolean addTo(Object value) {
        if (!(value instanceof Map<?, ?> object) || !object.containsKey("kind")) {
            return false;
        }
        String kind = String.valueOf(object.get("kind"));
        if (kind.equals("List") && object.get("items") instanceof List<?> items) {
            boolean changed = false;
            for (Object item : items) {
                changed |= addTo(item);
            }
            return changed;
        }
        String name = object.get("metadata") instanceof Map<?, ?> metadata && metadata.containsKey("name")
                ? kind + " " + metadata.get("name")
                : kind;
        AgentPod pod = AgentPod.in(object).orElse(null);
        if (pod == null) {
            skipped.add(name);
            return false;
        }
        workloads++;
        boolean hadAgent = pod.hasAgent();
        String before = object.toString();
        try {
            pod.inject(agent).ifPresent(warning -> notes.add("warning: " + name + ": " + warning));
        } catch (InjectionException e) {
            throw new CommandException(ExitStatus.USAGE, name + ": " + e.getMessage());
        }
        if (pod.hasNewJobSecret()) {
            notes.add("""
                    %s has got a random SYNOD_JOB_SECRET. Each new one restarts its pods, so keep this \
                    output, or set the variable yourself: see docs/operate/gitops.md""".formatted(name));
        }
        boolean changed = !object.toString().equals(before);
        if (hadAgent && changed) {
            notes.add("updated the agent of " + name);
        }
        return changed;
    }
}
