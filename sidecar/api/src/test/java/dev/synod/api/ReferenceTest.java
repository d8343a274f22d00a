package dev.synod.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import dev.synod.repository.Repository;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** {@code -Dsynod.update=true} writes the page again. */
class ReferenceTest {
    private static final Path PAGE = Repository.path("docs", "use", "native-api.md");

    @Test
    void theReferenceMatchesTheProtos() throws Exception {
        // The build writes the descriptors beside the folder of these classes.
        Path classes = Path.of(getClass().getProtectionDomain().getCodeSource().getLocation().toURI());
        byte[] descriptors = Files.readAllBytes(classes.resolveSibling("descriptors.binpb"));
        String page = Reference.of(FileDescriptorSet.parseFrom(descriptors));
        if (Boolean.getBoolean("synod.update")) {
            Files.writeString(PAGE, page);
        }

        assertThat(Files.readString(PAGE))
                .as("docs/use/native-api.md is older than the protos; run this test with -Dsynod.update=true")
                .isEqualTo(page);
    }
}
