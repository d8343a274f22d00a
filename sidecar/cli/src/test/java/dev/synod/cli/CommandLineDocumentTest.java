package dev.synod.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.admin.failure.ExitStatus;
import dev.synod.repository.Repository;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.CommandSpec;

/**
 * {@code docs/use/cli.md} contains the help of every command. {@code -Dsynod.regenerate=true} writes it
 * again; review the diff.
 */
final class CommandLineDocumentTest {
    private static final String BEGIN = "<!-- From here on written by CommandLineDocumentTest. -->\n";

    private static String statuses() {
        StringBuilder text = new StringBuilder("## Exit status\n\n| | |\n|---|---|\n");
        for (ExitStatus status : ExitStatus.values()) {
            text.append("| ").append(status.status()).append(" | ").append(status.meaning()).append(" |\n");
        }
        return text.append('\n').toString();
    }

    private static List<CommandLine> everyCommand() {
        return Stream.of(Main.commandLine(), Main.plugin())
                .flatMap(program -> Synodctl.everyCommand(program).stream()).toList();
    }

    private static String commands() {
        StringBuilder text = new StringBuilder("## Commands\n");
        for (CommandLine command : everyCommand()) {
            if (!command.getCommandSpec().usageMessage().hidden()) {
                text.append("\n### ").append(command.getCommandSpec().qualifiedName()).append("\n\n```text\n")
                        .append(command.getUsageMessage(Ansi.OFF).stripTrailing().replaceAll("[ \\t]+\n",
                                "\n"))
                        .append("\n```\n");
            }
        }
        return text.toString();
    }

    @Test
    void theDocumentHoldsTheHelpOfEveryCommand() throws Exception {
        Path tree = Repository.root();
        Path document = tree.resolve("docs/use/cli.md");
        String text = Files.readString(document);
        int from = text.indexOf(BEGIN) + BEGIN.length();
        assertThat(from).isGreaterThan(BEGIN.length());
        String wanted = text.substring(0, from) + "\n" + statuses() + commands();
        if (Boolean.getBoolean("synod.regenerate")) {
            Files.writeString(document, wanted);
            return;
        }
        assertThat(text).as("run this test with -Dsynod.regenerate=true, and look at the diff")
                .isEqualTo(wanted);
    }

    @Test
    void everyCommandSaysWhatItDoesAndGivesAnExample() {
        for (CommandLine command : everyCommand()) {
            CommandSpec spec = command.getCommandSpec();
            assertThat(spec.usageMessage().description()).as(spec.qualifiedName()).isNotEmpty();
            assertThat(spec.usageMessage().footer()).as(spec.qualifiedName()).anyMatch(
                    line -> line.contains("synodctl ") || line.contains("kubectl synod ")
                            || line.contains("./quickstart"));
        }
    }

    @Test
    void theSummaryOfACommandIsOneLine() {
        for (CommandLine command : everyCommand()) {
            long listed = command.getSubcommands().values().stream()
                    .filter(below -> !below.getCommandSpec().usageMessage().hidden()).distinct().count();
            String list = command.getHelp().commandList();
            assertThat(list.lines().count()).as(list).isEqualTo(listed);
        }
    }

    @Test
    void theTimeoutOfWaitLimitsAllAttempts() {
        assertThat(Run.of("wait", "--help").out()).contains("How long to keep trying")
                .doesNotContain("a call may take");
        Run run = Run.of("wait", "--for", "ready", "--timeout", "1s", "--endpoint",
                "127.0.0.1:" + Run.freePort());
        assertThat(run.status()).isEqualTo(69);
        assertThat(run.err()).contains("timed out after 1");
    }

    @Test
    void helpEndsWithStatusZeroAndGoesToStandardOutput() {
        Run run = Run.of("volume", "recover", "--help");
        assertThat(run.status()).isZero();
        assertThat(run.out()).contains("Examples:");
        assertThat(run.err()).isEmpty();
    }

    @Test
    void theVersionIsThatOfTheBuild() {
        assertThat(Run.of("--version").out()).matches("synodctl \\d+\\.\\d+\\.\\S+\n");
    }

    @Test
    void theErrorForAnUnknownCommandIsOneLine() {
        Run run = Run.of("lokc");
        assertThat(run.status()).isEqualTo(64);
        assertThat(run.err().strip().lines()).hasSize(1);
    }

    @Test
    void theErrorForARefusedConnectionNamesTheEndpointOption() {
        Run run = Run.of("kv", "get", "a", "--endpoint", "127.0.0.1:" + Run.freePort(), "--timeout", "30s");
        assertThat(run.status()).isEqualTo(69);
        assertThat(run.err()).contains("--endpoint");
        assertThat(run.err().strip().lines()).hasSize(1);
    }

    @Test
    void anArgumentWithAnAtSignIsNotReadAsAFile(@TempDir Path folder) throws Exception {
        Path file = Files.writeString(folder.resolve("body.json"), "a b");
        String[] line = {"lock", "run", "post", "--", "curl", "-d", "@" + file, "@@x"};
        CommandLine lock = Main.commandLine().parseArgs(line).asCommandLineList().getLast();
        List<String> command = lock.getCommandSpec().positionalParameters().getLast().getValue();
        assertThat(command).containsExactly("curl", "-d", "@" + file, "@@x");
    }

    @Test
    void completionNamesEveryCommand() {
        Run run = Run.of("completion", "bash");
        assertThat(run.status()).isZero();
        assertThat(run.out()).contains("volume").contains("election").contains("complete -F");
    }
}
