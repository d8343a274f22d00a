package dev.synod.cli.quickstart;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class QuickstartCommandTest {
    @Test
    void thePurposesOfCommandsAreAligned() {
        assertThat(QuickstartCommand.next(List.of(List.of("a", "short"), List.of("command", "long"))))
                .containsExactly("  a        short", "  command  long");
    }
}
