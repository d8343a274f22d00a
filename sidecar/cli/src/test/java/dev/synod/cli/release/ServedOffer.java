package dev.synod.cli.release;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import com.google.protobuf.util.JsonFormat;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.synod.admin.v1.AdminServiceGrpc;
import dev.synod.admin.v1.GetMetricsRequest;
import dev.synod.cli.Run;
import dev.synod.coordination.v1.GetOverviewResponse;
import dev.synod.node.AgentNode;
import dev.synod.node.Node;
import dev.synod.node.settings.Setting;
import dev.synod.node.settings.Settings;
import dev.synod.node.testing.LoopbackMember;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The interfaces of running members: HTTP routes, metrics, and the output of commands for programs. */
final class ServedOffer implements AutoCloseable {
    private static final Pattern TYPE = Pattern.compile("# TYPE (synod_\\w+) (\\w+)");
    private static final Pattern SAMPLE = Pattern.compile("(synod_\\w+)\\{(.*)} .*");
    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"");

    private final Offer offer;
    private final List<Node> nodes;
    private final HttpClient http = HttpClient.newHttpClient();

    ServedOffer(Offer offer, SampleCluster cluster) {
        this.offer = offer;
        this.nodes = cluster.nodes;
    }

    void read() throws Exception {
        http("GET", "/v1/elections/old/election", "");
        http("GET", "/v1/elections/old/election/is-leader", "");
        http("GET", "/v1/elections/old/election/is-leader?identity=owner", "");
        http("GET", "/v1/elections/none", "");
        http("GET", "/v1/locks/old/lock", "");
        http("POST", "/v1/locks/old/lock/check-token?token=1", "");
        http("POST", "/v1/locks/old/lock/check-token", "{\"token\":2}");
        http("GET", "/v1/values/old/changed", "");
        http("GET", "/v1/values/none", "");
        http("PUT", "/v1/values/door", "a");
        http("PUT", "/v1/values/door?if_mod_revision=0", "b");
        http("DELETE", "/v1/values/door?namespace=default", "");
        http("GET", "/v1/status", "");
        http("POST", "/v1/LockService/ListLocks", "{}");
        http("POST", "/v1/SessionService/CreateSession", "{\"ttl\":\"30s\",\"identity\":\"a\"}");
        http("POST", "/v1/LockService/AcquireLock", "{\"nonsense\":1}");
        firstLine("/v1/watch/old/");
        firstLine("/v1/changes/old/");
        firstLine("/v1/observe/old/election");
        firstLine("/v1/observe-group/old");
        probes("/v1/elections/old/election/is-leader");
        probes("/healthz/live");
        probes("/healthz/started");
        probes("/healthz/ready");
        probes("/healthz/work");
        probes("/healthz/work?seconds=5");
        for (Node node : nodes) {
            metrics(ask("GET", node.ports().ofProbes(), "/metrics", "").body());
            metrics(metricsWithNames(node));
        }
        String endpoint = "127.0.0.1:" + nodes.getFirst().ports().ofNative();
        String admin = "127.0.0.1:" + nodes.getFirst().ports().ofAdmin();
        output("lock list", "--endpoint", endpoint);
        output("lock show old/lock", "--endpoint", endpoint);
        output("kv get old/changed", "--endpoint", endpoint);
        output("kv get --prefix old/", "--endpoint", endpoint);
        output("kv put other a", "--endpoint", endpoint);
        output("kv delete other", "--endpoint", endpoint);
        output("session list", "--endpoint", endpoint);
        output("status", "--admin", admin);
        output("election list", "--endpoint", endpoint);
        output("election show old/election", "--endpoint", endpoint);
        output("whoami", "--endpoint", endpoint);
        output("can read", "--endpoint", endpoint);
    }

    /** Lets an agent run a job, and reads its request. In the values, N stands for a number. */
    void readJobRequest() throws Exception {
        var received = new CompletableFuture<HttpExchange>();
        HttpServer application = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                0, "/run", exchange -> {
                    received.complete(exchange);
                    exchange.sendResponseHeaders(204, -1);
                });
        application.start();
        Settings settings = LoopbackMember.settings(Path.of("unused"), "agent", "127.0.0.1")
                .with(Setting.FORM, "agent")
                .with(Setting.MEMBERS, "127.0.0.1:" + nodes.getFirst().ports().ofPeers())
                .with(Setting.JOBS,
                        "report schedule='@every 2s' catch-up=1m path=/run port="
                                + application.getAddress().getPort());
        try (AgentNode _ = AgentNode.start(settings, (code, message, cause) -> System.err.println(message))) {
            HttpExchange request = received.get(SampleCluster.PATIENCE.toSeconds(), TimeUnit.SECONDS);
            offer.has("job request", "method " + request.getRequestMethod());
            request.getRequestHeaders().forEach((name, values) -> {
                String header = name.toLowerCase(Locale.ROOT);
                if (header.startsWith("synod-")) {
                    offer.has("job request", header + ": " + values.getFirst().replaceAll("[0-9]+", "N"));
                }
            });
        } finally {
            application.stop(0);
        }
    }

    /** Runs kubectl synod with a script in place of kubectl, which returns the overview of a real member. */
    void readPlugin(Path folder) throws Exception {
        var overview = GetOverviewResponse.newBuilder();
        JsonFormat.parser().merge(
                ask("POST", nodes.getFirst().ports().ofHttp(), "/v1/OverviewService/GetOverview", "{}")
                        .body(),
                overview);
        overview.setConfirmed(true); // on a slow machine, the member may not have waited for the quorum
        Path kubectl = Files.writeString(folder.resolve("kubectl"), """
                #!/bin/sh
                cluster='{metadata: {name: orders, namespace: shop}, status: {members: [{name: pod}]}}'
                case $* in
                    *overview-feed*) while read -r _; do echo %s; done ;;
                    *orders*) echo "$cluster" ;;
                    *) echo "{items: [$cluster]}" ;;
                esac
                """.formatted(Base64.getEncoder().encodeToString(overview.build().toByteArray())));
        Files.setPosixFilePermissions(kubectl, PosixFilePermissions.fromString("rwx------"));
        for (String command : List.of("locks", "elections")) {
            printed("kubectl synod " + command, Run.ofPlugin(command, "--kubectl", kubectl, "-o", "json"));
        }
    }

    private void firstLine(String path) throws Exception {
        URI uri = URI.create("http://127.0.0.1:" + nodes.getFirst().ports().ofHttp() + path);
        try (Stream<String> lines =
                http.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofLines()).body()) {
            json("http GET " + path, "", JsonParser.parseString(lines.findFirst().orElseThrow()));
        }
    }

    private HttpResponse<String> ask(String method, int port, String path, String body) throws Exception {
        return http.send(HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .method(method, body.isEmpty() ? BodyPublishers.noBody() : BodyPublishers.ofString(body))
                .build(), BodyHandlers.ofString());
    }

    private void http(String method, String path, String body) throws Exception {
        answer("http " + method + " " + path + (body.isEmpty() ? "" : " " + body),
                ask(method, nodes.getFirst().ports().ofHttp(), path, body));
    }

    private void probes(String path) throws Exception {
        answer("probes GET " + path, ask("GET", nodes.getFirst().ports().ofProbes(), path, ""));
    }

    private void answer(String subject, HttpResponse<String> answer) {
        offer.has(subject, "status " + answer.statusCode());
        if (answer.body().startsWith("{")) {
            json(subject, "", JsonParser.parseString(answer.body()));
        }
    }

    /** Adds a fact for each field inside {@code json}, at any depth. */
    private void json(String subject, String path, JsonElement json) {
        if (json.isJsonObject()) {
            json.getAsJsonObject().entrySet()
                    .forEach(field -> json(subject, path + "." + field.getKey(), field.getValue()));
        } else if (json.isJsonArray()) {
            json.getAsJsonArray().forEach(element -> json(subject, path + "[]", element));
        } else if (json.isJsonPrimitive()) {
            var value = json.getAsJsonPrimitive();
            offer.has(subject, "field " + path
                    + (value.isNumber() ? ", a number" : value.isBoolean() ? ", true or false" : ", a text"));
        }
    }

    /** The operator passes these on to Prometheus. */
    private static String metricsWithNames(Node member) {
        ManagedChannel channel =
                NettyChannelBuilder.forAddress("127.0.0.1", member.ports().ofAdmin()).usePlaintext().build();
        try {
            return AdminServiceGrpc.newBlockingStub(channel)
                    .getMetrics(GetMetricsRequest.getDefaultInstance()).getText().toStringUtf8();
        } finally {
            channel.shutdownNow();
        }
    }

    private void metrics(String scraped) {
        for (String line : scraped.lines().toList()) {
            Matcher type = TYPE.matcher(line);
            Matcher sample = SAMPLE.matcher(line);
            if (type.matches()) {
                offer.has("metric " + type.group(1), "a " + type.group(2));
            } else if (sample.matches()) {
                LABEL.matcher(sample.group(2)).results()
                        .forEach(label -> offer.has("metric " + sample.group(1), "label " + label.group(1)));
            }
        }
    }

    private void output(String command, String... target) throws IOException {
        List<Object> words = new java.util.ArrayList<>(List.of(command.split(" ")));
        words.addAll(List.of(target));
        words.addAll(List.of("-o", "json"));
        printed("synodctl " + command, Run.of(words.toArray()));
    }

    private void printed(String command, Run run) throws IOException {
        if (run.status() != 0) {
            throw new IOException(command + ": " + run.err());
        }
        json(command + " -o json", "", JsonParser.parseString(run.out()));
    }

    @Override
    public void close() {
        http.shutdownNow();
        nodes.forEach(Node::close);
    }
}
