package dev.synod.cli.kubectl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.synod.cli.Main;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The plugin in a pseudo-terminal, with the real kubectl and a credential plugin. The tag puts the kubectl of
 * the test cluster on the PATH; the API server is a stub with the cluster prod/orders.
 */
@Tag("apiserver")
@Timeout(300)
final class PluginAtTerminalTest {
    private static final Path PROGRAMS = Path.of(System.getProperty("java.home"), "bin");
    private static final String API = "/apis/synod.dev/v1alpha1";
    private static final String QUESTION =
            "prod/orders is not in the namespace of your context. Run restart for it? [y/N] ";
    private static final String CLUSTER = """
            {"apiVersion": "synod.dev/v1alpha1", "kind": "CoordinationCluster",
             "metadata": {"name": "orders", "namespace": "prod"}}""";
    /** Keeps its token, as real ones do. Without a terminal, it waits for a login on another device. */
    private static final String LOGIN = """
            if [ ! -f token ] && [ -t 0 ]; then
                printf 'Password: ' >&2; read -r typed; echo "$typed" >token
            elif [ ! -f token ]; then
                echo 'Enter the code ABCD in your browser' >&2; until [ -f token ]; do sleep 0.1; done
            fi
            echo '{"apiVersion": "client.authentication.k8s.io/v1", "kind": "ExecCredential",'
            echo '"status": {"token": "'"$(cat token)"'"}}'
            """;

    private static SSLContext tls;

    @TempDir Path folder;

    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final List<Process> started = new ArrayList<>();
    private HttpsServer server;

    @BeforeAll
    static void createKey(@TempDir Path keys) throws Exception {
        Path file = keys.resolve("store");
        assertThat(new ProcessBuilder(PROGRAMS.resolve("keytool").toString(), "-genkeypair", "-keyalg", "EC",
                "-dname", "CN=stub", "-storepass", "public", "-keystore", file.toString()).start().waitFor())
                .isZero();
        var managers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        managers.init(KeyStore.getInstance(file.toFile(), "public".toCharArray()), "public".toCharArray());
        tls = SSLContext.getInstance("TLS");
        tls.init(managers.getKeyManagers(), null, null);
    }

