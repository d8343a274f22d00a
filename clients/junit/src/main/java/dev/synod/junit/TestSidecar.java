package dev.synod.junit;

import dev.synod.client.Coordination;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A cluster of one member on free ports, started with {@code synodctl dev --for-test}. It ends with this JVM
 * at the latest, even if the JVM is killed, and deletes its data. All methods may be called on any thread.
 */
public final class TestSidecar implements AutoCloseable {
    private static final int START_SECONDS_MAX = 300; // in a checkout, synodctl builds itself first
    private static final int STOP_SECONDS_MAX = 30;
    private static final int OUTPUT_CHARS_MAX = 4096;

    /** The clients of the test that runs on this thread. Other tests may run at the same time. */
    private static final ThreadLocal<@Nullable Set<Coordination>> OF_TEST = new ThreadLocal<>();

    private static @Nullable TestSidecar shared;

    private final Process process;
    private final String endpoint;
    private final String httpEndpoint;
    private final Set<Coordination> clients = ConcurrentHashMap.newKeySet();

    private TestSidecar(Process process, String addresses) {
        this.process = process;
        endpoint = field(addresses, "endpoint");
        httpEndpoint = field(addresses, "httpEndpoint");
    }

    /**
     * Starts a sidecar, and waits until it serves. The program is the one in the variable {@code SYNODCTL},
     * or else {@code synodctl} on the {@code PATH}.
     *
     * @throws IllegalStateException if the program is missing or does not start
     */
    public static TestSidecar start() {
        String program = System.getenv("SYNODCTL");
        return start(program == null || program.isEmpty() ? "synodctl" : program);
    }

    static TestSidecar start(String program) {
        Process process;
        try {
            process = new ProcessBuilder(program, "dev", "--for-test").redirectErrorStream(true).start();
        } catch (IOException missing) {
            throw new IllegalStateException("""
                    %s cannot be run; put the synodctl of a release on the PATH, or set SYNODCTL to its \
                    path""".formatted(program), missing);
        }
        CompletableFuture<String> addresses = new CompletableFuture<>();
        Thread reader = new Thread(() -> read(process, addresses), "synod-test-sidecar");
        reader.setDaemon(true);
        reader.start();
        try {
            return new TestSidecar(process, addresses.get(START_SECONDS_MAX, TimeUnit.SECONDS));
        } catch (ExecutionException | TimeoutException | InterruptedException | RuntimeException failure) {
            process.destroy();
            if (failure instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
            Throwable why = failure instanceof ExecutionException ? failure.getCause() : failure;
            throw new IllegalStateException("%s dev --for-test did not start: %s".formatted(program, why),
                    why);
        }
    }

    /** Returns the sidecar of {@link WithSidecar}. It is started again if a test has closed it. */
    static synchronized TestSidecar shared() {
        if (shared == null || !shared.process.isAlive()) {
            shared = start();
        }
        return shared;
    }

    static void beginTest() {
        OF_TEST.set(ConcurrentHashMap.newKeySet());
    }

    /** Frees all that the clients of the test still hold. */
    static void endTest() {
        Set<Coordination> own = OF_TEST.get();
        OF_TEST.remove();
        if (own != null) {
            own.forEach(Coordination::forceClose);
        }
    }

    /** Reads until the process ends, because it would block on a full pipe. */
    private static void read(Process process, CompletableFuture<String> addresses) {
        StringBuilder said = new StringBuilder();
        try (BufferedReader output = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                if (addresses.isDone()) {
                    System.err.println("synodctl: " + line);
                } else if (line.startsWith("{") && line.contains("\"endpoint\"")) {
                    addresses.complete(line);
                } else {
                    said.append('\n').append(line).delete(0, Math.max(0, said.length() - OUTPUT_CHARS_MAX));
                }
            }
            addresses.completeExceptionally(new IOException("it ended after this output:" + said));
        } catch (IOException failure) {
            addresses.completeExceptionally(failure);
        }
    }

    private static String field(String json, String name) {
        Matcher value = Pattern.compile('"' + name + "\"\\s*:\\s*\"([^\"]+)\"").matcher(json);
        if (!value.find()) {
            throw new IllegalArgumentException("it printed no %s: %s".formatted(name, json));
        }
        return value.group(1);
    }

    /** Returns the address of the gRPC port, which an application has in {@code SYNOD_ENDPOINT}. */
    public String endpoint() {
        return endpoint;
    }

    /** Returns the address of the HTTP port, which an application has in {@code SYNOD_HTTP_ENDPOINT}. */
    public String httpEndpoint() {
        return httpEndpoint;
    }

    /** Returns a builder for a client of this sidecar, on which you can set the TTL or the namespace. */
    public Coordination.Builder client() {
        Set<Coordination> own = OF_TEST.get();
        Coordination.Builder builder = Coordination.builder().endpoint(endpoint).onCreated(clients::add);
        return own == null ? builder : builder.onCreated(own::add);
    }

    /** Returns a new client of this sidecar, which closes it by force at its end. */
    public Coordination connect() {
        return client().connect();
    }

    /** Closes its clients by force, stops the sidecar, and waits until it has ended. */
    @Override
    public void close() {
        clients.forEach(Coordination::forceClose);
        try {
            process.getOutputStream().close();
            if (!process.waitFor(STOP_SECONDS_MAX, TimeUnit.SECONDS)) {
                process.destroyForcibly();
            }
        } catch (IOException broken) {
            process.destroy();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt(); // it ends by itself, because its input is closed
        }
    }
}
