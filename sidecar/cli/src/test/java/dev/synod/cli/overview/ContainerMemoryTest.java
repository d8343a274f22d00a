package dev.synod.cli.overview;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ContainerMemoryTest {
    @TempDir Path cgroup;

    private boolean isShort(String limit, long usedMib) throws IOException {
        Files.writeString(cgroup.resolve("memory.max"), limit + "\n");
        Files.writeString(cgroup.resolve("memory.stat"),
                "anon %s\nfile %s\nanon_thp %2$s\n".formatted(usedMib << 20, 250 << 20));
        return new ContainerMemory(cgroup).isShort();
    }

    @Test
    void onlyTheMemoryOfProcessesCloseToALimitIsShort() throws IOException {
        assertThat(new ContainerMemory(cgroup).isShort()).isFalse();
        assertThat(isShort("max", 230)).isFalse();
        assertThat(isShort("268435456", 130)).isFalse();
        assertThat(isShort("268435456", 230)).isTrue();
    }
}
