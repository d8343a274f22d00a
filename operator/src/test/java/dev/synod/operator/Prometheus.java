package dev.synod.operator;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** A real Prometheus that scrapes fixed targets, and evaluates rules, every second. */
final class Prometheus implements AutoCloseable {
    private final HttpClient http = HttpClient.newHttpClient();
    private final String address;
    private final Process process;

    /**
     * Starts it with the labels of each target, by the address of the target.
     *
     * @param operator the target that also serves the metrics with names
     */
    Prometheus(Path folder, String address, Path rules, Map<String, Map<String, String>> targets,
            String operator, String token) throws IOException {
        this.address = address;
        Map<String, Object> pods = Map.of("job_name", "pods", "static_configs", targets.entrySet().stream()
                .map(it -> Map.of("targets", List.of(it.getKey()), "labels", it.getValue())).toList());
        Map<String, Object> names = Map.of("job_name", "names", "metrics_path", "/metrics/applications",
                "honor_labels", true, "authorization", Map.of("credentials", token), "static_configs",
                List.of(Map.of("targets", List.of(operator), "labels",
                        Objects.requireNonNull(targets.get(operator)))));
        Path configuration = Files.writeString(folder.resolve("prometheus.yaml"), Serialization.asJson(Map.of(
                "global", Map.of("scrape_interval", "1s", "evaluation_interval", "1s"),
                "rule_files", List.of(rules.toString()), "scrape_configs", List.of(pods, names))));
        process = new ProcessBuilder("prometheus", "--config.file=" + configuration,
                "--storage.tsdb.path=" + folder.resolve("series"), "--web.listen-address=" + address)
                .redirectErrorStream(true).redirectOutput(folder.resolve("prometheus.log").toFile()).start();
    }

    static boolean isInstalled() {
        return Stream.of(Objects.requireNonNull(System.getenv("PATH")).split(":", -1))
                .anyMatch(folder -> Files.isExecutable(Path.of(folder, "prometheus")));
    }

    /** The current values of a query, without those that are not a number. */
    List<Double> values(String query) throws IOException, InterruptedException {
        return get("query?query=" + URLEncoder.encode(query, UTF_8)).findValues("value").stream()
                .map(sample -> Double.valueOf(sample.path(1).asText())).filter(value -> !value.isNaN())
                .toList();
    }

    /** The data in a response of its API. */
    JsonNode get(String path) throws IOException, InterruptedException {
        HttpResponse<String> response =
                http.send(HttpRequest.newBuilder(URI.create("http://" + address + "/api/v1/" + path)).build(),
                        HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as("%s: %s", path, response.body()).isEqualTo(200);
        return new ObjectMapper().readTree(response.body()).path("data");
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
        http.close();
    }
}
