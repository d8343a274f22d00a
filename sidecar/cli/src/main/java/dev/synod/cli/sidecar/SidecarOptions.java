package dev.synod.cli.sidecar;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.cli.command.Spans;
import dev.synod.client.Coordination;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options for calls to a sidecar. Their defaults are the environment variables of applications. */
public final class SidecarOptions {
    private static final String ENDPOINT = "127.0.0.1:7400";

    // spotless:off
    @Option(names = "--endpoint", paramLabel = "ADDRESS",
            description = """
                    The sidecar: host:port or unix:///path. If several are given, separated by commas, the \
                    first ready one is used. Default $SYNOD_ENDPOINT, else 127.0.0.1:7400.""")
    private @Nullable String endpoint;

    @Option(names = {"-n", "--namespace"}, paramLabel = "NAME",
            description = "The Synod namespace; default $SYNOD_NAMESPACE, else default.")
    private @Nullable String namespace;

    @Option(names = "--token-file", paramLabel = "FILE",
            description = """
                    File with the token that proves the name of this client; default $SYNOD_TOKEN_FILE.""")
    private @Nullable Path tokenFile;

    @Option(names = "--timeout", paramLabel = "DURATION", defaultValue = "5s", converter = Spans.class,
            description = "How long a call may take, such as 500ms or 10s; default ${DEFAULT-VALUE}.")
    private Duration timeout = Duration.ofSeconds(5);
    // spotless:on

    /** The address of the sidecar; several are separated by commas. */
    public String endpoint() {
        return endpoint != null ? endpoint : environment("SYNOD_ENDPOINT", ENDPOINT);
    }

    /** The Synod namespace. */
    public String namespace() {
        String chosen =
                namespace != null ? namespace : System.getenv().getOrDefault("SYNOD_NAMESPACE", "default");
        if (chosen.isEmpty()) {
            throw new CommandException(ExitStatus.USAGE,
                    "SYNOD_NAMESPACE is empty; give it a value, or unset it for the namespace default");
        }
        return chosen;
    }

    /** The Synod namespace on the command line; empty if there is none. */
    public String givenNamespace() {
        return namespace != null ? namespace : "";
    }

    /** The file with the token of this client; null for none. */
    private @Nullable Path tokenFile() {
        String named = environment("SYNOD_TOKEN_FILE", "");
        return tokenFile != null || named.isEmpty() ? tokenFile : Path.of(named);
    }

    /** How long a call may take. */
    public Duration timeout() {
        if (timeout.isZero()) {
            throw new CommandException(ExitStatus.USAGE, "--timeout is 0; allowed: a longer duration, "
                    + Spans.ALLOWED);
        }
        return timeout;
    }

    /** Waits if the agent of this pod is still starting. The result connects when it is first used. */
    public SidecarConnection open() {
        StartingAgent.await(endpoint(), "SYNOD_ENDPOINT");
        return openAtOnce();
    }

    /** Like {@link #open}, for a command whose timeout also limits the wait for the agent. */
    public SidecarConnection openAtOnce() {
        return new SidecarConnection(endpoint(), tokenFile(), timeout());
    }

    /** Prepares a client with all these options. */
    public Coordination.Builder client() {
        Coordination.Builder builder = Coordination.builder().endpoint(endpoint()).namespace(namespace())
                .connectTimeout(timeout()).callTimeout(timeout());
        Path file = tokenFile();
        return file == null ? builder : builder.tokenFile(file);
    }

    private static String environment(String name, String otherwise) {
        String value = System.getenv(name);
        return value == null || value.isEmpty() ? otherwise : value;
    }
}