    @BeforeEach
    void serve() throws IOException {
        server = HttpsServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(tls)); // kubectl sends credentials only with TLS
        server.createContext("/", this::respond);
        server.setExecutor(Thread::startVirtualThread); // kubectl opens connections that it does not use
        server.start();
        Files.writeString(folder.resolve("kubeconfig"), """
                current-context: dev
                clusters: [{name: stub, cluster: {server: 'https://127.0.0.1:%s'}}]
                contexts: [{name: dev, context: {cluster: stub, user: person, namespace: dev}}]
                users:
                  - {name: nobody, user: {}}
                  - name: person
                    user:
                      exec: {apiVersion: client.authentication.k8s.io/v1, command: sh, args: [login],
                        interactiveMode: IfAvailable}
                """.formatted(server.getAddress().getPort()));
        Files.writeString(folder.resolve("login"), LOGIN);
    }

    @AfterEach
    void stop() {
        for (Process process : started) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
        server.stop(0);
    }

    private void respond(HttpExchange exchange) throws IOException {
        requests.add("%s %s as %s in %s".formatted(exchange.getRequestMethod(),
                exchange.getRequestHeaders().getFirst("Authorization"),
                exchange.getRequestHeaders().get("Impersonate-User"),
                exchange.getRequestHeaders().get("Impersonate-Group")));
        String list = "{\"apiVersion\": \"v1\", \"kind\": \"List\", \"items\": [%s]}";
        String resources = """
                {"kind": "APIResourceList", "groupVersion": "%s",
                 "resources": [{"name": "%s", "kind": "%s", "namespaced": true, "verbs": ["list"]}]}""";
        byte[] body = (switch (exchange.getRequestURI().getPath()) {
            case "/api" -> "{\"kind\": \"APIVersions\", \"versions\": [\"v1\"]}";
            case "/api/v1" -> resources.formatted("v1", "pods", "Pod");
            case "/apis" -> """
                    {"kind": "APIGroupList", "groups": [{"name": "synod.dev",
                     "versions": [{"groupVersion": "synod.dev/v1alpha1", "version": "v1alpha1"}]}]}""";
            case API ->
                    resources.formatted("synod.dev/v1alpha1", "coordinationclusters", "CoordinationCluster");
            case API + "/coordinationclusters", API + "/namespaces/prod/coordinationclusters" ->
                    list.formatted(CLUSTER);
            case API + "/namespaces/prod/coordinationclusters/orders" -> CLUSTER;
            default -> list.formatted("");
        }).getBytes(UTF_8);
        try (exchange) {
            exchange.getResponseHeaders().set("Content-Type", "application/json");
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    private static String plugin(String arguments) {
        return """
                '%s' -XX:TieredStopAtLevel=1 -Dsynod.plugin=true %s --kubeconfig kubeconfig \
                --cache-dir cache --insecure-skip-tls-verify %s"""
                .formatted(PROGRAMS.resolve("java"), Main.class.getName(), arguments);
    }

    private Process atTerminal(String line) throws IOException {
        return start("script", "--quiet", "--return", "--command", line, "/dev/null");
    }

    private Process start(String... command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command).directory(folder.toFile())
                .redirectErrorStream(true).redirectOutput(folder.resolve("screen").toFile());
        builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
        started.add(builder.start());
        return started.getLast();
    }

    private String screen() throws IOException {
        return Files.readString(folder.resolve("screen"));
    }

    private void awaitText(String text) {
        await().atMost(Duration.ofMinutes(2)).untilAsserted(() -> assertThat(screen()).contains(text));
    }

    private void answer(Process terminal, String prompt, String line) throws IOException {
        awaitText(prompt);
        terminal.getOutputStream().write((line + "\n").getBytes(UTF_8));
        terminal.getOutputStream().flush();
    }

    private long changes() {
        return requests.stream().filter(request -> request.startsWith("PATCH")).count();
    }

    @Test
    void aPasswordCanBeTypedAlsoInAPipelineAndAllRequestsImpersonate() throws Exception {
        Process terminal = atTerminal(plugin("--as ann status --as-group a --as-group=b") + " | cat");

        answer(terminal, "Password: ", "secret");

        terminal.waitFor();
        assertThat(screen()).contains("cluster  prod/orders");
        assertThat(requests).isNotEmpty().containsOnly("GET Bearer secret as [ann] in [a, b]");
    }

    @Test
    void aScriptShowsTheCodeOfALoginAndIsNotAskedAboutTheNamespace() throws Exception {
        Process script = start("sh", "-c", plugin("restart --no-wait"));

        awaitText("Enter the code ABCD");
        Files.move(Files.writeString(folder.resolve("next"), "secret"), folder.resolve("token"));

        assertThat(script.waitFor()).as(screen()).isZero();
        assertThat(changes()).isOne();
    }

    @Test
    @Tag("long")
    void aLoginMayTakeLongerThanAnAnswerOfTheApiServer() throws Exception {
        Files.writeString(folder.resolve("login"), LOGIN.replace("until [ -f token ]; do sleep 0.1; done",
                "sleep 65; echo secret >token"));

        assertThat(start("sh", "-c", plugin("restart --no-wait")).waitFor()).as(screen()).isZero();
    }

    @Test
    void aClusterInAnotherNamespaceChangesOnlyAfterAYesOrWithItsNamespace() throws Exception {
        Files.writeString(folder.resolve("token"), "secret");
        Process declined = atTerminal(plugin("restart --no-wait"));
        answer(declined, QUESTION, "");
        assertThat(declined.waitFor()).isOne();
        assertThat(screen()).contains("nothing was changed");
        assertThat(changes()).isZero();

        Process accepted = atTerminal(plugin("restart --no-wait"));
        answer(accepted, QUESTION, "y");
        assertThat(accepted.waitFor()).as(screen()).isZero();
        assertThat(changes()).isOne();

        assertThat(atTerminal(plugin("restart --no-wait -n prod")).waitFor()).as(screen()).isZero();
        assertThat(changes()).isEqualTo(2);
    }

    @Test
    void aContextWithoutCredentialsFailsInsteadOfWaitingForAnUnseenQuestion() throws Exception {
        assertThat(atTerminal(plugin("status --user nobody")).waitFor()).isEqualTo(69);
        assertThat(screen()).contains("check that kubectl get pods -o json works");
    }
}
