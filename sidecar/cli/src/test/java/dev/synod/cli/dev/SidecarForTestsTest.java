package dev.synod.cli.dev;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.synod.cli.Main;
import dev.synod.cli.Run;
import java.io.BufferedReader;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code synodctl dev --for-test}. */
@Timeout(180)
final class SidecarForTestsTest {
    @Test
    @Tag("whole")
    void servesAtItsAddressesUntilItsInputEndsAndLeavesNothing(@TempDir Path temporary) throws Exception {
        Process sidecar = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1", "-Djava.io.tmpdir=" + temporary,
                "-cp", System.getProperty("java.class.path"), Main.class.getName(), "dev", "--for-test")
                .redirectError(ProcessBuilder.Redirect.DISCARD).start();
        try (BufferedReader out = sidecar.inputReader(StandardCharsets.UTF_8)) {
            JsonObject addresses = JsonParser.parseString(out.readLine()).getAsJsonObject();
            Run put = Run.of("kv", "put", "a", "blue", "--endpoint", addresses.get("endpoint").getAsString());
            assertThat(put.status()).as(put.err()).isZero();
            assertThat(put.out()).as("a revision from the clock").containsPattern("revision [0-9]{16}");
            URI value = URI.create("http://" + addresses.get("httpEndpoint").getAsString() + "/v1/values/a");
            try (InputStream body = value.toURL().openStream()) {
                assertThat(body).asString(StandardCharsets.UTF_8).contains("blue");
            }

            sidecar.getOutputStream().close();
            assertThat(sidecar.waitFor()).isZero();
            assertThat(out.readLine()).isNull();
            assertThat(temporary).isEmptyDirectory();
        } finally {
            sidecar.destroyForcibly();
        }
    }

    @Test
    void refusesOtherOptions() {
        Run run = Run.of("dev", "--for-test", "--zookeeper", "2181");
        assertThat(run.status()).isEqualTo(64);
        assertThat(run.err()).contains("--for-test takes no other options");
    }
}
