package dev.synod.operator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.operator.health.ProbeServer;
import dev.synod.operator.inject.RefusedPods.Workload;
import dev.synod.repository.Repository;
import io.micrometer.core.instrument.Tags;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks the rows of the operator in the table of SECURITY.md. The sidecar has a test for the others. */
final class OpenPortsTest {
    private static final String MARKER = "marked";

    private static String row(int port) throws Exception {
        return Files.readAllLines(Repository.path("SECURITY.md")).stream()
                .filter(line -> line.startsWith("| " + port + " |")).findAny().orElseThrow();
    }

    private static List<String> paths(String text) {
        return Pattern.compile("/(healthz|metrics)[a-z/]*").matcher(text).results().map(it -> it.group())
                .toList();
    }

    @Test
    void theTableHasBothPorts() throws Exception {
        var config =
                OperatorConfig.of(Map.of(OperatorConfig.IMAGE, "image", OperatorConfig.WEBHOOK, "a"), "");

        assertThat(row(config.listen().getPort())).contains("the operator");
        assertThat(row(Objects.requireNonNull(config.webhook()).listen().getPort())).contains("the operator");
    }

    @Test
    void theTableHasEachRouteAndNoneShowsAStrangerAName() throws Exception {
        var registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        for (String name : List.of("coordination.pods.unserved", "coordinationbinding.cluster",
                "synod.operator.unreadable")) {
            registry.gauge(name, Tags.of("name", MARKER), 1);
        }
        var metrics = new ClusterMetrics(registry, Map::of, () -> true,
                () -> Map.of(new Workload(MARKER, MARKER), Duration.ZERO), InstantSource.system());
        try (var http = HttpClient.newHttpClient();
                var server = ProbeServer.start(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        () -> "", () -> "", metrics::scrape, "right"::equals,
                        out -> out.write(metrics.scrapeNames()))) {
            List<String> routes = paths(get(http, server, "/", "wrong"));

            assertThat(routes).isNotEmpty().containsExactlyInAnyOrderElementsOf(paths(row(8080)));
            for (String route : routes) {
                assertThat(get(http, server, route, "wrong")).as(route).doesNotContain(MARKER);
            }
            assertThat(get(http, server, "/metrics/applications", "right").lines())
                    .filteredOn(line -> line.contains(MARKER)).hasSize(4);
        }
    }

    private static String get(HttpClient http, ProbeServer server, String path, String token)
            throws Exception {
        URI uri = URI.create("http://127.0.0.1:" + server.address().getPort() + path);
        return http.send(HttpRequest.newBuilder(uri).header("Authorization", "Bearer " + token).build(),
                BodyHandlers.ofString()).body();
    }
}
