package dev.synod.cli.inject;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.cli.command.Version;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** The agents in the examples are equal to those that inject adds. */
final class ExamplesTest {
    private static final Agent AGENT =
            new Agent("minimal", 3, 7401, "synod/sidecar:" + Version.current(), "minimal-client", 0);

    private static Object load(String text) {
        return new Load(LoadSettings.builder().build()).loadFromString(text);
    }

    /** All lists in fields with this name, at any depth. */
    private static List<Object> lists(Object node, String field) {
        List<Object> found = new ArrayList<>();
        if (node instanceof Map<?, ?> map) {
            if (map.get(field) instanceof List<?> list) {
                found.add(list);
            }
            map.values().forEach(child -> found.addAll(lists(child, field)));
        } else if (node instanceof List<?> list) {
            list.forEach(child -> found.addAll(lists(child, field)));
        }
        return found;
    }

    @Test
    void theExamplesContainTheAgentThatInjectAdds() throws IOException {
        Path folder = Path.of(Objects.requireNonNull(System.getProperty("synod.tree"))).resolve(
                "deploy/examples");
        List<Path> files;
        try (Stream<Path> all = Files.list(folder)) {
            files = all.filter(file -> file.getFileName().toString().startsWith("agent-")).sorted().toList();
        }
        assertThat(files).hasSizeGreaterThanOrEqualTo(3);
        for (Path file : files) {
            assertIsInjected(Files.readString(file), AGENT);
        }
        String access = Files.readString(folder.resolve("access.yaml"));
        assertIsInjected(access.substring(access.indexOf("---\n") + 4),
                new Agent("shop", 3, 7_401, AGENT.image(), "shop-client-reports", 0));
    }

    private static void assertIsInjected(String manifest, Agent agent) {
        Object example = load(manifest);
        String source = new SynodNamespace(agent.cluster(), "").source();
        assertThat(lists(example, "initContainers")).containsExactly(List.of(
                load(agent.container() + "envFrom:\n-\n" + source.indent(2))));
        assertThat(lists(example, "envFrom")).as("of the agent and the application")
                .containsExactly(List.of(load(source)), List.of(load(source)));
        assertThat(lists(example, "volumes")).containsExactly(List.of(load(agent.volume())));
        assertThat(lists(example, "containers").toString()).contains(load(Agent.ENDPOINT).toString());
    }
}
