package dev.synod.e2e.scenario;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.e2e.kubernetes.ClusterUnderTest;
import dev.synod.e2e.kubernetes.Terminal;
import io.fabric8.kubernetes.api.model.Secret;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** The commands of {@code kubectl synod} that change nothing, on a cluster with a workload. */
record PluginSteps(Terminal terminal, ClusterUnderTest cluster) {
    /** A script that reads the data of the page twice, and prints it. */
    private String readThePage() {
        return """
                exec 3< <(exec %s); trap "kill $!" EXIT
                IFS=:/ read -r _ _ _ host port <&3 || exit 1
                for _ in 1 2; do
                    exec 4<>"/dev/tcp/$host/$port"
                    printf 'GET /overview.json HTTP/1.0\\r\\nHost: localhost\\r\\n\\r\\n' >&4
                    cat <&4
                done""".formatted(command("ui"));
    }

    private String command(String name) {
        return "kubectl synod %s -n %s".formatted(name, cluster.namespace());
    }

    void showTheCluster() {
        assertThat(terminal.type(command("status"))).contains("ready, a quorum responds", "3/3")
                .containsPattern(cluster.leader() + " +leader +Healthy");
        // The workload does not hold its locks all the time, but it always has candidates.
        assertThat(terminal.type(command("locks"))).startsWith("NAMESPACE");
        assertThat(terminal.type(command("elections")))
                .containsPattern("(?m)^default +leader +\\S.* [0-9.]+ (ms|s|min) +\\d+ ");
        assertThat(terminal.type(readThePage()))
                .contains("\"confirmed\":true", "\"leader\":true", "\"name\":\"default/lock/")
                .doesNotContain("\"problem\"", "\"connected\":false");
    }

    void writeAReportWithoutSecrets(List<Secret> secrets) throws IOException {
        Path folder = Files.createTempDirectory("synod-report-");
        Path file = folder.resolve("report.zip");
        StringBuilder report = new StringBuilder();
        terminal.type(command("report") + " -f '" + file + "'");
        try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(file))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                report.append(entry.getName()).append('\n').append(new String(zip.readAllBytes(), UTF_8));
            }
        } finally {
            Files.delete(file);
            Files.delete(folder);
        }
        assertThat(report).contains("logs/" + cluster.leader() + ".log", "logs/synod-operator-",
                "\"stateBytes\"", "SYNOD_TOKEN_FILE").doesNotContain("missing.txt", "PRIVATE KEY",
                        "/var/run/synod/token/token"); // the value of that variable
        assertThat(secrets.stream().flatMap(secret -> secret.getData().values().stream())).isNotEmpty()
                .noneMatch(value -> report.indexOf(value) >= 0
                        || report.indexOf(new String(Base64.getDecoder().decode(value), UTF_8).strip()) >= 0);
    }
}
