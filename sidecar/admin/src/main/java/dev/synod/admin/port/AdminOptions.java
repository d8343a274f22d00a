package dev.synod.admin.port;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options for calls to the admin port of a member. */
public final class AdminOptions {
    private static final String ADDRESS = "127.0.0.1:7402";

    // spotless:off
    @Option(names = "--admin", paramLabel = "HOST:PORT",
            description = "A member's admin port; default $SYNOD_ADMIN, else " + ADDRESS + ".")
    private @Nullable String address;

    @Option(names = "--tls-cert", paramLabel = "FILE",
            description = """
                    Client certificate in PEM, with the role operator, or member for read-only access; \
                    default $SYNOD_TLS_CERT. Without a certificate the connection is not encrypted, as in \
                    the local mode.""")
    private @Nullable Path certificate;

    @Option(names = "--tls-key", paramLabel = "FILE",
            description = "Private key of the certificate, in PEM; default $SYNOD_TLS_KEY.")
    private @Nullable Path key;

    @Option(names = "--tls-ca", paramLabel = "FILE",
            description = """
                    CA certificates that the member's certificate is verified with, in PEM; default \
                    $SYNOD_TLS_CA.""")
    private @Nullable Path authorities;

    @Option(names = "--tls-server-name", paramLabel = "NAME",
            description = """
                    Name that the member's certificate must contain; default $SYNOD_TLS_SERVER_NAME, else \
                    the host in --admin.""")
    private @Nullable String serverName;

    /** Not an option of these commands, but users expect it to be one. */
    @Option(names = "--endpoint", hidden = true)
    private @Nullable String endpoint;
    // spotless:on

    /** The address of the admin port. */
    public String address() {
        if (endpoint != null) {
            throw new CommandException(ExitStatus.USAGE, """
                    --endpoint %s is for commands that call a sidecar; this one calls the administration \
                    port of a member: use --admin HOST:PORT""".formatted(endpoint));
        }
        return address != null ? address : Objects.requireNonNullElse(set("SYNOD_ADMIN"), ADDRESS);
    }

    /** Opens the admin port. */
    public AdminPort open() throws IOException {
        return open(address());
    }

    /** Opens the admin port of another member with the same certificates. */
    public AdminPort open(String other) throws IOException {
        Path shown = or(certificate, "SYNOD_TLS_CERT");
        Path secret = or(key, "SYNOD_TLS_KEY");
        Path trusted = or(authorities, "SYNOD_TLS_CA");
        if (shown == null && secret == null && trusted == null) {
            return new AdminPort(other);
        }
        if (shown == null || secret == null || trusted == null) {
            throw new CommandException(ExitStatus.USAGE, """
                    --tls-cert, --tls-key and --tls-ca must be given together; without them, the connection \
                    is not encrypted""");
        }
        return AdminPort.withTls(other, shown, secret, trusted,
                serverName != null ? serverName : set("SYNOD_TLS_SERVER_NAME"));
    }

    private static @Nullable Path or(@Nullable Path given, String variable) {
        String set = set(variable);
        return given != null || set == null ? given : Path.of(set);
    }

    /** The value of a variable; null if it is empty or not set. */
    private static @Nullable String set(String variable) {
        String value = System.getenv(variable);
        return value == null || value.isEmpty() ? null : value;
    }
}
