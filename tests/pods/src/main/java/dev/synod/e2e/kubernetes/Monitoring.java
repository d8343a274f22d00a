package dev.synod.e2e.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import dev.synod.node.testing.PortBlock;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLConnection;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A real Prometheus on this machine with the rules of the chart, in which all waits are {@link #WAIT}. It
 * scrapes the API server of an {@link OwnCluster}, and the pods that the chart's PodMonitors select. This
 * class lists these pods, because Debian builds Prometheus without the discovery for Kubernetes.
 */
public final class Monitoring implements AutoCloseable {
    /** An alert fires when its condition has lasted this long. */
    public static final Duration WAIT = Duration.ofSeconds(20);

    private static final String CONFIGURATION = """
            global: {scrape_interval: 5s, evaluation_interval: 2s}
            rule_files: [rules.yaml]
            scrape_configs:
              - job_name: pods
                file_sd_configs: [{files: [pods.json], refresh_interval: 2s}]
              - job_name: names
                honor_labels: true
                authorization: {credentials_file: token}
                file_sd_configs: [{files: [names.json], refresh_interval: 2s}]
              - job_name: apiserver
                scheme: https
                tls_config: {ca_file: ca.crt, cert_file: tls.crt, key_file: tls.key}
                static_configs: [{targets: ["API_SERVER"]}]
                metric_relabel_configs:
                  - {source_labels: [__name__], regex: apiserver_admission_webhook_.*, action: keep}
            """;
    /** These depend on the machine, whose disk and processors all nodes share. */
    private static final String OF_THE_MACHINE = "SynodSlowDisk|SynodMemberStarved";

    private final KubernetesClient client;
    private final Path folder = Files.createTempDirectory("synod-prometheus-"); // mode 700
    private final List<JsonNode> monitors;
    private final PortBlock block = PortBlock.reserve();
    private final String address = "127.0.0.1:" + block.ports().getFirst();
    private final Process process;
    private final ScheduledExecutorService discovery = Executors.newSingleThreadScheduledExecutor();

    /** An alert whose condition holds. */
    public record Alert(String name, String summary, boolean fires) {}

    /** Starts it. Its log goes to the traces. */
    public Monitoring(Stage stage, Terminal terminal) throws IOException {
        client = stage.client();
        monitors = specs(terminal, "podmonitor");
        Files.writeString(folder.resolve("rules.yaml"),
                specs(terminal, "prometheusrule").getFirst().toString()
                        .replaceAll("(?<=\"for\":\"|\\[)\\d+[ms]", WAIT.toSeconds() + "s")
                        .replace("[20s])) > 2", "[30s])) > 0") // a call of the webhook can take 15 s to fail
                        .replace("refused_seconds > 120", "refused_seconds > 1"));
        Config api = client.getConfiguration();
        Files.write(folder.resolve("ca.crt"), Base64.getDecoder().decode(api.getCaCertData()));
        Files.write(folder.resolve("tls.crt"), Base64.getDecoder().decode(api.getClientCertData()));
        Files.write(folder.resolve("tls.key"), Base64.getDecoder().decode(api.getClientKeyData()));
        Files.writeString(folder.resolve("prometheus.yml"),
                CONFIGURATION.replace("API_SERVER", client.getMasterUrl().getAuthority()));
        process = new ProcessBuilder("prometheus", "--config.file=" + folder.resolve("prometheus.yml"),
                "--storage.tsdb.path=" + folder.resolve("series"), "--web.listen-address=" + address)
                .redirectErrorStream(true).redirectOutput(stage.traces().resolve("prometheus.log").toFile())
                .start();
        Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
        var _ = discovery.scheduleWithFixedDelay(this::discover, 0, 2, TimeUnit.SECONDS);
    }

    private static List<JsonNode> specs(Terminal terminal, String template) {
        return Stream.of(terminal.type("""
                helm template synod charts/synod --namespace synod-system --show-only templates/%s.yaml \
                --set={prometheusRule,podMonitor.{operator,members,agents}}.enabled=true"""
                .formatted(template)).split("(?m)^---$", -1)).filter(text -> text.contains("spec:"))
                .map(text -> Serialization.unmarshal(text, JsonNode.class).path("spec")).toList();
    }

    private void discover() {
        try {
            List<Map<String, Object>> targets = new ArrayList<>();
            List<Map<String, Object>> withToken = new ArrayList<>();
            for (JsonNode monitor : monitors) {
                JsonNode credentials = monitor.at("/podMetricsEndpoints/0/authorization/credentials");
                if (credentials.isObject()) {
                    replace("token", token(credentials));
                }
                var job = credentials.isObject() ? withToken : targets;
                var selector =
                        Serialization.unmarshal(monitor.path("selector").toString(), LabelSelector.class);
                client.pods().inAnyNamespace().withLabelSelector(selector).list().getItems()
                        .forEach(pod -> job.add(target(monitor, pod)));
            }
            replace("pods.json", Serialization.asJson(targets));
            replace("names.json", Serialization.asJson(withToken));
        } catch (KubernetesClientException | IOException e) {
            Progress.say("    Prometheus keeps its targets: " + e.getMessage());
        }
    }

    private void replace(String file, String text) throws IOException {
        Files.move(Files.writeString(folder.resolve("next"), text), folder.resolve(file),
                StandardCopyOption.ATOMIC_MOVE);
    }

    /** Empty until the chart is installed, and the operator has written it. */
    private String token(JsonNode credentials) {
        var secret = client.secrets().inNamespace("synod-system")
                .withName(credentials.path("name").asText()).get();
        String value =
                secret == null ? "" : secret.getData().getOrDefault(credentials.path("key").asText(), "");
        return new String(Base64.getDecoder().decode(value), StandardCharsets.UTF_8);
    }

    private static Map<String, Object> target(JsonNode monitor, Pod pod) {
        JsonNode endpoint = monitor.at("/podMetricsEndpoints/0");
        var meta = pod.getMetadata();
        var labels = new HashMap<>(Map.of("namespace", meta.getNamespace(), "pod", meta.getName()));
        labels.put("__metrics_path__", endpoint.path("path").asText());
        monitor.path("podTargetLabels").forEach(
                label -> labels.put(plain(label.asText()),
                        meta.getLabels().getOrDefault(label.asText(), "")));
        meta.getAnnotations().forEach((name, value) -> endpoint.path("relabelings").forEach(rule -> {
            if (rule.at("/sourceLabels/0").asText()
                    .equals("__meta_kubernetes_pod_annotation_" + plain(name))) {
                labels.put(rule.path("targetLabel").asText(), value);
            }
        }));
        String host = pod.getStatus().getPodIP();
        boolean runs = host != null && !List.of("Succeeded", "Failed").contains(pod.getStatus().getPhase());
        return Map.of("labels", labels, "targets",
                PodView.containers(pod)
                        .flatMap(container -> container.getPorts().stream())
                        .filter(port -> runs && endpoint.path("port").asText().equals(port.getName()))
                        .map(port -> host + ":" + port.getContainerPort()).toList());
    }

    private static String plain(String name) {
        return name.replaceAll("\\W", "_");
    }

    /** The alerts that fire or are pending. */
    public List<Alert> alerts() {
        return get("alerts").path("alerts").valueStream()
                .map(alert -> new Alert(alert.at("/labels/alertname").asText(),
                        alert.at("/annotations/summary").asText(),
                        alert.path("state").asText().equals("firing")))
                .filter(alert -> !alert.name.matches(OF_THE_MACHINE)).toList();
    }

    /** The names of the alerts whose condition has lasted longer than a duration, at any time since then. */
    public List<String> lasted(Duration duration, Instant since) {
        String query = """
                group by (alertname) (max_over_time(
                  (time() - ALERTS_FOR_STATE{alertname!~"%s"})[%ds:2s]) > %d)"""
                .formatted(OF_THE_MACHINE, Duration.between(since, Instant.now()).toSeconds() + 1,
                        duration.toSeconds());
        return get("query?query=" + URLEncoder.encode(query, StandardCharsets.UTF_8))
                .findValuesAsText("alertname").stream().sorted().toList();
    }

    /** Whether all rules were evaluated without an error, and no alert is even pending. */
    public boolean isSilent() {
        return get("rules").findValuesAsText("health").stream().distinct().toList().equals(List.of("ok"))
                && alerts().isEmpty();
    }

    private JsonNode get(String path) {
        try {
            URLConnection call = URI.create("http://" + address + "/api/v1/" + path).toURL().openConnection();
            call.setReadTimeout(60_000);
            try (var body = call.getInputStream()) {
                return Serialization.unmarshal(body, JsonNode.class).path("data");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        discovery.close();
        process.destroyForcibly().onExit().join();
        block.close();
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
