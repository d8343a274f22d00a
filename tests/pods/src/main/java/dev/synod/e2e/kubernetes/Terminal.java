package dev.synod.e2e.kubernetes;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The terminal of a reader: a shell in the source tree with kubectl, its plugin, helm and a default
 * namespace. It writes nothing to the home folder of the user.
 */
public final class Terminal implements AutoCloseable {
    /** The source tree. */
    public static final Path TREE = Path.of(System.getProperty("synod.e2e.tree", ".")).toAbsolutePath();

    private final Path home;

    /** Uses this namespace in the cluster of KUBECONFIG. */
    public Terminal(String namespace) {
        try {
            home = Files.createTempDirectory("synod-terminal-"); // mode 700
            Files.copy(Path.of(Objects.requireNonNull(System.getenv("KUBECONFIG"))),
                    home.resolve("kubeconfig"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        type("kubectl config set-context --current --namespace=" + namespace);
    }

    /**
     * Runs a command line, and waits for its end.
     *
     * @return its standard output
     * @throws AssertionError if its exit status is not 0
     */
    public String type(String line) {
        ProgramResult result = run(line);
        if (result.status() != 0) {
            ProgramResult there = run("kubectl get coordinationclusters,pods --all-namespaces --output=wide");
            throw new AssertionError("'" + line + "' exited with status " + result.status() + ": "
                    + result.out() + result.err() + "\nExisting objects:\n" + there.out() + there.err());
        }
        return result.out();
    }

    /** Runs a command line that may fail, and waits for its end. */
    public ProgramResult run(String line) {
        return ProgramResult.of(shell(line), home);
    }

    /** Starts a command line that runs until the caller ends it. Its errors go to those of the test. */
    public Process start(String line) throws IOException {
        return shell(line).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    }

    private ProcessBuilder shell(String line) {
        ProcessBuilder shell = new ProcessBuilder("bash", "-c", line).directory(TREE.toFile());
        Map<String, String> environment = shell.environment();
        environment.put("KUBECONFIG", home.resolve("kubeconfig").toString());
        environment.put("KUBECACHEDIR", home.resolve("kubectl").toString());
        environment.put("HELM_CACHE_HOME", home.toString());
        environment.put("HELM_CONFIG_HOME", home.toString());
        environment.put("HELM_DATA_HOME", home.toString());
        Path helm = Path.of(System.getProperty("synod.e2e.helm", "helm")).getParent();
        if (helm != null) {
            environment.merge("PATH", helm.toString(), (path, first) -> first + File.pathSeparator + path);
        }
        environment.merge("PATH", TREE.resolve("sidecar/image/target/synod/bin").toString(),
                (path, first) -> first + File.pathSeparator + path);
        return shell;
    }

    @Override
    public void close() {
        try (Stream<Path> files = Files.walk(home)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
