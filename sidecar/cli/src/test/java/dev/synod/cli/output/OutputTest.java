package dev.synod.cli.output;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.output.Output;
import dev.synod.cli.Run;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

final class OutputTest {
    @Test
    void everyLineIsFlushed() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        Output output = new Output(bytes, StandardCharsets.UTF_8, false);
        output.println("done");
        assertThat(bytes.toString(StandardCharsets.UTF_8)).startsWith("done");
    }

    @Test
    void aFailedWriteOfBytesIsReported() {
        CommandLine command = new CommandLine(CommandSpec.create());
        command.setOut(Run.failing("No space left on device"));
        assertThatExceptionOfType(CommandException.class)
                .isThrownBy(() -> Output.value(command, new byte[] {1}))
                .withMessageContaining("No space left")
                .satisfies(e -> assertThat(e.status()).isEqualTo(ExitStatus.IO));
    }

    @ParameterizedTest
    @ValueSource(strings = {"--help", "--version", "completion bash", "lock --help", "kv --help"})
    void aFailedWriteOfTextExitsWith74AndOneLine(String line) {
        Run run = Run.to(Run.failing("No space left on device"), (Object[]) line.split(" "));
        assertThat(run.status()).isEqualTo(74);
        assertThat(run.err()).contains("standard output cannot be written").hasLineCount(1);
    }

    @Test
    void aClosedPipeIsNotReportedAsAnError() {
        Run run = Run.to(Run.failing("Broken pipe"), "completion", "bash");
        assertThat(run.status()).isEqualTo(141);
        assertThat(run.err()).isEmpty();
    }
}
