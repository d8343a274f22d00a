package dev.synod.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.admin.output.Output;
import dev.synod.cli.child.Children;
import dev.synod.node.testing.PortBlock;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;
import picocli.CommandLine;

/**
 * One run of {@code synodctl} in the process of the test.
 *
 * @param status the exit status
 * @param out standard output
 * @param err standard error
 */
public record Run(int status, String out, String err) {
    static {
        Awaitility.setDefaultTimeout(Duration.ofMinutes(1)); // for a busy machine
    }

    private static final List<PortBlock> RESERVED = new CopyOnWriteArrayList<>();

    /** Runs a command line. */
    public static Run of(Object... arguments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Run run = to(new Output(out, StandardCharsets.UTF_8, false), arguments);
        return new Run(run.status(), out.toString(StandardCharsets.UTF_8), run.err());
    }

    /** Starts a command line in a JVM that a test can signal. */
    public static Process inOwnProcess(List<String> line) throws IOException {
        return inOwnProcess(line, Map.of());
    }

    /** The same with further environment variables. */
    @SuppressWarnings("LockOnNonEnclosingClassLiteral") // Children starts its commands under that lock
    public static Process inOwnProcess(List<String> line, Map<String, String> variables) throws IOException {
        List<String> command = new ArrayList<>(synodctl());
        command.addAll(line);
        ProcessBuilder builder = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD);
        builder.environment().putAll(variables);
        synchronized (Children.class) { // or it could inherit the mark of a command that another test starts
            return builder.start();
        }
    }

    /** The command that starts synodctl: from the distribution of the local mode, if that uses one. */
    private static List<String> synodctl() {
        String sidecar = System.getProperty("synod.sidecar");
        return sidecar != null
                ? List.of(Path.of(sidecar).resolveSibling("synodctl").toString())
                : List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp",
                        System.getProperty("java.class.path"), Main.class.getName());
    }

    /** Runs a command line with this standard output. */
    public static Run to(Output out, Object... arguments) {
        return with(Main.commandLine(texts(arguments)), out, new StringWriter(), arguments);
    }

    /** Runs a command line whose standard error another thread reads meanwhile. */
    public static Run reportingTo(StringWriter err, Object... arguments) {
        return with(Main.commandLine(texts(arguments)),
                new Output(OutputStream.nullOutputStream(), StandardCharsets.UTF_8, false), err, arguments);
    }

    /** Runs a command line of {@code kubectl synod} on a terminal. */
    public static Run ofPlugin(Object... arguments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Run run = with(Main.plugin(), new Output(out, StandardCharsets.UTF_8, true), new StringWriter(),
                arguments);
        return new Run(run.status(), out.toString(StandardCharsets.UTF_8), run.err());
    }

    private static Run with(CommandLine line, Output out, StringWriter err, Object... arguments) {
        // A busy machine needs more than the 5 s that a sidecar has by default.
        line.setDefaultValueProvider(option -> "5s".equals(option.defaultValue()) ? "30s" : null);
        line.setOut(out);
        line.setErr(new PrintWriter(err, true));
        int status = line.execute(texts(arguments));
        return new Run(status, "", err.toString());
    }

    private static String[] texts(Object... arguments) {
        return Arrays.stream(arguments).map(Object::toString).toArray(String[]::new);
    }

    /** Stores a value, and returns its revision. */
    public static String put(String key, String value, String endpoint) {
        Run run = of("kv", "put", key, value, "--endpoint", endpoint);
        assertThat(run.status()).as(run.err()).isZero();
        return run.out().replace("revision", "").strip();
    }

    /**
     * Returns a port on which nothing listens. It stays reserved until this process ends. It is not bound,
     * because macOS would then drop connections instead of refusing them.
     */
    @SuppressWarnings("resource") // open on purpose
    public static int freePort() {
        try {
            PortBlock block = PortBlock.reserve();
            RESERVED.add(block);
            return block.ports().getFirst();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A standard output that cannot be written, with this error of the system. */
    public static Output failing(String why) {
        return new Output(new OutputStream() {
            @Override
            public void write(int value) throws IOException {
                throw new IOException(why);
            }
        }, StandardCharsets.UTF_8, false);
    }
}
