package dev.synod.bench.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.launcher.Distribution;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

final class OwnUserTest {
    @Test
    void aNamespaceWithOneUserAllowsNoOthers() {
        assertThat(OwnUser.canChangeUser("         0       1000          1\n")).isFalse();
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "reads the users of its namespace from /proc")
    void aWrittenProgramPassesItsArgumentsOnUnchanged(@TempDir Path folder) throws Exception {
        Path script = folder.resolve("started/bin/synod");
        Files.writeString(Files.createDirectory(folder.resolve("bin")).resolve("synod"), "printf \"$@\"");
        new Distribution(folder).startedBy(OwnUser.command(List.of("sh")), folder.resolve("started"));
        Process printed = new ProcessBuilder(List.of(script.toString(), "<%s>", "one word", "$HOME"))
                .redirectErrorStream(true).start();
        assertThat(printed.getInputStream().readAllBytes()).asString().isEqualTo("<one word><$HOME>");
    }
}
