package dev.synod.crd;

import dev.synod.repository.Repository;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A real API server for tests, with kubectl. If KUBECONFIG is set, the tests use that cluster, and do not
 * stop it. Otherwise {@code tests/pods/cluster} starts a server on free ports of 127.0.0.1 for all tests of
 * this JVM, and stops it after them. Clients that fabric8 configures by default use this server too. Tests
 * that use it have the tag {@code apiserver}.
 *
 * <p>Thread-safe.
 */
public final class ApiServer implements BeforeAllCallback {
    private static final long SECONDS_MAX = 900;
    private static final String SHARED = "apiserver";
    /** The system property with the kubeconfig for fabric8, which otherwise reads ~/.kube/config. */
    private static final String FABRIC8 = "kubeconfig";

    private final String tier;
    private @Nullable Server server;

    /** The exit status and output of kubectl. */
    public record Answer(int code, String out, String err) {}

    /** Only an API server, which all tests share. */
    public ApiServer() {
        this(SHARED);
    }

    /**
     * A tier of {@code tests/pods/cluster}. Any but {@code apiserver} is started for one class, and ends with
     * it.
     */
    public ApiServer(String tier) {
        this.tier = tier;
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        server = (tier.equals(SHARED) ? context.getRoot() : context)
                .getStore(ExtensionContext.Namespace.create(ApiServer.class))
                .computeIfAbsent(tier, Server::start, Server.class);
        System.setProperty(FABRIC8, kubeconfig().toString());
    }

    private Server server() {
        return Objects.requireNonNull(server,
                "a test needs this extension in a static field with @RegisterExtension");
    }

    /** The kubeconfig of the administrator. */
    public Path kubeconfig() {
        return Path.of(Objects.requireNonNull(server().environment.get("KUBECONFIG")));
    }

    /** Runs kubectl, which may fail. */
    public Answer kubectl(String stdin, String... arguments) {
        List<String> command = new ArrayList<>(List.of("kubectl"));
        command.addAll(List.of(arguments));
        // Java searches kubectl in the PATH of this process, and a shell in that of the new one.
        command.addAll(0, List.of("sh", "-c", "exec \"$@\"", "sh"));
        return run(server().environment, stdin, command);
    }

    /** Runs kubectl, which must succeed, and returns its output. */
    public String kubectlSucceeds(String stdin, String... arguments) {
        Answer answer = kubectl(stdin, arguments);
        if (answer.code != 0) {
            throw new AssertionError(
                    "kubectl " + String.join(" ", arguments) + " ended with " + answer.code + ": "
                            + answer.err);
        }
        return answer.out;
    }

    /** Waits until the server serves the definition with this name, such as {@code crd/NAME}. */
    public void awaitDefinition(String name) {
        // Until the names are accepted, the conditions are null, and kubectl fails instead of waiting.
        kubectlSucceeds("", "wait", "--for=jsonpath={.status.acceptedNames.listKind}", name, "--timeout=60s");
        kubectlSucceeds("", "wait", "--for=condition=Established", name, "--timeout=60s");
    }

    private record Server(Map<String, String> environment, @Nullable Path home) implements AutoCloseable {
        static Server start(String tier) {
            String given = System.getenv("KUBECONFIG");
            if (given != null && !given.isEmpty() && tier.equals(SHARED)) {
                return new Server(Map.of("KUBECONFIG", given), null);
            }
            Path home = temporary("synod-api");
            Map<String, String> environment = Map.of("SYNOD_E2E_HOME", home.toString());
            Server server = new Server(
                    Map.of("SYNOD_E2E_HOME", home.toString(), "KUBECONFIG", home + "/kubeconfig/admin",
                            "PATH", path(environment)),
                    home);
            Answer up = run(environment, "", List.of(script(), "up", "--tier", tier));
            if (up.code != 0) {
                server.close();
                throw new IllegalStateException("tests/pods/cluster up failed: " + up.err);
            }
            return server;
        }

        /** The PATH that begins with the folder of kubectl. */
        private static String path(Map<String, String> environment) {
            return run(environment, "",
                    List.of("bash", "-c", "eval \"$(\"$0\" env)\" && printf %s \"$PATH\"", script())).out;
        }

        private static String script() {
            return Repository.path("tests/pods/cluster")
                    .toString();
        }

        @Override
        public void close() {
            if (home != null) {
                Answer down = run(environment, "", List.of(script(), "down", "--purge"));
                if (down.code != 0) {
                    throw new IllegalStateException("tests/pods/cluster down failed: " + down.err);
                }
            }
        }
    }

    private static Path temporary(String prefix) {
        try {
            return Files.createTempDirectory(prefix);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Answer run(Map<String, String> environment, String stdin, List<String> command) {
        try {
            // With pipes, this method would wait for processes that the command leaves running.
            Path in = Files.createTempFile("synod-in", "");
            Path out = Files.createTempFile("synod-out", "");
            Path err = Files.createTempFile("synod-err", "");
            try {
                Files.writeString(in, stdin);
                ProcessBuilder builder = new ProcessBuilder(command).redirectInput(in.toFile())
                        .redirectOutput(out.toFile()).redirectError(err.toFile());
                builder.environment().putAll(environment);
                Process process = builder.start();
                if (!process.waitFor(SECONDS_MAX, TimeUnit.SECONDS)) {
                    process.destroyForcibly();
                    throw new IllegalStateException("not done within " + SECONDS_MAX + " s: " + command);
                }
                return new Answer(process.exitValue(), Files.readString(out, StandardCharsets.UTF_8),
                        Files.readString(err, StandardCharsets.UTF_8));
            } finally {
                Files.delete(in);
                Files.delete(out);
                Files.delete(err);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while running " + command, e);
        }
    }
}
