package dev.synod.cli.sidecar;

import dev.synod.admin.failure.CallFailure;
import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.failure.Unanswered;
import dev.synod.cli.command.Spans;
import dev.synod.client.Coordination;
import dev.synod.client.CoordinationException;
import io.grpc.Status;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of commands that open a session. */
public final class ClientOptions {
    // spotless:off
    @Option(names = "--ttl", paramLabel = "DURATION", defaultValue = "10s", converter = Spans.class,
            description = """
                    If synodctl ends without releasing what it holds, the cluster releases it after \
                    DURATION: 1s to 1h; default ${DEFAULT-VALUE}.""")
    private Duration ttl = Duration.ofSeconds(10);

    @Option(names = "--identity", paramLabel = "TEXT",
            description = """
                    The name of this client that others see; default $POD_NAME, else the name of the host.""")
    private @Nullable String identity;
    // spotless:on

    /** The TTL of the session. */
    public Duration ttl() {
        return ttl;
    }

    /** Opens a session. */
    public Coordination connect(SidecarOptions sidecar) {
        try {
            return checked(builder(sidecar)::connect);
        } catch (CoordinationException e) {
            if (e.status() != Status.Code.DEADLINE_EXCEEDED && e.status() != Status.Code.UNAVAILABLE) {
                throw e;
            }
            throw new CommandException(ExitStatus.UNAVAILABLE, CallFailure.isAnswered(e)
                    ? "no session could be opened at %s within %s: %s; use --timeout to wait longer"
                            .formatted(sidecar.endpoint(), Spans.text(sidecar.timeout()), e.getMessage())
                    : Unanswered.ofSidecar(sidecar.endpoint())
                            .silent("tried for " + Spans.text(sidecar.timeout())),
                    e);
        }
    }

    /** Creates a client for jobs, which open their own sessions. */
    public Coordination withoutSession(SidecarOptions sidecar) {
        return checked(builder(sidecar).withoutSession()::connectLazily);
    }

    private Coordination.Builder builder(SidecarOptions sidecar) {
        try (SidecarConnection first = sidecar.open()) { // rejects an invalid endpoint or token file
            first.prepare();
        }
        Coordination.Builder builder = sidecar.client().ttl(ttl);
        if (identity != null) {
            builder.identity(identity);
        }
        return builder;
    }

    /**
     * Passes names from the command line to the client, which rejects invalid ones.
     *
     * @throws CommandException if a name is invalid; the message says what is allowed
     */
    public static <T> T checked(Supplier<T> named) {
        try {
            return named.get();
        } catch (IllegalArgumentException e) {
            throw new CommandException(ExitStatus.USAGE, String.valueOf(e.getMessage()), e);
        }
    }
}
