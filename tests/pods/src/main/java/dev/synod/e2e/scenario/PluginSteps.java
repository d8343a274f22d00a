package dev.synod.e2e.scenario;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.e2e.kubernetes.ClusterUnderTest;
import dev.synod.e2e.kubernetes.ProgramResult;
import dev.synod.e2e.kubernetes.Terminal;
import dev.synod.e2e.kubernetes.Waiting;
import io.fabric8.kubernetes.api.model.Secret;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** The commands of {@code kubectl synod} that change nothing, on a cluster with a workload. */
record PluginSteps(Terminal terminal, ClusterUnderTest cluster) {
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    /** A script that reads the data of the page twice, and prints it. */
    private String readThePage() {
        return """
                exec 3< <(exec %s); trap "kill $!" EXIT
                IFS=:/ read -r _ _ _ host port secret <&3 || exit 1
                for _ in 1 2; do
                    exec 4<>"/dev/tcp/$host/$port"
                    printf 'GET /%%s/overview.json HTTP/1.0\\r\\nHost: localhost\\r\\n\\r\\n' \\
                        "${secret%%/}" >&4
                    cat <&4
                done""".formatted(command("ui"));
    }

    private String command(String name) {
        return "kubectl synod %s -n %s".formatted(name, cluster.namespace());
    }

    void showTheCluster() {
        awaitOutput(command("status"), "ready, a quorum responds", cluster.leader() + " +leader +Healthy");
        String grant = " +\\S.* >?[0-9.]+ (ms|s|min) +\\d+ ";
        awaitOutput(command("elections"), "(?m)^default +leader" + grant);
        awaitOutput(whileALockIsHeld(command("locks") + "\n(" + readThePage() + ")"),
                "(?m)^default +lock/\\d" + grant, "\"confirmed\":true", "\"leader\":true",
                "\"name\":\"default/lock/", "(\"connected\":true.*){3}");
    }

    /** Repeats a script during a long hold, because the workload holds its locks only for moments. */
    private String whileALockIsHeld(String script) {
        return """
                kubectl -n %s exec %s-2 -c synod -- synodctl demo lock/9 --work=10s --rounds=1 &
                holder=$!
                while kill -0 $holder 2>/dev/null; do
                %s
                done
                wait $holder""".formatted(cluster.namespace(), cluster.name(), script);
    }

    /** Follows the binding of the first team, while the workers of both take turns. */
    void showTheTeams(String first, String second) {
        String worker = "(%s|%s)/worker-\\S+".formatted(first, second);
        awaitOutput("kubectl synod locks -n " + first,
                "(?m)^common +stock +" + worker + " .* 1: (?!\\1/)" + worker + "$");
    }

    /** Waits for two successful runs of a job by the pods of a Deployment. */
    void showTheJob(String team, String job, String deployment) {
        String row = "%s +%s .* ok .* succeeded +%s-\\S+ +[0-9.]+ m?s\n".formatted(team, job, deployment);
        awaitOutput("kubectl synod jobs --runs 10 -n " + team, "(%s(?s:.*)){2}".formatted(row));
    }

    /** Repeats a command until its output has all patterns. */
    private void awaitOutput(String line, String... patterns) {
        Waiting.until("the expected output of " + line, PATIENCE, () -> {
            ProgramResult result = terminal.run(line);
            return result.status() == 0 && Stream.of(patterns)
                    .allMatch(pattern -> Pattern.compile(pattern).matcher(result.out()).find());
        }, () -> terminal.run(line).toString());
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
        assertThat(report).contains("logs/" + cluster.name() + "-0.log", "logs/synod-operator-");
        assertThat(report).contains("\"stateBytes\"", "SYNOD_TOKEN_FILE");
        assertThat(report).doesNotContain("missing.txt", "PRIVATE KEY");
        assertThat(report).doesNotContainPattern("\"value\": \"(?!\\(hidden\\))");
        List<String> encoded = secrets.stream().flatMap(secret -> secret.getData().entrySet().stream())
                .filter(field -> field.getKey().endsWith(".key") || field.getKey().equals("token"))
                .map(Map.Entry::getValue).toList();
        assertThat(encoded).isNotEmpty().noneMatch(value -> report.indexOf(value) >= 0
                || report.indexOf(new String(Base64.getDecoder().decode(value), UTF_8).strip()) >= 0);
    }
}
