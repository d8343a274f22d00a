package dev.synod.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.synod.repository.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** The containers in {@code deploy/examples} call synodctl with options that exist. */
final class ExampleCommandsTest {

    /** The arguments of every container, at any depth, that runs synodctl. */
    private static List<List<String>> calls(Object node) {
        List<List<String>> found = new ArrayList<>();
        if (node instanceof Map<?, ?> map) {
            if (map.get("command") instanceof List<?> command && "synodctl".equals(command.getFirst())) {
                List<String> call = new ArrayList<>(command.stream().skip(1).map(String::valueOf).toList());
                if (map.get("args") instanceof List<?> more) {
                    more.forEach(argument -> call.add(String.valueOf(argument)));
                }
                found.add(call);
            }
            if (List.of("synodctl").equals(map.get("entrypoint"))
                    && map.get("command") instanceof List<?> ofCompose) {
                found.add(ofCompose.stream().map(String::valueOf).toList());
            }
            map.values().forEach(child -> found.addAll(calls(child)));
        } else if (node instanceof List<?> list) {
            list.forEach(child -> found.addAll(calls(child)));
        }
        return found;
    }

    @Test
    void everyCallOfAnExampleIsUnderstood() throws IOException {
        Path folder = Repository.path("deploy/examples");
        int tried = 0;
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.filter(each -> each.toString().endsWith(".yaml")).toList()) {
                for (Object document : new Load(LoadSettings.builder().build())
                        .loadAllFromString(Files.readString(file))) {
                    for (List<String> call : calls(document)) {
                        assertThatCode(() -> Main.commandLine().parseArgs(call.toArray(String[]::new)))
                                .as("%s: synodctl %s", file.getFileName(), String.join(" ", call))
                                .doesNotThrowAnyException();
                        tried++;
                    }
                }
            }
        }
        assertThat(tried).isGreaterThan(8);
    }
}
